// The two threads of a Replica. One passes the queued work to the member, and the other flushes the engine.
#include <algorithm>
#include <chrono>
#include <limits>

#include "libs/common/base/check.h"
#include "libs/store/replica/disk_check.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store {
namespace {

constexpr std::size_t kGroupTxns = 4096;  // one group commit; bounds the log write and the engine batch
constexpr std::size_t kGroupBytes = 8u << 20;
constexpr std::int64_t kPauseMs = 500;

}  // namespace

void Replica::run() {
  for (;;) {
    Mail mail = take();
    if (mail.empty()) {
      const std::lock_guard lock(mutex_);
      if (stopping_) return;
    }
    work(std::move(mail));
    {
      const std::lock_guard lock(mutex_);
      round_ms_ = system_clock().now_ms();  // a long round that has ended is not a hang
    }
    if (transport_ != nullptr && clock_.now_ms() >= tick_at_ms_) tick();
    member_.upkeep();
    look_at_room();
    care_for_disk();
    publish_status();
    if (transport_ == nullptr) continue;
    answer_members();
    answer_leaders();
  }
}

Replica::Mail Replica::take() {
  const std::int64_t until_tick =
      transport_ == nullptr ? kPauseMs : std::max<std::int64_t>(0, tick_at_ms_ - clock_.now_ms());
  const std::int64_t pause_ms = member_.busy() ? 0 : std::min(kPauseMs, until_tick);
  std::unique_lock lock(mutex_);
  // A thread that waits for work does not hang, even if the whole process is paused meanwhile.
  round_ms_ = std::numeric_limits<std::int64_t>::max();
  arrived_.wait_for(lock, std::chrono::milliseconds(pause_ms),
                    [this] { return stopping_ || !mail_.empty(); });
  round_ms_ = system_clock().now_ms();
  Mail mail;
  Batch proposals = take_proposals();
  Batch later = std::move(mail_.proposals);
  std::swap(mail, mail_);
  mail.proposals = std::move(proposals);
  mail_.proposals = std::move(later);
  message_bytes_ = 0;
  return mail;
}

// Takes as many proposals as fit into one group commit. The others wait for the next one.
Replica::Batch Replica::take_proposals() {
  Batch& queue = mail_.proposals;
  Batch batch;
  std::size_t bytes = 0;
  std::size_t n = 0;
  while (n < queue.size() && n < kGroupTxns && bytes < kGroupBytes) bytes += queue[n++].command.size();
  queued_bytes_ -= bytes;
  if (n == queue.size()) {
    batch.swap(queue);
    return batch;
  }
  const auto end = queue.begin() + static_cast<std::ptrdiff_t>(n);
  batch.assign(std::make_move_iterator(queue.begin()), std::make_move_iterator(end));
  queue.erase(queue.begin(), end);
  return batch;
}

void Replica::work(Mail mail) {
  if (mail.flushed.has_value()) member_.flushed(*std::move(mail.flushed));
  for (Incoming& state : mail.states) member_.install(std::move(state.message), std::move(state.copy));
  if (!mail.messages.empty()) member_.step(std::move(mail.messages));
  // Handle reports after the messages, so that the last messages of a dead leader do not count as a sign of
  // life.
  for (const Report& report : mail.reports) {
    if (report.state_arrived.has_value())
      member_.report_state(report.id, *report.state_arrived);
    else
      member_.report_unreachable(report.id);
  }
  if (mail.hand_over.has_value()) member_.hand_over(*mail.hand_over);
  if (!mail.barriers.empty()) {
    // All waiting barriers share one ReadIndex request.
    member_.read_barrier([waiting = std::make_shared<std::vector<BarrierDone>>(std::move(mail.barriers))](
                             const Result<void>& outcome) {
      for (BarrierDone& done : *waiting) done(outcome);
    });
  }
  if (!mail.proposals.empty()) refuse_for_room(&mail.proposals);
  if (!mail.proposals.empty()) member_.propose(std::move(mail.proposals));
}

// A late tick counts as one tick. Time in which this member did not run says nothing about the other members.
void Replica::tick() {
  if (care_ != nullptr) care_->before_tick();
  publish_standing();
  member_.tick();
  if (care_ != nullptr) care_->after_tick();
  try_to_read();
  tick_at_ms_ = std::max(tick_at_ms_ + tick_ms_, clock_.now_ms() + tick_ms_ / 2);
}

