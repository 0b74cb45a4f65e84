// Tests that a real Docker Engine keeps the kubelet's containers, images and network apart from a user's.
#include <net/if.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

#include <catch2/catch.hpp>

#include "libs/common/json/json.h"
#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/runtime/docker/docker_bridge.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/test_engine.h"

namespace coxswain::kubelet::docker_testing {

// `docker commit` copies the labels of a pod's container into the image.
TEST_CASE("a user's container does not belong to a pod, whatever its labels say", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  const ContainerSpec spec = container(node, {"sleep", "1000"});
  json::Value body = docker_create_body(spec);
  body["Labels"].set(std::string(kLabelPrefix) + "owner", "test@" + node.root.string());
  const auto client = DockerClient::make(socket);
  REQUIRE(client.ok());
  const auto own = client->call("POST", "/containers/create?name=my-own", &body);
  REQUIRE(own.ok());
  const auto of_pod = node.runtime->create(spec);
  REQUIRE(of_pod.ok());
  const auto all = node.runtime->list();
  REQUIRE(all.ok());
  CHECK(all->size() == 2);  // the pod's container and its sandbox
  CHECK(node.runtime->inspect(*of_pod).ok());
  const std::string id = own->get_string("Id");
  CHECK(node.runtime->inspect(id).error().code == ErrorCode::kNotFound);
  CHECK(node.runtime->remove(id).ok());
}

TEST_CASE("sandboxes use the kubelet's own image, even if its tag has moved", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  const auto client = DockerClient::make(socket);
  REQUIRE(client.ok());
  const auto pause_image = [&] {
    const ContainerSpec spec = container(node, {"true"});
    return client->call("GET", "/containers/" + spec.sandbox_id + "/json")->get_string("Image");
  };
  const std::string first = pause_image();
  const auto start_over = [&] {
    const auto all = node.runtime->list();
    REQUIRE(all.ok());
    for (const auto& c : *all) CHECK(node.runtime->remove_sandbox(c.id).ok());
  };
  start_over();
  REQUIRE(client->order("POST", "/images/" + std::string(kImage) + "/tag?repo=coxswain/pause&tag=1").ok());
  CHECK(pause_image() == first);
  start_over();
  REQUIRE(client->order("DELETE", "/images/" + first + "?force=1").ok());  // simulates a prune
  CHECK(pause_image() == first);
  for (const char* name : {"coxswain/pause:1", "docker.io/coxswain/pause:1"}) {
    const auto pulled = node.runtime->pull(name, std::nullopt);
    REQUIRE_FALSE(pulled.ok());
    CHECK(pulled.error().message.contains("reserved for the pause image"));
  }
}

TEST_CASE("the pod network does not replace a user's network", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  const auto bridge = make_docker_bridge(socket, "test@", "mine");
  REQUIRE(bridge.ok());
  const auto ask = [&](const std::string& rest) {
    return std::system(
        ("curl -fsS -o /dev/null --unix-socket '" + std::string(socket) + "' " + rest).c_str());
  };
  const std::string api = "http://localhost/v1.41/networks/";
  REQUIRE(ask("-H 'Content-Type: application/json' -d '{\"Name\":\"mine\"}' " + api + "create") == 0);
  const auto made = (*bridge)->make({"cox1", "10.251.8.0/24", "10.251.8.1"});
  REQUIRE_FALSE(made.ok());
  CHECK(made.error().message.contains("docker network rm mine"));
  CHECK(ask(api + "mine") == 0);
  REQUIRE(ask("-X DELETE " + api + "mine") == 0);

  // The kubelet's own network is replaced when the node gets a new range.
  for (const char* subnet : {"10.251.8.0/24", "10.251.9.0/24"})
    CHECK((*bridge)->make({"cox1", subnet, std::string(subnet).substr(0, 9) + "1"}).ok());
  CHECK(ask("-X DELETE " + api + "mine") == 0);
}

TEST_CASE("the network of pods comes back when it was pruned", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  const auto bridge = make_docker_bridge(socket, "test@");
  REQUIRE(bridge.ok());
  PodNetwork network(**bridge, {"10.251.0.0/16", {}, ""});
  REQUIRE(network.set_up("10.251.7.0/24").ok());
  network.keep();
  const auto client = DockerClient::make(socket);
  REQUIRE(client.ok());
  REQUIRE(client->order("POST", "/networks/prune").ok());
  REQUIRE(::if_nametoindex(kBridge) == 0);
  network.keep();
  CHECK(::if_nametoindex(kBridge) != 0);
  CHECK(client->order("DELETE", "/networks/coxswain").ok());
}

}  // namespace coxswain::kubelet::docker_testing
