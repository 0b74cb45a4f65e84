#include "services/kubelet/pods/node_room.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "libs/common/log/log.h"
#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/resize.h"
#include "services/kubelet/core/status.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kNodeRetryMs = 1'000;
constexpr std::size_t kMostGonePods = 8;  // the limit per namespace

}  // namespace

// After a restart, running pods stay, and the others are admitted in the order of their creation.
Result<void> NodeRoom::admit_known(const std::set<std::string>& running) {
  std::vector<std::shared_ptr<const v1::Pod>> fresh;
  for (const auto& pod : entries_.pods()) {
    if (is_over(pod->status) || !refusal(*pod).empty()) continue;
    if (running.contains(pod->metadata.uid)) {
      const bool resizing = may_be_resizing(*pod);
      const auto has = resizing ? std::make_shared<const v1::Pod>(with_reported_size(*pod)) : pod;
      adopt(*has);
      entries_.post(pod->metadata.uid, "admission", [has, resizing](PodEntry& e) {
        e.memory.admitted = true;
        e.sizes_unknown = resizing;
        if (e.pod) e.set_pod(e.pod, *has);
      });
    } else if (!pod->metadata.deletionTimestamp) {
      fresh.push_back(pod);
    }
  }
  if (fresh.empty()) return {};
  COX_ASSIGN_OR_RETURN(const v1::Node node, this->node());
  const auto age = [](const auto& pod) {
    return std::tie(pod->metadata.creationTimestamp.unix_ms, pod->metadata.namespace_, pod->metadata.name);
  };
  std::sort(fresh.begin(), fresh.end(), [&](const auto& a, const auto& b) { return age(a) < age(b); });
  for (const auto& pod : fresh) {
    entries_.post(pod->metadata.uid, "admission", [pod, ended = judge(*pod, node)](PodEntry& e) {
      if (e.pod) e.set_pod(e.pod, *pod);
      e.memory.admitted = !ended;
      e.memory.ended = ended;
    });
  }
  return {};
}

// The Node is read again for each pod: the scheduler may have sent it because a label was added or a taint
// removed a moment ago.
bool NodeRoom::admit(PodEntry& entry) {
  PodMemory& memory = entry.memory;
  const v1::Pod& pod = *entry.pod;
  if (memory.admitted || memory.ended || memory.removed || pod.metadata.deletionTimestamp ||
      is_over(pod.status) || !refusal(pod).empty()) {
    return true;
  }
  if (waits_for_gone_pods(pod)) {
    entries_.queue().add_after(pod.metadata.uid, kNodeRetryMs);
    return false;
  }
  const auto node = this->node();
  if (!node.ok()) {
    log_warning(node.error().message, {{"pod", pod.metadata.namespace_ + "/" + pod.metadata.name}});
    entries_.queue().add_after(pod.metadata.uid, kNodeRetryMs);
    return false;
  }
  memory.ended = judge(pod, *node);
  memory.admitted = !memory.ended;
  return true;
}

// A deleted pod counts toward no quota, but uses memory and threads until the runtime removes it, which the
// pod can delay. So new pods of its namespace may have to wait. Its resources do not stay reserved: the
// scheduler has already reassigned them, and pods of other namespaces would be rejected.
bool NodeRoom::waits_for_gone_pods(const v1::Pod& pod) {
  if (entries_.gone_pods(pod.metadata.namespace_) < kMostGonePods) return false;
  {
    const std::lock_guard lock(mutex_);
    if (!waiting_.insert(pod.metadata.uid).second) return true;
  }
  pod_api_.event(pod, "", false, "WaitingForCleanup",
                 "The pod is waiting until the node has cleaned up the deleted pods of this namespace");
  return true;
}

