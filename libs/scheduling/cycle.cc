#include "libs/scheduling/cycle.h"

#include <algorithm>
#include <set>

#include "libs/common/base/utf8.h"

namespace coxswain::scheduler {
namespace {

// A plugin that takes part in the attempt for this pod.
struct Step {
  const Plugin& plugin;
  Attempt attempt;
  bool only_in_trials = false;
};

struct Refusal {
  const Plugin* by = nullptr;
  std::vector<std::string> reasons = {};
  bool preemption_may_help = false;
};

// The work that remains after pre_filter.
struct Search {
  std::vector<Step> filters;            // the plugins that may refuse a node
  const Plugin* chosen_by = nullptr;    // the plugin that restricted the candidate nodes
  std::vector<const NodeInfo*> chosen;  // the candidate nodes that exist
  std::vector<Move> moves;              // the moves of trials that the filters have been told of
};

void tell(std::vector<Step>& filters, const Move& move, int sign) {
  for (Step& step : filters) {
    if (step.plugin.pod_moved != nullptr) step.plugin.pod_moved(step.attempt, *move.pod, *move.node, sign);
  }
}

// Tells the filter plugins which pods a Trial (cluster.h) has added or removed since the last call.
void follow_trials(Search& search, const std::vector<Move>& now) {
  std::vector<Move>& known = search.moves;
  // Moves are undone in reverse order, so if both lists share a move, they also share all earlier moves.
  std::size_t same = std::min(known.size(), now.size());
  while (same > 0 && known[same - 1].number != now[same - 1].number) --same;
  for (; known.size() > same; known.pop_back()) tell(search.filters, known.back(), -known.back().sign);
  for (; known.size() < now.size(); known.push_back(now[known.size()]))
    tell(search.filters, now[known.size()], now[known.size()].sign);
}

// Whether the pod fits the node. As in Kubernetes, filtering stops at the first plugin that refuses the node,
// and that plugin's reasons are reported.
bool fits(Search& search, const Cluster& cluster, const NodeInfo& node, Refusal& refusal) {
  if (!search.moves.empty() || !cluster.moves().empty()) follow_trials(search, cluster.moves());
  refusal.reasons.clear();
  for (const auto& [plugin, attempt, only_in_trials] : search.filters) {
    if (only_in_trials && cluster.moves().empty()) continue;
    plugin.filter(attempt, node, refusal.reasons);
    if (refusal.reasons.empty()) continue;
    refusal.by = &plugin;
    refusal.preemption_may_help =
        plugin.preemption_may_help != nullptr && plugin.preemption_may_help(attempt, node);
    return false;
  }
  return true;
}

// The search is empty if a plugin already knows that no node fits.
Search prepare(const PodInfo& pod, const Cluster& cluster, Plugins plugins, Decision& decision) {
  Search search;
  search.filters.reserve(plugins.size());
  std::set<std::string> names;
  for (const Plugin& plugin : plugins) {
    Prepared prepared;
    if (plugin.pre_filter != nullptr) prepared = plugin.pre_filter(pod, cluster);
    if (!prepared.fits_nowhere.empty()) {
      decision.fits_nowhere = std::move(prepared.fits_nowhere);
      decision.refused_by = {&plugin};
      return {};
    }
    if (!prepared.only_nodes.empty() && (names.empty() || prepared.only_nodes.size() < names.size())) {
      names = std::move(prepared.only_nodes);
      search.chosen_by = &plugin;
    }
    const bool follows_trials = plugin.pod_moved != nullptr && prepared.state.has_value();
    if (plugin.filter != nullptr && (!prepared.skip || follows_trials))
      search.filters.push_back({plugin, {pod, cluster, std::move(prepared.state)}, prepared.skip});
  }
  for (const std::string& name : names) {
    if (const NodeInfo* node = cluster.node(name)) search.chosen.push_back(node);
  }
  return search;
}

// Pods that are nominated to the node count as running there, unless this pod has a higher priority.
bool fits_beside_nominated(const PodInfo& pod, Search& search, const Cluster& cluster, const NodeInfo& node,
                           Refusal& refusal) {
  Trial trial(cluster);
  std::int64_t added = 0;
  // Preemption calls this once for each pod of the node. To limit the cost, no capacity is reserved for
  // nominated pods with very many host ports.
  constexpr std::size_t kFewPorts = 16;
  std::size_t ports_left = 1024;
  for (const PodPointer& other : cluster.nominated_to(node.name)) {
    if (other->priority < pod.priority || other->key() == pod.key()) continue;
    const std::size_t ports = other->host_ports.size() <= kFewPorts ? 0 : other->host_ports.size();
    if (ports > ports_left) continue;
    ports_left -= ports;
    trial.add(*other, node);
    if (++added > node.allocatable.pods) break;  // the node's pod limit is exceeded already
  }
  return added == 0 || fits(search, cluster, node, refusal);
}

// Prefetches later nodes into the CPU cache, because in a large cluster the filters mostly wait for memory
// reads.
void prefetch_after(Nodes nodes, std::size_t at) {
  constexpr std::size_t kAhead = 4, kCacheLine = 64;
  if (at + kAhead >= nodes.size()) return;
  for (std::size_t offset = 0; offset < sizeof(NodeInfo); offset += kCacheLine)
    __builtin_prefetch(reinterpret_cast<const char*>(nodes[at + kAhead]) + offset);
}

void count(Refusal& refusal, const NodeInfo& node, Decision& decision, Refusals& refusals) {
  for (std::string& reason : refusal.reasons) ++decision.reasons[std::move(reason)];
  auto& by = decision.refused_by;
  if (!std::ranges::contains(by, refusal.by)) by.push_back(refusal.by);
  if (refusal.preemption_may_help) refusals.helped_by_preemption.push_back(&node);
}

// Adds the reason for the nodes that were not checked.
void refuse_others(const Search& search, std::size_t others, Decision& decision) {
  if (others == 0) return;
  const std::string name = search.chosen_by->name;
  decision.reasons["node(s) didn't satisfy plugin(s) [" + name + "]"] += static_cast<int>(others);
  decision.refused_by.push_back(search.chosen_by);
}

// The sum of all plugins' scores for each node.
std::vector<std::int64_t> total_scores(const PodInfo& pod, const Cluster& cluster, Plugins plugins,
                                       Nodes nodes) {
  std::vector<std::int64_t> totals(nodes.size(), 0);
  std::vector<std::int64_t> scores(nodes.size());
  for (const Plugin& plugin : plugins) {
    if (plugin.score == nullptr) continue;
    Prepared prepared;
    if (plugin.pre_score != nullptr) prepared = plugin.pre_score(pod, cluster, nodes);
    if (prepared.skip) continue;
    const Attempt attempt{pod, cluster, std::move(prepared.state)};
    for (std::size_t i = 0; i < nodes.size(); ++i) scores[i] = plugin.score(attempt, *nodes[i]);
    if (plugin.normalize != nullptr) plugin.normalize(scores);
    for (std::size_t i = 0; i < nodes.size(); ++i) totals[i] += scores[i] * plugin.weight;
  }
  return totals;
}

// One of the nodes with the highest score.
const NodeInfo& choose(const std::vector<const NodeInfo*>& feasible, std::uint64_t pick, const PodInfo& pod,
                       const Cluster& cluster, Plugins plugins) {
  if (feasible.size() == 1) return *feasible.front();
  const std::vector<std::int64_t> totals = total_scores(pod, cluster, plugins, feasible);
  const std::int64_t best = *std::max_element(totals.begin(), totals.end());
  const auto ties = static_cast<std::uint64_t>(std::count(totals.begin(), totals.end(), best));
  std::uint64_t skip = pick % ties;
  std::size_t at = 0;
  while (totals[at] != best || skip-- > 0) ++at;
  return *feasible[at];
}

// Runs the post_filter plugins, which may choose victims to preempt.
void post_filter(const PodInfo& pod, Search& search, const Cluster& cluster, Plugins plugins,
                 Refusals& refusals, Decision& decision) {
  refusals.ask = [&](const NodeInfo& node) {
    Refusal refusal;
    if (fits(search, cluster, node, refusal)) fits_beside_nominated(pod, search, cluster, node, refusal);
    return std::move(refusal.reasons);
  };
  decision.nominated_node = cluster.nominated_node(pod.key());
  for (const Plugin& plugin : plugins) {
    if (plugin.post_filter == nullptr) continue;
    const PostFilterResult result = plugin.post_filter(pod, cluster, refusals);
    if (!result.message.empty()) decision.post_filter += " " + result.message;
    decision.is_incomplete = decision.is_incomplete || result.is_incomplete;
    if (result.nominated_node) decision.nominated_node = *result.nominated_node;
    for (const PodInfo* victim : result.victims) decision.victims.push_back(cluster.pod(victim->key()));
    if (!result.nominated_node.value_or("").empty()) return;
  }
}

std::string available(std::size_t nodes) { return "0/" + std::to_string(nodes) + " nodes are available:"; }

}  // namespace

// The reasons are sorted as text, including their counts, as in Kubernetes. The list is capped so that it
// fits into the pod's status: a pod can request hundreds of resources that no node has.
std::string list_reasons(std::size_t nodes, const std::map<std::string, int>& reasons) {
  std::vector<std::string> parts;
  for (const auto& [reason, count] : reasons) parts.push_back(std::to_string(count) + " " + reason);
  std::sort(parts.begin(), parts.end());
  if (parts.size() > kMostReasons) {
    const std::size_t others = parts.size() - kMostReasons;
    parts.resize(kMostReasons);
    parts.push_back("and " + std::to_string(others) + " other reasons");
  }
  std::string text = available(nodes);
  for (std::size_t i = 0; i < parts.size(); ++i) text += (i == 0 ? " " : ", ") + parts[i];
  return text + ".";
}

std::string Decision::message() const {
  if (nodes_total == 0) return "no nodes available to schedule pods";
  return (fits_nowhere.empty() ? list_reasons(nodes_total, reasons)
                               : available(nodes_total) + " " + fits_nowhere + ".") +
         post_filter;
}

std::size_t feasible_nodes_wanted(std::size_t nodes) {
  constexpr std::size_t kAtLeast = 100;
  if (nodes <= kAtLeast) return nodes;
  const std::size_t percent = nodes / 125 >= 45 ? 5 : 50 - nodes / 125;
  return std::max(kAtLeast, nodes * percent / 100);
}

Decision decide(const PodInfo& pod, const Cluster& cluster, std::size_t start, std::uint64_t pick,
                Plugins plugins) {
  Decision decision;
  const auto& all = cluster.nodes();
  decision.nodes_total = all.size();
  Refusals refusals{.nodes = all.size(), .start = pick};
  Search search = prepare(pod, cluster, plugins, decision);
  const Nodes nodes = search.chosen_by == nullptr ? Nodes(all) : Nodes(search.chosen);
  const std::size_t wanted = decision.fits_nowhere.empty() ? feasible_nodes_wanted(nodes.size()) : 0;
  std::vector<const NodeInfo*> feasible;
  Refusal refusal;
  const auto accepts = [&](const NodeInfo& node) {
    return fits(search, cluster, node, refusal) && fits_beside_nominated(pod, search, cluster, node, refusal);
  };
  // The nominated node is tried first. If the pod fits there by now, no other node is checked.
  const NodeInfo* nominated = wanted == 0 ? nullptr : cluster.node(cluster.nominated_node(pod.key()));
  if (nominated != nullptr && std::ranges::contains(nodes, nominated) && accepts(*nominated))
    feasible.push_back(nominated);
  const std::size_t looks = feasible.empty() ? nodes.size() : 0;
  for (std::size_t i = 0; i < looks && feasible.size() < wanted; ++i) {
    const std::size_t at = (start + i) % nodes.size();
    const NodeInfo& node = *nodes[at];
    prefetch_after(nodes, at);
    ++decision.nodes_seen;
    if (accepts(node))
      feasible.push_back(&node);
    else
      count(refusal, node, decision, refusals);
  }
  if (feasible.empty()) {
    refuse_others(search, all.size() - nodes.size(), decision);
    post_filter(pod, search, cluster, plugins, refusals, decision);
    return decision;
  }
  const NodeInfo& node = choose(feasible, pick, pod, cluster, plugins);
  follow_trials(search, cluster.moves());
  for (const auto& [plugin, attempt, only_in_trials] : search.filters) {
    if (plugin.reserve != nullptr && !only_in_trials) plugin.reserve(attempt, node, decision.reserved);
  }
  decision.node = node.name;
  return decision;
}

std::vector<NodeVerdict> judge_nodes(const PodInfo& pod, const Cluster& cluster, Plugins plugins) {
  std::vector<NodeVerdict> verdicts;
  for (const NodeInfo* node : cluster.nodes()) verdicts.push_back({node});
  for (const Plugin& plugin : plugins) {
    Decision decision;
    Search search = prepare(pod, cluster, Plugins(&plugin, 1), decision);
    if (!search.chosen.empty()) {
      const std::set<const NodeInfo*> chosen(search.chosen.begin(), search.chosen.end());
      std::erase_if(verdicts, [&](const NodeVerdict& verdict) { return !chosen.contains(verdict.node); });
    }
    // Each node gets a copy of this reason, which may quote a name of any length from the pod.
    constexpr std::size_t kMostReasonBytes = 512;
    decision.fits_nowhere.resize(utf8_start(decision.fits_nowhere, kMostReasonBytes).size());
    Refusal refusal;
    for (auto& [node, objections] : verdicts) {
      if (!decision.fits_nowhere.empty()) {
        objections.push_back({&plugin, decision.fits_nowhere});
      } else if (!search.filters.empty() && !(fits(search, cluster, *node, refusal) &&
                                              fits_beside_nominated(pod, search, cluster, *node, refusal))) {
        for (std::string& reason : refusal.reasons) objections.push_back({&plugin, std::move(reason)});
      }
    }
  }
  return verdicts;
}

}  // namespace coxswain::scheduler
