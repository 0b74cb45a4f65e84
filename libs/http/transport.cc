#include "libs/http/transport.h"

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <limits>
#include <sys/socket.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "libs/common/tls/context.h"

namespace coxswain::http {
namespace {

class PlainTransport final : public Transport {
 public:
  explicit PlainTransport(int fd) : fd_(fd) {}
  Status handshake() override { return Status::kOk; }

  Status read(char* buffer, std::size_t size, std::size_t& taken) override {
    const ssize_t n = recv(fd_, buffer, size, 0);
    taken = n > 0 ? static_cast<std::size_t>(n) : 0;
    moved_bytes_ += taken;
    if (n >= 0) return n > 0 ? Status::kOk : Status::kEnd;
    return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR ? Status::kWantRead : Status::kClosed;
  }

  Status write(std::string_view bytes, std::size_t& taken) override {
    const ssize_t n = send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    taken = n > 0 ? static_cast<std::size_t>(n) : 0;
    moved_bytes_ += taken;
    if (n >= 0) return Status::kOk;
    return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR ? Status::kWantWrite : Status::kClosed;
  }

  bool pending() const override { return false; }
  void close_notify() override {}
  PeerIdentity peer() const override { return {}; }
  bool has_answered() const override { return true; }
  std::uint64_t moved_bytes() const override { return moved_bytes_; }

 private:
  int fd_;
  std::uint64_t moved_bytes_ = 0;
};

// OpenSSL would attribute an earlier error of this thread to the next call. The error queue is nearly always
// empty, and checking it is cheaper than clearing it.
void clear_old_tls_errors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

class TlsTransport final : public Transport {
 public:
  TlsTransport(SSL_CTX* context, int fd) : ssl_(SSL_new(context)) {
    if (ssl_ == nullptr) return;
    SSL_set_fd(ssl_, fd);
    SSL_set_accept_state(ssl_);
  }
  ~TlsTransport() override { SSL_free(ssl_); }
  TlsTransport(const TlsTransport&) = delete;
  TlsTransport& operator=(const TlsTransport&) = delete;

  Status handshake() override {
    if (ssl_ == nullptr) return Status::kClosed;
    ERR_clear_error();
    const int done = SSL_do_handshake(ssl_);
    if (done != 1 && ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST) explain_tls();
    // With read-ahead, a request takes one system call instead of two. Unauthenticated clients do not get it:
    // the limit on records without data (tls/peer_limits.h) acts only when OpenSSL reads from the socket.
    if (done == 1 && verified_certificate() != nullptr) {
      SSL_set_read_ahead(ssl_, 1);
      note_expiry();
    }
    return status_of(done);
  }

  Status read(char* buffer, std::size_t size, std::size_t& taken) override {
    clear_old_tls_errors();
    taken = 0;
    const Status status = status_of(SSL_read_ex(ssl_, buffer, size, &taken));
    given_bytes_ += taken;
    needs_socket_ = status == Status::kWantRead;
    return status;
  }

  Status write(std::string_view bytes, std::size_t& taken) override {
    clear_old_tls_errors();
    taken = 0;
    return status_of(SSL_write_ex(ssl_, bytes.data(), bytes.size(), &taken));
  }

  // SSL_has_pending() also counts a partial record. Then the next read returns nothing, and the socket
  // becomes readable when the rest arrives.
  bool pending() const override { return !needs_socket_ && SSL_has_pending(ssl_) == 1; }

  void close_notify() override {
    ERR_clear_error();
    SSL_shutdown(ssl_);
    ERR_clear_error();
  }

  PeerIdentity peer() const override {
    PeerIdentity identity;
    const X509* const certificate = verified_certificate();
    if (certificate == nullptr) return identity;
    const std::vector<std::string> common_names = tls::subject_names(certificate, NID_commonName);
    if (!common_names.empty()) identity.common_name = common_names.back();
    identity.organizations = tls::subject_names(certificate, NID_organizationName);
    return identity;
  }

  bool uses_http2() const override {
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl_, &name, &size);
    return std::string_view(reinterpret_cast<const char*>(name), size) == "h2";
  }

  bool peer_has_expired() const override { return std::time(nullptr) > expires_; }

  bool has_answered() const override {
    const OSSL_HANDSHAKE_STATE state = SSL_get_state(ssl_);
    return state != TLS_ST_BEFORE && state != TLS_ST_SR_CLNT_HELLO;
  }

  std::uint64_t moved_bytes() const override {
    BIO* const socket = SSL_get_rbio(ssl_);  // OpenSSL also writes to it, sometimes through a buffer
    return BIO_number_read(socket) + BIO_number_written(socket) + given_bytes_;
  }

