// Starts that hang and pods with many versions or containers, for the tests of hostile pods.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "services/kubelet/pods/test_node.h"

namespace coxswain::kubelet {

// Blocks the pod's worker in every container start after the first `good` ones. Declare it after the node,
// whose destructor waits for the workers.
struct HangingStarts {
  explicit HangingStarts(Node& node, int good = 0);
  ~HangingStarts();
  void release();
  struct State {
    std::atomic<int> begun{0};
    std::atomic<bool> open{false};
  };
  const std::shared_ptr<State> state = std::make_shared<State>();
};

// The versions of a pod that the API has had.
struct PodVersions {
  void add(Node& node);
  std::ptrdiff_t in_memory() const;
  std::vector<std::weak_ptr<v1::Pod>> all;
};

std::shared_ptr<v1::Pod> pod_with_containers(int count, const std::string& rest);

}  // namespace coxswain::kubelet
