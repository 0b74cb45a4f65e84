#include "cli/printer.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("tables are aligned and honour priorities") {
  const json::Value table = *json::parse(R"({
    "columnDefinitions": [{"name":"Name","format":"name"},{"name":"Ready"},{"name":"Node","priority":1}],
    "rows": [
      {"cells":["web","1/1","n1"],"object":{"metadata":{"namespace":"default","labels":{"a":"b"}}}},
      {"cells":["a-long-name",3,null],"object":{"metadata":{"namespace":"x"}}}]})");
  cli::TableOptions options;
  CHECK(cli::format_table(table, options) == "NAME          READY\nweb           1/1\na-long-name   3\n");
  options.wide = true;
  options.headers = false;
  CHECK(cli::format_table(table, options) == "web           1/1   n1\na-long-name   3     <none>\n");
  options = {};
  options.with_namespace = true;
  options.show_labels = true;
  options.name_prefix = "pod/";
  CHECK(cli::format_table(table, options) ==
        "NAMESPACE   NAME              READY   LABELS\n"
        "default     pod/web           1/1     a=b\n"
        "x           pod/a-long-name   3       <none>\n");
  CHECK(cli::format_table(*json::parse(R"({"columnDefinitions":[],"rows":[]})"), options).empty());
}

TEST_CASE("a watch names its columns only once") {
  cli::TablePrinter printer({});
  const auto event = [&](const char* text) { return printer.format(*json::parse(text)); };
  CHECK(
      event(
          R"({"columnDefinitions":[{"name":"Name"},{"name":"Status"}],"rows":[{"cells":["web-1","Pending"]}]})") ==
      "NAME    STATUS\nweb-1   Pending\n");
  CHECK(event(R"({"columnDefinitions":null,"rows":[{"cells":["web-1","Running"]}]})") == "web-1   Running\n");
  CHECK(event(R"({"rows":[{"cells":["a","Running"]}]})") == "a       Running\n");
}

TEST_CASE("untrusted text cannot break out of its cell") {
  const json::Value table = *json::parse(R"({"columnDefinitions":[{"name":"Reason"},{"name":"Message"}],
    "rows":[{"cells":["\u001b[31mred","one\ntwo"]},{"cells":["é","x"]}]})");
  CHECK(cli::format_table(table, {}) == "REASON      MESSAGE\n^[[31mred   one...\né           x\n");
}

TEST_CASE("one very wide cell does not widen all rows") {
  const std::string wide(100'000, 'x');
  CHECK(cli::align({{"a", "1"}, {wide, "2"}, {"longer", "3"}}) ==
        "a        1\n" + wide + "   2\nlonger   3\n");
}

TEST_CASE("columns for labels") {
  const json::Value table = *json::parse(R"({"columnDefinitions":[{"name":"Name"}],"rows":[
    {"cells":["a"],"object":{"metadata":{"labels":{"x.io/app":"web"}}}},{"cells":["b"],"object":{"metadata":{}}}]})");
  cli::TableOptions options;
  options.label_columns = {"x.io/app", "tier"};
  CHECK(cli::format_table(table, options) == "NAME   APP   TIER\na      web   \nb            \n");
}
