// Why a deleted object is still there.
#include <algorithm>

#include "libs/api/rules/ephemeral_volume.h"
#include "libs/api/rules/local_volume.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

constexpr std::int64_t kUsualMs = 10'000;  // a deletion that takes less is not stuck
constexpr std::size_t kMostFollowed = 20;

// Examines the objects among these that are being deleted, too. Returns whether that has explained anything.
bool follow(Inquiry& q, const Items& remaining, Strings& names) {
  bool is_explained = false;
  std::size_t followed = 0;
  for (Item* item : remaining) {
    if (!q.spend(50)) break;
    names.push_back(std::string(item->string("kind")) + " " + item->name());
    if (item->is_deleted() && ++followed <= kMostFollowed)
      is_explained = q.examine(q.open(*item)) || is_explained;
  }
  return is_explained;
}

void check_dependents(Inquiry& q, const Value& owner, Finding& finding) {
  Items blocking;
  for (const std::string& resource : q.source.namespaced_resources()) {
    if (resource.starts_with("events") || !q.may_list(resource, ns_of(owner))) continue;
    for (Item* item : q.owned(resource, owner)) {
      if (blocking.size() == 100 || !q.spend(0)) break;
      if (element(items(q.open(*item), "metadata.ownerReferences"), "uid", text(owner, "metadata.uid"))
              .get_bool("blockOwnerDeletion"))
        blocking.push_back(item);
    }
  }
  Strings names;
  if (follow(q, blocking, names)) finding.level = Level::kEffect;
  finding.cause = "The " + title_of(owner) + " stays until the garbage collector has deleted its dependents.";
  finding.because(names.empty() ? "None of them is left among the objects that you may list."
                                : "These are left: " + listed(names) + ".");
}

void check_claim_in_use(Inquiry& q, const Value& claim, Finding& finding) {
  Items users;
  for (Item* item : q.list("pods", ns_of(claim))) {
    if (!q.spend(50)) break;
    if (!has(item->json, '"' + name_of(claim) + '"') && !name_of(claim).starts_with(item->name() + "-"))
      continue;
    const Value& pod = q.open(*item);
    if (std::ranges::any_of(items(pod, "spec.volumes"), [&](const Value& volume) {
          return name_of(claim) == (at(volume, "ephemeral").is_null()
                                        ? text(volume, "persistentVolumeClaim.claimName")
                                        : api::ephemeral_claim_name(name_of(pod), text(volume, "name")));
        }))
      users.push_back(item);
  }
  Strings names;
  if (follow(q, users, names)) finding.level = Level::kEffect;
  finding.reason = "ClaimInUse";
  finding.cause = "The claim " + name_of(claim) + " stays until no pod uses it.";
  if (users.empty()) return void(finding.step("See which pods use it.", command_on(claim, "describe")));
  finding.because("It is used by " + listed(names) + ".")
      .step("Delete the pods that use it. The claim then goes, and its data may go with it.",
            command_on(q.open(*users[0]), "delete"));
}

// Returns whether a claim or a volume names the class, or may do so unseen by the caller.
bool check_attributes_class_in_use(Inquiry& q, const Value& attributes_class, Finding& finding) {
  constexpr std::string_view kPaths[] = {"spec.volumeAttributesClassName",
                                         "status.currentVolumeAttributesClassName",
                                         "status.modifyVolumeStatus.targetVolumeAttributesClassName"};
  Items users;
  bool sees_all = true;
  for (const char* resource : {"persistentvolumeclaims", "persistentvolumes"}) {
    sees_all = sees_all && q.may_list(resource, "");
    for (Item* item : q.list(resource, "")) {
      if (!q.spend(50)) break;
      if (std::ranges::any_of(kPaths,
                              [&](auto path) { return item->string(path) == name_of(attributes_class); }))
        users.push_back(item);
    }
  }
  if (users.empty() && sees_all) return false;
  finding.cause = "The " + title_of(attributes_class) + " stays until no claim or volume names it.";
  if (users.empty()) {
    finding.step("Ask a user who may list all claims and volumes to repeat this command.");
    return true;
  }
  Strings names;
  if (follow(q, users, names)) finding.level = Level::kEffect;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (const std::string ns(users[i]->string("metadata.namespace")); !ns.empty()) names[i] += " in " + ns;
  }
  finding.reason = "AttributesClassInUse";
  finding.because("It is named by " + listed(names) + ".")
      .step(
          "Give them another volumeAttributesClassName, and wait for the change. A claim that is not "
          "bound cannot be changed: delete it if its data is no longer needed.",
          command_on(q.open(*users[0]), "edit"));
  return true;
}

