// Tests the request pipeline with an in-memory store and without sockets.
#include <algorithm>
#include <functional>
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/registry/test_cluster.h"
#include "libs/registry/test_follower_store.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";
const std::string kPods = "/api/v1/namespaces/default/pods";

std::string config_map(const std::string& name, const std::string& data = "{}",
                       const std::string& labels = "{}") {
  return R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":")" + name + R"(","labels":)" + labels +
         R"(},"data":)" + data + "}";
}

}  // namespace

TEST_CASE("create, get, update, delete keep Kubernetes' contract") {
  Cluster cluster;
  const json::Value made = cluster.json("POST", kMaps, 201, config_map("a", R"({"k":"v"})"));
  CHECK_FALSE(made.get_string_path({"metadata", "uid"}).empty());
  CHECK_FALSE(made.get_string_path({"metadata", "creationTimestamp"}).empty());
  const std::string revision = made.get_string_path({"metadata", "resourceVersion"});
  CHECK(cluster.json("GET", kMaps + "/a", 200) == made);
  CHECK(cluster.json("POST", kMaps, 409, config_map("a")).get_string("reason") == "AlreadyExists");

  // Nothing changed: no new revision.
  CHECK(cluster.json("PUT", kMaps + "/a", 200, config_map("a", R"({"k":"v"})"))
            .get_string_path({"metadata", "uid"}) == made.get_string_path({"metadata", "uid"}));
  json::Value stale = made;
  json::Value changed = made;
  changed["data"].set("k", "w");
  const json::Value updated = cluster.json("PUT", kMaps + "/a", 200, json::write(changed));
  CHECK(updated.get_string_path({"metadata", "resourceVersion"}) != revision);
  stale["data"].set("k", "x");
  const json::Value conflict = cluster.json("PUT", kMaps + "/a", 409, json::write(stale));
  CHECK(conflict.get_string("message") ==
        "Operation cannot be fulfilled on configmaps \"a\": the object has been modified; please apply your "
        "changes to "
        "the latest version and try again");
  CHECK(cluster.json("DELETE", kMaps + "/a", 200).get_string("status") == "Success");
  CHECK(cluster.json("GET", kMaps + "/a", 404).get_string("message") == "configmaps \"a\" not found");
}

TEST_CASE("a no-op update writes nothing") {
  Cluster cluster;
  const json::Value made = cluster.json("POST", kMaps, 201, config_map("a", R"({"k":"v"})"));
  const json::Value same = cluster.json("PUT", kMaps + "/a", 200, json::write(made));
  CHECK(same.get_string_path({"metadata", "resourceVersion"}) ==
        made.get_string_path({"metadata", "resourceVersion"}));
}

