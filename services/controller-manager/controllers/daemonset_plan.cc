#include "services/controller-manager/controllers/daemonset_plan.h"

#include <algorithm>
#include <map>

#include "libs/api/rules/int_or_percent.h"
#include "libs/api/rules/node_affinity.h"
#include "libs/api/rules/taints.h"

namespace coxswain::controllers {
namespace {

constexpr std::size_t kBurst = 500;  // the maximum number of pods that one plan creates or removes

// Pods with a node come first, and then the oldest ones.
bool comes_first(const PodPointer& a, const PodPointer& b) {
  if (a->node.empty() != b->node.empty()) return b->node.empty();
  if (a->metadata.created_ms != b->metadata.created_ms)
    return a->metadata.created_ms < b->metadata.created_ms;
  return a->metadata.name < b->metadata.name;
}

class Round {
 public:
  Round(const DaemonSet& set, const std::vector<DaemonNode>& nodes, const std::vector<PodPointer>& pods,
        const DaemonRevision& revision, const FailedPlaces& failed, std::int64_t now_unix_ms);
  DaemonSetPlan run();

 private:
  struct NodePods {
    DaemonNode node;
    bool exists = true;
    std::vector<PodPointer> pods;
  };
  // The old and the new pod of a node, not counting terminating pods. It requires at most one pod of each
  // revision.
  struct Pair {
    PodPointer old_pod;
    PodPointer new_pod;
    bool valid = true;
  };

  std::int64_t scaled(const std::optional<api::IntOrString>& value) const;
  bool available(const PodView& pod);
  void look_again(std::int64_t wait_ms);
  bool waits_after_failures(const std::string& node);
  void create_on(const std::string& node);
  Pair pair_of(const NodePods& on_node) const;

  void manage(const NodePods& on_node);
  std::vector<PodPointer> running(const NodePods& on_node);
  void keep_pair(std::vector<PodPointer> pods);
  void replace(std::int64_t max_unavailable);
  void surge(std::int64_t max_surge);
  void roll();
  void count(const NodePods& on_node);

