// Why a pod has no node. The scheduler's own filters run on a snapshot of the objects that the caller may
// list.
#include <algorithm>
#include <ranges>

#include "libs/api/meta/controller_reference.h"
#include "libs/api/rules/ephemeral_volume.h"
#include "libs/common/base/strings.h"
#include "libs/scheduling/snapshot.h"
#include "libs/why/remedies.h"
#include "libs/why/rules.h"

namespace coxswain::why {

struct SchedulingState {
  scheduler::Snapshot snapshot;
  bool has_all_pods = false;
  std::set<std::string> loaded;                   // RESOURCE/NAMESPACE
  std::map<std::string, const Finding> of_owner;  // equal pods of one owner share their finding
  int simulations = 0;
};

namespace {

using scheduler::NodeVerdict;
using Verdicts = std::vector<NodeVerdict>;

constexpr int kMostSimulations = 20;
constexpr std::size_t kMostAdvice = 3, kMostTrials = 6, kMostNames = 5, kMostGroups = 20;

// The scheduler's reasons in plain words, with advice that needs no knowledge of the nodes.
struct KnownReason {
  std::string_view part, words, advice;
};
constexpr KnownReason kReasons[] = {
    {"Insufficient ", "", "Request less, remove other pods, or add a node."},
    {"Too many pods", "no room for another pod", "Remove other pods, or add a node."},
    {"untolerated taint", "a taint that the pod does not tolerate",
     "Add a toleration, or have the tainted nodes repaired."},
    {"were unschedulable", "cordoned", "Have a node uncordoned."},
    {"Pod's node affinity", "labels that the pod does not select",
     "Check the pod's nodeSelector and nodeAffinity."},
    {"free ports", "its host port is taken", "Use another hostPort, or a Service."},
    {"existing pods anti", "the anti-affinity of another pod",
     "Add a node, or change the labels of this pod."},
    {"pod anti-affinity", "a pod that it must avoid",
     "Add a node, or make the podAntiAffinity a preference."},
    {"pod affinity", "no pod that it must be near", "Start the pods that its podAffinity selects."},
    {"topology spread", "its topologySpreadConstraints",
     "Add nodes in other domains, or relax the constraints."},
    {"PersistentVolume's node", "its volume is elsewhere",
     "Make room on a node that can use the pod's volume."},
    {"volumes to bind", "no volume for its claim", "Create a PersistentVolume that matches the claim."},
    {"ReadWriteOncePod", "another pod uses its ReadWriteOncePod claim",
     "Stop the other pod that uses the claim."},
    {"persistentvolumeclaim", "a claim is missing", "Create the claim, or correct its name."},
    {"unbound immediate", "a claim has no volume", "Give the claim a volume."},
};

std::string in_words(const std::string& reason) {
  if (reason.starts_with("Insufficient ")) return "too little free " + between(reason, " ", " ");
  for (const auto& known : kReasons) {
    if (has(reason, known.part)) return std::string(known.words);
  }
  return reason;
}

void advise_in_general(Finding& finding, std::string_view reasons) {
  for (const auto& known : kReasons) {
    if (has(reasons, known.part)) finding.step(known.advice);
  }
  if (finding.next.as_array().empty())
    finding.step("Read the pod's events.", command_on(*finding.object, "describe"));
}

struct Claims {
  bool is_cause = false;
  std::string missing, similar;
};

Claims check_claims(Inquiry& q, const Value& pod) {
  Claims out;
  for (const Value& volume : items(pod, "spec.volumes")) {
    const bool is_ephemeral = !at(volume, "ephemeral").is_null();
    const std::string name = is_ephemeral ? api::ephemeral_claim_name(name_of(pod), text(volume, "name"))
                                          : text(volume, "persistentVolumeClaim.claimName");
    const Lookup claim = q.get("persistentvolumeclaims", ns_of(pod), name);
    if (claim.object != nullptr && q.examine(*claim.object)) out.is_cause = true;
    if (!claim.is_missing) continue;
    const std::string similar =
        is_ephemeral ? "" : q.similar_name("persistentvolumeclaims", ns_of(pod), name);
    Finding& finding =
        q.add(Level::kCause, "MissingClaim", pod, "The PersistentVolumeClaim " + name + " does not exist.")
            .because("The volume " + text(volume, "name") + " needs it.")
            .because(similar.empty() ? "" : "There is a claim " + similar + ".")
            .because(is_ephemeral ? q.event_text(q.warning(pod, "FailedBinding")) : "");
    if (!is_ephemeral) q.offer_undelete(finding, "persistentvolumeclaims", ns_of(pod), name);
    finding.step("Create the claim, or correct its name.",
                 command({"get", "persistentvolumeclaims"}, ns_of(pod)));
    out = {true, name, similar};
  }
  return out;
}

class Simulation {
 public:
  Simulation(Inquiry& q, const Value& pod, const Claims& claims)
      : q_(q), state_(*q.scheduling), pod_(pod), claims_(claims), info_(scheduler::pod_info(pod)) {
    if (state_.loaded.insert("nodes/").second) {
      for (const Item* node : q.list("nodes", "")) {
        if (q.spend(0)) state_.snapshot.add_node(node->json);
      }
      state_.has_all_pods = q.may_list("pods", "");
    }
    if (const std::string ns = state_.has_all_pods ? "" : info_.ns;
        state_.loaded.insert("pods/" + ns).second) {
      const Items& pods = q.list_unread("pods", ns);
      for (std::size_t i = 0; i < pods.size() && q.spend(0); ++i)
        state_.snapshot.add_pod(text_in_series(pods, i));
    }
    if (!state_.has_all_pods)
      q.note(
          "You may not list the pods of all namespaces, so nodes may have less room than this answer says.");
    for (const scheduler::Plugin& plugin : scheduler::plugins()) {
      if (plugin.filter != nullptr && load(plugin)) plugins_.push_back(plugin);
    }
    cluster_ = &state_.snapshot.cluster_to_filter(info_);
    verdicts_ = judge_nodes(info_, *cluster_, plugins_);
  }

