#include "libs/store/membership/copy_check.h"

#include <catch2/catch.hpp>

namespace coxswain::store {
namespace {

const DataLife kSelf{77, {0, 10}}, kOriginal{77, {5, 9}}, kOtherData{78, {3, 8}};

TEST_CASE("a member that reaches itself takes part at once") {
  CopyCheck check(kSelf, {{"a:1", 2000}});
  CHECK_FALSE(check.takes_part());
  CHECK(check.next()->address == "a:1");
  check.heard(&kSelf, 5);
  CHECK(check.takes_part());
  CHECK(check.next() == nullptr);
}

TEST_CASE("a member that cannot reach itself takes part after a short wait") {
  CopyCheck check(kSelf, {{"a:1", 2000}});
  for (std::int64_t ms = 500; ms < 2500; ms += 500) {
    check.heard(nullptr, ms);
    CHECK_FALSE(check.takes_part());
  }
  check.heard(nullptr, 2500);
  CHECK(check.takes_part());
}

TEST_CASE("a copy of a running member takes no part, even after the original has stopped") {
  CopyCheck check(kSelf, {{"a:1", 2000}, {"b:1", 15'000}});
  check.heard(&kSelf, 0);
  CHECK(check.next()->address == "b:1");
  SECTION("it answers") {}
  SECTION("it was just restarted") {
    for (std::int64_t ms = 0; ms < 14'000; ms += 1000) check.heard(nullptr, ms);
  }
  check.heard(&kOriginal, 20'000);
  CHECK(check.next() == nullptr);
  CHECK_FALSE(check.takes_part());
  CHECK(check.why_not().contains("was copied from a running member, which answers at b:1"));
}

TEST_CASE("a machine that has moved waits until nothing uses its earlier address") {
  CopyCheck check(kSelf, {{"a:1", 2000}, {"b:1", 15'000}});
  check.heard(&kSelf, 0);
  const DataLife* const who = GENERATE(as<const DataLife*>(), nullptr, &kOtherData);
  for (std::int64_t ms = 0; ms < 15'000; ms += 1000) {
    check.heard(who, ms);
    CHECK_FALSE(check.takes_part());
  }
  CHECK(check.why_not().find("it is checking at b:1") == 0);
  SECTION("it stood still meanwhile, and heard nothing") {
    check.heard(who, 15'000 - 1000 + 100);
    CHECK_FALSE(check.takes_part());
  }
  SECTION("nothing does") {
    check.heard(who, 15'000);
    CHECK(check.takes_part());
    CHECK(check.why_not().empty());
  }
}

TEST_CASE("a pause of the process does not count as time without an answer") {
  CopyCheck check(kSelf, {{"b:1", 15'000}});
  check.heard(nullptr, 1000);
  check.heard(nullptr, 60'000);
  CHECK_FALSE(check.takes_part());
}

}  // namespace
}  // namespace coxswain::store
