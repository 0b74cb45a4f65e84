#include "services/kubelet/core/pod_state.h"

#include <algorithm>

#include "libs/api/rules/restart_rules.h"
#include "libs/common/base/strings.h"
#include "services/kubelet/core/pod_references.h"
#include "services/kubelet/core/status.h"

namespace coxswain::kubelet {

constexpr int kMostRestarts = 1'000'000'000;  // restart counts from a status are untrusted

const ObservedContainer* ObservedPod::find(const std::string& id) const {
  for (const auto* list : {&containers, &sandboxes}) {
    for (const auto& c : *list) {
      if (c.id == id) return &c;
    }
  }
  return nullptr;
}

const ObservedContainer* ObservedPod::latest(const std::string& name) const {
  const ObservedContainer* best = nullptr;
  for (const auto& c : containers) {
    if (c.name == name && (!best || c.attempt > best->attempt)) best = &c;
  }
  return best;
}

const ObservedContainer* ObservedPod::previous(const std::string& name) const {
  const ObservedContainer* last = latest(name);
  const ObservedContainer* best = nullptr;
  for (const auto& c : containers) {
    if (c.name == name && last && c.attempt < last->attempt && (!best || c.attempt > best->attempt))
      best = &c;
  }
  return best;
}

const ObservedContainer* ObservedPod::sandbox() const {
  const ObservedContainer* best = nullptr;
  for (const auto& s : sandboxes) {
    if (!best || s.attempt > best->attempt) best = &s;
  }
  return best;
}

bool ObservedPod::any_running() const {
  return std::any_of(containers.begin(), containers.end(),
                     [](const auto& c) { return c.state == RunState::kRunning; });
}

const v1::Container* find_container(const v1::Pod& pod, const std::string& name, bool* init) {
  for (const auto& c : pod.spec.initContainers) {
    if (c.name != name) continue;
    if (init) *init = true;
    return &c;
  }
  for (const auto& c : pod.spec.containers) {
    if (c.name != name) continue;
    if (init) *init = false;
    return &c;
  }
  return nullptr;
}

const v1::EphemeralContainer* find_ephemeral(const v1::Pod& pod, const std::string& name) {
  const auto& all = pod.spec.ephemeralContainers;
  const auto it = std::find_if(all.begin(), all.end(), [&](const auto& c) { return c.name == name; });
  return it == all.end() ? nullptr : &*it;
}

v1::Container as_container(const v1::EphemeralContainer& ephemeral) {
  v1::Container out;
  from_json(to_json(ephemeral), out);
  return out;
}

std::size_t most_ephemeral(const v1::Pod& pod) {
  std::size_t containers = pod.spec.containers.size() + pod.spec.initContainers.size();
  std::size_t mounts = 0;
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& c : *list) mounts += c.volumeMounts.size();
  std::size_t out = 0;
  for (const auto& c : pod.spec.ephemeralContainers) {
    mounts += c.volumeMounts.size();
    if (++containers > kMostContainers || mounts > kMostVolumeMounts) break;
    ++out;
  }
  return out;
}

// Hashes only the fields that may change in a running pod, so that new defaulted fields cause no restart.
std::string container_hash(const v1::Container& container) {
  return std::to_string(fnv1a_64(container.name + "\n" + container.image));
}

