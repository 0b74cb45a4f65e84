#include "libs/http/connection_table.h"

#include <algorithm>

namespace coxswain::http {

void ConnectionGroups::rank(const std::string& owner, const Line& line) {
  if (!line.connections.empty())
    ranks_.emplace(line.connections.size(), ~line.connections.front().first, owner);
}

void ConnectionGroups::unrank(const std::string& owner, const Line& line) {
  if (!line.connections.empty())
    ranks_.erase({line.connections.size(), ~line.connections.front().first, owner});
}

void ConnectionGroups::add(ConnectionId id, const std::string& owner) {
  Line& line = lines_[owner];
  unrank(owner, line);
  line.connections.emplace_back(++now_, id);
  members_[id] = {owner, std::prev(line.connections.end())};
  rank(owner, line);
}

void ConnectionGroups::remove(ConnectionId id) {
  const auto member = members_.find(id);
  if (member == members_.end()) return;
  const auto line = lines_.find(member->second.owner);
  unrank(line->first, line->second);
  line->second.connections.erase(member->second.at);
  rank(line->first, line->second);
  if (line->second.connections.empty()) lines_.erase(line);
  members_.erase(member);
}

void ConnectionGroups::refresh(ConnectionId id) {
  const auto member = members_.find(id);
  if (member == members_.end()) return;
  const std::string owner = member->second.owner;
  remove(id);
  add(id, owner);
}

std::size_t ConnectionGroups::count(const std::string& owner) const {
  const auto line = lines_.find(owner);
  return line == lines_.end() ? 0 : line->second.connections.size();
}

ConnectionId ConnectionGroups::first_to_go() const {
  if (ranks_.empty()) return 0;
  return lines_.at(std::get<2>(*ranks_.rbegin())).connections.front().second;
}

std::size_t ConnectionGroups::largest() const { return ranks_.empty() ? 0 : std::get<0>(*ranks_.rbegin()); }

ConnectionTable::ConnectionTable(std::size_t places)
    : places_(std::max<std::size_t>(places, 1)),
      known_places_(places_ - std::min(places_ - 1, std::max<std::size_t>(places_ / 16, 1))) {}

std::size_t ConnectionTable::size() const {
  std::size_t size = 0;
  for (const ConnectionGroups& rank : groups_) size += rank.size();
  return size;
}

ConnectionId ConnectionTable::arrive(ConnectionId id, const std::string& address) {
  strangers().add(id, address);
  if (size() <= places_) return 0;
  const ConnectionId gone = strangers().first_to_go();
  strangers().remove(gone);
  return gone;
}

// Returns the rank that must give up a connection slot for this payer, or null if the payer gets no slot.
ConnectionGroups* ConnectionTable::must_make_room(const Payer& payer) {
  const std::size_t entitled = known_places_ / 8;
  ConnectionGroups& own = groups_[index_of(payer.rank)];
  const bool is_owed = own.size() < entitled;
  ConnectionGroups* loser = is_owed ? nullptr : &own;
  for (std::size_t i = index_of(Rank::kUser); i < kRanks; ++i) {
    ConnectionGroups& rank = groups_[i];
    if (rank.size() > entitled && (loser == nullptr || rank.largest() > loser->largest())) loser = &rank;
  }
  return is_owed || loser->largest() > own.count(payer.name) + 1 ? loser : nullptr;
}

ConnectionId ConnectionTable::identify(ConnectionId id, const Payer& payer) {
  leave(id);
  if (payer.rank == Rank::kStranger) return arrive(id, payer.name);
  ConnectionId gone = 0;
  if (size() - strangers().size() >= known_places_) {
    ConnectionGroups* const loser = must_make_room(payer);
    if (loser == nullptr) return id;
    gone = loser->first_to_go();
    loser->remove(gone);
  }
  groups_[index_of(payer.rank)].add(id, payer.name);
  return gone;
}

ConnectionId ConnectionTable::add(ConnectionId id, const Payer& payer) {
  ConnectionId gone = identify(id, payer);
  if (gone != 0 || size() <= places_) return gone;
  gone = strangers().first_to_go();
  strangers().remove(gone);
  return gone;
}

void ConnectionTable::leave(ConnectionId id) {
  for (ConnectionGroups& rank : groups_) rank.remove(id);
}

}  // namespace coxswain::http
