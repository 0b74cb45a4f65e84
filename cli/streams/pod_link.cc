#include "cli/streams/pod_link.h"

#include <cstdlib>

#include "cli/streams/failure.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"

namespace coxswain::cli::streams {
namespace {

struct Protocols {
  const char* switch_name;  // kubectl's environment variable that turns WebSockets off
  const char* web_socket;
  Wire::Framing web_socket_framing;
  const char* spdy;
};
constexpr Protocols kOfCommands = {"KUBECTL_REMOTE_COMMAND_WEBSOCKETS", "v5.channel.k8s.io",
                                   Wire::Framing::kChannels, "v4.channel.k8s.io"};
constexpr Protocols kOfPorts = {"KUBECTL_PORT_FORWARD_WEBSOCKETS", "SPDY/3.1+portforward.k8s.io",
                                Wire::Framing::kSpdyInWebSocket, "portforward.k8s.io"};

// Returns null if the server refuses the protocol.
Result<std::unique_ptr<http::Tunnel>> try_web_socket(const Session& session, const std::string& target,
                                                     const std::string& protocol, std::stop_token stop) {
  const std::string key = base64_encode(make_name_suffix(system_random(), 16));
  http::ClientRequest request;
  request.target = target;
  request.headers = {{"Connection", "Upgrade"},
                     {"Upgrade", "websocket"},
                     {"Sec-WebSocket-Version", "13"},
                     {"Sec-WebSocket-Key", key},
                     {"Sec-WebSocket-Protocol", protocol}};
  COX_ASSIGN_OR_RETURN(http::TunnelAnswer answer, open_upgrade(session, std::move(request), stop));
  // After the answer 101, the command may run already. A second attempt would run it twice.
  if (answer.tunnel != nullptr &&
      (http::find_header(answer.response.headers, "Sec-WebSocket-Protocol") != protocol ||
       http::find_header(answer.response.headers, "Sec-WebSocket-Accept") !=
           http::websocket::accept_key(key).value_or("")))
    return refusal("the server's WebSocket does not have the protocol " + protocol +
                   ": check the proxies in front of it");
  return std::move(answer.tunnel);
}

Failure refusal_of_upgrade(const http::ClientResponse& response) {
  if (json::parse(response.body).ok()) return server_error(status_of(response));
  // Kubernetes passes the plain text of the kubelet on.
  return Error{response.status >= 500 ? ErrorCode::kUnavailable : ErrorCode::kPermissionDenied,
               "unable to upgrade connection: " +
                   (response.body.empty() ? "the server answered " + std::to_string(response.status)
                                          : std::string(trim(response.body).substr(0, 1000)))};
}

}  // namespace

Result<http::TunnelAnswer> open_upgrade(const Session& session, http::ClientRequest request,
                                        std::stop_token stop) {
  COX_ASSIGN_OR_RETURN(const http::ClientOptions server, session.prepare(request));
  return http::open_tunnel(server, request, stop);
}

Outcome<std::unique_ptr<PodLink>> PodLink::open(const Session& session, const std::string& target,
                                                Purpose purpose, std::stop_token stop) {
  const Protocols& protocols = purpose == Purpose::kCommand ? kOfCommands : kOfPorts;
  const char* const use_web_sockets = std::getenv(protocols.switch_name);
  if (use_web_sockets == nullptr || !iequals(use_web_sockets, "false")) {
    COX_ASSIGN_OR_RETURN(auto tunnel, try_web_socket(session, target, protocols.web_socket, stop));
    if (tunnel != nullptr) return std::make_unique<PodLink>(std::move(tunnel), protocols.web_socket_framing);
  }
  http::ClientRequest request;
  request.method = "POST";
  request.target = target;
  request.headers = {{"Connection", "Upgrade"},
                     {"Upgrade", std::string(http::spdy::kProtocol)},
                     {"X-Stream-Protocol-Version", protocols.spdy}};
  COX_ASSIGN_OR_RETURN(http::TunnelAnswer answer, open_upgrade(session, std::move(request), stop));
  if (answer.tunnel == nullptr) return refusal_of_upgrade(answer.response);
  return std::make_unique<PodLink>(std::move(answer.tunnel), Wire::Framing::kSpdy);
}

PodLink::PodLink(std::unique_ptr<http::Tunnel> tunnel, Wire::Framing framing)
    : wire(framing, system_random()), tunnel_(std::move(tunnel)), written_ms_(system_clock().now_ms()) {}

Result<bool> PodLink::pump(const Wire::OnBytes& on_bytes, bool reads) {
  using Outcome = http::Tunnel::Outcome;
  const std::int64_t now_ms = system_clock().now_ms();
  if (wire.unsent.empty() && now_ms - written_ms_ >= kKeepAliveMs) wire.keep_alive();
  if (!wire.unsent.empty()) {
    written_ms_ = now_ms;
    // After an error, the last bytes of the server can still be read, and they may have the exit code.
    wire.unsent.erase(0, tunnel_->write(wire.unsent).value_or(wire.unsent.size()));
  }
  if (!reads) return false;
  std::string received;
  const Outcome outcome = tunnel_->read(received);
  if (const Result<void> fed = wire.feed(received, on_bytes); !fed.ok())
    return make_error(ErrorCode::kUnavailable,
                      "the server has sent an invalid stream: " + fed.error().message);
  if (outcome == Outcome::kEnd || wire.server_has_closed())
    return make_error(ErrorCode::kUnavailable, "lost connection to pod");
  return outcome == Outcome::kSome;
}

pollfd PodLink::awaited(bool reads) const {
  const auto events = static_cast<short>((reads ? POLLIN : 0) | (wire.unsent.empty() ? 0 : POLLOUT));
  return {events == 0 ? -1 : tunnel_->fd(), events, 0};
}

}  // namespace coxswain::cli::streams
