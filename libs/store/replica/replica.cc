#include "libs/store/replica/replica.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <random>

#include "libs/common/base/check.h"
#include "libs/store/replica/disk_check.h"

namespace coxswain::store {
namespace {

constexpr std::size_t kGroupTxns = 4096;  // one group commit; bounds the log write and the engine batch
constexpr std::size_t kGroupBytes = 8u << 20;
constexpr std::int64_t kPauseMs = 500;
constexpr std::size_t kBarriers = 65536;
constexpr std::size_t kMessages = 4096;  // queued messages; more are dropped, as a network might
constexpr std::size_t kMessageBytes = 64u << 20;

std::size_t bytes_of(const raft::Message& message) {
  std::size_t bytes = sizeof message;
  for (const raft::Entry& entry : message.entries) bytes += raft::payload_bytes(entry);
  return bytes;
}

// Later processes get greater incarnations from the clock. Random bits separate processes with the same time.
MemberOptions with_incarnation(MemberOptions options) {
  if (options.incarnation == 0) {
    const auto now_ms = static_cast<std::uint64_t>(options.clock->unix_ms());
    options.incarnation = now_ms << 20 | (std::random_device{}() & 0xfffffu);
  }
  return options;
}

std::vector<std::string> with_own_keys(std::vector<std::string> vital) {
  vital.emplace_back("coxswain/");
  return vital;
}

// A deletion first uses disk space, for its final state. Space is freed later, when RocksDB has merged its
// files, and during that merge the log may find the disk full. So a deletion is told to try again, as when a
// queue is full.
Store::TxnDone with_retry_for_room(Store::TxnDone done) {
  return [done = std::move(done)](Result<TxnResult> result) {
    if (result.ok() || result.error().code != ErrorCode::kResourceExhausted ||
        result.error().message.starts_with("too many writes") ||
        result.error().message.starts_with("database space exceeded"))
      return done(std::move(result));
    done(make_error(
        ErrorCode::kResourceExhausted,
        "too many writes for the store's free space; retry after earlier deletions have freed space: " +
            result.error().message));
  };
}

}  // namespace

Result<std::unique_ptr<Store>> open_replica(ReplicaOptions options) {
  auto replica = std::make_unique<Replica>(std::move(options));
  COX_RETURN_IF_ERROR(replica->start());
  return std::unique_ptr<Store>(std::move(replica));
}

Replica::Replica(ReplicaOptions options)
    : lock_(std::move(options.lock)),
      engine_(options.member.engine),
      limits_(options.member.limits),
      vital_keys_(with_own_keys(options.member.limits.vital_keys)),
      max_data_bytes_(room_options(options).limits.data_bytes),
      keeper_(room_options(options)),
      durable_(options.member.env != nullptr),
      transport_(std::move(options.transport)),
      tick_ms_(options.tick_ms),
      cluster_id_(std::move(options.cluster_id)),
      first_level_(options.member.first_level),
      self_(std::move(options.self)),
      roster_(options.roster),
      on_event_(std::move(options.on_event)),
      clock_(*options.member.clock),
      member_(with_incarnation(std::move(options.member)), *this),
      care_(care_of_members(std::move(options))),
      state_(member_.state()),
      hub_(member_.hub()),
      history_(member_.history()) {}

std::unique_ptr<MemberCare> Replica::care_of_members(ReplicaOptions options) {
  if (roster_ == nullptr) return nullptr;
  MemberCareOptions care;
  care.self = self_;
  care.roster = roster_;
  care.founders = std::move(options.founders);
  care.may_introduce = std::move(options.may_introduce);
  care.founding_ms = options.founding_ms;
  care.clock = &clock_;
  care.on_members = std::move(options.on_members);
  care.on_removed = std::move(options.on_removed);
  care.on_event = on_event_;
  care.write = [this](Txn change, TxnDone done) { submit(std::move(change), std::move(done)); };
  care.before_change = [this] { alone_.store(false, std::memory_order_release); };
  return std::make_unique<MemberCare>(std::move(care), member_);
}

Replica::~Replica() {
  leave();
  if (transport_ != nullptr) transport_->stop();
  Mail refused;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    std::swap(refused, mail_);
  }
  arrived_.notify_all();
  flush_wanted_.notify_all();
  const bool started = thread_.joinable();
  if (started) thread_.join();
  if (flush_thread_.joinable()) flush_thread_.join();
  const Error closing = make_error(ErrorCode::kUnavailable, "the store is closing");
  for (Member::Proposal& proposal : refused.proposals) proposal.done(closing);
  for (BarrierDone& done : refused.barriers) done(closing);
  refused.states.clear();  // a repair needs the folder that these states occupy
  if (started) check_disk_before_exit();
  member_.close();
  refuse_admin();
}

