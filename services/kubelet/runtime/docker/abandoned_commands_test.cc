#include "services/kubelet/runtime/docker/abandoned_commands.h"

#include <catch2/catch.hpp>

namespace coxswain::kubelet {
namespace {

TEST_CASE("a flood of abandoned commands does not end the command of another container") {
  const bool in_one_container = GENERATE(true, false);
  std::vector<AbandonedCommand> commands{{"database", "backup"}};
  for (std::size_t i = 1; i <= kMostAbandonedCommands; ++i) {
    REQUIRE_FALSE(take_surplus(commands));
    commands.push_back({in_one_container ? "flood" : std::to_string(i), std::to_string(i)});
  }
  CHECK(take_surplus(commands).value().exec_id ==
        std::to_string(in_one_container ? 1 : kMostAbandonedCommands));
  CHECK(commands.size() == kMostAbandonedCommands);
}

}  // namespace
}  // namespace coxswain::kubelet
