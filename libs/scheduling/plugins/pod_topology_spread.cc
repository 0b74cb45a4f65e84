// spec.topologySpreadConstraints: the nodes with the same value of a label are a domain, and the pods that a
// selector matches are to be spread over the domains. Constraints with DoNotSchedule are filters, the others
// are scores. A pod without constraints prefers the nodes and zones with the fewest replicas of its workload.
#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <string_view>
#include <unordered_map>

#include "libs/api/rules/node_affinity.h"
#include "libs/api/rules/taints.h"
#include "libs/common/base/text_map.h"
#include "libs/scheduling/plugin.h"
#include "libs/scheduling/selectors.h"

namespace coxswain::scheduler {
namespace {

using api::Labels;
using api::LabelSelector;

constexpr std::string_view kHostname = "kubernetes.io/hostname";
constexpr const char* kTooSkewed = "node(s) didn't match pod topology spread constraints";
constexpr const char* kNoLabel =
    "node(s) didn't match pod topology spread constraints (missing required label)";
constexpr std::int64_t kNotScored = -1;
constexpr const char* kTooLarge =
    "the pod's topologySpreadConstraints have more than 100 keys and values together: use fewer";

struct Constraint {
  std::int64_t max_skew = 1;
  std::string key = {};
  LabelSelector selector = {};
  std::size_t min_domains = 1;
  bool honors_affinity = true;
  bool honors_taints = false;

  // A selector without any requirement counts no pod, as in Kubernetes.
  bool counts(const PodInfo& pod) const {
    return !pod.deleting && !selector.everything() && selector.matches(pod.labels);
  }
};

using Constraints = std::vector<Constraint>;

// Which nodes count for a pod. Its node affinity and tolerations may be long, so they are compared with each
// node once, and not again for each constraint and each pod on the node.
class CountedNodes {
 public:
  explicit CountedNodes(const PodInfo& pod) : pod_(pod) {}

  bool include(const NodeInfo& node, const Constraint& constraint) {
    if (!constraint.honors_affinity && !constraint.honors_taints) return true;
    const auto [known, is_new] = nodes_.try_emplace(&node);
    if (is_new) {
      known->second = {api::node_matches(pod_.node_selector, pod_.node_affinity, node.name, node.labels),
                       api::untolerated_taint(node.taints, pod_.tolerations) == nullptr};
    }
    return (!constraint.honors_affinity || known->second.has_affinity) &&
           (!constraint.honors_taints || known->second.is_tolerated);
  }

