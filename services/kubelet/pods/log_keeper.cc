#include "services/kubelet/pods/log_keeper.h"

namespace coxswain::kubelet {

void LogKeeper::keep(const v1::Pod& pod, const ObservedContainer& container) {
  constexpr std::int64_t kTimeoutMs = 500;
  if (find(pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid, container.name) != nullptr) return;
  std::string text;
  const auto take = [&text](std::string_view bytes) {
    text += bytes;
    if (text.size() > 4 * kKeptLogBytes) text.erase(0, text.size() - 2 * kKeptLogBytes);
    return true;
  };
  const LogOptions options{.timestamps = true, .tail = kKeptLogLines, .timeout_ms = kTimeoutMs};
  if (!runtime_.logs(container.id, options, take, {}).ok()) return;
  const std::lock_guard lock(mutex_);
  logs_.add({.ns = pod.metadata.namespace_,
             .pod = pod.metadata.name,
             .pod_uid = pod.metadata.uid,
             .container = container.name,
             .pod_created_unix_s = pod.metadata.creationTimestamp.unix_ms / 1000,
             .removed_ms = clock_.now_ms(),
             .text = std::string(end_of_log(text))});
}

void LogKeeper::expire() {
  const std::lock_guard lock(mutex_);
  logs_.expire(clock_.now_ms());
}

std::shared_ptr<const KeptLog> LogKeeper::find(const std::string& ns, std::string_view pod,
                                               std::string_view pod_uid, std::string_view container) const {
  const std::lock_guard lock(mutex_);
  return logs_.find(ns, pod, pod_uid, container);
}

}  // namespace coxswain::kubelet
