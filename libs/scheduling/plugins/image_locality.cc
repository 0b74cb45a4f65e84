#include <algorithm>

#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

constexpr std::int64_t kMegabyte = 1024 * 1024;
constexpr std::int64_t kSmallest = 23 * kMegabyte;  // smaller sizes do not affect the score
constexpr std::int64_t kLargestPerContainer = 1000 * kMegabyte;

// An image that all nodes have, or none, favours no node. To find that out for each node would take a third
// of the whole attempt.
Prepared pre_score(const PodInfo& pod, const Cluster& cluster, Nodes) {
  return {.skip = std::ranges::all_of(pod.images, [&](const std::string& image) {
            const auto spread = cluster.image_nodes().find(image);
            return spread == cluster.image_nodes().end() || spread->second == std::ssize(cluster.nodes());
          })};
}

// Bytes of the pod's images that the node has, each scaled by how widely the image is spread, so that
// one node with an image does not draw all pods.
std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  const std::vector<std::string>& images = attempt.pod.images;
  const auto& image_nodes = attempt.cluster.image_nodes();
  std::int64_t sum = 0;
  for (const std::string& image : images) {
    const auto size = node.images.find(image);
    const auto spread = image_nodes.find(image);
    if (size == node.images.end() || spread == image_nodes.end()) continue;
    sum += static_cast<std::int64_t>(static_cast<double>(size->second) * static_cast<double>(spread->second) /
                                     static_cast<double>(attempt.cluster.nodes().size()));
  }
  const std::int64_t largest =
      kLargestPerContainer * static_cast<std::int64_t>(std::max<std::size_t>(1, images.size()));
  return 100 * (std::clamp(sum, kSmallest, largest) - kSmallest) / (largest - kSmallest);
}

}  // namespace

Plugin image_locality() {
  return {.name = "ImageLocality", .order = 170, .pre_score = pre_score, .score = score};
}

}  // namespace coxswain::scheduler
