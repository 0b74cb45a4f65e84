#include "services/controller-manager/controllers/config_rollout_plan.h"

#include <catch2/catch.hpp>

#include "libs/api/rules/followed_config.h"

using namespace coxswain;

TEST_CASE("a rollout follows only a change of data that running pods may have read") {
  const struct {
    const char* record;
    controllers::ConfigSource source;
    const char* written;  // "": no patch
    bool rolls;
  } cases[] = {
      {"", {false, "1"}, R"({"key":"k","secret/a":"1"})", false},
      {R"({"key":"k","secret/a":"1"})", {false, "1"}, "", false},
      {R"({"key":"k","secret/a":"1"})", {false, "2"}, R"({"key":"k","secret/a":"2"})", true},
      {R"({"key":"k","secret/a":"1"})", {true, ""}, "", false},
      {R"({"key":"k","secret/a":""})", {false, "1"}, R"({"key":"k","secret/a":"1"})", false},
      {R"({"key":"k","secret/a":""})", {true, "1"}, R"({"key":"k","secret/a":"1"})", true},
      {R"({"key":"k","secret/b":"1"})", {true, "2"}, R"({"key":"k","secret/a":"2"})", false},
      {R"({"key":"other","secret/a":"1"})", {false, "2"}, R"({"key":"k","secret/a":"2"})", false},
      {"[1", {false, "1"}, R"({"key":"k","secret/a":"1"})", false},
  };
  for (const auto& [record, source, written, rolls] : cases) {
    INFO(record);
    json::Value workload;
    workload["metadata"]["annotations"] =
        json::Value::object({{api::kFollowConfig, "true"}, {api::kFollowedConfig, record}});
    const auto plan = controllers::plan_config_rollout(workload, {{"secret/a", source}}, "k", 0);
    CHECK(plan.patch.get_string_path({"metadata", "annotations", api::kFollowedConfig}) == written);
    CHECK((plan.patch.find("spec") != nullptr) == rolls);
  }
}
