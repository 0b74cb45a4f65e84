// The transfer of the whole state of the store to another member: a Raft snapshot. When the connection
// breaks, the sender connects again, the receiver says how many frames it has, and the sender continues
// after them. On the connection, after the hello and its answer, the sender sends the Raft message and the
// number of the transfer (a varint). The receiver answers with the number of frames that it has. Then the
// sender sends frames of rows and an empty frame, and the receiver answers again.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "libs/store/peer/handshake.h"
#include "libs/store/peer/tls_stream.h"
#include "libs/store/replica/transport.h"

namespace coxswain::store {

// Reads one frame and checks it. kCorruption: it was damaged on its way; other errors are those of
// TlsStream. `most`: the largest size that is allowed. Memory is only taken for bytes that have arrived.
// `on_piece` is called whenever a part of the frame has arrived; its error ends the reading.
Result<std::string> read_frame(
    TlsStream& stream, std::int64_t timeout_ms, std::size_t most = kMaxFrameBytes,
    const std::function<Result<void>()>& on_piece = [] { return Result<void>(); });

// The side of the sender. Used by one thread.
class StateToSend {
 public:
  struct Limits {
    std::size_t bytes_per_second = 0;
    std::int64_t io_timeout_ms = 0;
  };
  StateToSend(raft::Message message, std::unique_ptr<EngineImage> image, std::uint64_t transfer,
              Limits limits);

  // Sends the state on a connection whose handshake is done. After kUnavailable or kDeadlineExceeded, call
  // it again with a new connection. kOutOfRange: the receiver has lost frames that it had. The transfer ends
  // early when `stopped` returns true.
  Result<void> give(TlsStream& stream, const std::function<bool()>& stopped);

  std::uint64_t frames() const { return first_ + recent_.size(); }  // the total number of frames sent

 private:
  Result<void> go_on_from(std::uint64_t frame);
  Result<const std::string*> next_frame();  // null: there are no more
  Result<void> give_rows(TlsStream& stream, const std::function<bool()>& stopped);

  const raft::Message message_;
  const std::unique_ptr<EngineImage> image_;
  const std::uint64_t transfer_;
  const Limits limits_;
  // The latest frames, kept for resending after a reconnect. They cover more bytes than a broken connection
  // can lose from its buffers.
  std::deque<std::string> recent_;
  std::size_t recent_bytes_ = 0;
  std::uint64_t first_ = 0;  // the number of recent_.front()
  std::uint64_t at_ = 0;     // the frame to be sent next
  bool ended_ = false;       // whether the image has no more rows
};

// The side of the receiver. It receives one state at a time, over one connection after the other. When a
// later leader sends a state, or the same leader sends a newer state, the earlier transfer ends and is
// refused from then on. May be called from any thread.
class StatesComing {
 public:
  struct Offer {
    raft::MemberId from = raft::kNoMember;
    std::uint64_t transfer = 0;  // a number that no other transfer has
    raft::Term term = 0;         // the leader's term
    raft::Index index = 0;       // the index of the last entry in the state
  };
  struct State {
    Offer offer;
    std::unique_ptr<EngineCopy> copy;  // null: the state had arrived, and only the answer was lost
    std::uint64_t frames = 0;          // the number of frames received
  };
  // Resumes this transfer, or begins a new transfer. `stop` must end the connection of the transfer, and may
  // be called until broke(), arrived() or ended() is called. Waits up to `patience_ms` for another connection
  // to end.
  Result<State> begin(const Offer& offer, std::function<void()> stop, Transport::Receiver& receiver,
                      std::int64_t patience_ms);
  void broke(State state);           // the connection broke; the transfer can continue within a minute
  void arrived(const State& state);  // all frames have arrived, and the receiver has the state
  void ended();                      // the transfer will not continue
  void expire();                     // drops a state that did not continue in time; call it regularly
  void clear();

 private:
  using Rank = std::pair<raft::Term, raft::Index>;
  static Rank rank(const Offer& offer) { return {offer.term, offer.index}; }
  static bool same(const Offer& a, const Offer& b) { return a.from == b.from && a.transfer == b.transfer; }
  Result<void> enter(const Offer& offer, std::int64_t patience_ms, std::unique_lock<std::mutex>* lock);
  void leave(std::unique_lock<std::mutex> lock);

  std::mutex mutex_;
  std::condition_variable changed_;
  std::function<void()> stop_;  // ends the connection that is in use; null: there is none
  Rank newest_;                 // the latest state that was offered
  std::optional<State> kept_;
  std::chrono::steady_clock::time_point kept_until_;
  State arrived_;  // the latest state that arrived completely, without its copy
};

// Whether only the connection failed, so that it is worth trying again with a new one.
bool connection_failed(const Error& error);

}  // namespace coxswain::store
