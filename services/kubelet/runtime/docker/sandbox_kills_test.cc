#include "services/kubelet/runtime/docker/sandbox_kills.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <future>
#include <thread>

#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/docker_runtime.h"
#include "services/kubelet/runtime/docker/fake_engine.h"

using namespace coxswain;
using namespace coxswain::kubelet;
using std::chrono::milliseconds;

TEST_CASE("an old Engine gets the kills of sandboxes one after the other") {
  const auto [version, is_sandbox, removes, in_turn] = GENERATE(table<std::string, bool, bool, bool>({
      {"20.10.24+dfsg1", true, false, true},
      {"20.10.24+dfsg1", true, true, true},
      {"20.10.24+dfsg1", false, true, false},
      {"23.0.0", true, false, false},
      {"26.1.5", true, true, false},
  }));
  CAPTURE(version, is_sandbox, removes);
  constexpr int kPods = 4;
  json::Value inspected = json::Value::object({{"State", json::Value::object({{"Running", true}})}});
  inspected.set("Config", is_sandbox ? docker_create_body(SandboxSpec(), "pause")
                                     : docker_create_body(ContainerSpec()));
  const std::string of_version = json::write(json::Value::object({{"Version", version}}));
  std::atomic<int> running = 0, kills = 0;
  std::atomic<bool> overlapped = false;
  const auto answer = [&](const std::string& line, const std::string&) -> FakeEngine::Answer {
    if (line.find("/version") != line.npos) return {200, of_version};
    if (line.find("/json") != line.npos) return {200, json::write(inspected)};
    if (line.find("/kill") == line.npos) return {204, ""};
    ++kills;
    if (++running > 1) overlapped = true;
    for (int ms = 0; ms < 300 && !overlapped; ms += 10) std::this_thread::sleep_for(milliseconds(10));
    --running;
    return {204, ""};
  };
  const FakeEngine engine(answer, FakeEngine::Serving::kAtOnce);
  const auto runtime = make_docker_runtime(engine.path(), "owner").value();
  std::vector<std::future<Result<void>>> pods;
  for (int i = 0; i < kPods; ++i) {
    pods.push_back(std::async(std::launch::async, [&, is_sandbox = is_sandbox, removes = removes] {
      if (!is_sandbox) return runtime->remove("a");
      return removes ? runtime->remove_sandbox("a") : runtime->stop_sandbox("a");
    }));
  }
  for (auto& pod : pods) CHECK(pod.get().ok());
  CHECK(kills == kPods);
  CHECK(overlapped == !in_turn);
}

TEST_CASE("a kill that hangs holds up the next one only for a while") {
  SandboxKills kills(milliseconds(50));
  std::promise<void> begun, released;
  const std::jthread hanging([&] {
    (void)kills.in_turn([&]() -> Result<void> {
      begun.set_value();
      released.get_future().wait();
      return {};
    });
  });
  begun.get_future().wait();
  auto next = std::async(std::launch::async, [&] {
    return kills.in_turn([]() -> Result<void> { return make_error(ErrorCode::kIo, "its own error"); });
  });
  CHECK(next.wait_for(std::chrono::seconds(10)) == std::future_status::ready);
  released.set_value();
  CHECK(next.get().error().message == "its own error");
}
