#include "libs/http/transport.h"

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <sys/socket.h>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include "libs/common/log/contain.h"
#include "libs/common/tls/context.h"
#include "libs/http/gathered_records.h"
#include "libs/http/shown_ca.h"
#include "libs/http/tls_sessions.h"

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

// Reads the result of a full handshake.
VerifiedClient verified_client(const SSL* ssl) {
  VerifiedClient client{{}, std::time(nullptr)};
  const X509* const certificate = SSL_get0_peer_certificate(ssl);
  if (certificate == nullptr || SSL_get_verify_result(ssl) != X509_V_OK) return client;
  auto* const digest = reinterpret_cast<unsigned char*>(client.digest.data());
  if (X509_digest(certificate, EVP_sha256(), digest, nullptr) != 1) return client;
  const std::vector<std::string> common_names = tls::subject_names(certificate, NID_commonName);
  if (!common_names.empty()) client.identity.common_name = common_names.back();
  client.identity.organizations = tls::subject_names(certificate, NID_organizationName);
  const STACK_OF(X509)* const chain = SSL_get0_verified_chain(ssl);
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    std::tm end{};
    if (ASN1_TIME_to_tm(X509_get0_notAfter(sk_X509_value(chain, i)), &end) == 1)
      client.expires_at = std::min(client.expires_at, ::timegm(&end));
  }
  return client;
}

constexpr unsigned char kSessionContext[] = "coxswain";

// Returns the session whose ticket the finished handshake has sent, if there is one.
std::optional<TlsSession> issued_session(const SSL* ssl, const VerifiedClient& client) {
  const SSL_SESSION* const session = SSL_get0_session(ssl);
  unsigned ticket_size = 0;
  const unsigned char* const ticket = SSL_SESSION_get_id(session, &ticket_size);
  if (SSL_version(ssl) != TLS1_3_VERSION || ticket_size == 0) return std::nullopt;
  std::string secret(SSL_SESSION_get_master_key(session, nullptr, 0), '\0');
  SSL_SESSION_get_master_key(session, reinterpret_cast<unsigned char*>(secret.data()), secret.size());
  return TlsSession{std::string(ticket, ticket + ticket_size), std::move(secret),
                    SSL_CIPHER_get_protocol_id(SSL_get_current_cipher(ssl)), client};
}

// Returns null if OpenSSL fails. The caller owns the result.
SSL_SESSION* to_openssl(SSL* ssl, const TlsSession& session) {
  const unsigned char number[] = {static_cast<unsigned char>(session.cipher >> 8),
                                  static_cast<unsigned char>(session.cipher)};
  const SSL_CIPHER* const cipher = SSL_CIPHER_find(ssl, number);
  const auto* const secret = reinterpret_cast<const unsigned char*>(session.secret.data());
  SSL_SESSION* const out = SSL_SESSION_new();
  if (out != nullptr && cipher != nullptr && SSL_SESSION_set_cipher(out, cipher) == 1 &&
      SSL_SESSION_set_protocol_version(out, TLS1_3_VERSION) == 1 &&
      SSL_SESSION_set1_master_key(out, secret, session.secret.size()) == 1 &&
      SSL_SESSION_set1_id_context(out, kSessionContext, sizeof(kSessionContext)) == 1 &&
      SSL_SESSION_set_timeout(out, TlsSessions::kLifetimeSeconds) == 1)
    return out;
  SSL_SESSION_free(out);
  return nullptr;
}

class TlsTransport final : public Transport {
 public:
  TlsTransport(SSL_CTX* context, std::shared_ptr<TlsSessions> sessions, int fd)
      : ssl_(SSL_new(context)), sessions_(std::move(sessions)) {
    if (ssl_ == nullptr) return;
    SSL_set_fd(ssl_, fd);
    SSL_set_app_data(ssl_, this);
    SSL_set_accept_state(ssl_);
  }
  ~TlsTransport() override {
    gathered_.reset();
    SSL_free(ssl_);
  }
  TlsTransport(const TlsTransport&) = delete;
  TlsTransport& operator=(const TlsTransport&) = delete;

