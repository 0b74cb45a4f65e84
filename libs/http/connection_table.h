// Decides which connection is closed when there are more clients than connection slots. Pure: connections are
// numbers, and the caller closes them. Not thread-safe.
//
// A client that has not authenticated, including a silent one, has Rank::kStranger. When no slot is free, a
// new client evicts an unauthenticated connection: the longest idle one of the address that has the most. So
// a flood of silent connections evicts its own connections, and a legitimate client is at risk only for the
// few milliseconds of its handshake.
//
// An authenticated ("known") client loses its slot only to another authenticated client whose payer (payer.h)
// has fewer connections. As an exception, each authenticated rank is guaranteed an eighth of the slots for
// authenticated clients. It takes them from the payers with the most connections, and does not lose them to
// other ranks.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>

#include "libs/http/payer.h"

namespace coxswain::http {

using ConnectionId = std::uint64_t;  // starts at 1; 0: none

// Connections, grouped by their owner: an address or a payer.
class ConnectionGroups {
 public:
  void add(ConnectionId id, const std::string& owner);
  void remove(ConnectionId id);   // ignores an unknown id
  void refresh(ConnectionId id);  // the client has just sent something
  std::size_t size() const { return members_.size(); }
  std::size_t count(const std::string& owner) const;
  // Returns the longest idle connection of the owner that has the most connections, or 0 if there are no
  // connections.
  ConnectionId first_to_go() const;
  std::size_t largest() const;  // the highest connection count of any owner

 private:
  struct Line {
    std::list<std::pair<std::uint64_t, ConnectionId>> connections;  // (last activity, connection)
  };
  struct Member {
    std::string owner;
    std::list<std::pair<std::uint64_t, ConnectionId>>::iterator at;
  };
  void rank(const std::string& owner, const Line& line);
  void unrank(const std::string& owner, const Line& line);

  std::uint64_t now_ = 0;  // a logical clock
  std::unordered_map<ConnectionId, Member> members_;
  std::map<std::string, Line> lines_;
  // Sorted by (number of connections, longest idle time, owner). The last owner loses a connection first.
  std::set<std::tuple<std::size_t, std::uint64_t, std::string>> ranks_;
};

class ConnectionTable {
 public:
  explicit ConnectionTable(std::size_t places);
  // These three functions return the connection to close in order to free a slot, or 0 for none. The result
  // may be `id` itself.
  ConnectionId arrive(ConnectionId id, const std::string& address);
  // Moves a connection to another payer, which may be unauthenticated.
  ConnectionId identify(ConnectionId id, const Payer& payer);
  ConnectionId add(ConnectionId id, const Payer& payer);  // like arrive(), if the payer is already known
  // Whether the table is full, and this address has the most unauthenticated connections.
  bool would_evict_its_own(const std::string& address) {
    return size() >= places_ && strangers().count(address) >= std::max<std::size_t>(strangers().largest(), 1);
  }
  void heard_from(ConnectionId id) { strangers().refresh(id); }  // records an unauthenticated request
  void leave(ConnectionId id);
  std::size_t size() const;

 private:
  ConnectionGroups& strangers() { return groups_[index_of(Rank::kStranger)]; }
  ConnectionGroups* must_make_room(const Payer& payer);

  const std::size_t places_;
  // Lower than places_, to leave slots for new clients, which are unauthenticated until their handshake is
  // done.
  const std::size_t known_places_;
  std::array<ConnectionGroups, kRanks> groups_;  // by rank
};

}  // namespace coxswain::http
