#include "libs/grpc/call.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "libs/common/base/clock.h"
#include "libs/common/base/host_port.h"

namespace coxswain::grpc {
namespace {

constexpr std::int64_t kRetryMs = 100;
constexpr std::int64_t kLookMs = 100;  // how long a stop request may go unnoticed

class Caller {
 public:
  Caller(const CallRequest& request, const std::stop_token& stop)
      : request_(request), stop_(stop), deadline_ms_(system_clock().now_ms() + request.timeout_ms) {}
  ~Caller() { hang_up(); }
  Caller(const Caller&) = delete;
  Caller& operator=(const Caller&) = delete;

  CallAnswer run() {
    CallAnswer out;
    const bool is_local = !request_.unix_socket.empty();
    while (!over()) {
      out.end = {kGrpcUnavailable, "the connection broke", false, true};
      if (!(is_local ? connect_locally() : connect())) {
        out.end.message = std::strerror(errno);
        if (is_local && errno != EAGAIN) return out;  // EAGAIN: the listen backlog is full
      } else if (talk(&out)) {
        return out;
      }
      hang_up();
      if (out.connected && !over()) return out;
      wait(-1, 0, kRetryMs);
    }
    out.end = {kGrpcDeadlineExceeded, "context deadline exceeded", false, false};
    return out;
  }

 private:
  std::int64_t left_ms() const { return deadline_ms_ - system_clock().now_ms(); }
  bool over() const { return stop_.stop_requested() || left_ms() <= 0; }

  // Returns false if the time is up.
  bool wait(int fd, short events, std::int64_t most_ms) {
    for (const std::int64_t end = system_clock().now_ms() + most_ms; !over();) {
      const std::int64_t left = end - system_clock().now_ms();
      if (left <= 0) return false;
      pollfd waiter{fd, events, 0};
      if (::poll(&waiter, 1, static_cast<int>(std::min({left, left_ms(), kLookMs}))) > 0) return true;
    }
    return false;
  }

  bool connect_locally() {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (request_.unix_socket.size() >= sizeof address.sun_path) {
      errno = ENAMETOOLONG;
      return false;
    }
    request_.unix_socket.copy(address.sun_path, request_.unix_socket.size());
    fd_ = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    return fd_ >= 0 && ::connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  }

  bool connect() {
    sockaddr_in6 six{};
    sockaddr_in four{};
    four.sin_family = AF_INET;
    six.sin6_family = AF_INET6;
    four.sin_port = six.sin6_port = htons(static_cast<std::uint16_t>(request_.port));
    const bool is_four = ::inet_pton(AF_INET, request_.address.c_str(), &four.sin_addr) == 1;
    if (!is_four && ::inet_pton(AF_INET6, request_.address.c_str(), &six.sin6_addr) != 1) {
      errno = EINVAL;
      return false;
    }
    fd_ = ::socket(is_four ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd_ < 0) return false;
    const auto* address = is_four ? reinterpret_cast<sockaddr*>(&four) : reinterpret_cast<sockaddr*>(&six);
    if (::connect(fd_, address, is_four ? sizeof four : sizeof six) == 0) return true;
    if (errno != EINPROGRESS) return false;
    int code = ETIMEDOUT;
    socklen_t size = sizeof code;
    if (wait(fd_, POLLOUT, request_.timeout_ms)) ::getsockopt(fd_, SOL_SOCKET, SO_ERROR, &code, &size);
    errno = code;
    return code == 0;
  }

  // Returns true if the call has ended, with or without success, and false if the connection broke.
  bool talk(CallAnswer* out) {
    GrpcOptions options;
    options.authority =
        !request_.unix_socket.empty() ? "localhost" : join_host_port(request_.address, request_.port);
    options.user_agent = request_.user_agent;
    options.max_message_bytes = request_.max_message_bytes;
    options.headers = {
        {"grpc-timeout", std::to_string(std::clamp<std::int64_t>(left_ms(), 1, 99'999'999)) + "m"}};
    options.headers.insert(options.headers.end(), request_.headers.begin(), request_.headers.end());
    const auto session = open_grpc_session(options);
    if (!session->call(request_.path, request_.message, false).ok()) return false;
    char buffer[16 * 1024];
    // A pod could answer its probe with endless frames that have no effect.
    constexpr std::size_t kFramingBytes = 256 << 10;
    for (std::size_t received = 0; !over() && received / 2 <= request_.max_message_bytes + kFramingBytes;) {
      if (!send_all(*session)) return false;
      if (!wait(fd_, POLLIN, request_.timeout_ms)) return false;
      const ssize_t n = ::recv(fd_, buffer, sizeof buffer, 0);
      if (n < 0 && (errno == EAGAIN || errno == EINTR)) continue;
      if (n <= 0) return false;
      received += static_cast<std::size_t>(n);
      const auto events = session->receive({buffer, static_cast<std::size_t>(n)});
      if (!events.ok()) {
        out->end.message = events.error().message;
        return false;
      }
      out->connected = true;
      for (const GrpcEvent& event : *events) {
        if (event.type == GrpcEvent::Type::kMessage) out->message = event.message;
        if (event.type != GrpcEvent::Type::kClosed) continue;
        out->end = event.end;
        return true;
      }
    }
    return false;
  }

  bool send_all(GrpcSession& session) {
    for (std::string_view bytes = session.output(); !bytes.empty(); bytes = session.output()) {
      while (!bytes.empty()) {
        const ssize_t n = ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (n < 0 && errno != EAGAIN && errno != EINTR) return false;
        if (n < 0 && !wait(fd_, POLLOUT, request_.timeout_ms)) return false;
        if (n > 0) bytes.remove_prefix(static_cast<std::size_t>(n));
      }
    }
    return true;
  }

  void hang_up() {
    if (fd_ < 0) return;
    const linger hard{1, 0};  // no TIME_WAIT for each call
    ::setsockopt(fd_, SOL_SOCKET, SO_LINGER, &hard, sizeof hard);
    ::close(fd_);
    fd_ = -1;
  }

  const CallRequest& request_;
  const std::stop_token& stop_;
  const std::int64_t deadline_ms_;
  int fd_ = -1;
};

}  // namespace

CallAnswer call_once(const CallRequest& request, std::stop_token stop) { return Caller(request, stop).run(); }

}  // namespace coxswain::grpc
