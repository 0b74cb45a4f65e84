// A story is a scripted operator scenario in which machines with different data run at the same time. The run
// first injects the usual random faults of a run with handshakes, and also loses log files. The scenario
// starts once the group has recovered, and the seed chooses the affected members and the timing. Clients keep
// sending requests to all machines, and must see one consistent store (docs/reliability.md).
#include <algorithm>

#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;
constexpr std::int64_t kMeetUs = 800 * kMs;  // enough time for connected machines to exchange handshakes

std::vector<raft::MemberId> without(std::vector<raft::MemberId> ids, raft::MemberId id) {
  std::erase(ids, id);
  return ids;
}

}  // namespace

// Member 1 is a standalone api-server at first. Its directory is saved before it becomes a member.
void World::begin_without_group() {
  await_writes();
  member(1)->crash();
  before_group_ = member(1)->copy_disk();
  without_group_ = false;
}

// All clocks are ahead for one election, and are then set right. Terms are derived from the clock, so their
// order then no longer follows the real time.
void World::move_term_ahead() {
  note("all clocks are ahead for one election");
  for (const Member::Time time : {Member::Time::kAhead, Member::Time::kRight}) {
    for (const auto& [id, m] : members_) {
      if (!m->up()) continue;
      m->crash();
      m->start(time);
    }
    await_writes();
  }
}

void World::tell_story() {
  if (chance(0.3)) move_term_ahead();
  for (const auto& [id, m] : members_) disk_us_[id] = between(1, 8) * kMs;
  delay_us_ = between(1, 5) * kMs;
  witnesses_.clear();
  switch (story_) {
    case Story::kOldSoleVoter:
      return put_sole_voter_back();
    case Story::kLoneFounder:
      return lose_disk_of_lone_founder();
    case Story::kCopyOfRunningMember:
      shape_group(3, 0);
      wait_until_everything_works("three members");
      wait_for("a leader", [this] { return list_is_settled(); });
      return chance(0.3) ? put_recorded_copy_back() : put_live_copy_back();
    case Story::kLostMajority:
      return lose_majority();
    case Story::kRestoreBesideOldData:
      return restore_beside_old_data();
    default:
      if (!chance(0.3)) return chance(0.5) ? watch_across_copy() : watch_during_copy();
      // Repeat the story, because few crashes tear the write at the right place.
      for (int round = 0; round < 4; ++round) miss_changes_of_members();
  }
}

// The disk of the only voter is copied while it runs. The group grows, and the copy is put back. That member
// needs no vote, so it leads at once.
void World::put_sole_voter_back() {
  shape_group(1, random_->below(3));
  const raft::MemberId id = leader()->raft().id();
  note("copy the disk of " + std::to_string(id) + ", the only voter");
  const DiskCopy copy = member(id)->copy_disk();
  shape_group(chance(0.3) ? 2 : 3, 0, id);
  wait_until_everything_works("the members of the larger group");
  wait_for("a leader", [this] { return list_is_settled(); });
  const raft::Configuration group = leader()->raft().configuration();
  const std::vector<raft::MemberId> others = without(group.voters, id);
  // A learner may have been removed before it got anything newer than the copy. It then follows the copy,
  // which does no harm as long as it answers no client.
  for (const auto& [removed, m] : members_)
    if (!group.contains(removed) && !destroyed_.contains(removed)) make_stray(removed);
  note("the copy is put back");
  forget(id, copy);
  make_stray(id);
  if (chance(0.5))  // In this case, the others have no leader when the copy connects.
    for (const raft::MemberId other : others) member(other)->crash();
  run_until(now_ + 2 * kMeetUs);
  if (others.size() > 1) return replace(id);
  // The remaining voter of two has every acknowledged write, but is not a majority.
  force_alone(others.front(), revision_on_disk(others.front()));
}

// A voter is unavailable during several membership changes. It may crash while it catches up, and then finds
// no leader (forget_commit_of_changes()).
void World::miss_changes_of_members() {
  shape_group(5, 0);
  wait_until_everything_works("five members");
  wait_for("a leader", [this] { return list_is_settled(); });
  const raft::MemberId away = any_of(without(leader()->raft().configuration().voters, leader()->raft().id()));
  // Without client writes, the voter gets the changes in one message and needs no snapshot.
  clients_rest_ = true;
  for (const auto& [id, m] : members_) cut_.insert({{id, away}, {away, id}});
  shape_group(4, 0, away);  // a removal has two steps
  torn_changes_ = true;
  heal();
  run_until(now_ + kMeetUs);
  torn_changes_ = clients_rest_ = false;
  wait_until_everything_works("the members after the changes");
}

