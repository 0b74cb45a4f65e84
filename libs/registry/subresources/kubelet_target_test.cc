// Tests that a Node's status cannot redirect pods/log to other servers.
#include "libs/registry/subresources/kubelet_target.h"

#include <atomic>
#include <filesystem>

#include "libs/common/pki/identities.h"
#include "libs/common/pki/pki.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

json::Value node_at(const std::string& type, const std::string& address, std::int64_t port = 0) {
  json::Value node = json::Value::object({{"metadata", json::Value::object({{"name", "n1"}})}});
  node["status"]["addresses"] =
      json::Value::array({json::Value::object({{"type", type}, {"address", address}})});
  if (port != 0) node["status"]["daemonEndpoints"]["kubeletEndpoint"].set("Port", port);
  return node;
}

}  // namespace

TEST_CASE("a kubelet must have an allowed address and its node's certificate") {
  struct Row {
    const char* type;
    const char* address;
    std::int64_t port;
    const char* self;
    const char* expected;  // the address to connect to, or a part of the error
    bool good;
  };
  const Row rows[] = {
      {"InternalIP", "192.0.2.7", 0, "192.0.2.10", "192.0.2.7:10250", true},
      {"InternalIP", "192.0.2.7", 8443, "192.0.2.10", "192.0.2.7:8443", true},
      {"InternalIP", "2001:db8::7", 0, "192.0.2.10", "[2001:db8::7]:10250", true},
      {"Hostname", "node-7.example", 0, "192.0.2.10", "node-7.example:10250", true},
      // A kubelet may share the api-server's address, but not its port.
      {"InternalIP", "192.0.2.10", 10250, "192.0.2.10", "192.0.2.10:10250", true},
      {"InternalIP", "192.0.2.10", 6443, "192.0.2.10", "the api-server's own address", false},
      {"InternalIP", "::ffff:192.0.2.10", 6443, "192.0.2.10", "the api-server's own address", false},
      {"InternalIP", "127.0.0.1", 10250, "127.0.0.1", "127.0.0.1:10250", true},
      {"InternalIP", "127.0.0.2", 6443, "127.0.0.1", "the api-server's own address", false},
      {"InternalIP", "127.0.0.1", 10250, "192.0.2.10", "a loopback address", false},
      {"InternalIP", "::ffff:127.0.0.1", 10250, "192.0.2.10", "a loopback address", false},
      {"InternalIP", "::1", 10250, "192.0.2.10", "a loopback address", false},
      {"Hostname", "127.1", 10250, "192.0.2.10", "neither an IP address nor a DNS name", false},
      {"Hostname", "0x7f000001", 10250, "192.0.2.10", "neither an IP address nor a DNS name", false},
      {"Hostname", "2130706433", 10250, "192.0.2.10", "neither an IP address nor a DNS name", false},
      {"InternalIP", "0.0.0.0", 0, "192.0.2.10", "not the address of a host", false},
      {"InternalIP", "::", 0, "192.0.2.10", "not the address of a host", false},
      {"InternalIP", "255.255.255.255", 0, "192.0.2.10", "not the address of a host", false},
      {"InternalIP", "169.254.169.254", 80, "192.0.2.10", "a link-local address", false},
      {"InternalIP", "fe80::1", 0, "192.0.2.10", "a link-local address", false},
      {"InternalIP", "224.0.0.1", 0, "192.0.2.10", "a multicast address", false},
      {"InternalIP", "10.96.0.1", 443, "192.0.2.10", "in the range of Services", false},
      {"InternalIP", "10.96.0.1/store/v1/snapshot?local=true&x=", 0, "192.0.2.10", "neither an IP", false},
      {"InternalIP", "user@192.0.2.7", 0, "192.0.2.10", "neither an IP address", false},
      {"InternalIP", "192.0.2.7:6443#", 0, "192.0.2.10", "neither an IP address", false},
      {"InternalIP", "192.0.2.7", 70000, "192.0.2.10", "70000 as its kubelet's port", false},
      {"InternalIP", "", 0, "192.0.2.10", "has no address yet", false},
      {"Odd", "192.0.2.7", 0, "192.0.2.10", "has no address yet", false},
  };
  for (const Row& row : rows) {
    INFO(row.type << " " << row.address << " " << row.port << " from " << row.self);
    const ServerPlace self{row.self, 6443, {"10.96.0.0/16"}};
    const auto client = kubelet_client_of(node_at(row.type, row.address, row.port), self, {});
    REQUIRE(client.ok() == row.good);
    if (!row.good) {
      INFO(client.error().message);
      CHECK(client.error().message.contains(row.expected));
      continue;
    }
    CHECK(client->connect_to == row.expected);
    CHECK(client->base_url.starts_with("https://n1:"));
    CHECK(client->server_common_name == "system:node:n1");
    CHECK(client->server_organization == "system:nodes");
  }
}

TEST_CASE("a refused address does not prevent the use of a valid address") {
  json::Value node = node_at("InternalIP", "169.254.1.1");
  node["status"]["addresses"].push_back(
      json::Value::object({{"type", "ExternalIP"}, {"address", "192.0.2.7"}}));
  const auto client = kubelet_client_of(node, {"192.0.2.10", 6443, {"10.96.0.0/16"}}, {});
  REQUIRE(client.ok());
  CHECK(client->connect_to == "192.0.2.7:10250");
}

