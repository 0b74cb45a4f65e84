#include "libs/store/membership/standing.h"

#include <algorithm>
#include <optional>

#include "libs/store/membership/advice.h"
#include "libs/store/membership/starts.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

// Returns the refusal that keeps this member from voting. A member with data is stopped only by a refusal for
// a different data directory or history, because other refusals say nothing about its group. Once a majority
// runs from a restored snapshot, the operator is assumed to have abandoned all other data.
const Standing::Refusal* objection(const Standing& standing, const Beginner& beginner) {
  if (beginner.runs_after_restore && !beginner.began_empty) return nullptr;
  const Standing::Refusal* found = nullptr;
  for (const Standing::Refusal& refusal : standing.refusals) {
    if (beginner.strangers.count(refusal.by) == 0) continue;
    if (refusal.error.code == kOtherDirectory) return &refusal;
    if (beginner.began_empty && refusal.error.code == kOtherHistory) return &refusal;
    if (found == nullptr && beginner.empty) found = &refusal;
  }
  return found;
}

std::string advice_to_give_up(const std::string& other) {
  return "If that data is not needed: stop " + other + ", " + kMoveStoreAway + ", and start it again";
}

// A member cannot tell which of two restores is the later one.
std::string advice_after_restore(const std::string& other) {
  return "If you restored a snapshot on this member, and " + other +
         " still has its data from before the restore, stop " + other +
         " and then restart this member, which may have the newest writes";
}

std::string why_other_data(const std::string& self, const std::string& keeper, const Beginner& beginner) {
  if (!beginner.empty && !beginner.began_empty) {
    return self + " neither votes nor serves: " + keeper +
           " has data of this group, and knows another data directory of " + self + ". " +
           advice_after_restore(keeper) + ". If the data of " + keeper + " is the data to keep, run " +
           replace_command(beginner.self) +
           ". If a majority is lost, run coxctl store member force-alone on the machine of " + keeper;
  }
  return self +
         (beginner.empty ? " has an empty data directory, but "
                         : " began with an empty data directory, but ") +
         keeper + " has data of this group. So " + self +
         " neither votes nor serves. Start it with its old data directory (is its volume mounted?). If that "
         "directory is lost and the other members have a quorum: " +
         replace_command(beginner.self) +
         ". If a majority is lost: coxctl store member force-alone, on the machine of " + keeper + ". " +
         advice_to_give_up(keeper);
}

std::string why_refused(const std::string& self, const std::string& by, const std::string& reason) {
  return self + " has an empty data directory, and " + by + " refuses it: " + reason + ". So " + self +
         " neither votes nor serves, because " + by + " may have data. If the cluster of " + by +
         " has a quorum, run coxctl store member add or coxctl store member replace. If it has lost its "
         "majority, run coxctl store member force-alone, on the machine of " +
         by + ". " + advice_to_give_up(by);
}

std::string why_other_history(const std::string& self, const std::string& by) {
  return self + " and " + by +
         " have the data of two clusters that were created separately with the same members. They cannot be "
         "in one group. If the data of " +
         by + " is not needed: stop it, " + kMoveStoreAway +
         ", and start it again. To keep the data of either member, run coxctl store member force-alone on "
         "that member's machine. Then add the other members to it (coxctl store "
         "member add). Before you start each of them, " +
         kMoveStoreAway;
}

// A member that began alone and added the others later may not have them in its flags. If it loses its disk,
// it cannot ask them, and starts a new cluster. It learns of the old cluster only when they connect to it.
std::string why_claimed(const std::string& self, const std::string& by, const Beginner& beginner,
                        std::uint64_t their_objects) {
  const std::string sizes = their_objects == 0 ? ""
                                               : " (" + std::to_string(their_objects) + " objects; " + self +
                                                     " has " + std::to_string(beginner.objects) + ")";
  const std::string began =
      beginner.began_with_own_data
          ? " began with the data of an api-server that was alone (a copy from before its group?), but "
          : " began alone with an empty data directory, but ";
  return self + began + by + " has data of another cluster" + sizes + ", of which " + self +
         " is a member. So " + self +
         " neither votes nor serves. If that cluster has a quorum: stop this api-server, move DATA-DIR/store "
         "to another place, then " +
         replace_command(beginner.self) + ". If that data is not needed: stop " + by +
         ", then restart this member";
}

// This member cannot decide which history is the right one. The operator must.
std::string why_undecided(const Standing& standing, const Beginner& beginner) {
  const std::string self = "member " + std::to_string(beginner.self);
  const DataElsewhere data = data_elsewhere(standing, beginner);
  const auto other =
      std::find_if(standing.histories.begin(), standing.histories.end(), [&](const auto& found) {
        return beginner.strangers.count(found.first) > 0 && histories_differ(found.second, data.history);
      });
  if (other == standing.histories.end()) return "";
  return self + " has an empty data directory, and members " + std::to_string(data.at) + " and " +
         std::to_string(other->first) + " have the data of two clusters. So " + self +
         " neither votes nor serves, because its vote could choose the "
         "wrong one. Stop the member whose data is not needed, " +
         kMoveStoreAway + ", and start it again. Then restart this member";
}

// Returns an empty string when all awaited members have answered.
std::string why_waiting(const Standing& standing, const Beginner& beginner) {
  std::string silent;
  for (const raft::MemberId id : beginner.strangers)
    if (standing.welcomed_by.count(id) == 0)
      silent += (silent.empty() ? "member " : " and member ") + std::to_string(id);
  if (silent.empty()) return "";
  return "member " + std::to_string(beginner.self) + " has an empty data directory, and waits for " + silent +
         ": a cluster begins only when all members in --initial-cluster have answered, because one of them "
         "may have the cluster's data. Start these members. If the list was wrong, correct it, and delete "
         "DATA-DIR/store and DATA-DIR/STORE of this member, which has saved the list. If all data is lost, "
         "restore a snapshot. "
         "With --initial-cluster-timeout-seconds, a majority begins an empty cluster without the others";
}

}  // namespace

