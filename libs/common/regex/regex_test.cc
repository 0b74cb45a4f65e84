#include "libs/common/regex/regex.h"

#include <string>
#include <catch2/catch.hpp>

namespace coxswain {
namespace {

TEST_CASE("a regular expression finds its matches") {
  const Regex digits = *Regex::compile("[0-9]+");
  CHECK(digits.search("a12"));
  CHECK_FALSE(digits.search("abc"));
  CHECK(digits.find("a12b3") == "12");
  CHECK(digits.find("a12b3", 3) == "3");
  CHECK(digits.find("a12b", 3).data() == nullptr);
  CHECK(Regex::compile("x*")->find({}).data() != nullptr);
}

TEST_CASE("a regular expression does not backtrack") {
  CHECK_FALSE(Regex::compile("^(a+)+$")->search(std::string(10'000, 'a') + "b"));
}

TEST_CASE("a wrong regular expression gets the message of Go") {
  CHECK(Regex::compile("(a").error().message == "error parsing regexp: missing closing ): `(a`");
  CHECK(Regex::compile("a{1001}").error().message == "error parsing regexp: invalid repeat count: `{1001}`");
}

}  // namespace
}  // namespace coxswain
