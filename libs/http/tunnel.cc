#include "libs/http/tunnel.h"

#include <curl/curl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/http/answer_body.h"
#include "libs/http/curl_server.h"

namespace coxswain::http {
namespace {

constexpr std::size_t kReadBytes = 64 * 1024;
constexpr std::size_t kWriteBytes = 64 * 1024;
constexpr std::size_t kMostHeadBytes = 64 * 1024;    // including interim answers such as 103
constexpr std::size_t kMostBodyBytes = 1024 * 1024;  // for a server that declines the upgrade
constexpr std::size_t kMostHeaderBytes = 16 * 1024;  // the limit for one header value
constexpr int kStopCheckMs = 200;

class CurlTunnel final : public Tunnel {
 public:
  explicit CurlTunnel(const ClientOptions& server) : server_(server), handle_(curl_easy_init()) {}
  ~CurlTunnel() override { curl_easy_cleanup(handle_); }

  Result<void> connect(std::stop_token stop, bool offers_http2 = false) {
    if (handle_ == nullptr)
      return make_error(ErrorCode::kResourceExhausted, "out of memory for a connection");
    char message[CURL_ERROR_SIZE] = {};
    server_.configure(handle_);
    end_when_stopped(handle_, stop);
    curl_easy_setopt(handle_, CURLOPT_URL, server_.options.base_url.c_str());
    curl_easy_setopt(handle_, CURLOPT_CONNECT_ONLY, 1L);
    // Older OpenSSL may let a server choose HTTP/2 even if only HTTP/1.1 was offered.
    curl_easy_setopt(handle_, CURLOPT_SSL_ENABLE_ALPN, 0L);
    if (offers_http2) {
      offer_http2(handle_);
      curl_easy_setopt(handle_, CURLOPT_QUICK_EXIT, 1L);  // a cancelled connection does not wait for DNS
    }
    curl_easy_setopt(handle_, CURLOPT_ERRORBUFFER, message);
    const CURLcode code = curl_easy_perform(handle_);
    curl_easy_setopt(handle_, CURLOPT_ERRORBUFFER, nullptr);
    curl_easy_setopt(handle_, CURLOPT_NOPROGRESS, 1L);
    if (stop.stop_requested()) return make_error(ErrorCode::kCancelled, "cancelled");
    if (code != CURLE_OK) return server_.error_of(code, message);
    curl_easy_getinfo(handle_, CURLINFO_ACTIVESOCKET, &socket_);
    return {};
  }

  int fd() const override { return socket_; }

