#include "services/kubelet/core/status.h"

#include <algorithm>
#include <utility>

#include "libs/api/rules/qos.h"
#include "libs/common/base/strings.h"
#include "services/kubelet/core/image_volumes.h"
#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/status_patch.h"

namespace coxswain::kubelet {
namespace {

std::string seconds_text(std::int64_t ms) {
  const std::int64_t s = (ms + 999) / 1000;
  if (s < 60) return std::to_string(s) + "s";
  return std::to_string(s / 60) + "m" + std::to_string(s % 60) + "s";
}

v1::ContainerStateTerminated terminated(const ObservedContainer& c) {
  v1::ContainerStateTerminated t;
  t.exitCode = c.exit_code;
  t.reason = !c.error.empty()   ? "StartError"
             : c.oom_killed     ? "OOMKilled"
             : c.exit_code == 0 ? "Completed"
                                : "Error";
  t.message = !c.error.empty() ? c.error : c.message;
  t.startedAt.unix_ms = c.started_ms;
  t.finishedAt.unix_ms = c.finished_ms;
  t.containerID = container_id(c);
  return t;
}

class StatusBuilder {
 public:
  explicit StatusBuilder(const StatusInput& in)
      : in_(in), round_(current_round(in.pod, in.observed, in.memory, in.unix_ms)) {}

  v1::PodStatus run() {
    out_.observedGeneration = in_.pod.metadata.generation;
    out_.qosClass = api::qos_class_of(in_.pod);
    out_.startTime = api::Time{start_time_ms(in_.pod, in_.memory)};
    out_.hostIP = in_.host_ip;
    out_.hostIPs = {v1::HostIP{in_.host_ip}};
    out_.nominatedNodeName = in_.pod.status.nominatedNodeName;
    if (!rejected()) {
      for (const auto& c : in_.pod.spec.initContainers)
        out_.initContainerStatuses.push_back(container(c, true));
      for (const auto& c : in_.pod.spec.containers) out_.containerStatuses.push_back(container(c, false));
      ephemeral_containers();
      // ResourceQuotas charge the old amounts until all containers have their new limits.
      out_.resources = in_.memory.old_sizes.empty() ? in_.pod.spec.resources : old().resources;
    }
    phase();
    addresses();
    conditions();
    return std::move(out_);
  }

 private:
  const v1::PodStatus& old() const { return in_.pod.status; }

  // Whether the pod was rejected before any container was created. Such a pod gets no container statuses,
  // because kubectl would show their waiting reason instead of the pod's failure.
  bool rejected() const {
    const auto ended = [](const v1::ContainerStatus& s) {
      return s.state.terminated || s.lastState.terminated;
    };
    const bool nothing_made =
        in_.observed.sandboxes.empty() && in_.observed.containers.empty() &&
        std::none_of(old().containerStatuses.begin(), old().containerStatuses.end(), ended) &&
        std::none_of(old().initContainerStatuses.begin(), old().initContainerStatuses.end(), ended);
    return nothing_made && (in_.memory.ended || !refusal(in_.pod).empty() ||
                            (old().phase == "Failed" && old().containerStatuses.empty()));
  }

  void addresses() {
    const auto* sandbox = in_.observed.sandbox();
    std::string ip;
    const bool runs = sandbox && sandbox->state == RunState::kRunning;
    if (runs) ip = in_.pod.spec.hostNetwork ? in_.host_ip : sandbox->ip;
    // The address of a dead sandbox may go to another pod. Only a finished pod may keep showing it, because
    // proxies and Services ignore finished pods.
    if (ip.empty() && (runs || out_.phase == "Failed" || out_.phase == "Succeeded")) ip = old().podIP;
    if (ip.empty()) return;
    out_.podIP = ip;
    out_.podIPs = {v1::PodIP{ip}};
  }

  // The status fields that come from the spec of a v1::Container or a v1::EphemeralContainer.
  template <typename C>
  static v1::ContainerStatus described(const C& c) {
    v1::ContainerStatus status;
    status.name = c.name;
    status.image = c.image;
    for (const auto& m : c.volumeMounts) {
      v1::VolumeMountStatus mount;
      mount.name = m.name;
      mount.mountPath = m.mountPath;
      mount.readOnly = m.readOnly;
      if (m.readOnly) mount.recursiveReadOnly = "Disabled";
      status.volumeMounts.push_back(std::move(mount));
    }
    return status;
  }