TEST_CASE("bad requests change nothing and say what is wrong") {
  struct Row {
    const char* method;
    std::string target;
    std::string body;
    const char* type;
    int code;
    const char* says;
  };
  const std::string deep(200, '[');
  const Row row = GENERATE_COPY(values<Row>({
      {"POST", kMaps, "{", "application/json", 400, "JSON"},
      {"POST", kMaps, "a: [", "application/yaml", 400, "YAML"},
      {"POST", kMaps, "nope", "application/vnd.kubernetes.protobuf", 400, "protobuf"},
      {"POST", kMaps, deep, "application/json", 400, "nested too deeply"},
      {"POST", kMaps, "{}", "text/html", 415, "application/json"},
      {"HEAD", kMaps, "", "", 405, "head is not supported"},
      {"HEAD", kMaps + "/a", "", "", 405, "head is not supported"},
      {"POST", kMaps, "[]", "application/json", 400, "object"},
      {"POST", kMaps, R"({"kind":"Pod","apiVersion":"v1"})", "application/json", 400, "does not match"},
      {"POST", kMaps, config_map("Bad_Name"), "application/json", 422, "metadata.name"},
      {"POST", kMaps, config_map("a", "{}", R"({"-":"x"})"), "application/json", 422, "metadata.labels"},
      {"POST", kMaps, config_map("a", "[1]"), "application/json", 400, ""},
      {"POST", kMaps + "?fieldValidation=Strict", R"({"metadata":{"name":"a"},"foo":1})", "application/json",
       400, "unknown field \"foo\""},
      {"POST", kMaps + "?fieldValidation=Strict", R"({"metadata":{"name":"a","name":"b"}})",
       "application/json", 400, "duplicate field"},
      {"POST", kMaps + "?fieldValidation=Odd", config_map("a"), "application/json", 422, "fieldValidation"},
      {"POST", kMaps + "?dryRun=Some", config_map("a"), "application/json", 422, "dryRun"},
      {"POST", "/api/v1/namespaces/none/configmaps", config_map("a"), "application/json", 404,
       "namespaces \"none\" not found"},
      {"POST", kMaps, R"({"metadata":{"name":"a","resourceVersion":"1"}})", "application/json", 500,
       "resourceVersion should not be set"},
      {"PUT", kMaps + "/zz", config_map("zz"), "application/json", 404, "not found"},
      {"PUT", kMaps + "/zz", config_map("yy"), "application/json", 400, "does not match"},
      {"GET", kMaps + "?labelSelector=a%20b", "", "", 400, ""},
      {"GET", kMaps + "?fieldSelector=spec.x%3D1", "", "", 400, "field label not supported"},
      {"GET", kMaps + "?limit=x", "", "", 400, "limit"},
      {"GET", kMaps + "?continue=zzz", "", "", 400, "continue"},
      {"GET", kMaps + "?resourceVersion=abc", "", "", 400, "resource version"},
      {"GET", kMaps + "?resourceVersion=99999", "", "", 504, "Too large resource version"},
      {"GET", kMaps + "?resourceVersionMatch=Exact", "", "", 422, "resourceVersionMatch"},
      {"GET", "/api/v1/nothing", "", "", 404, "could not find"},
      {"GET", "/nothing", "", "", 404, "could not find"},
      {"POST", "/api/v1/configmaps", config_map("a"), "application/json", 405, ""},
      {"PATCH", kMaps + "/a", "{}", "application/apply-patch+yaml", 422, "fieldManager"},
      {"DELETE", kMaps + "/a?propagationPolicy=Odd", "", "", 422, "propagationPolicy"},
  }));
  Cluster cluster;
  const store::Revision before = cluster.store->revision();
  auto exchange = cluster.send(row.method, row.target, row.body, row.type);
  INFO(row.method << " " << row.target << " " << row.body << " -> " << exchange->body());
  CHECK((exchange->status() == row.code || (row.code == 400 && exchange->status() == 422 && *row.says == 0)));
  CHECK(exchange->body().contains("\"kind\":\"Status\""));
  CHECK(json::parse(exchange->body())->get_string("message").contains(row.says));
  CHECK(cluster.store->revision() == before);
}

TEST_CASE("unknown fields warn by default and are dropped") {
  Cluster cluster;
  auto exchange = cluster.send("POST", kMaps, R"({"metadata":{"name":"a"},"foo":1})");
  REQUIRE(exchange->status() == 201);
  CHECK(http::find_header(exchange->headers(), "Warning") == "299 - \"unknown field \\\"foo\\\"\"");
  CHECK(!exchange->body().contains("foo"));
}