  bool sees_everything() const { return state_.has_all_pods && is_complete_; }
  Strings fitting() const { return accepted(verdicts_); }

  void explain(Finding& finding) {
    group(finding);
    describe_nodes(finding);
    propose(finding);
  }

 private:
  static Strings accepted(const Verdicts& verdicts) {
    Strings names;
    for (const NodeVerdict& verdict : verdicts) {
      if (verdict.objections.empty()) names.push_back(verdict.node->name);
    }
    return names;
  }

  // Loads the objects that the plugin reads. A plugin that lacks some would refuse nodes wrongly, so it is
  // left out.
  bool load(const scheduler::Plugin& plugin) {
    if (!state_.has_all_pods && plugin.name == std::string_view("InterPodAffinity"))
      return is_complete_ = false;
    if (plugin.pre_filter != nullptr && !plugin.kinds.empty()) {
      const scheduler::Prepared prepared = plugin.pre_filter(info_, scheduler::Cluster());
      const bool has_claims = std::ranges::any_of(items(pod_, "spec.volumes"), [](const Value& volume) {
        return volume.find("persistentVolumeClaim") != nullptr;
      });
      if (prepared.skip && !prepared.state.has_value() && !has_claims) return true;
    }
    for (const scheduler::Kind& kind : plugin.kinds) {
      const std::string resource =
          std::string(kind.plural) + (kind.group.empty() ? "" : "." + std::string(kind.group));
      const std::string ns = kind.namespaced ? info_.ns : "";
      const Items& objects = q_.list(resource, ns);
      if (!q_.may_list(resource, ns)) return is_complete_ = false;
      if (!state_.loaded.insert(resource + "/" + ns).second) continue;
      for (const Item* object : objects) {
        if (q_.spend(0)) state_.snapshot.add_object(kind, object->json);
      }
    }
    return true;
  }

  void group(Finding& finding) {
    std::map<std::pair<std::string_view, std::string_view>, Strings> by_reason;
    for (const NodeVerdict& verdict : verdicts_) {
      for (const auto& [plugin, reason] : verdict.objections)
        by_reason[{plugin->name, reason}].push_back(verdict.node->name);
    }
    std::vector<const decltype(by_reason)::value_type*> groups;
    for (const auto& one : by_reason) groups.push_back(&one);
    std::ranges::sort(groups, [](const auto* a, const auto* b) {
      return std::pair(b->second.size(), a->first) < std::pair(a->second.size(), b->first);
    });
    groups.resize(std::min(groups.size(), kMostGroups));
    Strings parts;
    for (const auto* one : groups) {
      const std::string reason(one->first.second);
      const Strings& nodes = one->second;
      Value names = Value::array();
      for (std::size_t i = 0; i < std::min(nodes.size(), kMostNames); ++i) names.push_back(nodes[i]);
      finding.nodes.push_back(Value::object(
          {{"plugin", one->first.first}, {"reason", reason}, {"count", nodes.size()}, {"names", names}}));
      parts.push_back(in_words(reason) + " (" + counted(std::ssize(nodes), "node") + ")");
      reasons_ += reason + "\n";
    }
    finding.cause = "No node can take the pod: " + listed(parts) + ".";
  }

