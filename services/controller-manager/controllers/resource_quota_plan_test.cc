#include "services/controller-manager/controllers/resource_quota_plan.h"

#include <catch2/catch.hpp>

#include "libs/common/json/paths.h"

namespace coxswain::controllers {
namespace {

using Needs = QuotaSum::Needs;

json::Value parsed(const std::string& text) {
  auto value = json::parse(text);
  if (!value.ok()) FAIL(text);
  return *value;
}

TEST_CASE("a quota requests only the data that it needs about each kind") {
  struct Row {
    const char* spec;
    api::QuotaKind kind;
    Needs needs;
  };
  const api::QuotaKind pods("", "pods"), maps("", "configmaps"), sets("apps", "replicasets");
  for (const Row& row : {
           Row{R"({"hard":{"pods":"1"}})", pods, Needs::kObjects},
           Row{R"({"hard":{"count/pods":"1"}})", pods, Needs::kNumber},
           Row{R"({"hard":{"count/pods":"1"},"scopes":["BestEffort"]})", pods, Needs::kObjects},
           Row{R"({"hard":{"pods":"1"}})", maps, Needs::kNothing},
           Row{R"({"hard":{"configmaps":"1"}})", maps, Needs::kNumber},
           Row{R"({"hard":{"configmaps":"1"},"scopes":["BestEffort"]})", maps, Needs::kNothing},
           Row{R"({"hard":{"count/replicasets.apps":"1"}})", sets, Needs::kNumber},
       }) {
    INFO(row.spec);
    const json::Value quota = json::Value::object({{"spec", parsed(row.spec)}});
    CHECK(QuotaSum(quota, 0).begin(row.kind) == row.needs);
  }
}

TEST_CASE("the objects of a namespace are added up for a quota") {
  const json::Value quota = parsed(
      R"({"spec":{"hard":{"pods":"5","requests.cpu":"4","configmaps":"9","count/odd.example.com":"1","count/x.y":"1"}},
          "status":{"hard":{"pods":"3","services":"1"},"used":{"pods":"7","services":"1","count/x.y":"1"}}})");
  QuotaSum sum(quota, 0);
  const api::QuotaKind pods("", "pods"), maps("", "configmaps");
  REQUIRE(sum.begin(pods) == Needs::kObjects);
  REQUIRE(sum.begin(maps) == Needs::kNumber);
  CHECK(sum.has_others());
  const json::Value pod = parsed(R"({"spec":{"containers":[{"resources":{"requests":{"cpu":"250m"}}}]}})");
  json::Value done = pod;
  done["status"].set("phase", "Succeeded");
  for (const json::Value* one : {&pod, &pod, static_cast<const json::Value*>(&done)}) sum.add(pods, *one);
  sum.add_number(maps, 3);
  CHECK(
      sum.status() ==
      parsed(
          R"({"hard":{"pods":"5","requests.cpu":"4","configmaps":"9","count/odd.example.com":"1","count/x.y":"1"},
                   "used":{"pods":"2","requests.cpu":"500m","configmaps":"3","count/x.y":"1"}})"));
}

TEST_CASE("a kind that cannot be listed keeps its usage, or stays without one") {
  const json::Value quota = parsed(R"({"spec":{"hard":{"pods":"5","cpu":"4","configmaps":"9"}},
                                       "status":{"used":{"pods":"3"}}})");
  QuotaSum sum(quota, 0);
  const api::QuotaKind pods("", "pods"), maps("", "configmaps");
  sum.begin(pods);
  sum.add(pods, parsed("{}"));
  sum.give_up(pods);
  sum.begin(maps);
  CHECK(api::to_json(sum.used()) == parsed(R"({"configmaps":"0","pods":"3"})"));
}

TEST_CASE("the patch of the limits leaves only the tracked usage") {
  for (const auto& [status, patch] : {
           std::pair("{}", R"({"hard":{"pods":"2"},"used":{}})"),
           std::pair(R"({"used":{"pods":"0"}})", R"({"hard":{"pods":"2"},"used":{"pods":null}})"),
           std::pair(R"({"hard":{"pods":"1","cpu":"1"},"used":{"pods":"0","cpu":"0"}})",
                     R"({"hard":{"pods":"2","cpu":null},"used":{"cpu":null}})"),
           std::pair(R"({"hard":{"pods":"2"}})", "null"),
       }) {
    INFO(status);
    json::Value quota = parsed(R"({"spec":{"hard":{"pods":"2"}}})");
    quota.set("status", parsed(status));
    CHECK(json::member_or_null(patch_of_limits(quota), "status") == parsed(patch));
  }
}

}  // namespace
}  // namespace coxswain::controllers
