#include "services/kubelet/pods/leftovers.h"

#include <algorithm>
#include <map>
#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/log/log.h"
#include "services/kubelet/core/remains.h"
#include "services/kubelet/core/status.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kClearMs = 3000;  // how long a starting kubelet waits for orphaned pods to be removed
constexpr std::int64_t kEvictedMs = 5000;    // how long a worker has to stop an evicted pod gracefully
constexpr std::int64_t kOverdueMs = 10'000;  // how long a worker has after the grace period of a deletion
constexpr std::int64_t kEarlierStartMs = 120'000;

}  // namespace

void Leftovers::clear(const std::vector<ObservedContainer>& all, bool first) {
  if (first) report_others();
  end_held_pods(all);
  remove_orphans(all);
  end_earlier_starts(all, first);
  if (first) wait_for_orphans();
  clear_remains(all);
}

void Leftovers::clear_remains(const std::vector<ObservedContainer>& all) {
  std::set<std::string> over;
  for (const auto& pod : entries_.pods())
    if (is_over(pod->status)) over.insert(pod->metadata.uid);
  for (const auto& uid : pods_to_clear(all, over, options_.most_remains_bytes))
    entries_.post(uid, "remains", [](PodEntry& e) { e.memory.remains_go = true; });
}

// Folders that might belong to a user are not deleted. The folders of running pods are adopted when their
// volumes are prepared.
void Leftovers::report_others() const {
  std::vector<std::string> others = volumes_.others_on_disk();
  std::erase_if(others, [&](const std::string& name) { return entries_.find(name) != nullptr; });
  if (others.empty()) return;
  log_warning("some folders belong to no pod of this node; delete them if their pods are gone",
              {{"first", volumes_.pod_dir(others.front())}, {"count", std::to_string(others.size())}});
}

// A pod that is gone from the API counts toward no quota and reserves no node resources. An evicted pod keeps
// using the resource that the node is short of. Quotas also ignore a deleted pod after its grace period,
// although a finalizer can keep it in the API.
bool Leftovers::must_not_run(const std::string& uid) const {
  const PodEntries::EntryPtr entry = entries_.find(uid);
  if (!entry) return false;
  if (!entries_.pod(uid)) return true;
  const std::lock_guard lock(entry->inbox_mutex);
  const std::int64_t now = options_.clock->now_ms();
  return (entry->evicted_ms && now - *entry->evicted_ms >= kEvictedMs) ||
         (entry->grace_ends_ms && now - *entry->grace_ends_ms >= kOverdueMs);
}

// The worker of a deleted or evicted pod may be blocked for minutes, so the containers are killed here and
// removed later. This includes containers that are not running yet: the kill aborts a container start that
// blocks the worker.
void Leftovers::end_held_pods(const std::vector<ObservedContainer>& all) {
  std::map<std::string, std::vector<ObservedContainer>> running;  // by pod
  for (const auto& c : all) {
    if (c.state != RunState::kExited && must_not_run(c.pod_uid)) running[c.pod_uid].push_back(c);
  }
  for (auto& [uid, containers] : running) {
    // Killing a container that hangs while starting is slow, and the other kills must not wait for it.
    // The sandbox comes last, because the status shows its address until the worker is free again.
    std::ranges::sort(containers, {}, [](const ObservedContainer& c) {
      return std::pair(c.sandbox, c.state != RunState::kRunning);
    });
    kill_aside(uid, std::move(containers));
  }
}

// The time limit of Runtime::start() is lost when the calling kubelet exits. Docker keeps starting the
// container, and answers no request about it meanwhile.
void Leftovers::end_earlier_starts(const std::vector<ObservedContainer>& all, bool first) {
  std::map<std::string, std::vector<ObservedContainer>> late;  // by pod
  {
    const std::lock_guard lock(mutex_);
    const std::int64_t now = options_.clock->now_ms();
    if (first) earlier_starts_end_ms_ = now + kEarlierStartMs;
    const std::set<std::string> before = std::exchange(earlier_starts_, {});
    for (const auto& c : all) {
      if (c.state != RunState::kCreated || !(first || before.contains(c.id))) continue;
      earlier_starts_.insert(c.id);
      if (now >= earlier_starts_end_ms_) late[c.pod_uid].push_back(c);
    }
  }
  for (auto& [uid, containers] : late) kill_aside(uid, std::move(containers));
}

void Leftovers::kill_aside(const std::string& uid, std::vector<ObservedContainer> containers) {
  clear_aside(uid, [this, containers = std::move(containers)] {
    for (const auto& c : containers) {
      const auto ended = c.sandbox ? runtime_.stop_sandbox(c.id) : runtime_.kill(c.id);
      if (!ended.ok() && ended.error().code != ErrorCode::kNotFound) health_.failed(ended.error());
    }
  });
}

// Each pod is cleared separately, because the runtime may take minutes for a container, or never remove it.
// Does nothing while earlier work for the pod goes on.
void Leftovers::clear_aside(const std::string& uid, std::function<void()> work) {
  {
    const std::lock_guard lock(mutex_);
    if (!cleared_now_.insert(uid).second) return;
  }
  clearing_.run(uid, [this, uid, work = std::move(work)](const std::stop_token&) {
    work();
    const std::lock_guard lock(mutex_);
    cleared_now_.erase(uid);
  });
}

// Removes the pods that were deleted from the API while this kubelet did not watch. It considers only
// containers that were listed before it reads `entries_`, because a new pod gets its entry before its
// containers.
void Leftovers::remove_orphans(const std::vector<ObservedContainer>& all) {
  std::map<std::string, std::vector<ObservedContainer>> gone;  // containers by pod
  for (const auto& c : all) gone[c.pod_uid].push_back(c);
  for (const auto& uid : volumes_.pods_on_disk()) gone.try_emplace(uid);
  for (auto& [uid, containers] : gone) {
    if (entries_.find(uid)) continue;
    clear_aside(uid,
                [this, uid = uid, containers = std::move(containers)] { remove_orphan(uid, containers); });
  }
}

// Other pods may need resources that the orphans still hold, such as a host port.
void Leftovers::wait_for_orphans() {
  const auto cleared = [this] {
    const std::lock_guard lock(mutex_);
    return cleared_now_.empty();
  };
  constexpr std::int64_t kStepMs = 10;
  for (std::int64_t ms = 0; ms < kClearMs && !cleared(); ms += kStepMs) sleep_for_ms(kStepMs, {});
}

void Leftovers::remove_orphan(const std::string& uid, const std::vector<ObservedContainer>& containers) {
  for (const auto& c : containers) {
    log_info("removing a container of a pod that is gone",
             {{"pod", c.pod_namespace + "/" + c.pod_name}, {"id", c.id}});
    if (auto removed = remove(runtime_, c); !removed.ok()) health_.failed(removed.error());
  }
  if (auto gone = volumes_.tear_down(uid); !gone.ok()) log_warning(gone.error().message);
}

}  // namespace coxswain::kubelet
