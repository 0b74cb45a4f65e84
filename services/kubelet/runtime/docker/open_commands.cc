#include "services/kubelet/runtime/docker/open_commands.h"

#include <algorithm>

namespace coxswain::kubelet {

bool OpenCommands::has_room(const std::string& container) const {
  const auto own = static_cast<std::size_t>(std::ranges::count(commands_, container, &Command::container));
  return own < (commands_.size() < kMostOnNode ? kMostInContainer : kLeastInContainer);
}

void OpenCommands::remove(const std::string& exec_id) {
  commands_.remove_if([&](const Command& command) { return command.exec_id == exec_id; });
}

std::vector<std::string> OpenCommands::next_to_check(const std::string& container) {
  int own_left = 8, others_left = 2;
  std::vector<std::string> ids;
  std::list<Command> chosen;
  for (auto next = commands_.begin(); next != commands_.end();) {
    const auto at = next++;
    if (--(at->container == container ? own_left : others_left) < 0) continue;
    ids.push_back(at->exec_id);
    chosen.splice(chosen.end(), commands_, at);
  }
  commands_.splice(commands_.end(), chosen);
  return ids;
}

}  // namespace coxswain::kubelet
