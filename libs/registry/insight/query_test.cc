#include "libs/registry/insight/query.h"

#include <catch2/catch.hpp>

namespace coxswain::registry::insight {

TEST_CASE("query parameters are typed and bounded") {
  const std::vector<Parameter> known = {required_parameter("q", "A word."),
                                        number_parameter("limit", "", 7, 10), flag_parameter("all", "")};
  const auto query = Query::parse(known, {{"q", "web"}, {"all", ""}, {"pretty", "true"}});
  REQUIRE(query.ok());
  CHECK(query->text("q") == "web");
  CHECK(query->number("limit") == 7);
  CHECK(query->flag("all"));
  CHECK_FALSE(Query::parse(known, {}).ok());
  CHECK_FALSE(Query::parse(known, {{"q", ""}}).ok());
  CHECK_FALSE(Query::parse(known, {{"q", "\xff"}}).ok());
  CHECK_FALSE(Query::parse(known, {{"q", std::string(1'025, 'a')}}).ok());
  CHECK(Query::parse(known, {{"q", "a"}, {"limit", "10"}}).ok());
  const std::pair<std::string, std::string> wrong[] = {{"limit", "11"}, {"limit", "-1"}, {"limit", "x"},
                                                       {"all", "yes"},  {"q", "again"},  {"other", "1"}};
  for (const auto& parameter : wrong) {
    INFO(parameter.first << "=" << parameter.second);
    CHECK_FALSE(Query::parse(known, {{"q", "a"}, parameter}).ok());
  }
}

}  // namespace coxswain::registry::insight
