// Real pods on a real Docker Engine: COXSWAIN_TEST_DOCKER_SOCKET names its socket, else nothing runs.
// The image is busybox from this machine (Debian's busybox-static), imported as a tar: no registry.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <net/if.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <thread>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/json/json.h"
#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/node/machine.h"
#include "services/kubelet/pods/fake_pod_api.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/runtime/docker/docker_bridge.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/docker_runtime.h"
#include "services/kubelet/runtime/host/pause_image.h"
#include "services/kubelet/runtime/runtime_contract.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

constexpr const char* kImage = "coxswain-test/busybox:1";
constexpr const char* kSubnet = "10.251.7.0/24";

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

// An image tar of one layer; the layer's digest is what `docker load` computes for itself when absent.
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

struct Node {
  explicit Node(const std::string& socket) {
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
  ~Node() {
    manager.reset();
    if (auto all = runtime->list(); all.ok()) {
      for (const auto& c : *all) (void)(c.sandbox ? runtime->remove_sandbox(c.id) : runtime->remove(c.id));
    }
    for (const auto& uid : volumes->pods_on_disk()) (void)volumes->tear_down(uid);
    std::filesystem::remove_all(root);
  }
  void boot(const std::vector<std::shared_ptr<const v1::Pod>>& pods = {}) {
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
  bool eventually(const std::function<bool()>& done, int seconds = 30) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
    while (std::chrono::steady_clock::now() < end) {
      if (done()) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    std::cerr << cluster.all_events();
    for (auto& [uid, s] : cluster.statuses) std::cerr << json::write(to_json(s)) << "\n";
    return false;
  }
  bool ready(const std::string& uid) {
    for (const auto& c : cluster.status(uid).conditions) {
      if (c.type == "Ready") return c.status == "True";
    }
    return false;
  }
  std::filesystem::path root;
  FakePodApi cluster;
  std::unique_ptr<Runtime> runtime;
  std::unique_ptr<VolumeManager> volumes;
  std::unique_ptr<PodManager> manager;
};

std::shared_ptr<v1::Pod> pod_from(const std::string& name, const std::string& spec) {
  auto parsed = json::parse(R"({"metadata":{"name":")" + name + R"(","namespace":"default","uid":"uid-)" +
                            name + std::to_string(::getpid()) + R"("},"spec":)" + spec + "}");
  REQUIRE(parsed.ok());
  auto pod = std::make_shared<v1::Pod>();
  from_json(*parsed, *pod);
  if (pod->spec.restartPolicy.empty()) pod->spec.restartPolicy = "Always";
  return pod;
}

// A container of a pod whose sandbox runs.
ContainerSpec container(Node& node, std::vector<std::string> command, int attempt = 0) {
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

}  // namespace

