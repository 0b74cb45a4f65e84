// Which pods may use an image that is on the node already.
#include <string>

#include <catch2/catch.hpp>

#include "services/kubelet/pods/test_image_registry.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("a pod cannot replace the image of the example with one from Docker Hub") {
  NodeWithRegistry node;
  node.docker.put("sha256:cc", {"coxswain/guestbook:3"});
  for (const char* name : {"coxswain/guestbook:3", "index.docker.io/coxswain/guestbook:3"})
    CHECK(node.outcome(name, "", "Always") == "ErrImagePull");
  CHECK(node.docker.pulls == 0);
  CHECK(node.outcome("coxswain/guestbook:3") == "Running");
}

TEST_CASE("private images: a pod needs the credentials with which an image was pulled") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  if (GENERATE(false, true)) node.restart();
  CHECK(node.outcome(kPrivateImage, "right") == "Running");
  CHECK(node.outcome(kPrivateImage, "copy", "Never") == "Running");
  CHECK(node.docker.pulls == 1);
  CHECK(node.outcome(kPrivateImage) == "ErrImagePull");
  CHECK(node.outcome(kPrivateImage, "wrong") == "ErrImagePull");
  for (const std::string& name :
       {kPrivateImage, "r.io/private@" + node.docker.digest, std::string("sha256:bb")})
    CHECK(node.outcome(name, "", "Never") == "ErrImageNeverPull");

  auto mounting = node.new_pod(kPublicImage);
  const auto volume = pod_from(R"({"volumes":[{"name":"v","image":{"reference":"r.io/private:1",
    "pullPolicy":"Never"}}],"containers":[{"name":"c","volumeMounts":[{"name":"v","mountPath":"/v"}]}]})");
  mounting->spec.volumes = volume->spec.volumes;
  mounting->spec.containers[0].volumeMounts = volume->spec.containers[0].volumeMounts;
  CHECK(node.outcome(mounting) == "ErrImageNeverPull");
}

TEST_CASE("private images: the Secret of a pull may get a new password") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  node.manager.reset();
  node.set_secret("right", "new");
  node.restart();
  CHECK(node.outcome(kPrivateImage, "right", "Never") == "Running");
}

TEST_CASE("private images: all pods may use an image that was pulled without credentials") {
  NodeWithRegistry node;
  CHECK(node.outcome(kPublicImage, "wrong") == "Running");
  CHECK(node.outcome(kPublicImage) == "Running");
  CHECK(node.docker.pulls == 2);
  CHECK(node.outcome(kPublicImage, "right", "Always") == "Running");
  CHECK(node.outcome(kPublicImage, "", "Never") == "Running");
}

TEST_CASE("private images: all pods may use preloaded images") {
  NodeWithRegistry node;
  CHECK(node.outcome(kPrivateImage) == "ErrImagePull");
  node.docker.put("sha256:01", {"built:1"});
  node.docker.put("sha256:02", {kPrivateImage, "r.io/private@" + node.docker.digest});  // `docker pull`
  CHECK(node.outcome("built:1", "", "Always") == "ErrImagePull");
  CHECK(node.outcome(kPrivateImage, "", "Always") == "ErrImagePull");
  for (const char* name : {"built:1", "sha256:01", "r.io/private:1"})
    CHECK(node.outcome(name, "", "Never") == "Running");
}

TEST_CASE("private images: the image of a container that had to wait is checked again") {
  NodeWithRegistry node;
  node.docker.put("sha256:01", {kPrivateImage});
  auto waiting = node.new_pod(kPrivateImage, "", "Never");
  const std::string uid = waiting->metadata.uid;
  waiting->spec.containers[0].envFrom =
      pod_from(R"({"containers":[{"envFrom":[{"configMapRef":{"name":"m"}}]}]})")->spec.containers[0].envFrom;
  REQUIRE(node.outcome(waiting) == "CreateContainerConfigError");
  const bool rebuilt = GENERATE(true, false);
  if (rebuilt)
    node.docker.put("sha256:02", {kPrivateImage});
  else
    REQUIRE(node.outcome(kPrivateImage, "right", "Always") == "Running");
  node.cluster.put_config_map("m", {});
  node.manager->references_changed("default");
  v1::ContainerStatus status;
  REQUIRE(node.eventually([&] {
    status = node.cluster.status(uid).containerStatuses.at(0);
    return status.state.running ||
           (status.state.waiting && status.state.waiting->reason == "ErrImageNeverPull");
  }));
  REQUIRE(static_cast<bool>(status.state.running) == rebuilt);
  const std::string id = status.containerID.substr(status.containerID.rfind('/') + 1);
  if (rebuilt) CHECK(node.docker.spec_of(id).image == "sha256:02");
}

TEST_CASE("private images: a pod cannot name an image by a prefix of its id") {
  NodeWithRegistry node;
  node.docker.put("sha256:abcd", {"built:1"});
  node.docker.put("sha256:cafe01", {"cafe"});
  for (const char* name : {"sha256:ab", "ab"}) CHECK(node.outcome(name, "", "Never") == "ErrImageNeverPull");
  for (const char* name : {"sha256:abcd", "cafe"}) CHECK(node.outcome(name, "", "Never") == "Running");
}

TEST_CASE("private images: events do not reveal whether a restricted image is present") {
  NodeWithRegistry node;
  node.manager.reset();
  node.cluster.secrets["large"].data[".dockercfg"] = std::string(3 << 20, ' ');
  node.restart();
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  const auto pod = node.new_pod(kPrivateImage, "large", "Never");
  pod->spec.imagePullSecrets.emplace_back().name = "wrong";
  CHECK(node.outcome(pod) == "ErrImageNeverPull");
  CHECK(!node.cluster.all_events().contains("FailedToRetrieveImagePullSecret"));
}

TEST_CASE("private images: a name stays restricted when its image gets a public name in another repository") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  node.docker.put("sha256:bb", {"other:1"});
  CHECK(node.outcome("other:1", "", "Never") == "Running");
  CHECK(node.outcome(kPrivateImage, "", "Never") == "ErrImageNeverPull");
}
