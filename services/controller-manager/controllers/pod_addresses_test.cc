#include <map>

#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kAllAddresses = "/apis/networking.k8s.io/v1/ipaddresses";
const std::string kPodsWithAddresses = "/api/v1/namespaces/default/pods";

using AddressList = std::map<std::string, std::string>;  // "POD APP PORTS" by address

struct AddressCluster : TestCluster {
  AddressCluster() { add_node("n1", "10.244.1.0/24"); }
  void add_node(const std::string& name, const std::string& range) {
    api.json("POST", "/api/v1/nodes", 201,
             R"({"metadata":{"name":")" + name + R"("},"spec":{"podCIDR":")" + range + R"("}})");
  }
  void patch(const std::string& target, const std::string& body) {
    api.json("PATCH", kPodsWithAddresses + "/" + target, 200, body, "application/merge-patch+json");
  }
  void add_pod(const std::string& name, const std::string& address, const std::string& node = "n1") {
    api.json(
        "POST", kPodsWithAddresses, 201,
        R"({"metadata":{"name":")" + name + R"(","labels":{"app":"web"}},
        "spec":{"nodeName":")" +
            node +
            R"(","containers":[{"name":"c","image":"i","ports":[{"name":"http","containerPort":80}]}]}})");
    patch(name + "/status",
          R"({"status":{"podIP":")" + address + R"(","podIPs":[{"ip":")" + address + R"("}]}})");
  }
  bool comes_to(const AddressList& wanted) {
    return eventually([&] {
      AddressList found;
      const json::Value list = api.json("GET", kAllAddresses, 200);
      for (const json::Value& item : list.find("items")->as_array()) {
        if (item.get_string_path({"spec", "parentRef", "name"}) == "kubernetes") continue;
        found[item.get_string_path({"metadata", "name"})] =
            item.get_string_path({"spec", "parentRef", "name"}) + " " +
            item.get_string_path({"metadata", "labels", "app"}) + " " +
            item.get_string_path({"metadata", "annotations", "coxswain.io/named-ports"});
      }
      return found == wanted;
    });
  }
};

TEST_CASE("pod addresses are published once the first NetworkPolicy exists") {
  AddressCluster cluster;
  cluster.add_pod("a", "10.244.1.5");
  cluster.add_pod("of-another-range", "10.244.2.5");
  cluster.api.json("POST", kAllAddresses, 201, R"({"metadata":{"name":"10.244.1.9",
      "annotations":{"coxswain.io/named-ports":""}},"spec":{"parentRef":{"resource":"pods","name":"old"}}})");
  cluster.run("pod_addresses");
  CHECK(cluster.comes_to({}));
  CHECK(cluster.requests("POST") == 0);

  cluster.api.json("POST", "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies", 201,
                   R"({"metadata":{"name":"deny"},"spec":{"podSelector":{}}})");
  CHECK(cluster.comes_to({{"10.244.1.5", "a web http/TCP=80"}}));
  cluster.patch("a", R"({"metadata":{"labels":{"app":"db"}}})");
  CHECK(cluster.comes_to({{"10.244.1.5", "a db http/TCP=80"}}));

  cluster.add_pod("b", "10.244.1.5");
  cluster.patch("a/status", R"({"status":{"phase":"Succeeded"}})");
  CHECK(cluster.comes_to({{"10.244.1.5", "b web http/TCP=80"}}));

  cluster.api.json(
      "POST", kAllAddresses, 201,
      R"({"metadata":{"name":"10.96.0.7"},"spec":{"parentRef":{"resource":"services","name":"s"}}})");
  std::string labels = R"("app":"web")";
  for (int i = 0; i < 300; ++i) labels += ",\"k" + std::to_string(i) + "\":\"" + std::string(60, 'v') + "\"";
  cluster.patch("b", R"({"metadata":{"labels":{)" + labels + "}}}");
  CHECK(cluster.comes_to({{"10.96.0.7", "s  "}}));
}

TEST_CASE("a node that claims another node's pod CIDR cannot publish addresses from it") {
  AddressCluster cluster;
  cluster.add_pod("a", "10.244.1.5");
  const std::pair<std::string, const char*> liars[] = {
      {"same", "10.244.1.0/24"}, {"larger", "10.244.0.0/17"}, {"a-smaller", "10.244.1.0/25"}};
  for (const auto& [node, range] : liars) {
    cluster.add_node(node, range);
    cluster.add_pod("on-" + node, "10.244.1.5", node);
    cluster.patch("on-" + node + "/status",
                  R"({"status":{"conditions":[{"type":"Ready","status":"True"}]}})");
  }
  cluster.add_node("outside", "192.0.2.0/24");
  cluster.add_pod("a-machine", "192.0.2.7", "outside");
  cluster.add_pod("in-a-free-range", "10.244.9.5", "larger");
  cluster.api.json("POST", "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies", 201,
                   R"({"metadata":{"name":"deny"},"spec":{"podSelector":{}}})");
  cluster.run("pod_addresses");
  CHECK(cluster.comes_to(
      {{"10.244.1.5", "a web http/TCP=80"}, {"10.244.9.5", "in-a-free-range web http/TCP=80"}}));

  std::string labels = R"("app":"web")";
  for (int i = 0; i < 300; ++i) labels += ",\"k" + std::to_string(i) + "\":\"\"";
  cluster.patch("in-a-free-range", R"({"metadata":{"labels":{)" + labels + "}}}");
  cluster.api.json("DELETE", "/api/v1/nodes/n1", 200);
  CHECK(cluster.comes_to({{"10.244.1.5", "on-same web http/TCP=80"}}));
}

}  // namespace
}  // namespace coxswain::controllers
