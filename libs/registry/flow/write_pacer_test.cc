#include "libs/registry/flow/write_pacer.h"

#include <atomic>
#include <chrono>

#include "libs/registry/test_cluster.h"
#include "libs/registry/test_follower_store.h"

using namespace coxswain;
using namespace coxswain::registry;

TEST_CASE("after a burst, a user stores large objects at a fixed rate") {
  constexpr std::size_t kSecond = WritePacer::kBytesPerSecond, kBurst = WritePacer::kBurstBytes;
  WritePacer pacer;
  CHECK(pacer.charge("a", kBurst, 0, 1'000) == 0);
  CHECK(pacer.charge("a", kSecond, 2'000, 1'000) == 1'000);
  CHECK(pacer.charge("a", kSecond, 2'000, 1'000) == 2'000);
  CHECK(pacer.charge("b", kSecond, 0, 1'000) == 0);
  // A refused write costs nothing.
  CHECK_FALSE(pacer.charge("a", kSecond, 2'000, 1'000).has_value());
  CHECK(pacer.charge("a", kSecond, 2'000, 2'000) == 2'000);
  // A long pause saves up only one burst.
  CHECK(pacer.charge("a", kBurst + kSecond, 2'000, 900'000) == 1'000);
}

TEST_CASE("no bytes are free for a while after the controller-manager has lagged") {
  WritePacer pacer;
  pacer.report_lag(WritePacer::kLagMs - 1, 1'000);
  CHECK(pacer.free_bytes(1'000) == WritePacer::kFreeBytes);
  pacer.report_lag(WritePacer::kLagMs, 2'000);
  pacer.report_lag(0, 3'000);
  CHECK(pacer.free_bytes(1'999 + WritePacer::kStrictMs) == 0);
  CHECK(pacer.free_bytes(2'000 + WritePacer::kStrictMs) == WritePacer::kFreeBytes);
}

TEST_CASE("a large write pays for each commit that it loses") {
  struct Contested : FollowerStore {
    using FollowerStore::FollowerStore;
    void txn(store::Txn txn, TxnDone done) override {
      if (txn.ops.front().key.ends_with("/large") && losses_left-- > 0)
        txn.compares.push_back({"/absent", 1});
      FollowerStore::txn(std::move(txn), std::move(done));
    }
    std::atomic<int> losses_left = 24;
  };
  const std::string pods = "/api/v1/namespaces/default/pods",
                    budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets",
                    merge = "application/merge-patch+json";
  const auto pod = [](std::size_t bytes) {
    return R"({"metadata":{"name":"large"},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i",
        "args":[")" +
           std::string(bytes, 'x') + R"("]}]}})";
  };
  Cluster cluster;
  http::Request request = make_request("POST", pods, pod(1'000'000));
  SECTION("a creation") {}
  SECTION("an eviction") {
    // Either the pod or its budget is large.
    const std::size_t pod_bytes = GENERATE(1'000'000, 1);
    std::string values = R"("x")";
    while (pod_bytes + values.size() < 1'000'000) values += ",\"" + std::string(60, 'x') + "\"";
    cluster.json("POST", pods, 201, pod(pod_bytes));
    cluster.json("PATCH", pods + "/large/status", 200,
                 R"({"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}})", merge);
    cluster.json("POST", budgets, 201,
                 R"({"metadata":{"name":"b"},"spec":{"minAvailable":0,"selector":{"matchExpressions":[
                     {"key":"a","operator":"NotIn","values":[)" +
                     values + "]}]}}}");
    cluster.json("PATCH", budgets + "/b/status", 200,
                 R"({"status":{"observedGeneration":1,"disruptionsAllowed":1}})", merge);
    request = make_request("POST", pods + "/large/eviction", "{}");
  }
  Contested contested(*cluster.store);
  Registry registry(contested, {.authenticate = false, .authorize = false});
  REQUIRE(registry.bootstrap().ok());
  request.headers.emplace_back("Impersonate-User", "tenant");
  const auto exchange = std::make_shared<LocalExchange>(std::move(request));
  const auto began = std::chrono::steady_clock::now();
  registry.handle(exchange);
  REQUIRE(exchange->wait_done(300'000));
  CHECK(exchange->status() == 201);
  // 25 MB take almost two seconds more than the burst.
  CHECK(std::chrono::steady_clock::now() - began > std::chrono::milliseconds(1'500));
}
