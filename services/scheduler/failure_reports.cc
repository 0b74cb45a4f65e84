#include "services/scheduler/failure_reports.h"

#include <utility>

#include "libs/common/base/utf8.h"

namespace coxswain::scheduler {

void FailureReports::shown(const PodInfo& pod, std::size_t message, std::int64_t now_ms) {
  Told& told = told_[pod.key()];
  if (told.uid != pod.uid) told = {pod.uid, message, now_ms, pod.nominated_node, pod.generation};
}

bool FailureReports::add(PodPointer pod, std::string message, std::int64_t now_ms,
                         std::string nominated_node) {
  constexpr std::size_t kMostBytes = 4096;  // a pod may ask for thousands of resources
  if (message.size() > kMostBytes) message = std::string(utf8_start(message, kMostBytes)) + "...";
  const std::string key = pod->key();
  const auto told = told_.find(key);
  const bool first = told == told_.end() || told->second.uid != pod->uid;
  const bool changed = first || told->second.message != hash_text(message) ||
                       told->second.nominated_node != nominated_node ||
                       told->second.generation != pod->generation;
  if (!changed && now_ms - told->second.at_ms < kRenewMs) {
    stop_waiting(key);  // the last reported message is current again
    return false;
  }
  const auto [waiting, fresh] = waiting_.try_emplace(key);
  if (fresh) {
    waiting->second.number = ++number_;
    turns_.insert(pod->ns, {number_, key});
  }
  waiting->second.report = {std::move(pod), std::move(message), std::move(nominated_node), first, changed};
  return true;
}

std::optional<FailureReports::Report> FailureReports::next(std::int64_t now_ms) {
  if (turns_.empty()) return std::nullopt;
  const std::string key = turns_.pop().key;
  Report report = std::move(waiting_.extract(key).mapped().report);
  // Removes stale entries, because a pod's last report may come after the pod was deleted.
  if (now_ms - swept_ms_ >= kRenewMs) {
    std::erase_if(told_, [&](const auto& told) { return now_ms - told.second.at_ms >= 2 * kRenewMs; });
    swept_ms_ = now_ms;
  }
  told_[key] = {report.pod->uid, hash_text(report.message), now_ms, report.nominated_node,
                report.pod->generation};
  return report;
}

void FailureReports::failed(const Report& report, std::int64_t now_ms) {
  const bool wanted = told_.erase(report.pod->key()) > 0;  // false if the pod was forgotten meanwhile
  if (wanted && !waiting_.contains(report.pod->key()))
    add(report.pod, report.message, now_ms, report.nominated_node);
}

void FailureReports::forget(const std::string& key) {
  stop_waiting(key);
  told_.erase(key);
}

void FailureReports::stop_waiting(const std::string& key) {
  const auto waiting = waiting_.find(key);
  if (waiting == waiting_.end()) return;
  turns_.erase(waiting->second.report.pod->ns, {waiting->second.number, key});
  waiting_.erase(waiting);
}

}  // namespace coxswain::scheduler
