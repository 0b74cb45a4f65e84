#include "libs/http/direct_connection.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <optional>
#include <system_error>

#include "libs/common/base/check.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/tls/context.h"
#include "libs/http/curl_server.h"
#include "libs/http/proxy.h"

namespace coxswain::http {
namespace {

template <auto kFree>
struct FreeWith {
  void operator()(auto* object) const { kFree(object); }
};
template <class T, auto kFree>
using Owned = std::unique_ptr<T, FreeWith<kFree>>;

struct Address {
  std::string ip;
  union {
    sockaddr any;
    sockaddr_in v4;
    sockaddr_in6 v6 = {};
  };
};

// Reads "https://192.0.2.1:6443" or "https://[::1]:6443". The port may be missing.
std::optional<Address> address_of(std::string_view url) {
  constexpr std::string_view kScheme = "https://";
  if (!url.starts_with(kScheme)) return std::nullopt;
  url.remove_prefix(kScheme.size());
  const std::size_t colon = url.ends_with(']') ? url.npos : url.rfind(':');
  const std::uint64_t port = colon == url.npos ? 443 : parse_uint64(url.substr(colon + 1)).value_or(0);
  const std::string_view host = url.substr(0, colon);
  if (port == 0 || port > UINT16_MAX) return std::nullopt;
  const bool is_v6 = host.starts_with('[') && host.ends_with(']');
  Address address{.ip = std::string(is_v6 ? host.substr(1, host.size() - 2) : host)};
  if (is_v6) {
    address.v6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
    if (::inet_pton(AF_INET6, address.ip.c_str(), &address.v6.sin6_addr) != 1) return std::nullopt;
  } else {
    address.v4 = {.sin_family = AF_INET, .sin_port = htons(port)};
    if (::inet_pton(AF_INET, address.ip.c_str(), &address.v4.sin_addr) != 1) return std::nullopt;
  }
  return address;
}

Result<Descriptor> connect_socket(const ClientOptions& server, const Address& address,
                                  std::int64_t until_ms) {
  // `coxctl doctor` recognises these words, which are those of libcurl.
  const auto unreachable = [&](int code) {
    return make_error(ErrorCode::kUnavailable,
                      "cannot reach " + server.base_url +
                          ": Couldn't connect to server: " + std::system_category().message(code));
  };
  Descriptor socket(::socket(address.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket) return unreachable(errno);
  const auto set = [&](int level, int name, int value) {
    ::setsockopt(socket.get(), level, name, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, kKeepAliveIdleSeconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, kKeepAliveIntervalSeconds);
  if (::connect(socket.get(), &address.any, sizeof address.v6) != 0 && errno != EINPROGRESS)
    return unreachable(errno);
  COX_RETURN_IF_ERROR(wait_for_server(server, socket.get(), POLLOUT, until_ms));
  int code = 0;
  socklen_t size = sizeof code;
  if (::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &code, &size) != 0) code = errno;
  if (code != 0) return unreachable(code);
  return socket;
}

// Without this, OpenSSL would ask on the terminal for the password of an encrypted key.
int no_password(char*, int, int, void*) { return -1; }

Owned<BIO, BIO_free> reader_of(const std::string& pem) {
  return Owned<BIO, BIO_free>(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
}

// Returns false if `pem` has no certificate or is damaged, or if `take` returns false.
template <class Take>
bool take_certificates(const std::string& pem, Take take) {
  const auto reader = reader_of(pem);
  for (int count = 0; reader != nullptr; ++count) {
    const Owned<X509, X509_free> certificate(
        PEM_read_bio_X509_AUX(reader.get(), nullptr, no_password, nullptr));
    if (certificate == nullptr)
      return count > 0 && ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
    if (!take(certificate.get(), count)) break;
  }
  return false;
}

bool use_credentials(SSL_CTX* context, const ClientOptions& server) {
  if (server.certificate_pem.empty()) return true;
  const auto show = [context](X509* certificate, int index) {
    return (index == 0 ? SSL_CTX_use_certificate(context, certificate)
                       : SSL_CTX_add1_chain_cert(context, certificate)) == 1;
  };
  const auto reader = reader_of(server.key_pem);
  if (reader == nullptr || !take_certificates(server.certificate_pem, show)) return false;
  const Owned<EVP_PKEY, EVP_PKEY_free> key(
      PEM_read_bio_PrivateKey(reader.get(), nullptr, no_password, nullptr));
  return key != nullptr && SSL_CTX_use_PrivateKey(context, key.get()) == 1 &&
         SSL_CTX_check_private_key(context) == 1;
}

// Returns null if OpenSSL fails. As with libcurl, only the given CAs are trusted, and they need not be roots.
Owned<SSL, SSL_free> make_session(const ClientOptions& server, const Address& address) {
  constexpr unsigned char kProtocols[] = "\x08http/1.1";
  const Result<tls::Context> made = tls::make_context(tls::Role::kClient);
  if (!made.ok()) return nullptr;
  SSL_CTX* const context = made->get();
  const auto trust = [context](X509* ca, int) {
    return X509_STORE_add_cert(SSL_CTX_get_cert_store(context), ca) == 1;
  };
  X509_VERIFY_PARAM* const rules = SSL_CTX_get0_param(context);
  SSL_CTX_set_post_handshake_auth(context, 1);
  // Many servers close without a TLS alert. The length or the chunks of an answer show if it was cut; an
  // answer without either counts as complete.
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  const bool is_ready = take_certificates(server.ca_pem, trust) && use_credentials(context, server) &&
                        X509_VERIFY_PARAM_set_flags(rules, X509_V_FLAG_PARTIAL_CHAIN) == 1 &&
                        X509_VERIFY_PARAM_set1_ip_asc(rules, address.ip.c_str()) == 1 &&
                        SSL_CTX_set_alpn_protos(context, kProtocols, sizeof kProtocols - 1) == 0;
  return Owned<SSL, SSL_free>(is_ready ? SSL_new(context) : nullptr);
}

// OpenSSL's own way to write raises SIGPIPE, which must still end a program whose output is closed.
int send_without_signal(BIO* bio, const char* bytes, int size) {
  BIO_clear_retry_flags(bio);
  const int fd = static_cast<const Descriptor*>(BIO_get_data(bio))->get();
  const int sent = static_cast<int>(::send(fd, bytes, size, MSG_NOSIGNAL));
  if (BIO_sock_should_retry(sent)) BIO_set_retry_write(bio);
  return sent;
}

const BIO_METHOD* socket_without_signal() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "socket without SIGPIPE");
    COX_CHECK(made != nullptr);
    BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) { return long{command == BIO_CTRL_FLUSH}; });
    BIO_meth_set_write(made, send_without_signal);
    return made;
  }();
  return method;
}

