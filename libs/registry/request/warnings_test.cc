#include "libs/registry/request/warnings.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::registry;

namespace {

std::vector<std::string> headers(const std::vector<std::string>& warnings) {
  http::Headers out;
  add_warnings(warnings, out);
  std::vector<std::string> values;
  for (const auto& [name, value] : out) {
    CHECK(name == "Warning");
    values.push_back(value);
  }
  return values;
}

}  // namespace

TEST_CASE("warnings are quoted and deduplicated") {
  CHECK(headers({}).empty());
  CHECK(headers({"a", "b", "a", ""}) == std::vector<std::string>{"299 - \"a\"", "299 - \"b\""});
  CHECK(headers({"x\r\nSet-Cookie: \"y\\\""}) ==
        std::vector<std::string>{"299 - \"xSet-Cookie: \\\"y\\\\\\\"\""});
}

TEST_CASE("warnings of up to 4,096 characters are not truncated") {
  const std::string long_one(4000, 'a');
  CHECK(headers({long_one, std::string(96, 'b')}).front().size() == long_one.size() + 8);
  CHECK(headers({long_one, std::string(97, 'b')}).front().size() == 256 + 8);
}

TEST_CASE("thousands of warnings are truncated to a few kilobytes") {
  std::vector<std::string> many;
  for (int i = 0; i < 30'000; ++i) many.push_back("unknown field \"" + std::to_string(i) + "\"");
  const std::vector<std::string> values = headers(many);
  std::size_t bytes = 0;
  for (const std::string& value : values) bytes += value.size();
  CHECK(values.size() == 50);
  CHECK(bytes < 10'000);
}

TEST_CASE("a character is not cut in two") {
  std::string text;
  for (int i = 0; i < 5'000; ++i) text += "\xC3\xA9";
  CHECK(headers({text}).front().size() == 2 * 256 + 8);
}
