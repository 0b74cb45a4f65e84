// The last phase of a run: the operator removes members one by one, with their disks. Then all machines lose
// power, and a minority of the remaining members may never come back. The rest must keep working.
#include <utility>
#include <vector>

#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;
constexpr std::int64_t kPatienceUs = 5000 * kMs;

}  // namespace

bool World::comes_true(const std::function<bool()>& what, std::int64_t step_us) {
  for (const std::int64_t end = now_ + kPatienceUs; now_ < end; run_until(now_ + step_us))
    if (what()) return true;
  return false;
}

// Returns the member that was removed from `group`, as far as the leader or that member knows. A member
// leaves as soon as it learns of its removal. Only the previous leader `led` waits for the others, because a
// leader transfers leadership before it removes itself.
raft::MemberId World::removed_from(const raft::Configuration& group, raft::Index since, raft::MemberId led) {
  const auto knows = [&](const Member* m, raft::MemberId id) {
    return m != nullptr && m->up() && m->raft().applied() > since && !m->raft().configuration().contains(id);
  };
  for (const raft::MemberId id : group.members())
    if (destroyed_.count(id) == 0 && (knows(leader(), id) || (id != led && knows(member(id), id)))) return id;
  return raft::kNoMember;
}

// If the leader crashes meanwhile, the next leader is asked.
bool World::remove_one() {
  raft::Configuration group;
  raft::Index since = 0;  // the applied index at which `group` was read
  raft::MemberId led = raft::kNoMember;
  raft::MemberId gone = raft::kNoMember;
  bool may_crash = chance(0.3);  // The leader crashes at most once, or the removal would never finish.
  const bool removed = comes_true([&] {
    if (gone = removed_from(group, since, led); gone != raft::kNoMember) return true;
    Member* chief = leader();
    if (chief != nullptr) led = chief->raft().id();
    if (chief == nullptr || chief->busy()) return false;
    if (group.voters.empty()) {
      group = chief->raft().configuration();
      since = chief->raft().applied();
    }
    std::vector<raft::MemberId> others = chief->raft().configuration().members();
    std::erase(others, led);
    if (others.empty()) return false;
    const raft::MemberId who = others[random_->below(others.size())];
    const auto target =
        raft::plan_change(chief->raft().configuration(), {{raft::Change::Kind::kRemove, who}});
    if (!target.ok()) return false;
    if (std::exchange(may_crash, false)) chief->crash_after(static_cast<std::int64_t>(random_->below(8)));
    chief->control([&](raft::Raft& core) { (void)core.propose_configuration(*target); });
    return false;
  });
  if (removed) destroy(gone);
  return removed;
}

// Waits until a remaining member would confirm the last removal to the operator. Returns that member's
// configuration.
raft::Configuration World::await_answer(const raft::Configuration& before) {
  const auto is_gone = [this](raft::MemberId id) { return destroyed_.count(id) > 0; };
  std::vector<raft::MemberId> left = before.members();
  std::erase_if(left, is_gone);
  Member& asked = *member(left[later_random_->below(left.size())]);
  raft::Index settled = 0;
  const bool answered = comes_true([&] {
    if (!asked.up() || asked.busy()) return false;
    const raft::Configuration& now = asked.raft().configuration();
    if (now.joint() || now.members() != left) return false;
    if (settled == 0) settled = asked.raft().applied();
    return asked.raft().applied() >= settled && asked.confirm_changes(settled);
  });
  if (!answered) fail_progress("the removal of a member is not answered");
  return asked.raft().configuration();
}

void World::destroy(raft::MemberId id) {
  note("member " + std::to_string(id) + " is gone, and its disk");
  destroyed_.insert(id);
  member(id)->crash();
}

void World::shrink() {
  const raft::Configuration now = leader()->raft().configuration();
  // Members that were removed earlier in this run are destroyed, too.
  for (const auto& [id, m] : members_)
    if (!now.contains(id)) destroy(id);
  std::size_t left = now.members().size();
  for (const std::size_t wanted = 1 + random_->below(left); left > wanted; --left)
    if (!remove_one()) fail_progress("a member cannot be removed");
  const bool at_once = chance(0.5);
  const raft::Configuration after = at_once ? now : await_answer(now);
  note("the power goes");
  for (const auto& [id, m] : members_) m->crash();
  // A minority may be lost as soon as the operator has the answer.
  for (std::size_t most = at_once ? 0 : (after.voters.size() - 1) / 2; most > 0; --most)
    if (chance(0.5)) destroy(after.voters[random_->below(after.voters.size())]);
  wait_until_everything_works("the members that are left after a power cut");
}

void World::wait_until_everything_works(const std::string& who) {
  const std::size_t first = operations_.size();
  wrote_.clear();  // Each member must complete a new write.
  if (!comes_true([&] { return everything_works(first); }, 10 * kMs)) fail_progress(who + " cannot go on");
}

}  // namespace coxswain::simulation