// Names the client that has added the finalizer, or "".
std::string manager_of(const Value& object, const std::string& finalizer) {
  for (const Value& entry : items(object, "metadata.managedFields")) {
    if (members(entry, "fieldsV1.f:metadata.f:finalizers").find("v:" + json::write(finalizer)) != nullptr)
      return text(entry, "manager");
  }
  return "";
}

std::string remover_of(const std::string& finalizer) {
  if (finalizer == api::kLocalFinalizer) return "the kubelet of its node, after it has deleted the files,";
  if (finalizer == "service.kubernetes.io/load-balancer-cleanup") return "the cloud-controller-manager";
  if (finalizer == "orphan" || finalizer == "batch.kubernetes.io/job-tracking" ||
      finalizer == api::kAttributesClassProtection || finalizer.starts_with("networking.k8s.io/"))
    return "the controller-manager";
  return "the controller that added it";
}

void check_finalizer(Inquiry& q, const Value& object, std::size_t index, Level level) {
  const std::string finalizer = plain(items(object, "metadata.finalizers")[index]),
                    &kind = text(object, "kind");
  Finding& finding = q.add(
      level, "Finalizer", object,
      "The " + kind + " stays until " + remover_of(finalizer) + " removes the finalizer " + finalizer + ".");
  const std::int64_t deleted = time_at(object, "metadata.deletionTimestamp") -
                               1000 * number(object, "metadata.deletionGracePeriodSeconds");
  finding.because("It was deleted " + q.since(deleted) + " ago.");
  // Any object can have these finalizers, and a custom one could name the claim of another tenant.
  const bool is_core = text(object, "apiVersion") == "v1";
  if (finalizer == api::kClaimProtection && is_core && kind == "PersistentVolumeClaim")
    return check_claim_in_use(q, object, finding);
  if (finalizer == api::kVolumeProtection && is_core && kind == "PersistentVolume" &&
      text(object, "status.phase") == "Bound") {
    const std::string &ns = text(object, "spec.claimRef.namespace"),
                      &claim = text(object, "spec.claimRef.name");
    finding.cause = "The PersistentVolume stays until its claim " + ns + "/" + claim + " is gone.";
    return void(finding.step("Delete the claim if its data is no longer needed.",
                             command({"delete", "persistentvolumeclaim/" + claim}, ns)));
  }
  if (finalizer == api::kAttributesClassProtection && kind == "VolumeAttributesClass" &&
      text(object, "apiVersion").starts_with("storage.k8s.io/") &&
      check_attributes_class_in_use(q, object, finding))
    return;
  if (finalizer == "foregroundDeletion") {
    finding.reason = "WaitsForDependents";
    check_dependents(q, object, finding);
  } else if (finalizer == "customresourcecleanup.apiextensions.k8s.io" &&
             text(object, "apiVersion").starts_with("apiextensions.k8s.io/")) {
    // The name of another kind of object, such as a Role, could be a flag of the suggested command.
    Strings names;
    if (follow(q, q.list(name_of(object), ""), names)) finding.level = Level::kEffect;
    if (Finding* conversion = check_conversion(q, object)) {
      finding.level = Level::kEffect;
      conversion->step(
          "If the webhook is gone for good, turn the conversion off. Controllers may then misread the "
          "objects.",
          command_on(
              object, "patch",
              {"--type=merge", "-p", R"({"spec":{"conversion":{"strategy":"None","webhook":null}}})"}));
    }
    finding.cause = "The CustomResourceDefinition stays until all its objects are gone.";
    return void(finding.because(names.empty() ? "" : "These are left: " + listed(names) + ".")
                    .step("List them.", command({"get", name_of(object), "-A"})));
  } else {
    const std::string manager = manager_of(object, finalizer);
    finding.because(manager.empty() ? "" : "The finalizer was added by " + manager + ".")
        .step("Check that this controller is running, and read its log.");
  }
  // The test keeps the command from removing another finalizer if the list has changed meanwhile.
  const std::string path = "/metadata/finalizers/" + std::to_string(index);
  const Value patch = Value::array({Value::object({{"op", "test"}, {"path", path}, {"value", finalizer}}),
                                    Value::object({{"op", "remove"}, {"path", path}})});
  finding.step("As a last resort, remove the finalizer. What it should have cleaned up is then left behind.",
               command_on(object, "patch", {"--type=json", "-p", json::write(patch)}));
}