  Outcome read(std::string& out) override {
    if (!unread_.empty()) {
      out += std::exchange(unread_, {});
      return Outcome::kSome;
    }
    const std::size_t before = out.size();
    out.resize(before + kReadBytes);
    std::size_t taken = 0;
    const CURLcode code = curl_easy_recv(handle_, out.data() + before, kReadBytes, &taken);
    out.resize(before + (code == CURLE_OK ? taken : 0));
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

  void end_writing() override { ::shutdown(socket_, SHUT_WR); }

  void put_back(std::string bytes) { unread_ = std::move(bytes); }

 private:
  const CurlServer server_;
  CURL* const handle_;
  curl_socket_t socket_ = CURL_SOCKET_BAD;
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

std::string text_of(const ClientRequest& request, const ClientOptions& server) {
  const std::size_t scheme = server.base_url.find("://");
  std::string text = request.method + " " + request.target + " HTTP/1.1\r\n";
  if (find_header(request.headers, "Host").empty())
    text += "Host: " + server.base_url.substr(scheme == std::string::npos ? 0 : scheme + 3) + "\r\n";
  if (find_header(request.headers, "User-Agent").empty()) text += "User-Agent: " + server.user_agent + "\r\n";
  for (const auto& [name, value] : request.headers) text += name + ": " + value + "\r\n";
  if (!server.bearer_token.empty()) text += "Authorization: Bearer " + server.bearer_token + "\r\n";
  return text + "Content-Length: " + std::to_string(request.body.size()) + "\r\n\r\n" + request.body;
}

// "HTTP/1.1 101 Switching Protocols", and a line for each header.
ClientResponse parse_head(std::string_view head) {
  ClientResponse out;
  for (const std::string& line : split(head, '\n')) {
    const std::string_view text = trim(line);
    if (out.status == 0) {
      const std::size_t space = text.find(' ');
      if (space == std::string_view::npos) return out;
      out.status = static_cast<int>(parse_int64(text.substr(space + 1, 3)).value_or(0));
      if (out.status == 0) return out;
    } else if (line.starts_with(' ') ||
               line.starts_with('\t')) {  // a folded line continues the previous header
      if (!out.headers.empty() && !text.empty()) out.headers.back().second.append(" ").append(text);
    } else if (const std::size_t colon = text.find(':'); colon != std::string_view::npos) {
      out.headers.emplace_back(std::string(text.substr(0, colon)), std::string(trim(text.substr(colon + 1))));
    }
  }
  return out;
}

// Appends the next bytes. Returns false at the end of the connection.
Result<bool> read_more(Tunnel& tunnel, const Deadline& deadline, std::string& bytes) {
  while (true) {
    const Tunnel::Outcome outcome = tunnel.read(bytes);
    if (outcome != Tunnel::Outcome::kNothingYet) return outcome == Tunnel::Outcome::kSome;
    COX_RETURN_IF_ERROR(deadline.wait_for(tunnel.fd(), POLLIN));
  }
}

Error large_answer() {
  return make_error(ErrorCode::kResourceExhausted, "the answer of the server is too large");
}

// Skips interim answers. Leaves the bytes that follow the head in `bytes`.
Result<ClientResponse> read_head(Tunnel& tunnel, const Deadline& deadline, std::string& bytes) {
  const Error none = make_error(ErrorCode::kIo, "the server ended the connection without an answer");
  for (std::size_t begin = 0;;) {
    const std::size_t end = bytes.find("\r\n\r\n", begin);
    if (end == std::string::npos) {
      if (bytes.size() > kMostHeadBytes) return large_answer();
      COX_ASSIGN_OR_RETURN(const bool has_more, read_more(tunnel, deadline, bytes));
      if (!has_more) return none;
      continue;
    }
    ClientResponse head = parse_head(std::string_view(bytes).substr(begin, end - begin));
    begin = end + 4;
    if (head.status == 0) return none;
    if (head.status / 100 == 1 && head.status != 101) continue;
    bytes.erase(0, begin);
    return head;
  }
}

// `bytes` have already arrived.
Result<void> read_body(Tunnel& tunnel, const Deadline& deadline, std::string bytes,
                       ClientResponse& response) {
  const Error broken = make_error(ErrorCode::kIo, "the answer of the server is incomplete or malformed");
  AnswerBody body(response.headers);
  if (!body.is_chunked() && !find_header(response.headers, "Transfer-Encoding").empty()) return broken;
  const auto length =
      body.is_chunked() ? std::nullopt : parse_uint64(find_header(response.headers, "Content-Length"));
  std::erase_if(response.headers, [](const Header& one) { return iequals(one.first, "Transfer-Encoding"); });
  while (true) {
    if (!body.take(std::exchange(bytes, {}), response.body)) return broken;
    if (length && response.body.size() > *length) response.body.resize(*length);
    if (body.has_last_chunk() || (length && response.body.size() >= *length)) return {};
    if (response.body.size() > kMostBodyBytes) return large_answer();
    COX_ASSIGN_OR_RETURN(const bool has_more, read_more(tunnel, deadline, bytes));
    if (!has_more) return body.is_chunked() || length ? broken : Result<void>();
  }
}

}  // namespace

Result<TunnelAnswer> open_tunnel(const ClientOptions& server, const ClientRequest& request,
                                 std::stop_token stop) {
  COX_RETURN_IF_ERROR(check_text(request, server.bearer_token));
  auto tunnel = std::make_unique<CurlTunnel>(server);
  COX_RETURN_IF_ERROR(tunnel->connect(stop));
  const Deadline deadline{system_clock().now_ms() + request.timeout_ms, stop};
  std::string unsent = text_of(request, server);
  while (true) {
    COX_ASSIGN_OR_RETURN(const std::size_t taken, tunnel->write(unsent));
    unsent.erase(0, taken);
    if (unsent.empty()) break;
    COX_RETURN_IF_ERROR(deadline.wait_for(tunnel->fd(), POLLOUT));
  }
  std::string bytes;
  TunnelAnswer out;
  COX_ASSIGN_OR_RETURN(out.response, read_head(*tunnel, deadline, bytes));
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
  const bool has_body = request.method != "HEAD" && out.response.status != 204 && out.response.status != 304;
  if (has_body) COX_RETURN_IF_ERROR(read_body(*tunnel, deadline, std::move(bytes), out.response));
  return out;
}

Result<std::unique_ptr<Tunnel>> connect_for_http2(const ClientOptions& server, std::stop_token stop) {
  auto tunnel = std::make_unique<CurlTunnel>(server);
  COX_RETURN_IF_ERROR(tunnel->connect(std::move(stop), /*offers_http2=*/true));
  return std::unique_ptr<Tunnel>(std::move(tunnel));
}

}  // namespace coxswain::http
