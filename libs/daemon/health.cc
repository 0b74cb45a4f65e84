#include "libs/daemon/health.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <optional>
#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/common/metrics/metrics.h"
#include "libs/daemon/kept_descriptors.h"
#include "libs/daemon/systemd.h"
#include "libs/http/server.h"

namespace coxswain {
namespace {

constexpr std::int64_t kRetryMs = 5'000;
constexpr std::string_view kUnix = "unix:";

std::pair<int, std::string> answer(const Daemon& daemon, std::string_view path) {
  int status = 200;
  if (path == "/healthz" || path == "/livez" || path == "/readyz") {
    std::string text = daemon.health(&status);
    return {status, std::move(text)};
  }
  if (path == "/metrics") return {200, daemon.metrics()};
  return {404, "this port serves only /healthz and /metrics\n"};
}

// All local users and all pods with hostNetwork reach a port.
std::pair<int, std::string> answer_at_port(const Daemon& daemon, const http::Request& request,
                                           const std::string& token) {
  if (request.path != "/metrics") return answer(daemon, request.path);
  if (token.empty())
    return {403, "read /metrics at the unix socket of this daemon, or start it with --metrics-token-file\n"};
  if (!constant_time_equal(http::find_header(request.headers, "Authorization"), "Bearer " + token))
    return {401, "send the token of --metrics-token-file in the header \"Authorization: Bearer TOKEN\"\n"};
  return answer(daemon, request.path);
}

std::optional<std::uint64_t> port_of_place(std::string_view place) {
  const std::size_t colon = place.rfind(':');
  return colon == std::string::npos ? std::nullopt : parse_uint64(place.substr(colon + 1));
}

Result<std::shared_ptr<void>> serve_port(Daemon& daemon, const std::string& address,
                                         const std::string& token) {
  const auto port = port_of_place(address);
  if (!port || *port > 65535)
    return make_error(ErrorCode::kInvalidArgument,
                      "'" + address + "' is neither ADDRESS:PORT nor unix:PATH for --healthz-bind-address");
  http::ServerOptions options;
  options.address = address.substr(0, address.rfind(':'));
  options.port = static_cast<std::uint16_t>(*port);
  options.tls_enabled = false;
  options.io_threads = 1;
  options.max_connections = 100;
  options.max_body_bytes = 1024;  // no endpoint reads a body
  COX_ASSIGN_OR_RETURN(auto server,
                       http::serve(options, [&daemon, token](std::shared_ptr<http::Exchange> exchange) {
                         auto [status, text] = answer_at_port(daemon, exchange->request(), token);
                         http::Response response;
                         response.status = status;
                         response.headers.emplace_back("Content-Type", std::string(metrics::kContentType));
                         response.body.push_back(http::Chunk::of(std::move(text)));
                         exchange->respond(std::move(response));
                       }));
  return std::shared_ptr<void>(std::move(server));
}

// Serves requests one at a time. Only the daemon's user and root can connect, so a time-out is enough
// protection.
class HealthSocket {
 public:
  HealthSocket(const Daemon& daemon, int listener)
      : listener_(listener), thread_([this, &daemon](std::stop_token stop) { serve(daemon, stop); }) {}
  ~HealthSocket() {
    thread_.request_stop();
    ::shutdown(listener_, SHUT_RDWR);  // unblocks accept()
    thread_.join();
    ::close(listener_);
  }

 private:
  void serve(const Daemon& daemon, std::stop_token stop) const {
    while (!stop.stop_requested()) {
      const int client = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
      if (client < 0) {  // the process may be out of descriptors
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
        continue;
      }
      const timeval patience{2, 0};
      ::setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
      ::setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
      exchange(daemon, client);
      ::close(client);
    }
  }

  static void exchange(const Daemon& daemon, int client) {
    char request[4096];
    const ssize_t size = ::recv(client, request, sizeof(request), 0);
    if (size <= 0) return;
    const auto words = split(std::string_view(request, static_cast<std::size_t>(size)), ' ');  // GET PATH ...
    const auto [status, text] = answer(daemon, words.size() > 1 ? words[1] : "");
    const std::string out =
        "HTTP/1.1 " + std::to_string(status) + " \r\nContent-Type: " + std::string(metrics::kContentType) +
        "\r\nConnection: close\r\nContent-Length: " + std::to_string(text.size()) + "\r\n\r\n" + text;
    for (std::size_t sent = 0; sent < out.size();) {
      const ssize_t n = ::send(client, out.data() + sent, out.size() - sent, MSG_NOSIGNAL);
      if (n <= 0) return;
      sent += static_cast<std::size_t>(n);
    }
  }

