// How a member connects to another one, or to itself, and introduces itself (handshake.h).
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "libs/store/peer/greeting.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/tls_stream.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store {

inline constexpr std::int64_t kSilentMs = 1000;  // a connection that sends nothing is closed after this time

// The stream that a thread reads or writes. Other threads can close it, so that this thread stops waiting.
class Held {
 public:
  bool hold(TlsStream* stream) {
    const std::lock_guard lock(mutex_);
    if (!stopped_) stream_ = stream;
    return !stopped_;
  }
  void release() {
    const std::lock_guard lock(mutex_);
    stream_ = nullptr;
  }
  // Closes the present stream. A later one can still be used.
  void shut() {
    const std::lock_guard lock(mutex_);
    if (stream_ != nullptr) stream_->shut();
  }
  // Closes the present stream, and makes hold() refuse all later streams.
  void stop() {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    if (stream_ != nullptr) stream_->shut();
  }
  bool stopped() const {
    const std::lock_guard lock(mutex_);
    return stopped_;
  }

 private:
  mutable std::mutex mutex_;
  TlsStream* stream_ = nullptr;
  bool stopped_ = false;
};

std::string text_of(const PeerAddress& at);  // HOST:PORT
bool is_of_members(const TlsStream& stream);
bool is_refusal(const Error& error);

// A connection to a member that has accepted this one.
struct Line {
  std::unique_ptr<TlsStream> stream;
  Hello said;                 // the latest hello that this member sent
  std::uint64_t process = 0;  // the process of the other member; 0: not known
};

// Connects and sends the hello message.
Result<Line> call(TlsPeers& tls, const PeerOptions& options, const PeerAddress& at, raft::MemberId to,
                  Purpose purpose, std::uint8_t version);
// Connects to an address of this member. Returns the process that answers there and the DataLife of its data
// directory (membership/copy_check.h), or nullopt if no process answers.
std::optional<DataLife> ask_itself(TlsPeers& tls, const PeerOptions& options, const PeerAddress& at,
                                   Held& held, std::uint8_t version);

}  // namespace coxswain::store