TEST_CASE("a pod runs, survives the kubelet, restarts a killed container, and goes away", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  node.cluster.put_config_map("conf", {{"key", "one"}});
  auto pod = pod_from("web", R"({"terminationGracePeriodSeconds":5,
    "volumes":[{"name":"shared","emptyDir":{}},{"name":"conf","configMap":{"name":"conf"}}],
    "initContainers":[{"name":"init","image":"coxswain-test/busybox:1","command":["sh","-c","echo made > /shared/init"],
      "volumeMounts":[{"name":"shared","mountPath":"/shared"}]}],
    "containers":[
     {"name":"a","image":"coxswain-test/busybox:1","command":["sh","-c","trap 'exit 0' TERM; while true; do echo hi | nc -l -p 8080 >/dev/null; done & while true; do sleep 0.1; done"],
      "env":[{"name":"KEY","valueFrom":{"configMapKeyRef":{"name":"conf","key":"key"}}}],
      "readinessProbe":{"tcpSocket":{"port":8080},"periodSeconds":1},
      "volumeMounts":[{"name":"shared","mountPath":"/shared"},{"name":"conf","mountPath":"/conf"},
                      {"name":"conf","mountPath":"/one","subPath":"key"}]},
     {"name":"b","image":"coxswain-test/busybox:1","command":["sh","-c","trap 'exit 0' TERM; while true; do sleep 0.1; done"]}]})");
  const std::string uid = pod->metadata.uid;
  node.boot();
  const auto began = std::chrono::steady_clock::now();
  node.manager->set_pod(pod);
  REQUIRE(node.eventually([&] { return node.ready(uid); }));
  std::cout << "ready after "
            << std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began)
                   .count()
            << " ms\n";
  auto status = node.cluster.status(uid);
  CHECK(status.phase == "Running");
  CHECK(status.podIP.substr(0, 9) == "10.251.7.");
  CHECK(status.initContainerStatuses.at(0).state.terminated->reason == "Completed");
  CHECK(cat(node, uid, "a", "/shared/init") == "made\n");
  CHECK(cat(node, uid, "a", "/conf/key") == "one");
  CHECK(cat(node, uid, "a", "/one") == "one");
  const std::string ip = status.podIP;
  const std::string id_a = status.containerStatuses.at(0).containerID;

  // A changed ConfigMap shows up in the volume.
  node.cluster.put_config_map("conf", {{"key", "two"}});
  node.manager->references_changed("default");
  CHECK(node.eventually([&] { return cat(node, uid, "a", "/conf/key") == "two"; }, 5));

  // A kubelet that restarts adopts the running containers.
  node.manager.reset();
  auto known = std::make_shared<v1::Pod>(*pod);
  known->status = node.cluster.status(uid);
  node.boot({known});
  std::this_thread::sleep_for(std::chrono::seconds(2));
  REQUIRE(node.ready(uid));
  CHECK(node.cluster.status(uid).containerStatuses.at(0).containerID == id_a);
  CHECK(node.cluster.status(uid).containerStatuses.at(0).restartCount == 0);

  // docker kill: the container comes back in the same sandbox, with the same address.
  REQUIRE(node.runtime->kill(id_a.substr(9)).ok());
  REQUIRE(node.eventually(
      [&] { return node.cluster.status(uid).containerStatuses.at(0).restartCount == 1 && node.ready(uid); }));
  status = node.cluster.status(uid);
  CHECK(status.podIP == ip);
  CHECK(status.containerStatuses.at(0).lastState.terminated->exitCode == 137);
  CHECK(status.containerStatuses.at(1).restartCount == 0);

  auto going = std::make_shared<v1::Pod>(*pod);
  going->metadata.deletionTimestamp = api::Time{system_clock().unix_ms()};
  going->metadata.deletionGracePeriodSeconds = 5;
  node.manager->set_pod(going);
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted(uid); }));
  CHECK(node.runtime->list()->empty());
  CHECK(node.volumes->pods_on_disk().empty());
}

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
    CHECK(pulled.error().message.find("reserved for the pause image") != std::string::npos);
  }
}