TEST_CASE("lists page consistently") {
  Cluster cluster;
  for (int i = 0; i < 7; ++i)
    cluster.json("POST", kMaps, 201,
                 config_map("m" + std::to_string(i), "{}", i % 2 == 0 ? R"({"even":"yes"})" : "{}"));
  std::vector<std::string> names;
  std::string token;
  std::string revision;
  do {
    const json::Value page =
        cluster.json("GET", kMaps + "?limit=3" + (token.empty() ? "" : "&continue=" + token), 200);
    for (const json::Value& item : page.find("items")->as_array())
      names.push_back(item.get_string_path({"metadata", "name"}));
    if (revision.empty()) {
      revision = page.get_string_path({"metadata", "resourceVersion"});
      CHECK(page.find("metadata")->get_int("remainingItemCount") == 4);
      cluster.json("POST", kMaps, 201, config_map("m9"));  // created after the list's revision, so not listed
    }
    CHECK(page.get_string_path({"metadata", "resourceVersion"}) == revision);
    token = page.get_string_path({"metadata", "continue"});
  } while (!token.empty());
  CHECK(names == std::vector<std::string>{"m0", "m1", "m2", "m3", "m4", "m5", "m6"});
  CHECK(cluster.json("GET", kMaps + "?labelSelector=even%3Dyes", 200).find("items")->as_array().size() == 4);
  CHECK(cluster.json("GET", kMaps + "?labelSelector=!even&limit=2", 200).find("items")->as_array().size() ==
        2);
  CHECK(cluster.json("GET", "/api/v1/configmaps?fieldSelector=metadata.name%3Dm3", 200)
            .find("items")
            ->as_array()
            .size() == 1);
  CHECK(cluster.json("DELETE", kMaps + "?labelSelector=even%3Dyes", 200).find("items")->as_array().size() ==
        4);
  CHECK(cluster.json("GET", kMaps, 200).find("items")->as_array().size() == 4);
}

TEST_CASE("patches of all three kinds") {
  Cluster cluster;
  cluster.json("POST", kMaps, 201, config_map("a", R"({"x":"1"})"));
  CHECK(cluster
            .json("PATCH", kMaps + "/a", 200, R"([{"op":"add","path":"/data/y","value":"2"}])",
                  "application/json-patch+json")
            .get_string_path({"data", "y"}) == "2");
  CHECK(cluster.json("PATCH", kMaps + "/a", 200, R"({"data":{"x":null}})", "application/merge-patch+json")
            .find_path({"data", "x"}) == nullptr);
  CHECK(
      cluster
          .json("PATCH", kMaps + "/a", 200, R"({"data":{"z":"3"}})", "application/strategic-merge-patch+json")
          .get_string_path({"data", "z"}) == "3");
  CHECK(cluster
            .send("PATCH", kMaps + "/a", R"([{"op":"test","path":"/data/y","value":"no"}])",
                  "application/json-patch+json")
            ->status() == 422);
  CHECK(cluster
            .send("PATCH", kMaps + "/a", R"({"metadata":{"resourceVersion":"1"}})",
                  "application/merge-patch+json")
            ->status() == 409);
}

TEST_CASE("finalizers and grace periods delay deletion") {
  Cluster cluster;
  cluster.json("POST", kMaps, 201, R"({"metadata":{"name":"a","finalizers":["x.io/hold"]}})");
  cluster.json("DELETE", kMaps + "/a", 200);
  const json::Value held = cluster.json("GET", kMaps + "/a", 200);
  CHECK(held.find_path({"metadata", "deletionTimestamp"}) != nullptr);
  cluster.json("PATCH", kMaps + "/a", 200, R"({"metadata":{"finalizers":null}})",
               "application/merge-patch+json");
  CHECK(cluster.send("GET", kMaps + "/a")->status() == 404);

  const std::string pod = R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i:1"}]}})";
  cluster.json("POST", kPods, 201, pod);
  cluster.json("POST", kPods + "/p/binding", 201,
               R"({"metadata":{"name":"p"},"target":{"kind":"Node","name":"n"}})");
  CHECK(cluster.send("POST", kPods + "/p/binding", R"({"target":{"name":"n"}})")->status() == 409);
  // Only a deletion with an explicit gracePeriodSeconds can shorten the grace period.
  const std::pair<const char*, int> deletions[] = {{"?gracePeriodSeconds=600", 600},
                                                   {"", 600},
                                                   {"?gracePeriodSeconds=900", 600},
                                                   {"?gracePeriodSeconds=5", 5}};
  for (const auto& [query, seconds] : deletions) {
    const json::Value going = cluster.json("DELETE", kPods + "/p" + query, 200);
    CHECK(going.find("metadata")->get_int("deletionGracePeriodSeconds") == seconds);
  }
  cluster.json("DELETE", kPods + "/p?gracePeriodSeconds=0", 200);
  CHECK(cluster.send("GET", kPods + "/p")->status() == 404);
}

