// Kubelets write the objects of their own node only: its Node, its lease, and the pods that are bound to it.
#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/mirror_pod.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/common/pki/signer.h"
#include "libs/registry/admission/mirror_pod.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/authorization/pod_references.h"
#include "libs/registry/documents/entry_limit.h"

namespace coxswain::registry {
namespace {

// The labels with Kubernetes prefixes that a kubelet may set itself.
constexpr std::string_view kKubeletLabels[] = {"kubernetes.io/hostname",
                                               "kubernetes.io/os",
                                               "kubernetes.io/arch",
                                               "beta.kubernetes.io/os",
                                               "beta.kubernetes.io/arch",
                                               "beta.kubernetes.io/instance-type",
                                               "topology.kubernetes.io/region",
                                               "topology.kubernetes.io/zone",
                                               "failure-domain.beta.kubernetes.io/region",
                                               "failure-domain.beta.kubernetes.io/zone"};

// Administrators use these labels to control where pods run, so a node must not set them on itself.
bool is_reserved(std::string_view label) {
  const std::size_t slash = label.find('/');
  if (slash == std::string_view::npos) return false;
  const std::string domain = "." + std::string(label.substr(0, slash));
  if (domain.ends_with(".node.kubernetes.io") || domain.ends_with(".kubelet.kubernetes.io")) return false;
  return (domain.ends_with(".kubernetes.io") || domain.ends_with(".k8s.io")) &&
         std::find(std::begin(kKubeletLabels), std::end(kKubeletLabels), label) == std::end(kKubeletLabels);
}

// Returns a label that the write adds, changes or removes and for which `counts` is true, or "".
std::string changed_label(const Operation& operation, bool (*counts)(std::string_view label)) {
  const json::Value* const now = &operation.object;
  for (const auto& [from, than] : {std::pair(now, operation.old), std::pair(operation.old, now)}) {
    const json::Value* labels = from == nullptr ? nullptr : from->find_path({"metadata", "labels"});
    if (labels == nullptr || !labels->is_object()) continue;
    for (const auto& [name, value] : labels->as_object()) {
      if (!counts(name)) continue;
      const json::Value* other = than == nullptr ? nullptr : than->find_path({"metadata", "labels", name});
      if (other == nullptr || !(*other == value)) return std::string(name);
    }
  }
  return {};
}

// For a new object, a list that is not empty counts as a change.
bool changes_list(const Operation& operation, std::initializer_list<std::string_view> path) {
  const json::Array& now = json::list_at_path(operation.object, path);
  return operation.old == nullptr ? !now.empty() : !(json::list_at_path(*operation.old, path) == now);
}

bool changes_member(const Operation& operation, std::initializer_list<std::string_view> path) {
  const json::Value* before = operation.old == nullptr ? nullptr : operation.old->find_path(path);
  const json::Value* after = operation.object.find_path(path);
  return before == nullptr || after == nullptr ? before != after : !(*before == *after);
}

// An object with very many values reaches the limits for its memory (documents/entry_limit.h) and its
// defaults. Administrators could then not taint the Node, and controllers could not mark the pod as not
// ready.
bool has_too_many_values(const Operation& operation, std::string_view part, std::size_t most) {
  const auto count = [part](const json::Value* object) {
    const json::Value* value = object == nullptr ? nullptr : object->find(part);
    return value == nullptr ? 0 : values_in(*value);
  };
  const std::size_t values = count(&operation.object);
  return values > most && values > count(operation.old);
}

// A ReplicaSet would adopt a mirror pod that has no controller, and then delete one of its real pods as
// surplus.
bool is_controlled_by_node(AdmissionView& view, const json::Value& pod, const std::string& name) {
  const json::Array& owners = json::list_at_path(pod, {"metadata", "ownerReferences"});
  const json::Value* node = view.find("", "nodes", "", name);
  if (owners.size() != 1 || node == nullptr) return false;
  const json::Value& owner = owners.front();
  return owner.get_string("apiVersion") == "v1" && owner.get_string("kind") == "Node" &&
         owner.get_string("name") == name && owner.get_bool("controller") &&
         !owner.get_bool("blockOwnerDeletion") &&
         owner.get_string("uid") == node->get_string_path({"metadata", "uid"});
}

// Whether a kubelet only removes its finalizer from a deleted volume on its own disk. The other finalizers
// protect the volume for others, and with an owner it could block the deletion of any object.
bool ends_own_volume(const Operation& operation, std::string_view node) {
  if (operation.old == nullptr || operation.old->find_path({"metadata", "deletionTimestamp"}) == nullptr ||
      !api::is_on_disk_of(*operation.old, node))
    return false;
  const auto other_finalizers = [](const json::Value& volume) {
    json::Array finalizers = json::list_at_path(volume, {"metadata", "finalizers"});
    std::erase(finalizers, json::Value(api::kLocalFinalizer));
    return finalizers;
  };
  return other_finalizers(*operation.old) == other_finalizers(operation.object) &&
         !changes_member(operation, {"spec"}) && !changes_list(operation, {"metadata", "ownerReferences"});
}

// A node may read the objects that its pods reference, so its mirror pods must not reference any.
std::string refuse_references(const json::Value& mirror_pod, const std::string& self) {
  const std::string refusal = self + "can not create pods that reference ";
  if (const std::vector<PodReference> named = references_of(mirror_pod); !named.empty())
    return refusal + std::string(named.front().resource);
  return json::list_at_path(mirror_pod, {"spec", "resourceClaims"}).empty() ? "" : refusal + "resourceclaims";
}

// Mirror pods can disturb the workloads of other nodes, and only Kubernetes' kubelet needs them.
std::string refuse_mirror_pod(AdmissionView& view, const Operation& operation, const std::string& self) {
  if (std::string refusal = refuse_references(operation.object, self); !refusal.empty()) return refusal;
  if (view.user_may({.verb = "create", .resource = "pods", .subresource = "mirror", .ns = operation.ns}))
    return {};
  return self +
         "can only create mirror pods if a role allows it to create \"pods/mirror\" in their namespace";
}

std::string refuse_for_status(const Operation& operation, const std::string& self) {
  if (!changed_label(operation, [](std::string_view) { return true; }).empty())
    return self + "cannot update labels through pod status";
  // `apply` and `undelete` would act on these annotations with the permissions of their user.
  if (changes_member(operation, {"metadata", "annotations"}))
    return self + "cannot update annotations through pod status";
  if (changes_list(operation, {"status", "resourceClaimStatuses"}))
    return self + "cannot update resource claim statues";  // Kubernetes has the same typo
  if (changes_member(operation, {"status", "extendedResourceClaimStatus"}))
    return self + "cannot update extended resource claim status";
  return {};
}

std::int64_t grace_of_deletion(const json::Value& pod) {
  return json::member_or_null(pod, "metadata").get_int("deletionGracePeriodSeconds");
}

// Each step would add a version of the pod to the history, for which its namespace pays.
bool shortens_grace_period_in_steps(const Operation& operation) {
  if (operation.action != Action::kDelete || operation.old == nullptr) return false;
  const std::int64_t seconds = grace_of_deletion(operation.object);
  return seconds > 0 && seconds < grace_of_deletion(*operation.old);
}

// The tokens of a pod stay valid until its grace period is over, and later deletions keep that period.
bool prolongs_grace_period(const Operation& operation) {
  if (operation.action != Action::kDelete || operation.old == nullptr) return false;
  const json::Value* spec = operation.old->find("spec");
  const std::int64_t own = spec == nullptr ? 0 : spec->get_int("terminationGracePeriodSeconds", 30);
  return grace_of_deletion(operation.object) >
         std::max({own, grace_of_deletion(*operation.old), std::int64_t{1}});
}

std::string refuse_for_pod(AdmissionView& view, const Operation& operation, const std::string& node,
                           const std::string& self) {
  const json::Value& pod = operation.old != nullptr ? *operation.old : operation.object;
  const bool is_new = operation.subresource.empty() && operation.action == Action::kCreate;
  if (is_new && !api::is_mirror_pod(pod))
    return "pod does not have \"kubernetes.io/config.mirror\" annotation, " + self +
           "can only create mirror pods";
  if (pod.get_string_path({"spec", "nodeName"}) != node)
    return self + "can only write pods with spec.nodeName set to itself";
  if (is_new && !is_controlled_by_node(view, pod, node))
    return self + "can only create pods with a controller owner reference set to itself";
  // A finalizer would keep the pod, and so its deleted namespace, even after the node is gone.
  // A deletion adds or removes one with its propagationPolicy.
  if (changes_list(operation, {"metadata", "finalizers"}))
    return self + "is not allowed to modify finalizers";
  if (prolongs_grace_period(operation))
    return self + "can not give a pod a longer grace period than its terminationGracePeriodSeconds";
  if (shortens_grace_period_in_steps(operation))
    return self + "can only shorten the grace period of a pod to 0";
  const std::size_t most_values = 2'000 + 20 * values_in(json::member_or_null(pod, "spec"));
  if (has_too_many_values(operation, "status", most_values))
    return self + "can not give this pod a status with more than " + std::to_string(most_values) + " values";
  if (is_new) return refuse_mirror_pod(view, operation, self);
  return operation.subresource == "status" && operation.old != nullptr ? refuse_for_status(operation, self)
                                                                       : "";
}

std::size_t count_entries(const json::Value& node) {
  std::size_t count = json::list_at_path(node, {"metadata", "finalizers"}).size();
  for (const char* name : {"labels", "annotations"})
    if (const json::Value* map = node.find_path({"metadata", name}); map != nullptr && map->is_object())
      count += map->as_object().size();
  return count;
}

std::string refuse_for_node(const Operation& operation, const std::string& node, const std::string& self) {
  if (operation.name != node) return self + "is not allowed to modify node \"" + operation.name + "\"";
  if (operation.action == Action::kDelete) return {};
  if (const std::string label = changed_label(operation, is_reserved); !label.empty())
    return self + "is not allowed to modify labels: " + label;
  // Taints keep pods away from a node, so the node must not remove them itself. If it could name a missing
  // owner, the garbage collector would delete the Node, which could then register again without taints.
  if (operation.old != nullptr && changes_list(operation, {"spec", "taints"}))
    return self + "is not allowed to modify taints";
  // The administrator's next `apply` removes the fields that this annotation names, such as taints.
  constexpr const char* kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";
  if (changes_member(operation, {"metadata", "annotations", kLastApplied}))
    return self + "is not allowed to modify the annotation " + kLastApplied;
  // The controller-manager adds a timestamp to taints, so too many taints could make the Node too large for
  // further changes.
  constexpr std::size_t kMostTaints = 100;
  if (operation.old == nullptr &&
      json::list_at_path(operation.object, {"spec", "taints"}).size() > kMostTaints)
    return self + "is not allowed to register with more than " + std::to_string(kMostTaints) + " taints";
  // If two Nodes have the same pod CIDR, traffic goes to the older one. So a node without a CIDR could take
  // over the CIDR of a newer node.
  if (operation.old != nullptr && changes_list(operation, {"spec", "podCIDRs"}))
    return self + "is not allowed to modify podCIDRs";
  if (changes_list(operation, {"metadata", "ownerReferences"}))
    return self + "is not allowed to modify ownerReferences";
  // With a finalizer, the node could survive its deletion, and later register again without its taints.
  if (changes_list(operation, {"metadata", "finalizers"}))
    return self + "is not allowed to modify finalizers";
  // The node must stay below the entry limit (documents/entry_limit.h), so that administrators can still add
  // labels and annotations.
  const std::size_t had = operation.old == nullptr ? 0 : count_entries(*operation.old);
  if (count_entries(operation.object) > std::max(had, kMostEntries / 2))
    return self + "is not allowed to give its Node more than " + std::to_string(kMostEntries / 2) +
           " labels, annotations and finalizers";
  constexpr std::size_t kMostValues = 10'000;
  if (has_too_many_values(operation, "status", kMostValues) ||
      has_too_many_values(operation, "spec", kMostValues))
    return self + "is not allowed to give its Node more than " + std::to_string(kMostValues) + " values";
  // A Node that is as large as the store allows could not be tainted or cordoned.
  constexpr std::size_t kMostBytes = 1 << 20;
  if (json::write_start(operation.object, kMostBytes + 1).size() > kMostBytes)
    return self + "is not allowed to write a Node of more than 1 MiB";
  return {};
}

// An approver may check only the signer's name, and would then approve a certificate for another node.
std::string refuse_for_signing_request(const Operation& operation, const std::string& node) {
  const std::string signer = operation.object.get_string_path({"spec", "signerName"});
  if (operation.old != nullptr ||
      (signer != "kubernetes.io/kubelet-serving" && signer != "kubernetes.io/kube-apiserver-client-kubelet"))
    return {};
  const Result<pki::RequestedNames> names =
      pki::requested_names(base64_decode(operation.object.get_string_path({"spec", "request"})).value_or(""));
  if (!names.ok()) return "unable to parse csr: " + names.error().message;
  if (names->common_names == std::vector{operation.user->name}) return {};
  return "can only create a node CSR with CN=system:node:" + node;
}

// With a finalizer and an owner reference, a Lease or CSINode could block the deletion of any object.
std::string refuse_for_dependent(const Operation& operation, const std::string& node,
                                 const std::string& self) {
  if (changes_list(operation, {"metadata", "finalizers"}))
    return self + "is not allowed to modify finalizers";
  const json::Array& owners = json::list_at_path(operation.object, {"metadata", "ownerReferences"});
  if (owners.empty() || !changes_list(operation, {"metadata", "ownerReferences"})) return {};
  if (owners.size() == 1 && owners[0].get_string("apiVersion") == "v1" &&
      owners[0].get_string("kind") == "Node" && owners[0].get_string("name") == node &&
      !owners[0].get_bool("blockOwnerDeletion"))  // the uid can be that of any object
    return {};
  return self + "can only name its own Node as an owner, without blockOwnerDeletion";
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (is_event(operation.group, operation.resource) && is_daemon_of_node(*operation.user) &&
      (changes_list(operation, {"metadata", "finalizers"}) ||
       changes_list(operation, {"metadata", "ownerReferences"})))
    return "the daemons of a node are not allowed to modify the finalizers or ownerReferences of events";
  const std::optional<std::string_view> node = node_of(*operation.user);
  if (!node) return {};
  const std::string name(*node), self = "node \"" + name + "\" ";
  if (operation.group.empty() && operation.resource == "pods")
    return refuse_for_pod(view, operation, name, self);
  if (operation.group.empty() && operation.resource == "nodes") return refuse_for_node(operation, name, self);
  if (operation.group == "certificates.k8s.io" && operation.resource == "certificatesigningrequests")
    return refuse_for_signing_request(operation, name);
  if (operation.resource == "csinodes" && operation.name != name)
    return "can only access CSINode with the same name as the requesting node";
  if (operation.group.empty() && operation.resource == "persistentvolumes" &&
      !ends_own_volume(operation, *node))
    return self + "can only remove its own finalizer from deleted persistentvolumes on its own disk";
  // Upstream kubelets update claims to report the progress of a volume resize. Coxswain's kubelets do not
  // resize volumes.
  if (operation.group.empty() && operation.resource == "persistentvolumeclaims")
    return self + "is not allowed to modify persistentvolumeclaims";
  if (operation.resource == "leases" && (operation.ns != "kube-node-lease" || operation.name != *node))
    return "can only access node lease with the same name as the requesting node";
  if (operation.resource == "leases" || operation.resource == "csinodes")
    return refuse_for_dependent(operation, name, self);
  return {};
}

// The errors of the other plugins would tell a node which ServiceAccounts and limits a namespace has.
std::string refuse_early(AdmissionView& view, Operation& operation) {
  const bool is_new_pod = operation.action == Action::kCreate && operation.group.empty() &&
                          operation.resource == "pods" && operation.subresource.empty();
  if (!is_new_pod || operation.user == nullptr || !node_of(*operation.user)) return {};
  // In Kubernetes, these refusals come first.
  const std::string first = api::is_mirror_pod(operation.object) ? check_mirror_pod(operation.object) : "";
  return first.empty() ? refuse(view, operation) : first;
}

}  // namespace

AdmissionPlugin node_restriction() {
  return {.name = "NodeRestriction", .order = 5, .mutate = refuse_early, .validate = refuse};
}

}  // namespace coxswain::registry
