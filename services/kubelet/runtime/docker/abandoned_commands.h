// The commands of `kubectl exec` whose clients have gone. They keep running, as in Kubernetes, but each one
// holds five descriptors of Docker. So their number is limited. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace coxswain::kubelet {

inline constexpr std::size_t kMostAbandonedCommands = 128;  // on one node

struct AbandonedCommand {
  std::string container, exec_id;
};

// If there are too many, removes and returns the oldest command of the container that has the most, or the
// newest command if each container has one. `commands` has the oldest one first.
std::optional<AbandonedCommand> take_surplus(std::vector<AbandonedCommand>& commands);

}  // namespace coxswain::kubelet
