// Compares the state of this member with the states of the others, and with what this member itself has
// applied (docs/decisions/0012). This class does no I/O; member.h drives it and acts on the results.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libs/store/mvcc/checks.h"
#include "libs/store/mvcc/scrub.h"
#include "libs/store/mvcc/state.h"
#include "libs/store/mvcc/state_hash.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

struct CheckOptions {
  std::int64_t compare_ms = 5000;        // the interval between comparisons, if the state has changed
  std::int64_t scrub_ms = 600'000;       // the interval between scans of the state in memory
  std::int64_t scrub_step_ms = 10;       // the shortest interval between two steps of a scan
  std::size_t scrub_entries = 256;       // entries per step
  std::size_t scrub_bytes = 256u << 10;  // approximate bytes per step
};

class ReplicaCheck {
 public:
  explicit ReplicaCheck(const CheckOptions& options) : options_(options) {}

  void start(std::int64_t now_ms);
  void restart();  // Call it after a state from another member was installed.

  // An entry was applied.
  void applied(const State::Plan& plan) { scrub_.changed(plan); }
  // The entry `index` was a check; `state` is the hash of the state right after it.
  void check_applied(raft::Index index, const StateHash& state);

  // Returns the group's alarm if it has not been reported to the operator yet, otherwise an empty string.
  std::string new_alarm(const Checks& checks);
  // Returns the check, if any, which shows that the state of this member differs from the quorum's.
  std::optional<raft::Index> difference(const Checks& checks, raft::MemberId self) const;

  struct Report {
    raft::Index check = 0;
    StateHash state;
  };
  std::vector<Report> unreported(const Checks& checks);  // returns each report once
  void report_again();                                   // makes unreported() return all reports again
  bool has_reports() const { return !own_.empty(); }

  // Whether it is time for the leader to ask all members for the hashes of their states.
  bool compare_due(std::int64_t now_ms);
  // Scans the next part of the state in memory. At the end of a scan, it returns the hash of all entries.
  std::optional<StateHash> scrub(const Index& index, std::int64_t now_ms);

 private:
  struct OwnCheck {
    StateHash state;
    bool reported = false;
  };
  const CheckOptions options_;
  std::map<raft::Index, OwnCheck> own_;  // the checks that this member has applied
  std::int64_t compare_at_ms_ = 0;
  std::int64_t scrub_at_ms_ = 0;
  Scrub scrub_;
  bool alarmed_ = false;         // whether an alarm was reported to the operator
  std::size_t told_marked_ = 0;  // the number of differing members in that alarm
};

}  // namespace coxswain::store
