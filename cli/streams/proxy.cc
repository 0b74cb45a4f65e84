#include "cli/streams/proxy.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <csignal>
#include <cstdio>

#include "cli/streams/failure.h"
#include "cli/streams/pod_link.h"
#include "libs/common/base/strings.h"
#include "libs/common/threads/stream_threads.h"
#include "libs/http/async_client.h"
#include "libs/http/request_reader.h"
#include "libs/http/status_text.h"

namespace coxswain::cli::streams {
namespace {

constexpr std::size_t kMostProxyClients = 256;  // further clients wait in the queue of the kernel
constexpr http::ReaderLimits kProxyLimits = {.max_body_bytes = 32 * 1024 * 1024};
constexpr std::int64_t kRequestMs = 120'000;  // the time for sending a request, and for silence before it
constexpr int kProxyStopCheckMs = 200;

class ProxyClient {
 public:
  ProxyClient(const Session& session, const ProxyOptions& options, Descriptor socket)
      : session_(session), options_(options), socket_(std::move(socket)) {}
  int fd() const { return socket_.get(); }

  void serve() {
    while (serve_request() && reader_.keep_alive()) reader_.next();
    // Closing a socket with unread bytes would reset it, and the client could lose the answer.
    ::shutdown(fd(), SHUT_WR);
    const std::int64_t until_ms = system_clock().now_ms() + 1'000;
    while (!receive(until_ms).empty()) continue;
    hang_up();
  }

  // Any thread may call it.
  void hang_up() {
    stop_.request_stop();
    ::shutdown(fd(), SHUT_RDWR);
  }

 private:
  // Returns "" at the end of the connection or of the time.
  std::string receive(std::int64_t until_ms) {
    char buffer[64 * 1024];
    for (std::int64_t left_ms; (left_ms = until_ms - system_clock().now_ms()) > 0;) {
      const ssize_t count = ::recv(fd(), buffer, sizeof buffer, 0);
      if (count >= 0) return {buffer, static_cast<std::size_t>(count)};
      if (errno != EAGAIN && errno != EINTR) break;
      pollfd wait{fd(), POLLIN, 0};
      ::poll(&wait, 1, static_cast<int>(left_ms));
    }
    return {};
  }

  bool send(std::string_view bytes) { return write_all(fd(), bytes).ok(); }

  bool send_head(int status, const http::Headers& headers) {
    std::string text = "HTTP/1.1 " + std::to_string(status) + " " + http::reason_phrase(status) + "\r\n";
    for (const auto& [name, value] : headers) text += name + ": " + value + "\r\n";
    return send(text + "\r\n");
  }

  // Sends a whole answer and returns false, because the connection ends: a body may be unread.
  bool conclude(http::Response response) {
    std::string body;
    for (const http::Chunk& chunk : response.body) body += chunk.bytes;
    response.headers.emplace_back("Content-Length", std::to_string(body.size()));
    response.headers.emplace_back("Connection", "close");
    if (send_head(response.status, response.headers) && !is_head_) send(body);
    return false;
  }

  bool conclude_with(const Result<http::ClientResponse>& answer) {
    if (answer.ok())
      return conclude(
          {answer->status, headers_to_pass(answer->headers, false), {http::Chunk::of(answer->body)}});
    return conclude(text_response(answer.error().code == ErrorCode::kPermissionDenied ? 403 : 502,
                                  answer.error().message));
  }

  // Returns true if the connection can take another request.
  bool serve_request() {
    using State = http::RequestReader::State;
    const std::int64_t until_ms = system_clock().now_ms() + kRequestMs;
    for (State state = reader_.step(); state != State::kRequest;) {
      if (state == State::kError)
        return conclude(text_response(reader_.error_status(), reader_.error_message()));
      if (state == State::kNeedMore) {
        const std::string bytes = receive(until_ms);
        if (bytes.empty()) return false;
        state = reader_.feed(bytes);
        continue;
      }
      if (state == State::kContinue) send("HTTP/1.1 100 Continue\r\n\r\n");
      if (state == State::kHead) {
        is_head_ = reader_.head().method == "HEAD";
        if (!plain_path(reader_.head().path))
          return conclude(text_response(400, "the path is malformed, or has . or .. in it"));
        if (std::optional<http::Response> own = options_.check(reader_.head()))
          return conclude(*std::move(own));
      }
      state = reader_.step();
    }
    http::Request from = reader_.take_request();
    const bool upgrades = !http::find_header(from.headers, "Upgrade").empty();
    http::ClientRequest request{from.method, from.path, headers_to_pass(from.headers, upgrades),
                                std::move(from.body)};
    for (std::size_t i = 0; i < from.query.size(); ++i)
      request.target +=
          (i == 0 ? "?" : "&") + url_encode(from.query[i].first) + "=" + url_encode(from.query[i].second);
    return upgrades ? pass_upgrade(std::move(request)) : pass_request(std::move(request));
  }

