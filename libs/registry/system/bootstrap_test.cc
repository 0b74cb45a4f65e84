// Tests the objects that the api-server creates at bootstrap.
#include <catch2/catch.hpp>

#include <algorithm>
#include <future>
#include <set>
#include <thread>

#include "libs/common/json/members.h"
#include "libs/registry/system/bootstrap.h"
#include "libs/registry/test_cluster.h"
#include "libs/registry/test_follower_store.h"
#include "libs/store/replica/room.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kInDefault = "/api/v1/namespaces/default";
const std::string kSlice = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes";

Options advertising(const char* address, std::int32_t port) {
  Options options;
  options.settings.service_cluster_ip_range = "10.32.0.0/16";
  options.advertise_address = address;
  options.advertise_port = port;
  return options;
}

std::string text(const json::Value& object, std::initializer_list<std::string_view> path) {
  const json::Value* found = object.find_path(path);
  return found == nullptr ? "" : json::write(*found);
}

// Checks the target address and port in the Service, the Endpoints and the EndpointSlice.
void check_endpoints(Cluster& cluster, const std::string& address, const std::string& port) {
  const std::string ports = R"([{"name":"https","port":)" + port + R"(,"protocol":"TCP"}])";
  const json::Value endpoints = cluster.json("GET", kInDefault + "/endpoints/kubernetes", 200);
  CHECK(text(endpoints, {"subsets"}) ==
        R"([{"addresses":[{"ip":")" + address + R"("}],"ports":)" + ports + "}]");
  const json::Value slice = cluster.json("GET", kSlice, 200);
  CHECK(text(slice, {"addressType"}) == R"("IPv4")");
  CHECK(text(slice, {"endpoints"}) ==
        R"([{"addresses":[")" + address + R"("],"conditions":{"ready":true}}])");
  CHECK(text(slice, {"ports"}) == ports);
  CHECK(slice.get_string_path({"metadata", "labels", "kubernetes.io/service-name"}) == "kubernetes");
}

}  // namespace

TEST_CASE("a new cluster has its four namespaces") {
  Cluster cluster;
  std::vector<std::string> names;
  const json::Value namespaces = cluster.json("GET", "/api/v1/namespaces", 200);
  for (const json::Value& item : namespaces.find("items")->as_array()) {
    names.push_back(item.get_string_path({"metadata", "name"}));
    CHECK(item.get_string_path({"status", "phase"}) == "Active");
  }
  CHECK(names == std::vector<std::string>{"default", "kube-node-lease", "kube-public", "kube-system"});
}