  // The status of the first container over the limit explains why it does not start; later ones get no
  // status.
  void ephemeral_containers() {
    std::size_t left = most_ephemeral(in_.pod);
    for (const auto& c : in_.pod.spec.ephemeralContainers) {
      out_.ephemeralContainerStatuses.push_back(ephemeral(c));
      if (left-- > 0) continue;
      out_.ephemeralContainerStatuses.back().state.waiting = v1::ContainerStateWaiting{
          "CreateContainerConfigError", "this kubelet takes at most " + std::to_string(kMostContainers) +
                                            " containers and " + std::to_string(kMostVolumeMounts) +
                                            " volume mounts of a pod: delete the pod to get a new one"};
      return;
    }
  }

  // An ephemeral container is never ready and never restarted.
  v1::ContainerStatus ephemeral(const v1::EphemeralContainer& c) {
    v1::ContainerStatus status = described(c);
    const auto* seen = in_.observed.latest(c.name);
    const auto* before = reported(in_.pod, c.name);
    if (!seen && before && !before->containerID.empty()) {  // the container has been removed
      status = *before;
      status.state = {};
      status.state.terminated = lost_end(*before);
    } else if (!seen || seen->state == RunState::kCreated) {
      status.state.waiting = waiting(c.name, false);
    } else {
      status.imageID = seen->image_id;
      status.containerID = container_id(*seen);
      if (seen->state == RunState::kRunning)
        status.state.running = v1::ContainerStateRunning{api::Time{seen->started_ms}};
      else
        status.state.terminated = terminated(*seen);
    }
    return status;
  }

  v1::ContainerStatus container(const v1::Container& c, bool init) {
    v1::ContainerStatus status = described(c);
    const auto* latest = in_.observed.latest(c.name);
    const auto* previous = in_.observed.previous(c.name);
    const auto* before = reported(in_.pod, c.name);
    if (!latest) {
      const bool reruns = !init && round_.reruns_lost;
      // The dead container may have been removed while the API still knows how it ended.
      if (before && before->state.terminated && !reruns) return *before;
      if (!init && ended_before_loss(in_.pod, c, round_)) {
        status.state.terminated = lost_end(*before);
        status.restartCount = before->restartCount;
        status.started = false;
        return status;
      }
      // As in Kubernetes, the last known termination is preferred, unless its exit code would mean that the
      // container never restarts.
      if (before) {
        const auto& known = before->lastState.terminated;
        status.lastState.terminated =
            known && restarts(in_.pod, c, init, known->exitCode) ? known : lost_end(*before);
        auto& end = status.lastState.terminated;
        if (reruns && end && !restarts(in_.pod, c, init, end->exitCode)) end->reason = kRestartingAll;
      }
      status.restartCount = next_attempt(in_.pod, c.name, nullptr);
      status.state.waiting = waiting(c.name, init);
      if (!init) status.started = false;
      return status;
    }
    status.restartCount = latest->attempt;
    status.imageID = latest->image_id;
    status.containerID = container_id(*latest);
    const auto old_size = in_.memory.old_sizes.find(latest->id);
    status.resources = old_size == in_.memory.old_sizes.end() ? c.resources : old_size->second.has;
    status.allocatedResources = c.resources.requests;
    if (previous && previous->state == RunState::kExited) {
      status.lastState.terminated = terminated(*previous);
    } else if (before) {
      for (const auto& end : {before->lastState.terminated, before->state.terminated})
        if (end && end->containerID != status.containerID) status.lastState.terminated = end;
    }
    fill_state(c, init, *latest, status);
    if (latest->round < round_.number && !ending() && !is_over(old()) && !why_ended())
      wait_for_round(c, init, *latest, status);
    return status;
  }

  void wait_for_round(const v1::Container& c, bool init, const ObservedContainer& latest,
                      v1::ContainerStatus& status) const {
    status.ready = false;
    if (latest.state != RunState::kExited) return;
    v1::ContainerStateTerminated end = terminated(latest);
    // If the runtime loses the container, only this reason says that it must run again.
    if (!restarts(in_.pod, c, init, latest.exit_code)) end.reason = kRestartingAll;
    status.lastState.terminated = end;
    status.state = {};
    const std::string message = round_.wait_ms > 0 ? "back-off restarting all containers" : "";
    status.state.waiting =
        obstacle(c.name) ? waiting(c.name, init) : v1::ContainerStateWaiting{kRestartingAll, message};
  }

