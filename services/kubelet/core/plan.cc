#include "services/kubelet/core/plan.h"

#include <algorithm>
#include <set>

#include "services/kubelet/core/eviction.h"
#include "services/kubelet/core/image_volumes.h"
#include "services/kubelet/core/resize.h"
#include "services/kubelet/core/status.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kKillRetryMs = 10'000;
constexpr std::int64_t kEvictionGraceMs = 1'000;
constexpr const char* kSandboxChanged = "Pod sandbox changed, it will be killed and re-created.";

class Planner {
 public:
  Planner(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory, Now now)
      : pod_(pod),
        observed_(observed),
        memory_(memory),
        now_ms_(now.ms),
        unix_ms_(now.unix_ms),
        round_(current_round(pod, observed, memory, now.unix_ms)) {}

  Plan run() {
    if (memory_.removed || pod_.metadata.deletionTimestamp) {
      tear_down(true);
    } else if (pod_.status.phase == "Failed" || pod_.status.phase == "Succeeded" ||
               deadline_exceeded(pod_, memory_, unix_ms_) ||
               containers_finished(pod_, observed_, memory_, round_) || memory_.ended ||
               !refusal(pod_).empty()) {
      tear_down(false);
    } else {
      wake_for_deadline();
      converge();
    }
    return std::move(plan_);
  }

 private:
  void add(Action action) { plan_.actions.push_back(std::move(action)); }
  void wake_at(std::int64_t ms) {
    if (plan_.wake_at_ms == 0 || ms < plan_.wake_at_ms) plan_.wake_at_ms = ms;
  }
  void wake_for_deadline() {
    if (!pod_.spec.activeDeadlineSeconds) return;
    wake_at(now_ms_ + start_time_ms(pod_, memory_) + to_ms(*pod_.spec.activeDeadlineSeconds) - unix_ms_);
  }
  // Returns true if `note` asks to wait, and then schedules the next plan.
  bool held_back(const StartNote& note) {
    if (note.reason.empty() || note.retry_at_ms <= now_ms_) return false;
    wake_at(note.retry_at_ms);
    return true;
  }

  // One step of hook -> SIGTERM -> SIGKILL for a running container.
  void kill(const ObservedContainer& c, std::int64_t grace_ms, const std::string& message,
            bool restart = false, bool ends_pod = false) {
    const auto it = memory_.kills.find(c.id);
    if (it == memory_.kills.end()) {
      add({.kind = ActionKind::kBeginKill,
           .container = c.name,
           .id = c.id,
           .grace_ms = grace_ms,
           .message = message,
           .restart = restart,
           .ends_pod = ends_pod});
      return;
    }
    const KillState& state = it->second;
    const std::int64_t deadline = state.since_ms + std::min(grace_ms, state.grace_ms);
    switch (state.stage) {
      case KillStage::kHook:
        if (state.hook_done || now_ms_ >= deadline) {
          add({.kind = ActionKind::kSendTerm, .container = c.name, .id = c.id});
        } else {
          wake_at(deadline);
        }
        break;
      case KillStage::kTermSent: {
        // Even if a hook has used up the grace period, the container gets a moment after SIGTERM, unless the
        // grace period is 0.
        const std::int64_t due =
            grace_ms == 0 ? deadline : std::max(deadline, state.signalled_ms + kMinimumGraceMs);
        if (now_ms_ >= due) {
          add({.kind = ActionKind::kSendKill, .container = c.name, .id = c.id});
        } else {
          wake_at(due);
        }
        break;
      }
      case KillStage::kKillSent:
        if (now_ms_ - state.signalled_ms >= kKillRetryMs) {
          add({.kind = ActionKind::kSendKill, .container = c.name, .id = c.id});
        } else {
          wake_at(state.signalled_ms + kKillRetryMs);
        }
        break;
    }
  }

  std::int64_t grace_ms() const {
    if (memory_.removed) return 0;
    const auto& deletion = pod_.metadata.deletionGracePeriodSeconds;
    // The short grace period of an eviction also applies to a terminating pod. Otherwise its owner could
    // choose how long it exceeds its limits.
    if (memory_.ended && deletion != 0) return kEvictionGraceMs;
    return deletion_grace_ms(pod_);
  }

  // Whether a container restarts after the kubelet has stopped it, regardless of its exit code.
  bool may_restart(const v1::Container* c) const {
    return c != nullptr && c->restartPolicy.value_or(pod_.spec.restartPolicy) != "Never";
  }

  bool sidecar_name(const std::string& name) const {
    bool init = false;
    const auto* c = find_container(pod_, name, &init);
    return c && init && is_sidecar(*c);
  }