namespace {
const v1::ContainerRestartRule* matching_rule(const v1::Container& container, int exit_code) {
  for (const v1::ContainerRestartRule& rule : container.restartPolicyRules) {
    if (!container.restartPolicy || !rule.exitCodes) continue;  // earlier releases did not validate rules
    const bool is_listed = std::ranges::count(rule.exitCodes->values, exit_code) != 0;
    if (api::restart_rule_matches(rule.exitCodes->operator_, is_listed)) return &rule;
  }
  return nullptr;
}

bool restarts_all(const v1::ContainerRestartRule& rule) { return rule.action == "RestartAllContainers"; }

bool exit_restarts_all(const v1::Container& container, int exit_code) {
  const auto* rule = matching_rule(container, exit_code);
  return rule && restarts_all(*rule);
}

// Whether a lost container matches a RestartAllContainers rule. That stays true until the API has a newer
// status, even if the lost container has been replaced already. That status gives the other lost containers
// the reason kRestartingAll, so it does not matter when it is written.
bool loss_restarts_all(const v1::Pod& pod, const ObservedPod& observed) {
  const auto is_done = [&](const v1::Container& c) {
    return ended_before_loss(pod, c, {}) && reported(pod, c.name)->state.terminated;
  };
  if (is_over(pod.status) || std::ranges::all_of(pod.spec.containers, is_done)) return false;
  const auto matches = [&](const v1::Container& c) {
    const auto* status = reported(pod, c.name);
    if (!status || status->containerID.empty()) return false;
    for (const auto& seen : observed.containers)
      if (seen.name == c.name && container_id(seen) == status->containerID) return false;
    const auto end = lost_end(*status);
    return end && exit_restarts_all(c, end->exitCode);
  };
  return std::ranges::any_of(pod.spec.initContainers, matches) ||
         std::ranges::any_of(pod.spec.containers, matches);
}

// The exit of a sidecar must not revive a pod that had already finished.
bool had_finished(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory,
                  const ObservedContainer& sidecar) {
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers}) {
    for (const auto& c : *list) {
      const auto* latest = observed.latest(c.name);
      if (latest && !is_sidecar(c) && latest->finished_ms > sidecar.finished_ms) return false;
    }
  }
  return containers_finished(pod, observed, memory, {.number = sidecar.round});
}
}  // namespace

bool may_restart_all(const v1::Pod& pod) {
  const auto has_rule = [](const auto& c) { return std::ranges::any_of(c.restartPolicyRules, restarts_all); };
  return std::ranges::any_of(pod.spec.initContainers, has_rule) ||
         std::ranges::any_of(pod.spec.containers, has_rule);
}

Round current_round(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory,
                    std::int64_t unix_ms) {
  Round round;
  if (!may_restart_all(pod)) return round;
  for (const auto& c : observed.containers) round.number = std::clamp(c.round, round.number, kMostRestarts);
  if (memory.ending_since_ms || memory.ended || pod.metadata.deletionTimestamp) return round;
  round.reruns_lost = !deadline_exceeded(pod, memory, unix_ms) && loss_restarts_all(pod, observed);
  const ObservedContainer* first = nullptr;
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers}) {
    for (const auto& c : *list) {
      const auto* dead = observed.latest(c.name);
      if (!dead || dead->state != RunState::kExited || dead->round != round.number) continue;
      if (!exit_restarts_all(c, dead->exit_code)) continue;
      if (!first || dead->finished_ms < first->finished_ms) first = dead;
    }
  }
  if (!first || had_finished(pod, observed, memory, *first)) return round;
  ++round.number;
  round.is_pending = true;
  round.wait_ms = backoff_left_ms(*find_container(pod, first->name), *first, unix_ms);
  return round;
}

bool ended_its_round(const v1::Pod& pod, const ObservedPod& observed, const ObservedContainer& dead) {
  const auto matches = [&](const ObservedContainer& c) {
    const auto* spec = find_container(pod, c.name);
    return spec && c.state == RunState::kExited && exit_restarts_all(*spec, c.exit_code);
  };
  const auto matched_earlier = [&](const ObservedContainer& c) {
    return c.round == dead.round && c.finished_ms < dead.finished_ms && matches(c);
  };
  return matches(dead) && std::ranges::none_of(observed.containers, matched_earlier);
}

bool restarts(const v1::Pod& pod, const v1::Container& container, bool init, int exit_code) {
  if (init && is_sidecar(container)) return true;
  if (init && exit_code == 0) return false;
  if (matching_rule(container, exit_code)) return true;
  return api::policy_restarts(container.restartPolicy.value_or(pod.spec.restartPolicy), exit_code != 0);
}

