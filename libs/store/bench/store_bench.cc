// Benchmarks the store alone, with durability on, and etcd if it is installed. Prints a Markdown table.
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <vector>

#include "libs/common/base/check.h"
#include "libs/common/flags/command_line.h"
#include "libs/common/memory/fast_allocation.h"
#include "libs/store/bench/sections.h"
#include "libs/store/bench/table.h"
#include "libs/store/conformance/etcd_server.h"

namespace {

using namespace coxswain::store;

struct Section {
  const char* name;
  void (*run)(const bench::Settings&);
  const char* dir;
};
constexpr Section kSections[] = {{"one", bench::run_one_member, "one"},
                                 {"group", bench::run_group, "group"},
                                 {"updates", bench::run_small_updates, "updates"},
                                 {"keys", bench::run_fill, "keys"},
                                 {"keys", bench::run_restart, "keys"},
                                 {"reads", bench::run_reads, "reads"}};

// Runs a section in its own process, so that its memory, CPU time and disk writes are counted
// separately.
bool run(const Section& section, const bench::Settings& settings) {
  std::fflush(nullptr);
  const pid_t child = ::fork();
  COX_CHECK(child >= 0);
  if (child == 0) {
    section.run(settings);
    std::fflush(nullptr);
    ::_exit(0);
  }
  int status = 0;
  COX_CHECK(::waitpid(child, &status, 0) == child);
  if (status != 0) std::fprintf(stderr, "the part \"%s\" failed\n", section.name);
  return status == 0;
}

}  // namespace

int main(int argc, char** argv) {
  coxswain::CommandLine line("Measures the store without an api-server, and also etcd if it is installed.");
  std::string dir;
  std::vector<std::string> only;
  bool quick = false;
  bool no_etcd = false;
  line.add_option("DIR", dir,
                  "an existing directory on the disk to measure; new files are removed afterwards")
      .required();
  line.add_option("--only", only, "run only these parts: one, group, updates, keys, reads").delimiter(',');
  line.add_flag("--quick", quick, "do a hundredth of the work, only to check that the benchmark runs");
  line.add_flag("--no-etcd", no_etcd, "show earlier results for etcd instead of measuring it");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;

  const std::string home = dir + "/store-bench-" + std::to_string(::getpid());
  if (std::error_code error; !std::filesystem::create_directory(home, error)) {
    std::fprintf(stderr, "cannot create %s: %s\n", home.c_str(), error.message().c_str());
    return 1;
  }
  bool ok = true;
  coxswain::memory::use_fast_allocation();  // as the api-server does
  if (quick) std::fprintf(stderr, "--quick shows that it runs; the numbers mean little\n");
  bench::print_header();
  for (const Section& section : kSections) {
    if (!only.empty() && !std::ranges::contains(only, section.name)) continue;
    ok = run(section, {home + "/" + section.dir, quick, !no_etcd && testing::etcd_installed()}) && ok;
  }
  std::filesystem::remove_all(home);
  return ok ? 0 : 1;
}
