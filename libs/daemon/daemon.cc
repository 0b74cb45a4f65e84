#include "libs/daemon/daemon.h"

#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <memory>
#include <thread>

#include "libs/common/base/crash.h"
#include "libs/common/base/descriptors.h"
#include "libs/common/base/signals.h"
#include "libs/common/base/sleep.h"
#include "libs/common/log/log.h"
#include "libs/common/metrics/metrics.h"
#include "libs/daemon/health.h"
#include "libs/daemon/kept_descriptors.h"

namespace coxswain {
namespace {

int fail(const DaemonOptions& options, const Error& error) {
  std::fprintf(stderr, "%s: %s\n", options.name.c_str(), error.message.c_str());
  return 1;
}

// Waits for SIGTERM or SIGINT, and terminates the process if the body does not return in time. Meanwhile it
// returns free memory to the system once a minute, such as memory left over from startup or a burst of work.
void watch_signals(Daemon& daemon, const DaemonOptions& options, const sigset_t& signals,
                   std::stop_token done) {
  const auto wake = [self = pthread_self()] { pthread_kill(self, SIGTERM); };  // the signal is blocked
  const std::stop_callback on_done(done, wake), on_stop(daemon.stop_token(), wake);
  for (timespec wait{10, 0}; sigtimedwait(&signals, nullptr, &wait) < 0; wait.tv_sec = 60) malloc_trim(0);
  if (done.stop_requested()) return;
  log_info("stopping", {{"daemon", options.name}});
  daemon.request_stop();
  if (sleep_for_ms(options.stop_grace_ms, done)) _exit(0);
}

}  // namespace

Daemon::Registration Daemon::add_health_check(std::string name, std::function<std::string()> check) {
  std::lock_guard lock(mutex_);
  checks_.push_back({++next_id_, std::move(name), std::move(check)});
  return {*this, next_id_};
}

Daemon::Registration Daemon::add_metrics(std::function<void(std::string&)> write) {
  std::lock_guard lock(mutex_);
  metrics_.push_back({++next_id_, std::move(write)});
  return {*this, next_id_};
}

void Daemon::remove(std::uint64_t id) {
  std::lock_guard lock(mutex_);
  std::erase_if(checks_, [id](const Check& check) { return check.id == id; });
  std::erase_if(metrics_, [id](const Writer& writer) { return writer.id == id; });
}

std::string Daemon::health(int* status) const {
  std::lock_guard lock(mutex_);
  std::string failures;
  for (const Check& check : checks_) {
    const std::string problem = check.problem();
    if (!problem.empty()) failures += check.name + ": " + problem + "\n";
  }
  *status = failures.empty() ? 200 : 500;
  return failures.empty() ? "ok" : failures;
}

std::string Daemon::metrics() const {
  std::string out;
  metrics::process(out);
  std::lock_guard lock(mutex_);
  for (const Writer& writer : metrics_) writer.write(out);
  return out;
}

int run_daemon(const DaemonOptions& options, const std::function<Result<void>(Daemon&)>& body) {
  prctl(PR_SET_NAME, program_invocation_short_name);  // after restart_process(), `ps` would show "exe"
  install_crash_report(options.name);
  const sigset_t signals = block_stop_signals();
  raise_descriptor_limit();
  mallopt(M_ARENA_MAX, 2);  // many threads that mostly wait: an arena each would only waste memory
  LogLevel level = LogLevel::kInfo;
  if (!parse_log_level(options.log_level, &level)) {
    return fail(options,
                make_error(ErrorCode::kInvalidArgument, "--log-level must be debug, info, warning or error"));
  }
  set_log_level(level);
  Capabilities needed = options.capabilities;
  if (has_privileged_port(options.healthz_bind_address)) needed.push_back(CAP_NET_BIND_SERVICE);
  const Result<std::string> token = read_metrics_token(options.metrics_token_file);
  if (!token.ok()) return fail(options, token.error());
  HealthSockets sockets = bind_health_sockets(options.healthz_bind_address);
  if (options.leaves_root) {
    for (const auto& [place, listener] : sockets) keep_across_restart(place, listener);
    leave_root(needed);
  } else {
    keep_only_capabilities(needed);
  }
  Daemon daemon;
  auto health = HealthServer::start(daemon, options.healthz_bind_address, std::move(sockets),
                                    Alive::kWhileAnswering, *token);
  if (!health.ok()) return fail(options, health.error());
  Result<void> result;
  {
    std::jthread watcher([&](std::stop_token done) { watch_signals(daemon, options, signals, done); });
    result = body(daemon);
  }
  health->reset();
  return result.ok() ? 0 : fail(options, result.error());
}

void restart_process() {
  std::string text;
  if (FILE* f = std::fopen("/proc/self/cmdline", "r")) {
    char buffer[4096];
    for (std::size_t n = 0; (n = std::fread(buffer, 1, sizeof(buffer), f)) > 0;) text.append(buffer, n);
    std::fclose(f);
  }
  std::vector<char*> arguments;
  for (std::size_t at = 0; at < text.size(); at = text.find('\0', at) + 1) {
    arguments.push_back(text.data() + at);
    if (text.find('\0', at) == std::string::npos) break;
  }
  arguments.push_back(nullptr);
  // The descriptors are marked close-on-exec instead of being closed now. Other threads still use them, and
  // could otherwise write to a descriptor number that has been reused.
  close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
  for (const auto& [name, number] : kept_descriptors()) fcntl(number, F_SETFD, 0);
  execv("/proc/self/exe", arguments.data());
  log_error("cannot restart: allow all users to execute this program", {{"error", std::strerror(errno)}});
  _exit(1);
}

void wait_for_stop(std::stop_token stop) {
  std::mutex mutex;
  std::condition_variable_any wake;
  std::unique_lock lock(mutex);
  wake.wait(lock, stop, [] { return false; });
}

}  // namespace coxswain
