// ResourceQuotas on the write path.
#include "libs/registry/write/quota.h"

#include <atomic>
#include <future>
#include <thread>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kMerge = "application/merge-patch+json";
const std::string kQuota = "/api/v1/namespaces/default/resourcequotas/q";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kMaps = "/api/v1/namespaces/default/configmaps";

// Creates a quota with the status that the controller would write.
void make_quota(Cluster& cluster, const std::string& hard, const std::string& used) {
  cluster.json("POST", "/api/v1/namespaces/default/resourcequotas", 201,
               R"({"metadata":{"name":"q"},"spec":{"hard":)" + hard + "}}");
  cluster.json("PATCH", kQuota + "/status", 200, R"({"status":{"hard":)" + hard + R"(,"used":)" + used + "}}",
               kMerge);
}

std::string used(Cluster& cluster) {
  return json::write(*cluster.json("GET", kQuota, 200).find_path({"status", "used"}));
}

std::string pod(const std::string& name) {
  return R"({"metadata":{"name":")" + name +
         R"("},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"1"}}}]}})";
}

std::string map(const std::string& name) { return R"({"metadata":{"name":")" + name + "\"}}"; }

}  // namespace

TEST_CASE("quota usage follows the lifecycle of the counted objects") {
  Cluster cluster;
  make_quota(cluster, R"({"pods":"2","requests.cpu":"8","resourcequotas":"1"})",
             R"({"pods":"0","requests.cpu":"0","resourcequotas":"1"})");
  cluster.json("POST", kPods + "?dryRun=All", 201, pod("a"));
  CHECK(used(cluster) == R"({"pods":"0","requests.cpu":"0","resourcequotas":"1"})");
  cluster.json("POST", kPods, 201, pod("a"));
  cluster.json("POST", kPods, 409, pod("a"));
  cluster.json("POST", kPods, 201, pod("b"));
  CHECK(used(cluster) == R"({"pods":"2","requests.cpu":"2","resourcequotas":"1"})");
  const json::Value refused = cluster.json("POST", kPods, 403, pod("c"));
  CHECK(refused.get_string("message") ==
        "pods \"c\" is forbidden: exceeded quota: q, requested: pods=1, used: pods=2, limited: pods=2");
  cluster.json("POST", kPods + "?dryRun=All", 403, pod("c"));
  cluster.json("POST", "/api/v1/namespaces/default/resourcequotas", 403, R"({"metadata":{"name":"second"}})");

  cluster.json("PATCH", kPods + "/a/status", 200, R"({"status":{"phase":"Succeeded"}})", kMerge);
  CHECK(used(cluster) == R"({"pods":"1","requests.cpu":"1","resourcequotas":"1"})");
  cluster.json("DELETE", kPods + "/b", 200);  // the pod is terminating, but still runs
  CHECK(used(cluster) == R"({"pods":"1","requests.cpu":"1","resourcequotas":"1"})");
  cluster.json("DELETE", kPods + "/b?gracePeriodSeconds=0", 200);
  cluster.json("DELETE", kPods + "/a?gracePeriodSeconds=0", 200);
  CHECK(used(cluster) == R"({"pods":"0","requests.cpu":"0","resourcequotas":"1"})");
  cluster.json("DELETE", kQuota, 200);
  cluster.json("POST", kPods, 201, pod("c"));
}

TEST_CASE("concurrent writes never exceed a quota") {
  Cluster cluster;
  make_quota(cluster, R"({"configmaps":"40"})", R"({"configmaps":"0"})");
  std::atomic<int> created{0}, refused{0};
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < 10; ++t) {
      threads.emplace_back([&, t] {
        for (int i = 0; i < 10; ++i) {
          const auto exchange = std::make_shared<LocalExchange>(make_request(
              "POST", kMaps, map(std::to_string(t) + "-" + std::to_string(i)), "application/json"));
          cluster.registry->handle(exchange);
          exchange->wait_done();
          if (exchange->status() == 201) ++created;
          if (exchange->status() == 403) ++refused;
        }
      });
    }
  }
  CHECK(created == 40);
  CHECK(refused == 60);
  CHECK(used(cluster) == R"({"configmaps":"40"})");
  cluster.json("DELETE", kMaps, 200);
  CHECK(used(cluster) == R"({"configmaps":"0"})");
}

