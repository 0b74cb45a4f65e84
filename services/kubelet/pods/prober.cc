#include "services/kubelet/pods/prober.h"

#include <pthread.h>

#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "services/kubelet/core/plan.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kEagerPeriodMs = 1000;  // the probe period until a container is first ready
constexpr std::int64_t kReportEveryMs = 5000;
// A pod chooses its own timeouts, so the budget alone would not limit an answer that never ends.
constexpr std::int64_t kMostProbeCpuMs = 500;
constexpr std::int64_t kCheckCostsMs = 250;
constexpr const char* kCheckCostsKey = "costs";  // the keys of probes contain a slash

const char* kind_name(ProbeKind kind) {
  return kind == ProbeKind::kLiveness ? "Liveness" : kind == ProbeKind::kReadiness ? "Readiness" : "Startup";
}

std::string key_of(const std::string& id, std::size_t index) { return id + "/" + std::to_string(index); }

}  // namespace

void Prober::start(int at_once_per_pod) {
  lanes_ = std::make_unique<Lanes>(static_cast<std::size_t>(std::max(1, at_once_per_pod)));
  dispatcher_ = std::jthread([this](const std::stop_token& stop) {
    while (auto key = queue_.get(stop)) dispatch(*key);
  });
}

void Prober::stop() {
  queue_.shutdown();
  dispatcher_ = {};
  std::map<std::string, std::shared_ptr<Target>> targets;
  {
    const std::lock_guard lock(mutex_);
    targets.swap(targets_);
  }
  for (const auto& [id, target] : targets) target->stop.request_stop();
  lanes_ = nullptr;
}

void Prober::add(const std::string& pod_uid, const std::string& container_id,
                 std::shared_ptr<const v1::Pod> pod, const std::string& container, const std::string& ip,
                 std::int64_t started_unix_ms, bool was_ready, bool was_started) {
  const v1::Container* spec = find_container(*pod, container);
  if (!spec || !(spec->livenessProbe || spec->readinessProbe || spec->startupProbe)) return;
  auto target = std::make_shared<Target>();
  target->pod_uid = pod_uid;
  target->id = container_id;
  target->container = container;
  target->ip = ip;
  target->spec = *spec;
  const auto track = [&](ProbeKind kind, const api::Box<v1::Probe>& probe) {
    if (probe) target->tracks.push_back({kind, expanded_probe(*probe, *spec), ProbeCounter(kind, *probe)});
  };
  track(ProbeKind::kStartup, spec->startupProbe);
  track(ProbeKind::kLiveness, spec->livenessProbe);
  track(ProbeKind::kReadiness, spec->readinessProbe);
  target->started = !spec->startupProbe || was_started;
  target->ready = spec->readinessProbe ? was_ready : true;
  {
    const std::lock_guard lock(mutex_);
    if (!targets_.emplace(container_id, target).second) return;
  }
  {
    const std::lock_guard lock(target->mutex);
    report(*target);
  }
  const std::int64_t age_ms = std::max<std::int64_t>(0, system_clock().unix_ms() - started_unix_ms);
  for (std::size_t i = 0; i < target->tracks.size(); ++i) {
    Track& t = target->tracks[i];
    if (t.kind == ProbeKind::kStartup && target->started) continue;
    schedule(key_of(container_id, i), t,
             std::max<std::int64_t>(0, to_ms(t.probe.initialDelaySeconds) - age_ms));
  }
}

void Prober::schedule(const std::string& key, Track& track, std::int64_t delay_ms) {
  track.due_ms = system_clock().now_ms() + delay_ms;
  queue_.add_after(key, delay_ms);
}

void Prober::remove(const std::string& container_id) {
  std::shared_ptr<Target> target;
  {
    const std::lock_guard lock(mutex_);
    const auto it = targets_.find(container_id);
    if (it == targets_.end()) return;
    target = std::move(it->second);
    targets_.erase(it);
  }
  target->stop.request_stop();
}

void Prober::keep_readiness(const std::string& container_id) {
  std::shared_ptr<Target> target;
  {
    const std::lock_guard lock(mutex_);
    const auto it = targets_.find(container_id);
    if (it == targets_.end()) return;
    target = it->second;
  }
  const std::lock_guard lock(target->mutex);
  target->stopping = true;
}

void Prober::report(Target& target) {
  ProbeVerdict verdict;
  verdict.started = target.started;
  verdict.ready = target.ready;
  for (const auto& t : target.tracks) {
    if (t.kind == ProbeKind::kReadiness || !t.counter.gave_up()) continue;
    if (t.kind == ProbeKind::kLiveness && !target.started) continue;
    verdict.must_restart = true;
    verdict.message = "Container " + target.container + " failed " +
                      (t.kind == ProbeKind::kLiveness ? "liveness" : "startup") + " probe";
    verdict.grace_s = t.probe.terminationGracePeriodSeconds;
  }
  on_verdict_(target.pod_uid, target.id, verdict);
}

