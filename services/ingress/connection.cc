#include "services/ingress/connection.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <cerrno>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/http/unread_limit.h"
#include "services/ingress/certificate.h"

namespace coxswain::ingress {
namespace {

constexpr int kRoundsInTurn = 8;
constexpr std::int64_t kConnectMs = 3'000, kLingerMs = 5'000;

// Clients get a larger receive buffer than backends, because their round-trip time can be much longer.
constexpr int kClientUnreadBytes = 384 * 1024, kBackendUnreadBytes = 128 * 1024;

int on_server_name(SSL* tls, int*, void*) {
  const char* host = SSL_get_servername(tls, TLSEXT_NAMETYPE_host_name);
  auto* connection = static_cast<Connection*>(SSL_get_app_data(tls));
  return connection->choose_certificate(host == nullptr ? "" : host) ? SSL_TLSEXT_ERR_OK
                                                                     : SSL_TLSEXT_ERR_ALERT_FATAL;
}

// Makes the result of SSL_read or SSL_write look like that of recv or send.
ssize_t as_system_call(SSL* tls, int result) {
  if (result > 0) return result;
  const int error = SSL_get_error(tls, result);
  ERR_clear_error();
  errno = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? EAGAIN : EPROTO;
  return error == SSL_ERROR_ZERO_RETURN ? 0 : -1;
}

}  // namespace

Result<tls::Context> make_tls_context() {
  COX_ASSIGN_OR_RETURN(tls::Context context, tls::make_context(tls::Role::kServer));
  SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_tlsext_servername_callback(context.get(), on_server_name);
  return context;
}

Connection::Connection(Descriptor socket, const Client& client, SSL_CTX* context, int epoll, std::uint64_t id,
                       std::int64_t now_ms)
    : epoll_(epoll),
      id_(id),
      address_(client.address),
      session_(client, id * 0x9e3779b97f4a7c15u),
      client_(std::move(socket)),
      moved_ms_(now_ms) {
  http::limit_unread_bytes(client_.get(), kClientUnreadBytes);
  broken_ = !watch(client_);
  if (!client.tls) return;
  tls_ = SSL_new(context);
  if (tls_ == nullptr || SSL_set_fd(tls_, client_.get()) != 1 || SSL_set_app_data(tls_, this) != 1)
    broken_ = true;
  else
    SSL_set_accept_state(tls_);
}

Connection::~Connection() { SSL_free(tls_); }

bool Connection::is_reading_hello() const {
  return tls_ != nullptr && SSL_get_state(tls_) == TLS_ST_SR_CLNT_HELLO;
}

bool Connection::watch(const Descriptor& socket) const {
  // Without a limit, the kernel would keep megabytes for a receiver that does not read.
  const int yes = 1, most_unsent = 64 * 1024;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &most_unsent, sizeof most_unsent);
  epoll_event event{EPOLLIN | EPOLLOUT | EPOLLET, {.u64 = id_}};
  return ::epoll_ctl(epoll_, EPOLL_CTL_ADD, socket.get(), &event) == 0;
}

bool Connection::choose_certificate(const char* host) {
  const Site* site = table_->site_with_certificate(to_lower(host));
  if (site == nullptr) return false;
  session_.certified_ns = site->ns;
  return show_certificate(*site->certificate, tls_);
}

Connection::State Connection::work(const Table& table, std::int64_t now_ms) {
  table_ = &table;
  for (int round = 0; round < kRoundsInTurn && !broken_; ++round) {
    const std::uint64_t head = session_.awaited_head();
    session_.advance(table);  // the writes may have freed buffer space
    bool moved = read_client();
    moved |= read_backend();
    session_.advance(table);
    moved |= follow_link(now_ms);
    moved |= write_backend();
    moved |= write_client();
    if (moved && !lingers_ && (head == 0 || head != session_.awaited_head())) moved_ms_ = now_ms;
    if (session_.finished() && session_.to_client.empty() && !std::exchange(lingers_, true)) {
      if (tls_ != nullptr && !broken_ && SSL_is_init_finished(tls_) == 1) SSL_shutdown(tls_);
      ERR_clear_error();
      ::shutdown(client_.get(), SHUT_WR);
    }
    if (broken_ || (lingers_ && client_ended_)) return State::kClosed;
    if (moved) continue;
    for (std::string* buffer :
         {&session_.from_client, &session_.to_client, &session_.from_backend, &session_.to_backend}) {
      if (buffer->empty()) buffer->shrink_to_fit();
    }
    return State::kWaits;
  }
  return broken_ ? State::kClosed : State::kBusy;
}