 private:
  struct Node {
    bool has_affinity = false;
    bool is_tolerated = false;
  };
  const PodInfo& pod_;
  std::unordered_map<const NodeInfo*, Node> nodes_;
};

// Stored in PodInfo::details of pods that have topology spread constraints.
struct Spread {
  Constraints required;    // DoNotSchedule
  Constraints preferred;   // ScheduleAnyway
  bool too_large = false;  // if true, the lists of constraints are empty
};

// The number of matching pods in each domain of one constraint, by label value. The nodes own the strings.
using Domains = TextViewMap<std::int64_t>;

bool has_all_labels(const NodeInfo& node, const Constraints& constraints) {
  return std::all_of(constraints.begin(), constraints.end(),
                     [&](const Constraint& constraint) { return label(node, constraint.key) != nullptr; });
}

Constraint read_constraint(const api::core::v1::TopologySpreadConstraint& from, const Labels& labels) {
  return {.max_skew = from.maxSkew,
          .key = from.topologyKey,
          .selector = read_selector(from.labelSelector, from.matchLabelKeys, {}, labels),
          .min_domains = static_cast<std::size_t>(std::max(1, from.minDomains.value_or(1))),
          .honors_affinity = from.nodeAffinityPolicy.value_or("Honor") == "Honor",
          .honors_taints = from.nodeTaintsPolicy.value_or("Ignore") == "Honor"};
}

void read_pod(const api::core::v1::Pod& pod, PodInfo& info) {
  if (pod.spec.topologySpreadConstraints.empty()) return;
  Spread spread;
  std::size_t size = 0;
  for (const auto& constraint : pod.spec.topologySpreadConstraints) {
    auto& list = constraint.whenUnsatisfiable == "DoNotSchedule" ? spread.required : spread.preferred;
    list.push_back(read_constraint(constraint, pod.metadata.labels));
    size += 1 + selector_size(list.back().selector);
    if (size > kMaxSelectorsSize) break;
  }
  if (size > kMaxSelectorsSize) {
    spread = {};
    spread.too_large = true;
  } else {
    info.selectors += size;
  }
  info.details.add(std::move(spread));
}

void may_select(const PodInfo& pod, const PodInfo& other, std::vector<bool>& answers) {
  const auto* spread = pod.details.find<Spread>();
  if (spread == nullptr) return;
  for (const Constraint& constraint : spread->required)
    answers.push_back(other.ns == pod.ns && constraint.counts(other));
}

// Counts the matching pods in the domains that are already listed. It adds no domains.
void count_pods(const PodInfo& pod, const Cluster& cluster, const Constraints& constraints,
                CountedNodes& counted, std::vector<Domains>& domains) {
  for (const auto& [other, node] : cluster.pods_in(pod.ns)) {
    if (!has_all_labels(*node, constraints)) continue;
    for (std::size_t i = 0; i < constraints.size(); ++i) {
      const auto domain = domains[i].find(*label(*node, constraints[i].key));
      if (domain != domains[i].end() && constraints[i].counts(*other) &&
          counted.include(*node, constraints[i]))
        domain->second += other->requests.pods;
    }
  }
}

// ---- DoNotSchedule

struct Limit {
  Domains domains;
  std::map<std::int64_t, std::int64_t> sizes;  // the number of domains with each pod count
  bool enough_domains = false;
  std::int64_t itself = 0;  // 1 if the pod matches its own selector

  // Returns the pod count of the emptiest domain.
  std::int64_t fewest() const { return enough_domains && !sizes.empty() ? sizes.begin()->first : 0; }
};

struct Limits {
  std::vector<Limit> of;  // one for each constraint
  CountedNodes counted;
};

Prepared pre_filter(const PodInfo& pod, const Cluster& cluster) {
  const auto* spread = pod.details.find<Spread>();
  if (spread != nullptr && spread->too_large) return {.fits_nowhere = kTooLarge};
  if (spread == nullptr || spread->required.empty()) return {.skip = true};
  const Constraints& constraints = spread->required;
  std::vector<Domains> domains(constraints.size());
  CountedNodes counted(pod);
  for (const NodeInfo* node : cluster.nodes()) {
    if (!has_all_labels(*node, constraints)) continue;
    for (std::size_t i = 0; i < constraints.size(); ++i) {
      if (counted.include(*node, constraints[i])) domains[i].emplace(*label(*node, constraints[i].key), 0);
    }
  }
  count_pods(pod, cluster, constraints, counted, domains);
  Limits limits{.of = {}, .counted = std::move(counted)};
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    Limit limit{.domains = std::move(domains[i]),
                .itself = constraints[i].selector.matches(pod.labels) ? 1 : 0};
    for (const auto& [value, pods] : limit.domains) ++limit.sizes[pods];
    limit.enough_domains = limit.domains.size() >= constraints[i].min_domains;
    limits.of.push_back(std::move(limit));
  }
  return {.state = std::move(limits)};
}

void pod_moved(Attempt& attempt, const PodInfo& other, const NodeInfo& node, int sign) {
  const Constraints& constraints = attempt.pod.details.find<Spread>()->required;
  if (other.ns != attempt.pod.ns || !has_all_labels(node, constraints)) return;
  auto& limits = attempt.state_as<Limits>();
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    auto& [domains, sizes, enough_domains, itself] = limits.of[i];
    const auto domain = domains.find(*label(node, constraints[i].key));
    if (domain == domains.end() || !constraints[i].counts(other) ||
        !limits.counted.include(node, constraints[i]))
      continue;
    const auto size = sizes.find(domain->second);
    if (--size->second == 0) sizes.erase(size);
    ++sizes[domain->second += sign];
  }
}

