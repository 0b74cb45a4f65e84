#include "libs/http/tunnel.h"

#include <curl/curl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/http/answer_reader.h"
#include "libs/http/async_client.h"
#include "libs/http/curl_server.h"

namespace coxswain::http {
namespace {

constexpr std::size_t kReadBytes = 64 * 1024;
constexpr std::size_t kWriteBytes = 64 * 1024;
constexpr std::size_t kMostBodyBytes = 1024 * 1024;  // for a server that declines the upgrade
constexpr std::size_t kMostHeaderBytes = 16 * 1024;  // the limit for one header value
constexpr int kStopCheckMs = 200;

class CurlTunnel final : public Tunnel {
 public:
  explicit CurlTunnel(const ClientOptions& server) : server_(server), handle_(curl_easy_init()) {}
  ~CurlTunnel() override {
    if (loop_ != nullptr) loop_->remove(handle_);
    curl_easy_cleanup(handle_);
  }

  Result<void> connect(std::stop_token stop, bool offers_http2 = false) {
    if (!configure()) return no_memory_for_connection();
    end_when_stopped(handle_, stop);
    if (offers_http2) {
      offer_http2(handle_, speaks_http2_);
      curl_easy_setopt(handle_, CURLOPT_QUICK_EXIT, 1L);  // a cancelled connection does not wait for DNS
    }
    const CURLcode code = curl_easy_perform(handle_);
    curl_easy_setopt(handle_, CURLOPT_NOPROGRESS, 1L);
    if (stop.stop_requested()) return make_error(ErrorCode::kCancelled, "cancelled");
    return conclude(code);
  }

  bool begin(CallLoop& loop, Protocols offered, std::function<void(const Result<void>&)> connected) {
    if (!configure()) return false;
    curl_easy_setopt(handle_, CURLOPT_QUICK_EXIT, 1L);  // the loop must not wait for DNS
    offered == Protocols::kHttp1 ? offer_http1(handle_) : offer_http2(handle_, speaks_http2_);
    loop_ = &loop;
    loop.connect(handle_, [this, connected = std::move(connected)](int code) { connected(conclude(code)); });
    return true;
  }

  int fd() const override { return socket_; }

  Outcome read(std::string& out) override {
    if (!unread_.empty()) {
      out += std::exchange(unread_, {});
      return Outcome::kSome;
    }
    char buffer[kReadBytes];
    std::size_t taken = 0;
    const CURLcode code = curl_easy_recv(handle_, buffer, kReadBytes, &taken);
    if (code == CURLE_OK) out.append(buffer, taken);
    if (code == CURLE_AGAIN) return Outcome::kNothingYet;
    return code == CURLE_OK && taken > 0 ? Outcome::kSome : Outcome::kEnd;
  }

  Result<std::size_t> write(std::string_view bytes) override {
    std::size_t all = 0;
    while (!bytes.empty()) {
      std::size_t taken = 0;
      const CURLcode code =
          curl_easy_send(handle_, bytes.data(), std::min(bytes.size(), kWriteBytes), &taken);
      if (code == CURLE_AGAIN) break;
      if (code != CURLE_OK) return server_.error_of(CURLE_SEND_ERROR, "");
      bytes.remove_prefix(taken);
      all += taken;
    }
    return all;
  }

  std::string failure() const override { return message_; }
  bool speaks_http2() const override { return speaks_http2_; }
  void end_writing() override { ::shutdown(socket_, SHUT_WR); }

  void put_back(std::string bytes) { unread_ = std::move(bytes); }

 private:
  bool configure() {
    if (handle_ == nullptr) return false;
    server_.configure(handle_);
    curl_easy_setopt(handle_, CURLOPT_URL, server_.options.base_url.c_str());
    curl_easy_setopt(handle_, CURLOPT_CONNECT_ONLY, 1L);
    // Older OpenSSL may let a server choose HTTP/2 even if only HTTP/1.1 was offered.
    curl_easy_setopt(handle_, CURLOPT_SSL_ENABLE_ALPN, 0L);
    curl_easy_setopt(handle_, CURLOPT_ERRORBUFFER, message_);
    return true;
  }

  Result<void> conclude(int code) {
    if (code != CURLE_OK) return server_.error_of(code, message_);
    curl_easy_getinfo(handle_, CURLINFO_ACTIVESOCKET, &socket_);
    return {};
  }

  const CurlServer server_;
  CURL* const handle_;
  CallLoop* loop_ = nullptr;
  char message_[CURL_ERROR_SIZE] = {};
  curl_socket_t socket_ = CURL_SOCKET_BAD;
  bool speaks_http2_ = false;
  std::string unread_;
};

struct Deadline {
  const std::int64_t until_ms;
  const std::stop_token stop;

