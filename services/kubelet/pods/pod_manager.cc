#include "services/kubelet/pods/pod_manager.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <system_error>
#include <utility>

#include "libs/api/rules/mirror_pod.h"
#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "services/kubelet/core/admission.h"
#include "services/kubelet/core/plan.h"
#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/rest.h"
#include "services/kubelet/core/status.h"
#include "services/kubelet/volumes/root_folder.h"
#include "services/kubelet/volumes/volume_files.h"

namespace coxswain::kubelet {
namespace {

constexpr int kMaxTurns = 64;  // plan-and-act rounds per pod sync; needing more is a bug
constexpr std::int64_t kWatchRetryMs = 1000;
constexpr int kProbesAtOnce = 8;  // the limit per pod
constexpr std::int64_t kExceptionRetryMs = 1000;
constexpr std::int64_t kBusyMs = 500;
constexpr std::int64_t kUnreadMs = 250;  // the retry delay for a container that could not be read
constexpr std::int64_t kMostListRestMs = 300'000;
// How long a mirror pod stays visible as failed. Its controller sees the failure, and backs off before
// creating the next pod.
constexpr std::int64_t kMirrorMs = 2'000;
constexpr std::int64_t kMostAddressWaitMs = 120'000;
constexpr std::int64_t kWorkerEnded = -1;  // a special value of Worker::since_ms
constexpr std::int64_t kStuckMs = 1000;    // a worker that spends longer on one pod counts as stuck

// Returns the container that has the logs according to the pod's status, or "". It is used when this kubelet
// has just started and has not looked at the pod yet. A user who may write the status must not get the logs
// of another pod.
Result<std::string> reported_run(Runtime& runtime, const v1::Pod& pod, const std::string& container,
                                 bool previous) {
  const v1::ContainerStatus* status = reported(pod, container);
  if (!status) return std::string();
  const bool waits = !status->state.running && !status->state.terminated;
  const auto& last = status->lastState.terminated;
  const std::string said = !previous && !waits ? status->containerID : last ? last->containerID : "";
  const std::size_t scheme = said.find("://");
  const std::string id = scheme == std::string::npos ? "" : said.substr(scheme + 3);
  const auto in_id = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z'); };
  if (id.empty() || !std::all_of(id.begin(), id.end(), in_id)) return std::string();
  const auto seen = runtime.inspect(id);
  if (!seen.ok()) {
    if (seen.error().code == ErrorCode::kNotFound) return std::string();
    return seen.error();
  }
  const bool own = seen->pod_uid == pod.metadata.uid && seen->name == container && !seen->sandbox;
  return own ? seen->id : std::string();
}

// A mirror pod only represents a static pod, which a kubelet runs from a file on its machine. It must never
// run itself, because a copy of the node's certificate is enough to create it. This kubelet has no static
// pods, so it deletes every mirror pod, as Kubernetes does with those whose static pod is gone.
bool is_mirror(const v1::Pod& pod) { return pod.metadata.annotations.contains(api::kMirrorAnnotation); }

// Copies only the fields that the deletion needs, because the informer keeps the whole pod.
std::shared_ptr<const v1::Pod> as_deleted(const v1::Pod& whole, std::int64_t unix_ms) {
  v1::Pod pod;
  pod.metadata = whole.metadata;
  pod.spec.nodeName = whole.spec.nodeName;
  pod.status.qosClass = whole.status.qosClass;
  pod.metadata.deletionTimestamp = api::Time{unix_ms};
  pod.metadata.deletionGracePeriodSeconds = 0;
  return std::make_shared<const v1::Pod>(std::move(pod));
}

// Whether the pod was deleted or evicted after its plan was made. That change is posted too, and causes the
// next sync. `latest` is the pod in the API, or null.
bool is_to_end(PodEntry& entry, const v1::Pod* latest) {
  if (!latest || latest->metadata.deletionTimestamp) return true;
  const std::lock_guard lock(entry.inbox_mutex);
  return entry.evicted_ms.has_value();
}

// A later deletion can shorten the grace period of a pod, but not extend it.
void note_deletion(PodEntry& entry, const v1::Pod& pod, std::int64_t now_ms) {
  const std::int64_t end_ms = now_ms + deletion_grace_ms(pod);
  const std::lock_guard lock(entry.inbox_mutex);
  entry.grace_ends_ms = std::min(end_ms, entry.grace_ends_ms.value_or(end_ms));
}

// The next call to the runtime may block, so the worker publishes the footprint as soon as it knows of a
// container.
void show_footprint(PodEntry& entry, bool finished) {
  auto footprint = std::make_shared<const Footprint>(footprint_of(entry.observed, entry.memory, finished));
  const std::lock_guard lock(entry.inbox_mutex);
  entry.footprint = std::move(footprint);
}

}  // namespace

PodManager::PodManager(Runtime& runtime, PodApi& pod_api, VolumeManager& volumes, PodManagerOptions options)
    : runtime_(runtime),
      pod_api_(pod_api),
      volumes_(volumes),
      options_(std::move(options)),
      room_(pod_api, entries_, options_),
      statuses_(pod_api),
      prober_(
          runtime,
          [this](const std::string& uid, const std::string& id, ProbeVerdict verdict) {
            entries_.post(uid, "probes " + id, [id, verdict](PodEntry& e) { e.memory.probes[id] = verdict; });
          },
          [this](const std::string& uid, const std::string& container, const std::string& kind,
                 const std::string& message) {
            if (const auto pod = entries_.pod(uid))
              pod_api_.event(*pod, container, true, "Unhealthy", kind + " probe failed: " + message);
          }),
      evictions_(entries_, volumes, options_, [this](const Eviction& eviction) { evict(eviction); }),
      pulls_(volumes.root_dir() + "/" + kImagePulls, *options_.clock),
      actions_(
          {runtime, pod_api, volumes, options_, entries_, health_, room_, statuses_, prober_, pulls_, logs_}),
      leftovers_(runtime, volumes, entries_, health_, options_) {}

PodManager::~PodManager() { stop(); }

Result<void> PodManager::start() {
  COX_RETURN_IF_ERROR(pulls_.open());
  COX_RETURN_IF_ERROR(relist(true));
  statuses_.start();
  prober_.start(kProbesAtOnce);
  for (int i = 0; i < options_.workers; ++i) add_worker();
  threads_.emplace_back([this](std::stop_token stop) { replace_stuck_workers(stop); });
  threads_.emplace_back([this](std::stop_token stop) { watch_loop(stop); });
  threads_.emplace_back([this](std::stop_token stop) { relist_loop(stop); });
  threads_.emplace_back([this](std::stop_token stop) { eviction_loop(stop); });
  threads_.emplace_back([this](std::stop_token stop) { sub_path_loop(stop); });
  for (const auto& pod : pods()) entries_.queue().add(pod->metadata.uid);
  return {};
}

void PodManager::stop() {
  prober_.stop();
  entries_.queue().shutdown();
  for (auto& t : threads_) t.request_stop();
  threads_.clear();
  evictions_.stop();
  for (auto& w : workers_) w.thread.request_stop();
  actions_.stop();
  leftovers_.stop();
  workers_.clear();
  statuses_.stop();
}

void PodManager::set_pod(std::shared_ptr<const v1::Pod> pod) {
  const std::string uid = pod->metadata.uid;
  if (is_mirror(*pod)) pod = as_deleted(*pod, unix_ms());
  entries_.set_pod(pod);
  if (const auto entry = entries_.find(uid); entry && pod->metadata.deletionTimestamp)
    note_deletion(*entry, *pod, options_.clock->now_ms());
  entries_.post(uid, "pod", [this, pod](PodEntry& e) {
    if (e.pod && (e.pod->metadata.labels != pod->metadata.labels ||
                  e.pod->metadata.annotations != pod->metadata.annotations)) {
      e.memory.volumes_ready = e.memory.volumes_ready && !show_metadata(*pod);
    }
    // New ephemeral containers may refer to other objects.
    if (e.watching && e.pod->spec.ephemeralContainers.size() != pod->spec.ephemeralContainers.size()) {
      pod_api_.unwatch_references(pod->metadata.uid);
      e.watching = false;
    }
    // When a container's image changes, the pull state of the old image is discarded. A pod runs only a few
    // pulls at a time, so an obsolete pull would delay the new one.
    const auto changed = [&](const auto& note) {
      const v1::Container* old = e.pod ? find_container(*e.pod, note.first) : nullptr;
      const v1::Container* now = find_container(*pod, note.first);
      return old && now && old->image != now->image;
    };
    if (std::any_of(e.memory.notes.begin(), e.memory.notes.end(), [&](const auto& note) {
          return note.second.image == ImageStep::kPulling && changed(note);
        })) {
      actions_.end_pulls(e);
    }
    std::erase_if(e.memory.notes, changed);
    e.set_pod(pod, e.pod && e.memory.admitted ? *e.pod : *pod);
    if (e.memory.first_seen_ms == 0) e.memory.first_seen_ms = unix_ms();
    if (is_mirror(*pod))
      e.memory.ended = Ended{"MirrorPod", "Pod was rejected: this kubelet has no static pod that it mirrors"};
  });
}

void PodManager::pod_gone(const std::string& uid) {
  entries_.pod_gone(uid);
  room_.release(uid);
  entries_.post(uid, "gone", [](PodEntry& e) { e.memory.removed = true; });
}

void PodManager::references_changed(const std::string& ns) {
  for (const auto& pod : pods()) {
    if (pod->metadata.namespace_ != ns) continue;
    entries_.post(pod->metadata.uid, "references", [](PodEntry& e) {
      e.memory.volumes_ready = false;  // preparing the volumes again refreshes their files
      e.memory.volumes.retry_at_ms = 0;
      // Only the long pauses of a costly pod outlast a change, so that an ordinary one starts at once.
      constexpr std::int64_t kForgivenMs = 10'000;
      for (auto& [name, note] : e.memory.notes) {
        if (note.reason == "CreateContainerConfigError")
          note.retry_at_ms = std::max<std::int64_t>(0, e.rests_until_ms - kForgivenMs);
      }
    });
  }
}

void PodManager::set_network_ready(bool ready, const std::string& why_not) {
  if (!actions_.set_network_ready(ready, why_not)) return;
  for (const auto& pod : pods())
    entries_.post(pod->metadata.uid, "network", [](PodEntry& e) { e.memory.sandbox.retry_at_ms = 0; });
}

std::shared_ptr<const Footprint> PodManager::footprint(const std::string& uid) const {
  const PodEntries::EntryPtr entry = entries_.find(uid);
  if (!entry) return nullptr;
  const std::lock_guard lock(entry->inbox_mutex);
  return entry->footprint;
}

Result<std::string> PodManager::log_container(const std::string& ns, const std::string& pod,
                                              const std::string& container, bool previous) const {
  std::shared_ptr<const v1::Pod> known;
  for (const auto& p : pods()) {
    if (p->metadata.namespace_ == ns && p->metadata.name == pod) known = p;
  }
  if (!known) return make_error(ErrorCode::kNotFound, "pod \"" + pod + "\" is not on this node");
  const std::string& uid = known->metadata.uid;
  std::string found;
  bool looked_at = false;
  if (const PodEntries::EntryPtr entry = entries_.find(uid)) {
    const std::lock_guard lock(entry->inbox_mutex);
    looked_at = entry->logged.has_value();
    if (looked_at && entry->logged->contains(container)) {
      const LoggedRuns& runs = entry->logged->at(container);
      found = previous ? runs.previous : runs.latest;
    }
  }
  if (!looked_at) {
    COX_ASSIGN_OR_RETURN(found, reported_run(runtime_, *known, container, previous));
  }
  if (!found.empty()) return found;
  if (previous) {
    return make_error(ErrorCode::kInvalidArgument,
                      "previous terminated container \"" + container + "\" in pod \"" + pod + "\" not found");
  }
  const v1::PodStatus status = looked_at ? statuses_.latest(uid) : known->status;
  if (has_ended(status, container)) {
    const char* why =
        status.reason == kEvicted
            ? "the pod was evicted"
            : "a node keeps the logs of the latest pods only, and only while it has enough disk space";
    // With kNotFound, the api-server would say that there is no such pod.
    return make_error(ErrorCode::kInvalidArgument, "the logs of container \"" + container + "\" in pod \"" +
                                                       pod + "\" were removed, because " + why);
  }
  return make_error(ErrorCode::kInvalidArgument,
                    "container \"" + container + "\" in pod \"" + pod +
                        "\" is waiting to start: " + why_no_logs(status, container));
}

void PodManager::add_worker() {
  Worker& worker = workers_.emplace_back();
  try {
    worker.thread = std::jthread([this, &worker](std::stop_token stop) { work(worker, stop); });
  } catch (const std::system_error&) {  // no new thread is available; existing workers continue
    workers_.pop_back();
  }
}

// A pod can block its worker for minutes, for example with a host path on an unreachable server, or a
// container that the runtime cannot start. This starts new workers, so that the other pods still have the
// configured number. Workers above that number exit when they are idle.
void PodManager::replace_stuck_workers(std::stop_token stop) {
  while (sleep_for_ms(kStuckMs / 4, stop)) {
    std::erase_if(workers_, [](const Worker& w) { return w.since_ms == kWorkerEnded; });
    const std::int64_t now = system_clock().now_ms();
    int free = 0;
    for (Worker& w : workers_) {
      const std::int64_t since = w.since_ms;
      if (w.thread.get_stop_token().stop_requested() || (since != 0 && now - since >= kStuckMs)) continue;
      if (since == 0 && free >= options_.workers)
        w.thread.request_stop();
      else
        ++free;
    }
    for (; free < options_.workers && entries_.queue().size() > 0; ++free) add_worker();
  }
}

void PodManager::work(Worker& worker, std::stop_token stop) {
  while (auto uid = entries_.queue().get(stop)) {
    worker.since_ms = std::max<std::int64_t>(1, system_clock().now_ms());
    // Exceptions are caught. Otherwise a pod that makes a library throw would crash the kubelet after every
    // restart.
    if (!contain("pod", [&] { sync(*uid); })) entries_.queue().add_after(*uid, kExceptionRetryMs);
    worker.since_ms = 0;
    entries_.queue().done(*uid);
  }
  entries_.queue().wake();  // passes on a wake-up that this worker may have consumed
  worker.since_ms = kWorkerEnded;
}

void PodManager::sync(const std::string& uid) {
  const PodEntries::EntryPtr entry = entries_.find(uid);
  if (!entry) return;
  for (int turn = 0; turn < kMaxTurns; ++turn) {
    const bool complete = refresh(*entry);
    if (!entry->pod) return;
    if (!complete && !entry->memory.removed && !entry->pod->metadata.deletionTimestamp)
      return entries_.queue().add_after(uid, kUnreadMs);
    if (!room_.admit(*entry)) return;
    room_.resize(*entry);
    // The objects of a rejected or finished pod are not watched.
    if (!entry->watching && entry->memory.admitted && !entry->memory.empty_dirs_removed) {
      entry->watching = true;
      pod_api_.watch_references(*entry->pod);
    }
    const std::int64_t now = options_.clock->now_ms();
    const Plan plan = make_plan(*entry->pod, entry->observed, entry->memory, {now, unix_ms()});
    publish(*entry);
    const bool again = carry_out(*entry, plan);
    if (entry->memory.object_deleted || entry->memory.removed) {
      if (entry->forgetting && entry->observed.containers.empty() && entry->observed.sandboxes.empty() &&
          entry->memory.removed) {
        forget(uid);
        return;
      }
    }
    if (!again) {
      if (plan.wake_at_ms > 0)
        entries_.queue().add_after(uid, std::max<std::int64_t>(1, plan.wake_at_ms - now));
      return;
    }
  }
  entries_.queue().add_after(uid, 1000);
}

bool PodManager::carry_out(PodEntry& entry, const Plan& plan) {
  bool again = !plan.actions.empty();
  for (const Action& action : plan.actions) {
    // Each container start can take minutes, so the remaining starts are skipped if the pod must stop.
    if (action.kind == ActionKind::kStartContainer &&
        is_to_end(entry, entries_.pod(entry.pod->metadata.uid).get()))
      return false;
    if (action.kind == ActionKind::kStartContainer && waits_for_address(entry)) {
      entries_.queue().add_after(entry.pod->metadata.uid, kBusyMs);
      return false;
    }
    if (action.kind == ActionKind::kDeleteObject && is_mirror(*entry.pod) && !entry.memory.removed) {
      const std::int64_t age_ms = unix_ms() - entry.memory.first_seen_ms;
      if (age_ms >= 0 && age_ms < kMirrorMs) {
        entries_.queue().add_after(entry.pod->metadata.uid, kMirrorMs - age_ms);
        return false;
      }
    }
    again = actions_.execute(entry, action) && again;
    if (action.kind == ActionKind::kStartContainer) show_footprint(entry, false);
  }
  return again;
}

// A runtime gives the address of a stopped sandbox to the next one, even if the API still shows it for the
// old pod. The new pod would then get the old pod's requests, so its first container waits (decision 0083).
// The wait is limited, because the new pod may be the webhook without which no status can be written.
bool PodManager::waits_for_address(PodEntry& entry) {
  const ObservedContainer* sandbox = entry.observed.sandbox();
  if (!sandbox || sandbox->ip.empty() || entry.pod->spec.hostNetwork) return false;
  const auto has_started = [&](const ObservedContainer& c) {
    return c.sandbox_id == sandbox->id && c.state != RunState::kCreated;
  };
  const auto claims_address = [&](const std::shared_ptr<const v1::Pod>& other) {
    return other->metadata.uid != entry.pod->metadata.uid && statuses_.may_show_address(*other, sandbox->ip);
  };
  if (std::ranges::any_of(entry.observed.containers, has_started) ||
      std::ranges::none_of(pods(), claims_address))
    return false;
  const std::int64_t now = options_.clock->now_ms();
  if (!entry.address_wait_ends_ms) {
    entry.address_wait_ends_ms = now + kMostAddressWaitMs;
    pod_api_.event(*entry.pod, "", false, "WaitingForAddress",
                   "The pod is waiting until the status of an earlier pod no longer shows " + sandbox->ip);
  }
  return now < *entry.address_wait_ends_ms;
}

void PodManager::forget(const std::string& uid) {
  actions_.forget(uid);
  // The pod counts toward its namespace's limit on deleted pods until its hooks and pulls have returned: see
  // NodeRoom::waits_for_gone_pods().
  if (actions_.busy(uid)) return entries_.queue().add_after(uid, kBusyMs);
  pod_api_.unwatch_references(uid);
  statuses_.forget(uid);
  evictions_.end(uid);
  room_.release(uid);
  entries_.erase(uid);
}

// Applies the pod's inbox, and inspects the containers that events have named. Returns false if nothing is
// known yet about one of these containers, which must not be started a second time.
bool PodManager::refresh(PodEntry& entry) {
  bool complete = true;
  PodEntry::Inbox inbox;
  std::set<std::string> dirty;
  {
    const std::lock_guard lock(entry.inbox_mutex);
    inbox.swap(entry.inbox);
  }
  for (const auto& [topic, change] : inbox) change(entry);
  {
    // This follows the changes, because the change from relist() names containers, too.
    const std::lock_guard lock(entry.inbox_mutex);
    dirty.swap(entry.dirty);
  }
  if (entry.volumes_are_old && system_clock().now_ms() >= entry.volumes_rest_until_ms)
    entry.memory.volumes_ready = false;
  if (entry.tokens_until_ms != 0 && system_clock().now_ms() >= entry.tokens_until_ms)
    entry.memory.volumes_ready = false;
  for (const auto& id : dirty) {
    const auto seen = actions_.look_at(entry, id);
    if (entry.observed.any_running()) show_footprint(entry, false);
    if (seen.ok()) continue;
    health_.failed(seen.error());
    complete = complete && entry.observed.find(id) != nullptr;
    const std::lock_guard lock(entry.inbox_mutex);
    entry.dirty.insert(id);
  }
  return complete;
}

void PodManager::publish(PodEntry& entry) {
  if (entry.memory.removed) return;
  // Without the containers, a new status would no longer say how they have ended.
  if (entry.forgetting || (entry.keeps_status && !is_over(entry.pod->status)))
    return show_footprint(entry, true);
  // Start probing running containers: new ones whose postStart hook has finished, and adopted ones.
  const auto* sandbox = entry.observed.sandbox();
  const std::string ip = entry.pod->spec.hostNetwork ? options_.host_ip : sandbox ? sandbox->ip : "";
  for (const auto& c : entry.observed.containers) {
    if (c.state != RunState::kRunning || entry.memory.probes.count(c.id) ||
        entry.memory.post_start.count(c.id))
      continue;
    bool was_ready = false, was_started = false;
    for (const auto* list :
         {&entry.pod->status.containerStatuses, &entry.pod->status.initContainerStatuses}) {
      for (const auto& s : *list) {
        if (s.containerID != container_id(c)) continue;
        was_ready = s.ready;
        was_started = s.started.value_or(false);
      }
    }
    ProbeVerdict first;
    const v1::Container* spec = find_container(*entry.pod, c.name);
    first.started = !(spec && spec->startupProbe) || was_started;
    first.ready = !(spec && spec->readinessProbe) || was_ready;
    entry.memory.probes[c.id] = first;
    prober_.add(entry.pod->metadata.uid, c.id, entry.pod, c.name, ip, c.started_ms, was_ready, was_started);
  }
  // A sidecar that is waiting to be stopped needs no liveness probes either.
  for (const auto& c : entry.observed.containers)
    if (entry.memory.ending_since_ms || entry.memory.kills.contains(c.id)) prober_.keep_readiness(c.id);
  v1::PodStatus status =
      compute_status({*entry.pod, entry.observed, entry.memory, options_.host_ip, unix_ms()});
  {
    const std::lock_guard lock(entry.inbox_mutex);
    entry.logged = logged_runs(entry.observed, status);
  }
  show_footprint(entry, is_over(status) && !entry.observed.any_running());
  // Release the resources before the scheduler sees the status and sends another pod.
  if (is_over(status) && !entry.observed.any_running()) room_.release(entry.pod->metadata.uid);
  statuses_.set(entry.pod, std::move(status));
}

void PodManager::watch_loop(std::stop_token stop) {
  while (!stop.stop_requested()) {
    const auto ended = runtime_.watch(
        [this](const RuntimeEvent& event) {
          if (!event.pod_uid.empty()) entries_.mark_dirty(event.pod_uid, event.id);
        },
        stop);
    if (!ended.ok()) health_.failed(ended.error());
    if (!sleep_for_ms(kWatchRetryMs, stop)) return;
    if (auto seen = relist(false); !seen.ok()) health_.failed(seen.error());
  }
}

// Only two slow lists in a row lengthen the pause. A single one may have waited for the runtime to start, and
// events are most likely to be missed at that time.
void PodManager::relist_loop(std::stop_token stop) {
  std::int64_t rest = 0, previous_ms = kMostListRestMs;
  while (sleep_for_ms(health_.ok() ? std::max(options_.relist_ms, rest) : 1000, stop)) {
    const std::int64_t began = system_clock().now_ms();
    if (auto seen = relist(false); !seen.ok()) health_.failed(seen.error());
    if (auto settled = pulls_.settle(runtime_); !settled.ok()) log_warning(settled.error().message);
    const std::int64_t took_ms = system_clock().now_ms() - began;
    rest = rest_ms(std::min(took_ms, previous_ms), kMostListRestMs);
    previous_ms = took_ms;
  }
}

void PodManager::eviction_loop(std::stop_token stop) {
  std::int64_t pause_ms = options_.eviction_ms;
  while (sleep_for_ms(pause_ms, stop)) {
    logs_.expire();
    pause_ms = evictions_.look();
  }
}

// See volumes/sub_path_sources.h. A pod with overlong subPaths is evicted, so that it cannot create such
// mounts again when its container restarts.
void PodManager::sub_path_loop(std::stop_token stop) {
  constexpr std::int64_t kLeastPauseMs = 100, kMostPauseMs = 1000;
  // How long the containers that the previous kubelet process was starting get to finish starting.
  constexpr std::int64_t kEarlierMountsMs = 10'000;
  const Ended why{std::string(kEvicted), std::string("The pod was evicted, because ") + kSubPathsTooLong};
  std::optional<std::int64_t> earlier_until_ms = options_.clock->now_ms() + kEarlierMountsMs;
  std::int64_t rest = 0;
  while (sleep_for_ms(std::max(kLeastPauseMs, rest), stop)) {
    if (earlier_until_ms && options_.clock->now_ms() >= *earlier_until_ms) {
      volumes_.remove_earlier_sub_paths();
      earlier_until_ms.reset();
    }
    const std::int64_t began = system_clock().now_ms();
    for (const std::string& uid : volumes_.remove_long_sub_paths()) evict({uid, why});
    rest = rest_ms(system_clock().now_ms() - began, kMostPauseMs);
  }
}

// A finished pod keeps its status, and only loses its containers and files.
void PodManager::evict(const Eviction& eviction) {
  const auto pod = entries_.pod(eviction.pod_uid);
  const PodEntries::EntryPtr entry = entries_.find(eviction.pod_uid);
  if (pod && entry) {
    const std::lock_guard lock(entry->inbox_mutex);
    if (entry->evicted_ms) return;
    entry->evicted_ms = options_.clock->now_ms();
  }
  entries_.post(eviction.pod_uid, "eviction", [this, why = eviction.why](PodEntry& e) {
    if (!e.pod || e.memory.files_go || e.memory.removed) return;
    const bool over = is_over(statuses_.latest(e.pod->metadata.uid)) && !e.observed.any_running();
    log_info(over ? "removing the containers and files of a finished pod" : "evicting a pod",
             {{"pod", e.pod->metadata.namespace_ + "/" + e.pod->metadata.name}, {"reason", why.message}});
    e.memory.files_go = true;
    if (over || e.memory.ended) return;
    e.memory.ended = why;
    pod_api_.event(*e.pod, "", true, why.reason, why.message);
  });
}

// Lists all containers. This catches missed events, and tells a new kubelet what is running.
Result<void> PodManager::relist(bool first) {
  const std::map<std::string, PodEntries::EntryPtr> entries = entries_.all();
  COX_ASSIGN_OR_RETURN(const auto all, runtime_.list());
  health_.answers();
  if (first) {
    std::set<std::string> running;
    for (const auto& c : all) running.insert(c.pod_uid);
    COX_RETURN_IF_ERROR(room_.admit_known(running));
  }
  std::map<std::string, std::map<std::string, RunState>> by_pod;
  for (const auto& c : all) by_pod[c.pod_uid][c.id] = c.state;
  for (const auto& [uid, entry] : entries) {
    if (first) {
      const std::lock_guard lock(entry->inbox_mutex);
      for (const auto& [id, state] : by_pod[uid]) entry->dirty.insert(id);
      continue;
    }
    // The comparison runs in the pod's worker, because only that thread may read `observed`.
    entries_.post(uid, "containers", [states = by_pod[uid]](PodEntry& e) {
      std::set<std::string> look;
      for (const auto* list : {&e.observed.containers, &e.observed.sandboxes}) {
        for (const auto& c : *list) {
          const auto it = states.find(c.id);
          if (it == states.end() || it->second != c.state) look.insert(c.id);
        }
      }
      for (const auto& state : states) {
        const std::string& id = state.first;
        const auto same = [&](const ObservedContainer& c) { return c.id == id; };
        if (std::none_of(e.observed.containers.begin(), e.observed.containers.end(), same) &&
            std::none_of(e.observed.sandboxes.begin(), e.observed.sandboxes.end(), same)) {
          look.insert(id);
        }
      }
      const std::lock_guard lock(e.inbox_mutex);
      e.dirty.insert(look.begin(), look.end());
    });
  }
  leftovers_.clear(all, first);
  return {};
}

}  // namespace coxswain::kubelet