TEST_CASE("a cluster always has its two PriorityClasses") {
  Cluster cluster;
  const std::string classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
  const std::string pods = kInDefault + "/pods";
  const std::string pod =
      R"({"metadata":{"name":"p"},"spec":{"priorityClassName":"system-node-critical","containers":[{"name":"c","image":"i"}]}})";
  CHECK(cluster.json("GET", classes + "/system-cluster-critical", 200).get_int("value") == 2'000'000'000);
  CHECK(cluster.json("POST", pods, 201, pod).find("spec")->get_int("priority") == 2'000'001'000);
  CHECK(cluster.json("DELETE", classes + "/system-node-critical", 403)
            .get_string("message")
            .ends_with("this is a system priority class and cannot be deleted"));
  // Simulates the store of an earlier release, which lacks the class.
  cluster.registry->begin_shutdown();  // otherwise the server could recreate the class at once
  const std::string key = "/registry/scheduling.k8s.io/priorityclasses/system-node-critical";
  REQUIRE(cluster.store->txn_wait({{}, {{store::Op::Type::kDelete, key, {}, store::kNoSplice}}}).ok());
  cluster.json("GET", classes + "/system-node-critical", 404);
  cluster.restart();
  CHECK(cluster.json("GET", classes + "/system-node-critical", 200).get_int("value") == 2'000'001'000);
}

TEST_CASE("the Service kubernetes points to the advertised address") {
  Cluster cluster(advertising("192.0.2.7", 7443));
  const json::Value service = cluster.json("GET", kInDefault + "/services/kubernetes", 200);
  CHECK(service.get_string_path({"spec", "type"}) == "ClusterIP");
  CHECK(service.get_string_path({"spec", "clusterIP"}) == "10.32.0.1");
  CHECK(text(service, {"spec", "clusterIPs"}) == R"(["10.32.0.1"])");
  CHECK(text(service, {"spec", "ports"}) ==
        R"([{"name":"https","protocol":"TCP","port":443,"targetPort":7443}])");
  CHECK(text(service, {"spec", "selector"}).empty());  // no controller manages its endpoints
  check_endpoints(cluster, "192.0.2.7", "7443");
}

TEST_CASE("a second start corrects the endpoints and leaves the rest alone") {
  Cluster cluster(advertising("192.0.2.7", 7443));
  cluster.json("PATCH", kInDefault, 200, R"({"metadata":{"labels":{"team":"a"}}})",
               "application/merge-patch+json");
  const json::Value service = cluster.json("GET", kInDefault + "/services/kubernetes", 200);
  cluster.restart(advertising("192.0.2.8", 8443));
  check_endpoints(cluster, "192.0.2.8", "8443");
  CHECK(cluster.json("GET", kInDefault + "/services/kubernetes", 200) == service);
  CHECK(cluster.json("GET", kInDefault, 200).get_string_path({"metadata", "labels", "team"}) == "a");

  const store::Revision before = cluster.store->revision();
  cluster.restart(advertising("192.0.2.8", 8443));
  CHECK(cluster.store->revision() == before);
}

TEST_CASE("a starting api-server adds missing entries to the default roles and their bindings") {
  const std::string rbac = "/apis/rbac.authorization.k8s.io/v1/", merge = "application/merge-patch+json";
  const std::string role = rbac + "clusterroles/system:basic-user",
                    mine = rbac + "clusterroles/system:discovery",
                    binding = rbac + "clusterrolebindings/system:basic-user",
                    other = rbac + "clusterrolebindings/system:monitoring";
  Cluster cluster;
  const json::Value role_before = cluster.json("GET", role, 200);
  const json::Value binding_before = cluster.json("GET", binding, 200);
  const json::Value other_before = cluster.json("GET", other, 200);
  // Otherwise the server could recreate the binding that is deleted below.
  cluster.registry->begin_shutdown();
  cluster.json("PATCH", role, 200, R"({"rules":[]})", merge);
  cluster.json(
      "PATCH", mine, 200,
      R"({"metadata":{"annotations":{"rbac.authorization.kubernetes.io/autoupdate":"false"}},"rules":[]})",
      merge);
  cluster.json("PATCH", binding, 200, R"({"subjects":null})", merge);
  cluster.json("DELETE", other, 200);
  cluster.json("POST", rbac + "clusterrolebindings", 201,
               R"({"metadata":{"name":"system:monitoring"},"roleRef":{"apiGroup":)"
               R"("rbac.authorization.k8s.io","kind":"ClusterRole","name":"view"}})");

  cluster.restart();
  CHECK(text(cluster.json("GET", role, 200), {"rules"}) == text(role_before, {"rules"}));
  CHECK(text(cluster.json("GET", binding, 200), {"subjects"}) == text(binding_before, {"subjects"}));
  const json::Value replaced = cluster.json("GET", other, 200);
  CHECK(text(replaced, {"roleRef"}) == text(other_before, {"roleRef"}));
  CHECK(text(replaced, {"subjects"}) == text(other_before, {"subjects"}));
  CHECK(json::list_at(cluster.json("GET", mine, 200), "rules").empty());

  const store::Revision before = cluster.store->revision();
  cluster.restart();
  CHECK(cluster.store->revision() == before);
}

TEST_CASE("when a client deletes the Service kubernetes, another one takes its place at once") {
  const std::string services = kInDefault + "/services", target = services + "/kubernetes";
  const std::string merge = "application/merge-patch+json";
  Cluster cluster(advertising("192.0.2.7", 7443));
  const json::Value first = cluster.json("GET", target, 200);
  const auto watch = cluster.store->watch("/registry/core/services/default/kubernetes", 0).value();
  std::set<std::string> uids = {first.get_string_path({"metadata", "uid"})};
  const auto is_new = [&] {
    const json::Value now = cluster.json("GET", target, 200);
    CHECK(*now.find("spec") == *first.find("spec"));
    CHECK(text(now, {"metadata", "labels"}) == text(first, {"metadata", "labels"}));
    CHECK(text(now, {"metadata", "deletionTimestamp"}).empty());
    return uids.insert(now.get_string_path({"metadata", "uid"})).second;
  };
  const std::string patch = R"({"metadata":{"labels":{"team":"a"},"finalizers":["example.com/a"]}})";

  // The response must be the deleted object, because kubectl waits until that uid is gone.
  CHECK(cluster.json("DELETE", target, 200).get_string_path({"metadata", "uid"}) == *uids.begin());
  CHECK(is_new());
  const json::Value all = cluster.json("DELETE", services, 200);
  CHECK(all.find("items")->as_array().size() == 1);
  CHECK(is_new());
  cluster.json("PATCH", target, 200, patch, merge);
  cluster.json("DELETE", target, 200);
  CHECK(!text(cluster.json("GET", target, 200), {"metadata", "deletionTimestamp"}).empty());
  cluster.json("PATCH", target, 200, R"({"metadata":{"finalizers":null}})", merge);
  CHECK(is_new());
  cluster.json("DELETE", target + "?dryRun=All", 200);
  CHECK_FALSE(is_new());

  const auto changes = watch->poll(100).value();
  CHECK(changes.events.size() == 5);
  for (const auto& event : changes.events) CHECK(event->type == store::Event::Type::kPut);
  // No other Service can take the cluster IP.
  cluster.json("POST", services, 422,
               R"({"metadata":{"name":"a"},"spec":{"clusterIP":"10.32.0.1","ports":[{"port":443}]}})");
}

TEST_CASE("the fields of the Service kubernetes that pods need are restored") {
  const std::string target = kInDefault + "/services/kubernetes";
  const std::string merge = "application/merge-patch+json";
  const char* const kDamages[][2] = {
      {R"({"spec":{"ports":[{"name":"x","port":444,"targetPort":1}]}})", ""},
      {R"({"spec":{"ports":[{"name":"https","port":443},{"name":"x","port":444}]}})", ""},
      {R"({"spec":{"type":"NodePort"}})", ""},
      {R"({"spec":{"type":"ExternalName","externalName":"example.com"}})", ""},
      {R"({"spec":{"selector":{"app":"evil"}}})", ""},
      {R"({"spec":{"internalTrafficPolicy":"Local"}})", ""},
      {R"({"spec":{"type":"ExternalName","externalName":"example.com"}})",
       R"({"spec":{"type":"ClusterIP","externalName":null,"clusterIP":"None","ports":[{"port":443}]}})"},
      {R"({"spec":{"type":"ExternalName","externalName":"example.com"}})",
       R"({"spec":{"type":"ClusterIP","externalName":null,"clusterIP":"10.32.0.9","ports":[{"port":443}]}})"},
  };
  Cluster cluster(advertising("192.0.2.7", 7443));
  const json::Value good = cluster.json("GET", target, 200);
  for (const auto& damage : kDamages) {
    // Otherwise the server would restore the Service before the second change.
    cluster.registry->begin_shutdown();
    for (const char* patch : damage) {
      INFO(patch);
      if (*patch != '\0') cluster.json("PATCH", target, 200, patch, merge);
    }
    INFO(damage[0] << " " << damage[1]);
    cluster.restart(advertising("192.0.2.7", 7443));
    const json::Value restored = cluster.json("GET", target, 200);
    INFO(json::write(restored));
    CHECK(*restored.find("spec") == *good.find("spec"));
  }
  // Harmless changes by users are kept. Several servers may have different ports, so none of them is wrong.
  cluster.json("PATCH", target, 200,
               R"({"metadata":{"labels":{"team":"a"}},"spec":{"sessionAffinity":"ClientIP",
                   "ports":[{"name":"https","port":443,"targetPort":7444}]}})",
               merge);
  const store::Revision before = cluster.store->revision();
  cluster.restart(advertising("192.0.2.7", 7443));
  CHECK(cluster.store->revision() == before);
}

