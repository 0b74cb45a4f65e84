#include <catch2/catch.hpp>

#include "services/kubelet/runtime/docker/docker_runtime.h"

namespace coxswain::kubelet {

TEST_CASE("Docker need not merge thousands of variables of an image") {
  const auto [count, value, runs] = GENERATE(table<std::size_t, std::string, bool>(
      {{1'000, std::string(500, 'x'), true}, {1'000, std::string(500, '='), false}, {20'000, "", false}}));
  ImageInfo image;
  image.env.assign(count, "A=" + value);
  CHECK(make_docker_runtime("/unused", "owner").value()->check_container({}, image).ok() == runs);
}

}  // namespace coxswain::kubelet
