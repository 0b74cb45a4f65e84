#include "cli/explain/explain.h"

#include <catch2/catch.hpp>

#include "cli/explain/explain_v2.h"

namespace coxswain::cli {
namespace {

const char* kDocument = R"({"components":{"schemas":{
  "io.x.Pot":{"type":"object","description":"A pot.","required":["size"],
    "x-kubernetes-group-version-kind":[{"group":"kitchen","version":"v1","kind":"Pot"}],
    "properties":{
      "size":{"type":"integer","description":"How much it holds, in litres. This text is long enough for a second line."},
      "lids":{"type":"array","description":"Its lids.","items":{"allOf":[{"$ref":"#/components/schemas/io.x.Lid"}]}},
      "labels":{"type":"object","additionalProperties":{"type":"string"}}}},
  "io.x.Lid":{"type":"object","description":"A lid.","properties":{
      "inner":{"$ref":"#/components/schemas/io.x.Lid"},
      "material":{"type":"string","description":"What it is made of.","enum":["Glass","Steel"]}}}}}})";

ServedKind pot() {
  ServedKind kind;
  kind.group = "kitchen";
  kind.version = "v1";
  kind.kind = "Pot";
  kind.plural = "pots";
  return kind;
}

TEST_CASE("a kind and its fields are explained") {
  const json::Value document = json::parse(kDocument).value();
  const std::string head = "GROUP:      kitchen\nKIND:       Pot\nVERSION:    v1\n\n";
  struct Case {
    std::vector<std::string> path;
    const char* text;
  };
  const std::vector<Case> cases = {
      {{},
       "DESCRIPTION:\n    A pot.\n    \nFIELDS:\n"
       "  labels\t<map[string]string>\n    <no description>\n\n"
       "  lids\t<[]Lid>\n    Its lids.\n\n"
       "  size\t<integer> -required-\n"
       "    How much it holds, in litres. This text is long enough for a second line.\n\n"},
      {{"lids"},
       "FIELD: lids <[]Lid>\n\n\nDESCRIPTION:\n    Its lids.\n    A lid.\n    \nFIELDS:\n"
       "  inner\t<Lid>\n    <no description>\n\n"
       "  material\t<string>\n  enum: Glass, Steel\n    What it is made of.\n\n"},
      {{"lids", "material"},
       "FIELD: material <string>\nENUM:\n    Glass\n    Steel\n\nDESCRIPTION:\n    What it is made of.\n    "
       "\n"},
  };
  for (const Case& one : cases)
    CHECK(explain(document, pot(), one.path, false).value() == head + one.text + "\n");
}

TEST_CASE("the error for an unknown field names the field and says where to look") {
  const json::Value document = json::parse(kDocument).value();
  const auto wrong = explain(document, pot(), {"lids", "colour"}, false);
  REQUIRE_FALSE(wrong.ok());
  CHECK(wrong.error().message ==
        "field \"colour\" does not exist; `coxctl explain pots.lids` lists the fields there");
}

TEST_CASE("the explanation of a recursive schema is finite") {
  const json::Value document = json::parse(kDocument).value();
  const std::string text = explain(document, pot(), {}, true).value();
  CHECK(text.contains("    inner\t<Lid>\n    material\t<string>\n"));
}

std::string reference(const std::string& name) { return R"({"$ref":"#/definitions/)" + name + "\"}"; }

// `item` gets the numbers from 0 to `count` - 1.
std::string repeated(int count, const auto& item) {
  std::string out;
  for (int i = 0; i < count; ++i) out += (i == 0 ? "" : ",") + item(i);
  return out;
}

// Each of `levels` schemas has two fields with the next one. `last` is the schema at the end.
std::string doubling(int levels, const std::string& last) {
  return repeated(levels,
                  [](int i) {
                    const std::string next = reference(std::to_string(i + 1));
                    return "\"" + std::to_string(i) + R"(":{"properties":{"a":)" + next + R"(,"b":)" + next +
                           "}}";
                  }) +
         ",\"" + std::to_string(levels) + "\":" + last;
}

TEST_CASE("small documents that describe very many or very large fields are refused") {
  const auto name = [](int i) { return "\"f" + std::to_string(i) + "\""; };
  const auto field = [&](int i) { return name(i) + ":" + reference("1"); };
  const std::string names = repeated(50'000, name), large(1'000'000, 'x');
  const std::string definitions[] = {
      doubling(300, "{}"),
      doubling(30, R"({"type":"array","items":)" + reference("30") + "}"),
      doubling(30, R"({"properties":{},"required":[)" + names + "]}"),
      doubling(30, R"({"properties":{"a":{"enum":[)" + names + "]}}}"),
      doubling(30, R"({"properties":{"a":)" + reference(large + "/none") + "}}"),
      R"("0":{"properties":{)" + repeated(30'000, field) + R"(}},"1":{"type":")" + large + "\"}"};
  for (const std::string& schemas : definitions) {
    const json::Value document =
        json::parse(
            R"({"definitions":{"pot":{"properties":{"a":)" + reference("0") +
            R"(},"x-kubernetes-group-version-kind":[{"group":"kitchen","version":"v1","kind":"Pot"}]},)" +
            schemas + "}}")
            .value();
    CHECK(explain(document, pot(), {}, true).error().code == ErrorCode::kResourceExhausted);
    CHECK(explain_v2(document, pot(), {}, true).error().code == ErrorCode::kResourceExhausted);
  }
}

}  // namespace
}  // namespace coxswain::cli