  // OpenSSL calls this for each ticket that a client offers, before the client has proved that it knows the
  // secret. A connection gets at most one session, so it is certain whose session a handshake has resumed.
  static SSL_SESSION* on_ticket(SSL* ssl, const unsigned char* bytes, int size, int* is_shared) {
    *is_shared = 0;
    auto* const self = static_cast<TlsTransport*>(SSL_get_app_data(ssl));
    if (self == nullptr || self->sessions_ == nullptr || SSL_version(ssl) != TLS1_3_VERSION) return nullptr;
    const std::string_view ticket(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
    if (!self->offered_)
      contain("TLS session", [&] { self->offered_ = self->sessions_->find(ticket, std::time(nullptr)); });
    return self->offered_ && self->offered_->ticket == ticket ? to_openssl(ssl, *self->offered_) : nullptr;
  }

  Status handshake() override {
    if (ssl_ == nullptr) return Status::kClosed;
    ERR_clear_error();
    const int done = SSL_do_handshake(ssl_);
    if (done != 1 && ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST) explain_tls();
    if (done == 1 && sessions_ != nullptr) finish_handshake();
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
    if (gathered_) return send_gathered(taken);
    return status_of(SSL_write_ex(ssl_, bytes.data(), bytes.size(), &taken));
  }

  Status write_at_once(std::string_view bytes, std::size_t& taken) override {
    if (gathered_) return write(bytes, taken);
    clear_old_tls_errors();
    taken = 0;
    gathered_ = std::make_unique<GatheredRecords>(ssl_);
    return gathered_->encrypt(bytes) ? send_gathered(taken) : Status::kClosed;
  }

  // SSL_has_pending() also counts a partial record. Then the next read returns nothing, and the socket
  // becomes readable when the rest arrives.
  bool pending() const override { return !needs_socket_ && SSL_has_pending(ssl_) == 1; }

  void close_notify() override {
    ERR_clear_error();
    SSL_shutdown(ssl_);
    ERR_clear_error();
  }

  PeerIdentity peer() const override { return client_.identity; }
  CertificateDigest peer_digest() const override { return client_.digest; }

  bool uses_http2() const override {
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl_, &name, &size);
    return std::string_view(reinterpret_cast<const char*>(name), size) == "h2";
  }

  bool peer_has_expired() const override { return std::time(nullptr) > client_.expires_at; }

  bool has_answered() const override {
    const OSSL_HANDSHAKE_STATE state = SSL_get_state(ssl_);
    return state != TLS_ST_BEFORE && state != TLS_ST_SR_CLNT_HELLO;
  }

  std::uint64_t moved_bytes() const override {
    BIO* const socket = SSL_get_rbio(ssl_);  // OpenSSL also writes to it, sometimes through a buffer
    return BIO_number_read(socket) + BIO_number_written(socket) + given_bytes_;
  }

 private:
  void finish_handshake() {
    const bool is_resumed = offered_ && SSL_session_reused(ssl_) == 1;
    client_ = is_resumed ? offered_->client : verified_client(ssl_);
    if (is_resumed) sessions_->remove(offered_->ticket);
    if (std::optional<TlsSession> next = issued_session(ssl_, client_)) sessions_->add(*std::move(next));
    offered_.reset();
    sessions_.reset();
    // With read-ahead, a request takes one system call instead of two. Unauthenticated clients do not get it:
    // the limit on records without data (tls/peer_limits.h) acts only when OpenSSL reads from the socket.
    if (!client_.identity.common_name.empty()) SSL_set_read_ahead(ssl_, 1);
  }

