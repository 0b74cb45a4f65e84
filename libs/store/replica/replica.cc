#include "libs/store/replica/replica.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <random>

#include "libs/common/base/check.h"
#include "libs/store/replica/disk_check.h"
#include "libs/store/write_burst.h"

namespace coxswain::store {
namespace {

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

// A deletion first uses disk space, for the object's final state. Space is freed only when RocksDB has merged
// its files, and during that merge the disk may be too full for the log. So a refused deletion gets the same
// retryable error as for a full queue.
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
  // A member that refuses reads must not forward writes either: the leader may not know of the problem yet,
  // and would accept them.
  if (Result<void> readable = check_readable(); !readable.ok()) return done(std::move(readable).error());
  submit(std::move(txn), std::move(done));
}

bool Replica::can_pipeline(std::string_view) const {
  return transport_ == nullptr || alone_.load(std::memory_order_acquire);
}

void Replica::txn_after(Dependencies dependencies, Txn txn, TxnDone done) {
  // If the log refuses the transaction, another one will get the revision in its receipt.
  TxnDone settle = [receipt = dependencies.own, done = std::move(done)](Result<TxnResult> result) {
    if (!result.ok() || !result->succeeded || result->revision != receipt->revision)
      receipt->revision = kFailedRevision;
    done(std::move(result));
  };
  if (Result<void> readable = check_readable(); !readable.ok()) return settle(std::move(readable).error());
  submit(std::move(txn), std::move(settle), std::make_shared<const Dependencies>(std::move(dependencies)));
}

void Replica::submit(Txn txn, TxnDone done, std::shared_ptr<const Dependencies> dependencies) {
  if (Result<void> valid = check_txn(txn, limits_.max_value_bytes, limits_.max_txn_bytes); !valid.ok()) {
    done(std::move(valid).error());
    return;
  }
  const auto is_delete = [](const Op& op) { return op.type == Op::Type::kDelete; };
  if (txn.deletes || std::any_of(txn.ops.begin(), txn.ops.end(), is_delete))
    done = with_retry_for_room(std::move(done));
  enqueue({encode_txn(txn), std::move(done), txn.deletes, std::move(dependencies)});
}

// The clock also runs while the whole process is paused. So a round hangs only if it has not ended a second
// after another thread has found it late.
bool Replica::hangs() const {
  constexpr std::int64_t kLateMs = 4'000, kPatienceMs = 1'000;
  const std::int64_t now_ms = system_clock().now_ms();
  if (stopping_ || now_ms - round_ms_ <= kLateMs) return false;
  if (found_late_ms_ <= round_ms_) found_late_ms_ = now_ms;
  return now_ms - found_late_ms_ > kPatienceMs;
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
  if (queued == 1) WriteBurst::wake(arrived_);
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

}  // namespace coxswain::store