  int listener_;
  std::jthread thread_;
};

Result<Descriptor> bind_socket(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.empty() || path.size() >= sizeof(address.sun_path))
    return make_error(ErrorCode::kInvalidArgument, "the socket path '" + path + "' must have 1 to " +
                                                       std::to_string(sizeof(address.sun_path) - 1) +
                                                       " characters");
  std::memcpy(address.sun_path, path.data(), path.size());
  const int listener = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  ::unlink(path.c_str());  // removes the socket of an earlier process
  // The socket file inherits the mode that is set before bind(), so other users can never open it.
  if (listener < 0 || ::fchmod(listener, 0600) != 0 ||
      ::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0 ||
      ::listen(listener, 16) != 0) {
    const std::string why = std::strerror(errno);
    if (listener >= 0) ::close(listener);
    return make_error(ErrorCode::kUnavailable, "cannot listen on " + path + ": " + why);
  }
  return Descriptor(listener);
}

Result<std::shared_ptr<void>> serve_place(Daemon& daemon, const std::string& place,
                                          const std::string& token) {
  if (!place.starts_with(kUnix)) return serve_port(daemon, place, token);
  COX_ASSIGN_OR_RETURN(Descriptor listener, bind_socket(place.substr(kUnix.size())));
  return std::shared_ptr<void>(std::make_shared<HealthSocket>(daemon, listener.release()));
}

}  // namespace

HealthSockets bind_health_sockets(const std::string& places) {
  HealthSockets out;
  const std::map<std::string, int> kept = kept_descriptors();
  for (const std::string& place : split(places, ',')) {
    if (!place.starts_with(kUnix) || out.contains(place)) continue;
    if (kept.contains(place)) {
      out[place] = Descriptor(kept.at(place));
    } else if (auto listener = bind_socket(place.substr(kUnix.size())); listener.ok()) {
      out[place] = *std::move(listener);
    }
  }
  return out;
}

Result<std::string> read_metrics_token(const std::string& path) {
  constexpr const char* kKeptName = "metrics-token";
  constexpr std::size_t kLeastBytes = 16, kMostBytes = 256;
  if (path.empty()) return std::string();
  const std::map<std::string, int> kept = kept_descriptors();
  Descriptor file(kept.contains(kKeptName) ? kept.at(kKeptName)
                                           : ::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  char text[kMostBytes + 2];
  const ssize_t size = file ? ::pread(file.get(), text, sizeof(text), 0) : -1;
  if (size < 0)
    return make_error(ErrorCode::kIo,
                      "--metrics-token-file: cannot read " + path + ": " + std::strerror(errno));
  std::string token(trim(std::string_view(text, static_cast<std::size_t>(size))));
  if (token.size() < kLeastBytes || token.size() > kMostBytes || token.contains('\n'))
    return make_error(
        ErrorCode::kInvalidArgument,
        "--metrics-token-file: " + path +
            " must have one line of 16 to 256 characters; create it with `openssl rand -hex 32`");
  keep_across_restart(kKeptName, file);
  file.release();
  return token;
}

bool has_privileged_port(const std::string& places) {
  for (const std::string& place : split(places, ',')) {
    if (const std::uint64_t port = port_of_place(place).value_or(0); port > 0 && port < 1024) return true;
  }
  return false;
}

Result<std::unique_ptr<HealthServer>> HealthServer::start(Daemon& daemon, const std::string& places,
                                                          HealthSockets bound, Alive alive,
                                                          std::string metrics_token) {
  std::unique_ptr<HealthServer> out(new HealthServer(daemon, std::move(metrics_token)));
  for (auto& [place, listener] : bound)
    out->serving_.push_back(std::make_shared<HealthSocket>(daemon, listener.release()));
  for (const std::string& place : split(places, ',')) {
    if (place.empty() || bound.contains(place)) continue;
    auto served = serve_place(daemon, place, out->metrics_token_);
    if (served.ok()) {
      out->serving_.push_back(*std::move(served));
    } else if (served.error().code == ErrorCode::kInvalidArgument) {
      return served.error();
    } else {
      log_warning("health and metrics are not served; trying again",
                  {{"place", place}, {"error", served.error().message}});
      out->missing_.push_back(place);
    }
  }
  if (!out->missing_.empty())
    out->retry_ = std::jthread([server = out.get()](std::stop_token stop) { server->try_again(stop); });
  out->watchdog_ = notify_systemd([&daemon, alive] {
    return answer(daemon, "/healthz").first == 200 || alive == Alive::kWhileAnswering;
  });
  return out;
}

void HealthServer::try_again(std::stop_token stop) {
  while (!missing_.empty() && sleep_for_ms(kRetryMs, stop)) {
    std::erase_if(missing_, [this](const std::string& place) {
      auto served = serve_place(daemon_, place, metrics_token_);
      if (!served.ok()) return false;
      log_info("health and metrics are served now", {{"place", place}});
      serving_.push_back(*std::move(served));
      return true;
    });
  }
}

}  // namespace coxswain