TEST_CASE("a node that has registered with one address twice can be cordoned") {
  Cluster cluster;
  const std::string merge = "application/merge-patch+json";
  const auto twice = [](const std::string& ip) {
    const std::string address = R"({"type":"InternalIP","address":")" + ip + "\"}";
    return R"({"metadata":{"name":"n"},"status":{"addresses":[)" + address + "," + address + "]}}";
  };
  cluster.json("POST", "/api/v1/nodes", 201, twice("1.1.1.1"));
  cluster.json("PATCH", "/api/v1/nodes/n", 200, R"({"spec":{"unschedulable":true}})", merge);
  cluster.json("PATCH", "/api/v1/nodes/n/status", 422, twice("2.2.2.2"), merge);
}

// Some objects that an earlier release accepted now fail validation. If their finalizers could not be
// removed, neither they nor their namespace could be deleted.
TEST_CASE("an object that is being deleted can lose its finalizers, whatever else is wrong with it") {
  Cluster cluster;
  const std::string merge = "application/merge-patch+json";
  json::Value stored = cluster.json("POST", "/api/v1/nodes", 201,
                                    R"({"metadata":{"name":"n","finalizers":["x.io/a","x.io/b"]}})");
  // Updates would be forgiven a few stored mistakes, but not more than a refusal can list.
  stored["spec"]["taints"] =
      json::Array(api::StatusCauses::kMax + 1, json::Value::object({{"key", "k"}, {"effect", "Unknown"}}));
  stored["metadata"]["resourceVersion"] = std::to_string(cluster.store->revision() + 1);
  const store::Op put{store::Op::Type::kPut, "/registry/core/nodes/n", json::write(stored), store::kNoSplice};
  REQUIRE(cluster.store->txn_wait({{}, {put}}).ok());
  const std::string node = "/api/v1/nodes/n";
  cluster.json("PATCH", node, 422, R"({"metadata":{"labels":{"a":"b"}}})", merge);
  cluster.json("PATCH", node, 422, R"({"metadata":{"finalizers":["x.io/a"]}})", merge);
  cluster.json("DELETE", node, 200);
  for (const char* more : {R"({"metadata":{"finalizers":["x.io/a"],"labels":{"a":"b"}}})",
                           R"({"metadata":{"finalizers":["x.io/c"]}})",
                           R"({"metadata":{"finalizers":["x.io/a"]},"spec":{"unschedulable":true}})"}) {
    cluster.json("PATCH", node, 422, more, merge);
  }
  cluster.json("PATCH", node, 200, R"({"metadata":{"finalizers":["x.io/b"]}})", merge);
  json::Value left = cluster.json("GET", node, 200);
  left["metadata"].erase("finalizers");
  cluster.json("PUT", node, 200, json::write(left));
  CHECK(cluster.send("GET", node)->status() == 404);
}