  Result<void> wait_for(int fd, short events) const {
    while (true) {
      if (stop.stop_requested()) return make_error(ErrorCode::kCancelled, "cancelled");
      if (system_clock().now_ms() >= until_ms)
        return make_error(ErrorCode::kDeadlineExceeded, "the server gave no answer in time");
      pollfd wait{fd, events, 0};
      if (::poll(&wait, 1, kStopCheckMs) > 0) return {};
    }
  }
};

// Appends the next bytes. Returns false at the end of the connection.
Result<bool> read_more(Tunnel& tunnel, const Deadline& deadline, std::string& bytes) {
  while (true) {
    const Tunnel::Outcome outcome = tunnel.read(bytes);
    if (outcome != Tunnel::Outcome::kNothingYet) return outcome == Tunnel::Outcome::kSome;
    COX_RETURN_IF_ERROR(deadline.wait_for(tunnel.fd(), POLLIN));
  }
}

Error faulty_answer(const Error& error) {
  return make_error(error.code, "the answer of the server " + error.message);
}

// Leaves the bytes that follow the head in `bytes`.
Result<void> read_head(Tunnel& tunnel, const Deadline& deadline, AnswerReader& reader, std::string& bytes) {
  while (true) {
    COX_ASSIGN_OR_RETURN(const bool has_more, read_more(tunnel, deadline, bytes));
    if (!has_more) return make_error(ErrorCode::kIo, "the server ended the connection without an answer");
    std::string_view rest = bytes;
    const Result<bool> is_complete = reader.take_head(rest);
    if (!is_complete.ok()) return faulty_answer(is_complete.error());
    bytes = std::string(rest);
    if (*is_complete) return {};
  }
}

// `bytes` have already arrived.
Result<void> read_body(Tunnel& tunnel, const Deadline& deadline, AnswerReader& reader, std::string bytes,
                       std::string& body) {
  while (true) {
    const Result<bool> is_complete = reader.take_body(std::exchange(bytes, {}), body);
    if (!is_complete.ok()) return faulty_answer(is_complete.error());
    if (*is_complete) return {};
    if (body.size() > kMostBodyBytes)
      return faulty_answer(make_error(ErrorCode::kResourceExhausted, "is too large"));
    COX_ASSIGN_OR_RETURN(const bool has_more, read_more(tunnel, deadline, bytes));
    if (has_more) continue;
    if (reader.ends_with_connection()) return {};
    return faulty_answer(make_error(ErrorCode::kIo, "is incomplete"));
  }
}

}  // namespace

std::string ascii_target(std::string_view target) {
  constexpr std::string_view kHexDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : target) {
    if (const auto byte = static_cast<unsigned char>(c); byte < 0x80)
      out += c;
    else
      out += {'%', kHexDigits[byte >> 4], kHexDigits[byte & 15]};
  }
  return out;
}

std::string request_text(const ClientRequest& request, const ClientOptions& server) {
  std::string head = request.method + " " + ascii_target(request.target) + " HTTP/1.1\r\n";
  const auto add = [&head](std::string_view name, std::string_view value) {
    head.append(name).append(": ").append(value).append("\r\n");
  };
  const std::size_t scheme = server.base_url.find("://");
  if (find_header(request.headers, "Host").empty())
    add("Host", std::string_view(server.base_url).substr(scheme == std::string::npos ? 0 : scheme + 3));
  if (find_header(request.headers, "User-Agent").empty()) add("User-Agent", server.user_agent);
  for (const auto& [name, value] : request.headers) add(name, value);
  if (!server.bearer_token.empty()) add("Authorization", "Bearer " + server.bearer_token);
  add("Content-Length", std::to_string(request.body.size()));
  std::string text;
  text.reserve(head.size() + 2 + request.body.size());  // a growing string could take twice the body
  text.append(head).append("\r\n").append(request.body);
  return text;
}

Result<TunnelAnswer> open_tunnel(const ClientOptions& server, const ClientRequest& request,
                                 std::stop_token stop) {
  COX_RETURN_IF_ERROR(check_text(request, server.bearer_token));
  auto tunnel = std::make_unique<CurlTunnel>(server);
  COX_RETURN_IF_ERROR(tunnel->connect(stop));
  const Deadline deadline{system_clock().now_ms() + request.timeout_ms, stop};
  std::string unsent = request_text(request, server);
  while (true) {
    COX_ASSIGN_OR_RETURN(const std::size_t taken, tunnel->write(unsent));
    unsent.erase(0, taken);
    if (unsent.empty()) break;
    COX_RETURN_IF_ERROR(deadline.wait_for(tunnel->fd(), POLLOUT));
  }
  std::string bytes;
  AnswerReader reader(request.method);
  COX_RETURN_IF_ERROR(read_head(*tunnel, deadline, reader, bytes));
  TunnelAnswer out{.response = std::move(reader.response())};
  // Callers pass these headers on to their own clients.
  for (const auto& [name, value] : out.response.headers) {
    if (has_control_character(name) || has_control_character(value) || value.size() > kMostHeaderBytes)
      return make_error(ErrorCode::kIo, "a header of the answer is too long, or has a control character");
  }
  if (out.response.status == 101) {
    tunnel->put_back(std::move(bytes));
    out.tunnel = std::move(tunnel);
    return out;
  }
  COX_RETURN_IF_ERROR(read_body(*tunnel, deadline, reader, std::move(bytes), out.response.body));
  std::erase_if(out.response.headers,
                [](const Header& one) { return iequals(one.first, "Transfer-Encoding"); });
  return out;
}

Result<std::unique_ptr<Tunnel>> connect_for_http2(const ClientOptions& server, std::stop_token stop) {
  auto tunnel = std::make_unique<CurlTunnel>(server);
  COX_RETURN_IF_ERROR(tunnel->connect(std::move(stop), /*offers_http2=*/true));
  return std::unique_ptr<Tunnel>(std::move(tunnel));
}

std::unique_ptr<Tunnel> begin_connection(CallLoop& loop, const ClientOptions& server, Protocols offered,
                                         std::function<void(const Result<void>&)> connected) {
  auto tunnel = std::make_unique<CurlTunnel>(server);
  return tunnel->begin(loop, offered, std::move(connected)) ? std::move(tunnel) : nullptr;
}

}  // namespace coxswain::http
