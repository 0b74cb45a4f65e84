#include "services/kubelet/core/image_volumes.h"

#include <catch2/catch.hpp>

namespace coxswain::kubelet {

TEST_CASE("a runtime that mounts an image itself gets its id, and no subPath") {
  v1::Container container;
  for (const char* name : {"data", "files"}) container.volumeMounts.emplace_back().name = name;
  std::vector<Mount> mounts = {{"/data", "/a"}, {"/files", "/b"}};
  const std::map<std::string, std::string> images = {{"files", "sha256:1"}};
  REQUIRE(leave_images_to_runtime(container, images, mounts).ok());
  CHECK(mounts[0].source + "," + mounts[0].image == "/data,");
  CHECK(mounts[1].source + "," + mounts[1].image == ",sha256:1");
  container.volumeMounts[1].subPath = "etc";
  CHECK_FALSE(leave_images_to_runtime(container, images, mounts).ok());
}

}  // namespace coxswain::kubelet