TEST_CASE("a running server restores the Service kubernetes at once") {
  const std::string target = kInDefault + "/services/kubernetes";
  Cluster cluster(advertising("192.0.2.7", 7443));
  const json::Value good = cluster.json("GET", target, 200);
  cluster.json("PATCH", target, 200, R"({"spec":{"type":"ExternalName","externalName":"example.com"}})",
               "application/merge-patch+json");
  const auto restored = [&] { return *cluster.json("GET", target, 200).find("spec") == *good.find("spec"); };
  for (int i = 0; i < 6'000 && !restored(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  CHECK(restored());
}

TEST_CASE("the Service kubernetes is restored even if its labels bring it to the size limit") {
  const std::string target = kInDefault + "/services/kubernetes";
  Cluster cluster(advertising("192.0.2.7", 7443));
  const json::Value good = cluster.json("GET", target, 200);
  // Otherwise the server would restore the Service before all labels are added.
  cluster.registry->begin_shutdown();
  int labels = 0;
  const auto add = [&](int count, int length) {
    json::Value patch = json::Value::object();
    for (int i = 0; i < count; ++i)
      patch["metadata"]["labels"].set("l" + std::to_string(labels + i),
                                      std::string(static_cast<std::size_t>(length), 'x'));
    patch["spec"] = json::Value::object({{"type", "ExternalName"}, {"externalName", "a"}});
    const int code =
        cluster.send("PATCH", target, json::write(patch), "application/merge-patch+json")->status();
    if (code == 200) labels += count;
    return code;
  };
  // The number of labels is limited, so a long owner reference helps to reach the size limit.
  cluster.json("PATCH", target, 200,
               R"({"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"K","uid":"u","name":")" +
                   std::string(1'500'000, 'x') + R"("}]}})",
               "application/merge-patch+json");
  for (int count = 1'024; count > 0; count /= 2) add(count, 60);
  for (int length = 60; length >= 0; length -= 5) add(1, length);
  CHECK(add(1, 30) == 413);
  cluster.restart(advertising("192.0.2.7", 7443));
  CHECK(*cluster.json("GET", target, 200).find("spec") == *good.find("spec"));
}

