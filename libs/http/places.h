// The connection slots ("places") of one server, across all its threads. Thread-safe; see connection_table.h
// for the rules.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <boost/asio/io_context.hpp>

#include "libs/http/connection_table.h"

namespace coxswain::http {

// The holder of a slot: a connection, or a client that is still in its handshake.
class Guest {
 public:
  virtual ~Guest() = default;
  virtual void close() noexcept = 0;  // call it on the guest's thread
};

class Places {
 public:
  explicit Places(std::size_t places) : table_(places) {}
  // Gives a slot to a client that was just accepted, which may close another connection. Returns 0 if there
  // is no slot.
  ConnectionId arrive(const std::string& address);
  // Attaches or replaces the object of a connection. Returns false if it has lost its slot meanwhile.
  bool settle(ConnectionId id, std::weak_ptr<Guest> guest, boost::asio::io_context& io);
  // Gives an additional slot to a connection, for one of its HTTP/2 streams. Returns 0 if there is none.
  ConnectionId add(const Payer& payer, std::weak_ptr<Guest> guest, boost::asio::io_context& io);
  // Moves the connection to another payer. Returns false if the connection must be closed.
  bool identify(ConnectionId id, const Payer& payer);
  void heard_from(ConnectionId id);  // an unauthenticated client has sent a request
  void leave(ConnectionId id) noexcept;

  // A connection that loses its slot keeps its descriptor until its thread closes it. If that thread is
  // delayed, clients could take the descriptors that are reserved for the rest of the process. So while many
  // connections wait to be closed, arrive() refuses the address that has the most connections. If twice as
  // many wait, there is a backlog, and the caller must stop accepting.
  bool has_backlog() const { return mark_.use_count() > 2 * kManyUnclosed; }

 private:
  static constexpr long kManyUnclosed = 48;
  struct Seat {
    std::weak_ptr<Guest> guest;
    boost::asio::io_context* io = nullptr;
  };
  void close(ConnectionId id);  // caller holds mutex_

  const std::shared_ptr<const void> mark_ = std::make_shared<char>();  // each queued close holds a copy
  std::mutex mutex_;
  // guarded by mutex_
  ConnectionTable table_;
  std::unordered_map<ConnectionId, Seat> seats_;
  ConnectionId last_ = 0;
};

}  // namespace coxswain::http
