#include "libs/common/json/compact_text.h"

#include <catch2/catch.hpp>

#include <string>

TEST_CASE("the end of a value is found wherever its escapes and brackets lie in a block") {
  using namespace coxswain::json;
  for (const char* tricky :
       {"", "]}", "{[", ",", R"(\")", R"(\\)", R"(\\\"])", R"(\\\\)", R"(\"\"})", "\xdb\x9d"}) {
    for (std::size_t padding = 0; padding < 140; ++padding) {
      const std::string content = std::string(padding, 'x') + tricky, quoted = '"' + content + '"';
      CHECK(string_at(quoted + R"(,"next")", 0) == content);
      CHECK(count_items("{" + quoted + ":[" + quoted + R"(,1],"a":{}})") == 5);
      for (const std::string& value :
           {quoted, "[" + quoted + "]", "{" + quoted + ":[{},[" + quoted + "],1]}"}) {
        CAPTURE(value);
        CHECK(behind_value("[" + value + R"(,["]"]])", 1) == value.size() + 1);
        CHECK(behind_value(value, 0) == value.size());
        CHECK(behind_value(value.substr(0, value.size() - 2), 0) == value.size() - 2);
      }
    }
  }
}
