#include "libs/controllers/own_writes.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {
namespace {

TEST_CASE("an informer counts as stale until it shows the last write, or until a timeout") {
  OwnWrites writes;
  using Shown = OwnWrites::Shown;
  CHECK(writes.shown("a/x", "5", 0) == Shown::kYes);
  writes.wrote("a/x", "10", 1'000);
  CHECK(writes.shown("a/x", "9", 1'000) == Shown::kNotYet);
  CHECK(writes.shown("a/y", "9", 1'000) == Shown::kYes);
  CHECK(writes.shown("a/x", "10", 1'000) == Shown::kYes);
  CHECK(writes.shown("a/x", "9", 40'000) == Shown::kNever);
  CHECK(writes.shown("a/x", "9", 40'000) == Shown::kYes);
}

}  // namespace
}  // namespace coxswain::controllers
