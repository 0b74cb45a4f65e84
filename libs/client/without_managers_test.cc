#include "libs/client/without_managers.h"

#include <string>
#include <catch2/catch.hpp>

TEST_CASE("managedFields are removed from all objects of an answer, and strings stay unchanged") {
  const std::string list = R"(,"managedFields":[{"manager":"a]","fieldsV1":{"k:{\"a\":1}":{}}},{}])";
  const std::string text = R"(,"note":",\"managedFields\":[{\"manager\":1}]")";
  std::string buffer;
  const std::string answer = R"([{"a":1)" + list + text + R"(},{"b":2)" + list + "}]";
  CHECK(coxswain::client::without_managers(answer, buffer) == R"([{"a":1)" + text + R"(},{"b":2}])");
  CHECK(coxswain::client::without_managers(text, buffer) == text);
}
