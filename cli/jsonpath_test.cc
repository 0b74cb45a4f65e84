#include "cli/jsonpath.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("jsonpath templates") {
  const json::Value document = *json::parse(R"({
    "metadata": {"name": "web", "labels": {"a.b/c": "x"}},
    "items": [{"n": "one", "v": 1}, {"n": "two", "v": 2}],
    "conditions": [{"type": "Ready", "status": "True"}, {"type": "Other", "status": "False"}],
    "unsorted": {"z": "<", "a": 1}
  })");
  struct Row {
    const char* text;
    const char* expected;
  };
  const Row rows[] = {
      {"{.metadata.name}", "web"},
      {".metadata.name", ".metadata.name"},
      {"{ .items[*] .n }", "one two"},
      {"{.items[1,0].n}", "two one"},
      {"{.items[*]['n', 'v']}", "one two 1 2"},
      {"{.items[::2].n}", "one"},
      {"{['items'][*]['n']} {.items[].n} {['metadata.labels']['a.b/c']}", "one two one x"},
      {"{.metadata['my file.txt']}{.metadata['a.b[x']}", ""},
      {"{.items..['n']}", "one two"},
      {"{.items[?(@.v<1.5)].n}", "one"},
      {"{.items[?(@.n!='a==b')].v}", "1 2"},
      {"{.conditions[?(@.type==@.type)].type}", "Ready Other"},
      {"{range .items[*]}{.n}", "onetwo"},
      {"{range.items[*]}{range .*}{@},{end};{end}", "one,1,;two,2,;"},
      {"{\"\\x41\\u00e4\\r\"}", "A\u00e4\r"},
      {"{$.metadata.name}", "web"},
      {"name={.metadata.name}!", "name=web!"},
      {"{.metadata.missing}", ""},
      {"{.items[*].n}", "one two"},
      {"{.items[0].n}{\"\\n\"}", "one\n"},
      {"{.items[-1].n}", "two"},
      {"{.items[0:1].n}", "one"},
      {"{.metadata.labels['a.b/c']}", "x"},
      {"{.metadata.labels.a\\.b/c}", "x"},
      {"{.conditions[?(@.type==\"Ready\")].status}", "True"},
      {"{.items[?(@.v>1)].n}", "two"},
      {"{range .items[*]}{.n}={.v};{end}done", "one=1;two=2;done"},
      {"{range .nothing[*]}{.n}{end}done", "done"},
      {"{..type}", "Ready Other"},
      {"{.items[0]}", R"({"n":"one","v":1})"},
      {"{.unsorted}", R"({"a":1,"z":"\u003c"})"},
  };
  for (const Row& row : rows) {
    INFO(row.text);
    const auto result = cli::eval_jsonpath(row.text, document);
    REQUIRE(result.ok());
    CHECK(*result == row.expected);
  }
  for (const char* text :
       {"{.a", "{.items[::0]}", "{end}", "{.items[x]}", "{.items[9]}", "{?}", "{.items[}"}) {
    INFO(text);
    CHECK_FALSE(cli::eval_jsonpath(text, document).ok());
  }
  CHECK_FALSE(cli::eval_jsonpath("{.metadata.missing}", document, {.allow_missing_keys = false}).ok());
  CHECK(*cli::eval_jsonpath("{.items[*].v}", document, {.as_json = true}) == "[\n    1,\n    2\n]\n");
}