// `docker stop` behaves in the same way.
TEST_CASE("a program is asked to end with the signal that its image names", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  ContainerSpec spec =
      container(node, {"sh", "-c", "trap 'exit 7' USR1; echo up; while true; do sleep 0.1; done"});
  const auto original = node.runtime->create(spec);
  REQUIRE(original.ok());
  const auto client = DockerClient::make(socket);
  REQUIRE(client.ok());
  const json::Value config = json::Value::object({{"StopSignal", "SIGUSR1"}});
  const std::string image = "?repo=coxswain-test/signal&tag=1&container=" + *original;
  REQUIRE(client->call("POST", "/commit" + image, &config).ok());
  spec.image = "coxswain-test/signal:1";
  spec.attempt = 1;
  const auto id = node.runtime->create(spec);
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  const auto is_up = [&] {
    std::string text;
    const auto take = [&](std::string_view bytes) {
      text += bytes;
      return true;
    };
    return node.runtime->logs(*id, {}, take, {}).ok() && !text.empty();
  };
  REQUIRE(node.eventually(is_up, 30));
  CHECK(node.runtime->stop(*id).ok());
  CHECK(node.eventually([&] { return node.runtime->inspect(*id)->state == RunState::kExited; }, 10));
  CHECK(node.runtime->inspect(*id)->exit_code == 7);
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
  CHECK(made.error().message.find("docker network rm mine") != std::string::npos);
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

// Docker's list includes whole command lines, which can also come from images.
TEST_CASE("containers are listed, however long their commands are", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  for (int i = 0; i < 2; ++i)
    REQUIRE(node.runtime->create(container(node, {"sh", "-c", std::string(5'000'000, '\x01')}, i)).ok());
  const auto all = node.runtime->list();
  REQUIRE(all.ok());
  CHECK(std::count_if(all->begin(), all->end(),
                      [](const ObservedContainer& c) { return c.listed_bytes > 30'000'000; }) == 2);
}

TEST_CASE("crash loop, missing image, missing ConfigMap, run to completion", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  Node node(socket);
  node.boot();
  auto crash = pod_from(
      "crash",
      R"({"containers":[{"name":"c","image":"coxswain-test/busybox:1","terminationMessagePath":"/dev/termination-log",
    "command":["sh","-c","echo why > /dev/termination-log; exit 3"]}]})");
  auto never = pod_from(
      "never", R"({"containers":[{"name":"c","image":"coxswain-test/absent:1","imagePullPolicy":"Never"}]})");
  auto waits = pod_from("waits", R"({"volumes":[{"name":"v","configMap":{"name":"late"}}],
    "containers":[{"name":"c","image":"coxswain-test/busybox:1","command":["sleep","1000"],"volumeMounts":[{"name":"v","mountPath":"/v"}]}]})");
  auto once = pod_from(
      "once",
      R"({"restartPolicy":"Never","containers":[{"name":"c","image":"coxswain-test/busybox:1","command":["true"]}]})");
  for (const auto& p : {crash, never, waits, once}) node.manager->set_pod(p);
  const auto waiting = [&](const std::shared_ptr<v1::Pod>& p) -> std::string {
    const auto s = node.cluster.status(p->metadata.uid);
    if (s.containerStatuses.empty() || !s.containerStatuses[0].state.waiting) return "";
    return s.containerStatuses[0].state.waiting->reason;
  };
  CHECK(node.eventually([&] { return waiting(crash) == "CrashLoopBackOff"; }));
  const auto s = node.cluster.status(crash->metadata.uid).containerStatuses.at(0);
  CHECK(s.lastState.terminated->exitCode == 3);
  CHECK(s.lastState.terminated->message == "why\n");
  CHECK(s.restartCount == 1);
  CHECK(node.eventually([&] { return waiting(never) == "ErrImageNeverPull"; }));
  CHECK(node.eventually(
      [&] { return node.cluster.all_events().find("configmap \"late\" not found") != std::string::npos; }));
  node.cluster.put_config_map("late", {{"k", "v"}});
  node.manager->references_changed("default");
  CHECK(node.eventually([&] { return node.ready(waits->metadata.uid); }));
  CHECK(node.eventually([&] { return node.cluster.status(once->metadata.uid).phase == "Succeeded"; }));
  // Pods that are force-deleted from the API are killed and cleaned up.
  for (const auto& p : {crash, never, waits, once}) node.manager->pod_gone(p->metadata.uid);
  CHECK(
      node.eventually([&] { return node.runtime->list()->empty() && node.volumes->pods_on_disk().empty(); }));
}