  bool pass_request(http::ClientRequest request) {
    request.timeout_ms = 0;
    request.streams_errors = true;
    // An empty value keeps curl from adding its own default.
    if (http::find_header(request.headers, "Content-Type").empty())
      request.headers.emplace_back("Content-Type", "");
    bool has_begun = false, is_chunked = false;
    const auto on_head = [&](int status, const http::Headers& all) {
      http::Headers headers = headers_to_pass(all, false);
      const auto length = parse_uint64(http::find_header(all, "Content-Length"));
      if (length && http::find_header(all, "Transfer-Encoding").empty())
        headers.emplace_back("Content-Length", std::to_string(*length));
      else
        is_chunked = !is_head_ && status != 204 && status != 304 && !reader_.http_1_0();
      if (is_chunked) headers.emplace_back("Transfer-Encoding", "chunked");
      has_begun = true;
      send_head(status, headers);
    };
    const auto on_data = [&](std::string_view bytes) {
      if (!is_chunked || bytes.empty()) return send(bytes);
      char size[24];
      std::snprintf(size, sizeof size, "%zx\r\n", bytes.size());
      return send(std::string(size).append(bytes).append("\r\n"));
    };
    const auto answer = session_.api->transport()->stream(request, on_head, on_data, stop_.get_token());
    if (!has_begun) return conclude_with(answer);
    // Without the last chunk, the client sees that the answer is cut off.
    return answer.ok() && (!is_chunked || send("0\r\n\r\n")) && !reader_.http_1_0();
  }

  bool pass_upgrade(http::ClientRequest request) {
    Result<http::TunnelAnswer> opened = open_upgrade(session_, std::move(request), stop_.get_token());
    if (!opened.ok()) return conclude_with(opened.error());
    if (opened->tunnel == nullptr) return conclude_with(opened->response);
    const int server = opened->tunnel->fd(), on = options_.keep_alive_seconds > 0;
    ::setsockopt(server, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
    for (const int option : {TCP_KEEPIDLE, TCP_KEEPINTVL})
      if (on) ::setsockopt(server, IPPROTO_TCP, option, &options_.keep_alive_seconds, sizeof(int));
    if (send_head(101, headers_to_pass(opened->response.headers, true))) pass_bytes(*opened->tunnel);
    return false;
  }

  void pass_bytes(http::Tunnel& server) {
    using Outcome = http::Tunnel::Outcome;
    std::string unsent = reader_.take_buffered();
    while (true) {
      std::string received;
      const Outcome outcome = server.read(received);
      if (!send(received) || outcome == Outcome::kEnd) return;
      if (unsent.empty()) {
        char buffer[64 * 1024];
        const ssize_t count = ::recv(fd(), buffer, sizeof buffer, 0);
        if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR)) return;
        if (count > 0) unsent.assign(buffer, static_cast<std::size_t>(count));
      }
      if (!unsent.empty()) unsent.erase(0, server.write(unsent).value_or(unsent.size()));
      if (outcome == Outcome::kSome) continue;
      const bool is_stuck = !unsent.empty();
      pollfd waits[] = {{server.fd(), static_cast<short>(is_stuck ? POLLIN | POLLOUT : POLLIN), 0},
                        {fd(), static_cast<short>(is_stuck ? 0 : POLLIN), 0}};
      ::poll(waits, 2, -1);
      if (is_stuck && waits[1].revents != 0) return;  // hang_up() was called
    }
  }

  const Session& session_;
  const ProxyOptions& options_;
  const Descriptor socket_;
  http::RequestReader reader_{kProxyLimits};
  std::stop_source stop_;
  bool is_head_ = false;
};

}  // namespace

Result<void> serve_proxy(const Session& session, const Listening& listening, const ProxyOptions& options,
                         std::stop_token stop) {
  if (!options.check) return refusal("a proxy needs a check of its requests");
  std::signal(SIGPIPE, SIG_IGN);
  StreamThreads threads;
  std::vector<std::shared_ptr<ProxyClient>> clients;
  while (!stop.stop_requested()) {
    // The thread of a client may wait for a silent watch, so this thread notices when the client leaves.
    std::vector<pollfd> waits;
    for (const auto& client : clients) waits.push_back({client->fd(), POLLRDHUP, 0});
    const bool has_room = threads.running() < kMostProxyClients;
    waits.push_back({has_room ? listening.socket.get() : -1, POLLIN, 0});
    if (::poll(waits.data(), waits.size(), stop.stop_possible() || !has_room ? kProxyStopCheckMs : -1) <= 0)
      continue;
    for (std::size_t i = 0; i < clients.size(); ++i)
      if (waits[i].revents != 0) std::exchange(clients[i], nullptr)->hang_up();
    std::erase(clients, nullptr);
    Descriptor socket = waits.back().revents != 0 ? accept_client(listening) : Descriptor();
    if (!socket) continue;
    const auto client = std::make_shared<ProxyClient>(session, options, std::move(socket));
    clients.push_back(client);
    threads.run([client] { client->serve(); }, [client] { client->hang_up(); });
  }
  return {};
}

}  // namespace coxswain::cli::streams