bool starts_again(const v1::Pod& pod, const v1::Container& container, bool init,
                  const ObservedContainer& dead, const PodMemory& memory) {
  return memory.to_restart.contains(dead.id) || restarts(pod, container, init, dead.exit_code);
}

const v1::ContainerStatus* reported(const v1::Pod& pod, const std::string& name) {
  for (const auto* list : {&pod.status.initContainerStatuses, &pod.status.containerStatuses,
                           &pod.status.ephemeralContainerStatuses}) {
    for (const auto& status : *list) {
      if (status.name == name) return &status;
    }
  }
  return nullptr;
}

api::Box<v1::ContainerStateTerminated> lost_end(const v1::ContainerStatus& status) {
  if (status.state.terminated) return status.state.terminated;
  if (!status.state.running) return status.lastState.terminated;
  v1::ContainerStateTerminated unknown;  // the texts match Kubernetes' kubelet
  unknown.exitCode = 137;
  unknown.reason = "ContainerStatusUnknown";
  unknown.message =
      "The container could not be located when the pod was deleted.  The container used to be Running";
  return unknown;
}

bool ended_before_loss(const v1::Pod& pod, const v1::Container& container, const Round& round) {
  if (round.reruns_lost) return false;
  const auto* status = reported(pod, container.name);
  const auto lost = status ? lost_end(*status) : api::Box<v1::ContainerStateTerminated>();
  return lost && lost->reason != kRestartingAll && !restarts(pod, container, false, lost->exitCode);
}

int next_attempt(const v1::Pod& pod, const std::string& name, const ObservedContainer* latest) {
  if (latest) return latest->attempt + 1;
  const v1::ContainerStatus* status = reported(pod, name);
  if (!status) return 0;
  // A status without a container id already has the restart count of the next container.
  return std::clamp(status->restartCount, 0, kMostRestarts) + (status->containerID.empty() ? 0 : 1);
}

namespace {
bool ran_long(const ObservedContainer& dead) {
  return dead.started_ms > 0 && dead.finished_ms - dead.started_ms >= kBackoffResetMs;
}
}  // namespace

std::int64_t owed_backoff_ms(const ObservedContainer& dead) { return ran_long(dead) ? 0 : dead.backoff_ms; }

// There is no back-off when the clock was set back to a time before the container exited.
std::int64_t backoff_left_ms(const v1::Container& container, const ObservedContainer& dead,
                             std::int64_t unix_ms) {
  if (unix_ms < dead.finished_ms || dead.spec_hash != container_hash(container)) return 0;
  return std::max<std::int64_t>(0, dead.finished_ms + owed_backoff_ms(dead) - unix_ms);
}

std::int64_t next_backoff_ms(const ObservedContainer* dead) {
  if (!dead) return 0;
  const std::int64_t owed = owed_backoff_ms(*dead);
  return owed == 0 ? kBackoffFirstMs : std::min(owed * 2, kBackoffMaxMs);
}

bool is_started(const v1::Container& container, const ObservedContainer* observed, const PodMemory& memory) {
  if (!observed || observed->state != RunState::kRunning) return false;
  if (memory.post_start.count(observed->id) > 0) return false;
  if (!container.startupProbe) return true;
  const auto it = memory.probes.find(observed->id);
  return it != memory.probes.end() && it->second.started;
}

// Init containers belong to a sandbox and a round: a new one runs them again. Once an application container
// exists in it they are done, even if their dead containers were removed.
bool initialized(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory, int round) {
  if (pod.spec.initContainers.empty()) return true;
  const ObservedContainer* sandbox = observed.sandbox();
  for (const auto& c : pod.spec.containers) {
    const auto* latest = observed.latest(c.name);
    if (latest && latest->round >= round && (!sandbox || latest->sandbox_id == sandbox->id)) return true;
  }
  for (const auto& c : pod.spec.initContainers) {
    const auto* latest = observed.latest(c.name);
    if (!latest || latest->round < round || (sandbox && latest->sandbox_id != sandbox->id)) return false;
    if (is_sidecar(c)) {
      if (!is_started(c, latest, memory)) return false;
    } else if (latest->state != RunState::kExited || latest->exit_code != 0) {
      return false;
    }
  }
  return true;
}

