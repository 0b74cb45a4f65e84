#include "services/kubelet/runtime/docker/network_turns.h"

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

TEST_CASE("sandboxes leave the network of an old Engine one after the other") {
  const auto [version, work, in_turn] = GENERATE(table<std::string, std::string, bool>({
      {"20.10.24+dfsg1", "stop", true},
      {"20.10.24+dfsg1", "remove", true},
      {"20.10.24+dfsg1", "start with a sysctl", true},
      {"20.10.24+dfsg1", "start", false},
      {"23.0.0", "stop", false},
      {"26.1.5", "remove", false},
  }));
  CAPTURE(version, work);
  constexpr int kPods = 4;
  const std::string details = json::write(json::Value::object({{"Version", version}, {"Id", "a"}}));
  std::atomic<int> running = 0, requests = 0;
  std::atomic<bool> overlapped = false;
  const auto answer = [&](const std::string& line, const std::string&) -> FakeEngine::Answer {
    if (!line.contains("/kill") && !line.contains("/start")) return {200, details};
    ++requests;
    if (++running > 1) overlapped = true;
    for (int ms = 0; ms < 300 && !overlapped; ms += 10) std::this_thread::sleep_for(milliseconds(10));
    --running;
    return {204, ""};
  };
  const FakeEngine engine(answer, FakeEngine::Serving::kAtOnce);
  const auto runtime = make_docker_runtime(engine.path(), "owner").value();
  SandboxSpec spec;
  spec.pod_has_sysctls = work == "start with a sysctl";
  std::vector<std::future<bool>> pods;
  for (int i = 0; i < kPods; ++i) {
    pods.push_back(std::async(std::launch::async, [&, work = work] {
      if (work == "stop") return runtime->stop_sandbox("a").ok();
      return work == "remove" ? runtime->remove_sandbox("a").ok() : runtime->run_sandbox(spec).ok();
    }));
  }
  for (auto& pod : pods) CHECK(pod.get());
  CHECK(requests == kPods);
  CHECK(overlapped == !in_turn);
}

TEST_CASE("a mass deletion does not hold up the other requests to an old Engine") {
  const std::string work =
      GENERATE("start in the same namespace", "stop in another namespace", "remove an ended sandbox");
  CAPTURE(work);
  constexpr int kPods = 20;
  std::atomic<int> killed = 0, versions = 0;
  std::atomic<bool> is_done = false;
  const auto answer = [&](const std::string& line, const std::string&) -> FakeEngine::Answer {
    const auto has = [&](const char* part) { return line.contains(part); };
    if (has("/version")) ++versions;
    if (has("/many/kill") && !is_done) {
      std::this_thread::sleep_for(milliseconds(200));
      ++killed;
    }
    json::Value details = json::Value::object({{"Version", "20.10.24"}, {"Id", "a"}});
    details["State"].set("Status", has("/ended/") ? "exited" : "running");
    details["Config"]["Labels"].set(std::string(kLabelPrefix) + "pod-namespace",
                                    has("/other/") ? "other" : "many");
    return {200, json::write(details)};
  };
  const FakeEngine engine(answer, FakeEngine::Serving::kAtOnce);
  const auto runtime = make_docker_runtime(engine.path(), "owner").value();
  REQUIRE(runtime->info().ok());
  std::vector<std::future<bool>> pods;
  for (int i = 0; i < kPods; ++i)
    pods.push_back(std::async(std::launch::async, [&] { return runtime->stop_sandbox("many").ok(); }));
  for (int ms = 0; ms < 10'000 && killed == 0; ms += 10) std::this_thread::sleep_for(milliseconds(10));
  SandboxSpec spec;
  spec.pod_namespace = "many";
  spec.pod_has_sysctls = true;
  if (work.starts_with("start")) CHECK(runtime->run_sandbox(spec).ok());
  if (work.starts_with("stop")) CHECK(runtime->stop_sandbox("other").ok());
  if (work.starts_with("remove")) CHECK(runtime->remove_sandbox("ended").ok());
  CHECK(killed < kPods);
  is_done = true;
  for (auto& pod : pods) CHECK(pod.get());
  CHECK(versions == 1);
}

TEST_CASE("a request that hangs holds up the next one only for a while") {
  const bool turn_ends_first = GENERATE(true, false);
  const milliseconds soon(50), never(60'000);
  NetworkTurns turns(turn_ends_first ? soon : never, turn_ends_first ? never : soon);
  std::promise<void> begun, released;
  std::jthread hanging([&] {
    (void)turns.run("", [&]() -> Result<void> {
      begun.set_value();
      released.get_future().wait();
      return {};
    });
  });
  begun.get_future().wait();
  const auto works = []() -> Result<void> { return {}; };
  auto next = std::async(std::launch::async, [&] { return turns.run("", works); });
  CHECK(next.wait_for(std::chrono::seconds(10)) == std::future_status::ready);
  released.set_value();
  CHECK(next.get().ok() == turn_ends_first);
  hanging.join();
  CHECK(turns.run("", works).ok());
}
