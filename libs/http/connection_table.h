// Decides which connection is closed when there are more clients than places. Pure: connections are numbers,
// and the caller closes them. Not thread-safe.
//
// A client that has shown credentials is *known*. All others, including silent ones, are *strangers*. When
// no place is left, a new client displaces a stranger: the longest idle one of the address that has the most
// strangers. So a flood of silent connections displaces itself, and an honest client is a stranger only for
// the few milliseconds of its handshake. A known client loses its place only to a known client whose payer
// has fewer connections. But each rank of known clients is entitled to an eighth of their places: it gets
// them from the payers that have the most, and does not lose them to other ranks.
#pragma once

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
  // These three return the connection that must be closed to make room: 0 is none, and it may be `id` itself.
  ConnectionId arrive(ConnectionId id, const std::string& address);
  // Moves a connection to another payer, who may be a stranger again.
  ConnectionId identify(ConnectionId id, const Payer& payer);
  ConnectionId add(ConnectionId id, const Payer& payer);  // like arrive(), if the payer is already known
  void heard_from(ConnectionId id) { strangers().refresh(id); }  // a stranger has sent a request
  void leave(ConnectionId id);
  std::size_t size() const;

 private:
  ConnectionGroups& strangers() { return groups_[index_of(Rank::kStranger)]; }
  ConnectionGroups* must_make_room(const Payer& payer);

  const std::size_t places_;
  // Lower than places_, to leave room for new clients, which are strangers until their handshake is done.
  const std::size_t known_places_;
  std::array<ConnectionGroups, kRanks> groups_;  // by rank
};

}  // namespace coxswain::http
