#include "services/kubelet/pods/test_hostile_pods.h"

#include <algorithm>
#include <memory>
#include <string>

namespace coxswain::kubelet {

HangingStarts::HangingStarts(Node& node, int good) {
  node.runtime.before_start = [shared = state, good](const std::string& container) {
    if (container.empty()) return;
    if (++shared->begun > good) shared->open.wait(false);
  };
}

HangingStarts::~HangingStarts() { release(); }

void HangingStarts::release() {
  state->open = true;
  state->open.notify_all();
}

void PodVersions::add(Node& node) {
  auto next = std::make_shared<v1::Pod>(*node.pod);
  next->metadata.labels["version"] = std::to_string(all.size());
  all.push_back(next);
  node.run(std::move(next));
}

std::ptrdiff_t PodVersions::in_memory() const {
  return std::count_if(all.begin(), all.end(), [](const auto& pod) { return !pod.expired(); });
}

std::shared_ptr<v1::Pod> pod_with_containers(int count, const std::string& rest) {
  std::string list;
  for (int i = 0; i < count; ++i) list += (i == 0 ? "" : ",") + container("c" + std::to_string(i), rest);
  return pod_from(R"({"containers":[)" + list + "]}");
}

}  // namespace coxswain::kubelet
