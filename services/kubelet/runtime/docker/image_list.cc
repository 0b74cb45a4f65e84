#include "services/kubelet/runtime/docker/image_list.h"

#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/list_reader.h"

namespace coxswain::kubelet {
namespace {

Result<std::vector<ImageInfo>> ask_for_images(const DockerClient& client) {
  std::vector<ImageInfo> out;
  ListReader reader(kImageMembers,
                    [&](const json::Value& item, std::size_t) { out.push_back(from_docker_image(item)); });
  COX_RETURN_IF_ERROR(read_list(client, "/images/json", reader));
  return out;
}

}  // namespace

Result<std::vector<ImageInfo>> ImageList::read(const DockerClient& client) {
  const std::uint64_t earlier_requests = requests_;
  const std::lock_guard lock(mutex_);
  if (latest_ && requests_ != earlier_requests) return *latest_;
  latest_.reset();  // an exception must not leave the old list
  ++requests_;
  return latest_.emplace(ask_for_images(client));
}

}  // namespace coxswain::kubelet
