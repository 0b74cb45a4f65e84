#include "libs/registry/write/deletion.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("a full store accepts only the deletion steps that cannot be repeated") {
  const auto with_grace = [](int seconds) {
    return json::parse(
               R"({"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z","deletionGracePeriodSeconds":)" +
               std::to_string(seconds) + "}}")
        .value();
  };
  CHECK(registry::advances_deletion(json::parse(R"({"metadata":{}})").value(), with_grace(30)));
  CHECK(registry::advances_deletion(with_grace(30), with_grace(0)));
  CHECK_FALSE(registry::advances_deletion(with_grace(30), with_grace(29)));
  CHECK_FALSE(registry::advances_deletion(with_grace(0), with_grace(0)));
}