// Returns why the node is refused, or null if the pod fits.
const char* refusal(const Attempt& attempt, const NodeInfo& node) {
  const std::vector<Limit>& limits = attempt.state_as<Limits>().of;
  const Constraints& constraints = attempt.pod.details.find<Spread>()->required;
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    const std::string* value = label(node, constraints[i].key);
    if (value == nullptr) return kNoLabel;
    const auto domain = limits[i].domains.find(*value);
    const std::int64_t pods = domain == limits[i].domains.end() ? 0 : domain->second;
    if (pods + limits[i].itself - limits[i].fewest() > constraints[i].max_skew) return kTooSkewed;
  }
  return nullptr;
}

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  if (const char* why = refusal(attempt, node)) reasons.emplace_back(why);
}

// ---- The default constraints of Kubernetes

const std::string kZone = "topology.kubernetes.io/zone";
constexpr double kDefaultNodeSkew = 3, kDefaultZoneSkew = 5;

double weight_of_domains(std::size_t count) { return std::log(static_cast<double>(count + 2)); }

struct Replicas {
  const PodCounts* by_node = nullptr;
  Domains by_zone = {};
  double node_weight = 0, zone_weight = 0;
};

Prepared count_replicas(const PodInfo& pod, const Cluster& cluster, Nodes feasible) {
  Replicas replicas{.by_node = &cluster.replicas_of(pod.workload)};
  if (replicas.by_node->empty()) return {.skip = true};
  for (const NodeInfo* node : feasible)
    if (const std::string* zone = label(*node, kZone)) replicas.by_zone.try_emplace(*zone, 0);
  replicas.node_weight = weight_of_domains(feasible.size());
  replicas.zone_weight = weight_of_domains(replicas.by_zone.size());
  if (replicas.by_zone.size() > 1) {
    for (const auto& [node, count] : *replicas.by_node)
      if (const std::string* zone = label(*node, kZone)) replicas.by_zone[*zone] += count;
  }
  return {.state = std::move(replicas)};
}

std::int64_t score_replicas(const Replicas& replicas, const NodeInfo& node) {
  double sum = kDefaultNodeSkew - 1;
  if (const auto here = replicas.by_node->find(&node); here != replicas.by_node->end())
    sum += static_cast<double>(here->second) * replicas.node_weight;
  if (const std::string* zone = replicas.by_zone.size() > 1 ? label(node, kZone) : nullptr)
    sum += static_cast<double>(replicas.by_zone.at(*zone)) * replicas.zone_weight + kDefaultZoneSkew - 1;
  return std::llround(sum);
}

// ---- ScheduleAnyway

struct Preference {
  Domains domains;    // unused for kHostname, where the node's own pods are counted
  double weight = 0;  // grows with the number of domains, since each domain then has fewer pods
};

Prepared pre_score(const PodInfo& pod, const Cluster& cluster, Nodes feasible) {
  const auto* spread = pod.details.find<Spread>();
  if (spread == nullptr) return count_replicas(pod, cluster, feasible);
  if (spread->preferred.empty()) return {.skip = true};
  const Constraints& constraints = spread->preferred;
  std::vector<Domains> domains(constraints.size());
  std::size_t scored = 0;
  for (const NodeInfo* node : feasible) {
    if (!has_all_labels(*node, constraints)) continue;
    ++scored;
    for (std::size_t i = 0; i < constraints.size(); ++i) {
      if (constraints[i].key != kHostname) domains[i].emplace(*label(*node, constraints[i].key), 0);
    }
  }
  CountedNodes counted(pod);
  count_pods(pod, cluster, constraints, counted, domains);
  std::vector<Preference> preferences;
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    const std::size_t size = constraints[i].key == kHostname ? scored : domains[i].size();
    preferences.push_back({std::move(domains[i]), weight_of_domains(size)});
  }
  return {.state = std::move(preferences)};
}

