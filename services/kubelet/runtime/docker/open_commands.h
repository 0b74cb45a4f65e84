// Tracks `kubectl exec` commands until Docker confirms that they have exited. They keep running when their
// clients have gone, as in Kubernetes, and each one holds five descriptors of Docker. So their number is
// limited. Pure.
#pragma once

#include <cstddef>
#include <list>
#include <string>
#include <vector>

namespace coxswain::kubelet {

class OpenCommands {
 public:
  // Even when the node has kMostOnNode open commands, each container may run kLeastInContainer commands.
  static constexpr std::size_t kMostInContainer = 100, kMostOnNode = 512, kLeastInContainer = 2;

  bool has_room(const std::string& container) const;
  void add(const std::string& container, const std::string& exec_id) {
    commands_.push_back({container, exec_id});
  }
  void remove(const std::string& exec_id);
  // Returns the ids of a few commands of this container and of others, to ask Docker whether they have ended.
  // Repeated calls go through all commands.
  std::vector<std::string> next_to_check(const std::string& container);

 private:
  struct Command {
    std::string container, exec_id;
  };
  std::list<Command> commands_;  // the least recently checked one comes first
};

}  // namespace coxswain::kubelet
