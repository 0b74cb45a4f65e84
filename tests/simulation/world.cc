#include "tests/simulation/world.h"

#include <algorithm>
#include <cstdio>

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;
constexpr std::int64_t kTickUs = 10 * kMs;  // election time-outs of 100 to 200 ms
// Far more than two election time-outs, to allow for slow disks.
constexpr std::int64_t kStepDownUs = 1000 * kMs;
constexpr std::int64_t kLearnUs = 5000 * kMs;

}  // namespace

Summary& Summary::operator+=(const Summary& other) {
  virtual_ms += other.virtual_ms;
  events += other.events;
  writes += other.writes;
  reads += other.reads;
  unknown += other.unknown;
  crashes += other.crashes;
  partitions += other.partitions;
  changes += other.changes;
  snapshots += other.snapshots;
  watched += other.watched;
  damages += other.damages;
  lost += other.lost;
  unrepairable += other.unrepairable;
  forgotten += other.forgotten;
  restores += other.restores;
  lost_logs += other.lost_logs;
  strays += other.strays;
  forced += other.forced;
  return *this;
}

World::World(std::uint64_t seed, bool verbose, const Restoration* restoration, Story story)
    : seed_(seed), verbose_(verbose), restoration_(restoration), story_(story), random_(seeded_random(seed)) {
  draw_releases();
  const std::uint64_t sizes[] = {1, 3, 3, 3, 5, 5, 7};
  raft::Configuration configuration;
  for (std::uint64_t id = 1; id <= sizes[random_->below(std::size(sizes))]; ++id)
    configuration.voters.push_back(id);
  if (chance(0.3) && restoration_ == nullptr)
    configuration.learners.push_back(configuration.voters.size() + 1);
  if (handshakes_)
    configuration = {seed_ % 3 == 0 ? std::vector<raft::MemberId>{1, 2, 3, 4, 5}
                                    : std::vector<raft::MemberId>{1, 2, 3}};
  const bool alone = story == Story::kLoneFounder || (story == Story::kOldSoleVoter && chance(0.5));
  if (alone) configuration = {{1}};
  without_group_ = story == Story::kLoneFounder && chance(0.5);
  const Flags flags{configuration, alone ? "" : "first"};
  if (restoration_ != nullptr) checker_->on_restore(restoration_->snapshot);
  for (const raft::MemberId id : configuration.members()) {
    members_[id] = std::make_unique<Member>(id, flags, static_cast<Outside&>(*this), *checker_, *random_);
    if (restoration_ != nullptr) members_[id]->restore(restoration_->snapshot);
    members_[id]->start();
    tick_us_[id] = between(kTickUs * 8 / 10, kTickUs * 12 / 10);
    at(between(0, kTickUs), [this, id] { tick(id); });
  }
  damage_ = chance(0.3) && !mixed_ && !handshakes_;
  draw_mixture();
  clients_.resize(chance(0.2) ? 12 : 2 + random_->below(4));
  if (chance(0.5)) patience_us_ = 40 * kMs;
  viewers_.resize(random_->below(4));
  for (Viewer& viewer : viewers_)
    viewer.prefix = chance(0.5) ? "key-" : "key-" + std::to_string(random_->below(4));
  if (restoration_ == nullptr) return;
  // A watcher at the revision of the snapshot has exactly the restored state, so it may continue.
  const store::Revision restored = restoration_->snapshot.revision;
  for (Viewer& viewer : viewers_) viewer.position = restored;
  for (const store::Revision revision : restoration_->watched)
    if (revision != restored) old_viewers_.emplace_back().position = revision;
}

World::~World() = default;

std::int64_t World::first_unix_ms() const {
  if (restoration_ != nullptr) return restoration_->unix_ms;
  return tells_story() ? kIn2027Ms : 0;
}

std::int64_t World::between(std::int64_t low, std::int64_t high) {
  return low + static_cast<std::int64_t>(random_->below(static_cast<std::uint64_t>(high - low + 1)));
}

void World::at(std::int64_t delay_us, std::function<void()> what) {
  agenda_.push({now_ + delay_us, ++order_, std::move(what)});
}

void World::note(const std::string& what) {
  if (verbose_) std::printf("%10.3f ms  %s\n", static_cast<double>(now_) / 1000, what.c_str());
}

void World::run_until(std::int64_t end_us) {
  while (!agenda_.empty() && agenda_.top().at <= end_us) {
    // Moving `what` out is safe, because the agenda's order does not depend on it. This avoids copying a
    // message.
    const std::function<void()> what = std::move(agenda_.top().what);
    now_ = agenda_.top().at;
    agenda_.pop();
    ++summary_.events;
    what();
  }
  now_ = end_us;
}

