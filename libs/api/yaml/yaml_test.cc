#include "libs/api/yaml/yaml.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("YAML is parsed into the equivalent JSON") {
  struct Case {
    const char* yaml;
    const char* json;
  };
  const Case cases[] = {
      {"a: 1\nb: yes\nc: off\nd: \"yes\"\ne: 1.5\nf: ~\ng:\nh: 0x1f\ni: 0o17\nj: 017\n",
       R"({"a":1,"b":true,"c":false,"d":"yes","e":1.5,"f":null,"g":null,"h":31,"i":15,"j":15})"},
      {"t: 2024-01-02T03:04:05Z\nd: 2024-01-02\n", R"({"t":"2024-01-02T03:04:05Z","d":"2024-01-02"})"},
      {"- a\n- [1, {x: y2}]\n- |\n  l1\n  l2\n", R"(["a",[1,{"x":"y2"}],"l1\nl2\n"])"},
      {"base: &b {x: 1, y2: 2}\nc:\n  <<: *b\n  x: 3\n", R"({"base":{"x":1,"y2":2},"c":{"x":3,"y2":2}})"},
      {"1: a\ntrue: b\n", R"({"1":"a","true":"b"})"},
      {"", "null"},
      {"{\"kind\":\"Pod\",\"n\":[1,2]}", R"({"kind":"Pod","n":[1,2]})"},
      {"v: 1.10.3\nm: 100m\nbig: 18446744073709551615\nneg: -9223372036854775808\nw: 1_000\n",
       R"({"v":"1.10.3","m":"100m","big":18446744073709551615,"neg":-9223372036854775808,"w":1000})"},
  };
  for (const Case& c : cases) {
    INFO(c.yaml);
    const auto parsed = yaml::parse(c.yaml);
    REQUIRE(parsed.ok());
    CHECK(json::write(*parsed) == json::write(*json::parse(c.json)));
  }
}

TEST_CASE("scalars are resolved as in kubectl") {
  struct Case {
    const char* scalar;
    const char* json;
  };
  const Case cases[] = {
      {"0777", "511"},
      {"0o777", "511"},
      {"0O17", "15"},
      {"-017", "-15"},
      {"+017", "15"},
      {"08", "8"},
      {"0778", "778"},
      {"0o8", R"("0o8")"},
      {"00", "0"},
      {"0x1f", "31"},
      {"0X1F", "31"},
      {"0x_1f", "31"},
      {"0x", R"("0x")"},
      {"0b101", "5"},
      {"0b102", R"("0b102")"},
      {"yes", "true"},
      {"no", "false"},
      {"on", "true"},
      {"off", "false"},
      {"y", "true"},
      {"N", "false"},
      {"tRUE", R"("tRUE")"},
      {"~", "null"},
      {"Null", "null"},
      {"nULL", R"("nULL")"},
      {"=", R"("=")"},
      {"==", R"("==")"},
      {"<<", R"("<<")"},
      {"1_000", "1000"},
      {"1_", "1"},
      {"_1", R"("_1")"},
      {"1_0.5", "10.5"},
      {"1.5_0", "1.5"},
      {"1,000", R"("1,000")"},
      {".5", "0.5"},
      {"-.5", "-0.5"},
      {"5.", "5"},
      {".", R"(".")"},
      {"._5", R"("._5")"},
      {".e3", R"(".e3")"},
      {"1e3", "1000"},
      {"1E+3", "1000"},
      {"1.0", "1"},
      {"1.10", "1.1"},
      {"1e", R"("1e")"},
      {"1e400", R"("1e400")"},
      {"1.10.3", R"("1.10.3")"},
      {"100m", R"("100m")"},
      {"1:30", R"("1:30")"},
      {"190:20:30", R"("190:20:30")"},
      {"2024-01-02", R"("2024-01-02")"},
      {"2024-1-2", R"("2024-1-2")"},
      {"2024-01-02 03:04:05", R"("2024-01-02 03:04:05")"},
      {"18446744073709551615", "18446744073709551615"},
      {"-9223372036854775808", "-9223372036854775808"},
      {"!!binary aGVsbG8=", R"("hello")"},
      {"!!str 0777", R"("0777")"},
      {"!!str", R"("")"},
      {"!!int \"1\"", "1"},
      {"!!float 1", "1"},
      {"!!bool yes", "true"},
      {"!!null ''", "null"},
      {"!mine 1", R"("1")"},
      {"! 1", R"("1")"},
      {"!!timestamp 2024-01-02", R"("2024-01-02")"},
      {"\"0777\"", R"("0777")"},
      {"'yes'", R"("yes")"},
      {"a\tb", R"("a\tb")"},
      {"1\t", "1"},
      // kubectl refuses these values, because JSON has no such numbers. Here they become strings.
      {".inf", R"(".inf")"},
      {"-.Inf", R"("-.Inf")"},
      {".nan", R"(".nan")"},
  };
  for (const Case& c : cases) {
    INFO(c.scalar);
    for (const bool in_list : {false, true}) {
      const auto parsed = yaml::parse((in_list ? "- " : "a: ") + std::string(c.scalar) + "\n");
      REQUIRE(parsed.ok());
      CHECK(json::write(in_list ? parsed->as_array()[0] : *parsed->find("a")) == c.json);
    }
  }
  CHECK(json::write(*yaml::parse("a: \t1\n")) == R"({"a":1})");
  CHECK_FALSE(yaml::parse("- \t1\n").ok());  // whitespace after "-" is indentation, so no tabs
  for (const char* bad : {"!!binary a!", "!!binary /w==", "!!int x", "!!null x", "!!bool 1", "!!float x"}) {
    INFO(bad);
    CHECK_FALSE(yaml::parse("a: " + std::string(bad)).ok());
  }
}