TEST_CASE("writes under a quota do not wait for each other's commits") {
  Cluster cluster;
  make_quota(cluster, R"({"configmaps":"4"})", R"({"configmaps":"0"})");
  const store::Txn unrelated{{}, {{store::Op::Type::kPut, "unrelated", ""}}};
  std::promise<void> release;
  cluster.store->txn(unrelated, [until = release.get_future().share()](const auto&) { until.wait(); });
  while (!cluster.store->get("unrelated").ok()) std::this_thread::yield();
  std::vector<std::shared_ptr<LocalExchange>> exchanges;
  for (const char* name : {"a", "b", "a", "c", "d", "e"}) {
    exchanges.push_back(std::make_shared<LocalExchange>(make_request("POST", kMaps, map(name))));
    cluster.registry->handle(exchanges.back());
  }
  release.set_value();
  // An exchange runs its tasks only while the test waits for it, so no write has had a second attempt yet.
  REQUIRE(cluster.store->txn_wait(unrelated).ok());
  CHECK(used(cluster) == R"({"configmaps":"2"})");

  // The charge of the duplicate neither stays nor causes the refusal of "d".
  std::vector<int> codes;
  for (const auto& exchange : exchanges) codes.push_back(exchange->wait_done() ? exchange->status() : 0);
  CHECK(codes == std::vector{201, 201, 409, 201, 201, 403});
  CHECK(used(cluster) == R"({"configmaps":"4"})");
}

TEST_CASE("writes under a quota do not build on a write that will probably fail") {
  Cluster cluster;
  make_quota(cluster, R"({"configmaps":"2","pods":"1"})", R"({"configmaps":"0","pods":"0"})");
  cluster.json("POST", kMaps, 201, map("old"));
  const store::Txn unrelated{{}, {{store::Op::Type::kPut, "unrelated", ""}}};
  std::promise<void> release;
  cluster.store->txn(unrelated, [until = release.get_future().share()](const auto&) { until.wait(); });
  while (!cluster.store->get("unrelated").ok()) std::this_thread::yield();
  std::vector<std::shared_ptr<LocalExchange>> exchanges;
  const auto create = [&](const std::string& path, const std::string& body) {
    exchanges.push_back(std::make_shared<LocalExchange>(make_request("POST", path, body)));
    cluster.registry->handle(exchanges.back());
  };
  create(kPods, pod("a"));
  const int code = GENERATE(403, 409);
  create(code == 403 ? kPods : kMaps, code == 403 ? pod("b") : map("old"));
  create(kMaps, map("new"));
  release.set_value();
  REQUIRE(cluster.store->txn_wait(unrelated).ok());
  CHECK(used(cluster) == R"({"configmaps":"2","pods":"1"})");  // without a second attempt

  std::vector<int> codes;
  for (const auto& exchange : exchanges) codes.push_back(exchange->wait_done() ? exchange->status() : 0);
  CHECK(codes == std::vector{201, code, 201});
}

TEST_CASE("a creation that has not seen a new limit waits for the count, and is charged") {
  Cluster cluster;
  cluster.json("POST", "/api/v1/namespaces/default/resourcequotas", 201,
               R"({"metadata":{"name":"q"},"spec":{"hard":{"configmaps":"2"}}})");
  const store::Txn unrelated{{}, {{store::Op::Type::kPut, "unrelated", ""}}};
  std::promise<void> release;
  cluster.store->txn(unrelated, [until = release.get_future().share()](const auto&) { until.wait(); });
  while (!cluster.store->get("unrelated").ok()) std::this_thread::yield();
  const auto limit = std::make_shared<LocalExchange>(
      make_request("PATCH", kQuota + "/status", R"({"status":{"hard":{"configmaps":"2"}}})", kMerge));
  const auto creation = std::make_shared<LocalExchange>(make_request("POST", kMaps, map("a")));
  cluster.registry->handle(limit);
  cluster.registry->handle(creation);
  release.set_value();
  REQUIRE(limit->wait_done());
  CHECK_FALSE(creation->wait_done(20));
  cluster.json("GET", kMaps + "/a", 404);

  cluster.json("PATCH", kQuota + "/status", 200, R"({"status":{"used":{"configmaps":"0"}}})", kMerge);
  REQUIRE(creation->wait_done());
  CHECK(creation->status() == 201);
  CHECK(used(cluster) == R"({"configmaps":"1"})");
}