bool init_failed(const v1::Pod& pod, const ObservedPod& observed, int round) {
  for (const auto& c : pod.spec.initContainers) {
    const auto* latest = observed.latest(c.name);
    if (!latest || latest->state != RunState::kExited || latest->exit_code == 0) continue;
    if (latest->round >= round && !restarts(pod, c, true, latest->exit_code)) return true;
  }
  return false;
}

bool containers_finished(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory,
                         const Round& round) {
  if (init_failed(pod, observed, round.number)) return true;
  if (pod.spec.containers.empty()) return false;
  for (const auto& c : pod.spec.containers) {
    const auto* latest = observed.latest(c.name);
    if (latest) {
      if (latest->round < round.number) return false;
      if (latest->state != RunState::kExited || starts_again(pod, c, false, *latest, memory)) return false;
      continue;
    }
    if (!ended_before_loss(pod, c, round)) return false;
  }
  return true;
}

std::string refusal(const v1::Pod& pod) {
  std::size_t mounts = 0, sub_paths = 0, folders = 0;
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers}) {
    for (const auto& c : *list) {
      mounts += c.volumeMounts.size();
      folders += static_cast<std::size_t>(std::ranges::count(c.workingDir, '/'));
      folders += static_cast<std::size_t>(std::ranges::count(c.terminationMessagePath, '/'));
      for (const auto& m : c.volumeMounts) {
        sub_paths += !m.subPath.empty() || !m.subPathExpr.empty();
        folders += static_cast<std::size_t>(std::ranges::count(m.mountPath, '/'));
      }
    }
  }
  constexpr std::size_t kMostTokens = 32;  // an api-server reads the whole pod for each token request
  std::size_t tokens = 0;
  for (const auto& volume : pod.spec.volumes) {
    if (!volume.projected) continue;
    for (const auto& source : volume.projected->sources) tokens += source.serviceAccountToken ? 1 : 0;
  }
  constexpr std::size_t kMostReferences = 1'000;  // the api-server tracks each one to authorize the node
  const PodReferences references = references_of(pod);
  struct Count {
    const char* what;
    std::size_t has, most;
  };
  for (const Count& count :
       {Count{"containers", pod.spec.containers.size() + pod.spec.initContainers.size(), kMostContainers},
        Count{"volumes", pod.spec.volumes.size(), kMostVolumes},
        Count{"volume mounts", mounts, kMostVolumeMounts},
        Count{"volume mounts with a subPath", sub_paths, kMostSubPaths},
        Count{"folders in its mount paths and working directories", folders, kMostFolders},
        Count{"serviceAccountToken sources", tokens, kMostTokens},
        Count{"ConfigMaps and Secrets", references.config_maps.size() + references.secrets.size(),
              kMostReferences}}) {
    if (count.has <= count.most) continue;
    return "Pod was rejected: it has " + std::to_string(count.has) + " " + count.what +
           ", and this kubelet takes at most " + std::to_string(count.most) + " of a pod";
  }
  return {};
}

std::int64_t start_time_ms(const v1::Pod& pod, const PodMemory& memory) {
  if (pod.status.startTime && !pod.status.startTime->is_zero()) return pod.status.startTime->unix_ms;
  return memory.first_seen_ms;
}

bool deadline_exceeded(const v1::Pod& pod, const PodMemory& memory, std::int64_t unix_ms) {
  if (!pod.spec.activeDeadlineSeconds) return false;
  return unix_ms - start_time_ms(pod, memory) >= to_ms(*pod.spec.activeDeadlineSeconds);
}

}  // namespace coxswain::kubelet
