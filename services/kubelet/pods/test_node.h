// A node for tests of pod workers, with the fake runtime, one pod and a manual clock. Setting the pod again
// wakes its worker.
#pragma once

#include <catch2/catch.hpp>

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "libs/common/json/json.h"
#include "services/kubelet/pods/fake_pod_api.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/runtime/fake_runtime.h"

namespace coxswain::kubelet {

inline constexpr const char* kServe =
    R"("image":"app:1","command":["sh","-c","trap 'exit 0' TERM; while true; do sleep 1; done"])";
inline constexpr const char* kStubborn = R"("image":"app:1","command":["sleep","1000"])";

std::string container(const std::string& name, const std::string& rest);

std::shared_ptr<v1::Pod> pod_from(const std::string& spec);

// Calls back into the test just before a container is started or gets a signal.
struct WatchedRuntime : FakeRuntime {
  using FakeRuntime::FakeRuntime;
  Result<void> stop(const std::string& id) override;
  Result<void> kill(const std::string& id) override;
  Result<void> check_container(const ContainerSpec&, const ImageInfo&) const override;
  Result<void> start(const std::string& id) override;
  Result<void> remove(const std::string& id) override;
  Result<std::vector<ObservedContainer>> list() override;
  Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                    std::stop_token stop) override;
  std::string name(const std::string& id);
  std::atomic<bool> refuses_containers = false;
  std::atomic<bool> refuses_starts = false;
  std::chrono::milliseconds list_takes{0}, check_takes{0};
  mutable std::atomic<int> checks = 0;
  std::function<void()> before_signal;
  std::function<void(const std::stop_token&)> before_pull;
  std::function<void(const std::string&container)> before_start, before_remove;
};

struct Node {
  Node();
  ~Node();
  void boot();
  void run(std::shared_ptr<v1::Pod> wanted);
  void remove_pod(std::int64_t grace_s);
  // `step_ms`: how far the clock advances at each check.
  bool eventually(const std::function<bool()>& done, std::int64_t step_ms = 0);
  // Waits long enough for a relist, so that the workers have time to act.
  void settle();
  bool ready();
  v1::ContainerStatus status(std::size_t i = 0);
  std::string waiting();
  std::size_t running(const std::string& name);

  std::filesystem::path root;
  std::function<Result<void>(const ObservedContainer& sandbox)> prepare;
  std::function<void(const ObservedContainer&)> limit;
  std::size_t most_remains_bytes = kMostRemainsBytes;
  bool has_network = true;  // false: the kubelet has not read its Node yet
  SharedManualClock clock;
  WatchedRuntime runtime{clock};
  FakePodApi cluster;
  std::unique_ptr<VolumeManager> volumes;
  std::shared_ptr<v1::Pod> pod;
  std::unique_ptr<PodManager> manager;
};

std::string simple();

std::string full();

}  // namespace coxswain::kubelet
