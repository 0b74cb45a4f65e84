// Decides whether a member may take part in elections. A member with an empty data directory cannot know by
// itself whether its group is new or whether it has lost its data. If two of three members lost their disks,
// they would be a majority, and would begin an empty cluster although the third member still has the data.
// So an empty member first waits for the answers of all other initial members (docs/decisions/0028). Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/store/admin.h"
#include "libs/store/membership/group_history.h"
#include "libs/store/raft/configuration.h"

namespace coxswain::store {

// The other members' answers to this member's handshake.
struct Standing {
  struct Refusal {
    raft::MemberId by = raft::kNoMember;
    Error error;
  };
  std::set<raft::MemberId> welcomed_by;
  std::vector<Refusal> refusals;  // oldest first; a refusal is dropped when its sender accepts this member
  std::string old_copy;           // why this directory is an old copy; empty: no member has said so
  // The member that reported `old_copy`, and can withdraw that report.
  raft::MemberId old_copy_by = raft::kNoMember;
  std::map<raft::MemberId, HistoryMark> histories;  // the history of each other member's data
  raft::MemberId claimed_by = raft::kNoMember;      // a member of another cluster that claims this one
  std::uint64_t claimed_objects = 0;                // the number of objects in that cluster; 0: not reported
  // The claiming cluster began with the same flags, but this cluster does not know the claiming member. So
  // that member was added to an earlier group whose initial members have lost their disks.
  bool claimed_by_earlier_group = false;
  std::string silence;   // why this member refuses connections with other members
  bool is_copy = false;  // `silence` is set because the original member has answered (copy_check.h).

  void answered(raft::MemberId by, const Result<void>& outcome);
};

// The facts about this member that the functions below need.
struct Beginner {
  raft::MemberId self = raft::kNoMember;
  std::set<raft::MemberId> strangers;  // see strangers_of()
  bool empty = false;                  // nothing was ever stored here
  bool waited = false;                 // The operator's time limit on waiting for other members has expired.
  bool began_empty = false;         // its group began without data or a snapshot (membership/group_history.h)
  bool alone = false;               // This member is the only voter.
  std::uint64_t objects = 0;        // the number of objects in this member's data
  bool has_had_others = false;      // its group has a learner, or has removed a member
  bool runs_after_restore = false;  // see membership/group_history.h
  bool began_with_own_data = false;  // see membership/group_history.h
};

// Whether this member may have started a new cluster by accident: after it lost its disk, or from a copy that
// is older than its group. This is false once the group has had other members, so that a cluster started on
// their machines cannot stop this member.
inline bool began_alone(const Beginner& beginner) {
  return beginner.alone && !beginner.has_had_others &&
         (beginner.empty || beginner.began_empty || beginner.began_with_own_data);
}

// If two clusters claim the same member, the cluster with fewer objects must stop. Returns whether the
// cluster with `own` objects must stop. `theirs` is 0 if unknown.
constexpr bool has_less(std::uint64_t own, std::uint64_t theirs) { return theirs == 0 || own <= theirs; }

// Returns the initial members (`founders`) that have never taken part in the group, as far as this member
// knows. This member must contact them, because one of them may have the only remaining data. If the group
// began empty, its members keep trying, and stop serving when a member with data answers.
std::set<raft::MemberId> strangers_of(std::set<raft::MemberId> founders,
                                      const std::vector<MemberRecord>& records);
// Returns members with data that the state of this group does not know. While an initial member is missing,
// one of these members may have replaced it (coxctl store member replace), so they must be asked, too.
std::set<raft::MemberId> heirs_of_founders(const Standing& standing,
                                           const std::vector<MemberRecord>& records);

// Whether another member says that this one was removed, and that the removal has taken effect. Before that,
// the vote of this member may be needed, even for the removal itself.
bool was_removed(const Standing& standing);
// Whether a majority of the voters of `group` reports that this member was removed.
bool majority_knows_removal(const Standing& standing, const raft::Configuration& group);

// Why this member must not vote now, and what the operator can do; empty: it may vote.
std::string why_not_to_vote(const Standing& standing, const Beginner& beginner);

// An empty member that may vote must not become the leader while another member has data: it would begin an
// empty group.
struct DataElsewhere {
  raft::MemberId at = raft::kNoMember;  // a member with data; none: this member has data, or knows of none
  HistoryMark history = kUntoldHistory;
  std::string why_not_to_lead;
};
DataElsewhere data_elsewhere(const Standing& standing, const Beginner& beginner);

}  // namespace coxswain::store