class DirectConnection final : public Tunnel {
 public:
  DirectConnection(Descriptor socket, Owned<SSL, SSL_free> ssl)
      : socket_(std::move(socket)), ssl_(std::move(ssl)) {}
  ~DirectConnection() override {
    if (SSL_is_init_finished(ssl_.get()) == 1 && !has_ended_) SSL_shutdown(ssl_.get());
    ERR_clear_error();
  }

  // Returns false if TLS fails.
  Result<bool> shake_hands(const ClientOptions& server, std::int64_t until_ms) {
    BIO* const writer = BIO_new(socket_without_signal());
    if (writer == nullptr) return false;
    BIO_set_data(writer, &socket_);
    BIO_set_init(writer, 1);
    SSL_set0_wbio(ssl_.get(), writer);
    SSL_set0_rbio(ssl_.get(), BIO_new_socket(fd(), BIO_NOCLOSE));
    while (true) {
      ERR_clear_error();
      const int result = SSL_connect(ssl_.get());
      if (result == 1) return true;
      if (!must_wait(result)) return false;
      COX_RETURN_IF_ERROR(
          wait_for_server(server, fd(), SSL_want_write(ssl_.get()) ? POLLOUT : POLLIN, until_ms));
    }
  }

  int fd() const override { return socket_.get(); }