  // Counts the pods of this pod's controller that have no node.
  std::int64_t waiting_pods() {
    const Value* owner = api::controller_reference(pod_);
    const std::string resource = owner == nullptr ? "" : workload_resource(text(*owner, "kind"));
    const Value* found =
        resource.empty() ? nullptr : q_.get(resource, ns_of(pod_), text(*owner, "name")).object;
    if (found == nullptr) return 1;
    return std::ranges::count_if(q_.owned("pods", *found), [](const Item* pod) {
      return !pod->is_ready_pod() && pod->string("status.phase") == "Pending" &&
             Item{pod->json}.part("spec.nodeName").empty();
    });
  }

  // The advice makes room for one pod. Its siblings may need a smaller request.
  void describe_share(Finding& finding, const Shortage& shortage) {
    const std::int64_t pods = waiting_pods(), unit = shortage.resource == "memory" ? 1 << 20 : 1;
    if (pods < 2) return;
    std::vector<std::int64_t> rooms;
    for (const NodeVerdict& verdict : verdicts_) {
      const std::vector<Shortage> lacking = shortages(info_, *verdict.node);
      if (verdict.objections.size() == 1 && lacking.size() == 1) rooms.push_back(lacking[0].free / unit);
    }
    const auto all_fit = [&](std::int64_t request) {
      std::int64_t places = 0;
      for (const std::int64_t room : rooms) places += std::min(room / request, pods);
      return places >= pods;
    };
    const auto requests =
        std::views::iota(std::int64_t{1}, std::min(shortage.free / unit, INT64_MAX - 1) + 1);
    const auto most =
        static_cast<std::int64_t>(std::ranges::partition_point(requests, all_fit) - requests.begin());
    if (most > 0 && most < shortage.free / unit)
      finding.because("The free " + shortage.resource + " is enough for all " + counted(pods, "waiting pod") +
                      " if each requests at most " + amount_text(shortage.resource, most * unit) + ".");
  }

  void describe_nodes(Finding& finding) {
    std::map<std::string, std::pair<Shortage, const NodeVerdict*>> roomiest;  // by resource
    std::map<std::string, Strings> tainted;
    for (const NodeVerdict& verdict : verdicts_) {
      if (!q_.spend(0)) break;
      for (const Shortage& one :
           has(reasons_, "Insufficient") ? shortages(info_, *verdict.node) : std::vector<Shortage>()) {
        auto& [most, on] = roomiest[one.resource];
        // The nodes that are refused for fewer reasons matter more.
        if (on != nullptr &&
            std::pair(on->objections.size(), one.free) <= std::pair(verdict.objections.size(), most.free))
          continue;
        most = one;
        on = &verdict;
      }
      for (const auto& taint : untolerated_taints(info_, *verdict.node))
        tainted[taint_text(taint)].push_back(verdict.node->name);
    }
    for (const auto& [resource, best] : roomiest) {
      const std::int64_t free = best.first.free,
                         shown = resource == "memory" ? free - free % (1 << 20) : free;
      finding.because("The pod requests " + amount_text(resource, best.first.wanted) + " of " + resource +
                      ". The nearest miss is the node " + best.second->node->name + ", where " +
                      amount_text(resource, shown) + " is free.");
    }
    if (roomiest.size() == 1) describe_share(finding, roomiest.begin()->second.first);
    if (has(reasons_, "Pod's node affinity") && !info_.node_selector.empty())
      finding.because("The pod's nodeSelector is " + labels_text(members(pod_, "spec.nodeSelector")) + ".");
    for (const auto& [taint, nodes] : tainted) {
      finding.because("The taint " + taint + " is on " + listed(nodes) + ".");
      if (taint.starts_with("node.kubernetes.io/") && !has(taint, "/unschedulable")) sick_node_ = nodes[0];
    }
    for (const NodeVerdict& verdict : has(reasons_, "free ports") ? verdicts_ : Verdicts()) {
      for (const scheduler::PodInfo* other : verdict.node->pods) {
        if (other->host_ports.conflict_with(info_.host_ports))
          finding.because("On " + verdict.node->name + ", the pod " + other->key() + " has the host port.");
      }
    }
  }

  struct Plan {
    const scheduler::NodeInfo* node = nullptr;
    std::vector<Remedy> remedies = {};
    double cost = 0;
  };

