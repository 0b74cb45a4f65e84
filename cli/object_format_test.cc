#include "cli/object_format.h"

#include <catch2/catch.hpp>

#include "cli/printer.h"

using namespace coxswain;

namespace {
json::Value doc(const char* text) {
  auto parsed = json::parse(text);
  REQUIRE(parsed.ok());
  return *parsed;
}
}  // namespace

TEST_CASE("objects are formatted as in kubectl") {
  const json::Value object =
      doc(R"({"kind":"Pod","metadata":{"name":"web"},"a":[],"b":{},"c":[1,"<\u009b"]})");
  CHECK(*cli::format_object(object, "jsonpath={.kind}") == "Pod");
  CHECK(*cli::format_object(object, "json") ==
        "{\n    \"a\": [],\n    \"b\": {},\n    \"c\": [\n        1,\n        \"\\u003c\\u009b\"\n    ],\n"
        "    \"kind\": \"Pod\",\n    \"metadata\": {\n        \"name\": \"web\"\n    }\n}\n");
  CHECK(*cli::format_object(doc(R"({"b":1,"a":[{"d":1,"c":2}]})"), "yaml") == "a:\n- c: 2\n  d: 1\nb: 1\n");
  CHECK(*cli::format_object(cli::list_of({doc(R"({"kind":"Pod"})")}), "yaml") ==
        "apiVersion: v1\nitems:\n- kind: Pod\nkind: List\nmetadata:\n  resourceVersion: \"\"\n");
}

TEST_CASE("custom columns") {
  const std::vector<json::Value> pods = {
      doc(R"({"metadata":{"name":"web"},"spec":{"containers":[{"image":"a"},{"image":"b"}]}})"),
      doc(R"({"metadata":{"name":"\u001b[31m"},"n":3})")};
  CHECK(cli::align(*cli::custom_column_rows("NAME:.metadata.name,IMAGES:{.spec.containers[*].image},N:n",
                                            pods, true)) ==
        "NAME     IMAGES   N\nweb      a,b      <none>\n^[[31m   <none>   3\n");
  CHECK(cli::align(*cli::custom_column_rows("NAME:.metadata.name", {pods[0]}, false)) == "web\n");
  for (const char* bad : {"", "NAME", "NAME:", "A:.a,B"}) {
    INFO(bad);
    CHECK_FALSE(cli::custom_column_rows(bad, pods, true).ok());
  }
}

TEST_CASE("--sort-by") {
  const auto sorted = [](const char* items, const char* path) {
    std::vector<json::Value> list = doc(items).as_array();
    REQUIRE(cli::sort_by(list, path).ok());
    std::string names;
    for (const json::Value& item : list) names += item.get_string("n");
    return names;
  };
  CHECK(sorted(R"([{"n":"a","v":10},{"n":"b","v":9},{"n":"c"}])", ".v") == "cba");
  CHECK(sorted(R"([{"n":"a","v":"1Gi"},{"n":"b","v":"500Mi"}])", "v") == "ba");
  CHECK(sorted(R"([{"n":"a","v":"2026-01-02"},{"n":"b","v":"2026-01-01"},{"n":"c","v":5}])", "{.v}") ==
        "cba");
  std::vector<json::Value> none = {doc("{}")};
  CHECK_FALSE(cli::sort_by(none, ".v").ok());
  std::vector<json::Value> rows = {doc(R"({"object":{"v":2}})"), doc(R"({"object":{"v":1}})")};
  REQUIRE(cli::sort_by(rows, ".v", "object").ok());
  CHECK(rows[0].find_path({"object", "v"})->as_int() == 1);
}