// The flags of member 1 name no other member. So it begins a cluster of its own when it loses its disk, or
// gets back the copy from before its group.
void World::lose_disk_of_lone_founder() {
  shape_group(3, 0, 1);
  if (!leader()->raft().configuration().is_voter(1)) return;  // An accident has removed member 1.
  // The cluster with more objects keeps serving. The group has more at first, and may have fewer later.
  store::Txn more;
  for (const char* key : {"more-1", "more-2", "more-3"})
    more.ops.push_back({store::Op::Type::kPut, key, key, store::kNoSplice});
  more.compares = {{"more-1", 0}};
  wait_for("more objects", [&] {
    if (!list_is_settled()) return false;
    if (leader()->store().state().snapshot().index.find("more-1") != nullptr) return true;
    leader()->propose(more);
    return false;
  });
  wait_until_everything_works("three members");
  note(before_group_.has_value() ? "member 1 gets the copy from before its group"
                                 : "member 1 loses its disk");
  forget(1, before_group_.value_or(DiskCopy()));
  make_stray(1);
  run_until(now_ + kMeetUs);
  store::Txn fewer;
  for (const store::Op& op : more.ops)
    fewer.ops.push_back({store::Op::Type::kDelete, op.key, "no " + op.key, store::kNoSplice});
  if (Member* chief = leader()) chief->propose(std::move(fewer));
  run_until(now_ + kMeetUs);
  replace(1);
}

// All machines but one are lost at a random moment. The survivor may have been cut off, and may have been the
// leader.
void World::lose_majority() {
  shape_group(2 + random_->below(3), random_->below(2));
  wait_until_everything_works("the members");
  wait_for("a leader", [this] { return list_is_settled(); });
  const raft::Configuration group = leader()->raft().configuration();
  const raft::MemberId survivor = any_of(group.members());
  if (chance(0.3))
    for (const auto& [id, m] : members_) cut_.insert({{id, survivor}, {survivor, id}});
  run_until(now_ + between(0, 500 * kMs));
  const raft::Configuration first = member(1)->initial();
  force_alone(survivor, revision_on_disk(survivor));
  if (chance(0.7) || !first.is_voter(survivor)) return start_old_members(without(group.members(), survivor));
  note("the other first members are started with empty directories and their old flags");
  for (const raft::MemberId id : without(first.voters, survivor)) {
    member(id)->replace_disk({});
    make_stray(id);
    if (chance(0.5)) cut_.insert({{id, survivor}, {survivor, id}});
    switch_on(id);
  }
  run_until(now_ + 2 * kMeetUs);
  heal();
  shape_group(2, 0);
  wait_until_everything_works("the new group");
}

// Members of an abandoned cluster boot with their old data. They may serve only until they reach the member
// on which force-alone ran. Then new members are added to that member's group.
void World::start_old_members(const std::vector<raft::MemberId>& old) {
  wait_for("a leader", [this] { return list_is_settled(); });
  const raft::MemberId survivor = leader()->raft().id();
  note("the old members come back");
  hidden_.insert(old.begin(), old.end());
  for (const raft::MemberId id : old) switch_on(id);
  if (chance(0.5)) {
    for (const raft::MemberId id : old) cut_.insert({{id, survivor}, {survivor, id}});
    run_until(now_ + kMeetUs);
    heal();
  }
  run_until(now_ + kMeetUs);
  hidden_.clear();
  run_until(now_ + kMeetUs);
  for (const raft::MemberId id : old) destroy(id);
  shape_group(2 + random_->below(2), 0);
  wait_until_everything_works("the new group");
}

// A snapshot is restored on two of three machines. The third one boots with its old data, and is restored
// later.
void World::restore_beside_old_data() {
  shape_group(3, 0);
  const Flags flags{{leader()->raft().configuration().voters},
                    chance(0.3) ? leader()->cluster() : "restored"};
  const bool same_id = flags.cluster == leader()->cluster();
  const std::vector<store::Revision> given = checker_->given_revisions();
  // The first revision has no data yet. A group that is restored from it counts as one that began empty.
  const Snapshot snapshot = checker_->snapshot_at(given[1 + random_->below(given.size() - 1)]);
  note("restore revision " + std::to_string(snapshot.revision));
  end_cluster();
  begin_cluster(snapshot, /*ends_all_watches=*/false);
  const auto restore = [&](raft::MemberId id) {
    reuse(id, flags);
    member(id)->restore(snapshot);
    switch_on(id);
  };
  const raft::MemberId late = any_of(flags.initial.voters);
  const std::vector<raft::MemberId> first = without(flags.initial.voters, late);
  for (const raft::MemberId id : first) restore(id);
  if (same_id) await_writes();  // Until the first write, the old member could block the restored group.
  ++summary_.restores;
  ++summary_.strays;
  switch_on(late);
  run_until(now_ + kMeetUs);
  await_writes();
  restore(late);
  if (chance(0.5)) return lose_restored_disk(first, late);
  wait_until_everything_works("the restored members");
}

// The leader is paused, and has never met the `late` member. The late member helps to acknowledge writes, and
// loses its disk. When the leader wakes up, the two would be a majority without these writes.
void World::lose_restored_disk(const std::vector<raft::MemberId>& first, raft::MemberId late) {
  if (leader() == nullptr) return;
  const raft::MemberId paused = leader()->raft().id(), keeper = without(first, paused).front();
  note("pause " + std::to_string(paused));
  member(paused)->pause(true);
  cut_.insert({{keeper, paused}, {late, paused}});  // A paused machine receives no messages.
  wait_for("the late member", [&] { return member(keeper)->up() && member(keeper)->knows_directory(late); });
  await_writes();
  note("member " + std::to_string(late) + " loses its disk");
  destroy(keeper);
  forget(late, {});
  run_until(now_ + kMeetUs);
  heal();
  member(paused)->pause(false);
  run_until(now_ + kMeetUs);
  switch_on(keeper);
  replace(late);
}

}  // namespace coxswain::simulation
