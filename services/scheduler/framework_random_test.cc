// Tests the framework with an in-memory API, where everything happens at once and in any order.
#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include <catch2/catch.hpp>

#include "libs/scheduling/test_objects.h"
#include "services/scheduler/framework.h"
#include "services/scheduler/test_framework.h"

namespace coxswain::scheduler::framework_testing {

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

}  // namespace coxswain::scheduler::framework_testing
