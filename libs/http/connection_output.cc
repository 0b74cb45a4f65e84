// The part of Connection that writes the queued bytes to the socket.
#include <algorithm>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "libs/common/base/prefetch.h"
#include "libs/http/chunks.h"
#include "libs/http/connection.h"

namespace coxswain::http {
namespace {

constexpr std::size_t kBatchBytes = 64 * 1024;  // four full TLS records
constexpr std::size_t kTurnBytes = 128 * 1024;  // the part of a large answer that one turn sends
constexpr std::size_t kJoinBelow = 16 * 1024;   // larger pieces go to the socket as they are
constexpr std::size_t kPacedTurnBytes = 32 * 1024;
constexpr std::ptrdiff_t kPiecesAhead = 6;
constexpr std::size_t kChunksAtOnce = 512;

// The objects of a list are scattered in memory, and seldom in the processor's cache.
[[gnu::always_inline]] inline void prefetch_piece(const Chunk& piece) {
  constexpr std::size_t kMostBytes = 4096;
  if (piece.owner == nullptr) return;
  prefetch(piece.owner.get(), 1);  // its reference count is next to it
  prefetch(piece.bytes.data(), std::min(piece.bytes.size(), kMostBytes));
}

}  // namespace

void Connection::queue(Chunk chunk) {
  if (chunk.bytes.empty()) return;
  take_from_body(SIZE_MAX);
  unsent_bytes_ += chunk.bytes.size();
  out_.push_back(std::move(chunk));
}

// A list has two chunks for each object. Moving all of them at once would delay the other connections.
void Connection::queue_body(std::vector<Chunk> body) {
  take_from_body(SIZE_MAX);
  unsent_bytes_ += size_of(body);
  body_ = std::move(body);
  take_from_body(kChunksAtOnce);
}

// Fills out_ up to `most_chunks`.
void Connection::take_from_body(std::size_t most_chunks) {
  if (body_.empty()) return;
  for (; body_next_ < body_.size() && out_.size() < most_chunks; ++body_next_) {
    if (!body_[body_next_].bytes.empty()) out_.push_back(std::move(body_[body_next_]));
  }
  if (body_next_ < body_.size()) return;
  std::vector<Chunk>().swap(body_);
  body_next_ = 0;
}

// Lowers the socket's limit on unsent bytes again if the client was slow at the last check(). Authenticating
// with a token does not raise the limit, because every pod has a token and no budget counts kernel memory.
void Connection::update_unsent_limit() {
  const int limit = client_.tls && peer_.common_name.empty() ? kStrangersUnsentBytes
                    : was_unread_                            ? kLeastUnsentBytes
                                                             : unsent_limit(sent_bytes_, unsent_bytes_);
  if (limit == unsent_limit_) return;
  unsent_limit_ = limit;
  setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &limit, sizeof(limit));
}

// While a socket is corked, the kernel sends only full packets.
void Connection::set_corked(bool corked) {
  if (closed_ || std::exchange(is_corked_, corked) == corked) return;
  const int value = corked ? 1 : 0;
  setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_CORK, &value, sizeof(value));
}

// Small pieces are joined to reduce the number of system calls and TLS records.
void Connection::fill_batch(std::size_t most_bytes) {
  if (batch_.capacity() < loop_.joined.capacity()) batch_.swap(loop_.joined);
  auto piece = out_.begin();
  for (; piece != out_.end() && piece->bytes.size() - out_offset_ < kJoinBelow; ++piece, out_offset_ = 0) {
    const std::string_view part = piece->bytes.substr(out_offset_, most_bytes - batch_.size());
    if (out_.end() - piece > kPiecesAhead) prefetch_piece(piece[kPiecesAhead]);
    batch_.append(part);
    out_offset_ += part.size();
    if (out_offset_ < piece->bytes.size()) break;
  }
  // Releasing an owner is an atomic operation, which would wait for each copy if it were in the loop.
  out_.erase(out_.begin(), piece);
}