TEST_CASE("a command that runs out of time, or whose caller has given up, ends with its children",
          "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  const auto id = node.runtime->create(container(node, {"sleep", "1000"}));
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  const std::vector<std::string> endless{"sh", "-c", "sleep 1000 & sh -c 'sleep 1000; true'"};
  // Only live processes count: a killed one stays a zombie until the container's first process reaps it.
  const auto processes = [&] {
    const auto list = node.runtime->exec(*id, {"sh", "-c", "cat /proc/[0-9]*/stat"}, 10'000);
    std::istringstream lines(list.ok() ? list->output : "");
    int running = 0;
    for (std::string line; std::getline(lines, line);) running += line.find(") Z ") == std::string::npos;
    return running;
  };
  const auto before = processes();
  CHECK(before > 0);
  CHECK(node.runtime->exec(*id, endless, 300).error().code == ErrorCode::kDeadlineExceeded);
  CHECK(node.eventually([&] { return processes() == before; }, 5));
  std::stop_source stop;
  std::jthread impatient([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(300));
    stop.request_stop();
  });
  CHECK(node.runtime->exec(*id, endless, 60'000, stop.get_token()).error().code == ErrorCode::kCancelled);
  CHECK(node.eventually([&] { return processes() == before; }, 5));
  CHECK(node.runtime->inspect(*id)->state == RunState::kRunning);
}

// The Engine, or its helper in the container, reads this file when it begins a command.
TEST_CASE("a container is stopped even if it blocks the Engine", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  const std::string user = GENERATE("", "0");
  CAPTURE(user);
  ContainerSpec spec = container(node, {"sh", "-c", "mkfifo /etc/passwd; sleep 1000"});
  spec.user = user;
  const auto id = node.runtime->create(spec);
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  std::this_thread::sleep_for(std::chrono::milliseconds(300));
  CHECK(node.runtime->exec(*id, {"true"}, 500).error().code == ErrorCode::kDeadlineExceeded);
  const auto again = node.runtime->exec(*id, {"true"}, 60'000);
  REQUIRE_FALSE(again.ok());
  CHECK(again.error().message.find("has not begun yet") != std::string::npos);
  CHECK(node.runtime->kill(*id).ok());
  CHECK(node.eventually([&] { return node.runtime->inspect(*id)->state == RunState::kExited; }, 5));
  CHECK(node.runtime->remove(*id).ok());
}

TEST_CASE("a hook runs after a probe that has timed out before it began", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  const auto id = node.runtime->create(container(
      node, {"sh", "-c",
             "mkfifo /etc/passwd; sleep 5; exec 3<>/etc/passwd; rm /etc/passwd; exec 3>&-; sleep 1000"}));
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  REQUIRE(node.eventually([&] { return !node.runtime->exec(*id, {"true"}, 500).ok(); }, 5));
  CHECK(node.runtime->exec(*id, {"true"}, 60'000).ok());
}

// Reading this link needs the same permission as tracing the process.
TEST_CASE("a container with all usual capabilities cannot reach into its sandbox", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  ContainerSpec spec = container(node, {"sleep", "1000"});
  spec.namespaces.processes = Namespaces::Processes::kPod;
  const auto id = node.runtime->create(spec);
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  CHECK(node.runtime->exec(*id, {"cat", "/proc/1/comm"}, 60'000).value().output == "pause\n");
  CHECK(node.runtime->exec(*id, {"ls", "/proc/1/root/"}, 60'000).value().exit_code != 0);
}

// The Engine would keep a descriptor open for each level, and fail each time.
TEST_CASE("a container is removed, however deep its folders are", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  pid_t dockerd = 0;
  std::ifstream("/run/dockerd.pid") >> dockerd;  // the dockerd that with-dockerd has started
  REQUIRE(dockerd > 0);
  Node node(socket);
  ContainerSpec spec = container(node, {"sleep", "1000"});
  const auto original = node.runtime->create(spec);
  REQUIRE(original.ok());
  const auto client = DockerClient::make(socket);
  REQUIRE(client.ok());
  const auto config = json::parse(R"({"Volumes":{"/volume":{}}})");
  const std::string image = "?repo=coxswain-test/volume&tag=1&container=" + *original;
  REQUIRE(client->call("POST", "/commit" + image, &*config).ok());
  spec.image = "coxswain-test/volume:1";
  spec.attempt = 1;
  const auto id = node.runtime->create(spec);
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  const std::string root = "/proc/" + std::to_string(node.runtime->inspect(*id)->process) + "/root";
  for (const char* top : {"/tmp", "/volume"}) {
    Descriptor folder(::open((root + top).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    for (int level = 0; level < 5'000; ++level) {
      REQUIRE(::mkdirat(folder.get(), "d", 0755) == 0);
      folder = Descriptor(::openat(folder.get(), "d", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    }
  }
  rlimit before{};
  REQUIRE(::prlimit(dockerd, RLIMIT_NOFILE, nullptr, &before) == 0);
  const rlimit few{2'000, before.rlim_max};
  REQUIRE(::prlimit(dockerd, RLIMIT_NOFILE, &few, nullptr) == 0);
  const auto removed = node.runtime->remove(*id);
  CHECK(::prlimit(dockerd, RLIMIT_NOFILE, &before, nullptr) == 0);
  if (!removed.ok()) FAIL(removed.error().message.substr(0, 200));
  CHECK(client->call("GET", "/volumes")->find("Volumes")->as_array().empty());
}

// The Engine reads these files into memory if the container names a user.
TEST_CASE("a command starts at once, however large /etc/passwd and /etc/group are", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  ContainerSpec spec =
      container(node, {"sh", "-c",
                       "echo root:x:0:0:root:/:/bin/sh >/etc/passwd; truncate -s 1T /etc/group; echo made; "
                       "sleep 1000"});
  spec.user = "0";
  const auto id = node.runtime->create(spec);
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  std::this_thread::sleep_for(std::chrono::milliseconds(300));
  const auto ran = node.runtime->exec(*id, {"echo", "hello"}, 3'000);
  if (!ran.ok()) FAIL(ran.error().message);
  CHECK(ran->output == "hello\n");

  // The container's later changes are hidden from the Engine, too, even between commands.
  REQUIRE(node.runtime->exec(*id, {"mkfifo", "/etc/fifo"}, 3'000).value().exit_code == 0);
  const auto inspected = DockerClient::make(socket)->call("GET", "/containers/" + *id + "/json");
  const std::string mount = inspected.value().get_string_path({"GraphDriver", "Data", "MergedDir"});
  CHECK(std::filesystem::exists(mount + "/etc/passwd"));
  CHECK_FALSE(std::filesystem::exists(mount + "/etc/fifo"));
  CHECK(node.runtime->remove(*id).ok());
  CHECK_FALSE(std::filesystem::exists(mount));
}

TEST_CASE("an image is refused if its /etc/passwd or /etc/group would harm the Engine", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  Node node(socket);
  const std::string entry = GENERATE(as<std::string>(), tar_entry("etc/passwd", "", 0644, '6'),  // a FIFO
                                     tar_entry("etc/group", std::string(5 << 20, '#'), 0644));
  const auto client = DockerClient::make(socket);
  REQUIRE(client.ok());
  http::ClientRequest load;
  load.method = "POST";
  load.target = "/images/load";
  load.headers = {{"Content-Type", "application/x-tar"}};
  load.body = image_tar("coxswain-test/hostile:1", entry + tar_end(), "/bin/true");
  REQUIRE(client->stream(load, [](std::string_view) { return true; }).ok());
  ContainerSpec spec = container(node, {"true"});
  spec.image = "coxswain-test/hostile:1";
  const auto made = node.runtime->create(spec);
  REQUIRE_FALSE(made.ok());
  CHECK_THAT(made.error().message, Catch::Contains("must be an ordinary file"));
}

TEST_CASE("abandoned attach sessions cannot take all descriptors of an older Engine", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  struct GoneClient : ProcessStreams {
    const Wanted& wanted() const override { return streams; }
    int fd() const override { return -1; }
    Input take() override { return {}; }
    bool gone() const override { return true; }
    bool give(Output, std::string_view) override { return false; }
    Wanted streams{.output = true};
  } client;
  const bool is_older = std::stoi(node.runtime->info().value().version) < 28;
  ContainerSpec spec = container(node, {"sleep", "1000"});
  // Three containers would reach the limit of the namespace if removed ones still counted.
  for (; spec.attempt < 3; ++spec.attempt) {
    const std::string id = node.runtime->create(spec).value();
    REQUIRE(node.runtime->start(id).ok());
    int sessions = 0;
    while (sessions < 101 && node.runtime->attach(id, client).error().code == ErrorCode::kCancelled)
      ++sessions;
    CHECK(sessions == (is_older ? 100 : 101));
    REQUIRE(node.runtime->kill(id).ok());
    while (node.runtime->inspect(id).value().state == RunState::kRunning) sleep_for_ms(20, {});
    REQUIRE(node.runtime->list().ok());
    // Docker would accept this session, and never release it.
    CHECK(node.runtime->attach(id, client).error().code == ErrorCode::kConflict);
    REQUIRE(node.runtime->remove(id).ok());
    REQUIRE(node.runtime->list().ok());
  }
}

TEST_CASE("readers of logs that do not read keep no memory in the Engine", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  const std::string id =
      node.runtime->create(container(node, {"sh", "-c", "yes $(printf %016000d 0) | head -n 2000"})).value();
  REQUIRE(node.runtime->start(id).ok());
  while (node.runtime->inspect(id).value().state == RunState::kRunning) sleep_for_ms(20, {});
  const auto engine_mib = [] {
    std::int64_t pid = 0, pages = 0;
    std::ifstream("/run/dockerd.pid") >> pid;
    REQUIRE(std::ifstream("/proc/" + std::to_string(pid) + "/statm") >> pages >> pages);
    return pages * ::getpagesize() >> 20;
  };
  const std::int64_t before = engine_mib();
  {
    std::vector<std::jthread> readers;
    for (int i = 0; i < 8; ++i) {
      readers.emplace_back([&](const std::stop_token& stop) {
        (void)node.runtime->logs(
            id, {}, [&](std::string_view) { return sleep_for_ms(60'000, stop); }, stop);
      });
    }
    sleep_for_ms(4'000, {});
    CHECK(engine_mib() - before < 50);
  }
  std::size_t bytes = 0;  // the log has four files
  CHECK(
      node.runtime->logs(id, {}, [&](std::string_view more) { return (bytes += more.size()) > 0; }, {}).ok());
  CHECK(bytes == 2000 * 16001);
  REQUIRE(node.runtime->remove(id).ok());
}

TEST_CASE("the Docker runtime keeps the contract", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  check_runtime_contract(*node.runtime, kImage);
}