  void fill_state(const v1::Container& c, bool init, const ObservedContainer& latest,
                  v1::ContainerStatus& status) {
    switch (latest.state) {
      case RunState::kRunning:
        if (const auto hook = in_.memory.post_start.find(latest.id);
            hook != in_.memory.post_start.end() && hook->second == PostStart::kRunning) {
          status.started = false;
          status.state.waiting = waiting(c.name, init);
          return;
        }
        status.state.running = v1::ContainerStateRunning{api::Time{latest.started_ms}};
        status.started = is_started(c, &latest, in_.memory);
        status.ready = (!init || is_sidecar(c)) && *status.started && is_ready(c, latest);
        return;
      case RunState::kCreated:
        status.started = false;
        status.state.waiting = waiting(c.name, init);
        return;
      case RunState::kExited:
        break;
    }
    status.started = false;
    status.ready = init && latest.exit_code == 0 && !is_sidecar(c);
    const bool again =
        starts_again(in_.pod, c, init, latest, in_.memory) && !ending() && !is_over(old()) && !why_ended();
    if (again && backoff_left_ms(c, latest, in_.unix_ms) > 0) {
      const std::int64_t owed = owed_backoff_ms(latest);
      status.lastState.terminated = terminated(latest);
      status.state.waiting = v1::ContainerStateWaiting{
          "CrashLoopBackOff", "back-off " + seconds_text(owed) + " restarting failed container=" + c.name +
                                  " pod=" + in_.pod.metadata.name + "_" + in_.pod.metadata.namespace_ + "(" +
                                  in_.pod.metadata.uid + ")"};
    } else if (again && (in_.memory.to_restart.contains(latest.id) || obstacle(c.name))) {
      // The container is reported as waiting, because it will run again. If it were reported as terminated
      // and its policy did not restart it, the API would treat it as ended permanently.
      status.lastState.terminated = terminated(latest);
      status.state.waiting = waiting(c.name, init);
    } else {
      status.state.terminated = terminated(latest);
    }
  }

  bool ending() const { return in_.memory.removed || in_.pod.metadata.deletionTimestamp.has_value(); }

  bool is_ready(const v1::Container& c, const ObservedContainer& running) const {
    if (!c.readinessProbe) return true;  // even a stopping container may still serve
    const auto it = in_.memory.probes.find(running.id);
    return it != in_.memory.probes.end() && it->second.ready;
  }

  // The failure that keeps the container from starting; null: nothing has failed.
  const StartNote* obstacle(const std::string& container) const {
    const auto failure = [&](const std::string& name) {
      const auto note = in_.memory.notes.find(name);
      return note == in_.memory.notes.end() || note->second.reason.empty() ? nullptr : &note->second;
    };
    for (const v1::Volume* volume : image_volumes(in_.pod, container))
      if (const StartNote* note = failure(image_note_name(*volume))) return note;
    return failure(container);
  }

  v1::ContainerStateWaiting waiting(const std::string& container, bool init) const {
    if (const StartNote* note = obstacle(container)) return {note->reason, note->message};
    const bool has_init = !in_.pod.spec.initContainers.empty();
    const bool wait_for_init =
        has_init && (init || !initialized(in_.pod, in_.observed, in_.memory, round_.number));
    return {wait_for_init ? "PodInitializing" : "ContainerCreating", ""};
  }

  void phase() {
    if (old().phase == "Failed" || old().phase == "Succeeded") {
      out_.phase = old().phase;
      out_.reason = old().reason;
      out_.message = old().message;
      return;
    }
    out_.reason = old().reason;
    out_.message = old().message;
    // A pod is finished when all its containers have exited, including sidecars and ephemeral ones: only then
    // may other pods take its resources.
    if (in_.observed.any_running()) {
      out_.phase = phase_of_containers() == "Pending" ? "Pending" : "Running";
      return;
    }
    if (const std::optional<Ended> ended = why_ended()) {
      out_.phase = "Failed";
      out_.reason = ended->reason;
      out_.message = ended->message;
      return;
    }
    if (init_failed(in_.pod, in_.observed, round_.number)) {
      out_.phase = "Failed";
      return;
    }
    out_.phase = phase_of_containers();
    // A pod that is deleted before its containers have started has failed: its Job may wait for that.
    if (ending() && !is_over(out_)) out_.phase = "Failed";
  }

