#include "services/kubelet/runtime/docker/abandoned_commands.h"

#include <algorithm>
#include <map>

namespace coxswain::kubelet {

std::optional<AbandonedCommand> take_surplus(std::vector<AbandonedCommand>& commands) {
  if (commands.size() <= kMostAbandonedCommands) return std::nullopt;
  std::map<std::string, int> counts;
  for (const AbandonedCommand& command : commands) ++counts[command.container];
  const auto count = [&](const AbandonedCommand& command) { return counts[command.container]; };
  auto chosen = std::ranges::max_element(commands, {}, count);
  // Otherwise a user with many containers could end the only command of another user.
  if (count(*chosen) == 1) chosen = std::prev(commands.end());
  AbandonedCommand surplus = std::move(*chosen);
  commands.erase(chosen);
  return surplus;
}

}  // namespace coxswain::kubelet
