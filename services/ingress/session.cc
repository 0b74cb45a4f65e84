#include "services/ingress/session.h"

#include <algorithm>
#include <utility>

#include "libs/http/token.h"

namespace coxswain::ingress {
namespace {

constexpr std::size_t kMostAttempts = 3;
constexpr std::int64_t kHeadMs = 10'000, kIdleMs = 75'000, kStallMs = 60'000, kTunnelMs = 3'600'000;
constexpr const char* kBadGateway = "502 Bad Gateway";

}  // namespace

void Session::advance(const Table& table) {
  for (bool more = true; more;) {
    switch (phase_) {
      case Phase::kRequestHead:
        more = read_request(table);
        break;
      case Phase::kAnswerHead:
        more = pass_request_body() || read_answer();
        break;
      case Phase::kAnswerBody:
        more = pass_request_body() || pass_answer_body();
        break;
      case Phase::kTunnel:
        more = pass_tunnel();
        break;
      case Phase::kFinished:
        from_client.clear();
        more = false;
    }
  }
}

bool Session::wants_client_bytes() const {
  return !client_ended_ && from_client.size() < (phase_ == Phase::kRequestHead ? kLongestHead : kBufferBytes);
}

bool Session::wants_backend_bytes() const {
  return link_ != 0 && !backend_ended_ &&
         from_backend.size() < (phase_ == Phase::kAnswerHead ? kLongestHead : kBufferBytes);
}

bool Session::read_request(const Table& table) {
  if (backend_ended_ || !from_backend.empty()) drop_link();  // the backend sent bytes without a request
  if (to_client.size() >= kBufferBytes) return false;
  const std::size_t size = head_size(from_client, looked_at_);
  looked_at_ = size == 0 ? from_client.size() : 0;
  if (size > kLongestHead || looked_at_ >= kLongestHead)
    return refuse({"431 Request Header Fields Too Large", "the request header is too large"});
  // Refuse non-HTTP bytes at once: a TLS client on this port would wait for a response without ever ending a
  // line.
  if (!from_client.empty() && from_client[0] != '\r' && !http::is_token_character(from_client[0]))
    return refuse({"400 Bad Request", "this is not an HTTP request"});
  if (size == 0) return client_ended_ && finish();
  std::string_view text = std::string_view(from_client).substr(0, size);
  if (text.starts_with("\r\n")) text.remove_prefix(2);  // some clients send a CRLF after a body
  const Result<RequestHead, Refusal> request = parse_request(text);
  from_client.erase(0, size);
  if (!request.ok()) return refuse(request.error());
  ++requests_;
  now_ = {.is_head = request->method == "HEAD",
          .http_1_0 = request->http_1_0,
          .websocket = request->websocket,
          .keep_alive = request->keep_alive,
          .request = Body(request->framing, request->framing.kind == Framing::Kind::kChunked)};
  if (certified_ns) {
    const std::vector<const Site*> sites = table.sites_of(request->host);
    if (!sites.empty() && sites[0]->ns != *certified_ns)
      return refuse({"421 Misdirected Request", "open a separate connection for this host"});
  }
  Backend backend = table.route(request->host, request->path);
  if (!backend) return refuse({"404 Not Found", "no Ingress has a rule for this host and path"});
  if (backend->empty()) return refuse({"503 Service Unavailable", "the Service has no ready endpoint"});
  forward(*request, std::move(backend));
  return true;
}

// A backend may close an idle connection at any moment, so only a request that can be retried reuses a
// connection.
void Session::forward(const RequestHead& request, Backend backend) {
  now_.backend = std::move(backend);
  random_ = random_ * 6364136223846793005u + 1442695040888963407u;
  now_.index = (random_ >> 33) % now_.backend->size();
  const bool repeatable =
      now_.request.done() && (request.method == "GET" || now_.is_head || request.method == "OPTIONS");
  to_backend = write_request(request, client_);
  if (link_ != 0 && repeatable && std::ranges::binary_search(*now_.backend, endpoint_))
    now_.repeat = to_backend;
  else
    open_link(now_.index);
  phase_ = Phase::kAnswerHead;
}

void Session::open_link(std::size_t index) {
  endpoint_ = (*now_.backend)[index % now_.backend->size()];
  link_ = ++links_;
  backend_ended_ = false;
  from_backend.clear();
}

void Session::drop_link() {
  link_ = 0;
  backend_ended_ = false;
  from_backend.clear();
  to_backend.clear();
}

void Session::backend_ended(bool in_order) {
  backend_ended_ = true;
  backend_in_order_ = in_order;
}

void Session::backend_unreachable() {
  if (phase_ != Phase::kAnswerHead) return drop_link();
  if (++now_.attempts < std::min(kMostAttempts, now_.backend->size())) return open_link(++now_.index);
  refuse({kBadGateway,
          "no endpoint of the Service accepts the connection: check its targetPort, and NetworkPolicies"});
}

bool Session::pass_request_body() {
  if (now_.request.done() || to_backend.size() >= kBufferBytes) return false;
  if (!now_.request.pass(from_client, to_backend))
    return phase_ == Phase::kAnswerHead ? refuse({"400 Bad Request", "a chunk is malformed"}) : finish();
  return client_ended_ && !now_.request.done() && finish();
}

bool Session::read_answer() {
  if (to_client.size() >= kBufferBytes) return false;
  if (!from_backend.empty()) now_.repeat.clear();
  const std::size_t size = head_size(from_backend, looked_at_);
  looked_at_ = size == 0 ? from_backend.size() : 0;
  if (size > kLongestHead || looked_at_ >= kLongestHead)
    return refuse({kBadGateway, "the response header is too large"});
  if (size == 0 && !backend_ended_) return false;
  if (size == 0 && now_.repeat.empty())
    return refuse({kBadGateway, "the backend has closed the connection without an answer"});
  if (size == 0) {
    to_backend = std::exchange(now_.repeat, {});
    open_link(now_.index);
    return false;
  }
  const std::optional<AnswerHead> answer =
      parse_answer(std::string_view(from_backend).substr(0, size), now_.is_head);
  from_backend.erase(0, size);
  if (!answer || (answer->status == 101 && !(answer->websocket && now_.websocket)))
    return refuse({kBadGateway, "the backend's response is malformed"});
  if (answer->status < 200) {
    if (!now_.http_1_0) to_client += write_answer(*answer, {}, true);
    if (answer->status == 101) phase_ = Phase::kTunnel;
    return true;
  }
  using Kind = Framing::Kind;
  Framing framing = answer->framing;
  if (framing.kind == Kind::kChunked || framing.kind == Kind::kUntilClose)
    framing.kind = now_.http_1_0 ? Kind::kUntilClose : Kind::kChunked;
  now_.keep_alive = now_.keep_alive && now_.request.done() && framing.kind != Kind::kUntilClose;
  now_.keep_link = answer->keep_alive;
  now_.answer = Body(answer->framing, framing.kind == Kind::kChunked);
  to_client += write_answer(*answer, framing, now_.keep_alive);
  phase_ = Phase::kAnswerBody;
  return true;
}

// If the body is truncated, the connection closes without the last chunk, so that the client notices.
bool Session::pass_answer_body() {
  if (!now_.answer.done() && to_client.size() >= kBufferBytes) return false;
  if (!now_.answer.pass(from_backend, to_client)) return finish();
  if (backend_ended_ && backend_in_order_) now_.answer.end(to_client);
  if (!now_.answer.done()) return backend_ended_ && finish();
  if (!now_.keep_link || !to_backend.empty()) drop_link();
  return end_exchange(now_.keep_alive);
}

bool Session::pass_tunnel() {
  if (to_backend.size() < kBufferBytes) to_backend += std::exchange(from_client, {});
  if (to_client.size() < kBufferBytes) to_client += std::exchange(from_backend, {});
  const bool over = (client_ended_ && from_client.empty() && to_backend.empty()) ||
                    (backend_ended_ && from_backend.empty());
  return over && finish();
}

bool Session::refuse(const Refusal& refusal) {
  drop_link();
  const bool keep_alive = now_.keep_alive && now_.request.done();
  const std::string text = std::string(refusal.status) + ": " + refusal.why + "\n";
  to_client += std::string("HTTP/1.1 ") + refusal.status +
               "\r\nContent-Type: text/plain\r\nContent-Length: " + std::to_string(text.size()) +
               "\r\nConnection: " + (keep_alive ? "keep-alive" : "close") + "\r\n\r\n";
  if (!now_.is_head) to_client += text;
  return end_exchange(keep_alive);
}

bool Session::end_exchange(bool keep_alive) {
  if (!keep_alive) return finish();
  now_ = {};
  looked_at_ = 0;
  phase_ = Phase::kRequestHead;
  return true;
}

bool Session::finish() {
  drop_link();
  phase_ = Phase::kFinished;
  return true;
}

std::uint64_t Session::awaited_head() const {
  const bool due =
      phase_ == Phase::kRequestHead && to_client.empty() && (requests_ == 0 || !from_client.empty());
  return due ? requests_ + 1 : 0;
}

std::int64_t Session::patience_ms() const {
  if (awaited_head() != 0) return kHeadMs;
  if (!to_client.empty() || !to_backend.empty()) return kStallMs;
  return phase_ == Phase::kTunnel ? kTunnelMs : phase_ == Phase::kRequestHead ? kIdleMs : kStallMs;
}

void Session::time_out() {
  if (phase_ != Phase::kAnswerHead || !to_client.empty()) {
    to_client.clear();
    finish();
  } else if (!now_.request.done() && to_backend.empty()) {
    refuse({"408 Request Timeout", "the body of the request has not arrived"});
  } else {
    refuse({"504 Gateway Timeout", "the backend has not answered in time"});
  }
}

}  // namespace coxswain::ingress
