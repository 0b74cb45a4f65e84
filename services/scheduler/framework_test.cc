// Tests a pod's path from the queue to its node, with an in-memory API and two plugins that use the extension
// points after `decide`.
#include "services/scheduler/framework.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>

#include "services/scheduler/test_objects.h"

using namespace coxswain;
using namespace coxswain::scheduler;

namespace {

std::string label(const PodInfo& pod, const char* key) {
  const auto at = pod.labels.find(key);
  return at == pod.labels.end() ? "" : at->second;
}

// ---- Gang: pods with the same label `group` get their nodes together, or none of them gets one. The label
// `members` says how many they are.

Answer wait_for_group(const AssumedPod& assumed) {
  const std::string group = label(assumed.pod, "group");
  if (group.empty()) return {};
  const PlacedPods& pods = assumed.cluster.pods_in(assumed.pod.ns);
  const auto placed = std::count_if(pods.begin(), pods.end(),
                                    [&](const auto& other) { return label(*other.first, "group") == group; });
  return {.wait_ms = placed >= std::stol(label(assumed.pod, "members")) ? 0 : 30'000};
}

bool joins_group(const PodInfo& pod, const ClusterChange& change) {
  return change.pod->name != pod.name && label(*change.pod, "group") == label(pod, "group");
}

const Plugin kGang{.name = "Gang",
                   .order = 1000,
                   .retry_on = kPodAssumed | kPodAdded,
                   .change_helps = joins_group,
                   .permit = wait_for_group};

// ---- Devices: a node has as many devices as its label `devices` says. A pod with the label `needs` gets one
// of them, and before it is bound, its label `device` says which one. The API must show that first, unless
// the pod has the label `hasty`.

struct Device {
  std::string number;
};

std::string device_of(const PodInfo& pod) {
  const auto* reserved = pod.details.find<Device>();
  return reserved == nullptr ? label(pod, "device") : reserved->number;
}

std::string free_device(const NodeInfo& node) {
  const auto devices = node.labels.find("devices");
  if (devices == node.labels.end()) return "";
  for (long i = 1; i <= std::stol(devices->second); ++i) {
    const std::string number = std::to_string(i);
    if (std::none_of(node.pods.begin(), node.pods.end(),
                     [&](const PodInfo* pod) { return device_of(*pod) == number; }))
      return number;
  }
  return "";
}

Answer write_device(const AssumedPod& assumed) {
  const PodInfo& pod = assumed.pod;
  if (device_of(pod) == label(pod, "device")) return {};
  return {.write = Write{.method = "PATCH",
                         .path = "/api/v1/namespaces/" + pod.ns + "/pods/" + pod.name,
                         .body = R"({"metadata":{"uid":")" + pod.uid + R"(","labels":{"device":")" +
                                 device_of(pod) + R"("}}})",
                         .content_type = "application/merge-patch+json"},
          .wait_ms = label(pod, "hasty").empty() ? 20'000 : 0};
}

const Plugin kDevices{
    .name = "Devices",
    .order = 1010,
    .retry_on = kNodeAdded | kNodeLabels | kPodRemoved,
    .pre_filter = [](const PodInfo& pod,
                     const Cluster&) { return Prepared{.skip = label(pod, "needs").empty()}; },
    .filter =
        [](const Attempt&, const NodeInfo& node, std::vector<std::string>& reasons) {
          if (free_device(node).empty()) reasons.push_back("node(s) had no free device");
        },
    .reserve = [](const Attempt&, const NodeInfo& node,
                  Details& reserved) { reserved.add(Device{free_device(node)}); },
    .pre_bind = write_device};

Plugins with_test_plugins() {
  static const std::vector<Plugin> all = [] {
    std::vector<Plugin> list(plugins().begin(), plugins().end());
    list.insert(list.end(), {kGang, kDevices});
    return list;
  }();
  return all;
}

