#include "libs/common/json/json.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <atomic>
#include <random>
#include <thread>

using namespace coxswain;
using json::Value;

TEST_CASE("parse and write keep order, integers and text") {
  for (const char* text : {
           R"({"b":1,"a":[true,null,"x\ny",-7,18446744073709551615,1.5]})",
           R"({})",
           R"([])",
           R"("é")",
           R"(9223372036854775807)",
       }) {
    const auto parsed = json::parse(text);
    REQUIRE(parsed.ok());
    CHECK(json::write(*parsed) == text);
  }
}

TEST_CASE("a lone low surrogate becomes the replacement character") {
  for (const char* text : {R"({"\udc00":1,"\uDFFF":"a\udc00"})", "{\"\xed\xb0\x80\":\"a\xed\xbf\xbf\"}"})
    CHECK(json::write(json::parse(text).value()) == "{\"\ufffd\":\"a\ufffd\"}");
  CHECK(json::parse(R"("\ud7ff\ud83d\ude00")").value().as_string() == "\ud7ff\U0001f600");
}

TEST_CASE("a lone high surrogate becomes the replacement character") {
  const std::pair<const char*, const char*> rows[] = {{R"("a\ud83d")", "a\ufffd"},
                                                      {R"("\uD800x")", "\ufffdx"},
                                                      {R"("\ud83d\ud83d\uDE00")", "\ufffd\U0001f600"},
                                                      {R"("\udbff\u0041\udbff\n")", "\ufffdA\ufffd\n"},
                                                      {R"("\\ud800\\\ud800")", "\\ud800\\\ufffd"}};
  for (const auto& [text, wanted] : rows) CHECK(json::parse(text).value_or("refused").as_string() == wanted);
  for (const char* text : {R"("\ud8zz")", R"("\ud800\udczz")", R"("\ud800\)"}) CHECK(!json::parse(text).ok());
}

TEST_CASE("a tiny number becomes zero, and a huge one is refused") {
  const std::pair<std::string, const char*> rows[] = {{"1.00000000000000000000000000000001e-350", "0.0"},
                                                      {"0." + std::string(400, '0') + "1", "0.0"},
                                                      {"0.1e-99999999999999999999", "0.0"},
                                                      {"5e-324", "5e-324"},
                                                      {"1." + std::string(100'000, '0') + "1", "1.0"},
                                                      {std::string(300, '1') + "e308", "refused"},
                                                      {"-2e308", "refused"},
                                                      {"-0", "0"},
                                                      {"-1E+2", "-100.0"},
                                                      {"-9223372036854775808", "-9223372036854775808"},
                                                      {"20000000000000000000", "20000000000000000000.0"}};
  for (const auto& [text, wanted] : rows) {
    const auto parsed = json::parse(text);
    CHECK((parsed.ok() ? json::write(*parsed) : "refused") == wanted);
  }
}

TEST_CASE("every byte of a string is written and read correctly, at any position") {
  const std::size_t size = GENERATE(3, 4, 7, 8, 9, 16, 19);  // strings are scanned in overlapping words
  for (int byte = 0; byte < 256; ++byte) {
    for (std::size_t at = 0; at < size; ++at) {
      CAPTURE(byte, at);
      std::string text(size, 'a');
      text[at] = static_cast<char>(byte);
      const std::string written = json::write(text);
      REQUIRE(written == json::write_pretty(text));  // write_pretty() uses RapidJSON
      if (byte >= 0x80) continue;
      const auto parsed = json::parse(written);
      REQUIRE((parsed.ok() && *parsed == Value(text)));
      if (byte >= 0x20) continue;
      const auto unescaped = json::parse('"' + text + '"');
      REQUIRE_FALSE(unescaped.ok());
      REQUIRE(unescaped.error().message.ends_with("(at byte " + std::to_string(at + 1) + ")"));
    }
  }
  CHECK(json::write(Value::array({static_cast<long>(INT64_MIN), "\"\\\x1f\x1f"})) ==
        R"([-9223372036854775808,"\"\\\u001F\u001F"])");
}

TEST_CASE("a text is written correctly wherever the writer's buffer ends") {
  for (std::size_t size = 990; size < 1060; ++size) {
    const std::string filler(size, 'a');
    const std::string text = R"([")" + filler + R"(",{"key":"a\nb"},-12345,null,")" + filler + R"("])";
    REQUIRE(json::write(json::parse(text).value()) == text);
  }
}

TEST_CASE("malformed text is refused with a position") {
  for (const char* text : {"", "{", "{\"a\":}", "[1,]", "nul", "{\"a\":1}x", "\"\xff\"", "01", "+1",
                           "{'a':1}", "\"\\x\"", "2e308", "-1e999"}) {
    const auto parsed = json::parse(text);
    INFO(text);
    REQUIRE_FALSE(parsed.ok());
    CHECK(parsed.error().message.contains("at byte"));
  }
  CHECK_FALSE(json::parse(std::string_view("{}\0{}", 5)).ok());
}

TEST_CASE("depth and node count are bounded") {
  const std::size_t deepest = json::kMaxDocumentDepth;
  const auto deep = json::parse(std::string(deepest, '[') + std::string(deepest, ']'));
  REQUIRE(deep.ok());
  CHECK(json::depth(*deep) == json::kMaxDocumentDepth);
  CHECK_FALSE(json::parse(std::string(deepest + 1, '[') + std::string(deepest + 1, ']')).ok());
  CHECK_FALSE(json::parse(std::string(1'000'000, '[')).ok());
  json::ParseOptions few;
  few.max_values = 3;
  CHECK(json::parse("[1,2]", few).ok());
  CHECK_FALSE(json::parse("[1,2,3]", few).ok());
}

TEST_CASE("duplicate keys are reported with their path; the last one wins") {
  std::vector<std::string> duplicates;
  json::ParseOptions options;
  options.duplicate_keys = &duplicates;
  const auto parsed = json::parse(R"({"spec":{"list":[{"a":1,"a":2}],"n":1,"n":3}})", options);
  REQUIRE(parsed.ok());
  CHECK(duplicates == std::vector<std::string>{"spec.list[0].a", "spec.n"});
  CHECK(parsed->find_path({"spec", "n"})->as_int() == 3);

  duplicates.clear();
  CHECK(json::write(*json::parse(R"({"a":{"x":1},"b":1,"a":[0,{"c":1,"c":2}]})", options)) ==
        R"({"a":[0,{"c":2}],"b":1})");
  CHECK(duplicates == std::vector<std::string>{"a", "a[1].c"});

  std::string large = "{";
  for (int i = 0; i < 100; ++i) large += "\"k" + std::to_string(i) + "\":1,";
  duplicates.clear();
  REQUIRE(json::parse(large + "\"k50\":2}", options).ok());
  CHECK(duplicates == std::vector<std::string>{"k50"});
}

TEST_CASE("equality ignores member order and number form") {
  CHECK(*json::parse(R"({"a":1,"b":[2]})") == *json::parse(R"({"b":[2.0],"a":1})"));
  CHECK_FALSE(*json::parse(R"({"a":1})") == *json::parse(R"({"a":1,"b":null})"));
}

TEST_CASE("the report of duplicate keys is bounded in count and length") {
  std::vector<std::string> duplicates;
  json::ParseOptions options;
  options.duplicate_keys = &duplicates;
  const std::string key(100'000, 'k');
  std::string text = "{\"" + key + "\":{\"a\":0";
  for (int i = 0; i < 1000; ++i) text += ",\"a\":0";
  REQUIRE(json::parse(text + "}}", options).ok());
  CHECK(duplicates.size() == json::kMaxDuplicateKeys);
  CHECK(duplicates[0] == std::string(json::PathText::kMaxBytes, 'k') + "...");
}

TEST_CASE("a large client document of mostly small numbers or empty lists is refused") {
  const auto parse_body = [](const std::string& text) {
    json::ParseOptions options;
    options.max_values = json::max_values_of(text.size());
    return json::parse(text, options);
  };
  for (const char* item : {"0,", "[[[]]],"}) {
    std::string text = "[";
    while (text.size() < 1'000'000) text += item;
    text += "0]";
    INFO(item);
    CHECK_FALSE(parse_body(text).ok());
  }
  std::string text = "[";
  while (text.size() < 1'000'000) text += "{},10,";
  CHECK(parse_body(text + "0]").ok());
}

TEST_CASE("a large object is searched, changed, copied and moved like a small one") {
  const unsigned keys = GENERATE(20, 90, 600);  // with 90, the size often crosses kSmall
  json::Object object;
  std::vector<std::pair<std::string, int>> model;
  std::mt19937 random(7);
  for (int step = 0; step < 20'000; ++step) {
    const std::string key = std::to_string(random() % keys);
    const auto known =
        std::find_if(model.begin(), model.end(), [&](const auto& m) { return m.first == key; });
    const json::Value* found = std::as_const(object).find(key);
    REQUIRE((found != nullptr) == (known != model.end()));
    if (found != nullptr) REQUIRE(found->as_int() == known->second);
    switch (random() % 8) {
      case 0:
      case 1:
        CHECK(object.erase(key) == (found != nullptr));
        if (known != model.end()) {
          if (model.size() <= json::Object::kSmall) {
            model.erase(known);
          } else {
            *known = model.back();
            model.pop_back();
          }
        }
        break;
      case 2: {
        json::Object copy = object;
        object = std::move(copy);
        break;
      }
      default:
        object.set(key, step);
        if (known != model.end())
          known->second = step;
        else
          model.emplace_back(key, step);
    }
    if (step % 5000 != 0) continue;
    REQUIRE(object.size() == model.size());
    std::size_t at = 0;
    for (const json::Member& member : object) CHECK(member.first == model[at++].first);
    object.erase_if([](const json::Member& member) { return member.second.as_int() % 2 == 0; });
    std::erase_if(model, [](const auto& m) { return m.second % 2 == 0; });
  }
  CHECK(object.size() > keys / 4);
}

TEST_CASE("a value of any type can be assigned to any other value, including its parent") {
  const std::vector<Value> values = {nullptr,
                                     true,
                                     -1,
                                     UINT64_MAX,
                                     0.5,
                                     "abc",
                                     std::string(100, 'x'),
                                     Value::array({1, "two"}),
                                     *json::parse(R"({"a":{"b":[1,"two"]}})")};
  for (const Value& old : values) {
    for (const Value& fresh : values) {
      INFO(json::write(old) << " becomes " << json::write(fresh));
      Value copied = old, moved = old, source = fresh;
      copied = fresh;
      moved = std::move(source);
      CHECK((copied == fresh && moved == fresh && copied.type() == fresh.type()));
      Value list = Value::array({fresh, 2});
      Value object = Value::object({{"part", fresh}});
      list = list.as_array()[0];
      object = std::move(object["part"]);
      CHECK((list == fresh && object == fresh));
      Value& same = copied;
      copied = same;
      CHECK(copied == fresh);
    }
  }
}

TEST_CASE("threads that search a large object for the first time at once find everything") {
  json::Value value = json::Value::object();
  for (int i = 0; i < 5000; ++i) value.as_object().append(std::to_string(i), i);
  std::atomic<int> wrong{0};
  std::vector<std::thread> threads;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&wrong, &value] {
      for (int i = 0; i < 5000; ++i) wrong += std::as_const(value).get_int(std::to_string(i), -1) != i;
    });
  }
  for (std::thread& thread : threads) thread.join();
  CHECK(wrong == 0);
}

