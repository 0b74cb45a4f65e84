#include "services/cloud-controller-manager/restless_nodes.h"

#include <catch2/catch.hpp>

using namespace coxswain::cloud;

TEST_CASE("a node that keeps changing is left out until it has been steady") {
  for (const std::uint32_t other_address : {0u, 3u}) {  // 0: it has none
    RestlessNodes restless;
    const auto shown = [&](std::uint32_t address, std::int64_t now_ms) {
      std::vector<Node> nodes = {{"steady", 1, true}};
      if (address != 0) nodes.push_back({"restless", address, true});
      restless.remove_from(nodes, now_ms);
      return nodes.size();
    };
    CHECK(shown(2, 0) == 2);
    for (int i = 1; i < 20; ++i) shown(i % 2 == 0 ? 2 : other_address, i);
    CHECK(shown(2, 20) == 1);
    CHECK(shown(2, RestlessNodes::kWithinMs) == 1);
    CHECK(shown(2, RestlessNodes::kWithinMs + 21) == 2);
  }
}
