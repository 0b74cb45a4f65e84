// Bodies that are designed to be expensive: deeply nested ones, and those with many errors. tests/cost
// measures the cost of parsers and checks.
#include <future>
#include <catch2/catch.hpp>

#include "libs/registry/request/test_timed_exchange.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kRevisions = "/apis/apps/v1/namespaces/default/controllerrevisions";

std::string repeat(const std::string& text, int count) {
  std::string out;
  for (int i = 0; i < count; ++i) out += text;
  return out;
}

// A ControllerRevision whose data makes it `levels` deep.
std::string deep_revision(const std::string& name, int levels) {
  const int inner = levels - 1;
  return R"({"metadata":{"name":")" + name + R"("},"revision":1,"data":)" + repeat(R"({"a":)", inner) + "1" +
         repeat("}", inner) + "}";
}

std::string field(int number, const std::string& body) {
  std::string size;
  std::size_t n = body.size();
  for (; n >= 128; n >>= 7) size += static_cast<char>((n & 0x7f) | 0x80);
  return static_cast<char>(number << 3 | 2) + size + static_cast<char>(n) + body;
}

void store_bytes(Cluster& cluster, const std::string& key, const std::string& value) {
  std::promise<bool> done;
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, key, value});
  cluster.store->txn(std::move(txn), [&done](Result<store::TxnResult> result) {
    done.set_value(result.ok() && result->succeeded);
  });
  REQUIRE(done.get_future().get());
}

}  // namespace

TEST_CASE("the response to a body with many errors is short") {
  Cluster cluster;
  std::string containers = "{}";
  for (int i = 1; i < 4000; ++i) containers += ",{}";
  auto pod =
      cluster.send("POST", kPods, R"({"metadata":{"name":"p"},"spec":{"containers":[)" + containers + "]}}");
  CHECK(pod->status() == 422);
  CHECK(pod->body().size() < 100'000);
  const json::Value status = json::parse(pod->body()).value();
  CHECK(status.find_path({"details", "causes"})->as_array().size() == api::StatusCauses::kMax);
  CHECK(status.get_string("message").contains("more errors]"));

  containers += repeat("," + containers, 20);
  CHECK(
      cluster.send("POST", kPods, R"({"metadata":{"name":"p"},"spec":{"containers":[)" + containers + "]}}")
          ->status() == 413);

  std::string unknown;
  for (int i = 0; i < 20'000; ++i) unknown += ",\"unknown" + std::to_string(i) + "\":1";
  auto map = cluster.send("POST", kMaps, R"({"metadata":{"name":"m"})" + unknown + "}");
  REQUIRE(map->status() == 201);
  std::size_t warnings = 0;
  for (const http::Header& header : map->headers())
    warnings += header.first == "Warning" ? header.second.size() : 0;
  CHECK(warnings > 0);
  CHECK(warnings < 8192);
}

TEST_CASE("the depth of an object is limited however the object is sent") {
  Cluster cluster;
  CHECK(cluster.send("POST", kRevisions, deep_revision("fits", json::kMaxObjectDepth))->status() == 201);
  CHECK(cluster.send("POST", kRevisions, deep_revision("deep", json::kMaxObjectDepth + 1))->status() == 400);
  CHECK(cluster.send("POST", kRevisions + "?dryRun=All", deep_revision("deep", json::kMaxObjectDepth + 1))
            ->status() == 400);
  CHECK(
      cluster.send("POST", kRevisions, deep_revision("deep", json::kMaxObjectDepth + 1), "application/yaml")
          ->status() == 400);
  // The protobuf decoder counts nested messages, and each message here becomes two levels of JSON.
  std::string raw = field(1, field(1, "deep"));
  for (int i = 0; i < 40; ++i) {
    const std::string inner = std::string("k8s\0", 4) +
                              field(1, field(1, "apps/v1") + field(2, "ControllerRevision")) + field(2, raw);
    raw = field(1, field(1, "deep")) + field(2, field(1, inner));
  }
  const std::string body = std::string("k8s\0", 4) +
                           field(1, field(1, "apps/v1") + field(2, "ControllerRevision")) + field(2, raw);
  CHECK(cluster.send("POST", kRevisions, body, "application/vnd.kubernetes.protobuf")->status() == 201);
  cluster.json("POST", kRevisions, 201, R"({"metadata":{"name":"flat"},"revision":1,"data":{}})");
  const std::string patch =
      R"([{"op":"add","path":"/metadata/annotations","value":{}},{"op":"add","path":"/data","value":)" +
      repeat(R"({"a":)", json::kMaxObjectDepth) + "1" + repeat("}", json::kMaxObjectDepth) + "}]";
  CHECK(cluster.send("PATCH", kRevisions + "/flat", patch, "application/json-patch+json")->status() >= 400);
}

TEST_CASE("an object of maximum depth works in lists, Tables and watches") {
  Cluster cluster;
  const std::string revision = std::to_string(cluster.store->revision());
  cluster.json("POST", kRevisions, 201, deep_revision("deep", json::kMaxObjectDepth));
  cluster.json("PATCH", kRevisions + "/deep", 200, R"({"metadata":{"labels":{"a":"b"}}})",
               "application/merge-patch+json");
  cluster.json("GET", kRevisions, 200);
  const std::string table = "application/json;as=Table;g=meta.k8s.io;v=v1";
  auto request = make_request(
      "GET", kRevisions + "?watch=1&labelSelector=a%3Db&includeObject=Object&resourceVersion=" + revision);
  request.headers.emplace_back("Accept", table);
  auto watch = std::make_shared<TimedExchange>(std::move(request));
  cluster.registry->handle(watch);
  // The object no longer matches the selector, so the event has its previous state.
  cluster.json("PATCH", kRevisions + "/deep", 200, R"({"metadata":{"labels":{"a":"c"}}})",
               "application/merge-patch+json");
  CHECK(watch->wait_body([](const std::string& text) { return text.contains("DELETED"); }));
  watch->close();
}

TEST_CASE("an unreadable stored object gives 500 for every verb, and the server keeps running") {
  Cluster cluster;
  store_bytes(cluster, "/registry/core/configmaps/default/bad", "{\"kind\":\"ConfigMap\",");
  const std::string target = kMaps + "/bad";
  const std::string table = "application/json;as=Table;g=meta.k8s.io;v=v1";
  CHECK(cluster.send("GET", target, "", "", {{"Accept", table}})->status() == 500);
  CHECK(cluster.send("GET", kMaps, "", "", {{"Accept", table}})->status() == 500);
  CHECK(cluster.send("GET", kMaps + "?labelSelector=a")->status() == 200);
  CHECK(cluster.send("PUT", target, R"({"metadata":{"name":"bad"}})")->status() == 500);
  CHECK(cluster.send("PATCH", target, "{}", "application/merge-patch+json")->status() == 500);
  CHECK(cluster.send("DELETE", target)->status() == 500);
  store_bytes(cluster, "/registry/core/pods/default/bad", "[]");
  const std::string binding = R"({"target":{"name":"n"}})";
  CHECK(cluster.send("POST", kPods + "/bad/binding", binding)->status() == 500);
  CHECK(cluster.send("POST", kPods + "/bad/eviction", "{}")->status() == 500);
  CHECK(cluster.send("GET", kPods + "/bad/log")->status() == 500);
  auto request = make_request("GET", kMaps + "?watch=1");
  request.headers.emplace_back("Accept", table);
  auto watch = std::make_shared<TimedExchange>(std::move(request));
  cluster.registry->handle(watch);
  CHECK(watch->wait_body([](const std::string& text) { return text.contains("ERROR"); }));
  watch->close();
}
