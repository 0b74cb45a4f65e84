#include "services/kubelet/runtime/docker/test_engine.h"

#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/json/json.h"
#include "services/kubelet/node/machine.h"
#include "services/kubelet/runtime/docker/docker_bridge.h"
#include "services/kubelet/runtime/docker/docker_runtime.h"
#include "services/kubelet/runtime/host/pause_image.h"

namespace coxswain::kubelet::docker_testing {

namespace {

std::string busybox_tar() {
  std::ifstream in("/bin/busybox", std::ios::binary);
  std::ostringstream bytes;
  bytes << in.rdbuf();
  std::string layer =
      tar_entry("bin/", "", 0755, '5') + tar_entry("etc/", "", 0755, '5') + tar_entry("tmp/", "", 01777, '5');
  for (const char* name : {"sh", "cat", "sleep", "echo", "nc", "hostname", "ls", "touch", "test", "true",
                           "false", "mkfifo", "truncate"}) {
    layer += tar_entry(std::string("bin/") + name, bytes.str(), 0755);
  }
  layer += tar_end();
  return layer;
}

}  // namespace

bool import_image(const std::string& socket) {
  const std::string tar = "/tmp/coxswain-busybox-" + std::to_string(::getpid()) + ".tar";
  std::ofstream(tar, std::ios::binary) << busybox_tar();
  const std::string command =
      "curl -fsS --unix-socket '" + socket + "' -X POST -H 'Content-Type: application/x-tar' -T '" + tar +
      "' 'http://localhost/v1.41/images/create?fromSrc=-&repo=coxswain-test/busybox&tag=1' >/dev/null";
  const int rc = std::system(command.c_str());
  std::filesystem::remove(tar);
  return rc == 0;
}

Node::Node(const std::string& socket) {
  static int serial = 0;
  root = std::filesystem::temp_directory_path() /
         ("coxswain-kubelet-" + std::to_string(::getpid()) + "-" + std::to_string(serial++));
  std::filesystem::create_directories(root);
  auto made = make_docker_runtime(socket, "test@" + root.string());
  REQUIRE(made.ok());
  runtime = *std::move(made);
  const auto bridge = make_docker_bridge(socket, "test@" + root.string());
  REQUIRE(bridge.ok());
  const auto network = (*bridge)->make({"cox0", kSubnet, "10.251.7.1"});
  if (!network.ok()) FAIL(network.error().message);
  volumes = std::make_unique<VolumeManager>(root.string());
}

Node::~Node() {
  manager.reset();
  if (auto all = runtime->list(); all.ok()) {
    for (const auto& c : *all) (void)(c.sandbox ? runtime->remove_sandbox(c.id) : runtime->remove(c.id));
  }
  for (const auto& uid : volumes->pods_on_disk()) (void)volumes->tear_down(uid);
  std::filesystem::remove_all(root);
}

void Node::boot(const std::vector<std::shared_ptr<const v1::Pod>>& pods) {
  PodManagerOptions options;
  options.node_name = "test";
  options.host_ip = "127.0.0.1";
  options.relist_ms = 1000;
  options.node = read_machine("/").capacity;
  manager = std::make_unique<PodManager>(*runtime, cluster, *volumes, options);
  manager->set_network_ready(true, "");
  for (const auto& pod : pods) manager->set_pod(pod);
  REQUIRE(manager->start().ok());
}

bool Node::eventually(const std::function<bool()>& done, int seconds) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
  while (std::chrono::steady_clock::now() < end) {
    if (done()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  std::cerr << cluster.all_events();
  for (auto& [uid, s] : cluster.statuses) std::cerr << json::write(to_json(s)) << "\n";
  return false;
}

bool Node::ready(const std::string& uid) {
  for (const auto& c : cluster.status(uid).conditions) {
    if (c.type == "Ready") return c.status == "True";
  }
  return false;
}

std::shared_ptr<v1::Pod> pod_from(const std::string& name, const std::string& spec) {
  auto parsed = json::parse(R"({"metadata":{"name":")" + name + R"(","namespace":"default","uid":"uid-)" +
                            name + std::to_string(::getpid()) + R"("},"spec":)" + spec + "}");
  REQUIRE(parsed.ok());
  auto pod = std::make_shared<v1::Pod>();
  from_json(*parsed, *pod);
  if (pod->spec.restartPolicy.empty()) pod->spec.restartPolicy = "Always";
  return pod;
}

ContainerSpec container(Node& node, std::vector<std::string> command, int attempt) {
  SandboxSpec sandbox;
  sandbox.pod_uid = "uid-1";
  sandbox.pod_name = "web";
  sandbox.pod_namespace = "default";
  sandbox.hostname = "web";
  const auto made = node.runtime->run_sandbox(sandbox);
  if (!made.ok()) FAIL(made.error().message);
  ContainerSpec out;
  static_cast<ContainerRecord&>(out) = sandbox;
  out.name = "app";
  out.attempt = attempt;
  out.sandbox_id = *made;
  out.image = kImage;
  out.command = std::move(command);
  return out;
}

const char* socket_path() {
  const char* path = std::getenv("COXSWAIN_TEST_DOCKER_SOCKET");
  if (!path) std::cout << "SKIPPED: set COXSWAIN_TEST_DOCKER_SOCKET to a Docker socket to run this\n";
  return path;
}

std::string cat(Node& node, const std::string& uid, const std::string& container, const std::string& file) {
  const auto all = node.runtime->list();
  if (!all.ok()) return all.error().message;
  for (const auto& c : *all) {
    if (c.pod_uid != uid || c.name != container || c.state != RunState::kRunning) continue;
    auto out = node.runtime->exec(c.id, {"cat", file}, 5000);
    return out.ok() ? out->output : out.error().message;
  }
  return "";
}

}  // namespace coxswain::kubelet::docker_testing