TEST_CASE("a terminating namespace refuses new objects, and is emptied before its removal") {
  Cluster cluster;
  cluster.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"x"}})");
  cluster.json("DELETE", "/api/v1/namespaces/x", 200);
  const json::Value going = cluster.json("GET", "/api/v1/namespaces/x", 200);
  CHECK(going.get_string_path({"status", "phase"}) == "Terminating");
  CHECK(cluster.json("POST", "/api/v1/namespaces/x/configmaps", 403, config_map("a")).get_string("reason") ==
        "Forbidden");
  CHECK(cluster
            .json("PUT", "/api/v1/namespaces/x/finalize", 422,
                  R"({"metadata":{"name":"x"},"spec":{"finalizers":["bad"]}})")
            .get_string("message")
            .contains("spec.finalizers[0]"));
  cluster.json("PUT", "/api/v1/namespaces/x/finalize", 200, R"({"metadata":{"name":"x"},"spec":{}})");
  CHECK(cluster.send("GET", "/api/v1/namespaces/x")->status() == 404);
}

TEST_CASE("a creation conflicts with the deletion of its namespace, but not with other changes of it") {
  // Runs `meanwhile` just before each creation of a ConfigMap is committed.
  struct BusyStore : FollowerStore {
    using FollowerStore::FollowerStore;
    std::function<void()> meanwhile;
    int creations = 0;
    void txn(store::Txn txn, TxnDone done) override {
      const bool creates = std::any_of(txn.ops.begin(), txn.ops.end(), [](const store::Op& op) {
        return op.key.starts_with("/registry/core/configmaps/");
      });
      if (creates && ++creations > 0 && meanwhile) meanwhile();
      FollowerStore::txn(std::move(txn), std::move(done));
    }
  };
  Cluster cluster;
  const std::string ns = "/api/v1/namespaces/x";
  const auto make_namespace = [&] {
    cluster.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"x"}})");
  };
  make_namespace();
  BusyStore store(*cluster.store);
  Options options;
  options.authenticate = false;
  Registry other(store, options);
  REQUIRE(other.bootstrap().ok());
  const auto create = [&](const std::string& name) {
    store.creations = 0;
    const auto exchange =
        std::make_shared<LocalExchange>(make_request("POST", ns + "/configmaps", config_map(name)));
    other.handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange->status();
  };
  int changes = 0;
  const auto annotate = [&] {
    const std::string patch = R"({"metadata":{"annotations":{"a":")" + std::to_string(++changes) + R"("}}})";
    cluster.json("PATCH", ns, 200, patch, "application/merge-patch+json");
  };
  const auto remove = [&] {
    cluster.json("DELETE", ns, 200);
    cluster.json("PUT", ns + "/finalize", 200, R"({"metadata":{"name":"x"},"spec":{}})");
  };

  store.meanwhile = annotate;
  CHECK(create("a") == 201);
  CHECK(store.creations == 1);

  // Simulates a namespace that an earlier release created without this key.
  store::Txn forget;
  forget.ops.push_back({store::Op::Type::kDelete, "/claims/namespace/x", {}});
  REQUIRE(cluster.store->txn_wait(std::move(forget)).ok());
  store.meanwhile = [&] {
    if (store.creations == 1) annotate();
  };
  CHECK(create("b") == 201);
  CHECK(store.creations == 2);
  store.meanwhile = annotate;
  CHECK(create("c") == 201);
  CHECK(store.creations == 1);

  store.meanwhile = [&] {
    if (store.creations == 1) cluster.json("DELETE", ns, 200);
  };
  CHECK(create("d") == 403);
  cluster.json("PUT", ns + "/finalize", 200, R"({"metadata":{"name":"x"},"spec":{}})");
  make_namespace();
  store.meanwhile = [&] {
    if (store.creations == 1) remove();
  };
  CHECK(create("e") == 404);
  make_namespace();
  store.meanwhile = [&] {  // recreates the namespace with the same name
    if (store.creations > 1) return;
    remove();
    make_namespace();
  };
  CHECK(create("f") == 201);
  CHECK(store.creations == 2);
}

TEST_CASE("protected system namespaces cannot be deleted") {
  Cluster cluster;
  for (const char* name : {"default", "kube-system", "kube-public", "kube-node-lease"}) {
    const json::Value status = cluster.json("DELETE", std::string("/api/v1/namespaces/") + name, 403);
    CHECK(status.get_string("message") ==
          "namespaces \"" + std::string(name) + "\" is forbidden: this namespace may not be deleted");
  }
}

