// Nodes, claims, and the conditions of all other kinds.
#include <algorithm>

#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/storage_class.h"
#include "libs/api/rules/volume_traits.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

constexpr const char* kClasses = "storageclasses.storage.k8s.io";

void check_unbound(Inquiry& q, const Value& claim) {
  const std::string name = api::storage_class_of(claim), &volume = text(claim, "spec.volumeName");
  const Lookup found = q.get(kClasses, "", name);
  const Value& event = q.warning(claim, "");
  const auto add = [&](Level level, const char* reason, const std::string& why) -> Finding& {
    return q.add(level, reason, claim, "The claim " + name_of(claim) + " has no volume" + why + ".")
        .because(q.event_text(event));
  };
  if (!volume.empty()) {
    const bool is_missing = q.get("persistentvolumes", "", volume).is_missing;
    add(Level::kCause, "VolumeUnavailable",
        ", because the PersistentVolume " + volume +
            (is_missing ? " does not exist" : " is taken or does not match"))
        .step("Compare the claim with the volumes.", command({"get", "persistentvolumes"}));
  } else if (found.is_missing) {
    Strings classes;
    for (const Item* one : q.list(kClasses, "")) classes.push_back(one->name());
    add(Level::kCause, "MissingStorageClass", ", because the StorageClass " + name + " does not exist")
        .because(classes.empty() ? "" : "The cluster has " + listed(classes) + ".")
        .step("Create the claim again with a class that exists: its class cannot be changed.",
              command_on(claim, "get", {"-o", "yaml"}));
  } else if (found.object != nullptr && text(*found.object, "volumeBindingMode") == "WaitForFirstConsumer" &&
             event.is_null() && members(claim, "metadata.annotations").find(api::kSelectedNode) == nullptr) {
    add(Level::kNote, "WaitsForPod", " until a pod that uses it gets a node")
        .step("Create a pod that mounts the claim.");
  } else if (name.empty() ||
             (found.object != nullptr && text(*found.object, "provisioner") == api::kNoProvisioner)) {
    add(Level::kCause, "NoMatchingVolume",
        ", because no free PersistentVolume matches it, and no provisioner creates one")
        .step("Create a volume with the claim's class, size and access modes.",
              command({"get", "persistentvolumes"}));
  } else {
    const bool is_new = event.is_null() && q.now_ms - time_at(claim, "metadata.creationTimestamp") < 30'000;
    const std::string by =
        found.object != nullptr ? text(*found.object, "provisioner") : "of the class " + name;
    add(is_new ? Level::kWarning : Level::kCause, "NotProvisioned",
        ", because the provisioner " + by + " has not created one")
        .step(event.is_null() ? "Check that this provisioner is installed and running."
                              : "Correct what the event names.",
              command_on(claim, "describe"));
  }
}

bool ends_with_any(const std::string& type, std::initializer_list<std::string_view> ends) {
  return std::ranges::any_of(ends, [&](std::string_view end) { return type.ends_with(end); });
}

}  // namespace

void check_node(Inquiry& q, const Value& node) {
  if (!is_true(node, "Ready")) {
    const Value& ready = condition(node, "Ready");
    const std::int64_t changed = time_at(ready, "lastTransitionTime");
    q.add(Level::kCause, "NodeDown", node,
          is_false(node, "Ready")
              ? "The kubelet of the node " + name_of(node) + " reports that it cannot run pods."
              : "The node " + name_of(node) +
                    " does not answer: its machine, its network or its kubelet is down.")
        .because(condition_text(ready))
        .because(changed == 0 ? "" : "That began " + q.since(changed) + " ago.")
        .step("Run this on the node's machine.", command({"doctor"}))
        .step("Only if the machine is gone for good, delete the node, so that its pods are replaced.",
              command_on(node, "delete"));
    return;
  }
  for (const Value& one : items(node, "status.conditions")) {
    const std::string& type = text(one, "type");
    if (text(one, "status") != "True" || !ends_with_any(type, {"Pressure", "Unavailable"}) || !q.spend(0))
      continue;
    q.add(Level::kCause, "NodePressure", node,
          "The node " + name_of(node) + " has the condition " + type +
              ", so it refuses new pods and may evict others.")
        .because(condition_text(one))
        .step("See what runs there.", command_on(node, "describe"));
  }
  if (at(node, "spec").get_bool("unschedulable"))
    q.add(Level::kWarning, "Cordoned", node,
          "The node " + name_of(node) + " is cordoned, so it gets no new pods.")
        .step("Let it take pods again.", command({"uncordon", name_of(node)}));
}

bool check_node_of(Inquiry& q, const Value& pod) {
  const std::string& name = text(pod, "spec.nodeName");
  const Lookup node = q.get("nodes", "", name);
  if (node.is_missing) {
    q.add(Level::kCause, "MissingNode", pod, "The pod's node " + name + " does not exist.")
        .step("Correct nodeName, or wait until the controller-manager removes the pod.",
              command({"get", "nodes"}));
    return true;
  }
  if (node.object == nullptr || is_true(*node.object, "Ready")) return false;
  q.examine(*node.object);
  q.add(Level::kEffect, "OnDeadNode", pod, "The pod is on the node " + name + ", which is not ready.")
      .step("Repair the node.", command_on(*node.object, "why"));
  return true;
}

void check_claim(Inquiry& q, const Value& claim) {
  const std::string& phase = text(claim, "status.phase");
  if (phase == "Bound") return check_conditions(q, claim);
  if (phase != "Lost") return check_unbound(q, claim);
  q.add(Level::kCause, "VolumeLost", claim,
        "The PersistentVolume " + text(claim, "spec.volumeName") + " of the claim " + name_of(claim) +
            " is gone.")
      .step("Create that volume again, or replace the claim and restore its data.",
            command({"get", "persistentvolumes"}));
}

// Conditions have no common polarity, so only those with a well-known kind of name are judged.
void check_conditions(Inquiry& q, const Value& object) {
  for (const Value& one : items(object, "status.conditions")) {
    const std::string &type = text(one, "type"), &status = text(one, "status");
    const bool is_bad =
        type.starts_with("Not") || ends_with_any(type, {"Failed", "Failure", "Error", "Degraded", "Stalled",
                                                        "Denied", "Pressure", "Unavailable"});
    const bool is_good =
        ends_with_any(type, {"Ready", "Available", "Healthy", "Synced", "Established", "Accepted",
                             "Programmed", "Succeeded", "ResolvedRefs", "Reconciled"});
    if (!(is_bad ? status == "True" : is_good && status != "True") || !q.spend(0)) continue;
    q.add(status == "Unknown" ? Level::kWarning : Level::kCause, "Condition", object,
          "The " + title_of(object) + " reports that " + type + " is " + status + ".")
        .because(condition_text(one))
        .because(q.event_text(q.warning(object, "")))
        .step("Read its status and events, and the log of its controller.", command_on(object, "describe"));
  }
  const std::int64_t generation = number(object, "metadata.generation"),
                     observed = number(object, "status.observedGeneration", generation);
  if (observed < generation && observed > 0)
    q.add(Level::kWarning, "NotObserved", object,
          "The controller of the " + title_of(object) + " has not acted on its latest change yet.")
        .step("If this lasts, check that the controller is running.");
}

}  // namespace coxswain::why
