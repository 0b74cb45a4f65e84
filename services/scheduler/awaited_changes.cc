#include "services/scheduler/awaited_changes.h"

#include <algorithm>

namespace coxswain::scheduler {

void AwaitedChanges::insert(unsigned events, const std::string& ns, const std::string& key) {
  if (pods_[events][ns].insert(key).second) ++namespaces_[ns].pods;
}

void AwaitedChanges::erase(unsigned events, const std::string& ns, const std::string& key) {
  const auto waiting = pods_.find(events);
  if (waiting == pods_.end()) return;
  const auto keys = waiting->second.find(ns);
  if (keys == waiting->second.end() || keys->second.erase(key) == 0) return;
  if (keys->second.empty()) waiting->second.erase(keys);
  if (waiting->second.empty()) pods_.erase(waiting);
  const auto own = namespaces_.find(ns);
  if (--own->second.pods > 0) return;
  due_.erase({own->second.due_ms, ns});
  namespaces_.erase(own);
}

bool AwaitedChanges::may_compare(const std::string& ns, std::size_t pods, unsigned events,
                                 std::int64_t now_ms) {
  Namespace& own = namespaces_.find(ns)->second;
  if ((events & ~own.missed) == 0) return false;  // these pods will be retried anyway
  const std::int64_t now_us = now_ms * 1000;
  const std::int64_t busy_us = std::max(own.busy_until_us, now_us);
  if (busy_us <= now_us + kInAdvanceUs) {
    own.busy_until_us = busy_us + static_cast<std::int64_t>(pods) * kComparisonUs;
    return true;
  }
  if (own.missed == 0) {
    own.due_ms = now_ms + kRetryMs;
    due_.insert({own.due_ms, ns});
  }
  own.missed |= events;
  return false;
}

void AwaitedChanges::for_each(unsigned events, std::int64_t now_ms,
                              const std::function<void(const std::string&)>& compare) {
  for (const auto& [awaited, namespaces] : pods_) {
    if ((awaited & events) == 0) continue;
    for (const auto& [ns, keys] : namespaces) {
      if (!may_compare(ns, keys.size(), awaited & events, now_ms)) continue;
      for (const std::string& key : keys) compare(key);
    }
  }
}

std::vector<std::string> AwaitedChanges::take_due(std::int64_t now_ms) {
  std::vector<std::string> out;
  while (!due_.empty() && due_.begin()->first <= now_ms) {
    const std::string ns = due_.extract(due_.begin()).value().second;
    const unsigned missed = std::exchange(namespaces_.find(ns)->second.missed, 0U);
    for (const auto& [awaited, namespaces] : pods_) {
      const auto keys = namespaces.find(ns);
      if ((awaited & missed) == 0 || keys == namespaces.end()) continue;
      out.insert(out.end(), keys->second.begin(), keys->second.end());
    }
  }
  return out;
}

}  // namespace coxswain::scheduler
