// Tests that pods cannot delay evictions. core/eviction_test.cc tests the choice of victims.
#include "services/kubelet/pods/evictions.h"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

constexpr Shortage kShortOfDisk{Shortage::Of::kBytes, 4 << 20, 0};  // 1 MiB is spared
const std::string kLimited = kStubborn + std::string(R"(,"resources":{"limits":{"ephemeral-storage":"1"}})");

std::string folder_with(const std::filesystem::path& folder, std::size_t bytes) {
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "file") << std::string(bytes, 'x');
  return folder.string();
}

// The start of the container "hangs" waits for `open`. Only then does the container "writer" fill `folder`,
// because the pod could otherwise be evicted before its containers start.
struct HoldingRuntime : FakeRuntime {
  using FakeRuntime::FakeRuntime;
  Result<ObservedContainer> inspect(const std::string& id) override {
    auto seen = FakeRuntime::inspect(id);
    if (seen.ok() && seen->name == "writer") seen->folders = {folder};
    return seen;
  }
  Result<void> start(const std::string& id) override {
    if (id == id_of("hangs")) {
      folder_with(folder, 2 << 20);
      open.wait(false);
    }
    return FakeRuntime::start(id);
  }
  void release() {
    open = true;
    open.notify_all();
  }
  std::string folder;
  std::atomic<bool> open = false;
};

// Evictions without workers. The test calls look(), and controls how long each slow pod's measurement takes.
// A slow pod exceeds its limit, and the callback for its eviction blocks its lane.
struct ShortNode {
  ShortNode() {
    options.clock = &node.clock;
    options.shortages = [] { return std::vector{kShortOfDisk}; };
  }
  ~ShortNode() {
    {
      const std::lock_guard lock(mutex);
      slow.clear();
    }
    changed.notify_all();
    evictions.stop();
  }
  void add(const std::string& uid, bool is_slow) {
    auto pod = pod_from(R"({"containers":[)" + container("c", is_slow ? kLimited : kStubborn) + "]}");
    pod->metadata.uid = uid;
    entries.set_pod(pod);
    Footprint footprint;
    footprint.containers.push_back({"c", true, 0, {folder_with(node.root / uid, is_slow ? 4096 : 2 << 20)}});
    entries.find(uid)->footprint = std::make_shared<const Footprint>(footprint);
    const std::lock_guard lock(mutex);
    if (is_slow) slow.insert(uid);
  }
  void end_count(const std::string& uid) {
    const std::lock_guard lock(mutex);
    slow.erase(uid);
    changed.notify_all();
  }
  void evicted(const Eviction& eviction) {
    if (eviction.why.disruption) {
      victims += eviction.pod_uid;
      return;
    }
    std::unique_lock lock(mutex);
    changed.wait(lock, [&] { return !slow.contains(eviction.pod_uid); });
  }

  Node node;
  PodEntries entries;
  PodManagerOptions options;
  std::string victims;  // the pods evicted for the shortage; only look() writes it
  std::mutex mutex;
  std::condition_variable changed;
  std::set<std::string> slow;  // guarded by mutex
  Evictions evictions{entries, *node.volumes, options, [this](const Eviction& e) { evicted(e); }};
};

}  // namespace

TEST_CASE("evictions: a pod is measured and stopped while its worker is blocked") {
  const bool by_limit = GENERATE(false, true);
  CAPTURE(by_limit);
  Node node;
  HoldingRuntime runtime(node.clock);
  runtime.add_image("app:1");
  runtime.folder = folder_with(node.root / "written", 0);
  const std::string limit = by_limit ? R"(,"resources":{"limits":{"ephemeral-storage":"1Mi"}})" : "";
  PodManagerOptions options;
  options.node_name = "test";
  options.relist_ms = options.eviction_ms = 20;
  options.clock = &node.clock;
  if (!by_limit) options.shortages = [] { return std::vector{kShortOfDisk}; };
  PodManager manager(runtime, node.cluster, *node.volumes, options);
  manager.set_network_ready(true, "");
  REQUIRE(manager.start().ok());
  manager.set_pod(pod_from(R"({"containers":[)" + container("writer", kStubborn + limit) + "," +
                           container("hangs", kStubborn) + "]}"));
  const auto is_killed = [&] {
    const std::vector<std::string> calls = runtime.calls();
    return std::ranges::contains(calls, "signal writer SIGKILL");
  };
  CHECK(node.eventually(is_killed, 500));
  runtime.release();
  CHECK(node.eventually([&] { return node.cluster.status("uid-1").reason == "Evicted"; }, 500));
}

TEST_CASE("evictions: a stream of new pods does not delay a decision") {
  ShortNode s;
  s.add("filler", false);
  s.add("0", true);
  int latest = 0;
  CHECK(s.node.eventually([&] {
    s.evictions.look();
    s.end_count(std::to_string(latest));
    s.entries.pod_gone(std::to_string(latest));
    s.add(std::to_string(++latest), true);
    return !s.victims.empty();
  }));
  CHECK(s.victims == "filler");
}

TEST_CASE("evictions: a decision waits 30 s for existing pods, and spares unmeasured later pods") {
  ShortNode s;
  s.add("slow", true);
  s.evictions.look();
  s.node.clock.advance_ms(29'999);
  s.add("later", true);
  s.evictions.look();
  CHECK(s.victims.empty());
  s.node.clock.advance_ms(1);
  s.evictions.look();
  CHECK(s.victims == "slow");
}
