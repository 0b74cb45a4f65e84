// The connections that have work to do. Client addresses are served round-robin, so that an address with many
// connections cannot make the others wait. Unlike Turns (libs/common/base/turns.h), each address gets a time
// slice instead of one item. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>

namespace coxswain::ingress {

class TimeSlices {
 public:
  // In each round, the connections of one address are served until they have used this much time.
  static constexpr std::int64_t kAddressUs = 500;

  void add(std::uint64_t id, const std::string& address);  // does nothing if `id` is already queued
  bool empty() const { return lines_.empty(); }
  // Gives each address one time slice. `work` returns how many microseconds it took, and may call add() for
  // its connection.
  void run_round(const std::function<std::int64_t(std::uint64_t id)>& work);

 private:
  std::map<std::string, std::deque<std::uint64_t>> lines_;  // a non-empty queue per address
  std::set<std::uint64_t> waiting_;
};

}  // namespace coxswain::ingress