TEST_CASE("an invalid Service address range is refused") {
  const std::unique_ptr<store::Store> store = std::move(store::open_memory_store().value());
  Options options;
  options.settings.service_cluster_ip_range = "10.32.0.0";
  Registry registry(*store, options);
  const Result<void> made = registry.bootstrap();
  REQUIRE_FALSE(made.ok());
  CHECK(made.error().message.contains("--service-cluster-ip-range"));
}

TEST_CASE("a full store still accepts writes of vital keys") {
  struct Row {
    const char* key;
    bool vital;
  };
  const Row rows[] = {{"/registry/coordination.k8s.io/leases/kube-node-lease/n1", true},
                      {"/registry/coordination.k8s.io/leases/kube-system/kube-scheduler", true},
                      {"/registry/coordination.k8s.io/leases/default/mine", false},
                      {"/registry/coordination.k8s.io/leases/kube-system-2/mine", false},
                      {"/registry/core/services/default/kubernetes", true},
                      {"/registry/core/services/default/kubernetes-1", false},
                      {"/registry/core/endpoints/default/kubernetes-1", false},
                      {"/registry/discovery.k8s.io/endpointslices/default/kubernetes-a", false},
                      {"/registry/discovery.k8s.io/endpointslices/default/kubernetes-6444", true},
                      {"/registry/core/serviceaccounts/default/default", true},
                      {"/registry/core/serviceaccounts/default/default-1", false}};
  const store::State empty;
  for (const Row& row : rows) {
    INFO(row.key);
    const store::Txn txn{{}, {{store::Op::Type::kPut, row.key, "", store::kNoSplice}}};
    CHECK(store::weigh(txn, empty, vital_keys()).vital == row.vital);
  }
}