 private:
  const X509* verified_certificate() const {
    return SSL_get_verify_result(ssl_) == X509_V_OK ? SSL_get0_peer_certificate(ssl_) : nullptr;
  }

  void note_expiry() {
    const STACK_OF(X509)* const chain = SSL_get0_verified_chain(ssl_);
    for (int i = 0; i < sk_X509_num(chain); ++i) {
      std::tm end{};
      if (ASN1_TIME_to_tm(X509_get0_notAfter(sk_X509_value(chain, i)), &end) == 1)
        expires_ = std::min(expires_, ::timegm(&end));
    }
  }

  Status status_of(int result) const {
    if (result == 1) return Status::kOk;
    switch (SSL_get_error(ssl_, result)) {
      case SSL_ERROR_WANT_READ:
        return Status::kWantRead;
      case SSL_ERROR_WANT_WRITE:
        return Status::kWantWrite;
      case SSL_ERROR_ZERO_RETURN:
        return Status::kEnd;
      default:
        return Status::kClosed;
    }
  }

  // The client speaks plain HTTP. It gets an answer that says so, and then the connection ends. What the
  // client has sent is read first: closing a socket with unread bytes would discard the answer.
  void explain_tls() {
    static constexpr std::string_view kAnswer =
        "HTTP/1.0 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
        "Client sent an HTTP request to an HTTPS server.\n";
    const int fd = SSL_get_fd(ssl_);
    char unread[4096];
    for (int i = 0; i < 16 && recv(fd, unread, sizeof unread, MSG_DONTWAIT) > 0; ++i) {
    }
    if (send(fd, kAnswer.data(), kAnswer.size(), MSG_NOSIGNAL | MSG_DONTWAIT) > 0) shutdown(fd, SHUT_WR);
  }

  SSL* ssl_;
  std::uint64_t given_bytes_ = 0;  // bytes returned by read(), often from OpenSSL's read-ahead buffer
  std::time_t expires_ = std::numeric_limits<std::time_t>::max();  // when the client's certificate expires
  bool needs_socket_ = false;  // the last read() has found no whole record
};

class TlsContextImpl final : public TlsContext {
 public:
  explicit TlsContextImpl(tls::Context context) : context_(std::move(context)) {}
  std::unique_ptr<Transport> accept(int fd) override {
    return std::make_unique<TlsTransport>(context_.get(), fd);
  }

 private:
  const tls::Context context_;
};

template <Protocols kOffered>
int select_protocol(SSL*, const unsigned char** out, unsigned char* out_size, const unsigned char* in,
                    unsigned in_size, void*) {
  constexpr std::string_view kList = kOffered == Protocols::kHttp1 ? "\x08http/1.1" : "\x02h2\x08http/1.1";
  const int found =
      SSL_select_next_proto(const_cast<unsigned char**>(out), out_size,
                            reinterpret_cast<const unsigned char*>(kList.data()), kList.size(), in, in_size);
  return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

}  // namespace

std::unique_ptr<Transport> plain_transport(int fd) { return std::make_unique<PlainTransport>(fd); }

Result<std::shared_ptr<TlsContext>> make_tls_context(const TlsConfig& config, Protocols protocols) {
  COX_ASSIGN_OR_RETURN(tls::Context owner, tls::make_context(tls::Role::kServer));
  SSL_CTX* const context = owner.get();
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);  // saves memory on idle connections
  static constexpr unsigned char kSessionContext[] = "coxswain";
  SSL_CTX_set_session_id_context(context, kSessionContext, sizeof(kSessionContext) - 1);
  SSL_CTX_set_alpn_select_cb(context,
                             protocols == Protocols::kHttp1 ? &select_protocol<Protocols::kHttp1>
                                                            : &select_protocol<Protocols::kHttp1AndHttp2>,
                             nullptr);
  COX_RETURN_IF_ERROR(tls::use_certificate(context, config.certificate_pem_path, config.key_pem_path));
  if (!config.client_ca_pem_path.empty()) {
    COX_RETURN_IF_ERROR(tls::trust(context, config.client_ca_pem_path));
    SSL_CTX_set_client_CA_list(context, SSL_load_client_CA_file(config.client_ca_pem_path.c_str()));
    SSL_CTX_set_verify(
        context, SSL_VERIFY_PEER | (config.require_client_certificate ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0),
        nullptr);
  }
  return std::shared_ptr<TlsContext>(std::make_shared<TlsContextImpl>(std::move(owner)));
}

}  // namespace coxswain::http
