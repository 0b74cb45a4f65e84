// A limited number of slots (places) that senders share, such as TCP connections. When all are taken, the
// sender with the most gives up its oldest one to a sender that has fewer. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "libs/common/base/ipv4.h"

namespace coxswain::dns {

class Places {
 public:
  using Id = std::uint64_t;  // ids increase over time
  struct Limits {
    std::size_t all = 0, of_sender = 0;
  };
  explicit Places(Limits limits) : limits_(limits) {}

  struct Outcome {
    bool taken = false;
    std::optional<Id> displaced;  // a slot that was taken away; the caller must close its connection or query
  };
  Outcome take(Ipv4Address sender, Id id);
  void give_back(Ipv4Address sender, Id id);  // does nothing for a slot that was displaced

 private:
  const Limits limits_;
  std::size_t taken_ = 0;
  std::map<Ipv4Address, std::set<Id>> of_sender_;           // never an empty set
  std::set<std::pair<std::size_t, Ipv4Address>> by_count_;  // the senders, ordered by slot count
};

}  // namespace coxswain::dns
