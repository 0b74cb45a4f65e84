// Manages membership on every tick of a member. It updates the roster, decides whether this member may vote,
// and writes this member's own record. On the leader, it also changes the Raft configuration until that
// matches the list of members. It has no thread and no connection, so the simulation runs the same code as a
// replica (replica.h). One thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "libs/store/member/member.h"
#include "libs/store/membership/members.h"
#include "libs/store/membership/roster.h"

namespace coxswain::store {

struct MemberCareOptions {
  MemberRecord self;                  // this member's record; the role in it is ignored
  std::shared_ptr<Roster> roster;     // MemberCare keeps the roster up to date.
  std::set<raft::MemberId> founders;  // the other initial members; empty: the group already existed
  std::int64_t founding_ms = 0;       // how long an empty member waits for `founders`; 0: no limit
  std::int64_t record_ms = 2000;  // the minimum interval between records of confirmed entries (confirmed.h)
  Clock* clock = nullptr;
  std::function<void(const std::vector<MemberRecord>&)> on_members;  // called when the list changes
  std::function<void(const std::string&)> on_removed;                // this member was removed; called once
  std::function<void(const std::string&)> on_event;                  // one line for the operator
  std::function<void(Txn, Store::TxnDone)> write;
  std::function<bool()> may_introduce = [] { return true; };  // false while this member may be a copy
  std::function<void()> before_change;  // called before this member changes the configuration
};

class MemberCare {
 public:
  // `member` must outlive this object, which must outlive the callbacks that it passes to `write`.
  MemberCare(MemberCareOptions options, Member& member)
      : options_(std::move(options)), roster_(*options_.roster), member_(member) {}

  // Call it after Member::start() and before any member connects, so that this member's data is known.
  void start();
  void before_tick();  // Call it before Member::tick().
  void after_tick();

  // Why this member does not vote, or does not lead; empty: it may do both.
  const std::string& why_not_to_lead() const { return why_not_to_lead_; }
  // Why the data of this member must not be read, even by readers that accept stale data; empty: it may be
  // read.
  const std::string& why_not_to_read() const { return why_not_to_read_; }
  // Whether this member was removed, and a majority of the remaining voters knows it.
  bool removal_is_known() const { return removal_is_known_; }

 private:
  void tell_members();
  void consider_voting();
  void read_introductions();
  void introduce_self();
  void notice_removal();
  void renew_goal();
  bool keeps_up(raft::MemberId id) const;
  void lead_members();
  void remind_members();
  void record_confirmed();
  void notice(const std::string& what) const {
    if (options_.on_event) options_.on_event(what);
  }

  const MemberCareOptions options_;
  Roster& roster_;
  Member& member_;
  std::int64_t started_ms_ = 0;
  std::optional<MemberList> list_;  // the cached list of members
  raft::Configuration told_;
  // The part of the log that was last searched for records that members wrote about themselves (the index
  // before it, its last index, and the term of that entry), and whether it had any.
  std::tuple<raft::Index, raft::Index, raft::Term> introductions_read_;
  bool introductions_found_ = false;
  std::int64_t introduce_at_ms_ = 0;         // the earliest time of the next introduction
  std::int64_t record_at_ms_ = 0;            // the earliest time of the next record (confirmed.h)
  std::optional<std::int64_t> leave_at_ms_;  // the deadline for leaving, once this member is removed
  bool removal_is_known_ = false;
  std::map<raft::MemberId, raft::Index>
      confirmed_;         // the last committed entry of each member, from when this member was the leader
  bool removed_ = false;  // on_removed was called
  // On the leader: the entry that a member must have to count as caught up for a membership change.
  struct Goal {
    raft::Index index = 0;
    raft::Term term = 0;  // the term of that entry
    Revision list = 0;    // the version of the member list when the goal was set
    std::int64_t until_ms = 0;
  } goal_;
  std::string why_not_to_lead_;
  std::string why_not_to_read_;
  std::string silence_;  // Standing::silence, as last reported
};

}  // namespace coxswain::store
