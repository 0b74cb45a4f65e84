#include "libs/registry/documents/selectable.h"

#include <catch2/catch.hpp>

#include "libs/registry/documents/stored_object.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

Encoded encoded(const std::string& object) {
  const Result<json::Value> parsed = json::parse(object);
  REQUIRE(parsed.ok());
  return encode(*parsed);
}

}  // namespace

TEST_CASE("the uid is found without parsing the object") {
  CHECK(uid_text(R"({"metadata":{"labels":{"uid":"x"},"name":"a","uid":"u-1"},"spec":{"uid":"y"}})") ==
        "u-1");
  CHECK(uid_text(R"({"metadata":{"name":"a"},"spec":{"uid":"y"}})").empty());
  CHECK(uid_text(R"({"spec":{"uid":"y"}})").empty());
}

TEST_CASE("emptying the lists of an object leaves everything else") {
  CHECK(without_list_items(R"({"a":[1,{"b":["]"]}],"c":"[\"[1]","d":{"e":[],"f":[[2]]},"g":3})") ==
        R"({"a":[],"c":"[\"[1]","d":{"e":[],"f":[]},"g":3})");
  CHECK(without_list_items(R"({"a":[1,)") == R"({"a":[])");
  CHECK(without_list_items(R"({"a":"b)") == R"({"a":"b)");
}

TEST_CASE("labels are found in the stored text regardless of the surrounding fields") {
  const Encoded object = encoded(R"({"kind":"K","apiVersion":"v1","metadata":{
    "name":"n","annotations":{"labels":"{\"z\":\"1\"}","q\"":"\\"},"finalizers":["labels",{"labels":{"no":"x"}}],
    "labels":{"b":"2","a/b.c":"","a":"1","aa":"x-y"}},"labels":{"other":"1"},"spec":{"labels":{"no":"y"}}})");
  const Selectable selectable(object.bytes, {});
  std::string stored = object.bytes;
  stored.insert(object.splice_at, "123456789");  // the store inserts the revision like this
  for (const std::string& text : {object.bytes, stored}) {
    CHECK(selectable.label(text, "a") == "1");
    CHECK(selectable.label(text, "aa") == "x-y");
    CHECK(selectable.label(text, "a/b.c") == "");
    CHECK(selectable.label(text, "b") == "2");
    for (const char* absent : {"", "0", "a/", "ab", "c", "no", "other", "z", "labels"})
      CHECK(selectable.label(text, absent) == std::nullopt);
  }
}

TEST_CASE("no labels are found in unlabelled objects or in text that is not an object") {
  for (const std::string text :
       {R"({"metadata":{"labels":{}}})", R"({"metadata":{"labels":null}})", R"({"metadata":{}})",
        R"({"a":[1,2]})", "{}", "", "[", "{\"", "{\"metadata\":{\"labels\":{\"a\\"}) {
    INFO(text);
    const Selectable selectable(text, {});
    CHECK(selectable.label(text, "a") == std::nullopt);
  }
}

TEST_CASE("selectable fields stay separate whatever bytes they contain") {
  const std::string odd("x\0type\0Warning", 14);
  const Selectable selectable("{}", {{"reason", odd}, {"type", ""}, {"source", "s"}});
  CHECK(selectable.field("reason") == odd);
  CHECK(selectable.field("source") == "s");
  CHECK(selectable.field("type").empty());
  CHECK(selectable.field("none").empty());
}

TEST_CASE("a Selectable takes less than half the memory of its object") {
  std::string labels;
  for (int i = 0; i < 130'000; ++i)
    labels += std::string(i == 0 ? "" : ",") + "\"" + std::to_string(100'000 + i) + R"(":"")";
  const Encoded object = encoded(R"({"metadata":{"name":"n","labels":{)" + labels + "}}}");
  const Selectable selectable(object.bytes, {});
  CHECK(selectable.bytes() < object.bytes.size() / 2);
  CHECK(selectable.label(object.bytes, "229999") == "");
}
