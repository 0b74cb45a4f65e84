// The sockets of one Session: the client socket, with or without TLS, and the backend socket.
#pragma once

#include <cstdint>
#include <memory>

#include "libs/common/files/descriptor.h"
#include "libs/common/tls/context.h"
#include "services/ingress/session.h"

struct ssl_st;  // SSL

namespace coxswain::ingress {

// Creates a TLS context that chooses the certificate by the requested server name (SNI).
Result<tls::Context> make_tls_context();

class Connection {
 public:
  // Registers its sockets with `epoll` under `id`, edge-triggered. `context` is used when client.tls is set.
  Connection(Descriptor socket, const Client& client, ssl_ctx_st* context, int epoll, std::uint64_t id,
             std::int64_t now_ms);
  ~Connection();

  enum class State {
    kWaits,  // the connection waits for a socket event
    kBusy,   // the connection yields to other connections, but work remains
    kClosed,
  };
  State work(const Table& table, std::int64_t now_ms);
  const std::string& address() const { return address_; }  // the client's address
  bool is_reading_hello() const;  // the client has announced a ClientHello, but has not sent all of it
  bool is_late(std::int64_t now_ms) const;
  void time_out(std::int64_t now_ms);  // call work() next

  bool choose_certificate(const char* host);  // OpenSSL calls it, during work()

 private:
  // Each returns whether it has made progress.
  bool read_client();
  bool write_client();
  bool follow_link(std::int64_t now_ms);
  bool read_backend();
  bool write_backend();
  bool watch(const Descriptor& socket) const;
  bool is_connecting() const { return backend_ && !connected_; }

  const int epoll_;
  const std::uint64_t id_;
  const std::string address_;
  Session session_;
  Descriptor client_, backend_;
  ssl_st* tls_ = nullptr;
  const Table* table_ = nullptr;  // valid only during work()
  std::uint64_t link_ = 0;        // the Session::link() that backend_ belongs to
  bool connected_ = false;
  bool client_ended_ = false, broken_ = false;
  // True while the socket stays open after everything was sent. Closing it with unread bytes would reset the
  // connection, and the client could lose the response.
  bool lingers_ = false;
  std::int64_t moved_ms_, link_ms_ = 0;
};

}  // namespace coxswain::ingress
