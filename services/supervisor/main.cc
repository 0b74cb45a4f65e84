// coxswain-supervisor: keeps the daemons of a ./dev cluster running. See supervisor.h.
#include <cstdio>
#include <string_view>

#include "libs/common/base/crash.h"
#include "libs/common/base/version.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/flags/command_line.h"
#include "services/supervisor/ask.h"
#include "services/supervisor/supervisor.h"

namespace {

int ask(int argc, char** argv) {
  std::string socket;
  bool any_status = false;
  coxswain::CommandLine line("Succeeds if a daemon answers /healthz with 200.", "coxswain-supervisor ask");
  line.add_flag("--any-status", any_status, "Succeed if the daemon answers at all");
  line.add_option("SOCKET", socket, "The Unix socket of the daemon").required();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  const auto status = coxswain::supervisor::ask_health(socket);
  if (status.ok() && (any_status || *status == 200)) return 0;
  const std::string why =
      status.ok() ? "the daemon answers with HTTP status " + std::to_string(*status) : status.error().message;
  std::fprintf(stderr, "coxswain-supervisor: %s\n", why.c_str());
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  coxswain::install_crash_report("coxswain-supervisor");
  if (argc > 1 && std::string_view(argv[1]) == "ask") return ask(argc - 1, argv + 1);
  std::string dir;
  coxswain::CommandLine line(
      "Starts each daemon that has a file in DIR/wanted, and restarts it when it fails. The daemons continue "
      "when this program stops. `coxswain-supervisor ask SOCKET` is the health check of a daemon.");
  line.set_version(std::string("coxswain-supervisor ") + coxswain::kVersion);
  line.add_option("DIR", dir, "The supervisor's state directory, usually COXSWAIN_HOME/run").required();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  // When memory is short, the kernel kills this process last, like the daemons (process.cc).
  (void)coxswain::write_setting("/proc/self/oom_score_adj", "-999");
  auto supervisor = coxswain::supervisor::Supervisor::open(dir);
  if (!supervisor.ok()) {
    std::fprintf(stderr, "coxswain-supervisor: %s\n", supervisor.error().message.c_str());
    return 1;
  }
  supervisor->run();
  return 0;
}