// A follower can receive heartbeats and still be unable to serve: its disk is full, it is receiving a
// snapshot, or its messages do not reach the leader. So it periodically tries a linearizable read, and is not
// ready while that fails. A leader stays ready however slow the members are, because clients need at least
// one ready member. If it has lost its quorum, it soon steps down.
void Replica::try_to_read() {
  constexpr std::int64_t kPauseMs = 1000;
  if (reading_ || clock_.now_ms() < read_at_ms_) return;
  reading_ = true;
  member_.read_barrier([this](const Result<void>& outcome) {
    reading_ = false;
    read_at_ms_ = clock_.now_ms() + (outcome.ok() ? kPauseMs : 0);
    const bool serves = outcome.ok() || member_.raft().role() == raft::Role::kLeader;
    const std::lock_guard lock(mutex_);
    no_reads_ = serves ? "" : "reads fail at this member: " + outcome.error().message;
  });
}

void Replica::publish_standing() {
  if (care_ == nullptr) return;
  {
    const std::lock_guard lock(mutex_);
    if (abstains_ != care_->why_not_to_lead()) abstains_ = care_->why_not_to_lead();
    if (why_withheld_ == care_->why_not_to_read()) return;
    why_withheld_ = care_->why_not_to_read();
    withheld_.store(!why_withheld_.empty(), std::memory_order_release);
  }
  hub_->refuse(care_->why_not_to_read());
}

void Replica::installed(const Applied& applied) {
  disk_damage_->repaired();
  noticed("took over the state of another member, as of entry " + std::to_string(applied.index));
}

void Replica::tell_leader() {
  const raft::Raft& raft = member_.raft();
  // On a full disk, a member forgets its leader with each entry that it cannot write.
  const bool forgets = member_.health() == Health::kReadOnly;
  if (transport_ == nullptr || forgets || raft.leader() == told_leader_) return;
  told_leader_ = raft.leader();
  const std::string who =
      told_leader_ == raft::kNoMember ? "no member" : "member " + std::to_string(told_leader_);
  noticed(who + " leads in term " + std::to_string(raft.term()));
}

void Replica::publish_status() {
  tell_leader();
  const raft::Raft& raft = member_.raft();
  const std::int64_t log_bytes = member_.log_bytes();
  const std::lock_guard lock(mutex_);
  log_bytes_ = log_bytes;
  group_.leader = raft.leader();
  group_.role = raft.role();
  group_.term = raft.term();
  group_.last = raft.last_index();
  group_.committed = raft.committed();
  group_.applied = member_.applied().index;
  group_.applied_term = member_.applied().term;
  group_.log_first = member_.log().first_index();
  if (group_.members != raft.configuration()) group_.members = raft.configuration();
  if (checks_ != member_.applied().checks) checks_ = member_.applied().checks;
  damaged_.store(!member_.damage().empty(), std::memory_order_release);
  publish_match(raft.progress());
  alone_.store(raft.role() == raft::Role::kLeader && raft.progress().empty() && !group_.members.joint(),
               std::memory_order_release);
}

// Updates the map in place, because this runs for every group commit and the members rarely change.
void Replica::publish_match(const std::map<raft::MemberId, raft::Progress>& progress) {
  auto at = group_.match.begin();
  for (const auto& [id, of] : progress) {
    while (at != group_.match.end() && at->first < id) at = group_.match.erase(at);
    if (at == group_.match.end() || at->first != id) at = group_.match.emplace_hint(at, id, 0);
    (at++)->second = of.match();
  }
  group_.match.erase(at, group_.match.end());
}

void Replica::send(raft::Message message) {
  COX_CHECK(transport_ != nullptr);  // a group of one has no connections
  if (!message.snapshot.has_value()) return transport_->send(std::move(message));
  send_state(std::move(message));
}

void Replica::flush_engine() {
  const std::lock_guard lock(mutex_);
  flushing_ = true;
  flush_wanted_.notify_one();
}

void Replica::history_changed(HistoryMark history) {
  if (roster_ != nullptr) roster_->set_history(history);
}

void Replica::noticed(const std::string& what) {
  if (on_event_) on_event_(what);
}

void Replica::health_changed(Health health, const std::string& reason) {
  if (health == Health::kStopped && reason != reason_) noticed(reason);
  const std::lock_guard lock(mutex_);
  health_ = health;
  reason_ = reason;
  needs_restart_ = member_.needs_restart();
}

// ---- the flush thread ----

void Replica::run_flushes() {
  std::unique_lock lock(mutex_);
  for (;;) {
    flush_wanted_.wait(lock, [this] { return stopping_ || flushing_; });
    if (stopping_) return;
    lock.unlock();
    Result<void> outcome = engine_->flush();
    lock.lock();
    flushing_ = false;
    mail_.flushed = std::move(outcome);
    arrived_.notify_one();
  }
}

}  // namespace coxswain::store