TEST_CASE("keys are text") {
  const auto parsed = yaml::parse("0777: a\n1.0: b\n1.5: c\nyes: d\n=: e\n2024-01-02: f\n");
  REQUIRE(parsed.ok());
  CHECK(json::write(*parsed) == R"({"511":"a","1":"b","1.5":"c","true":"d","=":"e","2024-01-02":"f"})");
  CHECK_FALSE(yaml::parse("~: a").ok());
  // Explicit keys override merged keys in any order, as YAML specifies. In kubectl, the last key wins.
  CHECK(json::write(*yaml::parse("b: 3\n<<: {b: 4, c: 5}\n")) == R"({"b":3,"c":5})");
}

TEST_CASE("files are split into documents as in kubectl") {
  struct Case {
    std::string text;
    const char* documents;  // "": refused
  };
  const Case cases[] = {
      {"a: 1\n---# comment\nb: 2\n", R"([{"a":1},{"b":2}])"},
      {"---# Source: chart/a.yaml\na: 1\n", R"([{"a":1}])"},
      {"a: 1\n--- # comment: x\nb: 2\n", R"([{"a":1},{"b":2}])"},
      {"a: 1\n---\t \nb: 2\n", R"([{"a":1},{"b":2}])"},
      {"a: 1\r\nb: 2\r\n---\r\nc: 3\r\n", R"([{"a":1,"b":2},{"c":3}])"},
      {"\xef\xbb\xbf"
       "a: 1\n",
       R"([{"a":1}])"},
      {"\xef\xbb\xbf---\na: 1\n", R"([{"a":1}])"},
      {"\xef\xbb\xbf---# comment: x\r\na: 1\r\n---\t# next\r\nb: |\r\n  x\r\n  y\r\n",
       R"([{"a":1},{"b":"x\ny\n"}])"},
      {"\xef\xbb\xbf{\"a\":1}\r\n{\"b\":2}\r\n", R"([{"a":1},{"b":2}])"},
      {"# only a comment\n---\n  # another\n", "[]"},
      {"---\n---\n# nothing\n---\n", "[]"},
      {"a: |\n  x\n  ---\n  y\n", R"([{"a":"x\n---\ny\n"}])"},
      {"a: 1\n...\n---\nb: 2\n", R"([{"a":1},{"b":2}])"},
      {R"({"a":1}{"b":"}{"})", R"([{"a":1},{"b":"}{"}])"},
      {"{\"a\":1}\n---\nb: 2\n", R"([{"a":1},{"b":2}])"},
      {"{a: 1}\n", R"([{"a":1}])"},
      {"--- !tag\na: 1\n", ""},
      {"---text\n", ""},
      {"a: 1\n--- {b: 2}\n", ""},
      {"a: b\n----\nc: d\n", ""},
      {"a:\n\tb: 1\n", ""},
      {"a: &x 1\n---\nb: *x\n", ""},
      {"{\"a\":1}{", ""},
      // This parser accepts more than kubectl, which drops the text after "..." and does not support %YAML.
      {"a: 1\n...\nb: 2\n", R"([{"a":1},{"b":2}])"},
      {"a: 1\n...\n%YAML 1.1\n---\nb: 2\n...\n", R"([{"a":1},{"b":2}])"},
      {"%YAML 1.1\n---\na: 1\n", R"([{"a":1}])"},
  };
  for (const Case& c : cases) {
    INFO(c.text);
    const auto parsed = yaml::parse_manifests(c.text);
    CHECK(parsed.ok() == (*c.documents != '\0'));
    if (parsed.ok()) CHECK(json::write(json::Value(json::Array(*parsed))) == c.documents);
  }
  CHECK(yaml::parse_manifests(std::string_view("\xff\xfe"
                                               "a\0:\0",
                                               6))
            .error()
            .message == "yaml: the text is in UTF-16: save it in UTF-8");
  CHECK(yaml::parse_manifests("a: 1\n---# x\nb: [1\n").error().message.find("yaml: line 4") == 0);
  CHECK(yaml::parse_manifests("a: 1\n---x\n")
            .error()
            .message.find("yaml: line 2: invalid document separator") == 0);
}

