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

// The result must not depend on the order of a template's members, which the user chooses. Otherwise a
// controller would not recognise its own copy of the template, which has another order.
TEST_CASE("managedFields are removed in every position and with every first member") {
  const std::pair<std::string, std::string> rows[] = {
      {R"({"managedFields":[{"manager":"m"}],"a":1})", R"({"a":1})"},
      {R"({"a":1,"managedFields":[{"operation":"Update"}],"b":2})", R"({"a":1,"b":2})"},
      {R"([{"managedFields":[{}]},{"managedFields":[{}]}])", "[{},{}]"},
      {R"({"a\"managedFields":[{}],"managedFields":"text"})",
       R"({"a\"managedFields":[{}],"managedFields":"text"})"}};
  std::string buffer;
  for (const auto& [text, expected] : rows)
    CHECK(coxswain::client::without_managers(text, buffer) == expected);
}
