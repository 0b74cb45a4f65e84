// Finds out whether the data directory of this member was copied from a member that is still running. When a
// machine is copied, for example for a test, the copy knows the addresses of the other members from its disk.
// They would mistake the copy for the restarted original, and refuse the original from then on.
//
// So before a member takes part in its group, it connects to its own address in the flags, and to its earlier
// addresses, which are in its directory and in the state. The answer decides:
// - This process answers: the member takes part at once.
// - Another process with the same data directory answers: this one is a copy, and does not take part as long
//   as it runs.
// - No process answers: if its address has not changed, the member cannot reach itself, and takes part soon.
//   If the address has changed, it waits longer, because the original may be starting.
// An answer of another member, or of a process with other data, counts as no answer. So does a connection on
// which nothing is sent.
// A member whose address has changed repeats the check when it reaches other members, because it may have had
// no network before.
// Nothing is written to the disk, because the copy may have to replace the original later. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/store/membership/starts.h"

namespace coxswain::store {

class CopyCheck {
 public:
  struct Target {
    std::string address;           // HOST:PORT
    std::int64_t patience_ms = 0;  // how long to wait for an answer there
  };
  // `self`: the data directory and the process of this member.
  CopyCheck(DataLife self, std::vector<Target> targets);

  // The next address to connect to; null: the check is finished.
  const Target* next() const;
  // Records the answer from the address of next(); null: there was no answer.
  void heard(const DataLife* who, std::int64_t now_ms);

  bool takes_part() const;
  bool is_copy() const { return !original_.empty(); }
  // A message that tells the operator why this member does not take part; empty if there is nothing to
  // report.
  std::string why_not() const;

 private:
  struct Question : Target {
    bool decided = false;
    std::int64_t asked_ms = -1;  // the time of the last attempt; -1: never
    std::int64_t silent_ms = 0;  // time without an answer, not counting pauses of this process
  };

  const DataLife self_;
  std::vector<Question> questions_;
  std::size_t next_ = 0;
  std::string original_;  // the address of the original; empty: it has not answered
};

}  // namespace coxswain::store
