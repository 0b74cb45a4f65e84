#include <map>
#include <set>
#include <catch2/catch.hpp>

#include "libs/registry/system/service_addresses.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;
using namespace coxswain::registry;

namespace {
const std::string kServices = "/api/v1/namespaces/default/services";
}  // namespace

TEST_CASE("node ports stay when the ports of a Service change") {
  // The ports as a user writes them, without node ports.
  struct Case {
    const char* what;
    const char* before;
    const char* after;
    std::set<std::string> same;  // names of ports that keep their node port
  };
  const Case cases[] = {
      {"another port in front",
       R"([{"name":"a","port":1}])",
       R"([{"name":"b","port":2},{"name":"a","port":1},{"name":"c","port":3}])",
       {"a"}},
      {"another number", R"([{"port":80}])", R"([{"port":8080}])", {""}},
      {"another order",
       R"([{"name":"a","port":1},{"name":"b","port":2}])",
       R"([{"name":"b","port":2},{"name":"a","port":1}])",
       {"a", "b"}},
      {"another protocol",
       R"([{"name":"a","port":1,"protocol":"UDP"},{"name":"b","port":2}])",
       R"([{"name":"a","port":1},{"name":"b","port":2}])",
       {"a", "b"}},
      {"another name",
       R"([{"name":"a","port":1},{"name":"b","port":2}])",
       R"([{"name":"c","port":1},{"name":"b","port":2}])",
       {"b"}},
  };
  const auto numbers = [](const json::Value& service) {
    std::map<std::string, std::int64_t> out;
    for (const json::Value& port : service.find_path({"spec", "ports"})->as_array())
      out[port.get_string("name")] = port.get_int("nodePort");
    return out;
  };
  for (const char* type : {"NodePort", "LoadBalancer"}) {
    for (const Case& one : cases) {
      INFO(type << ": " << one.what);
      Cluster cluster;
      const auto body = [&](const char* ports) {
        return R"({"metadata":{"name":"s"},"spec":{"externalTrafficPolicy":"Local","type":")" +
               std::string(type) + R"(","ports":)" + ports + "}}";
      };
      const json::Value before = cluster.json("POST", kServices, 201, body(one.before));
      const json::Value after = cluster.json("PUT", kServices + "/s", 200, body(one.after));
      const auto had = numbers(before), has = numbers(after);
      std::set<std::int64_t> all{after.find("spec")->get_int("healthCheckNodePort")};
      for (const auto& [name, number] : has) {
        CHECK(all.insert(number).second);
        CHECK((had.contains(name) && had.at(name) == number) == one.same.contains(name));
      }
      // Like `kubectl edit`, changes the type but leaves the old node ports in the spec.
      json::Value edited = after;
      edited["spec"].set("type", "ClusterIP");
      edited["spec"].erase("externalTrafficPolicy");
      edited["spec"]["ports"].as_array().front().set("port", 99);
      const json::Value plain = cluster.json("PUT", kServices + "/s", 200, json::write(edited));
      for (const auto& [name, number] : numbers(plain)) CHECK(number == 0);
    }
  }
  Cluster dns;
  const json::Value both = dns.json(
      "POST", kServices, 201,
      R"({"metadata":{"name":"dns"},"spec":{"type":"NodePort","ports":[{"name":"metrics","port":9153},)"
      R"({"name":"udp","port":53,"protocol":"UDP"},{"name":"tcp","port":53}]}})");
  CHECK(numbers(both).at("udp") == numbers(both).at("tcp"));
  // A node port that a later port requests is not allocated to an earlier port.
  Options options;
  options.settings.node_port_first = 30000;
  options.settings.node_port_last = 30001;
  Cluster cluster(options);
  for (const char* asked : {"30000", "30001"}) {
    cluster.json("POST", kServices, 201,
                 R"({"metadata":{"name":"s"},"spec":{"type":"NodePort","ports":[{"name":"a","port":1},)"
                 R"({"name":"b","port":2,"nodePort":)" +
                     std::string(asked) + "}]}}");
    cluster.json("DELETE", kServices + "/s", 200);
  }
}

TEST_CASE("a Service keeps a node port that is outside of a new range") {
  const json::Value old = *json::parse(
      R"({"metadata":{"uid":"u"},"spec":{"type":"NodePort","clusterIP":"10.96.0.9","ports":[{"port":1,"nodePort":30080}]}})");
  ClusterSettings settings;
  settings.node_port_first = 20000;
  settings.node_port_last = 20100;
  const Context context{.settings = &settings};
  const ClaimTaken taken = [](const std::string&) { return true; };
  for (const bool its_own : {true, false}) {
    json::Value service = old;
    Causes causes;
    allocate_service_addresses(context, its_own ? &old : nullptr, service, taken, causes);
    CHECK(causes.empty() == its_own);
  }
}

// This matters because a Service can later turn its health check port into a node port.
TEST_CASE("no Service gets a port outside of the range for its health checks") {
  Cluster cluster;
  const auto body = [](const std::string& port) {
    return R"({"metadata":{"name":"s"},"spec":{"type":"LoadBalancer","externalTrafficPolicy":"Local",
               "ports":[{"port":80}],"healthCheckNodePort":)" +
           port + "}}";
  };
  for (const char* port : {"80", "29999", "32768"}) {
    INFO(port);
    const json::Value refused = cluster.json("POST", kServices, 422, body(port));
    CHECK(refused.get_string("message").contains("The range of valid ports is 30000-32767"));
  }
  cluster.json("POST", kServices, 201, body("30000"));
}