TEST_CASE("bad YAML is refused with a position") {
  struct Case {
    std::string text;
    const char* message;
  };
  const Case cases[] = {
      {"a: [1", "yaml: line 2, column 1: did not find expected ',' or ']'"},
      {"a: b: c", "yaml: line 1, column 5: mapping values are not allowed in this context"},
      {"a:\n\t- a", "yaml: line 2, column 1: found character that cannot start any token"},
      {"? [a]\n: b", "yaml: line 1, column 3: mapping keys must be scalars"},
      {"a: b\nc: *nope", "yaml: line 2, column 4: unknown anchor 'nope'"},
      {"a: &x 1\nb: &x [*x]", "yaml: line 2, column 8: anchor 'x' contains itself"},
      {"a: \"x", "yaml: line 1, column 6: found unexpected end of stream"},
      {"a: b\nc: \x01", "yaml: line 2, column 4: control characters are not allowed"},
      {"a: \xff", "yaml: line 1, column 4: invalid leading UTF-8 octet"},
      {"a:\n  <<: 1\n", "yaml: line 2, column 7: map merge requires map or sequence of maps as the value"},
  };
  for (const Case& c : cases) {
    INFO(c.text);
    const auto parsed = yaml::parse(c.text);
    REQUIRE_FALSE(parsed.ok());
    CHECK(parsed.error().message == c.message);
  }
  CHECK_FALSE(yaml::parse("a: 1\n---\nb: 2\n").ok());
}