  // All containers of the pod share its grace period: `c` gets the time that remains when it is stopped.
  void end_with_pod(const ObservedContainer& c) {
    std::int64_t grace = grace_ms();
    if (grace > 0 && memory_.ending_since_ms) {
      const auto begun = memory_.kills.find(c.id);
      const std::int64_t turn_ms = begun == memory_.kills.end() ? now_ms_ : begun->second.since_ms;
      grace = std::max(kMinimumGraceMs, grace - (turn_ms - *memory_.ending_since_ms));
    }
    kill(c, grace, "Stopping container", false, true);
  }

  // Stops the application containers together, then the sidecars in reverse order. When the grace period
  // expires, all remaining containers are stopped together.
  bool stop_containers() {
    bool waiting = false;
    for (const auto& c : observed_.containers) {
      if (c.state != RunState::kRunning || sidecar_name(c.name)) continue;
      end_with_pod(c);
      waiting = true;
    }
    const bool in_turn = !memory_.ending_since_ms || now_ms_ < *memory_.ending_since_ms + grace_ms();
    for (auto it = pod_.spec.initContainers.rbegin(); it != pod_.spec.initContainers.rend(); ++it) {
      const auto* c = observed_.latest(it->name);
      if (!c || c->state != RunState::kRunning) continue;
      // All preStop hooks begin at once, because the application may wait for one. Only SIGTERM is sent to
      // one sidecar at a time.
      const bool begins_hook =
          it->lifecycle && it->lifecycle->preStop && grace_ms() > 0 && !memory_.kills.contains(c->id);
      if (!waiting || !in_turn || begins_hook) end_with_pod(*c);
      waiting = true;
    }
    return !waiting;
  }

  // `forget`: the pod is being deleted, so everything is removed. Otherwise the dead containers are kept,
  // because users still read their logs and exit codes.
  void tear_down(bool forget) {
    if (!stop_containers()) return;
    if (!forget) {
      for (const auto& s : observed_.sandboxes) {
        if (s.state == RunState::kRunning) add({.kind = ActionKind::kStopSandbox, .id = s.id});
      }
      if (plan_.actions.empty() && !memory_.empty_dirs_removed) add({.kind = ActionKind::kRemoveEmptyDirs});
      if (plan_.actions.empty()) remove_remains();
      return;
    }
    if (memory_.object_deleted) return;
    remove_containers();
    add({.kind = ActionKind::kTearDownVolumes});
    add({.kind = ActionKind::kDeleteObject});
  }

  // Removes the containers of a finished pod. This usually waits until the API has the final status, which is
  // the only record afterwards. An eviction cannot wait: the store may refuse the status until the disk has
  // free space again.
  void remove_remains() {
    const bool recorded = is_over(pod_.status);
    const bool all = memory_.files_go || (recorded && pod_.status.reason == kEvicted);
    if (all || (recorded && memory_.remains_go)) remove_containers();
    if (all && plan_.actions.empty() && !memory_.folder_removed) add({.kind = ActionKind::kTearDownVolumes});
  }

  void remove_containers() {
    for (const auto& c : observed_.containers) {
      add({.kind = ActionKind::kRemoveContainer, .container = c.name, .id = c.id});
    }
    for (const auto& s : observed_.sandboxes) add({.kind = ActionKind::kRemoveContainer, .id = s.id});
  }

  void converge() {
    if (!memory_.volumes_ready) {
      if (!held_back(memory_.volumes)) add({.kind = ActionKind::kPrepareVolumes});
      return;
    }
    const ObservedContainer* sandbox = observed_.sandbox();
    if (!sandbox || sandbox->state != RunState::kRunning) {
      replace_sandbox(sandbox);
      return;
    }
    remove_leftovers(*sandbox);
    start_ephemeral_containers(*sandbox);
    if (!end_earlier_rounds() || !start_init_containers(*sandbox)) return;
    for (const auto& c : pod_.spec.containers) drive(c, false, *sandbox);
  }

  // Returns true when the current round may start containers. As in Kubernetes, the containers get no grace
  // period and no preStop hook, and ephemeral containers keep running.
  bool end_earlier_rounds() {
    bool running = false;
    for (const auto& c : observed_.containers) {
      if (c.round >= round_.number || c.state != RunState::kRunning || !find_container(pod_, c.name))
        continue;
      kill(c, 0, "Stopping container " + c.name + ", because all containers of the pod restart", true);
      running = true;
    }
    if (round_.wait_ms > 0) wake_at(now_ms_ + round_.wait_ms);
    return !running && round_.wait_ms == 0;
  }