PodInfo gang_member(const std::string& name, const char* members = "2") {
  return pod(name, "{}", std::string(R"({"group":"g","members":")") + members + R"("})");
}
PodInfo device_user(const std::string& name) { return pod(name, "{}", R"({"needs":"device"})"); }

NodeInfo node_with_devices(const std::string& name, const char* devices) {
  NodeInfo info = node(name);
  info.labels["devices"] = devices;
  return info;
}

// ---- A framework whose requests are answered by the test.

struct Harness {
  Framework framework{"", seeded_random(1), with_test_plugins()};
  std::int64_t now = 1'000'000;
  std::deque<Task> tasks;  // requests without an answer

  // Lets `ms` pass. Returns the framework's new tasks, like "patch a, bind b to n1, c: 0/1 nodes are ...".
  std::string after(std::int64_t ms) {
    now += ms;
    std::string text;
    while (auto task = framework.next(now)) {
      if (!text.empty()) text += ", ";
      const std::string& name = task->pod->name;
      if (task->kind == Task::Kind::kReport) {
        text += name + ": " + task->message;
        if (!task->node.empty()) text += " It waits for " + task->node + ".";
        continue;
      }
      if (task->kind == Task::Kind::kPreempt)
        text += "delete " + name + " for " + task->preemptor->name;
      else
        text += task->kind == Task::Kind::kBind ? "bind " + name + " to " + task->node : "patch " + name;
      tasks.push_back(*task);
    }
    return text;
  }
  void answer(bool succeeded) {
    const Task task = tasks.front();
    tasks.pop_front();
    framework.sent(task, succeeded, now);
  }
  void set(PodInfo info) { framework.set_pod(share(std::move(info)), now); }
  void set(NodeInfo info) { framework.set_node(std::move(info), now); }
  std::int64_t pods_on(const std::string& name) { return framework.cluster().node(name)->requested.pods; }
};

}  // namespace

