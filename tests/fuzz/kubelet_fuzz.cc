// Gives the kubelet's decisions a hostile Pod: plans, statuses, environments, container specs, volumes and
// probes. None of them may crash, and the size of their results must stay in proportion to the size of the
// Pod.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "libs/common/base/check.h"
#include "libs/common/json/json.h"
#include "services/kubelet/core/container_spec.h"
#include "services/kubelet/core/etc_files.h"
#include "services/kubelet/core/http_probe.h"
#include "services/kubelet/core/plan.h"
#include "services/kubelet/core/pod_references.h"
#include "services/kubelet/core/status.h"
#include "services/kubelet/volumes/volume_files.h"
#include "tests/fuzz/grow.h"

namespace {

using namespace coxswain;           // NOLINT
using namespace coxswain::kubelet;  // NOLINT

constexpr int kTurns = 12;

ObjectSource objects() {
  static const auto map = std::make_shared<const v1::ConfigMap>([] {
    v1::ConfigMap out;
    out.data = {{"a", "$(a)$(b)"}, {"big", std::string(200'000, 'x')}};
    return out;
  }());
  static const auto secret = std::make_shared<const v1::Secret>([] {
    v1::Secret out;
    out.data = {{"a", "b"}};
    return out;
  }());
  ObjectSource out;
  out.config_map = [](const std::string&, const std::string& name) { return name == "none" ? nullptr : map; };
  out.secret = [](const std::string&, const std::string& name) { return name == "none" ? nullptr : secret; };
  out.env_file = [](const v1::FileKeySelector& file) {
    return file.path;
  };  // lets the fuzzer choose the contents
  return out;
}

// Carries out plans like a container runtime that never fails. Some containers exit.
struct Node {
  const v1::Pod& pod;
  ObservedPod observed;
  PodMemory memory;
  std::int64_t now = 1'700'000'000'000;
  int serial = 0;

  void remove(const std::string& id) {
    const auto same = [&](const ObservedContainer& c) { return c.id == id; };
    std::erase_if(observed.containers, same);
    std::erase_if(observed.sandboxes, same);
  }
  void end(const std::string& id, int code) {
    for (auto* list : {&observed.containers, &observed.sandboxes}) {
      for (auto& c : *list) {
        if (c.id != id) continue;
        c.state = RunState::kExited;
        c.exit_code = code;
        c.finished_ms = now;
      }
    }
  }
  void start(const Action& a) {
    ObservedContainer c;
    c.id = a.id.empty() ? "c" + std::to_string(serial++) : a.id;
    remove(c.id);
    c.name = a.container;
    c.sandbox = a.kind == ActionKind::kCreateSandbox;
    c.attempt = a.attempt;
    c.backoff_ms = a.backoff_ms;
    c.state = RunState::kRunning;
    c.created_ms = c.started_ms = now;
    if (c.sandbox) return observed.sandboxes.push_back(c);
    c.sandbox_id = observed.sandbox()->id;
    const v1::Container* spec = find_container(pod, a.container);
    c.spec_hash = container_hash(*spec);
    if (spec->lifecycle && spec->lifecycle->postStart && serial % 2 == 0)
      memory.post_start[c.id] = PostStart::kFailed;
    memory.notes.erase(a.container);
    observed.containers.push_back(c);
    if (serial % 3 == 0) end(c.id, serial % 2);
  }
  void act(const Action& a) {
    switch (a.kind) {
      case ActionKind::kPrepareVolumes:
        memory.volumes_ready = true;
        break;
      case ActionKind::kCreateSandbox:
      case ActionKind::kStartContainer:
        start(a);
        break;
      case ActionKind::kEnsureImage:
        memory.notes[a.container].image = ImageStep::kPresent;
        break;
      case ActionKind::kBeginKill:
        memory.kills[a.id] = {KillStage::kTermSent, now, a.grace_ms, now, true};
        if (a.restart) memory.to_restart.insert(a.id);
        if (a.ends_pod && !memory.ending_since_ms) memory.ending_since_ms = now;
        break;
      case ActionKind::kResizeContainer:  // the fuzzer never resizes its pod
        break;
      case ActionKind::kSendTerm:
        memory.kills[a.id].stage = KillStage::kTermSent;
        break;
      case ActionKind::kSendKill:
      case ActionKind::kStopSandbox:
        end(a.id, 137);
        break;
      case ActionKind::kRemoveContainer:
        remove(a.id);
        break;
      case ActionKind::kRemoveEmptyDirs:
        memory.empty_dirs_removed = true;
        break;
      case ActionKind::kTearDownVolumes:
      case ActionKind::kDeleteObject:
        memory.object_deleted = true;
        break;
    }
  }
};

void run_pod(const v1::Pod& pod, std::size_t size) {
  Node node{pod, {}, {}};
  const std::size_t containers = pod.spec.containers.size() + pod.spec.initContainers.size();
  for (int turn = 0; turn < kTurns; ++turn) {
    const Plan plan = make_plan(pod, node.observed, node.memory, Now(node.now, node.now));
    COX_CHECK(plan.actions.size() <= 2 * containers + node.observed.containers.size() + 8);
    COX_CHECK(plan.wake_at_ms >= 0);
    const std::string status =
        json::write(to_json(compute_status({pod, node.observed, node.memory, "192.0.2.1", node.now})));
    COX_CHECK(status.size() <= 20 * size + 1000 * containers + 10'000);
    for (const Action& action : plan.actions) node.act(action);
    node.now += 3'000 << turn;
  }
}

bool is_plain(std::string_view text) {
  return std::all_of(text.begin(), text.end(),
                     [](unsigned char c) { return c == '\t' || (c >= 0x20 && c != 0x7f); });
}

void check_probe(const v1::HTTPGetAction& get, const v1::Container& container) {
  const auto probe = http_probe(get, container, "10.0.0.1");
  if (!probe.ok()) return;
  COX_CHECK(is_plain(probe->server()) && is_plain(probe->target) && probe->target[0] == '/');
  COX_CHECK(!probe->target.contains(' ') && probe->server().find_first_of(" @?#") == std::string::npos);
  for (const auto& [name, value] : probe->headers) COX_CHECK(is_plain(name) && is_plain(value));
  if (const auto next = redirected(*probe, get.path))
    COX_CHECK(next->host == probe->host && is_plain(next->target));
}

void check_container(const v1::Pod& pod, const v1::Container& container, const PodFacts& facts) {
  if (const auto environment = make_environment(pod, container, facts, objects()); environment.ok()) {
    COX_CHECK(environment->bytes() <= kMostProgramBytes);
    ContainerRequest request{pod, container};
    request.environment = *environment;
    request.node = facts.node;
    if (const auto spec = container_spec(request); spec.ok()) {
      std::size_t bytes = 0;
      for (const auto* list : {&spec->command, &spec->args, &spec->env})
        for (const auto& word : *list) bytes += word.size() + 1;
      COX_CHECK(bytes <= kMostProgramBytes);
      COX_CHECK(spec->cpu_shares >= 2 && spec->oom_score_adj >= -1000 && spec->oom_score_adj <= 1000);
    }
  }
  for (const auto* probe : {&container.livenessProbe, &container.readinessProbe, &container.startupProbe})
    if (*probe && (*probe)->httpGet) check_probe(*(*probe)->httpGet, container);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text = grow({reinterpret_cast<const char*>(data), size});
  const auto value = json::parse(text);
  if (!value.ok() || !value->is_object()) return 0;
  v1::Pod pod;
  from_json(*value, pod);
  run_pod(pod, text.size());
  if (!refusal(pod).empty()) return 0;
  PodFacts facts;
  facts.pod_ip = "10.0.0.1";
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& container : *list) check_container(pod, container, facts);
  std::size_t left = kMostFileBytes;
  for (const auto& volume : pod.spec.volumes) (void)volume_files(pod, volume, facts, objects(), left);
  (void)references_of(pod);
  (void)sandbox_spec(pod, 0, facts.node);
  (void)hosts_file(pod, facts.pod_ip, "cluster.local", "");
  (void)resolv_conf(pod, {{"10.96.0.10"}, "cluster.local", "nameserver 9.9.9.9\noptions ndots:1\n"});
  return 0;
}
