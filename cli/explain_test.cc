#include "cli/explain.h"

#include <catch2/catch.hpp>

#include "cli/explain_v2.h"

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

TEST_CASE("schemas that describe endless or billions of fields have a short explanation") {
  const auto reference = [](int number) {
    return R"({"$ref":"#/definitions/)" + std::to_string(number) + "\"}";
  };
  std::string text =
      R"({"definitions":{"pot":{"properties":{"a":)" + reference(0) + R"(,"circle":)" + reference(-1) +
      R"(},"x-kubernetes-group-version-kind":[{"group":"kitchen","version":"v1","kind":"Pot"}]},)"
      R"("-1":{"type":"array","items":)" +
      reference(-1) + "}";
  for (int i = 0; i < 300; ++i)
    text += ",\"" + std::to_string(i) + R"(":{"properties":{"a":)" + reference(i + 1) + R"(,"b":)" +
            reference(i + 1) + "}}";
  const json::Value document = json::parse(text + "}}").value();
  CHECK(explain(document, pot(), {}, true).value().size() < 20'000'000);
  CHECK(explain_v2(document, pot(), {}, true).value().size() < 20'000'000);
}

}  // namespace
}  // namespace coxswain::cli