  Outcome read(std::string& out) override {
    char record[SSL3_RT_MAX_PLAIN_LENGTH];
    ERR_clear_error();
    const int size = SSL_read(ssl_.get(), record, sizeof record);
    if (size <= 0) return must_wait(size) ? Outcome::kNothingYet : Outcome::kEnd;
    out.append(record, static_cast<std::size_t>(size));
    return Outcome::kSome;
  }

  Result<std::size_t> write(std::string_view bytes) override {
    std::size_t all = 0;
    for (std::size_t taken = 0; all < bytes.size(); all += taken) {
      ERR_clear_error();
      if (SSL_write_ex(ssl_.get(), bytes.data() + all, bytes.size() - all, &taken) == 1) continue;
      if (must_wait(0)) break;
      return make_error(ErrorCode::kIo, failure_);
    }
    return all;
  }

  std::string failure() const override { return failure_; }
  void end_writing() override {}

 private:
  // `result` is that of an OpenSSL function that has not succeeded.
  bool must_wait(int result) {
    const int system_code = errno, code = SSL_get_error(ssl_.get(), result);
    if (code == SSL_ERROR_WANT_READ || code == SSL_ERROR_WANT_WRITE) return true;
    has_ended_ = true;
    if (code == SSL_ERROR_SSL) failure_ = tls::openssl_error();
    if (code == SSL_ERROR_SYSCALL) failure_ = std::system_category().message(system_code);
    return false;
  }

  Descriptor socket_;
  const Owned<SSL, SSL_free> ssl_;
  bool has_ended_ = false;
  std::string failure_;
};

}  // namespace

bool can_connect_directly(const ClientOptions& server) {
  // This lists what is supported, so that an option that is added later goes to libcurl.
  const ClientOptions supported{.base_url = server.base_url,
                                .ca_pem = server.ca_pem,
                                .certificate_pem = server.certificate_pem,
                                .key_pem = server.key_pem,
                                .bearer_token = server.bearer_token,
                                .user_agent = server.user_agent,
                                .connect_timeout_ms = server.connect_timeout_ms};
  return server == supported && !server.ca_pem.empty() && server.connect_timeout_ms > 0 &&
         address_of(server.base_url) && !has_proxy(server.base_url) &&
         std::getenv("SSLKEYLOGFILE") == nullptr;
}

Result<std::unique_ptr<Tunnel>> connect_directly(const ClientOptions& server, std::int64_t until_ms) {
  const std::optional<Address> address = address_of(server.base_url);
  COX_CHECK(address.has_value());
  Owned<SSL, SSL_free> ssl = make_session(server, *address);
  ERR_clear_error();
  if (ssl == nullptr) return std::unique_ptr<Tunnel>();
  COX_ASSIGN_OR_RETURN(Descriptor socket, connect_socket(server, *address, until_ms));
  auto connection = std::make_unique<DirectConnection>(std::move(socket), std::move(ssl));
  COX_ASSIGN_OR_RETURN(const bool is_trusted, connection->shake_hands(server, until_ms));
  return std::unique_ptr<Tunnel>(is_trusted ? std::move(connection) : nullptr);
}

Error too_late(const ClientOptions& server) {
  return make_error(ErrorCode::kDeadlineExceeded, "no answer from " + server.base_url + " in time");
}

Result<void> wait_for_server(const ClientOptions& server, int fd, short events, std::int64_t until_ms) {
  while (true) {
    const std::int64_t left_ms = until_ms - system_clock().now_ms();
    if (left_ms <= 0) return too_late(server);
    pollfd wait{fd, events, 0};
    if (::poll(&wait, 1, static_cast<int>(std::min<std::int64_t>(left_ms, 60'000))) > 0) return {};
  }
}

}  // namespace coxswain::http
