// For tests: runs the plans of one pod without a runtime.
#pragma once

#include <catch2/catch.hpp>

#include "libs/common/json/json.h"
#include "services/kubelet/core/plan.h"
#include "services/kubelet/core/status.h"

namespace coxswain::kubelet::plan_testing {

inline constexpr std::int64_t kNow = 1'700'000'000'000;

inline v1::Pod pod_from(const std::string& spec) {
  auto parsed = json::parse(R"({"metadata":{"name":"p","namespace":"d","uid":"u"},"spec":)" + spec + "}");
  REQUIRE(parsed.ok());
  v1::Pod pod;
  from_json(*parsed, pod);
  if (pod.spec.restartPolicy.empty()) pod.spec.restartPolicy = "Always";
  return pod;
}

// Simulates both the runtime and the pod worker. It executes plans, and the test decides when containers
// exit.
struct World {
  v1::Pod pod;
  ObservedPod observed;
  PodMemory memory;
  std::int64_t now = kNow;
  std::int64_t clock_error_ms = 0;  // the offset of the wall clock
  int serial = 0;
  int started = 0;
  bool deleted = false;
  std::vector<std::string> order;

  explicit World(v1::Pod p) : pod(std::move(p)) { memory.first_seen_ms = now; }

  void restart_kubelet() {  // only the state in the runtime and the API survives
    memory = {};
    memory.first_seen_ms = now;
  }
  Plan plan() const { return make_plan(pod, observed, memory, {now, now + clock_error_ms}); }
  ObservedContainer* by_id(const std::string& id) {
    for (auto* list : {&observed.containers, &observed.sandboxes}) {
      for (auto& c : *list) {
        if (c.id == id) return &c;
      }
    }
    return nullptr;
  }
  void exit(const std::string& name, int code) {
    auto* c = by_id(observed.latest(name)->id);
    c->state = RunState::kExited;
    c->exit_code = code;
    c->finished_ms = now + clock_error_ms;
  }
  void start(const Action& a) {
    if (auto* made = by_id(a.id)) {
      made->state = RunState::kRunning;
      made->started_ms = now;
      return;
    }
    for (const auto& c : observed.containers)
      REQUIRE_FALSE((c.name == a.container && c.attempt == a.attempt));
    for (const auto& c : observed.containers)
      REQUIRE_FALSE((c.name == a.container && c.state == RunState::kRunning));
    ObservedContainer c;
    c.id = "c" + std::to_string(serial++);
    c.name = a.container;
    c.attempt = a.attempt;
    c.backoff_ms = a.backoff_ms;
    c.round = a.round;
    c.sandbox_id = observed.sandbox()->id;
    const auto* spec = find_container(pod, a.container);
    if (spec) c.spec_hash = container_hash(*spec);
    c.state = RunState::kRunning;
    c.created_ms = c.started_ms = now;
    if (spec && spec->lifecycle && spec->lifecycle->postStart) memory.post_start[c.id] = PostStart::kRunning;
    observed.containers.push_back(c);
    memory.notes.erase(a.container);
    order.push_back(a.container);
    ++started;
  }
  void act(const Action& a) {
    switch (a.kind) {
      case ActionKind::kPrepareVolumes:
        memory.volumes_ready = true;
        break;
      case ActionKind::kCreateSandbox: {
        ObservedContainer s;
        s.id = "s" + std::to_string(serial++);
        s.sandbox = true;
        s.attempt = a.attempt;
        s.state = RunState::kRunning;
        s.ip = "10.0.0.1";
        observed.sandboxes.push_back(s);
        break;
      }
      case ActionKind::kEnsureImage:
        memory.notes[a.container].image = ImageStep::kPresent;
        break;
      case ActionKind::kStartContainer:
        start(a);
        break;
      case ActionKind::kResizeContainer:
        memory.old_sizes.erase(a.id);
        break;
      case ActionKind::kBeginKill:
        memory.kills[a.id] = {KillStage::kTermSent, now, a.grace_ms, 0, true};
        if (a.restart) memory.to_restart.insert(a.id);
        if (a.ends_pod && !memory.ending_since_ms) memory.ending_since_ms = now;
        break;
      case ActionKind::kSendTerm:
        memory.kills[a.id].stage = KillStage::kTermSent;
        break;
      case ActionKind::kSendKill: {
        auto* c = by_id(a.id);
        c->state = RunState::kExited;
        c->exit_code = 137;
        c->finished_ms = now;
        break;
      }
      case ActionKind::kStopSandbox:
        by_id(a.id)->state = RunState::kExited;
        break;
      case ActionKind::kRemoveContainer: {
        const auto same = [&](const auto& c) { return c.id == a.id; };
        std::erase_if(observed.containers, same);
        std::erase_if(observed.sandboxes, same);
        break;
      }
      case ActionKind::kRemoveEmptyDirs:
        memory.empty_dirs_removed = true;
        break;
      case ActionKind::kTearDownVolumes:
        memory.volumes_ready = false;
        memory.folder_removed = true;
        break;
      case ActionKind::kDeleteObject:
        memory.object_deleted = deleted = true;
        break;
    }
  }
  // Runs plans until no action is left. After `crash_after` actions, the kubelet restarts.
  void settle(int crash_after = -1) {
    for (int turn = 0; turn < 100; ++turn) {
      const Plan p = plan();
      if (p.actions.empty()) return;
      for (const auto& a : p.actions) {
        if (crash_after-- == 0) {
          restart_kubelet();
          break;
        }
        act(a);
      }
    }
    FAIL("the plan does not converge");
  }
  v1::PodStatus status() const {
    return compute_status({pod, observed, memory, "192.0.2.1", now + clock_error_ms});
  }
};

inline constexpr const char* kTwo = R"({"containers":[{"name":"a","image":"i"},{"name":"b","image":"i"}]})";

}  // namespace coxswain::kubelet::plan_testing