  const DaemonSet& set_;
  const DaemonRevision& revision_;
  const FailedPlaces& failed_;
  const std::int64_t now_;
  std::vector<NodePods> nodes_;
  std::int64_t wanted_ = 0;  // nodes that should have a pod
  bool surges_ = false;
  DaemonSetPlan plan_;
};

Round::Round(const DaemonSet& set, const std::vector<DaemonNode>& nodes, const std::vector<PodPointer>& pods,
             const DaemonRevision& revision, const FailedPlaces& failed, std::int64_t now_unix_ms)
    : set_(set), revision_(revision), failed_(failed), now_(now_unix_ms) {
  std::map<std::string, std::vector<PodPointer>> by_node;
  for (const auto& pod : pods) {
    const std::string& node = target_node(*pod);
    // Nothing is left to do for a finished pod that is being deleted.
    if (!node.empty() && !(pod->finished() && pod->metadata.deleting)) by_node[node].push_back(pod);
  }
  for (const DaemonNode& node : nodes) {
    NodePods on_node{node, true, {}};
    if (const auto at = by_node.find(node.name); at != by_node.end()) {
      on_node.pods = std::move(at->second);
      by_node.erase(at);
    }
    wanted_ += node.fits;
    if (node.fits || !on_node.pods.empty()) nodes_.push_back(std::move(on_node));
  }
  for (auto& [name, rest] : by_node) nodes_.push_back({{name, false, false}, false, std::move(rest)});
  for (NodePods& on_node : nodes_) std::sort(on_node.pods.begin(), on_node.pods.end(), comes_first);
  const auto& rolling = set.spec.updateStrategy.rollingUpdate;
  surges_ = set.spec.updateStrategy.type == "RollingUpdate" && rolling && scaled(rolling->maxSurge) > 0;
}

std::int64_t Round::scaled(const std::optional<api::IntOrString>& value) const {
  if (!value) return 0;
  return std::max<std::int64_t>(0, api::scaled_value(*value, wanted_, true).value_or(0));
}

void Round::look_again(std::int64_t wait_ms) {
  if (plan_.recheck_ms < 0 || wait_ms < plan_.recheck_ms)
    plan_.recheck_ms = std::max<std::int64_t>(wait_ms, 1);
}

bool Round::waits_after_failures(const std::string& node) {
  const auto rounds = failed_.find(node);
  const std::int64_t wait_ms = rounds == failed_.end() ? 0 : no_pods_before(rounds->second) - now_;
  if (wait_ms > 0) look_again(wait_ms);
  return wait_ms > 0;
}

void Round::create_on(const std::string& node) {
  if (!waits_after_failures(node)) plan_.create.push_back(node);
}

bool Round::available(const PodView& pod) {
  if (!pod.ready) return false;
  if (pod.available(set_.spec.minReadySeconds, now_)) return true;
  look_again(pod.ready_since_ms + set_.spec.minReadySeconds * 1000LL - now_);
  return false;
}

Round::Pair Round::pair_of(const NodePods& on_node) const {
  Pair pair;
  for (const auto& pod : on_node.pods) {
    if (pod->metadata.deleting) continue;
    PodPointer& one = revision_.has(*pod) ? pair.new_pod : pair.old_pod;
    if (one) return {nullptr, nullptr, false};
    one = pod;
  }
  return pair;
}

// Returns the node's unfinished pods. Removes finished pods, but a failed pod only when it may be replaced.
std::vector<PodPointer> Round::running(const NodePods& on_node) {
  std::vector<PodPointer> out;
  for (const auto& pod : on_node.pods) {
    if (pod->metadata.deleting) continue;
    if (!pod->finished()) {
      out.push_back(pod);
      continue;
    }
    if (pod->phase == "Failed" && waits_after_failures(on_node.node.name)) continue;
    plan_.remove.push_back(pod);
    plan_.finished.push_back(pod);
  }
  return out;
}

// During a rollout with maxSurge, a node may have a pod of each revision: until the new one is available, or
// the old one is not ready.
void Round::keep_pair(std::vector<PodPointer> pods) {
  PodPointer old_pod, new_pod;
  for (const auto& pod : pods) {
    PodPointer& one = revision_.has(*pod) ? new_pod : old_pod;
    if (one) {
      plan_.remove.push_back(pod);
    } else {
      one = pod;
    }
  }
  if (old_pod && new_pod && (!old_pod->ready || available(*new_pod))) plan_.remove.push_back(old_pod);
}

void Round::manage(const NodePods& on_node) {
  if (!on_node.exists) {
    // The pod garbage collector removes the pods that are bound to the missing node.
    for (const auto& pod : on_node.pods)
      if (pod->node.empty() && !pod->metadata.deleting) plan_.remove.push_back(pod);
  } else if (on_node.node.fits && on_node.pods.empty()) {
    create_on(on_node.node.name);
  } else if (on_node.node.keeps) {
    std::vector<PodPointer> pods = running(on_node);
    if (surges_ && pods.empty() && on_node.node.fits) {
      const bool waits = std::any_of(on_node.pods.begin(), on_node.pods.end(), [&](const PodPointer& pod) {
        return !pod->metadata.deleting;  // a failed pod must be deleted first
      });
      if (!waits) create_on(on_node.node.name);
    } else if (surges_ && pods.size() > 1) {
      keep_pair(std::move(pods));
    } else {
      for (std::size_t i = 1; i < pods.size(); ++i) plan_.remove.push_back(pods[i]);
    }
  } else {
    for (const auto& pod : on_node.pods)
      if (!pod->metadata.deleting) plan_.remove.push_back(pod);
  }
}

// Removes old pods; manage() creates the new ones when they are gone. Old pods that are not available are
// replaced at once.
void Round::replace(std::int64_t max_unavailable) {
  std::int64_t unavailable = 0;
  std::vector<PodPointer> candidates;
  for (const NodePods& on_node : nodes_) {
    const Pair pair = pair_of(on_node);
    if (!pair.valid || (pair.old_pod == nullptr) == (pair.new_pod == nullptr)) {
      ++unavailable;  // manage() handles this node
    } else if (pair.new_pod) {
      unavailable += !available(*pair.new_pod);
    } else if (!available(*pair.old_pod)) {
      plan_.remove.push_back(pair.old_pod);
      ++unavailable;
    } else {
      candidates.push_back(pair.old_pod);
    }
  }
  for (const auto& pod : candidates) {
    if (unavailable++ >= max_unavailable) break;
    plan_.remove.push_back(pod);
  }
}

// Creates new pods beside the old ones, which manage() removes when the new ones are available.
void Round::surge(std::int64_t max_surge) {
  std::int64_t surging = 0;
  std::int64_t available_nodes = 0;
  std::vector<std::string> candidates;
  std::vector<PodPointer> leaving;  // available pods on nodes that no longer fit
  for (const NodePods& on_node : nodes_) {
    const Pair pair = pair_of(on_node);
    if (!pair.valid) {
      ++surging;
      continue;
    }
    const PodPointer& first = pair.old_pod ? pair.old_pod : pair.new_pod;
    const bool is_available = first && available(*first);
    available_nodes += is_available;
    if (!pair.old_pod) continue;
    if (pair.new_pod) {
      if (available(*pair.new_pod)) {
        plan_.remove.push_back(pair.old_pod);
      } else {
        ++surging;
      }
    } else if (!on_node.node.fits) {
      (is_available ? leaving : plan_.remove).push_back(pair.old_pod);
    } else if (is_available) {
      candidates.push_back(on_node.node.name);
    } else {
      create_on(on_node.node.name);
    }
  }
  for (std::size_t i = 0; i < leaving.size() && available_nodes > wanted_; ++i, --available_nodes)
    plan_.remove.push_back(leaving[i]);
  for (std::size_t i = 0; i < candidates.size() && surging < max_surge; ++i, ++surging)
    create_on(candidates[i]);
}

void Round::roll() {
  if (set_.spec.updateStrategy.type != "RollingUpdate") return;
  const auto& rolling = set_.spec.updateStrategy.rollingUpdate;
  const std::int64_t max_surge = rolling ? scaled(rolling->maxSurge) : 0;
  if (max_surge > 0) return surge(max_surge);
  const std::int64_t max_unavailable = rolling ? scaled(rolling->maxUnavailable) : 0;
  replace(std::max<std::int64_t>(1, max_unavailable));
}

void Round::count(const NodePods& on_node) {
  auto& status = plan_.status;
  if (!on_node.exists) return;
  if (!on_node.node.fits) {
    status.numberMisscheduled += !on_node.pods.empty();
    return;
  }
  ++status.desiredNumberScheduled;
  if (on_node.pods.empty()) return;
  ++status.currentNumberScheduled;
  const PodView& pod = *on_node.pods.front();
  status.numberReady += pod.ready;
  status.numberAvailable += available(pod);
  status.updatedNumberScheduled += revision_.has(pod);
}

DaemonSetPlan Round::run() {
  plan_.status.observedGeneration = set_.metadata.generation;
  plan_.status.conditions = set_.status.conditions;
  for (const NodePods& on_node : nodes_) {
    manage(on_node);
    count(on_node);
  }
  plan_.status.numberUnavailable = plan_.status.desiredNumberScheduled - plan_.status.numberAvailable;
  if (plan_.create.empty() && plan_.remove.empty()) roll();
  if (plan_.create.size() > kBurst) plan_.create.resize(kBurst);
  if (plan_.remove.size() > kBurst) plan_.remove.resize(kBurst);
  return std::move(plan_);
}

// Adds the tolerations that keep DaemonSet pods on unhealthy nodes.
std::vector<api::core::v1::Toleration> daemon_tolerations(const api::core::v1::PodSpec& spec) {
  struct Automatic {
    const char* key;
    const char* effect;
    bool host_network = false;  // the toleration applies only to hostNetwork pods
  };
  constexpr Automatic kAll[] = {{"node.kubernetes.io/not-ready", "NoExecute"},
                                {"node.kubernetes.io/unreachable", "NoExecute"},
                                {"node.kubernetes.io/disk-pressure", "NoSchedule"},
                                {"node.kubernetes.io/memory-pressure", "NoSchedule"},
                                {"node.kubernetes.io/pid-pressure", "NoSchedule"},
                                {"node.kubernetes.io/unschedulable", "NoSchedule"},
                                {"node.kubernetes.io/network-unavailable", "NoSchedule", true}};
  std::vector<api::core::v1::Toleration> out = spec.tolerations;
  for (const Automatic& automatic : kAll) {
    if (automatic.host_network && !spec.hostNetwork) continue;
    api::core::v1::Toleration toleration;
    toleration.key = automatic.key;
    toleration.operator_ = "Exists";
    toleration.effect = automatic.effect;
    // This toleration replaces the user's matching toleration, which may have tolerationSeconds.
    std::erase_if(out, [&](const auto& own) {
      return own.key == toleration.key && own.effect == toleration.effect && own.operator_ == "Exists" &&
             own.value.empty();
    });
    out.push_back(std::move(toleration));
  }
  return out;
}

}  // namespace

DaemonPlacement::DaemonPlacement(const DaemonSet& set)
    : spec_(set.spec.template_.spec),
      tolerations_(daemon_tolerations(spec_)),
      sorted_tolerations_(tolerations_),
      is_too_large_(spec_.affinity && api::is_too_large(spec_.affinity->nodeAffinity)) {}

DaemonNode DaemonPlacement::on(const api::core::v1::Node& node) const {
  if (is_too_large_) return {.name = node.metadata.name, .keeps = true};
  DaemonNode out{node.metadata.name, false, false};
  if (!spec_.nodeName.empty() && spec_.nodeName != node.metadata.name) return out;
  static const api::Box<api::core::v1::NodeAffinity> kAnywhere;
  const auto& affinity = spec_.affinity ? spec_.affinity->nodeAffinity : kAnywhere;
  if (!api::node_matches(spec_.nodeSelector, affinity, node.metadata.name, node.metadata.labels)) return out;
  out.fits = out.keeps = true;
  for (const auto& taint : node.spec.taints) {
    const bool evicts = taint.effect == "NoExecute";
    if ((!evicts && taint.effect != "NoSchedule") || sorted_tolerations_.tolerate(taint)) continue;
    out.fits = false;
    if (evicts) out.keeps = false;
  }
  return out;
}

bool DaemonRevision::has(const PodView& pod) const {
  const auto& labels = pod.metadata.labels;
  const auto hash = labels.find(std::string(kRevisionLabel));
  if (hash != labels.end() && std::ranges::contains(hashes, hash->second)) return true;
  const auto made = labels.find(std::string(kTemplateGenerationLabel));
  return !generation.empty() && made != labels.end() && made->second == generation;
}

const std::string& target_node(const PodView& pod) { return pod.node.empty() ? pod.wanted_node : pod.node; }

DaemonSetPlan plan_daemonset(const DaemonSet& set, const std::vector<DaemonNode>& nodes,
                             const std::vector<PodPointer>& pods, const DaemonRevision& revision,
                             const FailedPlaces& failed, std::int64_t now_unix_ms) {
  return Round(set, nodes, pods, revision, failed, now_unix_ms).run();
}

json::Value daemon_template(const DaemonSet& set, const DaemonPlacement& placement,
                            const DaemonRevision& revision) {
  api::core::v1::PodTemplateSpec pod_template = set.spec.template_;
  auto& labels = pod_template.metadata.labels;
  labels[std::string(kRevisionLabel)] = revision.hashes.front();
  if (!revision.generation.empty()) labels[std::string(kTemplateGenerationLabel)] = revision.generation;
  pod_template.spec.tolerations = placement.tolerations();
  return to_json(pod_template);
}

json::Value daemon_template_on(json::Value pod_template, const std::string& node) {
  // This replaces the user's required node affinity, which the node already satisfies.
  const json::Value field = json::Value::object(
      {{"key", "metadata.name"}, {"operator", "In"}, {"values", json::Value::array({node})}});
  const json::Value term = json::Value::object({{"matchFields", json::Value::array({field})}});
  pod_template["spec"]["affinity"]["nodeAffinity"].set(
      "requiredDuringSchedulingIgnoredDuringExecution",
      json::Value::object({{"nodeSelectorTerms", json::Value::array({term})}}));
  return pod_template;
}

}  // namespace coxswain::controllers
