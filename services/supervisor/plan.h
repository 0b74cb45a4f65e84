// The supervisor's decisions about one daemon, as functions over values: no clock, process or file here.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::supervisor {

// The contents of a file run/wanted/NAME, in lines of KEY=VALUE. A change of the file restarts the daemon.
//
//   command=/path/of/api-server     the program, and a line for each of its arguments
//   command=--data-dir
//   command=/var/lib/coxswain
//   log=/var/lib/coxswain/logs/api-server.log
//   listen=0.0.0.0:6443             optional, any number: an address where the daemon listens (sockets.h)
//   check=curl                      optional, a line for each word: a command that succeeds while the daemon
//   check=...                       is healthy. If the command keeps failing, the daemon is restarted
//   stamp=...                       optional, any number of lines: the versions of the program and of the
//                                   files that it reads, so that a change of those is a change of this file
struct Wanted {
  std::vector<std::string> command, check, listen;
  std::string log;
  std::string text;  // the whole file
};
Result<Wanted> parse_wanted(std::string text);

// Whether a daemon can have this name. It becomes part of file names.
bool valid_name(std::string_view name);

enum class Phase { kDown, kUp, kStopping };
const char* to_string(Phase phase);

// The state and history of one daemon. Times come from a monotonic clock; 0 is "never".
struct Life {
  Phase phase = Phase::kDown;
  std::int64_t since_ms = 0;     // when this phase began
  std::int64_t start_at_ms = 0;  // kDown: the earliest time to start
  int failures = 0;              // failures since the daemon last ran for kGoodTimeMs
  int restarts = 0;              // the total number of restarts after failures
  bool answered = false;         // a health check has succeeded since the daemon started
  std::int64_t silent_since_ms = 0;
  bool killed = false;  // kStopping: SIGKILL was sent
};

constexpr std::int64_t kFirstDelayMs = 200, kLongestDelayMs = 30'000;
// A daemon that ran for this long is restarted without a back-off.
constexpr std::int64_t kGoodTimeMs = 60'000;
constexpr std::int64_t kStopGraceMs = 20'000;
constexpr std::int64_t kCheckTimeoutMs = 10'000;
constexpr std::int64_t kSilenceMs = 30'000;  // a daemon is restarted when its checks have failed for so long

enum class Step { kNone, kStart, kTerminate, kKill, kForget };

// Whether the daemon must be stopped because its checks have failed for kSilenceMs. It is false until a check
// has succeeded: the daemon may still be reading its data.
bool is_silent(const Life& life, std::int64_t now_ms);
// Decides the next step for the daemon. `wanted`: its file is there; `changed`: the file differs from the one
// that the daemon was started with.
Step next_step(const Life& life, bool wanted, bool changed, std::int64_t now_ms);
// When to call next_step() again if nothing happens before.
std::int64_t next_time_ms(const Life& life, bool wanted);

void on_started(Life& life, std::int64_t now_ms);
void on_terminated(Life& life, std::int64_t now_ms);  // SIGTERM was sent
bool on_exited(Life& life, std::int64_t now_ms);      // true: the daemon has failed
void on_checked(Life& life, bool good, std::int64_t now_ms);
// Returns the interval between health checks. Each check starts a process.
std::int64_t check_every_ms(const Life& life);

// The part of a daemon's log that shows why it stopped: the report of a crash with its stack, or else the
// last lines.
std::string log_tail(std::string_view log);

}  // namespace coxswain::supervisor
