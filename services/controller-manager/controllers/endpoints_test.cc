#include <set>

#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kNamespace = "/api/v1/namespaces/default/";
const std::string kMerge = "application/merge-patch+json";

void make_service(TestCluster& cluster, const std::string& app) {
  cluster.api.json("POST", kNamespace + "services", 201,
                   R"({"metadata":{"name":")" + app + R"("},"spec":{"selector":{"app":")" + app +
                       R"("},"ports":[{"port":80}]}})");
}

void make_ready_pod(TestCluster& cluster, const std::string& name, const std::string& app) {
  cluster.api.json("POST", kNamespace + "pods", 201,
                   R"({"metadata":{"name":")" + name + R"(","labels":{"app":")" + app +
                       R"("}},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}})");
  cluster.api.json("PATCH", kNamespace + "pods/" + name + "/status", 200,
                   R"({"status":{"phase":"Running","podIP":"10.0.0.9","podIPs":[{"ip":"10.0.0.9"}],)"
                   R"("conditions":[{"type":"Ready","status":"True"}]}})",
                   kMerge);
}

void set_app(TestCluster& cluster, const std::string& pod, const std::string& app) {
  cluster.api.json("PATCH", kNamespace + "pods/" + pod, 200,
                   R"({"metadata":{"labels":{"app":")" + app + R"("}}})", kMerge);
}

// The addresses of a Service.
std::set<std::string> addresses(TestCluster& cluster, const std::string& service) {
  std::set<std::string> out;
  const auto answer = cluster.api.send("GET", kNamespace + "endpoints/" + service);
  if (answer->status() != 200) return {"none yet"};
  const auto endpoints = json::parse(answer->body());
  const json::Value* subsets = endpoints->find("subsets");
  if (subsets == nullptr || !subsets->is_array()) return out;
  for (const json::Value& subset : subsets->as_array()) {
    const json::Value* ready = subset.find("addresses");
    if (ready == nullptr) return {"not ready"};
    for (const json::Value& address : ready->as_array()) out.insert(address.get_string("ip"));
  }
  return out;
}

}  // namespace

TEST_CASE("the endpoints of Services follow the labels of a pod") {
  TestCluster cluster;
  for (const char* app : {"a", "b", "c"}) make_service(cluster, app);
  make_ready_pod(cluster, "p", "a");
  cluster.run("endpoints");
  const auto only = [&](const std::string& wanted) {
    return eventually([&] {
      for (const std::string service : {"a", "b", "c"}) {
        const std::set<std::string> found = addresses(cluster, service);
        if (found != (service == wanted ? std::set<std::string>{"10.0.0.9"} : std::set<std::string>{}))
          return false;
      }
      return true;
    });
  };
  CHECK(only("a"));
  // A Service that waits for a finalizer still gets traffic.
  cluster.api.json("PATCH", kNamespace + "services/a", 200, R"({"metadata":{"finalizers":["a.io/b"]}})",
                   kMerge);
  cluster.api.json("DELETE", kNamespace + "services/a", 200);
  set_app(cluster, "p", "b");
  CHECK(only("b"));
  for (int i = 0; i < 10; ++i) {  // more versions than the controller remembers
    for (const char* app : {"a", "b", "c"}) set_app(cluster, "p", app);
  }
  CHECK(only("c"));
  cluster.api.json("DELETE", kNamespace + "pods/p?gracePeriodSeconds=0", 200);
  CHECK(only("no Service"));
}

TEST_CASE("a Service gets no second EndpointSlice while the informer does not show the first one") {
  TestCluster cluster;
  const auto slices = [&] {
    const std::string of_service =
        "/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3Da";
    return cluster.api.json("GET", of_service, 200).find("items")->as_array();
  };
  cluster.hold("/endpointslices?watch");
  cluster.run("endpoints");
  make_service(cluster, "a");
  REQUIRE(eventually([&] { return addresses(cluster, "a").empty(); }));
  make_ready_pod(cluster, "p", "a");
  // Each round writes the Endpoints last.
  REQUIRE(eventually([&] { return addresses(cluster, "a").contains("10.0.0.9"); }));
  CHECK(slices().size() == 1);
  cluster.release();
  CHECK(eventually([&] {
    const json::Array now = slices();
    return now.size() == 1 && json::write(now.front()).contains("10.0.0.9");
  }));
}

}  // namespace coxswain::controllers
