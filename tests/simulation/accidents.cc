// The faults (accidents) that are injected into a run.
#include <algorithm>

#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;
constexpr std::size_t kMostMembers = 9;

}  // namespace

// Each run draws its own mix and rate of faults, because similar runs find few bugs.
void World::draw_mixture() {
  accidents_ = {
      {0, [this] { crash_one(); }},      {0, [this] { crash_leader(); }},
      {0, [this] { power_cut(); }},      {0, [this] { partition(); }},
      {0, [this] { cut_one_way(); }},    {0, [this] { isolate_leader_with_one_follower(); }},
      {0, [this] { change_members(); }}, {0, [this] { change_members_and_cut(); }},
      {0, [this] { pause_one(); }},      {0, [this] { disturb_network(); }},
      {0, [this] { slow_disk(); }},      {0, [this] { heal(); }},
      {0, [this] { flush_one(); }},      {0, [this] { hand_over(); }},
      {0, [this] { campaign_one(); }},   {0, [this] { cut_leader_with_late_mail(); }},
      {0, [this] { break_disk(); }},     {0, [this] { fill_disk(); }},
      {0, [this] { jump_clock(); }},     {0, [this] { tick_in_bursts(); }},
      {0, [this] { stop_ticks(); }},     {0, [this] { isolate_leader(); }},
  };
  accidents_.push_back({0, [this] { break_connections(any_member()); }});
  for (Accident& accident : accidents_) accident.weight = chance(0.5) ? 0 : 1 + random_->below(8);
  if (damage_) accidents_.push_back({1 + random_->below(8), [this] { plant_damage(); }});
  if (damage_) accidents_.push_back({2, [this] { replace_lost(); }});
  accidents_.front().weight += 1;
  if (mixed_) accidents_.push_back({3, [this] { upgrade_one(); }});
  pause_us_ = between(10, 300) * kMs;
  if (chance(0.3)) short_reign_ = random_->unit();
  if (chance(0.3)) torn_tail_ = random_->unit();
  if (chance(0.7)) noticed_ = random_->unit();
  const auto later = [this](std::function<void()> what) {
    if (later_random_->below(5) == 0) accidents_.push_back({1 + later_random_->below(8), std::move(what)});
  };
  if (handshakes_) {
    for (const auto what : {&World::lose_disk, &World::put_old_copy_back, &World::put_old_copy_back,
                            &World::start_copy_beside, &World::replace_forgetful})
      accidents_.push_back({2 + random_->below(5), [this, what] { (this->*what)(); }});
  }
  later([this] { fail_reads(); });
  later([this] { break_whole_disk(); });
  torn_changes_ = later_random_->below(5) == 0;
  if (!handshakes_) return;
  later([this] { remove_beside_slow_voter(); });
  later([this] { add_with_wrong_flags(); });
  if (tells_story()) accidents_.push_back({1 + random_->below(20), [this] { lose_log(); }});
}

void World::accident() {
  if (calm_) return;
  std::uint64_t total = 0;
  for (const Accident& accident : accidents_) total += accident.weight;
  std::uint64_t draw = random_->below(total);
  for (const Accident& accident : accidents_) {
    if (draw < accident.weight) {
      accident.what();
      break;
    }
    draw -= accident.weight;
  }
  at(between(pause_us_ / 20, pause_us_), [this] { accident(); });
}

void World::crash(raft::MemberId id) {
  if (calm_ || !member(id)->up()) return;
  ++summary_.crashes;
  note("crash " + std::to_string(id));
  if (chance(0.5)) return member(id)->crash();
  crash_writing(id);
}

// Crashes the member during its next write, or after a while if it writes nothing.
void World::crash_writing(raft::MemberId id) {
  if (calm_ || !member(id)->up()) return;
  member(id)->crash_after(static_cast<std::int64_t>(random_->below(6)));
  at(60 * kMs, [this, id, life = member(id)->life()] {
    if (!calm_ && member(id)->up() && member(id)->life() == life) member(id)->crash();
  });
}

// Restarts the member after a while.
void World::fell(raft::MemberId id) {
  close_connections(id);
  break_connections(id);
  at(calm_ ? 1 * kMs : between(1 * kMs, 600 * kMs), [this, id] {
    if (!member(id)->up() && !member(id)->lost() && destroyed_.count(id) == 0) member(id)->start();
  });
}

// Other members see their connections to this member break. They cannot tell whether its process has ended.
void World::break_connections(raft::MemberId id) {
  for (const auto& [other, m] : members_) {
    if (other == id || !chance(noticed_) || !reachable(id, other)) continue;
    at(between(100, delay_us_), [this, by = other, id] { report_unreachable(by, id); });
  }
}

void World::break_disk() {
  Member* m = member(any_member());
  if (!m->up()) return;
  note("break the disk of " + std::to_string(m->raft().id()));
  switch (random_->below(4)) {
    case 0:
      return m->disk().fail_next_sync(/*readable=*/m->disk().steps() % 2 == 0);
    case 1:
      return m->disk().fail_next_write();
    case 2:
      return m->engine().fail_writes(1 + random_->below(3));
    default:
      // A flush fails. When the member recovers, rewriting the lost data may fail as well.
      m->engine().fail_flushes(1);
      at(between(0, 200 * kMs), [this, m] {
        if (!calm_ && m->up()) m->engine().fail_writes(random_->below(4));
      });
  }
}