  std::optional<Ended> why_ended() const {
    if (in_.memory.ended) return in_.memory.ended;
    if (deadline_exceeded(in_.pod, in_.memory, in_.unix_ms))
      return Ended{"DeadlineExceeded", "Pod was active on the node longer than the specified deadline"};
    if (std::string why = refusal(in_.pod); !why.empty())
      return Ended{"UnexpectedAdmissionError", std::move(why)};
    return std::nullopt;
  }

  std::string phase_of_containers() const {
    if (!initialized(in_.pod, in_.observed, in_.memory, round_.number) && !any_app_status()) return "Pending";
    int running = 0, waiting = 0, failed = 0;
    for (std::size_t i = 0; i < out_.containerStatuses.size(); ++i) {
      const auto& s = out_.containerStatuses[i];
      const auto* last = s.state.terminated ? &s.state.terminated : &s.lastState.terminated;
      if (s.state.running) {
        ++running;
      } else if (last->has_value()) {
        const int code = (*last)->exitCode;
        if (code != 0) ++failed;
        // A container that will restart counts as running, unless the pod is terminating.
        if (!ending() && goes_on(in_.pod.spec.containers[i])) ++running;
      } else {
        ++waiting;
      }
    }
    if (waiting > 0) return old().phase == "Running" ? "Running" : "Pending";  // never back to Pending
    if (running > 0) return "Running";
    return failed > 0 ? "Failed" : "Succeeded";
  }

  bool goes_on(const v1::Container& c) const {
    const auto* latest = in_.observed.latest(c.name);
    if (!latest) return !ended_before_loss(in_.pod, c, round_);
    if (latest->round < round_.number) return true;
    return latest->state != RunState::kExited || starts_again(in_.pod, c, false, *latest, in_.memory);
  }

  bool any_app_status() const {
    return std::any_of(out_.containerStatuses.begin(), out_.containerStatuses.end(), [](const auto& s) {
      return s.state.running || s.state.terminated || s.lastState.terminated;
    });
  }

  void condition(const std::string& type, bool value, std::string reason = {}, std::string message = {}) {
    v1::PodCondition c;
    c.type = type;
    c.status = value ? "True" : "False";
    c.reason = std::move(reason);
    c.message = std::move(message);
    c.observedGeneration = in_.pod.metadata.generation;
    c.lastTransitionTime.unix_ms = in_.unix_ms;
    for (const auto& before : old().conditions) {
      if (before.type == type && before.status == c.status) c.lastTransitionTime = before.lastTransitionTime;
    }
    out_.conditions.push_back(std::move(c));
  }

  bool gates_pass() const {
    return std::all_of(
        in_.pod.spec.readinessGates.begin(), in_.pod.spec.readinessGates.end(), [&](const auto& gate) {
          return std::any_of(old().conditions.begin(), old().conditions.end(), [&](const auto& c) {
            return c.type == gate.conditionType && c.status == "True";
          });
        });
  }

  void resize_conditions() {
    if (const auto& pending = in_.memory.pending_resize)
      condition("PodResizePending", true, pending->reason, pending->message);
    if (in_.memory.old_sizes.empty()) return;
    StartNote failure;
    for (const auto& [id, old_size] : in_.memory.old_sizes)
      if (failure.reason.empty()) failure = old_size.failure;
    condition("PodResizeInProgress", true, failure.reason, failure.message);
  }

