// A gRPC client's end of one HTTP/2 connection, without a socket: bytes in, events and bytes out. Not
// thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::grpc {

// The gRPC status codes that this client distinguishes.
enum GrpcCode : int {
  kGrpcOk = 0,
  kGrpcInvalidArgument = 3,
  kGrpcDeadlineExceeded = 4,
  kGrpcPermissionDenied = 7,
  kGrpcResourceExhausted = 8,
  kGrpcOutOfRange = 11,
  kGrpcUnimplemented = 12,
  kGrpcInternal = 13,
  kGrpcUnavailable = 14,
  kGrpcUnauthenticated = 16,
};

// How a call ended.
struct CallEnd {
  int code = kGrpcOk;
  std::string message;
  bool not_executed = false;  // true only if the server certainly did not process the call
  bool lost = false;          // the connection ended; `message` is the connection's error
};

// Splits a byte stream into gRPC messages. Fails if a message is too long or is compressed; this client never
// offers compression.
class MessageReader {
 public:
  explicit MessageReader(std::size_t max_bytes) : max_bytes_(max_bytes) {}
  Result<void> append(std::string_view bytes);
  std::optional<std::string> next();
  std::size_t buffered() const { return buffer_.size(); }

 private:
  Result<void> check_head() const;

  const std::size_t max_bytes_;
  std::string buffer_;
};

// Decodes "%20" and the like in the first KiB of `text`. An incomplete escape stays as it is.
std::string decode_grpc_message(std::string_view text);

using StreamId = std::int32_t;

struct GrpcEvent {
  enum class Type { kMessage, kClosed, kGoAway };
  Type type = Type::kMessage;
  StreamId stream = 0;
  std::string message;  // the payload of kMessage, or the server's reason for kGoAway
  CallEnd end;          // set for kClosed
};

class GrpcSession {
 public:
  virtual ~GrpcSession() = default;
  // Starts a call of `path` and sends one message. Unless `stays_open` is set, that is the client's last
  // message. Returns kUnavailable if the connection accepts no more calls.
  virtual Result<StreamId> call(std::string_view path, std::string_view message, bool stays_open) = 0;
  virtual void cancel(StreamId stream) = 0;  // a kClosed event may still follow
  virtual void ping() = 0;
  // Bytes from the server; an error ends the connection.
  virtual Result<std::vector<GrpcEvent>> receive(std::string_view bytes) = 0;
  // The bytes to send next, valid until the next call of any function; empty: there are none now.
  virtual std::string_view output() = 0;
};

struct GrpcOptions {
  std::string authority;  // host:port
  bool tls = false;
  std::string user_agent = "coxswain";
  std::vector<std::pair<std::string, std::string>> headers{};  // sent with every call; names in lower case
  std::size_t max_message_bytes = 64u << 20;
};
std::unique_ptr<GrpcSession> open_grpc_session(GrpcOptions options);

}  // namespace coxswain::grpc
