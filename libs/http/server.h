// An HTTP/1.1 server: TLS, keep-alive, and streams that wait for slow clients. It has a few I/O threads, and
// each connection stays on one of them. This header includes nothing of Boost, so it is quick to compile.
//
// A request passes two functions, both on an I/O thread, where neither may block:
//   1. the gate, when its headers have arrived: it may refuse the request before any of its body is read;
//   2. the handler, when its body has arrived: it answers at once, or keeps the Exchange and answers from
//      any thread.
// If either of them throws, only that request fails.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::http {

using Header = std::pair<std::string, std::string>;
using Headers = std::vector<Header>;  // look-ups ignore case

std::string_view find_header(const Headers& headers, std::string_view name);  // "" when absent

struct PeerIdentity {                      // from the verified client certificate; empty: none
  std::string common_name;                 // the Kubernetes user
  std::vector<std::string> organizations;  // the groups
};

struct Request {
  std::string method;  // "GET"
  std::string path;    // as it was sent, without the query: routes decode its segments
  std::vector<std::pair<std::string, std::string>> query;  // decoded, in order
  Headers headers;
  std::string body;  // the raw body, possibly compressed: see unpack_body()
  PeerIdentity peer;
  std::string remote_address;  // "127.0.0.1:4711"
  bool tls = false;
  bool has_backlog = false;       // many other connections of its payer wait for this I/O thread
  std::shared_ptr<void> decided;  // data that the gate passes to the handler

  std::string_view query_value(std::string_view key) const;  // the first value; "" when absent
  bool has_query(std::string_view key) const;
};

// Reads a boolean parameter as Kubernetes does: every value is true except "0" and "false", in any case.
// Python's client sends "True" and "False", and a bare `?watch` has an empty value.
bool is_true(std::string_view value);
bool query_bool(const Request& request, std::string_view key);  // false if the parameter is absent

// A piece of an answer: owned by `owner`, valid as long as it lives. Stored bytes go to the socket
// without a copy.
struct Chunk {
  std::shared_ptr<const void> owner;
  std::string_view bytes;
  static Chunk of(std::string text);
  static Chunk literal(std::string_view text) { return {nullptr, text}; }  // static lifetime
};

struct Response {
  int status = 200;
  Headers headers;  // the server adds Content-Length, Date and Connection
  std::vector<Chunk> body;
  bool may_pack = true;  // false: never compressed, because that would take too long on this thread
  // The client has very many lists open, so this answer is paced (connection_turns.h).
  bool is_of_flood = false;
};

// Decompresses a gzipped body in place. This is slow, so call it on a worker, not on an I/O thread.
// kResourceExhausted: more than `max_bytes` (413); kUnimplemented: another encoding than gzip (415);
// kInvalidArgument: damaged (400).
Result<void> unpack_body(Request& request, std::size_t max_bytes);
// Whether respond() would compress a body of `bytes`. That takes about 10 ms a megabyte.
bool will_pack(const Request& request, std::size_t bytes);

// One request and its answer. Thread-safe. If dropped without an answer the client gets a 500.
class Exchange {
 public:
  virtual ~Exchange() = default;
  virtual const Request& request() const = 0;
  virtual Request& mutable_request() = 0;  // not thread-safe: call it before sharing the exchange

  // The whole answer at once. Gzip is applied when the client accepts it and the body is large.
  virtual void respond(Response response) = 0;
  // For a handler that builds a large answer piece by piece: charges its current size, `bytes`, like unread
  // bytes. Returns false if the memory budget is exhausted; the handler must then stop and answer 429.
  virtual bool hold_answer(std::size_t bytes) = 0;
  // Charges the sender for the body after unpack_body(). Returns false if the memory budget is exhausted.
  virtual bool hold_unpacked_body() { return true; }