// On every node, kube-proxy redirects all packets for a Service's address, even if an api-server has that
// address.
TEST_CASE("a Service cannot get an address outside of the range by changing its type") {
  const json::Value old = *json::parse(
      R"({"spec":{"type":"ExternalName","externalName":"a.b","clusterIP":"192.0.2.10","ports":[{"port":1}]}})");
  const ClusterSettings settings;
  const Context context{.settings = &settings};
  const ClaimTaken taken = [](const std::string&) { return false; };
  for (const char* type : {"ClusterIP", "NodePort", "LoadBalancer"}) {
    INFO(type);
    json::Value service = old;
    service["spec"].set("type", type);
    Causes causes;
    allocate_service_addresses(context, &old, service, taken, causes);
    CHECK_FALSE(causes.empty());
    service["spec"].erase("clusterIP");
    causes = {};
    allocate_service_addresses(context, &old, service, taken, causes);
    CHECK(causes.empty());
    CHECK(service.get_string_path({"spec", "clusterIP"}).starts_with("10.96."));
  }
  // The Service itself can still be changed, for example to remove a finalizer.
  json::Value same = old, other = old;
  other["spec"].set("clusterIP", "192.0.2.11");
  for (json::Value* service : {&same, &other}) {
    Causes causes;
    allocate_service_addresses(context, &old, *service, taken, causes);
    CHECK(causes.empty());
  }
  CHECK(same.find_path({"spec", "clusterIP"}) == nullptr);
  CHECK(other.get_string_path({"spec", "clusterIP"}) == "192.0.2.11");  // validation refuses it later
}

TEST_CASE("the address of the name server is kept for the namespace kube-system") {
  Options options;
  options.settings.service_cluster_ip_range = "10.96.0.0/28";
  Cluster cluster(options);
  const std::string system = "/api/v1/namespaces/kube-system/services";
  const auto body = [](const std::string& name, const std::string& ip) {
    return R"({"metadata":{"name":")" + name + R"("},"spec":{"clusterIP":")" + ip +
           R"(","ports":[{"port":53}]}})";
  };
  cluster.json("POST", kServices, 422, body("kube-dns", "10.96.0.10"));
  cluster.json("POST", kServices, 201,
               R"({"metadata":{"name":"out"},"spec":{"type":"ExternalName","externalName":"a.b"}})");
  cluster.json("PUT", kServices + "/out", 422, body("out", "10.96.0.10"));
  // The DNS address is never allocated automatically. The API has another of the 14 addresses, so 12 are
  // left.
  for (int i = 0; i < 12; ++i) cluster.json("POST", system, 201, body("s" + std::to_string(i), ""));
  CHECK(cluster.send("POST", system, body("last", ""))->body().contains("range is full"));
  for (const std::string name : {"kube-dns", "coredns"}) {
    cluster.json("POST", system, 201, body(name, "10.96.0.10"));
    cluster.json("DELETE", system + "/" + name, 200);
  }
}

TEST_CASE("a namespace leaves half of the cluster IPs to the others") {
  Options options;
  options.settings.service_cluster_ip_range = "10.96.0.0/22";
  Cluster cluster(options);
  const auto create = [&](const std::string& path, const std::string& spec) {
    return cluster.send("POST", path,
                        R"({"metadata":{"generateName":"s"},"spec":{"ports":[{"port":80}])" + spec + "}}");
  };
  int created = 0;
  while (create(kServices, "")->status() == 201) ++created;
  CHECK(created == 510);  // of 1,022, beside the Service `kubernetes`
  CHECK(create(kServices, "")->body().contains("kept for other namespaces"));
  CHECK(create(kServices, R"(,"clusterIP":"10.96.0.20")")->status() == 422);
  CHECK(create(kServices, R"(,"clusterIP":"None")")->status() == 201);
  cluster.json("POST", kServices, 201,
               R"({"metadata":{"name":"out"},"spec":{"type":"ExternalName","externalName":"a.b"}})");
  cluster.json("PUT", kServices + "/out", 422,
               R"({"metadata":{"name":"out"},"spec":{"ports":[{"port":80}]}})");
  cluster.json("PATCH", kServices + "/kubernetes", 200, R"({"metadata":{"labels":{"a":"b"}}})",
               "application/merge-patch+json");
  CHECK(create("/api/v1/namespaces/kube-system/services", "")->status() == 201);
}

TEST_CASE("each namespace has its own guard for reserved node ports, until it is deleted") {
  Cluster cluster;
  cluster.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"shop"}})");
  cluster.json(
      "POST", "/api/v1/namespaces/shop/services", 201,
      R"({"metadata":{"name":"a"},"spec":{"type":"NodePort","ports":[{"port":80,"nodePort":32700}]}})");
  CHECK(cluster.store->get("/claims/nodeport-share/shop").ok());
  cluster.json("DELETE", "/api/v1/namespaces/shop", 200);
  CHECK(cluster.store->count("/claims/nodeport-share/") == 0);
}
