// The operator's actions in the scripted scenarios (stories.cc). They use the production code of the
// commands.
#include <algorithm>

#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;

}  // namespace

void World::wait_for(const std::string& what, const std::function<bool()>& is_true) {
  if (!comes_true(is_true, 10 * kMs)) fail_progress("the operator waits in vain for " + what);
}

// Whether every member has the Raft role that the member list assigns to it, and has recorded the id of its
// data directory in that list.
bool World::list_is_settled() {
  const Member* chief = leader();
  if (chief == nullptr || chief->busy() || chief->raft().applied() < chief->raft().last_index()) return false;
  const raft::Configuration& now = chief->raft().configuration();
  const store::MemberList list = store::read_members(chief->store().state().snapshot());
  return std::ranges::all_of(list.records,
                             [&](const auto& record) { return store::is_settled(record, now); }) &&
         std::ranges::all_of(now.members(), [&](raft::MemberId id) {
           return list.find(id) != nullptr && list.find(id)->data_id != 0;
         });
}

// Adds, promotes and removes members, but not the voter `kept`. All machines may lose power after each
// command.
void World::shape_group(std::size_t voters, std::size_t learners, raft::MemberId kept) {
  for (;;) {
    wait_for("a change of members", [this] { return list_is_settled(); });
    if (!change_shape(voters, learners, kept)) return;
    run_until(now_ + between(0, 40) * kMs);
    if (!chance(0.1)) continue;
    note("the power goes");
    for (const auto& [id, m] : members_) m->crash();
  }
}

// Returns false if the group already has these numbers of voters and learners.
bool World::change_shape(std::size_t voters, std::size_t learners, raft::MemberId kept) {
  Member& chief = *leader();
  const raft::Configuration now = chief.raft().configuration();
  if (now.voters.size() == voters && now.learners.size() == learners) return false;
  const store::MemberList list = store::read_members(chief.store().state().snapshot());
  std::vector<raft::MemberId> others = now.voters;
  std::erase(others, kept);
  store::MemberChange change;
  if (now.voters.size() > voters) {
    change = store::plan_remove(list, now, any_of(others)).value();
  } else if (now.voters.size() < voters && !now.learners.empty()) {
    change = store::plan_promote(list, now, any_of(now.learners)).value();
  } else if (now.learners.size() > learners) {
    change = store::plan_remove(list, now, any_of(now.learners)).value();
  } else {
    const std::string name = "new-" + std::to_string(next_id_++);
    change = store::plan_add(list, now, name, name + ":1").value();
    add_member(change.record.id);
  }
  ++summary_.changes;
  note("member " + std::to_string(change.record.id) + " is to have role " +
       std::to_string(static_cast<int>(change.record.role)));
  chief.propose(std::move(change.txn));
  return true;
}

// Waits until a client has the answer to a write that begins after this call.
void World::await_writes() {
  const std::size_t first = operations_.size();
  wait_for("a write",
           [&] { return std::ranges::any_of(std::span(operations_).subspan(first), &Operation::wrote); });
}

void World::replace(raft::MemberId id) {
  forgetful_ = id;
  wait_for("the replacement of member " + std::to_string(id), [this] {
    replace_forgetful();
    return forgetful_ == raft::kNoMember;
  });
  wait_until_everything_works("the members after a replacement");
}

// The opposite of destroy(). The machine needs a moment to boot, and may crash while its member starts.
void World::switch_on(raft::MemberId id) {
  destroyed_.erase(id);
  if (chance(0.2)) member(id)->disk().crash_after(between(0, 30));
  at(between(0, 100) * kMs, [this, id] {
    if (!member(id)->up() && !member(id)->lost() && !destroyed_.contains(id)) member(id)->start();
  });
}

// The machine is switched off, and gets an empty disk for a member of the cluster.
void World::reuse(raft::MemberId id, const Flags& flags) {
  destroy(id);
  member(id)->disk().cancel_faults();
  strays_.erase(id);
  hidden_.erase(id);
  member(id)->replace_disk({});
  member(id)->set_flags(flags);
  member(id)->set_checker(*checker_);
}

// A stray member may diverge from the cluster or refuse to start without causing a violation. But its answers
// to clients are still checked against the cluster's history.
void World::make_stray(raft::MemberId id) {
  Checker& own = checkers_.emplace_back();
  for (const auto& [any, m] : members_) own.on_damage(any);
  member(id)->set_checker(own);
  strays_.insert(id);
  ++summary_.strays;
}

void World::end_cluster() {
  for (const auto& [id, m] : members_) {
    destroy(id);
    m->disk().cancel_faults();
  }
  heal();
  run_until(now_ + between(2, 100) * kMs);
  check_clients();
  first_of_cluster_ = operations_.size();
  forgetful_ = remembers_ = raft::kNoMember;
}

// Each machine counts as a stray, and keeps its old checker, until it gets the new cluster's data.
void World::begin_cluster(const Snapshot& snapshot, bool ends_all_watches) {
  const std::vector<store::Revision> given = checker_->given_revisions();
  checker_ = &checkers_.emplace_back();
  checker_->on_restore(snapshot, given.back());
  for (const auto& [id, m] : members_) strays_.insert(id);
  hidden_.clear();
  for (Viewer& viewer : viewers_) {
    const store::Revision position = std::exchange(viewer.position, 0);
    viewer.watcher.reset();
    if (position == 0 || (position == snapshot.revision && !ends_all_watches)) continue;
    old_viewers_.emplace_back().position = position;
    view_from_before(old_viewers_.size() - 1);
  }
}

store::Revision World::revision_on_disk(raft::MemberId id) {
  return checker_->last_revision(
      [&](raft::Index index, raft::Term term) { return member(id)->holds(index, term); });
}

// The survivor must keep all writes up to revision `needed`. Its last entries may differ from the other
// members' entries, so not even a watch from its last revision may continue.
void World::force_alone(raft::MemberId survivor, store::Revision needed) {
  note("member " + std::to_string(survivor) + " goes on alone");
  end_cluster();
  const Snapshot taken = member(survivor)->force_alone();
  checker_->check_survivor(taken, needed);
  begin_cluster(taken, /*ends_all_watches=*/true);
  strays_.erase(survivor);
  member(survivor)->set_checker(*checker_);
  switch_on(survivor);
  ++summary_.forced;
  wait_until_everything_works("the member that is left");
}

}  // namespace coxswain::simulation
