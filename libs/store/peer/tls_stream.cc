#include "libs/store/peer/tls_stream.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <mutex>
#include <utility>
#include <fcntl.h>

#include "libs/common/base/file_stamp.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/tls/context.h"

namespace coxswain::store {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::int64_t kSilenceMs = 10'000;           // the silence timeout of incoming connections
constexpr auto kLookAgain = std::chrono::seconds(1);  // The interval between checks for renewed certificates.

// The socket does not block; every wait is a poll with a deadline, so that shut() and time-outs take effect.
class Stream : public TlsStream {
 public:
  Stream(SSL_CTX* context, Descriptor socket, std::int64_t timeout_ms, std::int64_t silence_ms)
      : socket_(std::move(socket)), ssl_(SSL_new(context)), timeout_ms_(timeout_ms) {
    const int on = 1;
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    set_silence(silence_ms);
    if (ssl_ != nullptr) SSL_set_fd(ssl_, socket_.get());
  }
  ~Stream() override { SSL_free(ssl_); }

  Result<void> accept_handshake() override { return handshake(true); }

  Result<void> handshake(bool server) {
    if (ssl_ == nullptr) return make_error(ErrorCode::kInternal, "no memory for a connection");
    server ? SSL_set_accept_state(ssl_) : SSL_set_connect_state(ssl_);
    if (const Result<void> done = until(timeout_ms_, [&] { return SSL_do_handshake(ssl_); }); !done.ok()) {
      const long refused = SSL_get_verify_result(ssl_);
      if (refused == X509_V_OK) return done;
      const bool time = refused == X509_V_ERR_CERT_NOT_YET_VALID || refused == X509_V_ERR_CERT_HAS_EXPIRED;
      return make_error(ErrorCode::kPermissionDenied,
                        std::string("its certificate is refused: ") + X509_verify_cert_error_string(refused) +
                            (time ? "; check the clocks of both machines" : ""));
    }
    X509* certificate = SSL_get0_peer_certificate(ssl_);
    if (certificate == nullptr || SSL_get_verify_result(ssl_) != X509_V_OK)
      return make_error(ErrorCode::kPermissionDenied, "it has no certificate of this cluster");
    const std::vector<std::string> common = tls::subject_names(certificate, NID_commonName);
    if (common.size() == 1) common_name_ = common.front();
    organizations_ = tls::subject_names(certificate, NID_organizationName);
    SSL_set_read_ahead(ssl_, 1);  // a message then takes one system call instead of two
    return {};
  }

  Result<void> write(std::string_view bytes) override {
    while (!bytes.empty()) {
      std::size_t taken = 0;
      COX_RETURN_IF_ERROR(
          until(timeout_ms_, [&] { return SSL_write_ex(ssl_, bytes.data(), bytes.size(), &taken); }));
      bytes.remove_prefix(taken);
    }
    return {};
  }

  Result<std::string> read(std::size_t size, std::int64_t timeout_ms) override {
    std::string out;
    out.reserve(std::min<std::size_t>(size, 1u << 20));
    char buffer[16 * 1024];
    while (out.size() < size) {
      std::size_t taken = 0;
      const std::size_t most = std::min(sizeof buffer, size - out.size());
      COX_RETURN_IF_ERROR(until(timeout_ms, [&] { return SSL_read_ex(ssl_, buffer, most, &taken); }));
      out.append(buffer, taken);
    }
    return out;
  }

  bool alive() const override {
    pollfd state{socket_.get(), POLLRDHUP, 0};
    return ::poll(&state, 1, 0) == 0;
  }

  bool heard() override {
    char buffer[256];
    std::size_t taken = 0;
    bool any = false;
    ERR_clear_error();
    while (!shut_ && SSL_read_ex(ssl_, buffer, sizeof buffer, &taken) == 1) any = true;
    return any;
  }

  // An idle connection is probed, too, every second.
  void set_silence(std::int64_t ms) override {
    const int on = 1, second = 1, most_ms = static_cast<int>(ms);
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_USER_TIMEOUT, &most_ms, sizeof most_ms);
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_KEEPIDLE, &second, sizeof second);
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_KEEPINTVL, &second, sizeof second);
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  }

  void shut() override {
    shut_ = true;
    ::shutdown(socket_.get(), SHUT_RDWR);
  }
  const std::string& common_name() const override { return common_name_; }
  const std::vector<std::string>& organizations() const override { return organizations_; }

 private:
  template <typename Step>
  Result<void> until(std::int64_t timeout_ms, Step step) {
    const auto deadline = Clock::now() + std::chrono::milliseconds(timeout_ms);
    for (;;) {
      if (shut_) return make_error(ErrorCode::kUnavailable, "the connection was closed");
      ERR_clear_error();
      const int done = step();
      if (done == 1) return {};
      const int why = SSL_get_error(ssl_, done);
      if (why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE)
        return make_error(ErrorCode::kUnavailable, tls::openssl_error("the connection broke"));
      const auto left =
          std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
      if (timeout_ms > 0 && left <= 0)
        return make_error(ErrorCode::kDeadlineExceeded, "the other side does not answer");
      pollfd waiter{socket_.get(), static_cast<short>(why == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT), 0};
      ::poll(&waiter, 1, timeout_ms > 0 ? static_cast<int>(left) + 1 : -1);
    }
  }

  const Descriptor socket_;
  SSL* const ssl_;
  const std::int64_t timeout_ms_;
  std::atomic<bool> shut_{false};
  std::string common_name_;
  std::vector<std::string> organizations_;
};