  // Returns the cheapest plan for each combination of objections, the cheapest one first.
  std::vector<Plan> plans() {
    std::map<std::string, Plan> cheapest;
    for (const NodeVerdict& verdict : verdicts_) {
      if (verdict.objections.size() > kMostNames ||
          !q_.spend(200 + info_.node_selector.size() * verdict.node->labels.size()))
        continue;
      Plan plan{verdict.node};
      std::string key;
      for (const scheduler::Objection& objection : verdict.objections) {
        auto remedy = remedy_for(objection, {pod_, info_, *verdict.node, claims_.missing, claims_.similar});
        if (!remedy) break;
        key += objection.reason;
        plan.cost += remedy->cost;
        plan.remedies.push_back(*std::move(remedy));
      }
      if (plan.remedies.size() < verdict.objections.size()) continue;
      if (Plan& best = cheapest[key]; best.node == nullptr || plan.cost < best.cost) best = std::move(plan);
    }
    std::multimap<double, Plan*> by_cost;
    for (auto& [key, plan] : cheapest) by_cost.emplace(plan.cost, &plan);
    std::vector<Plan> sorted;
    for (const auto& [cost, plan] : by_cost) {
      if (sorted.size() < kMostTrials) sorted.push_back(std::move(*plan));
    }
    return sorted;
  }

  // Returns the nodes that accept the pod after the plan's changes.
  Strings try_out(const Plan& plan) {
    Value pod = pod_;
    const scheduler::NodeInfo before = *plan.node;
    scheduler::NodeInfo node = before;
    for (const Remedy& remedy : plan.remedies) {
      if (remedy.change_spec) remedy.change_spec(pod["spec"]);
      if (remedy.change_node) remedy.change_node(node);
    }
    cluster_->set_node(std::move(node));
    Strings names = accepted(judge_nodes(scheduler::pod_info(pod), *cluster_, plugins_));
    cluster_->set_node(before);
    return names;
  }

  void advise(const Plan& plan, const Strings& nodes, Finding& finding) {
    const Value& workload = q_.workload_of(pod_);
    // Of a pod's own spec, only the tolerations can be changed.
    const bool only_tolerates = std::ranges::all_of(plan.remedies, [](const Remedy& one) {
      return !one.change_spec || one.advice.starts_with("tolerate");
    });
    const std::string_view path = &workload == &pod_ && only_tolerates ? "spec" : template_path(workload);
    Value spec = path.empty() ? Value() : at(workload, path);
    Strings advice, commands;
    bool is_manual = false;
    for (const Remedy& remedy : plan.remedies) {
      if (!remedy.advice.empty()) advice.push_back(remedy.advice);
      if (remedy.change_node) commands.push_back(remedy.node_command);
      if (!remedy.change_spec) continue;
      const Value before = spec;
      if (spec.is_object()) remedy.change_spec(spec);
      is_manual = is_manual || spec == before;
    }
    if (!path.empty() && !(spec == at(workload, path)))
      commands.push_back(patch_command(workload, path, spec));
    std::string sentence = join(advice, ", and ") + ". The pod then fits " +
                           (nodes.size() == 1 ? "the node " + nodes[0] : counted(std::ssize(nodes), "node")) +
                           ".";
    sentence[0] = static_cast<char>(sentence[0] - 'a' + 'A');
    advise_change(finding, workload, sentence,
                  is_manual || std::ranges::count(commands, "") > 0 ? "" : join(commands, " && "));
  }

  void propose(Finding& finding) {
    std::vector<Plan> shown;
    for (Plan& plan : plans()) {
      // A plan that needs more changes than one that works is not the smallest change.
      if (shown.size() == kMostAdvice || (!shown.empty() && plan.cost > shown[0].cost + 1.6)) break;
      const Strings nodes = try_out(plan);
      if (nodes.empty()) continue;
      advise(plan, nodes, finding);
      shown.push_back(std::move(plan));
    }
    if (!sick_node_.empty())
      finding.step("Repair the node " + sick_node_ + ".", command({"why", "node/" + sick_node_}));
    if (finding.next.as_array().empty()) advise_in_general(finding, reasons_);
  }