Summary World::run() {
  for (std::size_t client = 0; client < clients_.size(); ++client)
    at(between(0, 50 * kMs), [this, client] { client_step(client); });
  for (std::size_t viewer = 0; viewer < viewers_.size(); ++viewer)
    at(between(0, 50 * kMs), [this, viewer] { view(viewer); });
  for (std::size_t viewer = 0; viewer < old_viewers_.size(); ++viewer) view_from_before(viewer);
  if (without_group_) begin_without_group();
  at(between(100 * kMs, 400 * kMs), [this] { accident(); });
  begin_badly();
  if (clock_goes_back_) at(between(300 * kMs, 1200 * kMs), [this] { set_clock_back(); });
  run_until(now_ + (tells_story() ? between(500, 2500) : between(2000, 5000)) * kMs);
  calm_ = true;
  torn_changes_ = false;
  settle();
  check_clients();
  summary_.virtual_ms = now_ / kMs;
  for (const auto& [id, m] : members_) summary_.lost += m->lost() ? 1 : 0;
  for (const Operation& op : operations_) {
    if (op.state == Operation::State::kUnknown) ++summary_.unknown;
    if (op.state == Operation::State::kDone)
      ++(op.kind == Operation::Kind::kRead ? summary_.reads : summary_.writes);
  }
  return summary_;
}

void World::check_clients() const {
  checker_->check_history(std::span(operations_).subspan(first_of_cluster_));
}

raft::MemberId World::any_member() {
  auto it = members_.begin();
  std::advance(it, static_cast<std::ptrdiff_t>(random_->below(members_.size())));
  return it->first;
}

Member* World::leader() {
  Member* best = nullptr;
  for (auto& [id, member] : members_) {
    if (!member->up() || member->raft().role() != raft::Role::kLeader || strays_.contains(id)) continue;
    if (best == nullptr || member->raft().term() > best->raft().term()) best = member.get();
  }
  return best;
}

void World::tick(raft::MemberId id) {
  const bool stopped = no_ticks_until_[id] > now_;
  call_others(id);
  if (!stopped) member(id)->tick();
  if (stopped) reigns_.erase(id);  // Without ticks, a leader cannot notice that it has lost its quorum.
  watch_leaders(id);
  at(tick_us_[id], [this, id] { tick(id); });
}

// §6.2: a leader that does not hear from a quorum must notice.
void World::watch_leaders(raft::MemberId id) {
  Member& m = *member(id);
  const bool leads = m.up() && !m.busy() && m.raft().role() == raft::Role::kLeader;
  if (!leads || reigns_[id].configuration != m.raft().configuration()) {
    reigns_.erase(id);
    if (leads) reigns_[id] = {now_, m.raft().configuration()};
    return;
  }
  std::int64_t silent_us = 0;
  const auto heard_lately = [&](raft::MemberId other) -> std::optional<bool> {
    if (other == id) return true;
    const std::int64_t silent = now_ - std::max(heard_[{id, other}], reigns_[id].since);
    silent_us = std::max(silent_us, silent);
    return silent <= kStepDownUs;
  };
  if (raft::count_votes(m.raft().configuration(), heard_lately) == raft::Vote::kWon) return;
  checker_->on_leader_cut_off(id, silent_us / kMs);
}

// ---- the network and the disks ----

void World::send(Envelope envelope, std::int64_t later_us) {
  if (envelope.message.from == forwards_held_ && envelope.message.kind == raft::MessageKind::kForward)
    return held_forwards_.push_back(std::move(envelope));
  if (envelope.state != nullptr) {
    ++summary_.snapshots;
    // Report the outcome of the snapshot transfer to the sender's Raft core.
    const raft::MemberId from = envelope.message.from;
    const raft::MemberId to = envelope.message.to;
    at(between(20 * kMs, 60 * kMs), [this, from, to] { report_snapshot(from, to, true); });
  }
  if (chance(duplication_)) transmit(envelope, later_us);
  transmit(std::move(envelope), later_us);
}

void World::state_not_sent(raft::MemberId from, raft::MemberId to) {
  at(kTickUs, [this, from, to] { report_snapshot(from, to, false); });
}

void World::report_snapshot(raft::MemberId from, raft::MemberId to, bool sent) {
  if (!member(from)->up()) return;
  if (member(from)->busy()) return at(kTickUs, [=, this] { report_snapshot(from, to, sent); });
  const bool arrived = sent && members_.count(to) > 0 && member(to)->up();
  member(from)->control([&](raft::Raft& core) { core.report_snapshot(to, arrived); });
}

