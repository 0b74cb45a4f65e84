#include "libs/store/peer/state_transfer.h"

#include <algorithm>
#include <thread>

#include "libs/common/base/wire.h"
#include "libs/store/engine/rows.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/raft/message_codec.h"

namespace coxswain::store {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr std::size_t kPieceBytes = 16u << 10;
constexpr std::size_t kRowsBytes = 256u << 10;
constexpr std::size_t kRecentBytes = 24u << 20;
constexpr std::int64_t kInstallTimeoutMs = 600'000;  // the other side makes its copy durable
constexpr auto kKeptFor = std::chrono::seconds(60);

}  // namespace

Result<std::string> read_frame(TlsStream& stream, std::int64_t timeout_ms, std::size_t most,
                               const std::function<Result<void>()>& on_piece) {
  COX_ASSIGN_OR_RETURN(const std::string head, stream.read(kFrameHead, timeout_ms));
  COX_ASSIGN_OR_RETURN(const std::size_t length, frame_length(head, most));
  std::string payload;
  while (payload.size() < length) {
    const std::size_t size = std::min(length - payload.size(), kPieceBytes);
    COX_ASSIGN_OR_RETURN(const std::string piece, stream.read(size, timeout_ms));
    payload += piece;
    COX_RETURN_IF_ERROR(on_piece());
  }
  COX_RETURN_IF_ERROR(check_frame(head, payload));
  return payload;
}

bool connection_failed(const Error& error) {
  return error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kDeadlineExceeded;
}

// ---- sending ----

StateToSend::StateToSend(raft::Message message, std::unique_ptr<EngineImage> image, std::uint64_t transfer,
                         Limits limits)
    : message_(std::move(message)), image_(std::move(image)), transfer_(transfer), limits_(limits) {}

Result<void> StateToSend::give(TlsStream& stream, const std::function<bool()>& stopped) {
  std::string number;
  put_varint(&number, transfer_);
  COX_RETURN_IF_ERROR(stream.write(frame(encode_message(message_)) + frame(number)));
  // The other side may wait until the previous connection has ended.
  COX_ASSIGN_OR_RETURN(const std::string there, read_frame(stream, 4 * limits_.io_timeout_ms));
  COX_ASSIGN_OR_RETURN(const std::uint64_t frames, decode_answer(there));
  COX_RETURN_IF_ERROR(go_on_from(frames));
  COX_RETURN_IF_ERROR(give_rows(stream, stopped));
  COX_ASSIGN_OR_RETURN(const std::string bytes, read_frame(stream, kInstallTimeoutMs));
  const auto answer = decode_answer(bytes);
  return answer.ok() ? Result<void>() : Result<void>(answer.error());
}

Result<void> StateToSend::go_on_from(std::uint64_t frame) {
  if (frame < first_ || frame > frames())
    return make_error(ErrorCode::kOutOfRange,
                      "the other member has lost the part of the state that it had received");
  at_ = frame;
  return {};
}

Result<void> StateToSend::give_rows(TlsStream& stream, const std::function<bool()>& stopped) {
  const auto began = SteadyClock::now();
  double due_seconds = 0;  // when the rate limit allows the next frame
  for (;;) {
    COX_ASSIGN_OR_RETURN(const std::string* const rows, next_frame());
    if (rows == nullptr) return stream.write(frame(""));
    COX_RETURN_IF_ERROR(stream.write(*rows));
    ++at_;
    due_seconds += static_cast<double>(rows->size()) / static_cast<double>(limits_.bytes_per_second);
    while (!stopped() && std::chrono::duration<double>(SteadyClock::now() - began).count() < due_seconds)
      std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
}

Result<const std::string*> StateToSend::next_frame() {
  if (at_ == frames() && !ended_) {
    const Result<EngineBatch> batch = image_->next(kRowsBytes);
    // A new connection would not fix this error.
    if (!batch.ok()) return make_error(ErrorCode::kIo, batch.error().message);
    ended_ = batch->empty();
    if (!ended_) {
      recent_.push_back(frame(encode_rows(*batch)));
      recent_bytes_ += recent_.back().size();
    }
    for (; recent_bytes_ > kRecentBytes && recent_.size() > 1; ++first_) {
      recent_bytes_ -= recent_.front().size();
      recent_.pop_front();
    }
  }
  if (at_ == frames()) return nullptr;
  return &recent_[at_ - first_];
}

// ---- receiving ----

// Waits until no other connection is receiving a state.
Result<void> StatesComing::enter(const Offer& offer, std::int64_t patience_ms,
                                 std::unique_lock<std::mutex>* lock) {
  const auto until = SteadyClock::now() + std::chrono::milliseconds(patience_ms);
  for (;;) {
    if (rank(offer) < newest_)
      return make_error(ErrorCode::kUnavailable, "this member is already receiving a newer snapshot");
    newest_ = rank(offer);
    if (stop_ == nullptr) return {};
    stop_();
    if (changed_.wait_until(*lock, until) == std::cv_status::timeout && stop_ != nullptr)
      return make_error(ErrorCode::kUnavailable, "this member is still receiving an older snapshot");
  }
}

void StatesComing::leave(std::unique_lock<std::mutex> lock) {
  stop_ = nullptr;
  lock.unlock();
  changed_.notify_all();
}

Result<StatesComing::State> StatesComing::begin(const Offer& offer, std::function<void()> stop,
                                                Transport::Receiver& receiver, std::int64_t patience_ms) {
  std::optional<State> useless;
  {
    std::unique_lock lock(mutex_);
    COX_RETURN_IF_ERROR(enter(offer, patience_ms, &lock));
    stop_ = std::move(stop);
    if (same(offer, arrived_.offer)) return State{offer, nullptr, arrived_.frames};
    useless.swap(kept_);
  }
  if (useless.has_value() && same(offer, useless->offer)) return *std::move(useless);
  useless.reset();  // only one copy can exist at a time
  auto copy = receiver.start_copy();
  if (copy.ok()) return State{offer, *std::move(copy), 0};
  ended();
  return std::move(copy).error();
}

void StatesComing::broke(State state) {
  std::unique_lock lock(mutex_);
  if (rank(state.offer) < newest_) {
    lock.unlock();
    state.copy = nullptr;  // frees the copy before the newer transfer begins
    lock.lock();
  }
  if (state.copy != nullptr) {
    kept_ = std::move(state);
    kept_until_ = SteadyClock::now() + kKeptFor;
  }
  leave(std::move(lock));
}

void StatesComing::arrived(const State& state) {
  std::unique_lock lock(mutex_);
  arrived_.offer = state.offer;
  arrived_.frames = state.frames;
  leave(std::move(lock));
}

void StatesComing::ended() { leave(std::unique_lock(mutex_)); }

void StatesComing::expire() {
  std::optional<State> old;  // destroyed outside the lock
  const std::lock_guard lock(mutex_);
  if (kept_.has_value() && SteadyClock::now() > kept_until_) old.swap(kept_);
}

void StatesComing::clear() {
  const std::lock_guard lock(mutex_);
  kept_.reset();
}

}  // namespace coxswain::store
