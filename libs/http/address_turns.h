// A queue that is fair among client addresses. Addresses are served round-robin, so an address with many
// items does not delay the others. Not thread-safe.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <utility>

namespace coxswain::http {

template <typename Thing>
class AddressTurns {
 public:
  bool empty() const { return order_.empty(); }

  void add(const std::string& address, Thing thing) {
    std::deque<Thing>& same = waiting_[address];
    if (same.empty()) order_.push_back(address);
    same.push_back(std::move(thing));
  }

  // If another address has a queued item, moves that address to the front and returns true.
  bool prefer_others(const std::string& address) {
    if (order_.size() > 1 && order_.front() == address) {
      order_.push_back(std::move(order_.front()));
      order_.pop_front();
    }
    return !order_.empty() && order_.front() != address;
  }

  // The oldest item of the address whose turn it is. The queue must not be empty.
  const Thing& oldest() const { return waiting_.at(order_.front()).front(); }

  enum class Pick { kOldest, kNewest };
  // Takes an item of the address whose turn it is. The queue must not be empty.
  Thing next(Pick pick = Pick::kOldest) {
    std::string address = std::move(order_.front());
    order_.pop_front();
    const auto same = waiting_.find(address);
    const auto at = pick == Pick::kOldest ? same->second.begin() : same->second.end() - 1;
    Thing taken = std::move(*at);
    same->second.erase(at);
    if (same->second.empty())
      waiting_.erase(same);
    else
      order_.push_back(std::move(address));
    return taken;
  }

  // Removes obsolete items. The oldest item of each address is kept, to show how long that address has
  // waited.
  template <typename IsObsolete>
  void prune(IsObsolete is_obsolete) {
    for (auto& [address, same] : waiting_)
      same.erase(std::remove_if(same.begin() + 1, same.end(), is_obsolete), same.end());
  }

 private:
  std::deque<std::string> order_;  // each address once
  std::map<std::string, std::deque<Thing>> waiting_;
};

}  // namespace coxswain::http