bool Connection::is_late(std::int64_t now_ms) const {
  if (is_connecting()) return now_ms - link_ms_ >= kConnectMs;
  return now_ms - moved_ms_ >= (lingers_ ? kLingerMs : session_.patience_ms());
}

void Connection::time_out(std::int64_t now_ms) {
  moved_ms_ = now_ms;
  if (lingers_)
    broken_ = true;
  else if (is_connecting())
    session_.backend_unreachable();
  else
    session_.time_out();
}

bool Connection::read_client() {
  if (!session_.wants_client_bytes()) return false;
  char bytes[kBufferBytes];
  const ssize_t count = tls_ != nullptr ? as_system_call(tls_, SSL_read(tls_, bytes, sizeof bytes))
                                        : ::recv(client_.get(), bytes, sizeof bytes, 0);
  if (count < 0) {
    broken_ = errno != EAGAIN;
    return false;
  }
  session_.from_client.append(bytes, static_cast<std::size_t>(count));
  client_ended_ = count == 0;
  if (client_ended_) session_.client_ended();
  return true;
}

bool Connection::write_client() {
  std::string& bytes = session_.to_client;
  if (bytes.empty() || broken_) return false;
  const ssize_t count =
      tls_ != nullptr ? as_system_call(tls_, SSL_write(tls_, bytes.data(), static_cast<int>(bytes.size())))
                      : ::send(client_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (count <= 0) {
    broken_ = count == 0 || errno != EAGAIN;
    return false;
  }
  bytes.erase(0, static_cast<std::size_t>(count));
  return true;
}

bool Connection::follow_link(std::int64_t now_ms) {
  if (link_ == session_.link()) return false;
  link_ = session_.link();
  link_ms_ = now_ms;
  connected_ = false;
  backend_ = Descriptor(link_ == 0 ? -1 : ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (link_ == 0) return true;
  // A closed connection would keep its port in TIME_WAIT for a minute, and 500 requests a second would take
  // all ports towards an endpoint. With this option, the port is free as soon as the backend has received all
  // bytes and the FIN.
  const int never = -1;
  ::setsockopt(backend_.get(), IPPROTO_TCP, TCP_LINGER2, &never, sizeof never);
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_addr.s_addr = htonl(session_.endpoint().address);
  place.sin_port = htons(session_.endpoint().port);
  http::limit_unread_bytes(backend_.get(), kBackendUnreadBytes);
  const bool begun =
      backend_ && (::connect(backend_.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place) == 0 ||
                   errno == EINPROGRESS);
  if (!begun || !watch(backend_)) session_.backend_unreachable();
  return true;
}

bool Connection::read_backend() {
  if (!connected_ || link_ != session_.link() || !session_.wants_backend_bytes()) return false;
  char bytes[kBufferBytes];
  const ssize_t count = ::recv(backend_.get(), bytes, sizeof bytes, 0);
  if (count < 0 && errno == EAGAIN) return false;
  if (count > 0)
    session_.from_backend.append(bytes, static_cast<std::size_t>(count));
  else
    session_.backend_ended(count == 0);
  return true;
}

// The first successful write shows that the socket is connected.
bool Connection::write_backend() {
  std::string& bytes = session_.to_backend;
  if (bytes.empty() || link_ != session_.link()) return false;
  const ssize_t count = ::send(backend_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (count < 0 && errno == EAGAIN) return false;
  if (count >= 0) {
    connected_ = true;
    bytes.erase(0, static_cast<std::size_t>(count));
  } else if (connected_) {
    bytes.clear();  // the backend may have answered without reading everything
  } else {
    session_.backend_unreachable();
  }
  return true;
}

}  // namespace coxswain::ingress