  bool is_current(const ObservedContainer& c, const ObservedContainer& sandbox) const {
    return c.sandbox_id == sandbox.id && c.round >= round_.number;
  }

  // The containers of a dead sandbox have lost their network: they are removed, and all of them start again.
  void replace_sandbox(const ObservedContainer* dead) {
    bool running = false;
    for (const auto& c : observed_.containers) {
      if (c.state != RunState::kRunning) continue;
      kill(c, kMinimumGraceMs, kSandboxChanged, may_restart(find_container(pod_, c.name)));
      running = true;
    }
    if (running || held_back(memory_.sandbox)) return;
    for (const auto& s : observed_.sandboxes) add({.kind = ActionKind::kRemoveContainer, .id = s.id});
    add({.kind = ActionKind::kCreateSandbox,
         .attempt = dead ? dead->attempt + 1 : 0,
         .message = dead ? kSandboxChanged : ""});
  }

  // Keeps the last two attempts of each container (logs -p).
  void remove_leftovers(const ObservedContainer& sandbox) {
    for (const auto& s : observed_.sandboxes) {
      if (s.id != sandbox.id) add({.kind = ActionKind::kRemoveContainer, .id = s.id});
    }
    for (const auto& c : observed_.containers) {
      if (c.state == RunState::kRunning) continue;
      const auto* latest = observed_.latest(c.name);
      const auto* previous = observed_.previous(c.name);
      const bool keep = c.id == latest->id || (previous && c.id == previous->id);
      // A container that was created but never started (the kubelet died in between) is started by drive().
      if (!keep) add({.kind = ActionKind::kRemoveContainer, .container = c.name, .id = c.id});
    }
  }

  // Ephemeral containers also start while init containers run, so that users can debug those. Each runs once.
  void start_ephemeral_containers(const ObservedContainer& sandbox) {
    std::size_t left = most_ephemeral(pod_);
    for (const auto& c : pod_.spec.ephemeralContainers) {
      if (left-- == 0) return;
      const ObservedContainer* made = observed_.latest(c.name);
      const v1::ContainerStatus* before = reported(pod_, c.name);
      if (made && made->state == RunState::kCreated) {  // an earlier kubelet died before starting it
        const bool here = made->sandbox_id == sandbox.id;
        if (!held_back(note_of(c.name)))
          add({.kind = here ? ActionKind::kStartContainer : ActionKind::kRemoveContainer,
               .container = c.name,
               .id = made->id});
      } else if (!made && (!before || before->containerID.empty()) && has_images(c.name)) {
        add({.kind = ActionKind::kStartContainer, .container = c.name});
      }
    }
  }

  bool start_init_containers(const ObservedContainer& sandbox) {
    const bool done = initialized(pod_, observed_, memory_, round_.number);
    for (const auto& c : pod_.spec.initContainers) {
      const auto* latest = observed_.latest(c.name);
      const bool here = latest && is_current(*latest, sandbox);
      if (is_sidecar(c)) {
        drive(c, true, sandbox);
        if (!done && !(here && is_started(c, latest, memory_))) return false;
        continue;
      }
      if (done || (here && latest->state == RunState::kExited && latest->exit_code == 0)) continue;
      drive(c, true, sandbox);
      return false;
    }
    return true;
  }

  // Adds the next action for a container that should run.
  void drive(const v1::Container& c, bool init, const ObservedContainer& sandbox) {
    const ObservedContainer* latest = observed_.latest(c.name);
    if (!latest) {
      if (init || !ended_before_loss(pod_, c, round_)) start(c, nullptr);
      return;
    }
    const bool here = is_current(*latest, sandbox);
    switch (latest->state) {
      case RunState::kRunning:
        return watch_running(c, *latest, here, init && !is_sidecar(c));
      case RunState::kCreated:
        // An earlier kubelet created the container, but exited before starting it. The runtime finds it by
        // name.
        if (!held_back(note_of(c.name))) start_again(c, *latest, here);
        return;
      case RunState::kExited:
        break;
    }
    if (latest->round < round_.number) return start(c, latest);  // the round has waited for its back-off
    const bool rerun_init = init && !here;                       // a new sandbox runs init containers again
    if (!rerun_init && !starts_again(pod_, c, init, *latest, memory_)) return;
    if (const std::int64_t left = backoff_left_ms(c, *latest, unix_ms_); left > 0) {
      wake_at(now_ms_ + left);
      return;
    }
    start(c, latest);
  }

