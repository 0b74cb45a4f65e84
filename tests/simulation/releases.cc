// Groups with members of two releases. The older release does not know the commands of level 2 and above.
// Members are upgraded one by one during other faults, and none may ever get a command that it does not know.
#include "tests/simulation/world.h"

namespace coxswain::simulation {

// Uses its own random numbers, so that the seeds of all other runs still reproduce the same events.
void World::draw_releases() {
  const auto random = seeded_random(seed_ ^ 0x6c6576656cULL);
  const double release = random->unit();
  mixed_ = release < 0.2;
  histories_ = release > 0.62 && release < 0.74;  // No seed in mutants.txt falls in this range.
  clock_goes_back_ = release > 0.40 && release < 0.50;
  // In mutants.txt, only seeds for handshake bugs fall in this range.
  handshakes_ = release > 0.91 && release < 0.98;
  if (restoration_ != nullptr) {  // a restored state has a history and the newest level
    mixed_ = false;
    histories_ = true;
  }
  if (tells_story()) {
    mixed_ = histories_ = clock_goes_back_ = false;
    handshakes_ = true;
  }
  for (raft::MemberId id = 1; mixed_ && id <= 8; ++id)
    if (random->unit() < 0.7) older_.insert(id);
}

// The first leaders reach few members and crash, so that several of them begin a history.
void World::begin_badly() {
  constexpr std::int64_t kMs = 1000;
  if (!histories_) return;
  loss_ = random_->unit() * 0.6;
  for (int falls = 0; falls < 8; ++falls) at(between(100, 900) * kMs, [this] { crash_leader(); });
  at(1000 * kMs, [this] { loss_ = 0; });
}

Knowledge World::knowledge(raft::MemberId id) const {
  const store::Level newest = store::this_release().level;
  return {older_.count(id) > 0 ? store::kFirstLevel : newest, mixed_ ? store::kFirstLevel : newest,
          histories_ || handshakes()};
}

// The upgrade comes a step later, because the caller may still be using that member.
void World::upgrade(raft::MemberId id) {
  if (older_.erase(id) == 0 || members_.count(id) == 0) return;
  note("upgrade " + std::to_string(id));
  at(0, [this, id] { member(id)->crash(); });
}

void World::upgrade_one() {
  if (!older_.empty()) upgrade(*older_.begin());
}

void Member::check_release(const std::string& said) const {
  if (!said.contains("this release is too old")) return;
  // A removed member may still get entries from after its removal.
  if (member_->applied().configuration.contains(id_))
    fail("levels", "member " + std::to_string(id_) + " met what its release does not know: " + said);
}

}  // namespace coxswain::simulation
