// Volumes with the files of an image.
#include <algorithm>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("image volumes: the image is pulled once, and only containers that mount it wait") {
  Node node;
  const std::string mounts = kServe + std::string(R"(,"volumeMounts":[{"name":"v","mountPath":"/v"}])");
  node.run(pod_from(
      R"({"volumes":[{"name":"v","image":{"reference":"files:1","pullPolicy":"Always"}}],"containers":[)" +
      container("a", mounts) + "," + container("b", mounts) + "," + container("c", kServe) + "]}"));
  REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull" && node.status(2).state.running; }));
  CHECK(node.running("b") == 0);
  node.runtime.add_image("files:1", true);
  REQUIRE(node.eventually([&] { return node.ready(); }, 500));
  CHECK(node.runtime.calls("pull").size() == 2);  // the first pull has failed
  CHECK(node.runtime.calls("mount_image").front() == "sha256:files:1");
  const std::vector<Mount> made = node.runtime.spec_of(node.runtime.id_of("b")).mounts;
  const auto mount = std::find_if(made.begin(), made.end(), [](const Mount& m) { return m.target == "/v"; });
  REQUIRE(mount != made.end());
  CHECK(mount->read_only);
  CHECK(mount->source == node.volumes->volume_dir("uid-1", "v"));
}