// The log and the engine are on one disk: it fails for both, until the member starts again.
void World::break_whole_disk() {
  Member* m = member(any_member());
  if (!m->up()) return;
  note("break the whole disk of " + std::to_string(m->raft().id()));
  m->disk().break_disk();
  m->engine().break_disk();
}

// Makes reads of a member's log or engine fail. If the member is down, they fail when it starts.
void World::fail_reads() {
  const raft::MemberId id = any_member();
  note("reads of " + std::to_string(id) + " fail");
  member(id)->fail_reads(1 + random_->below(3));
}

// A member that was away gets two membership changes in one write, and crashes during that write. Its disk
// may have both changes, but not the later record that the first one is committed. Then it is cut off from
// its leader.
void World::forget_commit_of_changes(const raft::Message& message) {
  const auto changes =
      std::count_if(message.entries.begin(), message.entries.end(),
                    [](const raft::Entry& entry) { return entry.kind == raft::EntryKind::kConfiguration; });
  if (changes < 2 || !member(message.to)->up() || later_random_->below(2) == 0) return;
  note("member " + std::to_string(message.to) + " falls while it writes two changes of members");
  // crash_after(1) crashes the member between the write and its sync.
  member(message.to)->crash_after(tells_story() ? 1 : static_cast<std::int64_t>(later_random_->below(4)));
  for (const auto& [id, m] : members_) {
    // In a scripted scenario, cut off all members, or the crashed member would learn the commit index from
    // them.
    if (id != message.from && !tells_story()) continue;
    cut_.insert({id, message.to});
    at(1000 * kMs, [this, from = id, to = message.to] { cut_.erase({from, to}); });
  }
}