  // `runs_once` marks an init container, which is not restarted when its definition changes.
  void watch_running(const v1::Container& c, const ObservedContainer& running, bool here, bool runs_once) {
    const auto verdict = memory_.probes.find(running.id);
    const bool again = may_restart(&c);
    if (!here) {
      kill(running, kMinimumGraceMs, kSandboxChanged, again);
    } else if (running.spec_hash != container_hash(c) && !runs_once) {
      kill(running, grace_ms(), "Container " + c.name + " definition changed, will be restarted", true);
    } else if (verdict != memory_.probes.end() && verdict->second.must_restart) {
      const ProbeVerdict& why = verdict->second;
      kill(running, why.grace_s ? to_ms(*why.grace_s) : grace_ms(),
           why.message + (again ? ", will be restarted" : ""), again);
    } else if (post_start_of(running) == PostStart::kFailed) {
      kill(running, grace_ms(), "FailedPostStartHook");
    } else if (memory_.kills.count(running.id)) {
      kill(running, grace_ms(), "");  // the container is being stopped already: continue
    } else if (const auto old = memory_.old_sizes.find(running.id); old != memory_.old_sizes.end()) {
      if (resize_restarts(c, old->second.has) && !runs_once)
        kill(running, grace_ms(), "Container " + c.name + " resize requires restart", true);
      else if (!held_back(old->second.failure))
        add({.kind = ActionKind::kResizeContainer, .container = c.name, .id = running.id});
    }
    if (post_start_of(running) == PostStart::kRunning) starts_wait_ = true;
  }

  std::optional<PostStart> post_start_of(const ObservedContainer& c) const {
    const auto it = memory_.post_start.find(c.id);
    return it == memory_.post_start.end() ? std::nullopt : std::optional(it->second);
  }

  // Containers start in order, and each waits for the postStart hooks of the earlier containers. Users rely
  // on this: the hook of a proxy returns when the proxy is ready.
  void add_start(const v1::Container& c, Action action) {
    if (starts_wait_) return;
    action.round = round_.number;
    add(std::move(action));
    starts_wait_ = c.lifecycle && c.lifecycle->postStart;
  }

  StartNote note_of(const std::string& name) const {
    const auto it = memory_.notes.find(name);
    return it == memory_.notes.end() ? StartNote{} : it->second;
  }

  void start_again(const v1::Container& c, const ObservedContainer& made, bool here) {
    if (here && made.spec_hash == container_hash(c)) {
      add_start(c, {.kind = ActionKind::kStartContainer,
                    .container = c.name,
                    .id = made.id,
                    .attempt = made.attempt,
                    .backoff_ms = made.backoff_ms});
      return;
    }
    add({.kind = ActionKind::kRemoveContainer, .container = c.name, .id = made.id});
  }

  // Returns false if an image of the container or of its volumes is not present yet.
  bool has_images(const std::string& container) {
    bool all = has_image(container);
    for (const v1::Volume* volume : image_volumes(pod_, container))
      all = has_image(image_note_name(*volume)) && all;
    return all;
  }

  bool has_image(const std::string& note_name) {
    const StartNote note = note_of(note_name);
    if (held_back(note) || note.image == ImageStep::kPulling) return false;
    if (note.image == ImageStep::kUnknown && ensured_.insert(note_name).second)
      add({.kind = ActionKind::kEnsureImage, .container = note_name});
    return note.image == ImageStep::kPresent;
  }

  std::int64_t backoff_after(const v1::Container& c, const ObservedContainer* dead) const {
    if (!dead || dead->spec_hash != container_hash(c)) return 0;
    // The back-off is kept, not reset: otherwise two containers that fail in turn would never wait.
    if (dead->round < round_.number && !ended_its_round(pod_, observed_, *dead))
      return owed_backoff_ms(*dead);
    return next_backoff_ms(dead);
  }

  void start(const v1::Container& c, const ObservedContainer* dead) {
    if (!has_images(c.name)) return;
    add_start(c, {.kind = ActionKind::kStartContainer,
                  .container = c.name,
                  .attempt = next_attempt(pod_, c.name, dead),
                  .backoff_ms = backoff_after(c, dead)});
  }

  const v1::Pod& pod_;
  const ObservedPod& observed_;
  const PodMemory& memory_;
  const std::int64_t now_ms_, unix_ms_;
  const Round round_;
  bool starts_wait_ = false;       // a postStart hook runs, or will when this plan is carried out
  std::set<std::string> ensured_;  // several containers may wait for the image of one volume
  Plan plan_;
};

}  // namespace

Plan make_plan(const v1::Pod& pod, const ObservedPod& observed, const PodMemory& memory, Now now) {
  return Planner(pod, observed, memory, now).run();
}

}  // namespace coxswain::kubelet
