// Runs the simulation. Each run has a seed, and the same seed gives the same run.
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "libs/common/flags/command_line.h"
#include "libs/store/raft/mutants.h"
#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

std::uint64_t current_seed = 0;
const char* planted_bug = "";
bool only_stories = false;

extern "C" void on_abort(int) {
  char line[160];
  const int size =
      std::snprintf(line, sizeof line, "%s%sseed %llu: an assertion of the core failed\n", planted_bug,
                    *planted_bug != 0 ? ": " : "", static_cast<unsigned long long>(current_seed));
  (void)!write(STDOUT_FILENO, line, static_cast<std::size_t>(size));
  _exit(3);
}

int run_seeds(std::uint64_t from, std::uint64_t count, bool verbose, bool quiet) {
  std::signal(SIGABRT, on_abort);
  Summary sum;
  for (current_seed = from; current_seed < from + count; ++current_seed) {
    try {
      sum += only_stories ? run_story(current_seed, verbose) : run_seed(current_seed, verbose);
    } catch (const Violation& violation) {
      std::printf("%s%sseed %llu: %s\n", planted_bug, *planted_bug != 0 ? ": " : "",
                  static_cast<unsigned long long>(current_seed), violation.what());
      std::fflush(stdout);
      return 1;
    }
  }
  if (!quiet) {
    std::printf(
        "seeds %llu to %llu: no violation in %.0f s of virtual time: %zu events, %zu writes, %zu reads, "
        "%zu unknown, %zu crashes, %zu partitions, %zu membership changes, %zu snapshots, "
        "%zu watched, %zu damages, %zu members lost by that, %zu quorums, %zu disks lost or set back, "
        "%zu restores, %zu logs lost or cut, %zu members with other data, %zu times force-alone\n",
        static_cast<unsigned long long>(from), static_cast<unsigned long long>(from + count - 1),
        static_cast<double>(sum.virtual_ms) / 1000, sum.events, sum.writes, sum.reads, sum.unknown,
        sum.crashes, sum.partitions, sum.changes, sum.snapshots, sum.watched, sum.damages, sum.lost,
        sum.unrepairable, sum.forgotten, sum.restores, sum.lost_logs, sum.strays, sum.forced);
  }
  return 0;
}

int run_jobs(std::uint64_t from, std::uint64_t count, std::uint64_t jobs) {
  const std::uint64_t share = (count + jobs - 1) / jobs;
  for (unsigned job = 0; job < jobs; ++job) {
    if (fork() != 0) continue;
    const int code = run_seeds(from + job * share, share, false, false);
    std::fflush(stdout);
    _exit(code);
  }
  int failed = 0;
  for (int status = 0; wait(&status) > 0;)
    if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) ++failed;
  return failed == 0 ? 0 : 1;
}

#ifdef COXSWAIN_MUTANTS
// The seeds that found planted bugs before, from a file with lines "NAME SEED". They are only tried first: a
// change of the simulation may make any of them useless.
std::map<std::string, std::uint64_t> read_known(const std::string& path) {
  std::map<std::string, std::uint64_t> out;
  std::ifstream in(path);
  std::string name;
  for (std::uint64_t seed = 0; in >> name >> seed;) out[name] = seed;
  return out;
}

// Tries a mutant in a child process, which prints one line with the seed and the invariant that found the
// bug.
pid_t try_mutant(raft::Mutant mutant, std::uint64_t known, std::uint64_t from, std::uint64_t count) {
  std::fflush(stdout);
  const pid_t child = fork();
  if (child != 0) return child;
  if (known != 0 && run_seeds(known, 1, false, true) != 0) _exit(0);  // The seed fails even without the bug.
  raft::plant(mutant);
  planted_bug = to_string(mutant);
  const bool found =
      (known != 0 && run_seeds(known, 1, false, true) != 0) || run_seeds(from, count, false, true) != 0;
  if (!found)
    std::printf("%s: NOT FOUND in %llu seeds\n", planted_bug, static_cast<unsigned long long>(count));
  std::fflush(stdout);
  _exit(found ? 1 : 0);
}

// Every planted bug must be found.
int run_mutants(std::uint64_t from, std::uint64_t count, std::uint64_t jobs, const std::string& only,
                std::map<std::string, std::uint64_t> known, const std::vector<std::string>& except) {
  int missed = 0, tried = 0;
  unsigned running = 0;
  const auto reap = [&] {
    int status = 0;
    if (wait(&status) <= 0) return;
    --running;
    // A child that crashes without a report does not count as finding the bug.
    if (!WIFEXITED(status) || WEXITSTATUS(status) == 0) ++missed;
  };
  for (int i = 1; i < static_cast<int>(raft::Mutant::kCount); ++i) {
    const auto mutant = static_cast<raft::Mutant>(i);
    if (!only.empty() && only != to_string(mutant)) continue;
    if (std::ranges::contains(except, to_string(mutant))) continue;
    while (running >= jobs) reap();
    (void)try_mutant(mutant, known[to_string(mutant)], from, count);
    ++running;
    ++tried;
  }
  while (running > 0) reap();
  std::printf("%d of %d planted bugs found\n", tried - missed, tried);
  return missed == 0 && tried > 0 ? 0 : 1;
}
#endif

}  // namespace
}  // namespace coxswain::simulation

int main(int argc, char** argv) {
  using namespace coxswain::simulation;
  coxswain::CommandLine line(
      "Simulates groups of members under faults; every violation names the seed that repeats it.");
  std::uint64_t seeds = 100;
  std::uint64_t from = 1;
  std::uint64_t jobs = 1;
  bool verbose = false;
  line.add_option("--seeds", seeds, "number of seeds to run").capture_default_str();
  line.add_option("--from", from, "the first seed").capture_default_str();
  line.add_option("--jobs", jobs, "number of parallel processes").capture_default_str().range(1, 256);
  line.add_flag("--verbose", verbose, "print what happens");
  line.add_flag("--stories", only_stories, "run only the operator scenarios (normally every eighth seed)");
#ifdef COXSWAIN_MUTANTS
  bool mutants = false;
  std::string mutant, known;
  std::vector<std::string> except;
  line.add_option("--except", except, "NAME,NAME,...: planted bugs to leave out").delimiter(',');
  line.add_option("--known", known, "a file with lines NAME SEED: seeds to try first");
  line.add_flag("--mutants", mutants, "plant every bug in turn; each must be found");
  line.add_option("--mutant", mutant, "plant only the bug with this name");
#endif
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
#ifdef COXSWAIN_MUTANTS
  if (mutants || !mutant.empty()) return run_mutants(from, seeds, jobs, mutant, read_known(known), except);
#endif
  return jobs > 1 ? run_jobs(from, seeds, jobs) : run_seeds(from, seeds, verbose, false);
}
