#include "libs/registry/documents/entry_limit.h"

#include "libs/registry/documents/stored_object.h"
#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

// Repeats `element` `count` times, and replaces its # with the index.
std::string many_entries(std::size_t count, const std::string& element = R"("k#":"")") {
  std::string out;
  for (std::size_t i = 0; i < count; ++i)
    out += (i == 0 ? "" : ",") + std::string(element).replace(element.find('#'), 1, std::to_string(i));
  return out;
}

const std::string kInDefault = "/api/v1/namespaces/default/";

}  // namespace

TEST_CASE("an object has a limited number of labels and similar entries, at any depth") {
  struct Row {
    std::string resource, head, element, tail;
  };
  const std::string text = R"("k#":"")", outside = R"("spec":{"type":"ExternalName","externalName":"a.b"}})";
  const std::string pod = R"("spec":{"containers":[{"name":"c","image":"i"}])";
  const Row rows[] = {
      {"services", R"(,"labels":{)", text, "}}," + outside},
      {"services", R"(,"annotations":{)", text, "}}," + outside},
      {"services", R"(},"spec":{"clusterIP":"None","selector":{)", text, "}}}"},
      {"configmaps", R"(,"finalizers":[)", R"("a/f#")", "]}}"},
      {"configmaps", R"(,"ownerReferences":[)", R"({"apiVersion":"v1","kind":"K","name":"n","uid":"#"})",
       "]}}"},
      {"podtemplates", R"(},"template":{)" + pod + R"(},"metadata":{"labels":{)", text, "}}}}"},
      {"pods",
       "}," + pod + R"(,"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[)",
       R"({"topologyKey":"t","labelSelector":{"matchLabels":{"k#":""}}})", "]}}}}"},
  };
  Cluster cluster;
  for (const Row& row : rows) {
    INFO(row.resource << row.head);
    const auto create = [&](std::size_t count, int code) {
      return cluster.json(
          "POST", kInDefault + row.resource + "?dryRun=All", code,
          R"({"metadata":{"name":"x")" + row.head + many_entries(count, row.element) + row.tail);
    };
    create(kMostEntries, 201);
    CHECK_THAT(create(kMostEntries + 1, 422).get_string("message"), Catch::Contains("Too many: 2001"));
  }
  cluster.json("POST", kInDefault + "configmaps", 201,
               R"({"metadata":{"name":"x"},"data":{)" + many_entries(kMostEntries + 1) + "}}");
  cluster.json("POST", kInDefault + "pods", 201, R"({"metadata":{"name":"x"},)" + pod + "}}");
  const std::string annotated = R"("metadata":{"annotations":{)" + many_entries(kMostEntries + 1) + "}}}";
  cluster.json("PATCH", kInDefault + "pods/x/status", 422, "{" + annotated, "application/merge-patch+json");
  cluster.json("POST", kInDefault + "pods/x/binding", 422, R"({"target":{"name":"n"},)" + annotated);
}

TEST_CASE("an old object with too many labels can be updated and deleted, but cannot grow") {
  Cluster cluster;
  const Encoded old = encode(*json::parse(
      R"({"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"x","namespace":"default","uid":"u","labels":{)" +
      many_entries(2 * kMostEntries) + "}}}"));
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, "/registry/core/configmaps/default/x", old.bytes, old.splice_at});
  REQUIRE(cluster.store->txn_wait(std::move(txn)).ok());
  const std::string target = kInDefault + "configmaps/x", merge = "application/merge-patch+json";
  cluster.json("PATCH", target, 200, R"({"metadata":{"labels":{"k0":null,"new":""}},"data":{"a":""}})",
               merge);
  cluster.json("PATCH", target, 422, R"({"metadata":{"labels":{"more":""}}})", merge);
  cluster.json("DELETE", target + "?propagationPolicy=Foreground", 200);
  cluster.json("PATCH", target, 200, R"({"metadata":{"finalizers":null}})", merge);
  cluster.json("GET", target, 404);
}

}  // namespace coxswain::registry
