// spec.affinity.podAffinity and podAntiAffinity: a pod wants to be near other pods, or away from them. Nodes
// are near to each other when they have the same value of the label `topologyKey`. The required
// podAntiAffinity of a pod that is on a node also keeps new pods away from it.
#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "libs/scheduling/plugin.h"
#include "libs/scheduling/selectors.h"

namespace coxswain::scheduler {
namespace {

using api::LabelSelector;
using api::core::v1::Namespace;
using api::core::v1::PodAffinityTerm;

constexpr const char* kNotNear = "node(s) didn't match pod affinity rules";
constexpr const char* kTooNear = "node(s) didn't match pod anti-affinity rules";
constexpr const char* kKeptAway = "node(s) didn't satisfy existing pods anti-affinity rules";
constexpr const char* kTooLarge =
    "the pod's podAffinity and podAntiAffinity have more than 100 keys and values together: use fewer";

const api::Labels& labels_of(const Namespace* ns) {
  static const api::Labels none;
  return ns == nullptr ? none : ns->metadata.labels;
}

struct Term {
  std::string key;  // topologyKey
  std::set<std::string> namespaces;
  std::optional<LabelSelector> namespace_selector;
  LabelSelector selector;
  std::int64_t weight = 0;  // negative for anti-affinity

  bool covers(const std::string& ns, const Cluster& cluster) const {
    return namespaces.contains(ns) ||
           (namespace_selector && namespace_selector->matches(labels_of(cluster.object<Namespace>(ns))));
  }
  bool matches(const PodInfo& pod, const Cluster& cluster) const {
    return selector.matches(pod.labels) && covers(pod.ns, cluster);
  }
  // Ignores the labels of namespaces.
  bool may_match(const PodInfo& pod) const {
    return selector.matches(pod.labels) && (namespaces.contains(pod.ns) || namespace_selector);
  }
};

using Terms = std::vector<Term>;

// Stored in PodInfo::details of pods that have affinity or anti-affinity terms.
struct Affinity {
  Terms near;              // required affinity
  Terms away;              // required anti-affinity
  Terms preferred;         // preferred affinity and anti-affinity
  bool too_large = false;  // if true, the lists of terms are empty
};

// The key and value of a node label. The terms and nodes own the strings.
using TopologyPair = std::pair<std::string_view, std::string_view>;

Term read_term(const PodAffinityTerm& from, const PodInfo& pod, std::int64_t weight) {
  Term term{
      .key = from.topologyKey,
      .namespaces = {from.namespaces.begin(), from.namespaces.end()},
      .namespace_selector = {},
      .selector = read_selector(from.labelSelector, from.matchLabelKeys, from.mismatchLabelKeys, pod.labels),
      .weight = weight};
  if (from.namespaceSelector)
    term.namespace_selector = read_selector(from.namespaceSelector, {}, {}, {});
  else if (term.namespaces.empty())
    term.namespaces.insert(pod.ns);
  return term;
}

std::size_t size_of(const Term& term) {
  return 1 + selector_size(term.selector) + term.namespaces.size() +
         (term.namespace_selector ? selector_size(*term.namespace_selector) : 0);
}

void read_pod(const api::core::v1::Pod& pod, PodInfo& info) {
  if (!pod.spec.affinity) return;
  Affinity affinity;
  std::size_t size = 0;
  const auto add = [&](Terms& terms, const PodAffinityTerm& term, std::int64_t weight) {
    if (size <= kMaxSelectorsSize) size += size_of(terms.emplace_back(read_term(term, info, weight)));
  };
  const auto read = [&](const auto& from, Terms& required, std::int64_t sign) {
    if (!from) return;
    for (const PodAffinityTerm& term : from->requiredDuringSchedulingIgnoredDuringExecution)
      add(required, term, 0);
    for (const auto& term : from->preferredDuringSchedulingIgnoredDuringExecution)
      add(affinity.preferred, term.podAffinityTerm, sign * term.weight);
  };
  read(pod.spec.affinity->podAffinity, affinity.near, 1);
  read(pod.spec.affinity->podAntiAffinity, affinity.away, -1);
  if (affinity.near.empty() && affinity.away.empty() && affinity.preferred.empty()) return;
  if (size > kMaxSelectorsSize) {
    affinity = {};
    affinity.too_large = true;
  } else {
    info.selectors += size;
  }
  info.details.add(std::move(affinity));
}

bool may_match_any(const Terms& terms, const PodInfo& pod) {
  return std::ranges::any_of(terms, [&](const Term& term) { return term.may_match(pod); });
}

bool reads_details(const PodInfo& pod, const PodInfo& other) {
  const auto* theirs = other.details.find<Affinity>();
  return theirs != nullptr && may_match_any(theirs->away, pod);
}

void may_select(const PodInfo& pod, const PodInfo& other, std::vector<bool>& answers) {
  const auto* own = pod.details.find<Affinity>();
  if (own == nullptr) return;
  for (const Term& term : own->near) answers.push_back(term.may_match(other));
  for (const Term& term : own->away) answers.push_back(term.may_match(other));
}

bool matches_all(const Terms& terms, const PodInfo& pod, const Cluster& cluster) {
  return !terms.empty() && std::all_of(terms.begin(), terms.end(),
                                       [&](const Term& term) { return term.matches(pod, cluster); });
}

// Calls `found(pod, node)` for the placed pods in those namespaces that any of the terms covers.
template <class Found>
void for_each_pod(const Terms& terms, const Cluster& cluster, const Found& found) {
  for (const auto& [ns, pods] : cluster.pods()) {
    const bool covered = std::any_of(
        terms.begin(), terms.end(), [&, &name = ns](const Term& term) { return term.covers(name, cluster); });
    if (!covered) continue;
    for (const auto& [pod, node] : pods) found(*pod, *node);
  }
}

// ---- Required terms

// Counts the matching terms of pods for each topology domain.
using Reasons = std::map<TopologyPair, std::int64_t>;

struct Places {
  Reasons near;                 // domains with pods that this pod must be near
  Reasons away;                 // domains with pods that this pod must avoid
  Reasons forbidden;            // domains that the anti-affinity of placed pods forbids
  bool is_near_itself = false;  // the pod matches its own affinity, so the first such pod may go anywhere
};

void add(Reasons& places, const Term& term, const NodeInfo& node, std::int64_t count) {
  const auto place = places.try_emplace({term.key, *label(node, term.key)}).first;
  if ((place->second += count) == 0) places.erase(place);
}
bool has_place(const Term& term, const NodeInfo& node) { return label(node, term.key) != nullptr; }

// Adds (`sign` 1) or removes (-1) the effect of a placed pod on the pod that is being scheduled.
void count_near(const Affinity& own, const Cluster& cluster, const PodInfo& other, const NodeInfo& node,
                int sign, Places& places) {
  if (!matches_all(own.near, other, cluster)) return;
  for (const Term& term : own.near) {
    if (has_place(term, node)) add(places.near, term, node, sign);
  }
}
void count_away(const Affinity& own, const Cluster& cluster, const PodInfo& other, const NodeInfo& node,
                int sign, Places& places) {
  for (const Term& term : own.away) {
    if (has_place(term, node) && term.matches(other, cluster)) add(places.away, term, node, sign);
  }
}
void count_forbidden(const PodInfo& pod, const Cluster& cluster, const PodInfo& other, const NodeInfo& node,
                     int sign, Places& places) {
  const auto* theirs = other.details.find<Affinity>();
  if (theirs == nullptr) return;
  for (const Term& term : theirs->away) {
    if (has_place(term, node) && term.matches(pod, cluster)) add(places.forbidden, term, node, sign);
  }
}

Prepared pre_filter(const PodInfo& pod, const Cluster& cluster) {
  const auto* own = pod.details.find<Affinity>();
  if (own != nullptr && own->too_large) return {.fits_nowhere = kTooLarge};
  Places places;
  for (const auto& [other, node] : cluster.pods_with<Affinity>())
    count_forbidden(pod, cluster, *other, *node, 1, places);
  if (own == nullptr || (own->near.empty() && own->away.empty())) {
    const bool skip = places.forbidden.empty();
    return {.skip = skip, .state = std::move(places)};
  }
  for_each_pod(own->near, cluster, [&](const PodInfo& other, const NodeInfo& node) {
    count_near(*own, cluster, other, node, 1, places);
  });
  for_each_pod(own->away, cluster, [&](const PodInfo& other, const NodeInfo& node) {
    count_away(*own, cluster, other, node, 1, places);
  });
  places.is_near_itself = matches_all(own->near, pod, cluster);
  return {.state = std::move(places)};
}

void pod_moved(Attempt& attempt, const PodInfo& other, const NodeInfo& node, int sign) {
  auto& places = attempt.state_as<Places>();
  count_forbidden(attempt.pod, attempt.cluster, other, node, sign, places);
  const auto* own = attempt.pod.details.find<Affinity>();
  if (own == nullptr) return;
  count_near(*own, attempt.cluster, other, node, sign, places);
  count_away(*own, attempt.cluster, other, node, sign, places);
}

// Returns why the node is refused, or null if the pod fits.
const char* refusal(const Attempt& attempt, const NodeInfo& node) {
  const auto& places = attempt.state_as<Places>();
  if (const auto* own = attempt.pod.details.find<Affinity>()) {
    const bool is_first = places.near.empty() && places.is_near_itself;
    for (const Term& term : own->near) {
      const std::string* value = label(node, term.key);
      if (value == nullptr || (!is_first && !places.near.contains({term.key, *value}))) return kNotNear;
    }
    for (const Term& term : own->away) {
      const std::string* value = label(node, term.key);
      if (value != nullptr && places.away.contains({term.key, *value})) return kTooNear;
    }
  }
  if (places.forbidden.empty()) return nullptr;
  const bool kept_away = std::any_of(node.labels.begin(), node.labels.end(), [&](const auto& pair) {
    return places.forbidden.contains({pair.first, pair.second});
  });
  return kept_away ? kKeptAway : nullptr;
}

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  if (const char* why = refusal(attempt, node)) reasons.emplace_back(why);
}

bool preemption_may_help(const Attempt& attempt, const NodeInfo& node) {
  return refusal(attempt, node) != kNotNear;
}

// ---- Preferred terms

using Weights = std::map<std::string, std::map<std::string_view, std::int64_t>>;  // key -> value -> weight

void add(Weights& weights, const Term& term, const NodeInfo& node, std::int64_t weight) {
  if (const std::string* value = label(node, term.key)) weights[term.key][*value] += weight;
}

Prepared pre_score(const PodInfo& pod, const Cluster& cluster, Nodes) {
  Weights weights;
  if (const auto* own = pod.details.find<Affinity>()) {
    for_each_pod(own->preferred, cluster, [&](const PodInfo& other, const NodeInfo& node) {
      for (const Term& term : own->preferred) {
        if (term.matches(other, cluster)) add(weights, term, node, term.weight);
      }
    });
  }
  // The preferences of placed pods count, too. A required affinity to this pod counts with weight 1.
  for (const auto& [other, node] : cluster.pods_with<Affinity>()) {
    const auto* theirs = other->details.find<Affinity>();
    for (const Term& term : theirs->near) {
      if (term.matches(pod, cluster)) add(weights, term, *node, 1);
    }
    for (const Term& term : theirs->preferred) {
      if (term.matches(pod, cluster)) add(weights, term, *node, term.weight);
    }
  }
  return {.skip = weights.empty(), .state = std::move(weights)};
}

std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  std::int64_t sum = 0;
  for (const auto& [key, values] : attempt.state_as<Weights>()) {
    const auto own = node.labels.find(key);
    if (own == node.labels.end()) continue;
    if (const auto weight = values.find(own->second); weight != values.end()) sum += weight->second;
  }
  return sum;
}