TEST_CASE("YAML bombs are stopped by the limits") {
  std::string bomb = "a0: &a0 [x,x,x,x,x,x,x,x,x]\n";
  for (int i = 1; i < 12; ++i) {
    const std::string before = "*a" + std::to_string(i - 1);
    bomb += "a" + std::to_string(i) + ": &a" + std::to_string(i) + " [" + before;
    for (int j = 0; j < 8; ++j) bomb += "," + before;
    bomb += "]\n";
  }
  CHECK_FALSE(yaml::parse(bomb).ok());
  CHECK_FALSE(yaml::parse(std::string(100'000, '[')).ok());
  CHECK_FALSE(yaml::parse(std::string(70, '[') + std::string(70, ']')).ok());
}

TEST_CASE("a document may have 100 %TAG lines") {
  std::string text;
  for (int i = 0; i < 100; ++i) text += "%TAG !t" + std::to_string(i) + "! tag:yaml.org,2002:\n";
  const std::string document = "---\na: !t99!str 1\nb: \"%TAG %TAG\"\n";
  const auto parsed = yaml::parse(text + document);
  REQUIRE(parsed.ok());
  CHECK(json::write(*parsed) == R"({"a":"1","b":"%TAG %TAG"})");
  CHECK(yaml::parse("%TAG !x! x\r" + text + document).error().message == "yaml: too many %TAG lines");
}

TEST_CASE("a %TAG line may have 256 bytes") {
  const auto parse = [](const std::string& before, std::size_t bytes) {
    const std::string line = "%TAG !x! ";
    return yaml::parse(before + line + std::string(bytes - line.size(), 'p') + "\n---\na: b\n");
  };
  CHECK(parse("", 256).ok());
  for (const char* before : {"", "\xef\xbb\xbf", "# a comment\r", "# another\xe2\x80\xa8"}) {
    const auto refused = parse(before, 257);
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.error().message == "yaml: a %TAG line is longer than 256 bytes");
  }
  CHECK(yaml::parse("a: \"%TAG " + std::string(1'000, 'p') + "\"\n").ok());
}

TEST_CASE("duplicate keys and documents") {
  std::vector<std::string> duplicates;
  yaml::ParseOptions options;
  options.duplicate_keys = &duplicates;
  REQUIRE(yaml::parse("spec:\n  l:\n  - a: 1\n    a: 2\n  m: 1\n  m: 2\n", options).ok());
  CHECK(duplicates == std::vector<std::string>{"spec.l[0].a", "spec.m"});
  const auto all = yaml::parse_all("---\na: 1\n---\n# nothing\n---\nb: 2\n...\n");
  REQUIRE(all.ok());
  CHECK(all->size() == 2);
}

TEST_CASE("written YAML parses back to the same value") {
  const char* texts[] = {
      R"({"a":"yes","b":"1","c":"","d":"x: y","e":"#c","f":"- x","g":"a #b","h":"line1\nline2\n","i":"l1\nl2"})",
      R"({"a":[],"b":{},"c":[[1,[2]],{"x":[{"y":null}]}],"k: 1":true,"y":"n","t":"2024-01-02","z":"null"})",
      R"(["\u0001","tab\tx","trail ","  lead","a\n\n\nb","x\n\n","\n","*a","&b","!c","%d","@e","`f","'g","1e3","0x1","<<","~","-","-x","---"])",
      R"("top")",
      R"([])",
      R"(null)",
      R"({"u":"é\u2028x\ufeff","q":"\"quoted\"","colon:":":x","s":"a:b"})",
      R"({"script":"#!/bin/sh\nset -e\n  indented\n","one":" x\n","w":"a \nb"})",
  };
  for (const char* text : texts) {
    const json::Value value = *json::parse(text);
    const std::string written = yaml::write(value);
    INFO(written);
    const auto again = yaml::parse(written);
    REQUIRE(again.ok());
    CHECK(json::write(*again) == json::write(value));
  }
  CHECK(yaml::write(*json::parse(R"({"b":[{"x":1,"y2":"s"}],"a":{"c":"d"}})"), true) ==
        "a:\n  c: d\nb:\n- x: 1\n  y2: s\n");
}

TEST_CASE("indentation does not make the output many times larger than the value") {
  constexpr int kLevels = 58;
  const auto nested = [](const std::string& value) {
    std::string text;
    for (int i = 0; i < kLevels; ++i) text += "{\"a\":";
    return *json::parse(text + value + std::string(kLevels, '}'));
  };
  const auto repeated = [](int count, const std::string& text) {
    std::string out;
    for (int i = 0; i < count; ++i) out += text;
    return out;
  };
  const std::string long_key = '"' + std::string(2000, 'k') + "\":1,";
  const std::string values[] = {
      "[" + repeated(100'000, "12,") + "1]",
      "[" + repeated(20'000, R"([ ],{ },"","a b\n\"\u007f\u0001é",)") + "1]",
      "[" + repeated(20'000, "{\"b\":[1,{\"c\":null}],\"yes\":\"yes\"},") + "1]",
      "{" + long_key + "\"l\":[" + repeated(100'000, "12,") + "1]}",
      "\"" + repeated(100'000, "a\\n") + "\"",
      "\"" + repeated(100'000, "a ") + "b\"",
  };
  for (const std::string& text : values) {
    const json::Value value = nested(text);
    const std::string written = yaml::write(value);
    INFO(text.substr(0, 100));
    CHECK(written.size() < 4 * text.size() + 2'000'000);
    const auto again = yaml::parse(written);
    REQUIRE(again.ok());
    CHECK(*again == value);
  }
  // An ordinary long value has a line for each element.
  const json::Value list = *json::parse(R"({"data":{"a":[)" + repeated(100'000, "12,") + "1]}}");
  CHECK(yaml::write(list).starts_with("data:\n  a:\n  - 12\n  - 12\n"));
}

TEST_CASE("strings are written as kubectl writes them") {
  struct Case {
    const char* json;
    const char* yaml;
  };
  const Case cases[] = {
      {R"("yes")", "\"yes\""},
      {R"("y")", "\"y\""},
      {R"("0777")", "\"0777\""},
      {R"("2024-01-02")", "\"2024-01-02\""},
      {R"("1:30")", "\"1:30\""},
      {R"("1:99")", "1:99"},
      {R"(".inf")", "\".inf\""},
      {R"("")", "\"\""},
      {R"("=")", "="},
      {R"("- x")", "'- x'"},
      {R"("-x")", "-x"},
      {R"("a: b")", "'a: b'"},
      {R"("it's: ok")", "'it''s: ok'"},
      {R"("trailing ")", "'trailing '"},
      {R"("#c")", "'#c'"},
      {R"("a#c")", "a#c"},
      {R"("a\\b: c")", "'a\\b: c'"},
      {R"("l1\nl2")", "|-\n  l1\n  l2"},
      {R"("l1\n")", "|\n  l1"},
      {R"("l1\n\n")", "|+\n  l1\n"},
      {R"(" l1\nl2")", "|2-\n   l1\n  l2"},
      {R"("a \nb")", "\"a \\nb\""},
      {R"("tab\tx")", "\"tab\\tx\""},
      {"\"\u009b31m\"", "\"\\x9B31m\""},
      {"\"\x7f\"", "\"\\x7F\""},
      {"\"\\u001b[2J\"", "\"\\e[2J\""},
      {"1234567.5", "1.2345675e+06"},
      {"0.5", "0.5"},
  };
  for (const Case& c : cases) {
    INFO(c.json);
    CHECK(yaml::write(*json::parse(c.json)) == std::string(c.yaml) + "\n");
  }
  const std::string word(50, 'x');
  const json::Value long_text = json::Value::object({{"a", word + " " + word + " end"}});
  CHECK(yaml::write(long_text) == "a: " + word + " " + word + "\n  end\n");
  CHECK(yaml::write(long_text, false, 0) == "a: " + word + " " + word + " end\n");
  const std::string key(140, 'k');
  CHECK(yaml::write(json::Value::object({{key, json::Value::array({1})}})) == "? " + key + "\n: - 1\n");
  CHECK(yaml::write(*json::parse(R"({"clientA":1,"client_b":1,"a10":1,"a9":1,"a":1})"), true) ==
        "a: 1\na9: 1\na10: 1\nclient_b: 1\nclientA: 1\n");
}

// Previously, an alias of a long string counted as only one value, so 200 KB of input expanded to 3 GB.
TEST_CASE("alias expansion is limited to a few times the input size") {
  std::string text = "a: &a " + std::string(10'000, 'x') + "\nl:\n";
  for (int i = 0; i < 10'000; ++i) text += "- *a\n";
  const auto parsed = yaml::parse(text);
  REQUIRE_FALSE(parsed.ok());
  CHECK(parsed.error().message.contains("aliases make the document many times larger"));
  std::string documents;
  for (int i = 0; i < 1000; ++i)
    documents += "a: &a " + std::string(100, 'x') + "\nl: [*a,*a,*a,*a,*a,*a,*a,*a]\n---\n";
  CHECK_FALSE(yaml::parse_all(documents).ok());

  const auto fair = yaml::parse(
      "base: &b {image: i, env: &e [{name: A}]}\nl:\n- {<<: *b, image: j}\n- <<: [{x: 1}, *b]\n  env: *e\n? "
      "*k\n: 1\n");
  REQUIRE_FALSE(fair.ok());  // no such anchor
  const auto good = yaml::parse(
      "k: &k name\nbase: &b {image: i, env: &e [{name: A}]}\nl:\n- {<<: *b, image: j}\n- <<: [{x: 1}, *b]\n  "
      "env: *e\n*k : 1\n");
  REQUIRE(good.ok());
  CHECK(json::write(*good) ==
        R"({"k":"name","base":{"image":"i","env":[{"name":"A"}]},"l":[{"image":"j","env":[{"name":"A"}]},)"
        R"({"env":[{"name":"A"}],"x":1,"image":"i"}],"name":1})");
}

TEST_CASE("KYAML has the layout of kubectl") {
  const json::Value value = *json::parse(
      R"({"l":[1,"a",{}],"b":[{"x":null},{"t":[[true]]}],"e":[],"a.io/b":"1\n  2\n\n3","8":"\"\u001f","-a":1.5})");
  CHECK(yaml::write_kyaml(value) == R"(---
{
  "-a": 1.5,
  "8": "\"\x1f",
  a.io/b: "\
     1\n\
    \  2\n\
     \n\
     3\
    ",
  b: [{
    x: null,
  }, {
    "t": [[
      true,
    ]],
  }],
  e: [],
  l: [
    1,
    "a",
    {},
  ],
}
)");
}

TEST_CASE("KYAML reads back as the same value") {
  const std::string text =
      GENERATE(as<std::string>(), "", "<<", "No", "1_0", "2024-01-02", "\n", " a \n\tb\t\n ", "a\n\r\n\\",
               "a\n\u00a0\u2028\ufeff\u00e4", std::string(2'000, 'k'));
  const json::Value value = json::Value::object({{text, json::Value::array({text})}});
  CHECK(yaml::parse(yaml::write_kyaml(value)).value() == value);
}
