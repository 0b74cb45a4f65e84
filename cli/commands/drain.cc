#include <algorithm>
#include <cstdio>
#include <map>

#include "cli/cordon.h"
#include "cli/drain_plan.h"
#include "cli/waiting.h"
#include "libs/api/rules/selector.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kEvictAgainMs = 5'000, kLookAgainMs = 500;

struct DrainOptions {
  Selection nodes;
  ChangeOptions change;
  DrainRules rules;
  std::string pod_selector;
  std::int64_t grace_period = -1;
  std::string timeout = "0";
  bool disable_eviction = false;
};

class NodeDrain {
 public:
  NodeDrain(Selected& session, const DrainOptions& options, const Change& change, std::string node)
      : api_(*session.api),
        pod_kind_(*session.discovery.find("pods")),
        options_(options),
        change_(change),
        node_(std::move(node)) {}

  api::ApiResult<void> run(const Deadline& deadline) {
    COX_ASSIGN_OR_RETURN(std::vector<Item> pods, list_pods(options_.pod_selector));
    // A DaemonSet that cannot be read counts as existing, so that its pods are not removed by mistake.
    const auto exists = [&](const std::string& ns, const std::string& name) {
      const auto found = api_.get_json({"apps", "v1", "DaemonSet", "daemonsets", true}, ns, name);
      return found.ok() || !client::is_not_found(found.error());
    };
    DrainPlan plan = plan_drain(std::move(pods), options_.rules, exists, system_clock().unix_ms());
    if (!plan.refusal.empty()) return own_error(plan.refusal);
    if (!plan.warning.empty()) complain("Warning: " + plan.warning + "\n");
    for (Item& pod : plan.pods) leaving_.push_back({std::move(pod), Deadline(0)});
    do {
      for (Leaving& pod : leaving_)
        if (!pod.is_accepted && pod.next_try.left_ms() == 0) remove(pod);
      std::erase_if(leaving_, [&](const Leaving& pod) {
        return pod.has_failed || (pod.is_accepted && change_.dry_run() != DryRun::kNone);
      });
      if (!leaving_.empty()) COX_RETURN_IF_ERROR(drop_gone_pods());
      std::fflush(stdout);
    } while (!leaving_.empty() && deadline.pause(kLookAgainMs));
    for (const Leaving& pod : leaving_) {
      errors_.push_back("pod " + pod.item.ns + "/" + pod.item.name +
                        (pod.is_accepted ? " has not stopped" : " could not be evicted") + " within " +
                        options_.timeout);
    }
    if (!errors_.empty()) return own_error(join(errors_, "; "));
    return {};
  }

 private:
  struct Leaving {
    Item item;
    Deadline next_try;
    bool is_accepted = false;
    bool has_failed = false;
  };

  api::ApiResult<std::vector<Item>> list_pods(const std::string& labels) {
    const Selection on_node{.label_selector = labels,
                            .field_selector = "spec.nodeName=" + node_,
                            .chunk_size = options_.nodes.chunk_size};
    std::vector<Item> pods;
    COX_RETURN_IF_ERROR(list_chunks(api_, {&pod_kind_, "", "", ""}, on_node, [&](json::Value chunk) {
      for (Item& pod : listed_items(pod_kind_, std::move(chunk))) pods.push_back(std::move(pod));
    }));
    return pods;
  }

  // The precondition protects a new pod with the same name, which a StatefulSet may have started elsewhere.
  Change::Answer send_removal(const Item& pod) {
    if (change_.dry_run() == DryRun::kClient) return json::Value();
    json::Value how;
    how["preconditions"].set("uid", pod.uid);
    if (options_.grace_period >= 0) how.set("gracePeriodSeconds", options_.grace_period);
    if (change_.dry_run() == DryRun::kServer) how["dryRun"].push_back("All");
    if (options_.disable_eviction) return api_.raw("DELETE", pod.path(), json::write(how));
    json::Value eviction =
        json::Value::object({{"apiVersion", "policy/v1"}, {"kind", "Eviction"}, {"deleteOptions", how}});
    eviction.set("metadata", json::Value::object({{"name", pod.name}, {"namespace", pod.ns}}));
    return api_.raw("POST", pod.path("eviction"), json::write(eviction));
  }

