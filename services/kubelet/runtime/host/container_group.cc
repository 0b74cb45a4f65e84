#include "services/kubelet/runtime/host/container_group.h"

#include <vector>

#include "libs/common/base/strings.h"
#include "services/kubelet/runtime/containers.h"

namespace coxswain::kubelet {

bool is_pods_group(std::string_view name) {
  return name == kPodsGroup || name == std::string(kPodsGroup) + ".slice";
}

std::string container_group(const std::string& path) {
  const std::vector<std::string> parts = split(path, '/');
  if (parts.size() < 3 || !is_pods_group(parts[1]) || parts[2].empty()) return "";
  return "/" + parts[1] + "/" + parts[2];
}

std::string container_group(const std::string& path, const std::string& id) {
  const std::size_t at = path.find(id);
  return id.empty() || at == std::string::npos ? "" : path.substr(0, path.find('/', at));
}

std::vector<std::string> possible_groups(const std::string& id) {
  const std::string pods = "/" + std::string(kPodsGroup), name = url_encode(id);
  return {pods + "/" + name, pods + ".slice/docker-" + name + ".scope",
          pods + ".slice/cri-containerd-" + name + ".scope"};
}

}  // namespace coxswain::kubelet