TEST_CASE("permit: the pods of a group wait for each other, and are bound together") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(gang_member("a"));
  CHECK(harness.after(0) == "");
  CHECK(harness.pods_on("n1") == 1);  // the waiting pod's resources are reserved
  harness.set(pod("other"));
  CHECK(harness.after(10'000) == "bind other to n1");
  harness.set(gang_member("b"));
  CHECK(harness.after(10'000) == "bind b to n1, bind a to n1");
}

TEST_CASE("permit: a pod that times out frees its node, and is retried after a helpful change") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(gang_member("a"));
  CHECK(harness.after(0) == "");
  CHECK(harness.framework.next_due_ms(harness.now) == harness.now + 30'000);
  CHECK(harness.after(29'999) == "");
  CHECK(harness.after(1) ==
        "a: 0/1 nodes are available: 1 rejected due to timeout after waiting 30s at plugin Gang.");
  CHECK(harness.pods_on("n1") == 0);
  harness.set(pod("other"));
  CHECK(harness.after(10'000) == "bind other to n1");
  CHECK(harness.pods_on("n1") == 1);
  harness.set(gang_member("b"));
  CHECK(harness.after(0) == "bind a to n1, bind b to n1");
}

TEST_CASE("reserve and pre_bind: a pod gets a device that no other pod has") {
  Harness harness;
  harness.set(node_with_devices("n1", "2"));
  harness.set(device_user("a"));
  harness.set(device_user("b"));
  harness.set(device_user("c"));
  CHECK(harness.after(0) ==
        "patch a, patch b, c: 0/1 nodes are available: 1 node(s) had no free device. preemption: 0/1 nodes "
        "are available: 1 Preemption is not helpful for scheduling.");
  CHECK(harness.tasks[0].write.body == R"({"metadata":{"uid":"u-a","labels":{"device":"1"}}})");
  CHECK(harness.tasks[1].write.body == R"({"metadata":{"uid":"u-b","labels":{"device":"2"}}})");

  SECTION("it is bound when the API shows its device") {
    harness.answer(true);
    CHECK(harness.after(0) == "");
    PodInfo shown = device_user("a");
    shown.labels["device"] = "1";
    harness.set(shown);
    CHECK(harness.after(0) == "bind a to n1");
  }
  SECTION("the API may show the device before it answers") {
    PodInfo shown = device_user("a");
    shown.labels["device"] = "1";
    harness.set(shown);
    CHECK(harness.after(0) == "");
    harness.answer(true);
    CHECK(harness.after(0) == "bind a to n1");
  }
  SECTION("the request fails: the device is free until the pod is tried again") {
    harness.answer(false);
    CHECK(harness.pods_on("n1") == 1);
    CHECK(harness.after(999) == "");
    CHECK(harness.after(1).starts_with("patch a, c: 0/1 nodes are available: 1 node(s) had no free device."));
  }
  SECTION("the API never shows the device: another pod gets it") {
    harness.answer(true);
    CHECK(harness.after(20'000) ==
          "a: 0/1 nodes are available: 1 rejected due to timeout after waiting 20s at plugin Devices., "
          "patch c");
    CHECK(harness.tasks.back().write.body == R"({"metadata":{"uid":"u-c","labels":{"device":"1"}}})");
  }
  SECTION("it waits longer than it may for an answer: no second request overtakes the first") {
    CHECK(harness.after(100'000) == "");
    harness.answer(true);
    CHECK(harness.after(0).starts_with("a: 0/1 nodes are available: 1 rejected due to timeout"));
  }
  SECTION("it is deleted") {
    harness.framework.remove_pod("ns/a", harness.now);
    harness.answer(true);
    CHECK(harness.after(1'000) == "patch c");
  }
}

TEST_CASE("pre_bind: a pod goes on after the request when its plugin waits for nothing else") {
  Harness harness;
  harness.set(node_with_devices("n1", "1"));
  harness.set(pod("a", "{}", R"({"needs":"device","hasty":"yes"})"));
  CHECK(harness.after(0) == "patch a");
  harness.answer(true);
  CHECK(harness.after(0) == "bind a to n1");
}

TEST_CASE("bind: what happens to a pod while the request is under way") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(pod("a"));
  CHECK(harness.after(0) == "bind a to n1");
  CHECK(harness.tasks[0].write.path == "/api/v1/namespaces/ns/pods/a/binding");
  CHECK(harness.tasks[0].write.body ==
        R"({"apiVersion":"v1","kind":"Binding","metadata":{"name":"a","namespace":"ns","uid":"u-a"},)"
        R"("target":{"apiVersion":"v1","kind":"Node","name":"n1"}})");

  SECTION("nothing") {
    harness.answer(true);
    CHECK(harness.framework.scheduled() == 1);
    harness.set(pod("a"));  // an older version
    CHECK(harness.after(30'000) == "");
    SECTION("the store is restored from a snapshot: the bind is lost") {
      harness.now += 60'000;
      harness.set(pod("a"));
      CHECK(harness.after(0) == "bind a to n1");
    }
  }
  SECTION("it fails, and the next attempt sees the newest version of the pod") {
    harness.set(pod("a", R"({"nodeSelector":{"zone":"b"}})"));
    harness.answer(false);
    CHECK(harness.pods_on("n1") == 0);
    CHECK(harness.after(999) == "");
    CHECK(harness.after(1).starts_with(
        "a: 0/1 nodes are available: 1 node(s) didn't match Pod's node affinity"));
  }
  SECTION("another scheduler has bound it") {
    PodInfo bound = pod("a");
    bound.node_name = "n2";
    harness.set(bound);
    harness.answer(false);
    CHECK(harness.after(1'000'000) == "");
    CHECK(harness.pods_on("n1") == 0);
  }
  SECTION("a new pod with its name is there") {
    PodInfo namesake = pod("a");
    namesake.uid = "another";
    harness.set(namesake);
    CHECK(harness.after(0) == "bind a to n1");
    harness.answer(false);  // the old pod's bind fails
    CHECK(harness.pods_on("n1") == 1);
    harness.answer(true);
    CHECK(harness.after(1'000'000) == "");
  }
}

namespace {

// Returns a pod that needs a whole node.
PodInfo large(const std::string& name, int priority) {
  return pod(name, R"({"priority":)" + std::to_string(priority) +
                       R"(,"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})");
}

}  // namespace

TEST_CASE("a pod created with spec.nodeName uses no resources until its kubelet accepts it") {
  struct Row {
    std::string status;
    bool counts;
  };
  const std::string scheduled = R"("conditions":[{"type":"PodScheduled","status":")";
  const auto row = GENERATE_COPY(
      Row{R"("phase":"Pending")", false}, Row{R"("phase":"Pending",)" + scheduled + R"(False"}])", false},
      Row{R"("phase":"Pending",)" + scheduled + R"(True"}])", true},  // bound, perhaps by another scheduler
      Row{R"("phase":"Pending","startTime":"2026-01-01T00:00:00Z")", true}, Row{R"("phase":"Running")", true},
      Row{R"("phase":"Failed","startTime":"2026-01-01T00:00:00Z")", false});
  INFO(row.status);
  Harness harness;
  harness.set(node("n1"));
  const auto chosen = [](const std::string& name, const std::string& status) {
    api::core::v1::Pod object = pod_object(
        name,
        R"({"nodeName":"n1","containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})");
    api::from_json(*json::parse("{" + status + "}"), object.status);
    return pod_info(object);
  };
  harness.set(chosen("chosen", row.status));
  harness.set(large("other", 0));
  CHECK(harness.after(0).starts_with(row.counts ? "other: 0/1 nodes are available: 1 Insufficient cpu."
                                                : "bind other to n1"));
  if (row.counts) {
    // The pod keeps its resources, whatever its status says later.
    harness.set(chosen("chosen", R"("phase":"Pending")"));
    CHECK(harness.after(10'000) == "");
  }
}

TEST_CASE("a gated pod reserves no resources, whatever its status says") {
  Harness harness;
  harness.set(node("n1"));
  PodInfo gated = pod("gated", R"({"schedulingGates":[{"name":"wait"}],
      "containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})");
  gated.nominated_node = "n1";
  harness.set(gated);
  harness.set(large("other", 0));
  CHECK(harness.after(0) == "bind other to n1");
}

TEST_CASE("a pod that fits no node reserves no resources, whatever its status says later") {
  Harness harness;
  harness.set(node("n1"));
  const std::string spec = R"({"nodeSelector":{"a":"nowhere"},
      "containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})";
  harness.set(pod("stuck", spec));
  CHECK(harness.after(0).starts_with("stuck: 0/1 nodes are available"));
  PodInfo patched = pod("stuck", spec);
  patched.nominated_node = "n1";
  harness.set(patched);
  harness.set(large("other", 0));
  CHECK(harness.after(0) == "bind other to n1");
}

TEST_CASE("preemption: a pod gets its victim's node once the victim is gone") {
  Harness harness;
  harness.set(node("n1"));
  PodInfo low = large("low", 1);
  low.node_name = "n1";
  harness.set(low);
  harness.set(large("high", 2));
  CHECK(harness.after(0) ==
        "high: 0/1 nodes are available: 1 Insufficient cpu. It waits for n1., delete low for high");
  CHECK(harness.tasks[0].pod->uid == "u-low");

  SECTION("the API shows the nomination and the deletion, and another pod comes too late") {
    harness.answer(true);
    PodInfo high = large("high", 2);
    high.nominated_node = "n1";
    harness.set(high);
    low.deleting = low.preempted = true;
    harness.set(low);
    CHECK(harness.after(10'000) == "");
    harness.set(large("late", 1));
    CHECK(harness.after(0).starts_with("late: 0/1 nodes are available: 1 Insufficient cpu."));
    harness.framework.remove_pod("ns/low", harness.now);
    CHECK(harness.after(0) == "bind high to n1");
  }
  SECTION("it is tried again too early: it does not make room twice") {
    harness.set(node("n2", R"("spec":{"unschedulable":true})"));
    NodeInfo changed = node("n1");
    changed.allocatable.cpu_milli += 1;
    harness.now += 1'000;
    harness.set(changed);
    CHECK(harness.after(0).ends_with(
        "preemption: not eligible due to a terminating pod on the nominated node. It waits for n1."));
  }
  SECTION("the API does not show yet that the victim leaves: no other one has to") {
    NodeInfo second = node("n2");
    harness.set(second);
    PodInfo other = large("other", 1);
    other.node_name = "n2";
    harness.set(other);
    harness.answer(true);
    for (const bool marked : {true, false}) {  // the kubelet overwrites the conditions
      low.preempted = marked;
      harness.set(low);
      harness.now += 10'000;
      second.allocatable.cpu_milli += 1;
      harness.set(second);
      CHECK(harness.after(0).find("delete") == std::string::npos);
    }
  }
  SECTION("the victim cannot be deleted: the pod tries again") {
    harness.answer(false);
    CHECK(harness.after(1'000).ends_with("delete low for high"));
  }
  SECTION("the pod is deleted: its room is free for others") {
    harness.framework.remove_pod("ns/high", harness.now);
    harness.framework.remove_pod("ns/low", harness.now);
    harness.set(large("late", 1));
    CHECK(harness.after(0) == "bind late to n1");
  }
  SECTION("the pod does not need its room any more: others that were refused get it") {
    harness.answer(true);
    harness.framework.remove_pod("ns/low", harness.now);
    harness.set(large("late", 1));
    CHECK(harness.after(0).starts_with("late: 0/1 nodes are available"));
    SECTION("it is deleted") { harness.framework.remove_pod("ns/high", harness.now); }
    SECTION("its user has chosen another node") {
      PodInfo high = large("high", 2);
      high.node_name = "n2";
      harness.set(high);
    }
    SECTION("it is not to be scheduled any more") {
      PodInfo high = large("high", 2);
      high.deleting = true;
      harness.set(high);
    }
    CHECK(harness.after(1'000) == "bind late to n1");
  }
}

TEST_CASE("preemption: a victim that is not bound yet goes back to the queue") {
  Harness harness;
  harness.set(node("n1"));
  PodInfo waiting = large("waiting", 1);
  waiting.labels = {{"group", "g"}, {"members", "2"}};
  harness.set(waiting);
  CHECK(harness.after(0) == "");
  harness.set(large("high", 2));
  CHECK(harness.after(0) == "high: 0/1 nodes are available: 1 Insufficient cpu. It waits for n1.");
  CHECK(harness.after(1'000).starts_with("bind high to n1"));
}

TEST_CASE("a waiting pod gets another node when its node is deleted") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(gang_member("a"));
  CHECK(harness.after(0) == "");
  harness.set(node("n2"));
  harness.framework.remove_node("n1", harness.now);
  CHECK(harness.after(0) == "");
  CHECK(harness.after(1'000) == "");
  CHECK(harness.pods_on("n2") == 1);
}

// ---- Everything at once, in any order.

namespace {

// A fake API server. Its watch events arrive late, but in order.
class Api {
 public:
  Api(std::uint64_t seed, bool loses_answers)
      : random_(seeded_random(seed)),
        loses_answers_(loses_answers),
        framework_("", seeded_random(seed), with_test_plugins()) {}

  // Performs one random event.
  void step() {
    now_ += static_cast<std::int64_t>(random_->below(3'000));
    switch (random_->below(12)) {
      case 0:
      case 1:
        return create_pod();
      case 2:
        return delete_pod();
      case 3:
        return relabel_pod();
      case 4:
        return toggle_node();
      case 5:
      case 6:
      case 7:
        return show();
      case 8:
      case 9:
        return decide_once();
      default:
        return answer(loses_answers_ ? random_->below(4) : random_->below(2) * 3);
    }
  }

  // Runs only the scheduler for this long, without failed requests.
  void settle(std::int64_t ms) {
    for (const std::int64_t end = now_ + ms; now_ < end; now_ += 500) {
      int rounds = 0;
      for (bool busy = true; busy;) {
        REQUIRE(++rounds < 100);
        while (!news_.empty()) show();
        decide_once();
        busy = !requests_.empty();
        while (!requests_.empty()) answer(3);
      }
    }
  }

  void add_nodes() {
    while (nodes_.size() < 3) toggle_node();
  }
  void delete_groups() {
    std::erase_if(pods_, [&](const auto& entry) {
      const bool in_group = !label(entry.second, "group").empty();
      if (in_group) tell_deleted(entry.first);
      return in_group;
    });
  }
  void delete_all_pods() {
    for (const auto& [key, pod] : pods_) tell_deleted(key);
    pods_.clear();
  }

  // Checks that the scheduler's accounting matches the pods on the nodes.
  void check_sums() const {
    for (const auto& [name, info] : nodes_) {
      const NodeInfo* counted = framework_.cluster().node(name);
      REQUIRE(counted != nullptr);
      std::int64_t cpu_milli = 0;
      std::size_t pods = 0;
      for (const auto& [key, pod] : pods_) {
        if (pod.node_name != name) continue;
        ++pods;
        cpu_milli += pod.requests.cpu_milli;
      }
      CHECK(counted->pods.size() == pods);
      CHECK(counted->requested.pods == static_cast<std::int64_t>(pods));
      CHECK(counted->requested.cpu_milli == cpu_milli);
    }
    CHECK(framework_.cluster().pods_with<Device>().empty());
  }
  // Checks that no pending pod would fit a node.
  void check_nothing_forgotten() const {
    for (const auto& [key, pod] : pods_) {
      if (!pod.node_name.empty()) continue;
      INFO(key);
      CHECK(framework_.queue().contains(key));
      CHECK(decide(pod, framework_.cluster(), 0, 0, with_test_plugins()).node.empty());
    }
  }
  // Checks that queued pods hold no resources.
  void check_queue() const {
    for (const NodeInfo* node : framework_.cluster().nodes()) {
      for (const PodInfo* pod : node->pods) REQUIRE_FALSE(framework_.queue().contains(pod->key()));
    }
  }
  // No node has more pods than fit, and no device has two pods.
  void check_room() const {
    for (const auto& [name, info] : nodes_) {
      std::int64_t cpu_milli = 0;
      std::map<std::string, int> devices;
      for (const auto& [key, pod] : pods_) {
        if (pod.node_name != name) continue;
        cpu_milli += pod.requests.cpu_milli;
        if (!label(pod, "needs").empty()) CHECK(++devices[label(pod, "device")] == 1);
      }
      CHECK(cpu_milli <= info.allocatable.cpu_milli);
      CHECK_FALSE(devices.contains(""));
    }
  }
  std::size_t bound() const {
    return static_cast<std::size_t>(std::count_if(
        pods_.begin(), pods_.end(), [](const auto& entry) { return !entry.second.node_name.empty(); }));
  }
  const Framework& framework() const { return framework_; }
  std::int64_t now() const { return now_; }

 private:
  void create_pod() {
    const std::string name = "p" + std::to_string(random_->below(20));
    if (pods_.contains("ns/" + name)) return;
    static const char* const labels[] = {"{}", R"({"needs":"device"})", R"({"group":"g","members":"3"})",
                                         R"({"group":"h","members":"2","needs":"device"})",
                                         R"({"needs":"device","hasty":"yes"})"};
    const std::string cpu = std::to_string(1 + random_->below(2));
    PodInfo created =
        pod(name,
            R"({"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":")" + cpu + R"("}}}]})",
            labels[random_->below(5)]);
    created.uid = std::to_string(++uids_);
    created.priority = static_cast<std::int32_t>(random_->below(2));
    tell(pods_["ns/" + name] = created);
  }
  void delete_pod() {
    if (pods_.empty()) return;
    const auto at = any_pod();
    tell_deleted(at->first);
    pods_.erase(at);
  }
  void relabel_pod() {
    if (pods_.empty()) return;
    PodInfo& changed = any_pod()->second;
    changed.labels["version"] = std::to_string(++uids_);
    tell(changed);
  }
  void toggle_node() {
    const std::string name = "n" + std::to_string(random_->below(3));
    if (nodes_.erase(name) > 0) {
      news_.push_back([=, this] { framework_.remove_node(name, now_); });
      return;
    }
    const NodeInfo info = nodes_[name] = node_with_devices(name, "2");
    news_.push_back([=, this] { framework_.set_node(info, now_); });
  }
  void show() {
    if (news_.empty()) return;
    const auto tell = news_.front();
    news_.pop_front();
    tell();
  }
  void decide_once() {
    while (auto task = framework_.next(now_)) {
      if (task->kind != Task::Kind::kReport) requests_.push_back(std::move(*task));
    }
  }
  // Handles a random request. `how` is 0 to refuse it, 1 to apply it but lose the response, or more to
  // succeed.
  void answer(std::uint64_t how) {
    if (requests_.empty()) return;
    const auto at = requests_.begin() + static_cast<std::ptrdiff_t>(random_->below(requests_.size()));
    const Task task = std::move(*at);
    requests_.erase(at);
    const bool done = how != 0 && write(task);
    framework_.sent(task, done && how != 1, now_);
  }
  bool write(const Task& task) {
    const auto at = pods_.find(task.pod->key());
    if (task.kind == Task::Kind::kPreempt) {
      if (at == pods_.end() || at->second.uid != task.pod->uid) return true;
      tell_deleted(at->first);
      pods_.erase(at);
      return true;
    }
    const auto body = json::parse(task.write.body);
    REQUIRE(body.ok());
    if (at == pods_.end() || at->second.uid != body->get_string_path({"metadata", "uid"})) return false;
    if (!at->second.node_name.empty()) return false;
    if (task.kind == Task::Kind::kBind)
      at->second.node_name = body->get_string_path({"target", "name"});
    else
      at->second.labels["device"] = body->get_string_path({"metadata", "labels", "device"});
    tell(at->second);
    return true;
  }
  void tell(const PodInfo& pod) {
    news_.push_back([shown = share(pod), this] { framework_.set_pod(shown, now_); });
  }
  void tell_deleted(const std::string& key) {
    news_.push_back([key, this] { framework_.remove_pod(key, now_); });
  }
  std::map<std::string, PodInfo>::iterator any_pod() {
    return std::next(pods_.begin(), static_cast<std::ptrdiff_t>(random_->below(pods_.size())));
  }

  const std::unique_ptr<Random> random_;
  const bool loses_answers_;
  std::int64_t now_ = 1;
  std::uint64_t uids_ = 0;
  std::map<std::string, PodInfo> pods_;
  std::map<std::string, NodeInfo> nodes_;
  std::deque<std::function<void()>> news_;  // undelivered watch events
  std::deque<Task> requests_;               // unanswered requests
  Framework framework_;
};

}  // namespace

TEST_CASE("every reservation is used or released, despite random failures and changes (seeded)") {
  std::size_t bound = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const bool loses_answers = seed % 2 == 0;
    INFO("seed " << seed);
    Api api(seed, loses_answers);
    for (int i = 0; i < 400; ++i) {
      api.step();
      api.check_queue();
      // When the answer to a bind is lost, the scheduler gives the reserved capacity to another pod too
      // early. Kubernetes' scheduler does that, too; the kubelet refuses one of the pods.
      if (!loses_answers) api.check_room();
    }
    api.add_nodes();
    api.settle(60'000);
    bound += api.bound();
    api.delete_groups();  // the pods of a group may still wait for each other
    api.settle(60'000);
    api.check_sums();
    api.check_nothing_forgotten();
    api.delete_all_pods();
    api.settle(1'000);
    api.check_sums();
    CHECK(api.framework().queue().size() == 0);
    CHECK(api.framework().next_due_ms(api.now()) == -1);
  }
  CHECK(bound > 200);
}
