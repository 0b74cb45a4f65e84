#include "services/kubelet/runtime/docker/open_commands.h"

#include <set>
#include <catch2/catch.hpp>

namespace coxswain::kubelet {
namespace {

std::size_t fill(OpenCommands& commands, const std::string& container) {
  std::size_t count = 0;
  for (; commands.has_room(container) && count < 1000; ++count)
    commands.add(container, container + std::to_string(count));
  return count;
}

TEST_CASE("a flood of commands leaves room in other containers") {
  OpenCommands commands;
  for (const char* container : {"a", "b", "c", "d", "e"}) CHECK(fill(commands, container) == 100);
  CHECK(fill(commands, "f") == 12);
  CHECK(fill(commands, "g") == 2);
  commands.remove("g0");
  CHECK(commands.has_room("g"));
}

TEST_CASE("all open commands are checked in turn") {
  OpenCommands commands;
  const std::size_t count = fill(commands, "a") + fill(commands, "b");
  std::set<std::string> checked;
  for (int round = 0; round < 50; ++round) {
    const std::vector<std::string> ids = commands.next_to_check("a");
    REQUIRE(ids.size() == 10);
    checked.insert(ids.begin(), ids.end());
  }
  CHECK(checked.size() == count);
}

}  // namespace
}  // namespace coxswain::kubelet
