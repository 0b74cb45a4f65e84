// Decides whether another member may connect with this one. It consults the list of members (roster.h) and
// the start counts recorded for each data directory (starts.h). Any thread.
#pragma once

#include <memory>
#include <set>

#include "libs/store/membership/roster.h"
#include "libs/store/membership/starts.h"

namespace coxswain::store {

class Admission {
 public:
  // `founders`: the initial members of the group.
  Admission(std::set<raft::MemberId> founders, std::shared_ptr<Roster> roster, std::shared_ptr<Starts> starts)
      : founders_(std::move(founders)), roster_(std::move(roster)), starts_(std::move(starts)) {}

  // Call it on both sides of a connection, and again for each message, because the other member may have been
  // removed since.
  Result<void> admit(raft::MemberId id, const DataLife& life, Contact contact) const;
  // Records the answer of member `id` to this member's handshake.
  void answered(raft::MemberId id, const Result<void>& outcome) const;

 private:
  Result<void> judge(raft::MemberId id, const DataLife& life, Contact contact) const;

  const std::set<raft::MemberId> founders_;
  const std::shared_ptr<Roster> roster_;
  const std::shared_ptr<Starts> starts_;
};

}  // namespace coxswain::store