  Inquiry& q_;
  SchedulingState& state_;
  scheduler::Cluster* cluster_ = nullptr;
  const Value& pod_;
  const Claims& claims_;
  const scheduler::PodInfo info_;
  std::vector<scheduler::Plugin> plugins_;
  Verdicts verdicts_;
  bool is_complete_ = true;
  std::string reasons_, sick_node_;
};

// Returns whether something other than the nodes keeps the pod waiting.
bool check_queue(Inquiry& q, const Value& pod) {
  if (const json::Array& gates = items(pod, "spec.schedulingGates"); !gates.empty()) {
    Strings names;
    for (const Value& gate : gates) names.push_back(text(gate, "name"));
    q.add(Level::kCause, "SchedulingGated", pod,
          "The scheduler ignores the pod until a controller removes its scheduling gate " + listed(names) +
              ".")
        .step("Check that controller, or remove the gates yourself.",
              command_on(pod, "patch",
                         {"--type=json", "-p", R"([{"op":"remove","path":"/spec/schedulingGates"}])"}));
    return true;
  }
  const std::string& name = text(pod, "spec.schedulerName");
  if (!name.empty() && name != scheduler::kDefaultScheduler && condition(pod, "PodScheduled").is_null()) {
    const Value& workload = q.workload_of(pod);
    const std::string path(template_path(workload));
    advise_change(
        q.add(Level::kCause, "UnknownScheduler", pod,
              "The pod asks for the scheduler " + name + ", and no such scheduler has looked at it."),
        workload, "Start that scheduler, or use default-scheduler.",
        path.empty() ? "" : patch_command(workload, path + ".schedulerName", scheduler::kDefaultScheduler));
    return true;
  }
  if (const std::string& node = text(pod, "status.nominatedNodeName"); !node.empty()) {
    q.add(Level::kWarning, "Preempting", pod,
          "The pod waits until pods of lower priority have left the node " + node + ".")
        .step("Wait for their grace periods to end.");
    return true;
  }
  return false;
}

void check_untried(Inquiry& q, const Value& pod, const Strings& fitting) {
  if (check_daemon(q, pod, "scheduler")) return;
  const std::int64_t created = time_at(pod, "metadata.creationTimestamp");
  const bool is_late = q.now_ms - created > 60'000 && condition(pod, "PodScheduled").is_null();
  q.add(is_late ? Level::kCause : Level::kWarning, "NotScheduledYet", pod,
        "The scheduler has not placed the pod yet.")
      .because("The pod was created " + q.since(created) + " ago.")
      .because(fitting.empty() ? "" : "It fits " + listed(fitting) + ".")
      .step("If this lasts, check that the scheduler is running.", command({"doctor"}));
}

}  // namespace

void check_pending(Inquiry& q, const Value& pod) {
  if (check_queue(q, pod)) return;
  const Claims claims = check_claims(q, pod);
  const Level level = claims.is_cause ? Level::kEffect : Level::kCause;
  const std::string& message = text(condition(pod, "PodScheduled"), "message");
  if (q.scheduling == nullptr) q.scheduling = std::make_shared<SchedulingState>();
  SchedulingState& state = *q.scheduling;
  const Value& owner = element(items(pod, "metadata.ownerReferences"), "kind", "ReplicaSet");
  const std::string key =
      text(owner.is_null() ? element(items(pod, "metadata.ownerReferences"), "kind", "Job") : owner, "uid");
  if (const auto known = state.of_owner.find(key); known != state.of_owner.end()) {
    Finding& copy = q.add(level, "", pod, "") = known->second;
    copy.object = &pod;
    return;
  }
  const bool is_ours = text(pod, "spec.schedulerName").empty() ||
                       text(pod, "spec.schedulerName") == scheduler::kDefaultScheduler;
  if (is_ours && q.list("nodes", "").empty() && q.may_list("nodes", "") && q.spend(0)) {
    q.add(Level::kCause, "NoNodes", pod, "The cluster has no nodes.")
        .step("Start a kubelet, or join a machine.", command({"node", "--help"}));
    return;
  }
  if (is_ours && q.may_list("nodes", "") && state.simulations++ < kMostSimulations && q.spend(0)) {
    Simulation simulation(q, pod, claims);
    const Strings fitting = simulation.fitting();
    const bool is_loaded = q.spend(0);
    if (is_loaded && fitting.empty()) {
      Finding& finding = q.add(level, "Unschedulable", pod, "");
      simulation.explain(finding);
      if (!key.empty()) state.of_owner.emplace(key, finding);
      return;
    }
    if (is_loaded && simulation.sees_everything() && !claims.is_cause) return check_untried(q, pod, fitting);
  }
  if (message.empty()) return claims.is_cause ? void() : check_untried(q, pod, {});
  advise_in_general(
      q.add(level, "Unschedulable", pod, "The scheduler finds no node for the pod.").because(message),
      message);
}

}  // namespace coxswain::why