Result<Descriptor> connect_to(const addrinfo& address, std::int64_t timeout_ms) {
  Descriptor socket(::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const auto failed = [](int code) { return make_error(ErrorCode::kUnavailable, std::strerror(code)); };
  if (socket.get() < 0) return failed(errno);
  if (::connect(socket.get(), address.ai_addr, address.ai_addrlen) == 0) return socket;
  if (errno != EINPROGRESS) return failed(errno);
  pollfd waiter{socket.get(), POLLOUT, 0};
  if (::poll(&waiter, 1, static_cast<int>(timeout_ms)) <= 0) return failed(ETIMEDOUT);
  int code = 0;
  socklen_t size = sizeof code;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &code, &size);
  if (code != 0) return failed(code);
  return socket;
}

Result<tls::Context> load_context(const PeerTls& files) {
  COX_ASSIGN_OR_RETURN(tls::Context context, tls::make_context(tls::Role::kMember));
  COX_RETURN_IF_ERROR(tls::trust(context.get(), files.ca_path));
  COX_RETURN_IF_ERROR(tls::use_certificate(context.get(), files.certificate_path, files.key_path));
  return context;
}

class Peers : public TlsPeers {
 public:
  explicit Peers(PeerTls files)
      : files_(std::move(files)), stamp_(stamp()), look_again_(Clock::now() + kLookAgain) {}

  Result<void> load() {
    COX_ASSIGN_OR_RETURN(context_, load_context(files_));
    return {};
  }

  Result<std::unique_ptr<TlsStream>> connect(const std::string& host, std::uint16_t port,
                                             std::int64_t timeout_ms, std::int64_t silence_ms) override {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const int code = ::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found);
    if (code != 0) return make_error(ErrorCode::kUnavailable, host + ": " + ::gai_strerror(code));
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, &::freeaddrinfo);
    Result<Descriptor> socket = make_error(ErrorCode::kUnavailable, host + " has no address");
    for (const addrinfo* at = found; at != nullptr && !socket.ok(); at = at->ai_next)
      socket = connect_to(*at, std::min(timeout_ms, silence_ms));
    if (!socket.ok()) return std::move(socket).error();
    auto stream = std::make_unique<Stream>(context().get(), *std::move(socket), timeout_ms, silence_ms);
    COX_RETURN_IF_ERROR(stream->handshake(false));
    return std::unique_ptr<TlsStream>(std::move(stream));
  }

  std::unique_ptr<TlsStream> incoming(int fd, std::int64_t timeout_ms) override {
    ::fcntl(fd, F_SETFL, ::fcntl(fd, F_GETFL) | O_NONBLOCK);
    return std::make_unique<Stream>(context().get(), Descriptor(fd), timeout_ms, kSilenceMs);
  }

 private:
  std::string stamp() const {
    return stamp_of_files({files_.ca_path, files_.certificate_path, files_.key_path});
  }

  // Renewed certificates are used from the next connection on. If the files do not match, for example while
  // they are being written, they are read again later.
  tls::Context context() {
    const std::lock_guard lock(mutex_);
    const auto now = Clock::now();
    if (now < look_again_) return context_;
    look_again_ = now + kLookAgain;
    std::string found = stamp();
    if (found == stamp_) return context_;
    Result<tls::Context> fresh = load_context(files_);
    if (!fresh.ok()) return context_;
    stamp_ = std::move(found);
    context_ = *std::move(fresh);
    return context_;
  }

  const PeerTls files_;
  std::mutex mutex_;
  tls::Context context_;  // mutex_ guards this and the following fields
  std::string stamp_;     // identifies the file versions behind context_
  Clock::time_point look_again_;
};

}  // namespace

Result<std::unique_ptr<TlsPeers>> load_peer_tls(const PeerTls& files) {
  auto peers = std::make_unique<Peers>(files);
  COX_RETURN_IF_ERROR(peers->load());
  return std::unique_ptr<TlsPeers>(std::move(peers));
}

}  // namespace coxswain::store