void Standing::answered(raft::MemberId by, const Result<void>& outcome) {
  const auto known = std::find_if(refusals.begin(), refusals.end(),
                                  [by](const Refusal& refusal) { return refusal.by == by; });
  if (outcome.ok()) {
    welcomed_by.insert(by);
    if (known != refusals.end()) refusals.erase(known);  // The refusal no longer applies.
    if (old_copy_by == by) old_copy.clear();
    return;
  }
  welcomed_by.erase(by);
  // Keeps the first message until the error code changes. Otherwise the handshake, which is retried several
  // times a second, would flood the log.
  if (known == refusals.end())
    refusals.push_back({by, outcome.error()});
  else if (known->error.code != outcome.error().code)
    known->error = outcome.error();
  if (outcome.error().code != kOldCopy || !old_copy.empty()) return;
  old_copy = "member " + std::to_string(by) + " says: " + outcome.error().message;
  old_copy_by = by;
}

std::set<raft::MemberId> strangers_of(std::set<raft::MemberId> founders,
                                      const std::vector<MemberRecord>& records) {
  for (const MemberRecord& record : records)
    if (record.data_id != 0 || record.role == MemberRole::kRemoved) founders.erase(record.id);
  return founders;
}

std::set<raft::MemberId> heirs_of_founders(const Standing& standing,
                                           const std::vector<MemberRecord>& records) {
  std::set<raft::MemberId> heirs;
  for (const auto& [id, history] : standing.histories)
    if (is_settled(history)) heirs.insert(id);
  for (const Standing::Refusal& refusal : standing.refusals)
    if (refusal.error.code == kOtherDirectory || refusal.error.code == kOtherHistory)
      heirs.insert(refusal.by);
  for (const MemberRecord& record : records) heirs.erase(record.id);
  return heirs;
}

bool was_removed(const Standing& standing) {
  return std::any_of(standing.refusals.begin(), standing.refusals.end(),
                     [](const Standing::Refusal& refusal) { return refusal.error.code == kRemovedMember; });
}

bool majority_knows_removal(const Standing& standing, const raft::Configuration& group) {
  const auto knows = [&standing](raft::MemberId id) -> std::optional<bool> {
    return std::any_of(standing.refusals.begin(), standing.refusals.end(),
                       [id](const Standing::Refusal& refusal) {
                         return refusal.by == id && refusal.error.code == kRemovedMember;
                       });
  };
  return raft::count_votes(group, knows) == raft::Vote::kWon;
}

std::string why_not_to_vote(const Standing& standing, const Beginner& beginner) {
  const std::string self = "member " + std::to_string(beginner.self);
  if (raft::planted(raft::Mutant::kEmptyMemberVotes) && beginner.empty) return "";
  if (!standing.old_copy.empty()) return self + " neither votes nor serves: " + standing.old_copy;
  if (const Standing::Refusal* refusal = objection(standing, beginner)) {
    const std::string by = "member " + std::to_string(refusal->by);
    if (refusal->error.code == kOtherHistory && !beginner.empty) return why_other_history(self, by);
    return refusal->error.code == kOtherDirectory ? why_other_data(self, by, beginner)
                                                  : why_refused(self, by, refusal->error.message);
  }
  // Trust a reported removal: this member's state may be a copy from before the removal, and several such
  // copies could form a majority.
  for (const Standing::Refusal& refusal : standing.refusals) {
    if (refusal.error.code != kRemovedMember || beginner.empty) continue;
    std::string why = self + " neither votes nor serves: " + refusal.error.message;
    if (!beginner.began_empty && beginner.strangers.count(refusal.by) > 0)
      why += ". " + advice_after_restore("member " + std::to_string(refusal.by));
    return why;
  }
  if (!standing.silence.empty() && (standing.is_copy || !beginner.alone))
    return self + " neither votes nor serves: " + standing.silence;
  if (standing.claimed_by != raft::kNoMember && began_alone(beginner) &&
      has_less(beginner.objects, standing.claimed_objects) && !raft::planted(raft::Mutant::kClaimIgnored))
    return why_claimed(self, "member " + std::to_string(standing.claimed_by), beginner,
                       standing.claimed_objects);
  if (standing.claimed_by_earlier_group && beginner.began_empty &&
      has_less(beginner.objects, standing.claimed_objects))
    return why_other_history(self, "member " + std::to_string(standing.claimed_by));
  if (!beginner.empty) return "";
  if (std::string undecided = why_undecided(standing, beginner); !undecided.empty()) return undecided;
  return beginner.waited ? "" : why_waiting(standing, beginner);
}

DataElsewhere data_elsewhere(const Standing& standing, const Beginner& beginner) {
  if (!beginner.empty || raft::planted(raft::Mutant::kEmptyMemberVotes)) return {};
  for (const auto& [id, history] : standing.histories) {
    if (!is_settled(history) || beginner.strangers.count(id) == 0) continue;
    const std::string self = "member " + std::to_string(beginner.self), at = "member " + std::to_string(id);
    return {id, history,
            self + " has an empty data directory, and waits for " + at +
                " or another member with the same data to become the leader. " + advice_to_give_up(at) +
                ". Then restart this member"};
  }
  return {};
}

}  // namespace coxswain::store