TEST_CASE("indentation does not make a document many times larger") {
  Value value = Value::array();
  for (int i = 0; i < 10'000; ++i) value.push_back(0);
  for (int i = 0; i < 60; ++i) value = Value::array({std::move(value)});
  CHECK(json::write_pretty(value) == json::write(value));
  CHECK(json::write_pretty(Value::array({1})) == "[\n  1\n]");
}

TEST_CASE("the cost of write_start depends only on the size of its output") {
  const Value small = Value::object({{"a", Value::array({1, "x", nullptr})}, {"b", Value::array()}});
  CHECK(json::write_start(small, 100) == json::write(small));
  CHECK(json::write_start(small, 5) == R"({"a":...)");
  CHECK(json::write_start(Value(std::string(1000, 'x')), 10) == "\"xxxxxxxxx...");
  CHECK(json::write_start(Value("\u00e9\u00e9"), 2) == "\"...");
}

TEST_CASE("members that are missing, or have another type, are read as empty ones") {
  const Value document = *json::parse(R"({"list":[1,2],"object":{"list":[3]},"number":4,"text":"[5]"})");
  CHECK(json::list_at(document, "list").size() == 2);
  CHECK(json::list_at_path(document, {"object", "list"}).size() == 1);
  for (const char* other : {"object", "number", "text", "missing"}) {
    INFO(other);
    CHECK(json::list_at(document, other).empty());
    CHECK(json::list_at_path(document, {other, "list", "list"}).empty());
  }
  CHECK(json::object_at(document, "object") != nullptr);
  CHECK(json::object_at(document, "list") == nullptr);
  CHECK(json::int_at(document, "number") == 4);
  CHECK_FALSE(json::int_at(document, "text").has_value());
}

TEST_CASE("reading a list of strings skips elements of other types") {
  const Value document = *json::parse(R"({"list":["a",1,null,"b"]})");
  const json::Array& list = json::list_at(document, "list");
  CHECK(json::strings_in(list) == std::vector<std::string>{"a", "b"});
  CHECK(json::has_string(list, "b"));
  CHECK_FALSE(json::has_string(list, "1"));
  CHECK(json::list_of_strings({"a", "b"}) == Value::array({"a", "b"}));
}
TEST_CASE("an escape is written at each place of a string of each length") {
  json::Value all = json::Value::array();  // long enough to fill the writer's buffer many times
  for (std::size_t size = 1; size < 70; ++size) {
    for (std::size_t at = 0; at < size; ++at) {
      for (const char* odd : {"\"", "\\", "\x1f", "z"})
        all.push_back(std::string(size, 'a').replace(at, 1, odd));
    }
  }
  const auto read = json::parse(json::write(all));
  REQUIRE(read.ok());
  CHECK(*read == all);
}

TEST_CASE("escapes and invalid UTF-8 are found at every position of long texts") {
  for (std::size_t size = 1; size < 80; ++size) {
    for (std::size_t at = 0; at < size; ++at) {
      const auto with = [&](const char* part) { return std::string(size, ' ').replace(at, 1, part); };
      for (const auto& [plain, escaped] :
           {std::pair{"\"", "\\\""}, {"\\", "\\\\"}, {"\x19", "\\u0019"}, {"é", "é"}}) {
        const std::string text = '"' + with(escaped) + '"';
        REQUIRE(json::write(Value(with(plain))) == text);
        REQUIRE(json::parse(text).value().as_string() == with(plain));
      }
      REQUIRE_FALSE(json::is_utf8(with("\x80")));
    }
  }
}