  // A streamed answer (chunked): begin once, then write; end or drop.
  virtual void begin(int status, Headers headers) = 0;
  // Queues the chunks. Returns false if the connection is closed; the producer must then stop.
  virtual bool write(std::vector<Chunk> chunks) = 0;
  virtual void end() = 0;
  // The queued bytes that the socket has not accepted yet. A producer should pause when there are too many.
  virtual std::size_t queued_bytes() const = 0;
  // Calls `writable` once, on the I/O thread, when the queue is empty. A paused producer can then resume.
  virtual void on_drained(std::function<void()> writable) = 0;
  // Called once, from the I/O thread, when the client has gone before the answer ended.
  virtual void on_closed(std::function<void()> closed) = 0;
  virtual bool closed() const = 0;
  // Runs `task` on this connection's I/O thread after `delay_ms` (0: soon). Tasks are dropped on shutdown. A
  // delayed task is also dropped when the answer has ended or the client is gone.
  virtual void post(std::int64_t delay_ms, std::function<void()> task) = 0;
  // Like post(), for the recurring work of streams. Streams are scheduled fairly on their thread, and
  // requests are served in between: see stream_turns.h.
  virtual void take_turn(std::int64_t delay_ms, std::function<void()> task) = 0;
};

using Handler = std::function<void(std::shared_ptr<Exchange>)>;

// The gate's decision about a request, based on its headers alone.
struct GateDecision {
  std::optional<Response> refusal;                            // sent at once; the body is not read
  std::size_t max_body_bytes = static_cast<std::size_t>(-1);  // lowers the server's limit for this request
};
using Gate = std::function<GateDecision(Request& head)>;

struct TlsConfig {
  std::string certificate_pem_path;  // the certificate chain
  std::string key_pem_path;
  std::string client_ca_pem_path;  // the CA that verifies client certificates, if presented
  bool require_client_certificate = false;
  std::string shown_ca_pem_path{};  // its first certificate is for clients that ask for the CA (shown_ca.h)
};

struct ServerOptions {
  std::string address = "127.0.0.1";
  std::uint16_t port = 0;  // 0: any free port
  bool tls_enabled = true;
  TlsConfig tls;
  int io_threads = 2;
  int handshake_threads = 1;  // each may keep Handshakes::kMostBegun unfinished handshakes in memory
  std::size_t max_body_bytes = 3 * 1024 * 1024;  // Kubernetes' limit; larger bodies get 413
  std::size_t max_header_bytes = 64 * 1024;      // larger headers get 431
  // The connection limit; it is lowered to leave file descriptors for the rest of the process. At the limit,
  // an unauthenticated connection is closed: see connection_table.h.
  std::size_t max_connections = 20000;
  // The memory limits for unanswered requests and for unread answers. byte_budget.h says which part of them a
  // payer gets.
  std::size_t max_request_bytes_held = 256 * 1024 * 1024;
  std::size_t max_answer_bytes_held = 512 * 1024 * 1024;
  std::int64_t header_timeout_ms = 10'000;  // limits the handshake, the first request and each header
  std::int64_t body_timeout_ms = 60'000;
  std::int64_t idle_timeout_ms = 180'000;
  std::int64_t write_stall_timeout_ms = 60'000;  // a client that reads nothing this long is disconnected
  // Called on an I/O thread for each error that the server answers by itself, without the gate or the
  // handler: a malformed, slow or large request, or a handler that failed. May be empty.
  std::function<void(int status)> on_own_error;
};

class Server {
 public:
  virtual ~Server() = default;
  virtual std::uint16_t port() const = 0;
  // Also listens on this port as soon as it is free. Of the processes that share a port, one listens on it;
  // when that process exits, another one takes the port over within moments. Call it once.
  virtual Result<void> share(std::uint16_t port) = 0;
  // Stops accepting, lets answers in flight finish for up to `grace_ms`, ends streams, joins.
  virtual void shutdown(std::int64_t grace_ms) = 0;
};

// kUnavailable when the port is taken: the message says which and what to do.
// Without a gate every request reaches the handler.
Result<std::unique_ptr<Server>> serve(const ServerOptions& options, Handler handler, Gate gate = nullptr);

}  // namespace coxswain::http
