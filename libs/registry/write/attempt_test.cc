#include "libs/registry/write/attempt.h"

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("a body that names another object than its URL changes nothing") {
  const std::string deployments = "/apis/apps/v1/namespaces/default/deployments";
  const std::string maps = "/api/v1/namespaces/default/configmaps", merge = "application/merge-patch+json";
  Cluster cluster;
  cluster.json("POST", deployments, 201,
               R"({"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"a":"b"}},
      "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  cluster.json("POST", maps, 201, R"({"metadata":{"name":"m"}})");
  const std::string scale = deployments + "/d/scale", map = maps + "/m";
  const std::string finalize = "/api/v1/namespaces/default/finalize";
  const std::string lease = "/apis/coordination.k8s.io/v1/namespaces/default/leases/l";
  struct Row {
    const char* method;
    std::string target, body;
    int code;
    const char* words;
  };
  const std::vector<Row> rows = {
      {"PUT", scale, R"({"metadata":{"name":"other"},"spec":{"replicas":3}})", 400,
       "does not match the name"},
      {"PUT", scale, R"({"metadata":{"name":"d","uid":"x"},"spec":{"replicas":3}})", 409,
       "UID in precondition: x"},
      {"PATCH", scale, R"({"metadata":{"uid":"x"},"spec":{"replicas":3}})", 409, "UID in precondition: x"},
      {"PUT", finalize, R"({"metadata":{"name":"other"},"spec":{}})", 400, "does not match the name"},
      {"PUT", finalize, R"({"metadata":{"name":"default","uid":"x"},"spec":{}})", 409,
       "UID in precondition: x"},
      {"PATCH", map, R"({"metadata":{"name":"other"}})", 400, "does not match the name"},
      {"PATCH", map, R"({"metadata":{"name":null}})", 400, "removes the name"},
      {"PATCH", map, R"({"metadata":{"namespace":"kube-system"}})", 400, "does not match the namespace"},
      {"PATCH", map, R"({"metadata":{"uid":"x"}})", 422, "metadata.uid: Invalid value"},
      {"PATCH", map, R"({"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"}})", 422, "immutable"},
      {"PUT", lease, R"({"metadata":{"name":"l","uid":"x"}})", 409, "UID in precondition: x"},
  };
  const store::Revision before = cluster.store->revision();
  for (const Row& row : rows) {
    INFO(row.method << " " << row.target << " " << row.body);
    const std::string type = std::string_view(row.method) == "PATCH" ? merge : "application/json";
    const json::Value status = cluster.json(row.method, row.target, row.code, row.body, type);
    CHECK(status.get_string("message").contains(row.words));
  }
  CHECK(cluster.store->revision() == before);
}

TEST_CASE("an object keeps its creationTimestamp, whatever a client sends") {
  const std::string maps = "/api/v1/namespaces/default/configmaps";
  Cluster cluster;
  const json::Value made = cluster.json("POST", maps, 201, R"({"metadata":{"name":"m"}})");
  const std::string other =
      R"({"metadata":{"name":"m","creationTimestamp":"2020-01-01T00:00:00Z"},"data":{"a":"b"}})";
  for (const char* method : {"PUT", "PATCH"}) {
    INFO(method);
    const bool patch = std::string_view(method) == "PATCH";
    const json::Value now = cluster.json(method, maps + "/m", 200, other,
                                         patch ? "application/merge-patch+json" : "application/json");
    CHECK(now.get_string_path({"data", "a"}) == "b");
    CHECK(now.get_string_path({"metadata", "creationTimestamp"}) ==
          made.get_string_path({"metadata", "creationTimestamp"}));
  }
}
