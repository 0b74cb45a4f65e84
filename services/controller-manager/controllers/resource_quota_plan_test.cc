#include "services/controller-manager/controllers/resource_quota_plan.h"

#include <catch2/catch.hpp>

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

TEST_CASE("changed limits of an already counted quota apply at once") {
  const auto knows_all = [](const char* hard, const char* status) {
    const json::Value quota = json::Value::object(
        {{"spec", json::Value::object({{"hard", parsed(hard)}})}, {"status", parsed(status)}});
    return QuotaSum(quota, 0).knows_all();
  };
  CHECK(knows_all(R"({"pods":"2"})", R"({"hard":{"pods":"1"},"used":{"pods":"1"}})"));
  CHECK_FALSE(knows_all(R"({"pods":"1"})", R"({"hard":{"pods":"1"},"used":{"pods":"1"}})"));
  CHECK_FALSE(knows_all(R"({"pods":"1","cpu":"1"})", R"({"hard":{"pods":"1"},"used":{"pods":"1"}})"));
  CHECK_FALSE(knows_all(R"({"pods":"1"})", "{}"));
}

}  // namespace
}  // namespace coxswain::controllers