void World::report_unreachable(raft::MemberId by, raft::MemberId id) {
  if (!member(by)->up()) return;
  if (member(by)->busy()) return at(kTickUs, [this, by, id] { report_unreachable(by, id); });
  member(by)->control([&](raft::Raft& core) { core.report_unreachable(id); });
}

void World::transmit(Envelope envelope, std::int64_t later_us) {
  const raft::Message& m = envelope.message;
  if (chance(loss_) || !reachable(m.from, m.to) || members_.count(m.to) == 0) return;
  std::int64_t delay = chance(0.02) ? between(0, 40 * delay_us_) : between(100, delay_us_);
  const bool late = chance(late_);  // a late message bypasses later partitions
  if (late) delay = between(50 * kMs, late_most_us_);
  at(later_us + delay, [this, late, envelope = std::move(envelope)]() mutable {
    if (!late && !reachable(envelope.message.from, envelope.message.to)) return;
    if (!lets_through(envelope)) return;
    const raft::MemberId to = envelope.message.to;
    heard_[{to, envelope.message.from}] = now_;
    if (chance(torn_tail_) && member(to)->would_replace(envelope.message)) crash_writing(to);
    if (torn_changes_) forget_commit_of_changes(envelope.message);
    member(to)->deliver(std::move(envelope));
  });
}

std::int64_t World::disk_us(raft::MemberId id) {
  const auto slow = disk_us_.find(id);
  return between(100, slow == disk_us_.end() ? 1 * kMs : slow->second);
}

void World::wake_at(raft::MemberId id, std::uint64_t life, std::int64_t later_us) {
  at(later_us, [this, id, life] { member(id)->wake(life); });
}

void World::flush_at(raft::MemberId id, std::uint64_t life, std::int64_t later_us) {
  at(later_us, [this, id, life] { member(id)->flush(life); });
}

void World::leads(raft::MemberId id) {
  if (calm_ || !chance(short_reign_)) return;
  at(0, [this, id] { end_reign(id); });
}

void World::committed(raft::MemberId id, raft::Index index) {
  if (strays_.contains(id)) return;
  const raft::Raft& leader = member(id)->raft();
  const std::optional<raft::Term> term = leader.log().term(index);
  if (term != leader.term()) return;  // this leader did not count a quorum for the entry
  std::vector<raft::MemberId> holders;
  // A member may lose its disk after it has confirmed an entry, and before the leader counts that
  // confirmation.
  for (const auto& [other, m] : members_)
    if (m->holds(index, *term) || other == forgetful_) holders.push_back(other);
  checker_->on_commit(leader, member(id)->configuration_before(), index, holders);
}

void World::found_forgetful_group(raft::MemberId id, const std::string& said) {
  if (remembers_ != raft::kNoMember) objectors_.insert(id);
  if (id != remembers_ && !strays_.contains(id))
    fail("committed entries stay", "member " + std::to_string(id) + " stops: " + said);
}

// ---- the end: everything is repaired, and then everything must work ----

void World::settle() {
  heal();
  no_ticks_until_.clear();
  loss_ = duplication_ = late_ = 0;
  delay_us_ = 2000;
  disk_us_.clear();
  while (!older_.empty()) upgrade_one();
  for (auto& [id, m] : members_) {
    m->disk().set_space(std::nullopt);
    if (m->up()) m->engine().fail_writes(0);
    if (m->up()) m->engine().fail_flushes(0);
    m->fail_reads(0);
    m->crash_after(std::int64_t{1} << 40);  // cancels a planned crash
    m->pause(false);
    if (m->planted() == Damage::kLog) m->crash();  // Log damage is detected when the restart reads the log.
    if (m->up() && m->engine().broken()) m->crash();  // The member restarts with a working disk.
    if (!m->up() && !m->lost() && destroyed_.count(id) == 0) m->start();
  }
  const std::size_t before = operations_.size();
  const std::int64_t end = now_ + kLearnUs;
  while (now_ < end) {
    run_until(now_ + 50 * kMs);
    if (!handshakes_) replace_lost();
    replace_forgetful();
    if (!everything_works(before) || forgetful_ != raft::kNoMember) continue;
    if (tells_story()) return tell_story();
    if (handshakes_) put_live_copy_back();
    if (handshakes_) return lose_most_disks();
    return damage_ ? void() : shrink();
  }
  if (!handshakes_ && !repairable()) {
    ++summary_.unrepairable;
    return;
  }
  for (const auto& [id, m] : members_)
    if (m->planted() != Damage::kNone)
      fail("damage is found", "no member knows what is wrong with member " + std::to_string(id));
  fail_progress("5 s after everything was repaired the group does not work");
}

}  // namespace coxswain::simulation