void check_stopping_pod(Inquiry& q, const Value& pod) {
  const std::int64_t deadline = time_at(pod, "metadata.deletionTimestamp");
  if (q.now_ms < deadline + kUsualMs) {
    q.add(Level::kNote, "Stopping", pod,
          "The pod is stopping, and has a grace period of " +
              plain(at(pod, "metadata.deletionGracePeriodSeconds")) + " seconds.")
        .step("Wait. A program that ignores SIGTERM is killed when the period ends.");
    return;
  }
  const bool is_node_down = check_node_of(q, pod);
  if (is_node_down) q.findings.pop_back();
  q.add(is_node_down && q.get("nodes", "", text(pod, "spec.nodeName")).object != nullptr ? Level::kEffect
                                                                                         : Level::kCause,
        "KubeletSilent", pod,
        "The pod stays until the kubelet of the node " + text(pod, "spec.nodeName") +
            " confirms that its containers have stopped.")
      .because("Its grace period ended " + q.since(deadline) + " ago.")
      .because(q.event_text(q.warning(pod, "FailedKillPod")))
      .step(
          "Only if you are sure that its containers no longer run, remove the pod without that confirmation.",
          command_on(pod, "delete", {"--force", "--grace-period=0"}));
}

void check_namespace(Inquiry& q, const Value& ns, Level level) {
  bool is_explained = false;
  if (is_true(ns, "NamespaceDeletionDiscoveryFailure"))
    is_explained = q.examine_all(q.list("apiservices.apiregistration.k8s.io", ""));
  const bool has_failed_conversion =
      text(condition(ns, "NamespaceDeletionContentFailure"), "message").contains("conversion webhook");
  Strings names;
  for (const std::string& resource : q.source.namespaced_resources()) {
    if (resource.starts_with("events") || !q.may_list(resource, name_of(ns))) continue;
    const Items& left = q.list(resource, name_of(ns));
    is_explained = follow(q, left, names) || is_explained;
    // The group of a custom resource has a dot.
    if (!has_failed_conversion || left.empty() || std::ranges::count(resource, '.') < 2) continue;
    const Value* definition = q.get("customresourcedefinitions.apiextensions.k8s.io", "", resource).object;
    if (definition != nullptr && check_conversion(q, *definition) != nullptr) is_explained = true;
  }
  if (!is_explained && level == Level::kCause) is_explained = check_daemon(q, ns, "controller-manager");
  Finding& finding = q.add(is_explained ? Level::kEffect : level, "NamespaceNotEmpty", ns,
                           "The namespace stays until the controller-manager has deleted everything in it.");
  finding.because(names.empty() ? "" : "These are left: " + listed(names) + ".");
  for (const Value& one : items(ns, "status.conditions"))
    finding.because(text(one, "status") == "True" ? text(one, "message") : "");
  for (const Value& finalizer : items(ns, "spec.finalizers"))
    finding.because(plain(finalizer) == "kubernetes"
                        ? ""
                        : "Another controller must remove " + plain(finalizer) + " from spec.finalizers.");
  finding.step(
      "Remove what holds its content. Do not remove the namespace's own finalizer: the content would stay in "
      "the store.");
}

}  // namespace

void check_deletion(Inquiry& q, const Value& object) {
  const std::string kind = text(object, "apiVersion") == "v1" ? text(object, "kind") : "";
  const Level level =
      q.now_ms - time_at(object, "metadata.deletionTimestamp") < kUsualMs ? Level::kWarning : Level::kCause;
  if (kind == "Pod" && number(object, "metadata.deletionGracePeriodSeconds") > 0) {
    check_stopping_pod(q, object);
    if (level == Level::kWarning) return;
  }
  if (kind == "Namespace" && !items(object, "spec.finalizers").empty()) check_namespace(q, object, level);
  for (std::size_t i = 0; i < std::min(items(object, "metadata.finalizers").size(), kMostFollowed); ++i)
    check_finalizer(q, object, i, level);
}

}  // namespace coxswain::why