TEST_CASE("services never share an address") {
  Cluster cluster;
  const std::string services = "/api/v1/namespaces/default/services";
  const auto body = [](const std::string& name, const std::string& extra) {
    return R"({"metadata":{"name":")" + name + R"("},"spec":{"ports":[{"port":80}],"type":"NodePort")" +
           extra + "}}";
  };
  const json::Value a = cluster.json("POST", services, 201, body("a", ""));
  const std::string ip = a.get_string_path({"spec", "clusterIP"});
  const std::int64_t port = a.find_path({"spec", "ports"})->as_array()[0].get_int("nodePort");
  CHECK(port >= 30000);
  CHECK(cluster.json("POST", services, 422, body("b", R"(,"clusterIP":")" + ip + "\""))
            .get_string("message")
            .contains("already allocated"));
  CHECK(cluster.send("POST", services, body("b", R"(,"clusterIP":"1.2.3.4")"))->status() == 422);
  cluster.json("DELETE", services + "/a", 200);
  CHECK(cluster.json("POST", services, 201, body("b", R"(,"clusterIP":")" + ip + "\""))
            .get_string_path({"spec", "clusterIP"}) == ip);
}

TEST_CASE("scale is a view of the deployment") {
  Cluster cluster;
  const std::string deployments = "/apis/apps/v1/namespaces/default/deployments";
  cluster.json(
      "POST", deployments, 201,
      R"({"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  CHECK(cluster.json("GET", deployments + "/d/scale", 200).get_string_path({"status", "selector"}) == "a=b");
  const json::Value scaled = cluster.json("PATCH", deployments + "/d/scale", 200,
                                          R"({"spec":{"replicas":5}})", "application/merge-patch+json");
  CHECK(scaled.find("spec")->get_int("replicas") == 5);
  const json::Value object = cluster.json("GET", deployments + "/d", 200);
  CHECK(object.find("spec")->get_int("replicas") == 5);
  CHECK(object.find("metadata")->get_int("generation") == 2);
  // Status writes leave spec and generation alone.
  const json::Value status =
      cluster.json("PATCH", deployments + "/d/status", 200,
                   R"({"spec":{"replicas":9},"status":{"replicas":5}})", "application/merge-patch+json");
  CHECK(status.find("spec")->get_int("replicas") == 5);
  CHECK(status.find("status")->get_int("replicas") == 5);
  CHECK(status.find("metadata")->get_int("generation") == 2);
}

TEST_CASE("events of both groups are the same objects") {
  Cluster cluster;
  cluster.json(
      "POST", "/api/v1/namespaces/default/events", 201,
      R"({"metadata":{"name":"e"},"involvedObject":{"kind":"Pod","name":"p","namespace":"default"},"reason":"R","message":"hello","type":"Normal"})");
  const json::Value other = cluster.json("GET", "/apis/events.k8s.io/v1/namespaces/default/events/e", 200);
  CHECK(other.get_string("note") == "hello");
  CHECK(other.get_string_path({"regarding", "name"}) == "p");
  CHECK(cluster
            .json("GET", "/apis/events.k8s.io/v1/namespaces/default/events?fieldSelector=regarding.name%3Dp",
                  200)
            .find("items")
            ->as_array()
            .size() == 1);
}

TEST_CASE("a watch sends each change once, and applies its selectors") {
  Cluster cluster;
  cluster.json("POST", kMaps, 201, config_map("a", "{}", R"({"on":"1"})"));
  auto watch = std::make_shared<LocalExchange>(make_request("GET", kMaps + "?watch=1&labelSelector=on%3D1"));
  cluster.registry->handle(watch);
  const auto lines = [](const std::string& body) { return split(body, '\n').size() - 1; };
  // Waits until the watch has started.
  REQUIRE(watch->wait_body([&](const std::string& body) { return lines(body) == 1; }));
  cluster.json("POST", kMaps, 201, config_map("b"));
  cluster.json("PATCH", kMaps + "/b", 200, R"({"metadata":{"labels":{"on":"1"}}})",
               "application/merge-patch+json");
  cluster.json("PATCH", kMaps + "/b", 200, R"({"data":{"x":"1"}})", "application/merge-patch+json");
  cluster.json("PATCH", kMaps + "/b", 200, R"({"metadata":{"labels":{"on":"2"}}})",
               "application/merge-patch+json");
  cluster.json("DELETE", kMaps + "/a", 200);
  REQUIRE(watch->wait_body([&](const std::string& body) { return lines(body) >= 5; }));
  std::vector<std::string> seen;
  for (const std::string& line : split(watch->body(), '\n')) {
    if (line.empty()) continue;
    const auto event = json::parse(line);
    REQUIRE(event.ok());
    seen.push_back(event->get_string("type") + " " + event->get_string_path({"object", "metadata", "name"}));
  }
  CHECK(seen == std::vector<std::string>{"ADDED a", "ADDED b", "MODIFIED b", "DELETED b", "DELETED a"});
  watch->close();
}

TEST_CASE("a dry run returns a result but stores nothing") {
  Cluster cluster;
  const store::Revision before = cluster.store->revision();
  cluster.json("POST", kMaps + "?dryRun=All", 201, config_map("a"));
  CHECK(cluster.store->revision() == before);
}

TEST_CASE("tables, partial metadata and YAML") {
  Cluster cluster;
  cluster.json("POST", kMaps, 201, config_map("a", R"({"k":"v"})"));
  auto table = cluster.send("GET", kMaps, "", "",
                            {{"Accept", "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"}});
  const auto parsed = json::parse(table->body());
  REQUIRE(parsed.ok());
  CHECK(parsed->get_string("kind") == "Table");
  CHECK(parsed->find("rows")->as_array()[0].find("cells")->as_array()[1] == json::Value(1));
  auto partial = cluster.send("GET", kMaps + "/a", "", "",
                              {{"Accept", "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"}});
  CHECK(json::parse(partial->body())->get_string("kind") == "PartialObjectMetadata");
  auto yaml = cluster.send("GET", kMaps + "/a", "", "", {{"Accept", "application/yaml"}});
  CHECK(yaml->body().contains("kind: ConfigMap"));
  CHECK(cluster.send("GET", kMaps, "", "", {{"Accept", "application/vnd.kubernetes.protobuf"}})
            ->body()
            .starts_with("k8s"));
}

TEST_CASE("only health and version are served without credentials") {
  std::unique_ptr<store::Store> store = std::move(store::open_memory_store().value());
  Registry registry(*store, Options{});
  const auto status = [&](const std::string& target) {
    auto exchange = std::make_shared<LocalExchange>(make_request("GET", target));
    registry.handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange->status();
  };
  CHECK(status("/version") == 200);
  CHECK(status("/livez") == 200);
  CHECK(status("/readyz") == 500);  // not bootstrapped
  CHECK(status("/api/v1/namespaces") == 401);
  CHECK(status("/metrics") == 401);
  for (const char* path : {"/", "/cacerts", "/cacerts?clients", "/api", "/apis", "/openapi/v2",
                           "/openid/v1/jwks", "/store/v1/status"}) {
    INFO(path);
    CHECK(status(path) == 401);
  }
  for (const char* check : {"/healthz/poststarthook/bootstrap-controller",
                            "/healthz/poststarthook/start-apiextensions-controllers"})
    CHECK(status(check) == 500);
  REQUIRE(registry.bootstrap().ok());
  CHECK(status("/readyz") == 200);
  CHECK(status("/healthz") == 200);
  registry.begin_shutdown();
  CHECK(status("/readyz") == 500);
}