  void remove(Leaving& pod) {
    const Item& item = pod.item;
    if (!options_.disable_eviction || change_.dry_run() != DryRun::kNone)
      say("evicting pod " + item.ns + "/" + item.name + change_.dry_run_suffix() + "\n");
    const Change::Answer answer = send_removal(item);
    pod.is_accepted = answer.ok() || client::is_not_found(answer.error());
    if (pod.is_accepted) return;
    const api::Status& error = answer.error();
    const std::string what = "error when evicting pods/\"" + item.name + "\" -n \"" + item.ns + "\"";
    pod.has_failed = error.code != 429 && error.code != 409 && !client::is_connection_error(error) &&
                     !client::is_namespace_terminating(error);
    if (pod.has_failed) return errors_.push_back(what + ": " + error.message);
    complain(what + " (will retry after 5s): " + error.message + "\n");
    pod.next_try = Deadline(kEvictAgainMs);
  }

  // One list tells about all pods. It has no label selector, because a pod's labels may change.
  api::ApiResult<void> drop_gone_pods() {
    const auto live = list_pods("");
    if (!live.ok())
      return live.error().code >= 500 || live.error().code == 429 ? api::ApiResult<void>() : live.error();
    std::map<std::string_view, const json::Value*> by_uid;
    for (const Item& pod : *live) by_uid[pod.uid] = &pod.object;
    std::erase_if(leaving_, [&](const Leaving& pod) {
      const auto found = by_uid.find(pod.item.uid);
      if (found == by_uid.end())
        say(pod.item.label() + (options_.disable_eviction ? " deleted\n" : " evicted\n"));
      else if (options_.rules.skips(*found->second, system_clock().unix_ms()))
        say(pod.item.label() + " has been terminating for too long: not waiting for it\n");
      else
        return false;
      return true;
    });
    return {};
  }

  client::ApiClient& api_;
  const ServedKind& pod_kind_;
  const DrainOptions& options_;
  const Change& change_;
  const std::string node_;
  std::vector<Leaving> leaving_;
  std::vector<std::string> errors_;
};

int run_drain(const GlobalOptions& global, const DrainOptions& options) {
  const Result<std::int64_t> timeout_ms = parse_timeout("--timeout", options.timeout);
  if (!timeout_ms.ok()) return fail(timeout_ms.error());
  if (const auto selector = api::LabelSelector::parse(options.pod_selector); !selector.ok())
    return fail_usage("--pod-selector: " + selector.error().message);
  Result<Change> change = Change::make(options.change);
  if (!change.ok()) return fail(change.error());
  auto selected = select_objects(global, options.nodes);
  if (!selected || selected->code != 0) return 1;
  // All nodes are cordoned first, so that no pod moves to a node that is drained next.
  for (const Item& node : selected->items)
    if (change->edit(selected->api.get(), node, [](Item& item) { return set_unschedulable(item, true); }) !=
        0)
      return 1;
  std::string pending;
  for (const Item& node : selected->items) {
    const auto drained = NodeDrain(*selected, options, *change, node.name)
                             .run(Deadline(*timeout_ms == 0 ? kWeekMs : *timeout_ms));
    if (drained.ok()) {
      change->report(node.object, "drained");
      continue;
    }
    fail_usage("unable to drain node \"" + node.name + "\" due to error: " + drained.error().message);
    pending += " " + node.name + "\n";
  }
  if (!pending.empty()) complain("There are pending nodes to be drained:\n" + pending);
  return pending.empty() ? 0 : 1;
}

}  // namespace

Command drain_command() {
  auto o = std::make_shared<DrainOptions>();
  return {
      .name = "drain",
      .summary = "Cordon nodes and evict their pods, within the disruption budgets",
      .examples = "Example:\n  coxctl drain node-1 --ignore-daemonsets --timeout=10m",
      .arguments = joined(
          {node_arguments(o->nodes, o->change),
           {{"--ignore-daemonsets", &o->rules.ignore_daemon_sets, "Leave the pods of DaemonSets on the node"},
            {"--delete-emptydir-data", &o->rules.delete_empty_dirs,
             "Also evict pods with an emptyDir volume, whose data is then lost"},
            {"--force", &o->rules.force, "Also evict pods that no controller will create again"},
            {"--pod-selector", &o->pod_selector, "Evict only the pods that match this label selector"},
            {"--grace-period", &o->grace_period, "How many seconds each pod gets to stop"},
            {"--timeout", &o->timeout, "How long to wait for each node at most: 30s, 5m (default: no limit)"},
            {"--skip-wait-for-delete-timeout", &o->rules.skip_deleted_after_s,
             "Do not wait for pods that should have stopped more than this many seconds ago"},
            {"--disable-eviction", &o->disable_eviction,
             "Delete the pods, regardless of disruption budgets"}},
           selection_arguments(o->nodes, kChunkFlag)}),
      .run = [o](const GlobalOptions& global) { return run_drain(global, *o); },
  };
}

}  // namespace coxswain::cli
