// Tests signals, lists, commands and the contract of a runtime on a real Docker Engine.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/json/json.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/docker/test_engine.h"
#include "services/kubelet/runtime/runtime_contract.h"

namespace coxswain::kubelet::docker_testing {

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
    for (std::string line; std::getline(lines, line);) running += !line.contains(") Z ");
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
  CHECK(again.error().message.contains("has not begun yet"));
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

TEST_CASE("the Docker runtime keeps the contract", "[docker]") {
  const char* socket = socket_path();
  if (!socket) return;
  REQUIRE(import_image(socket));
  Node node(socket);
  check_runtime_contract(*node.runtime, kImage);
}

}  // namespace coxswain::kubelet::docker_testing
