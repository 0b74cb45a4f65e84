// Finds the nodes whose address or readiness keeps changing. Each change rewrites the status of all load
// balancers, so one node could keep their owners from updating them. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "services/cloud-controller-manager/provider.h"

namespace coxswain::cloud {

class RestlessNodes {
 public:
  static constexpr std::size_t kMostChanges = 6;
  static constexpr std::int64_t kWithinMs = 120'000;

  // Call it with all nodes that have an address. Removes those that have changed too often.
  void remove_from(std::vector<Node>& nodes, std::int64_t now_ms);

 private:
  struct Known {
    std::uint32_t address = 0;  // 0: the node was absent
    bool balances = false;
    std::deque<std::int64_t> changes_ms;  // the latest ones
  };
  std::map<std::string, Known> known_;
};

}  // namespace coxswain::cloud
