// Tests containers and clients that try to harm a real Docker Engine.
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/sleep.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/json/json.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/test_engine.h"
#include "services/kubelet/runtime/host/pause_image.h"
#include "services/kubelet/runtime/host/protected_paths.h"
#include "services/kubelet/runtime/host/socket_limit.h"

namespace coxswain::kubelet::docker_testing {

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

TEST_CASE("only a privileged container can read the interrupts and change the settings of the kernel",
          "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  ContainerSpec spec = container(node, {"sleep", "1000"});
  const auto id = node.runtime->create(spec);
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  const auto read = [&](const char* file) {
    return node.runtime->exec(*id, {"cat", file}, 60'000).value().output;
  };
  CHECK(read("/proc/interrupts").empty());
  CHECK_THAT(read("/proc/mounts"),
             Catch::Contains(" /proc/sys proc ro,") && Catch::Contains(" /proc/locks "));
  if (std::filesystem::exists("/proc/pressure"))
    CHECK_THAT(read("/proc/mounts"), Catch::Contains(" /proc/pressure proc ro,"));
  spec.privileged = true;  // it cannot start on a test machine that lacks a capability
  for (const char* list : {"MaskedPaths", "ReadonlyPaths"})
    CHECK_FALSE(docker_create_body(spec).find_path({"HostConfig", list}));
  // Virtual machines have no thermal counters.
  const std::filesystem::path counters = node.root / "cpu0/thermal_throttle";
  std::filesystem::create_directories(counters);
  CHECK(masked_paths(node.root.string()).back() == counters.string());
}

// These commands would change nothing even if they were allowed.
TEST_CASE("root in a container cannot change the modes of files that the whole node shares", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  const auto id = node.runtime->create(container(node, {"sleep", "1000"}));
  REQUIRE(id.ok());
  REQUIRE(node.runtime->start(*id).ok());
  const auto run = [&](const char* script) {
    return node.runtime->exec(*id, {"sh", "-c", script}, 60'000).value().output;
  };
  CHECK(run("cat; [ -p /proc/self/fd/0 ] && echo pipe") == "pipe\n");
  CHECK_THAT(run("busybox chmod 444 /proc/meminfo; cat /proc/meminfo"),
             Catch::Contains("Read-only file system") && Catch::Contains("MemTotal"));
}

TEST_CASE("with cgroup v1, the sockets of a container have a limit from its start", "[docker]") {
  const char* socket = socket_path();
  if (!socket || !std::filesystem::exists("/sys/fs/cgroup/memory")) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  ContainerSpec spec = container(node, {"sleep", "1000"});
  spec.memory_bytes = 64 << 20;
  const std::string id = node.runtime->create(spec).value();
  const auto limit = [&] {
    return node.runtime->exec(id, {"cat", "/sys/fs/cgroup/memory/memory.kmem.tcp.limit_in_bytes"}, 60'000)
        .value()
        .output;
  };
  REQUIRE(node.runtime->start(id).ok());
  CHECK(limit() == "4194304\n");
  update_socket_limit(id);
  CHECK(limit() == "67108864\n");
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

}  // namespace coxswain::kubelet::docker_testing