// The more matching pods the node's domains have, the higher the score. normalize() reverses the order.
std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  if (const auto* replicas = std::any_cast<Replicas>(&attempt.state)) return score_replicas(*replicas, node);
  const auto& preferences = attempt.state_as<std::vector<Preference>>();
  const Constraints& constraints = attempt.pod.details.find<Spread>()->preferred;
  if (!has_all_labels(node, constraints)) return kNotScored;
  double sum = 0;
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    const Constraint& constraint = constraints[i];
    const std::int64_t pods =
        constraint.key == kHostname
            ? std::count_if(
                  node.pods.begin(), node.pods.end(),
                  [&](const PodInfo* pod) { return pod->ns == attempt.pod.ns && constraint.counts(*pod); })
            : preferences[i].domains.at(*label(node, constraint.key));
    sum += static_cast<double>(pods) * preferences[i].weight + static_cast<double>(constraint.max_skew - 1);
  }
  return std::llround(sum);
}

void normalize(std::span<std::int64_t> scores) {
  std::int64_t lowest = std::numeric_limits<std::int64_t>::max();
  std::int64_t highest = 0;
  for (const std::int64_t score : scores) {
    if (score == kNotScored) continue;
    lowest = std::min(lowest, score);
    highest = std::max(highest, score);
  }
  for (std::int64_t& score : scores) {
    if (score == kNotScored)
      score = 0;
    else
      score = highest == 0 ? 100 : 100 * (highest + lowest - score) / highest;
  }
}

// ---- When is a retry worth it?

bool change_helps(const PodInfo& pod, const ClusterChange& change) {
  const Constraints& constraints = pod.details.find<Spread>()->required;
  if (change.pod == nullptr && change.pod_before == nullptr) {
    // A topology domain may have been added or removed.
    return (change.events & (kNodeRemoved | kNodeLabels)) != 0 || has_all_labels(*change.node, constraints);
  }
  const auto counts = [](const Constraint& constraint, const PodPointer& other) {
    return other != nullptr && constraint.selector.matches(other->labels);
  };
  return (change.pod != nullptr ? change.pod : change.pod_before)->ns == pod.ns &&
         std::any_of(constraints.begin(), constraints.end(), [&](const Constraint& constraint) {
           const bool now = counts(constraint, change.pod);
           return (change.events & kPodLabels) != 0 ? now != counts(constraint, change.pod_before)
                                                    : now || counts(constraint, change.pod_before);
         });
}

bool update_helps(const PodInfo& before, const PodInfo& now) {
  const Constraints& constraints = before.details.find<Spread>()->required;
  return std::any_of(constraints.begin(), constraints.end(), [&](const Constraint& constraint) {
    return constraint.selector.matches(before.labels) != constraint.selector.matches(now.labels) ||
           (constraint.honors_taints && before.tolerations.size() != now.tolerations.size());
  });
}

}  // namespace

Plugin pod_topology_spread() {
  return {.name = "PodTopologySpread",
          .order = 130,
          .read_pod = read_pod,
          .may_select = may_select,
          .retry_on =
              kNodeAdded | kNodeRemoved | kNodeLabels | kNodeTaints | kPodAdded | kPodRemoved | kPodLabels,
          .change_helps = change_helps,
          .update_helps = update_helps,
          .pre_filter = pre_filter,
          .filter = filter,
          .pod_moved = pod_moved,
          .preemption_may_help = [](const Attempt& attempt,
                                    const NodeInfo& node) { return refusal(attempt, node) == kTooSkewed; },
          .pre_score = pre_score,
          .score = score,
          .normalize = normalize,
          .weight = 2};
}

}  // namespace coxswain::scheduler