  void conditions() {
    const bool over = out_.phase == "Succeeded" || out_.phase == "Failed";
    const std::string over_reason = out_.phase == "Succeeded" ? "PodCompleted" : "PodFailed";
    const auto* sandbox = in_.observed.sandbox();
    condition("PodReadyToStartContainers", sandbox && sandbox->state == RunState::kRunning);

    std::vector<std::string> incomplete;
    for (const auto& s : out_.initContainerStatuses) {
      const auto* c = find_container(in_.pod, s.name);
      const bool done = c && is_sidecar(*c) ? s.started.value_or(false) : s.ready;
      if (!done) incomplete.push_back(s.name);
    }
    if (out_.phase == "Succeeded") {
      condition("Initialized", true, "PodCompleted");
    } else if (incomplete.empty() || (round_.number > 0 && any_app_status()) ||
               initialized(in_.pod, in_.observed, in_.memory, round_.number)) {
      condition("Initialized", true);
    } else {
      condition("Initialized", false, "ContainersNotInitialized",
                "containers with incomplete status: [" + join(incomplete, " ") + "]");
    }

    std::vector<std::string> unready;
    for (const auto& s : out_.initContainerStatuses) {
      const auto* c = find_container(in_.pod, s.name);
      if (c && is_sidecar(*c) && !s.ready) unready.push_back(s.name);
    }
    for (const auto& s : out_.containerStatuses) {
      if (!s.ready) unready.push_back(s.name);
    }
    const std::string unready_text = "containers with unready status: [" + join(unready, " ") + "]";
    const bool all_ready = unready.empty() && !over;
    const bool gates = gates_pass();
    const std::string reason = over ? over_reason : "ContainersNotReady";
    if (all_ready && !gates) {
      condition("Ready", false, "ReadinessGatesNotReady", "the readiness gates are not all \"True\"");
    } else {
      condition("Ready", all_ready, all_ready ? "" : reason, all_ready || over ? "" : unready_text);
    }
    condition("ContainersReady", all_ready, all_ready ? "" : reason, all_ready || over ? "" : unready_text);
    condition("PodScheduled", true);
    if (!over) resize_conditions();
    if (round_.is_pending && !over)
      condition("AllContainersRestarting", true, "RestartAllContainersStarted",
                "container exited with restart policy rule");
    else if (may_restart_all(in_.pod))
      condition("AllContainersRestarting", false, over ? over_reason : "");
    const std::optional<Ended>& ended = in_.memory.ended;
    const bool disrupted = over && ended && ended->disruption && out_.reason == ended->reason;
    if (disrupted) condition("DisruptionTarget", true, "TerminationByKubelet", ended->message);
    for (const auto& c : old().conditions) {
      if (!is_kubelet_condition(c.type) && !(disrupted && c.type == "DisruptionTarget"))
        out_.conditions.push_back(c);
    }
  }

  const StatusInput& in_;
  const Round round_;
  v1::PodStatus out_;
};

// Uses the wording of Kubernetes, which explains the two most common reasons.
std::string waiting_text(const std::string& reason) {
  if (reason == "ErrImagePull") return "image can't be pulled";
  if (reason == "ImagePullBackOff") return "trying and failing to pull image";
  return reason.empty() ? "ContainerCreating" : reason;
}

}  // namespace

std::string why_no_logs(const v1::PodStatus& status, const std::string& container) {
  for (const auto* list :
       {&status.containerStatuses, &status.initContainerStatuses, &status.ephemeralContainerStatuses}) {
    for (const auto& s : *list) {
      if (s.name == container && s.state.waiting) return waiting_text(s.state.waiting->reason);
    }
  }
  return waiting_text("");
}

bool has_ended(const v1::PodStatus& status, const std::string& container) {
  for (const auto* list :
       {&status.containerStatuses, &status.initContainerStatuses, &status.ephemeralContainerStatuses}) {
    for (const auto& s : *list)
      if (s.name == container) return s.state.terminated.has_value();
  }
  return false;
}

// While a container waits for its next attempt, its last run provides both the current and the previous log.
std::map<std::string, LoggedRuns> logged_runs(const ObservedPod& observed, const v1::PodStatus& status) {
  std::map<std::string, LoggedRuns> out;
  for (const auto& c : observed.containers) {
    const auto [runs, fresh] = out.try_emplace(c.name);
    if (!fresh) continue;
    const ObservedContainer *latest = observed.latest(c.name), *older = observed.previous(c.name);
    const bool made_only = latest->state == RunState::kCreated;
    const ObservedContainer* run = made_only ? older : latest;
    const bool waits = made_only || (latest->state == RunState::kExited && !has_ended(status, c.name));
    if (run) runs->second.latest = run->id;
    if (const auto* previous = waits ? run : older) runs->second.previous = previous->id;
  }
  return out;
}

v1::PodStatus compute_status(const StatusInput& input) { return StatusBuilder(input).run(); }

}  // namespace coxswain::kubelet
