#include "services/kubelet/pods/log_keeper.h"

#include <thread>

#include "libs/common/base/sleep.h"

namespace coxswain::kubelet {

void LogKeeper::keep(const v1::Pod& pod, const ObservedContainer& container, std::int64_t& spent_ms) {
  constexpr std::int64_t kMostMs = 1'000;
  const std::int64_t left_ms = kMostMs - spent_ms, began_ms = system_clock().now_ms();
  if (left_ms <= 0 ||
      find(pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid, container.name) != nullptr)
    return;
  std::string text;
  const auto take = [&text](std::string_view bytes) {
    text += bytes;
    if (text.size() > 4 * kKeptLogBytes) text.erase(0, text.size() - 2 * kKeptLogBytes);
    return true;
  };
  const LogOptions options{.timestamps = true, .tail = kKeptLogLines, .timeout_ms = left_ms};
  // The runtime's own limit does not include the wait behind other readers.
  std::stop_source late;
  const std::jthread timer([&](std::stop_token done) {
    if (sleep_for_ms(left_ms, done)) late.request_stop();
  });
  const Result<void> read = runtime_.logs(container.id, options, take, late.get_token());
  spent_ms += system_clock().now_ms() - began_ms;
  if (!read.ok() || late.stop_requested()) return;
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