// Transfers leadership before this member stops, so that no client has to wait for an election.
void Replica::leave() {
  constexpr int kTries = 250;
  if (transport_ == nullptr || !thread_.joinable()) return;
  const Group now = group();
  if (now.role != raft::Role::kLeader || now.members.voters.size() < 2) return;
  hand_over();
  for (int i = 0; i < kTries && group().role == raft::Role::kLeader; ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
}

Result<void> Replica::start() {
  COX_RETURN_IF_ERROR(member_.start());
  round_ms_ = system_clock().now_ms();
  look_at_room();
  publish_status();
  tick_at_ms_ = clock_.now_ms() + tick_ms_;
  disk_check_at_ms_ = clock_.now_ms() + DiskCheck::kIntervalMs;
  if (care_ != nullptr) care_->start();
  publish_standing();
  if (transport_ != nullptr) COX_RETURN_IF_ERROR(transport_->start(*this));
  thread_ = std::thread([this] { run(); });
  if (durable_) flush_thread_ = std::thread([this] { run_flushes(); });
  return {};
}

// ---- writes: any thread ----

void Replica::txn(Txn txn, TxnDone done) {
  // A member that refuses reads must not pass on writes, because its leader may not know the reason yet.
  if (Result<void> readable = check_readable(); !readable.ok()) return done(std::move(readable).error());
  submit(std::move(txn), std::move(done));
}

void Replica::submit(Txn txn, TxnDone done) {
  if (Result<void> valid = check_txn(txn, limits_.max_value_bytes, limits_.max_txn_bytes); !valid.ok()) {
    done(std::move(valid).error());
    return;
  }
  const auto is_delete = [](const Op& op) { return op.type == Op::Type::kDelete; };
  if (txn.deletes || std::any_of(txn.ops.begin(), txn.ops.end(), is_delete))
    done = with_retry_for_room(std::move(done));
  enqueue({encode_txn(txn), std::move(done), txn.deletes});
}

bool Replica::hangs() const {
  constexpr std::int64_t kPatienceMs = 5'000;
  return !stopping_ && system_clock().now_ms() - round_ms_ > kPatienceMs;
}

void Replica::refuse_waiting() {
  Mail refused;
  {
    const std::lock_guard lock(mutex_);
    if (!hangs()) return;
    refused.proposals.swap(mail_.proposals);
    refused.barriers.swap(mail_.barriers);
    queued_bytes_ = 0;
  }
  const Error hanging = make_error(ErrorCode::kUnavailable, std::string(kDiskHangs) + "; nothing was done");
  for (Member::Proposal& proposal : refused.proposals) proposal.done(hanging);
  for (BarrierDone& done : refused.barriers) done(hanging);
}

// Wakes the replica's thread for the first item of a queue. With the mutex still held, that thread would wake
// up only to wait for it.
void Replica::announce(std::unique_lock<std::mutex>& lock, std::size_t queued) {
  lock.unlock();
  if (queued == 1) arrived_.notify_one();
}

void Replica::enqueue(Member::Proposal proposal) {
  Error refusal;
  {
    std::unique_lock lock(mutex_);
    if (stopping_ || health_ == Health::kStopped) {
      refusal = make_error(ErrorCode::kUnavailable, stopping_ ? "the store is closing" : reason_);
    } else if (hangs()) {
      refusal = make_error(ErrorCode::kUnavailable, std::string(kDiskHangs) + "; nothing was done");
    } else if (mail_.proposals.size() >= limits_.max_queued_txns ||
               queued_bytes_ + proposal.command.size() > limits_.max_queued_bytes) {
      refusal = make_error(ErrorCode::kResourceExhausted, "too many writes are waiting; retry later");
    } else {
      queued_bytes_ += proposal.command.size();
      mail_.proposals.push_back(std::move(proposal));
      return announce(lock, mail_.proposals.size());
    }
  }
  refuse_waiting();
  proposal.done(std::move(refusal));
}

Result<void> Replica::compact(Revision revision) {
  const Stats now = stats();
  if (revision > now.revision) {
    return make_error(ErrorCode::kOutOfRange, "cannot compact to a revision in the future");
  }
  if (revision <= now.compacted) return {};
  auto promise = std::make_shared<std::promise<Result<TxnResult>>>();
  auto future = promise->get_future();
  enqueue({encode_compact(revision), [promise](Result<TxnResult> r) { promise->set_value(std::move(r)); }});
  Result<TxnResult> result = future.get();
  if (!result.ok()) return std::move(result).error();
  return {};
}

void Replica::barrier(BarrierDone done) {
  const bool alone = transport_ == nullptr || alone_.load(std::memory_order_acquire);
  if (alone && !damaged_.load(std::memory_order_acquire)) return done({});  // no other member can write
  std::string why;
  {
    std::unique_lock lock(mutex_);
    if (hangs()) {
      why = kDiskHangs;
    } else if (!why_withheld_.empty()) {
      why = why_withheld_;
    } else if (mail_.barriers.size() >= kBarriers) {
      why = "too many reads are waiting; try again";
    } else if (stopping_) {
      why = "the store is closing";
    } else {
      mail_.barriers.push_back(std::move(done));
      return announce(lock, mail_.barriers.size());
    }
  }
  refuse_waiting();
  done(make_error(ErrorCode::kUnavailable, why));
}

Replica::Group Replica::group() const {
  const std::lock_guard lock(mutex_);
  return group_;
}

void Replica::hand_over(raft::MemberId to) {
  const std::lock_guard lock(mutex_);
  mail_.hand_over = to;
  arrived_.notify_one();
}

// ---- from the transport ----

void Replica::receive(raft::Message message) {
  const std::size_t bytes = bytes_of(message);
  std::unique_lock lock(mutex_);
  if (mail_.messages.size() >= kMessages || message_bytes_ + bytes > kMessageBytes) return;
  message_bytes_ += bytes;
  mail_.messages.push_back(std::move(message));
  announce(lock, mail_.messages.size());
}

Result<std::unique_ptr<EngineCopy>> Replica::start_copy() { return engine_->start_copy(); }

void Replica::receive_state(raft::Message message, std::unique_ptr<EngineCopy> copy) {
  const std::lock_guard lock(mutex_);
  mail_.states.push_back({std::move(message), std::move(copy)});
  arrived_.notify_one();
}

void Replica::unreachable(raft::MemberId id) {
  const std::lock_guard lock(mutex_);
  if (mail_.reports.size() >= kMessages) return;
  mail_.reports.push_back({id, std::nullopt});
  arrived_.notify_one();
}

void Replica::state_sent(raft::MemberId id, bool arrived) {
  const std::lock_guard lock(mutex_);
  mail_.reports.push_back({id, arrived});
  arrived_.notify_one();
}

// ---- the replica's thread ----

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

// A member can hear its leader and still serve nothing: its disk is full, it copies a state, or the leader
// does not hear it. So it reads now and then, as its clients do, and is not ready while that fails. A leader
// without a quorum soon stops leading. Until then it is ready, however slow all members are: clients need at
// least one ready member.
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
