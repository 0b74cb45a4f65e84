// The heads of HTTP/1.1 messages, as a proxy reads and writes them. Pure.
//
// The reader of libs/http keeps whole bodies and reads no answers, so the proxy cannot use it. The proxy
// decides where a message ends, and writes its own Content-Length or Transfer-Encoding. It refuses a message
// that two programs could read in different ways (RFC 9112, section 6.3).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/server.h"

namespace coxswain::ingress {

inline constexpr std::size_t kLongestHead = 32 * 1024;

struct Framing {
  enum class Kind { kNone, kLength, kChunked, kUntilClose } kind = Kind::kNone;
  std::uint64_t length = 0;
};

struct Head {
  http::Headers fields;  // the header fields to forward
  Framing framing;
  bool keep_alive = false;
  bool websocket = false;  // the message requests or accepts a WebSocket upgrade
};

struct RequestHead : Head {
  std::string method, target;
  std::string authority;  // the Host header
  std::string host;       // the host for routing: lower case, without port or final dot
  std::string path;       // the path for routing; see plain_path()
  bool http_1_0 = false;
};

struct AnswerHead : Head {
  int status = 0;
  std::string reason;
};

struct Refusal {
  const char* status;  // "400 Bad Request"
  const char* why;
};

// The sender of a request, and how it is connected.
struct Client {
  std::string address;
  std::uint16_t port = 0;  // the proxy's port
  bool tls = false;
};

// Returns the size of the head at the start of `bytes`, or 0 if it is incomplete. The first `looked_at` bytes
// have been searched already.
std::size_t head_size(std::string_view bytes, std::size_t looked_at);

Result<RequestHead, Refusal> parse_request(std::string_view head);
std::optional<AnswerHead> parse_answer(std::string_view head, bool to_head_request);

std::string write_request(const RequestHead& request, const Client& client);
// `framing` and `keep_alive` apply to the client connection.
std::string write_answer(const AnswerHead& answer, const Framing& framing, bool keep_alive);

// Decodes a path and joins repeated slashes. Returns nullopt if the path is malformed, or has a segment like
// "..", with which a backend would serve another path than the one that was routed.
std::optional<std::string> plain_path(std::string_view path);

}  // namespace coxswain::ingress
