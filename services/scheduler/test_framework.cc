#include "services/scheduler/test_framework.h"

#include <algorithm>
#include <string>
#include <vector>

namespace coxswain::scheduler::framework_testing {

namespace {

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

}  // namespace

std::string label(const PodInfo& pod, const char* key) {
  const auto at = pod.labels.find(key);
  return at == pod.labels.end() ? "" : at->second;
}

Plugins with_test_plugins() {
  static const std::vector<Plugin> all = [] {
    std::vector<Plugin> list(plugins().begin(), plugins().end());
    list.insert(list.end(), {kGang, kDevices});
    return list;
  }();
  return all;
}

PodInfo gang_member(const std::string& name, const char* members) {
  return pod(name, "{}", std::string(R"({"group":"g","members":")") + members + R"("})");
}

PodInfo device_user(const std::string& name) { return pod(name, "{}", R"({"needs":"device"})"); }

NodeInfo node_with_devices(const std::string& name, const char* devices) {
  NodeInfo info = node(name);
  info.labels["devices"] = devices;
  return info;
}

std::string Harness::after(std::int64_t ms) {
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

void Harness::answer(bool succeeded) {
  const Task task = tasks.front();
  tasks.pop_front();
  framework.sent(task, succeeded, now);
}

void Harness::set(PodInfo info) { framework.set_pod(share(std::move(info)), now); }

void Harness::set(NodeInfo info) { framework.set_node(std::move(info), now); }

std::int64_t Harness::pods_on(const std::string& name) {
  return framework.cluster().node(name)->requested.pods;
}

}  // namespace coxswain::scheduler::framework_testing
