// Evictions and PodDisruptionBudgets.
#include <atomic>
#include <thread>

#include "libs/registry/subresources/pods/eviction_budget.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kMerge = "application/merge-patch+json";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kBudgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";

void make_running_pod(Cluster& cluster, const std::string& name) {
  cluster.json(
      "POST", kPods, 201,
      R"({"metadata":{"name":")" + name +
          R"(","labels":{"a":"b"}},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}})");
  cluster.json("PATCH", kPods + "/" + name + "/status", 200,
               R"({"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}})", kMerge);
}

json::Value evict(Cluster& cluster, const std::string& name, int code, const std::string& query = {}) {
  return cluster.json("POST", kPods + "/" + name + "/eviction" + query, code,
                      R"({"metadata":{"name":")" + name + "\"}}");
}

void make_budget(Cluster& cluster, const std::string& name, int allowed) {
  cluster.json("POST", kBudgets, 201,
               R"({"metadata":{"name":")" + name +
                   R"("},"spec":{"minAvailable":1,"selector":{"matchLabels":{"a":"b"}}}})");
  cluster.json("PATCH", kBudgets + "/" + name + "/status", 200,
               R"({"status":{"observedGeneration":1,"expectedPods":9,"currentHealthy":9,"desiredHealthy":1,
                   "disruptionsAllowed":)" +
                   std::to_string(allowed) + "}}",
               kMerge);
}

}  // namespace

TEST_CASE("a disruption budget allows or refuses an eviction") {
  struct Row {
    const char* why;
    const char* budget;  // the budget without its selector
    const char* pod;     // the pod's status
    int code;            // the error code, or 0 if the eviction is allowed
    const char* cause;   // the cause of the error, or the budget's status after the eviction
  };
  const char* const ready = R"({"phase":"Running","conditions":[{"type":"Ready","status":"True"}]})";
  const char* const unready = R"({"phase":"Running","conditions":[{"type":"Ready","status":"False"}]})";
  const char* const none = R"({"status":{"disruptionsAllowed":0,"currentHealthy":2,"desiredHealthy":2}})";
  const Row rows[] = {
      {"one of two", R"({"status":{"disruptionsAllowed":2}})", ready, 0,
       R"({"disruptionsAllowed":1,"disruptedPods":{"p":"1970-01-01T00:00:00Z"}})"},
      {"the last one", R"({"status":{"observedGeneration":3,"disruptionsAllowed":1}})", ready, 0,
       R"({"observedGeneration":3,"disruptionsAllowed":0,"disruptedPods":{"p":"1970-01-01T00:00:00Z"},
           "conditions":[{"type":"DisruptionAllowed","status":"False","observedGeneration":3,
             "lastTransitionTime":"1970-01-01T00:00:00Z","reason":"InsufficientPods","message":""}]})"},
      {"none", none, ready, 429, "The disruption budget b needs 2 healthy pods and has 2 currently"},
      {"the pod waits for its node", none, R"({"phase":"Pending"})", 0, ""},
      {"the pod has finished", none, R"({"phase":"Failed"})", 0, ""},
      {"an unready pod, and enough others", none, unready, 0, ""},
      {"an unready pod, and too few others",
       R"({"status":{"disruptionsAllowed":0,"currentHealthy":1,"desiredHealthy":2}})", unready, 429,
       "The disruption budget b needs 2 healthy pods and has 1 currently"},
      {"unready pods may always go",
       R"({"spec":{"unhealthyPodEvictionPolicy":"AlwaysAllow"},"status":{"currentHealthy":1,"desiredHealthy":2}})",
       unready, 0, ""},
      {"not counted yet",
       R"({"metadata":{"generation":2},"status":{"observedGeneration":1,"disruptionsAllowed":1}})", ready,
       429, "The disruption budget b is still being processed by the server."},
      {"not counted at all", R"({"status":{"disruptionsAllowed":0,"conditions":[
            {"type":"DisruptionAllowed","status":"False","reason":"SyncFailed","message":"no"}]}})",
       ready, 429,
       "The disruption budget b does not allow evicting pods currently because it failed sync: no"},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    json::Value budget = json::parse(row.budget).value();
    budget["metadata"].set("name", "b");
    budget["spec"].set("selector", json::Value::object());
    json::Value pod = json::parse(R"({"metadata":{"name":"p"}})").value();
    pod.set("status", json::parse(row.pod).value());
    const auto answer = ask_budgets({std::make_shared<const json::Value>(budget)}, pod, 0);
    REQUIRE(answer.ok() == (row.code == 0));
    if (!answer.ok()) {
      CHECK(answer.error().code == row.code);
      CHECK(answer.error().causes.front().reason == "DisruptionBudget");
      CHECK(answer.error().causes.front().message == row.cause);
    } else if (*row.cause == '\0') {
      CHECK(answer->is_null());
    } else {
      CHECK(*answer->find("status") == json::parse(row.cause).value());
    }
  }
}

