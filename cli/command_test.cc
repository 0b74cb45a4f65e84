#include "cli/command.h"

#include <catch2/catch.hpp>

namespace coxswain::cli {

TEST_CASE("each command has the name of its file, by which a command line finds it") {
  for (const Command& command : all_commands()) {
    INFO(command.name);
    const std::vector<Command> found = commands_among({"-n", "shop", command.name});
    REQUIRE(found.size() == 1);
    CHECK(found[0].name == command.name);
    CHECK(command.alias.empty());
  }
}

}  // namespace coxswain::cli