bool Connection::write_batch(std::size_t left_in_turn) {
  update_unsent_limit();
  // A client that reads a large answer quickly gets it in larger writes. Their copies are small compared with
  // the rest of the answer, which is charged to a memory budget.
  const bool at_once = unsent_limit_ == kMostUnsentBytes;
  std::string_view bytes;
  const bool from_batch = batch_offset_ < batch_.size();
  if (!from_batch) {
    batch_.clear();
    batch_offset_ = 0;
    if (out_.front().bytes.size() - out_offset_ < kJoinBelow)
      fill_batch(std::clamp(left_in_turn, kJoinBelow, at_once ? kTurnBytes : kBatchBytes));
  }
  const bool batched = batch_offset_ < batch_.size();
  bytes = batched ? std::string_view(batch_).substr(batch_offset_) : out_.front().bytes.substr(out_offset_);
  std::size_t taken = 0;
  switch (at_once ? transport_->write_at_once(bytes.substr(0, kTurnBytes), taken)
                  : transport_->write(bytes.substr(0, kMostUnsentBytes), taken)) {
    case Transport::Status::kOk:
      break;
    case Transport::Status::kWantWrite:
      wait_write();
      return false;
    case Transport::Status::kWantRead:
      wait_read();
      return false;
    case Transport::Status::kEnd:
    case Transport::Status::kClosed:
      close();
      return false;
  }
  unsent_bytes_ -= taken;
  sent_bytes_ += taken;
  if (exchange_ != nullptr) exchange_->sent(taken);
  if (batched) {
    batch_offset_ += taken;
  } else {
    out_offset_ += taken;
    if (out_offset_ == out_.front().bytes.size()) {
      out_.pop_front();
      out_offset_ = 0;
    }
  }
  take_from_body(kChunksAtOnce);
  return true;
}

// Streams and HTTP/2 limit their own turns.
bool Connection::sends_in_turns() const {
  return sent_bytes_ + unsent_bytes_ > kTurnBytes && payer_->rank != Rank::kControlPlane &&
         (phase_ == Phase::kReading || phase_ == Phase::kFlushClose);
}

// Returns false if the connection is closed, or must wait for its socket or its next turn.
bool Connection::write_queued() {
  std::size_t until = SIZE_MAX;  // the value of sent_bytes_ at which this turn ends
  if (sends_in_turns()) {
    const std::size_t turn_bytes = loop_.connections.is_paced(*payer_) ? kPacedTurnBytes : kTurnBytes;
    may_be_paced_ = true;
    if (has_turn_ && sent_bytes_ == 0) loop_.connections.reserve_turns(*payer_, unsent_bytes_ / turn_bytes);
    until = sent_bytes_ + (std::exchange(has_turn_, false) ? turn_bytes : 0);
    loop_.connections.end_batch(*payer_, is_in_flood_);
  }
  // OpenSSL writes each record by itself. Without the cork, the kernel would also send each one by itself.
  if ((unsent_bytes_ > kBatchBytes && sent_bytes_ < until) || more_frames_follow_) set_corked(true);
  bool written = true;
  while (written && !closed_ && unsent_bytes_ > 0 && sent_bytes_ < until)
    written = write_batch(until - sent_bytes_);
  // The cork stays for the next turn. A full socket must lose it, or it might not become writable again.
  if (!written || (unsent_bytes_ == 0 && !more_frames_follow_)) set_corked(false);
  if (!written || closed_) return false;
  if (unsent_bytes_ == 0) return true;
  if (std::exchange(waiting_write_, true)) return false;
  is_postponed_ = sent_bytes_ == 0;
  wait_for_turn(&Connection::on_writable);
  return false;
}

// Returns true if everything is written.
bool Connection::flush() {
  if (write_blocked_) return false;
  if (!write_queued()) {
    if (closed_) return false;
    write_blocked_ = true;
    if (std::exchange(stalled_at_, sent_bytes_) != sent_bytes_)  // only progress extends the deadline
      set_deadline(std::max(longest_pause_ms_, loop_.options.write_stall_timeout_ms));
    return false;
  }
  batch_.clear();
  batch_offset_ = 0;
  if (batch_.capacity() > loop_.joined.capacity())
    batch_.swap(loop_.joined);  // an idle connection keeps no buffer
  else if (batch_.capacity() > 4096)
    std::string().swap(batch_);
  held_answer_.release();
  held_unread_.release();
  unsent_own_bytes_ = 0;
  sent_bytes_ = 0;
  stalled_at_ = kNotStalled;
  was_unread_ = false;
  if (phase_ == Phase::kFlushClose) {
    if (linger_)
      linger();
    else
      close();
    return false;
  }
  if (phase_ == Phase::kReading) update_read_deadline();
  if (phase_ == Phase::kStreaming || phase_ == Phase::kHandling || phase_ == Phase::kHttp2) set_deadline(0);
  return true;
}

}  // namespace coxswain::http