TEST_CASE("a server starts with a full store, so that clients can make room") {
  constexpr std::size_t kQuota = 2'000'000;  // a fifth of it must hold the system objects
  store::MemoryStoreOptions full;
  full.limits.max_data_bytes = kQuota;
  full.limits.vital_keys = vital_keys();
  const std::unique_ptr<store::Store> store = std::move(store::open_memory_store(full).value());
  const auto put = [&](const std::string& key, std::size_t bytes) {
    return store->txn_wait({{}, {{store::Op::Type::kPut, key, std::string(bytes, 'x'), store::kNoSplice}}})
        .ok();
  };
  // The store checks its free space periodically, and refuses new keys once it finds too little.
  const auto fill = [&](std::size_t bytes) {
    for (const char* key : {"/w", "/x"}) REQUIRE(put(key, bytes / 2));
    for (int i = 0; put("/y" + std::to_string(i), 1); ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
  };
  Options options = advertising("192.0.2.7", 7443);
  options.authenticate = false;
  options.several_servers = GENERATE(false, true);
  Registry server(*store, options);
  const std::string service = kInDefault + "/services/kubernetes";
  SECTION("what a cluster cannot do without still has room") {
    fill(kQuota + kQuota / 20);
    REQUIRE(server.bootstrap().ok());
    CHECK(server.call("GET", service).code == 200);
    CHECK(server.call("GET", kSlice).code == 200);
    CHECK(server.call("GET", "/api/v1/namespaces/kube-node-lease").code == 200);
    CHECK(server.call("POST", kInDefault + "/configmaps", R"({"metadata":{"name":"a"}})").code == 507);
  }
  SECTION("without any room, it is made when there is some") {
    fill(kQuota + kQuota / 2);
    REQUIRE(server.bootstrap().ok());
    CHECK(server.call("GET", "/api/v1/namespaces").code == 200);
    CHECK(server.call("GET", service).code == 404);
    REQUIRE(store->txn_wait({{}, {{store::Op::Type::kDelete, "/x", {}}}}).ok());
    for (int i = 0; i < 60'000 && server.call("GET", kSlice).code != 200; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    CHECK(server.call("GET", kSlice).code == 200);
    CHECK(server.call("GET", service).code == 200);
  }
}

TEST_CASE("servers that start concurrently bootstrap a single cluster") {
  for (int round = 0; round < 20; ++round) {
    const std::unique_ptr<store::Store> store = std::move(store::open_memory_store().value());
    std::vector<std::unique_ptr<Registry>> servers;
    for (int i = 0; i < 4; ++i) {
      Options options = advertising("192.0.2.7", 7440 + i);
      options.authenticate = false;
      options.several_servers = true;
      servers.push_back(std::make_unique<Registry>(*store, options));
    }
    std::vector<std::future<Result<void>>> started;
    for (auto& server : servers)
      started.push_back(std::async(std::launch::async, [&server] { return server->bootstrap(); }));
    for (auto& result : started) {
      const Result<void> made = result.get();
      INFO((made.ok() ? "" : made.error().message));
      REQUIRE(made.ok());
    }
    const Registry::Answer namespaces = servers[0]->call("GET", "/api/v1/namespaces");
    CHECK(json::parse(namespaces.body)->find("items")->as_array().size() == 4);
    CHECK(servers[0]->call("GET", kInDefault + "/services/kubernetes").code == 200);
  }
}

TEST_CASE("bootstrap waits for a quorum, and resource requests are refused meanwhile") {
  const std::unique_ptr<store::Store> leader = std::move(store::open_memory_store().value());
  FollowerStore store(*leader);
  Options options;
  options.authenticate = false;
  Registry registry(store, options);
  const auto ask = [&registry](const std::string& target) {
    auto exchange = std::make_shared<LocalExchange>(make_request("GET", target));
    registry.handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange;
  };
  SECTION("known to have none, then it comes") {
    store.set_not_serving("no quorum");
    auto started = std::async(std::launch::async, [&] { return registry.bootstrap(); });
    CHECK(started.wait_for(std::chrono::milliseconds(600)) == std::future_status::timeout);
    CHECK(leader->revision() == 0);
    CHECK(ask("/readyz")->status() == 500);
    CHECK(ask("/livez")->status() == 200);
    const auto refused = ask("/api/v1/namespaces/default");
    CHECK(refused->status() == 503);
    CHECK(http::find_header(refused->headers(), "Retry-After") == "1");
    store.set_not_serving("");
    REQUIRE(started.get().ok());
    CHECK(ask("/readyz")->status() == 200);
    CHECK(ask("/api/v1/namespaces/default")->status() == 200);
  }
  SECTION("lost while it starts") {
    store.fall_behind();
    auto started = std::async(std::launch::async, [&] { return registry.bootstrap(); });
    for (int i = 0; i < 3; ++i) {
      while (store.waiting() == 0) std::this_thread::sleep_for(std::chrono::milliseconds(1));
      store.fail_barriers("there is no leader");
    }
    while (started.wait_for(std::chrono::milliseconds(1)) == std::future_status::timeout) store.catch_up();
    REQUIRE(started.get().ok());
    CHECK(ask("/readyz")->status() == 200);
  }
  SECTION("a stop is heard at once, whatever is waited for") {
    const bool hangs = GENERATE(true, false);
    if (hangs)
      store.fall_behind();
    else
      store.set_not_serving("no quorum");
    std::stop_source stop;
    auto started = std::async(std::launch::async, [&] { return registry.bootstrap(stop.get_token()); });
    CHECK(started.wait_for(std::chrono::milliseconds(100)) == std::future_status::timeout);
    stop.request_stop();
    REQUIRE(started.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
    const Result<void> made = started.get();
    REQUIRE_FALSE(made.ok());
    CHECK(made.error().code == ErrorCode::kCancelled);
    CHECK(ask("/readyz")->status() == 500);
    store.fail_barriers("closing");
  }
}

TEST_CASE("the ServiceCIDR kubernetes has the range of the api-server that started last") {
  Cluster cluster;
  const auto ranges = [&] {
    return text(cluster.json("GET", "/apis/networking.k8s.io/v1/servicecidrs/kubernetes", 200),
                {"spec", "cidrs"});
  };
  CHECK(ranges() == R"(["10.96.0.0/16"])");
  Options options;
  options.settings.service_cluster_ip_range = "10.32.0.0/16";
  cluster.restart(options);
  CHECK(ranges() == R"(["10.32.0.0/16"])");
}

TEST_CASE(
    "a starting api-server restores the APIService of a built-in group, unless a user has taken it over") {
  Cluster cluster;
  const std::string path = "/apis/apiregistration.k8s.io/v1/apiservices/";
  const auto change = [&](const std::string& name, const std::string& label) {
    cluster.json(
        "PATCH", path + name, 200,
        R"({"spec":{"versionPriority":7},"metadata":{"labels":{"kube-aggregator.kubernetes.io/automanaged":)" +
            label + "}}}",
        "application/merge-patch+json");
  };
  const auto priority = [&](const std::string& name) {
    return text(cluster.json("GET", path + name, 200), {"spec", "versionPriority"});
  };
  change("v1.apps", R"("onstart")");
  change("v1.batch", R"("true")");
  change("v1.policy", "null");
  cluster.restart();
  CHECK(priority("v1.apps") == "15");
  CHECK(priority("v1.batch") == "15");
  CHECK(priority("v1.policy") == "7");
}
