#include "services/cloud-controller-manager/restless_nodes.h"

namespace coxswain::cloud {

void RestlessNodes::remove_from(std::vector<Node>& nodes, std::int64_t now_ms) {
  std::map<std::string, std::pair<std::uint32_t, bool>> present;
  for (const Node& node : nodes) {
    present[node.name] = {node.address, node.balances};
    known_.try_emplace(node.name);
  }
  for (auto& [name, known] : known_) {
    const auto [address, balances] = present[name];
    if (address != known.address || balances != known.balances) known.changes_ms.push_back(now_ms);
    known.address = address;
    known.balances = balances;
    while (known.changes_ms.size() > kMostChanges + 1 ||
           (!known.changes_ms.empty() && now_ms - known.changes_ms.front() > kWithinMs))
      known.changes_ms.pop_front();
  }
  std::erase_if(nodes, [&](const Node& node) { return known_[node.name].changes_ms.size() > kMostChanges; });
  std::erase_if(known_,
                [](const auto& one) { return one.second.address == 0 && one.second.changes_ms.empty(); });
}

}  // namespace coxswain::cloud