void NodeRoom::resize(PodEntry& entry) {
  PodMemory& memory = entry.memory;
  if (std::exchange(entry.sizes_unknown, false))
    note_old_sizes(*entry.pod, *entry.pod, entry.observed, true, memory);
  if (!entry.resized || !memory.admitted || memory.ended || memory.removed ||
      entry.pod->metadata.deletionTimestamp || is_over(entry.pod->status)) {
    return;
  }
  const v1::Pod& pod = *entry.resized;
  const auto allocatable = this->allocatable();
  if (!allocatable.ok()) entries_.queue().add_after(pod.metadata.uid, kNodeRetryMs);
  const auto why =
      allocatable.ok() ? change(pod, *allocatable) : PendingResize{"Deferred", allocatable.error().message};
  if (why) {
    if (!memory.pending_resize || memory.pending_resize->reason != why->reason)
      pod_api_.event(pod, "", true, "Resize" + why->reason,
                     "Pod resize " + why->reason + ": " + why->message);
    memory.pending_resize = why;
    return;
  }
  pod_api_.event(pod, "", false, "ResizeStarted", "Pod resize started");
  note_old_sizes(*entry.pod, pod, entry.observed, false, memory);
  memory.volumes_ready = false;  // the downward API may show the size
  entry.set_pod(entry.resized, pod);
}

std::optional<PendingResize> NodeRoom::change(const v1::Pod& pod, const api::Resources& allocatable) {
  const std::lock_guard lock(mutex_);
  const auto own = room_.find(pod.metadata.uid);
  if (own == room_.end()) return std::nullopt;  // the pod's containers have just ended
  api::Resources others;
  for (const auto& [uid, room] : room_)
    if (uid != own->first) others.add(room.requests);
  api::Resources wanted = api::pod_requests(pod.spec);
  if (auto why = why_no_resize(own->second.requests, wanted, others, allocatable)) {
    deferred_.insert(own->first);
    return why;
  }
  own->second.requests = std::move(wanted);
  wake_deferred();
  return std::nullopt;
}

void NodeRoom::wake_deferred() {
  for (const std::string& uid : std::exchange(deferred_, {})) entries_.queue().add(uid);
}

// CPU and memory stay the same for as long as the kubelet runs.
Result<api::Resources> NodeRoom::allocatable() {
  {
    const std::lock_guard lock(mutex_);
    if (allocatable_) return *allocatable_;
  }
  COX_ASSIGN_OR_RETURN(const v1::Node node, this->node());
  const std::lock_guard lock(mutex_);
  allocatable_ = api::parse_resources(node.status.allocatable);
  return *allocatable_;
}

void NodeRoom::adopt(const v1::Pod& pod) {
  const std::lock_guard lock(mutex_);
  room_[pod.metadata.uid] = room_of(pod);
}

std::optional<Rejection> NodeRoom::take(const v1::Pod& pod, const v1::Node& node) {
  const std::lock_guard lock(mutex_);
  room_.erase(pod.metadata.uid);
  if (auto why = why_rejected(pod, node, room_)) return why;
  room_[pod.metadata.uid] = room_of(pod);
  return std::nullopt;
}

void NodeRoom::release(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  waiting_.erase(uid);
  if (room_.erase(uid) > 0) wake_deferred();
}

std::optional<Ended> NodeRoom::judge(const v1::Pod& pod, const v1::Node& node) {
  auto why = takes_daemon_port(pod, options_.reserved_ports);
  if (!why) why = sets_forbidden_sysctl(pod, options_.allowed_sysctls);
  if (!why) why = lacks_app_armor(pod, options_.node.app_armor);
  if (!why) why = take(pod, node);
  if (!why) {
    const std::string lost = lost_host_port(pod, pod_api_.objects().services());
    if (!lost.empty()) pod_api_.event(pod, "", true, "HostPortTaken", lost);
    return std::nullopt;
  }
  pod_api_.event(pod, "", true, why->reason, why->message);
  return Ended{why->reason, "Pod was rejected: " + why->message};
}

Result<v1::Node> NodeRoom::node() {
  auto node = pod_api_.node();
  if (!node.ok())
    return make_error(ErrorCode::kUnavailable, "cannot read the Node object: " + node.error().message);
  for (const auto& [name, amount] : options_.allocatable) node->status.allocatable[name] = amount;
  return *std::move(node);
}

}  // namespace coxswain::kubelet