TEST_CASE("an eviction is charged to the disruption budget") {
  Cluster cluster;
  for (const char* name : {"p1", "p2", "p3"}) make_running_pod(cluster, name);
  make_budget(cluster, "b", 1);
  evict(cluster, "p1", 201, "?dryRun=All");
  CHECK(cluster.json("GET", kBudgets + "/b", 200).find("status")->get_int("disruptionsAllowed") == 1);
  evict(cluster, "p1", 201);
  const json::Value pod = cluster.json("GET", kPods + "/p1", 200);
  CHECK(pod.find_path({"metadata", "deletionTimestamp"}) != nullptr);
  const json::Value& condition = pod.find_path({"status", "conditions"})->as_array().back();
  CHECK(condition.get_string("type") == "DisruptionTarget");
  CHECK(condition.get_string("reason") == "EvictionByEvictionAPI");
  const json::Value budget = cluster.json("GET", kBudgets + "/b", 200);
  CHECK(budget.find("status")->get_int("disruptionsAllowed") == 0);
  CHECK(budget.find_path({"status", "disruptedPods", "p1"}) != nullptr);

  const json::Value refused = evict(cluster, "p2", 429);
  CHECK(refused.get_string("reason") == "TooManyRequests");
  CHECK(refused.get_string("message") == "Cannot evict pod as it would violate the pod's disruption budget.");
  CHECK(refused.find_path({"details", "causes"})->as_array().at(0).get_string("reason") ==
        "DisruptionBudget");
  CHECK(cluster.json("GET", kPods + "/p2", 200).find_path({"metadata", "deletionTimestamp"}) == nullptr);

  make_budget(cluster, "second", 1);
  CHECK(evict(cluster, "p2", 500).get_string("message").contains("more than one PodDisruptionBudget"));
  cluster.json("DELETE", kBudgets + "/b", 200);
  evict(cluster, "p2", 201);
}

TEST_CASE("concurrent evictions never exceed the budget") {
  Cluster cluster;
  constexpr int kAllPods = 24;
  for (int i = 0; i < kAllPods; ++i) make_running_pod(cluster, "p" + std::to_string(i));
  make_budget(cluster, "b", 5);
  std::atomic<int> evicted{0}, refused{0};
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < 4; ++t) {
      threads.emplace_back([&, t] {
        for (int i = t; i < kAllPods; i += 4) {
          const std::string name = "p" + std::to_string(i);
          auto exchange = std::make_shared<LocalExchange>(
              make_request("POST", kPods + "/" + name + "/eviction",
                           R"({"metadata":{"name":")" + name + "\"}}", "application/json"));
          cluster.registry->handle(exchange);
          exchange->wait_done();
          if (exchange->status() == 201) ++evicted;
          if (exchange->status() == 429) ++refused;
        }
      });
    }
  }
  CHECK(evicted == 5);
  CHECK(refused == kAllPods - 5);
}