TEST_CASE("logs come from the kubelet of the pod's node, and no other server is asked") {
  std::string pattern = (std::filesystem::temp_directory_path() / "coxswain-log-XXXXXX").string();
  const std::string dir = mkdtemp(pattern.data());
  const std::int64_t now = system_clock().unix_ms();
  const pki::KeyPair ca = *pki::ensure_ca(dir, now);
  const auto issue = [&](const std::string& name, const std::string& subject, const std::string& group) {
    pki::CertificateRequest request;
    request.common_name = subject;
    request.organizations = {group};
    request.dns_names = {"n1"};  // the api-server's certificate has its machine's name, too
    request.server = request.client = true;
    return *pki::ensure_certificate(dir, name, ca, request, now);
  };
  const pki::KeyPair own = issue("client", pki::kKubeletClientUser, pki::kKubeletClientGroup);
  Options options;
  options.kubelet_client.ca_pem_path = ca.certificate_path;
  options.kubelet_client.certificate_pem_path = own.certificate_path;
  options.kubelet_client.key_pem_path = own.key_path;
  Cluster cluster(options);
  std::atomic<int> asked{0};
  for (const bool right : {true, false}) {
    const pki::KeyPair pair = right ? issue("node", "system:node:n1", "system:nodes")
                                    : issue("server", "kube-apiserver", "system:nodes");
    http::ServerOptions server_options;
    server_options.tls = {pair.certificate_path, pair.key_path, ca.certificate_path, true};
    auto server = *http::serve(server_options, [&](std::shared_ptr<http::Exchange> exchange) {
      ++asked;
      const http::Request& request = exchange->request();
      exchange->respond({200,
                         {},
                         {http::Chunk::of(request.peer.common_name + " reads " + request.path + " " +
                                          std::string(request.query_value("tailLines")))}});
    });
    cluster.send("DELETE", "/api/v1/nodes/n1");
    json::Value node = node_at("InternalIP", "127.0.0.1", server->port());
    cluster.json("POST", "/api/v1/nodes", 201, json::write(node));
    cluster.send(
        "POST", "/api/v1/namespaces/default/pods",
        R"({"metadata":{"name":"p"},"spec":{"nodeName":"n1","containers":[{"name":"c","image":"i"}]}})");
    const auto answer = cluster.send("GET", "/api/v1/namespaces/default/pods/p/log?tailLines=1");
    INFO(answer->body());
    CHECK(answer->status() == (right ? 200 : 500));
    if (right) CHECK(answer->body() == "kube-apiserver-kubelet-client reads /containerLogs/default/p/c 1");
    for (const std::string wrong :
         {"tailLines=-1", "limitBytes=0", "sinceSeconds=0", "sinceSeconds=1&sinceTime=2026-01-01T00:00:00Z"})
      CHECK(cluster.send("GET", "/api/v1/namespaces/default/pods/p/log?" + wrong)->status() == 422);
    CHECK(asked == 1);
  }
  std::filesystem::remove_all(dir);
}

TEST_CASE("the api-server refuses its own kubelet client certificate") {
  Cluster cluster;
  Registry registry(*cluster.store, Options{});
  REQUIRE(registry.bootstrap().ok());
  const auto ask = [&](const std::string& target, std::vector<std::string> groups) {
    http::Request request = make_request("GET", target);
    request.peer.common_name = "kube-apiserver-kubelet-client";
    request.peer.organizations = std::move(groups);
    auto exchange = std::make_shared<LocalExchange>(std::move(request));
    registry.handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange->status();
  };
  // Earlier releases issued this certificate with the group system:masters, and it stays valid for a year.
  for (const char* group : {"coxswain:kubelet-clients", "system:masters"}) {
    INFO(group);
    for (const char* target :
         {"/api/v1/secrets", "/store/v1/status", "/store/v1/snapshot?local=true", "/metrics"})
      CHECK(ask(target, {group}) == 403);
    CHECK(ask("/livez", {group}) == 200);
  }
}

TEST_CASE("neither a kubelet nor an external IP may be in the range of a further ServiceCIDR") {
  Cluster cluster;
  cluster.json("POST", "/apis/networking.k8s.io/v1/servicecidrs", 201,
               R"({"metadata":{"name":"more"},"spec":{"cidrs":["10.97.0.0/16"]}})");
  const auto refusal = [&](const char* method, const std::string& path, int code,
                           const std::string& body = {}) {
    return cluster.json(method, path, code, body).get_string("message");
  };
  const std::string services = "/api/v1/namespaces/default/services";
  const std::string service =
      R"({"metadata":{"name":"s"},"spec":{"type":"LoadBalancer","ports":[{"port":1}])";
  CHECK_THAT(refusal("POST", services, 422, service + R"(,"externalIPs":["10.97.0.5"]}})"),
             Catch::Contains("may not be in the range of cluster IPs (10.97.0.0/16)"));
  cluster.json("POST", services, 201, service + R"(,"externalIPs":["10.98.0.5"]}})");
  CHECK_THAT(refusal("PUT", services + "/s/status", 422,
                     service + R"(},"status":{"loadBalancer":{"ingress":[{"ip":"10.97.0.5"}]}}})"),
             Catch::Contains("may not be in the range of cluster IPs (10.97.0.0/16)"));
  cluster.json("POST", "/api/v1/nodes", 201, json::write(node_at("InternalIP", "10.97.0.5")));
  CHECK_THAT(refusal("GET", "/api/v1/nodes/n1/proxy/pods", 500),
             Catch::Contains("is in the range of Services"));
}