  Status send_gathered(std::size_t& taken) {
    const GatheredRecords::Sent sent = gathered_->send();
    if (sent == GatheredRecords::Sent::kFailed) return Status::kClosed;
    if (sent == GatheredRecords::Sent::kNotAll) return Status::kWantWrite;
    taken = gathered_->plain_bytes();
    gathered_.reset();
    return Status::kOk;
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
  std::shared_ptr<TlsSessions> sessions_;      // null after the handshake
  std::optional<TlsSession> offered_;          // the session that the client wants to resume
  std::unique_ptr<GatheredRecords> gathered_;  // null unless write_at_once() has met a full socket
  VerifiedClient client_;
  std::uint64_t given_bytes_ = 0;  // bytes returned by read(), often from OpenSSL's read-ahead buffer
  bool needs_socket_ = false;      // the last read() has found no whole record
};

void free_chain(void*, void* chain, CRYPTO_EX_DATA*, int, long, void*) {
  sk_X509_pop_free(static_cast<STACK_OF(X509)*>(chain), X509_free);
}

// The slot of a context for the issuers that a client gets if it asks for the CA. The context owns them,
// because an unfinished handshake keeps only the context alive.
int shown_chain_index() {
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, free_chain);
  return index;
}

Result<void> prepare_shown_chain(SSL_CTX* context, const std::string& ca_path) {
  STACK_OF(X509)* issuers = nullptr;
  SSL_CTX_get0_chain_certs(context, &issuers);
  STACK_OF(X509)* const chain = issuers == nullptr ? sk_X509_new_null() : X509_chain_up_ref(issuers);
  const std::unique_ptr<BIO, decltype(&BIO_free)> file(BIO_new_file(ca_path.c_str(), "r"), BIO_free);
  X509* const ca = file == nullptr ? nullptr : PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr);
  const bool is_added = ca != nullptr && sk_X509_push(chain, ca) > 0;
  if (is_added && SSL_CTX_set_ex_data(context, shown_chain_index(), chain) == 1) return {};
  if (!is_added) X509_free(ca);
  sk_X509_pop_free(chain, X509_free);
  return make_error(ErrorCode::kInvalidArgument,
                    "cannot use the CA certificate " + ca_path + ": " + tls::openssl_error());
}

// A match inside of another protocol's name does no harm, because the CA is not secret.
void show_ca_if_asked(SSL* ssl, std::string_view protocols) {
  if (!protocols.contains(kAsksForCa)) return;
  if (void* const chain = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), shown_chain_index()))
    SSL_set1_chain(ssl, static_cast<STACK_OF(X509)*>(chain));
}

class TlsContextImpl final : public TlsContext {
 public:
  explicit TlsContextImpl(tls::Context context) : context_(std::move(context)) {}
  std::unique_ptr<Transport> accept(int fd) override {
    return std::make_unique<TlsTransport>(context_.get(), sessions_, fd);
  }

 private:
  const tls::Context context_;
  const std::shared_ptr<TlsSessions> sessions_ = std::make_shared<TlsSessions>();
};

// SSL_OP_NO_TICKET stays set. With TLS 1.3, it makes a ticket a random number instead of a sealed session.
void allow_resumption(SSL_CTX* context) {
  SSL_CTX_set_session_id_context(context, kSessionContext, sizeof(kSessionContext));
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_SERVER | SSL_SESS_CACHE_NO_INTERNAL);
  SSL_CTX_sess_set_get_cb(context, &TlsTransport::on_ticket);
  SSL_CTX_set_timeout(context, TlsSessions::kLifetimeSeconds);
  SSL_CTX_set_num_tickets(context, 1);
  SSL_CTX_set_max_early_data(context, 0);  // an eavesdropper could replay early requests
}

template <Protocols kOffered>
int select_protocol(SSL* ssl, const unsigned char** out, unsigned char* out_size, const unsigned char* in,
                    unsigned in_size, void*) {
  show_ca_if_asked(ssl, {reinterpret_cast<const char*>(in), in_size});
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
  allow_resumption(context);
  SSL_CTX_set_alpn_select_cb(context,
                             protocols == Protocols::kHttp1 ? &select_protocol<Protocols::kHttp1>
                                                            : &select_protocol<Protocols::kHttp1AndHttp2>,
                             nullptr);
  COX_RETURN_IF_ERROR(tls::use_certificate(context, config.certificate_pem_path, config.key_pem_path));
  if (!config.shown_ca_pem_path.empty())
    COX_RETURN_IF_ERROR(prepare_shown_chain(context, config.shown_ca_pem_path));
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