void normalize(std::span<std::int64_t> scores) {
  const auto [lowest, highest] = std::minmax_element(scores.begin(), scores.end());
  const std::int64_t low = *lowest;
  const std::int64_t range = *highest - low;
  for (std::int64_t& score : scores) score = range == 0 ? 0 : 100 * (score - low) / range;
}

// ---- When is a retry worth it?

bool may_match_all(const Terms& terms, const PodPointer& pod) {
  return pod != nullptr && !terms.empty() &&
         std::all_of(terms.begin(), terms.end(), [&](const Term& term) { return term.may_match(*pod); });
}

bool change_helps(const PodInfo& pod, const ClusterChange& change) {
  if (change.node != nullptr) return true;
  if (change.events == kObject)
    return labels_of(static_cast<const Namespace*>(change.object.get())) !=
           labels_of(static_cast<const Namespace*>(change.object_before.get()));
  static const Affinity none;
  const auto* own = pod.details.find<Affinity>();
  if (own == nullptr) own = &none;
  if (may_match_all(own->near, change.pod) && !may_match_all(own->near, change.pod_before)) return true;
  if (change.pod_before == nullptr) return false;
  if (may_match_any(own->away, *change.pod_before)) return true;
  return reads_details(pod, *change.pod_before);
}

}  // namespace

Plugin inter_pod_affinity() {
  return {
      .name = "InterPodAffinity",
      .order = 140,
      .kinds = {kind_of<Namespace>()},
      .read_pod = read_pod,
      .fields_of_other_pods = {"spec.affinity.podAffinity", "spec.affinity.podAntiAffinity"},
      .reads_details = reads_details,
      .may_select = may_select,
      .retry_on = kNodeAdded | kNodeLabels | kPodAdded | kPodRemoved | kPodLabels | kObject,
      .change_helps = change_helps,
      .update_helps = [](const PodInfo& before, const PodInfo& now) { return before.labels != now.labels; },
      .pre_filter = pre_filter,
      .filter = filter,
      .pod_moved = pod_moved,
      .preemption_may_help = preemption_may_help,
      .pre_score = pre_score,
      .score = score,
      .normalize = normalize,
      .weight = 2};
}

}  // namespace coxswain::scheduler
