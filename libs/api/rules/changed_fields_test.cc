#include "libs/api/rules/changed_fields.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

namespace coxswain::api {
namespace {

TEST_CASE("Changed fields are named by their paths") {
  const std::array<std::string_view, 3> cases[] = {
      {R"({"a":{"b":1,"c":2}})", R"({"a":{"c":3,"d":1}})", "a.b a.c a.d"},
      {R"({"metadata":{"resourceVersion":"1"}})", R"({"metadata":{"resourceVersion":"2"}})", ""},
      {R"({"l":[{"name":"x","v":1}]})", R"({"l":[{"name":"w"},{"name":"x","v":2}]})",
       "l[name=w].name l[name=x].v"},
      {R"({"l":[{"name":"x","v":1},{"name":"x"}]})", R"({"l":[{"name":"x","v":2},{"name":"x"}]})", "l[0].v"},
      {R"({"args":["a","b"]})", R"({"args":["b","a"]})", "args"},
      {R"({"a":{"b":1},"a.b":1})", R"({"a":{"b":1},"a.b":2})", R"(["a.b"])"},
      {R"({})", R"({"a":{}})", "a"},
      {R"({"t":{"metadata":{"a":1}}})", R"({"t":{"metadata":{}}})", "t.metadata.a"},
      {R"({"a":{},"l":[]})", R"({"a":{"x.y":1},"l":[{"v":1}]})", R"(a["x.y"] l[0].v)"},
      {R"({"a":{}})", R"({"aB":1,"ab":1})", "a aB ab"},
      {R"({"a":1})", R"({"a":{"b":1}})", "a a.b"},
      {R"({"t":{"a":1}})", R"({"metadata":{},"t":{"a":1,"metadata":{"labels":{},"annotations":{}}}})", ""},
  };
  for (const auto& [before, after, wanted] : cases) {
    const json::Value a = json::parse(before).value(), b = json::parse(after).value();
    CHECK(join(changed_paths(fields_of(a), fields_of(b)), " ") == wanted);
  }
}

TEST_CASE("Long names and many fields are bounded, and hide no change") {
  json::Value a, b;
  for (int i = 0; i < 21'000; ++i) a["spec"]["many"].set(std::to_string(i), 1);
  b = a;
  b["spec"]["many"].set("20999", 2);
  CHECK(changed_paths(fields_of(a), fields_of(b)) == std::vector<std::string>{"spec.many"});
  const json::Value c =
      json::Value::object({{std::string(9'000, 'x'), json::Value::object({{"a", 1}, {"b", 1}})}});
  CHECK(fields_of(c).size() == 2);
  CHECK(fields_of(c).begin()->first.size() <= 400);
}

}  // namespace
}  // namespace coxswain::api
