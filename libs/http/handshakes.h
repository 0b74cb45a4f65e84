// The TLS handshakes of new clients, on a thread of their own. They are the most expensive work that a client
// can ask for before it is authenticated, so the threads that serve requests do none of it.
//
// Client addresses are served round-robin. A TLS object takes up to 60 KiB, so a client gets one only after
// it has sent data, and at most kMostBegun clients have one. A further client waits, or displaces a slow
// handshake of the address that has the most handshakes. A handshake gets extra time before a client of the
// same address may displace it, because a machine that begins a thousand handshakes at once needs seconds to
// finish them.
//
// But an attacker can share its address with other clients: pods reach other machines with their node's
// address. So when the queue of an address stalls, its handshakes lose that extra time, and its newest
// clients are served first.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "libs/http/address_turns.h"
#include "libs/http/connection.h"
#include "libs/http/connection_table.h"
#include "libs/http/io_thread.h"
#include "libs/http/transport.h"

namespace coxswain::http {

class Handshakes {
 public:
  using Socket = boost::asio::ip::tcp::socket;
  // Receives a client whose handshake is complete. Runs on the handshake thread.
  using Welcome = std::function<void(Socket, std::unique_ptr<Transport>, Connection::Client)>;
  static constexpr std::size_t kMostBegun = 500;
  static constexpr std::int64_t kPatienceMs = 500;  // a slower handshake may be displaced by another client
  // Replaces kPatienceMs if only clients from the same address are waiting.
  static constexpr std::int64_t kPatienceAmongOwnMs = 5'000;
  // A queue has stalled if its oldest client has waited this long. Daemons give up connecting after 5 s.
  static constexpr std::int64_t kStalledMs = 3'000;

  Handshakes(Shared& shared, TlsContext& tls, Welcome welcome);
  boost::asio::io_context& io() { return io_; }
  void start();
  void stop();                                         // ends all handshakes
  void add(Socket socket, Connection::Client client);  // handshake thread only

 private:
  class Newcomer;
  using NewcomerPtr = std::shared_ptr<Newcomer>;

  void wait(const NewcomerPtr& newcomer, Socket::wait_type what);
  void serve_soon();
  void serve();
  void step(const NewcomerPtr& newcomer);
  void shake_hands(const NewcomerPtr& newcomer);
  bool make_room();
  bool next_queue_has_stalled() const;
  void forget(ConnectionId id);
  void sweep();

  Shared& shared_;
  TlsContext& tls_;
  const Welcome welcome_;
  boost::asio::io_context io_{1};
  std::unordered_map<ConnectionId, NewcomerPtr> newcomers_;
  ConnectionGroups begun_;               // clients that have a TLS object
  AddressTurns<NewcomerPtr> going_on_;   // clients with new input and a TLS object
  AddressTurns<NewcomerPtr> beginning_;  // clients with new input and no TLS object yet
  bool serving_ = false;                 // serve() is queued
  IoThread thread_;
};

}  // namespace coxswain::http