std::int64_t Prober::Attempt::cpu_us() const {
  timespec now{};
  ::clock_gettime(cpu_clock, &now);
  return now.tv_sec * 1'000'000 + now.tv_nsec / 1000 - began_us;
}

// The probe waits in its pod's lane, which keeps the order, so that each probe of the pod gets its turn.
bool Prober::wait_for_budget(const Target& target) {
  std::unique_lock lock(mutex_);
  const std::int64_t delay_ms = budget_.delay_ms(target.pod_uid, system_clock().now_ms());
  lock.unlock();
  return delay_ms == 0 || sleep_for_ms(delay_ms, target.stop.get_token());
}

ProbeOutcome Prober::run_and_charge(const Target& target, const v1::Probe& probe) {
  Attempt attempt;
  ::pthread_getcpuclockid(::pthread_self(), &attempt.cpu_clock);
  attempt.began_us = attempt.cpu_us();
  const std::stop_callback forward(target.stop.get_token(), [&] { attempt.stop.request_stop(); });
  // This also runs when the probe throws.
  const std::shared_ptr<void> unlist(nullptr, [&](void*) {
    const std::lock_guard lock(mutex_);
    std::erase(running_, &attempt);
  });
  {
    const std::lock_guard lock(mutex_);
    running_.push_back(&attempt);
  }
  queue_.add_after(kCheckCostsKey, kCheckCostsMs);
  ProbeOutcome outcome =
      run_probe_action(runtime_, target.id, target.spec, probe, target.ip, attempt.stop.get_token());
  const std::lock_guard lock(mutex_);
  budget_.charge(target.pod_uid, attempt.cpu_us(), system_clock().now_ms());
  if (!attempt.stop.stop_requested()) return outcome;
  return {false, "reading the answer took more than " + std::to_string(kMostProbeCpuMs) +
                     " ms of CPU time: make the answer shorter"};
}

void Prober::check_costs() {
  const std::lock_guard lock(mutex_);
  budget_.forget_repaid(system_clock().now_ms());
  for (Attempt* attempt : running_) {
    if (attempt->cpu_us() > kMostProbeCpuMs * 1000) attempt->stop.request_stop();
  }
  if (!running_.empty()) queue_.add_after(kCheckCostsKey, kCheckCostsMs);
}

void Prober::dispatch(const std::string& key) {
  if (key == kCheckCostsKey) {
    queue_.done(key);
    return check_costs();
  }
  std::shared_ptr<Target> target;
  {
    const std::lock_guard lock(mutex_);
    const auto it = targets_.find(key.substr(0, key.rfind('/')));
    if (it != targets_.end()) target = it->second;
  }
  if (!target) return queue_.done(key);
  // This also runs when the task is dropped before it has run.
  const std::shared_ptr<void> done(nullptr, [this, key](void*) { queue_.done(key); });
  lanes_->run(target->pod_uid, [this, key, target, done](const std::stop_token&) { run(key, *target); });
}

void Prober::run(const std::string& key, Target& target) {
  const auto index = static_cast<std::size_t>(std::atoi(key.c_str() + key.rfind('/') + 1));
  Track& track = target.tracks[index];  // the vector never changes; only one thread has this key
  if (const std::int64_t left_ms = track.due_ms - system_clock().now_ms(); left_ms > 0)
    return queue_.add_after(key, left_ms);  // the queue ends long delays early
  if (!wait_for_budget(target)) return;
  const std::int64_t period_ms = to_ms(track.probe.periodSeconds > 0 ? track.probe.periodSeconds : 10);
  {
    const std::lock_guard lock(target.mutex);
    if (!target.wants(track.kind) || (track.kind == ProbeKind::kStartup && target.started)) return;
    if (track.kind != ProbeKind::kStartup && !target.started) {
      queue_.add_after(key, std::min<std::int64_t>(period_ms, 250));
      return;
    }
  }
  const ProbeOutcome outcome = run_and_charge(target, track.probe);
  if (target.stop.stop_requested()) return;  // probing has been stopped meanwhile
  const std::lock_guard lock(target.mutex);
  if (!target.wants(track.kind)) return;
  target.has_been_ready = target.has_been_ready || target.ready;
  const bool changed = !outcome.is_unknown && track.counter.observe(outcome.success);
  const std::int64_t now_ms = system_clock().now_ms();
  if (!outcome.success &&
      (track.reported_ms == 0 || now_ms - track.reported_ms >= std::min(period_ms, kReportEveryMs))) {
    track.reported_ms = now_ms;
    on_failure_(target.pod_uid, target.container, kind_name(track.kind), outcome.message);
  }
  if (track.kind == ProbeKind::kStartup && track.counter.passing()) target.started = true;
  if (changed && track.kind == ProbeKind::kReadiness) target.ready = track.counter.passing();
  if (changed) report(target);
  const bool eager =
      track.kind == ProbeKind::kReadiness && !target.ready && !target.has_been_ready && !outcome.success;
  if (track.kind != ProbeKind::kStartup || !target.started) {
    schedule(key, track, eager ? std::min(period_ms, kEagerPeriodMs) : period_ms);
  }
}

}  // namespace coxswain::kubelet