void World::fill_disk() {
  const raft::MemberId id = any_member();
  note("fill the disk of " + std::to_string(id));
  member(id)->disk().set_space(random_->below(20'000));
  at(between(50 * kMs, 800 * kMs), [this, id] { member(id)->disk().set_space(std::nullopt); });
}

void World::crash_one() { crash(any_member()); }

void World::crash_leader() {
  if (Member* chief = leader(); chief != nullptr) crash(chief->raft().id());
}

void World::power_cut() {
  for (const auto& [id, m] : members_)
    if (chance(0.8)) crash(id);
}

// The leader's last entries reach only one follower, which cannot tell whether they are committed (figure 8
// of the Raft paper).
void World::isolate_leader_with_one_follower() {
  Member* chief = leader();
  if (chief == nullptr) return;
  const raft::MemberId id = chief->raft().id();
  const raft::MemberId only = any_member();
  note("leave " + std::to_string(id) + " only " + std::to_string(only));
  for (const auto& [other, m] : members_) {
    if (other == id || other == only) continue;
    cut_.insert({id, other});
    cut_.insert({other, id});
  }
  if (chance(0.5)) at(between(1 * kMs, 40 * kMs), [this, id] { crash(id); });
  at(between(50 * kMs, 600 * kMs), [this] { heal(); });
}

// The isolation lasts longer than the leader may take to notice it.
void World::isolate_leader() {
  Member* chief = leader();
  if (chief == nullptr) return;
  const raft::MemberId id = chief->raft().id();
  const bool both = chance(0.7);  // otherwise the leader can send, but not receive
  note("isolate " + std::to_string(id));
  for (const auto& [other, m] : members_) {
    if (other == id) continue;
    cut_.insert({other, id});
    if (both) cut_.insert({id, other});
  }
  at(between(1200 * kMs, 1800 * kMs), [this] { heal(); });
}

// An isolated leader gets delayed messages, which must not make it believe that it still has a quorum.
void World::cut_leader_with_late_mail() {
  Member* chief = leader();
  if (chief == nullptr) return;
  late_ = 0.7;
  late_most_us_ = 400 * kMs;
  at(between(5 * kMs, 40 * kMs), [this, id = chief->raft().id()] {
    late_ = 0;
    late_most_us_ = 3000 * kMs;
    if (calm_) return;
    note("cut off " + std::to_string(id) + " with mail on its way");
    for (const auto& [other, m] : members_) {
      cut_.insert({id, other});
      cut_.insert({other, id});
    }
  });
  at(between(300 * kMs, 700 * kMs), [this] { heal(); });
}

// Successive leaders each reach few members and crash. So the members' last entries differ, and come from
// many terms (figure 8 of the Raft paper).
void World::end_reign(raft::MemberId id) {
  if (calm_) return;
  const bool alone = chance(0.5);
  for (const auto& [other, m] : members_) {
    if (other == id || (!alone && chance(0.5))) continue;
    cut_.insert({id, other});
    cut_.insert({other, id});
  }
  at(between(0, 12 * kMs), [this, id] { crash(id); });
  at(between(20 * kMs, 300 * kMs), [this] { heal(); });
}

void World::change_members_and_cut() {
  change_members();
  at(between(0, 5 * kMs), [this] {
    if (!calm_) partition();
  });
}

void World::flush_one() {
  Member* m = member(any_member());
  if (m->up()) (void)m->engine().flush();
}

void World::hand_over() {
  Member* chief = leader();
  if (chief == nullptr || chief->busy()) return;
  chief->control([&](raft::Raft& core) { (void)core.transfer_leadership(any_member()); });
}

void World::campaign_one() {
  Member* m = member(any_member());
  if (!m->up() || m->busy()) return;
  m->control([](raft::Raft& core) { core.campaign(); });
}

void World::partition() {
  ++summary_.partitions;
  std::set<raft::MemberId> side;
  for (const auto& [id, m] : members_)
    if (chance(0.5)) side.insert(id);
  note("partition with " + std::to_string(side.size()) + " on one side");
  for (const auto& [a, ma] : members_)
    for (const auto& [b, mb] : members_)
      if (side.count(a) != side.count(b)) cut_.insert({a, b});
  at(between(50 * kMs, 1500 * kMs), [this] { heal(); });
}

void World::cut_one_way() {
  const raft::MemberId from = any_member();
  const raft::MemberId to = any_member();
  note("cut " + std::to_string(from) + " -> " + std::to_string(to));
  cut_.insert({from, to});
  at(between(50 * kMs, 800 * kMs), [this, from, to] { cut_.erase({from, to}); });
}

void World::heal() {
  note("heal");
  cut_.clear();
}

void World::pause_one() {
  const raft::MemberId id = any_member();
  note("pause " + std::to_string(id));
  member(id)->pause(true);
  at(between(10 * kMs, chance(0.1) ? 3000 * kMs : 700 * kMs), [this, id] { member(id)->pause(false); });
}

// A member's clock jumps forward, like that of a machine that slept. It never jumps back.
void World::jump_clock() {
  const raft::MemberId id = any_member();
  note("jump the clock of " + std::to_string(id));
  member(id)->jump_clock(chance(0.5) ? between(1, 1000) : between(1, 3'600'000));
}

void World::tick_in_bursts() {
  const raft::MemberId id = any_member();
  note("many ticks for " + std::to_string(id));
  for (std::uint64_t n = 1 + random_->below(40); n > 0; --n) member(id)->tick();
  watch_leaders(id);
}

// A member receives and answers messages, but gets no ticks.
void World::stop_ticks() {
  const raft::MemberId id = any_member();
  note("no ticks for " + std::to_string(id));
  no_ticks_until_[id] = now_ + between(10 * kMs, 1500 * kMs);
}

void World::disturb_network() {
  loss_ = chance(0.5) ? 0 : random_->unit() * 0.3;
  late_ = chance(0.5) ? 0 : random_->unit() * 0.1;
  duplication_ = chance(0.5) ? 0 : random_->unit() * 0.2;
  delay_us_ = chance(0.5) ? 2 * kMs : between(1 * kMs, 60 * kMs);
}

void World::slow_disk() {
  const raft::MemberId id = any_member();
  disk_us_[id] = between(1 * kMs, 150 * kMs);
  at(between(50 * kMs, 900 * kMs), [this, id] { disk_us_.erase(id); });
}

void World::add_member(raft::MemberId id, const raft::Configuration& initial) {
  upgrade(id);  // The other members would refuse the older release.
  const Flags flags{initial, handshakes_ ? leader()->cluster() : ""};
  if (tells_story() &&
      (destroyed_.contains(id) || strays_.contains(id))) {  // the cluster does not know this id
    reuse(id, flags);
    return switch_on(id);
  }
  if (members_.count(id) > 0) return;
  members_[id] = std::make_unique<Member>(id, flags, static_cast<Outside&>(*this), *checker_, *random_);
  members_[id]->start();
  tick_us_[id] = between(8 * kMs, 12 * kMs);
  at(tick_us_[id], [this, id] { tick(id); });
}

// Adds, removes, promotes or demotes one to three members at once.
void World::change_members() {
  if (handshakes_) return change_list();
  Member* chief = leader();
  // Damaged members must stay a minority.
  if (chief == nullptr || chief->busy() || damage_is_about()) return;
  std::vector<raft::Change> changes;
  std::set<raft::MemberId> named;
  for (std::uint64_t n = 1 + random_->below(3); n > 0; --n) {
    const raft::MemberId id = 1 + random_->below(kMostMembers);
    if (!named.insert(id).second) continue;
    if (members_.count(id) > 0 && member(id)->lost()) continue;
    const auto kind = static_cast<raft::Change::Kind>(random_->below(3));
    if (kind != raft::Change::Kind::kRemove) add_member(id);
    changes.push_back({kind, id});
  }
  const Result<raft::Configuration> target = raft::plan_change(chief->raft().configuration(), changes);
  if (!target.ok()) return;
  chief->control([&](raft::Raft& core) {
    if (core.propose_configuration(*target) != raft::Outcome::kAccepted) return;
    ++summary_.changes;
    note("change of members");
  });
}

}  // namespace coxswain::simulation
