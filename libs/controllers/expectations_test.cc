#include "libs/controllers/expectations.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {
namespace {

TEST_CASE("expectations stay pending until they are observed or expire") {
  Expectations expectations;
  expectations.expect_creations("k", 2, 0);
  expectations.expect_deletion("k", "u", 0);
  expectations.creation_observed("k");
  CHECK_FALSE(expectations.satisfied("k", 1));
  expectations.creation_observed("k");
  expectations.creation_observed("k");  // a surplus observation does not meet a later expectation
  CHECK_FALSE(expectations.satisfied("k", 1));
  expectations.deletion_observed("k", "u");
  CHECK(expectations.satisfied("k", 1));
  expectations.expect_creations("k", 1, 10);
  CHECK_FALSE(expectations.satisfied("k", 300'000));
  CHECK(expectations.satisfied("k", 300'011));
}

TEST_CASE("expired expectations are not added to later expectations") {
  Expectations expectations;
  expectations.expect_creations("k", 1, 0);
  expectations.expect_deletion("k", "u", 0);
  expectations.expect_creations("k", 1, 400'000);
  expectations.creation_observed("k");
  CHECK(expectations.satisfied("k", 400'001));
}

}  // namespace
}  // namespace coxswain::controllers
