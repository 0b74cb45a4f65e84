// A pod runs where the volumes of its PersistentVolumeClaims can be used. A claim whose StorageClass waits
// for the first pod (WaitForFirstConsumer) gets the smallest free volume that the node of this pod can use,
// or else a new one.
#include <algorithm>

#include "libs/api/rules/ephemeral_volume.h"
#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/node_affinity.h"
#include "libs/common/json/json.h"
#include "libs/common/json/members.h"
#include "libs/scheduling/plugin.h"
#include "libs/scheduling/plugins/volume_claim.h"

namespace coxswain::scheduler {
namespace {

constexpr std::int64_t kBindingMs = 600'000;  // the timeout for volume binding, as in Kubernetes
constexpr std::size_t kMostClaims = 500, kMostUnboundClaims = 64;
constexpr const char* kFarVolume = "node(s) didn't match PersistentVolume's node affinity";

// Views of the objects, with only the fields that the plugin needs.
struct Volume {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "PersistentVolume",
                                    kPlural = "persistentvolumes";
  static constexpr bool kNamespaced = false;
  std::string name, resource_version;
  std::string claim, claim_uid;  // NAMESPACE/NAME; "": the volume is free
  api::Labels labels;
  api::VolumeTraits traits;
  api::VolumeAffinity nodes;
  bool is_deleted = false;
};
void from_json(const json::Value& value, Volume& volume) {
  volume.name = value.get_string_path({"metadata", "name"});
  volume.resource_version = value.get_string_path({"metadata", "resourceVersion"});
  if (const json::Value* claim = value.find_path({"spec", "claimRef"})) {
    volume.claim = claim->get_string("namespace") + "/" + claim->get_string("name");
    volume.claim_uid = claim->get_string("uid");
  }
  if (const json::Value* labels = value.find_path({"metadata", "labels"});
      labels != nullptr && labels->is_object())
    for (const json::Member& label : labels->as_object())
      volume.labels[label.first] = labels->get_string(label.first);
  volume.traits = api::VolumeTraits::of(value, value.get_string_path({"spec", "capacity", "storage"}));
  volume.nodes = api::VolumeAffinity::of(value);
  volume.is_deleted = value.find_path({"metadata", "deletionTimestamp"}) != nullptr;
}

struct Class {
  static constexpr std::string_view kGroup = "storage.k8s.io", kVersion = "v1", kKind = "StorageClass",
                                    kPlural = "storageclasses";
  static constexpr bool kNamespaced = false;
  bool waits = false, provisions = false;
  api::VolumeAffinity nodes;  // allowedTopologies
};

void from_json(const json::Value& value, Class& storage_class) {
  storage_class.waits = value.get_string("volumeBindingMode") == "WaitForFirstConsumer";
  storage_class.provisions = value.get_string("provisioner") != api::kNoProvisioner;
  for (const json::Value& topology : json::list_at(value, "allowedTopologies")) {
    auto& term = storage_class.nodes.terms.emplace_back();
    for (json::Value rule : json::list_at(topology, "matchLabelExpressions")) {
      if (rule.is_object()) rule.set("operator", "In");
      from_json(rule, term.matchExpressions.emplace_back());
    }
  }
}

struct ClaimNames {
  std::set<std::string, std::less<>> names;
  std::set<std::string> ephemeral;  // the claims among them that the pod must own
};

void read_pod(const api::core::v1::Pod& pod, PodInfo& info) {
  ClaimNames claims;
  for (const auto& volume : pod.spec.volumes) {
    if (volume.persistentVolumeClaim) claims.names.insert(volume.persistentVolumeClaim->claimName);
    if (volume.ephemeral) claims.ephemeral.insert(api::ephemeral_claim_name(pod.metadata.name, volume.name));
  }
  claims.names.insert(claims.ephemeral.begin(), claims.ephemeral.end());
  if (!claims.names.empty()) info.details.add(std::move(claims));
}

const VolumeClaim* find_claim(const Cluster& cluster, const PodInfo& pod, const std::string& name) {
  return cluster.object<VolumeClaim>(pod.ns + "/" + name);
}

// The reservation of a pod: for the key of each unbound claim, the name of its volume, or "" for a new
// volume.
struct ChosenVolumes {
  std::map<std::string, std::string> by_claim;
  bool has_existing = false;
};

struct UnboundClaim {
  std::string key;
  const VolumeClaim* claim = nullptr;
  const Class* provisioner = nullptr;       // null: only an existing volume will do
  std::string node{};                       // the node where its volume is already being provisioned
  std::vector<const Volume*> candidates{};  // the smallest first
};

struct PodVolumes {
  std::vector<const Volume*> bound;  // null for a volume that is missing
  std::vector<UnboundClaim> unbound;
};

// The reservations of other pods, which the API may not show yet.
struct ReservedVolumes {
  ReservedVolumes(const Cluster& cluster, const PodInfo& wanting, const ClaimNames& claims) {
    for (const auto& [pod, node] : cluster.pods_with<ChosenVolumes>()) {
      const ChosenVolumes& chosen = *pod->details.find<ChosenVolumes>();
      const bool is_neighbour = pod->ns == wanting.ns;
      if (!is_neighbour && !chosen.has_existing) continue;
      for (const auto& [key, volume] : chosen.by_claim) {
        if (!volume.empty())
          claim_of_volume[volume] = key;
        else if (is_neighbour && claims.names.contains(std::string_view(key).substr(pod->ns.size() + 1)))
          node_of_claim[key] = node->name;
      }
    }
  }
  TextViewMap<std::string_view> claim_of_volume, node_of_claim;
};

void find_candidates(UnboundClaim& unbound, const Cluster& cluster, const ReservedVolumes& reserved) {
  const VolumeClaim& claim = *unbound.claim;
  const auto& reserved_for = reserved.claim_of_volume;
  if (unbound.provisioner != nullptr) unbound.node = claim.selected_node;
  if (reserved.node_of_claim.contains(unbound.key)) unbound.node = reserved.node_of_claim.at(unbound.key);
  if (!unbound.node.empty()) return;
  for (const auto& [name, object] : cluster.objects<Volume>()) {
    const auto* volume = static_cast<const Volume*>(object.get());
    const std::string_view owner =
        volume->claim.empty() && reserved_for.contains(name) ? reserved_for.at(name) : volume->claim;
    if (owner == unbound.key && (volume->claim_uid.empty() || volume->claim_uid == claim.uid)) {
      unbound.candidates = {volume};
      unbound.provisioner = nullptr;
      return;
    }
    if (owner.empty() && !volume->is_deleted && volume->traits.satisfy(claim.traits) &&
        claim.selector.matches(volume->labels))
      unbound.candidates.push_back(volume);
  }
  std::ranges::sort(unbound.candidates,
                    [](const Volume* a, const Volume* b) { return a->traits.size < b->traits.size; });
}

Prepared pre_filter(const PodInfo& pod, const Cluster& cluster) {
  const auto* claims = pod.details.find<ClaimNames>();
  if (claims == nullptr) return {.skip = true};
  if (claims->names.size() > kMostClaims)
    return {.fits_nowhere = "the pod has more than 500 claims: use fewer"};
  PodVolumes volumes;
  for (const std::string& name : claims->names) {
    const VolumeClaim* claim = find_claim(cluster, pod, name);
    const bool is_ephemeral = claims->ephemeral.contains(name);
    if (claim == nullptr && is_ephemeral)
      return {.fits_nowhere =
                  "waiting for ephemeral volume controller to create the persistentvolumeclaim \"" + name +
                  "\""};
    if (claim == nullptr) return {.fits_nowhere = "persistentvolumeclaim \"" + name + "\" not found"};
    if (claim->is_deleted) return {.fits_nowhere = "persistentvolumeclaim \"" + name + "\" is being deleted"};
    if (is_ephemeral && claim->owner_uid != pod.uid)
      return {.fits_nowhere = api::foreign_claim_message(name)};
    if (claim->is_bound) {
      volumes.bound.push_back(cluster.object<Volume>(claim->volume));
      continue;
    }
    const Class* storage_class = cluster.object<Class>(claim->traits.storage_class);
    if (storage_class == nullptr || !storage_class->waits || !claim->volume.empty())
      return {.fits_nowhere = "pod has unbound immediate PersistentVolumeClaims"};
    volumes.unbound.push_back(
        {pod.ns + "/" + name, claim, storage_class->provisions ? storage_class : nullptr});
  }
  if (volumes.unbound.size() > kMostUnboundClaims)
    return {.fits_nowhere = "the pod has more than 64 unbound claims: use fewer"};
  if (volumes.unbound.empty()) return {.state = std::move(volumes)};
  const ReservedVolumes reserved(cluster, pod, *claims);
  for (UnboundClaim& unbound : volumes.unbound) find_candidates(unbound, cluster, reserved);
  // The claims with the fewest candidates choose first.
  std::ranges::sort(volumes.unbound, {},
                    [](const UnboundClaim& unbound) { return unbound.candidates.size(); });
  return {.state = std::move(volumes)};
}

std::optional<ChosenVolumes> choose_volumes(const PodVolumes& volumes, const NodeInfo& node) {
  ChosenVolumes chosen;
  std::set<const Volume*> taken;
  for (const UnboundClaim& unbound : volumes.unbound) {
    if (!unbound.node.empty() && unbound.node != node.name) return std::nullopt;
    const auto found = std::ranges::find_if(unbound.candidates, [&](const Volume* volume) {
      return volume->nodes.allows(node.name, node.labels) && !taken.contains(volume);
    });
    const bool exists = found != unbound.candidates.end();
    if (!exists &&
        (unbound.provisioner == nullptr || !unbound.provisioner->nodes.allows(node.name, node.labels)))
      return std::nullopt;
    if (exists) taken.insert(*found);
    chosen.by_claim[unbound.key] = exists ? (*found)->name : "";
  }
  chosen.has_existing = !taken.empty();
  return chosen;
}

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  const auto& volumes = attempt.state_as<PodVolumes>();
  for (const Volume* volume : volumes.bound) {
    if (volume == nullptr)
      return reasons.push_back("node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)");
    if (!volume->nodes.allows(node.name, node.labels)) return reasons.push_back(kFarVolume);
  }
  if (!choose_volumes(volumes, node))
    reasons.push_back("node(s) didn't find available persistent volumes to bind");
}

void reserve(const Attempt& attempt, const NodeInfo& node, Details& reserved) {
  std::optional<ChosenVolumes> chosen = choose_volumes(attempt.state_as<PodVolumes>(), node);
  if (chosen && !chosen->by_claim.empty()) reserved.add(*std::move(chosen));
}

Answer choose_again(std::string why) { return {.refused = std::move(why), .try_again = true}; }

// Sets the chosen volume's claimRef, or records the selected node on a claim that needs a new volume. The
// controller-manager completes the binding.
Answer bind_claim(const AssumedPod& assumed, const std::string& name, const std::string& volume_name) {
  const std::string& ns = assumed.pod.ns;
  const VolumeClaim* claim = find_claim(assumed.cluster, assumed.pod, name);
  if (claim == nullptr || claim->is_deleted)
    return {.refused = "persistentvolumeclaim \"" + name + "\" not found"};
  Answer waits{.wait_ms = kBindingMs};
  if (!claim->volume.empty()) {
    const Volume* volume = assumed.cluster.object<Volume>(claim->volume);
    if (volume == nullptr || !claim->is_bound) return waits;
    return volume->nodes.allows(assumed.node.name, assumed.node.labels) ? Answer() : choose_again(kFarVolume);
  }
  json::Value patch;
  std::string path = "/api/v1/namespaces/" + ns + "/persistentvolumeclaims/" + name;
  if (volume_name.empty()) {
    if (claim->selected_node == assumed.node.name) return waits;
    if (!claim->selected_node.empty()) return choose_again("another node was selected for a claim");
    patch["metadata"]["annotations"].set(api::kSelectedNode, assumed.node.name);
  } else {
    const Volume* volume = assumed.cluster.object<Volume>(volume_name);
    if (volume != nullptr && volume->claim == ns + "/" + name &&
        (volume->claim_uid.empty() || volume->claim_uid == claim->uid))
      return waits;
    // The claim may have been replaced by a smaller one of another class, for which the quota charges less.
    if (volume == nullptr || !volume->claim.empty() || !volume->traits.satisfy(claim->traits))
      return choose_again("the chosen volume is no longer available");
    path = "/api/v1/persistentvolumes/" + volume_name;
    patch["metadata"].set("resourceVersion", volume->resource_version);
    patch["metadata"]["annotations"].set(api::kBoundByController, "yes");
    patch["spec"].set("claimRef", json::Value::object({{"kind", "PersistentVolumeClaim"},
                                                       {"apiVersion", "v1"},
                                                       {"namespace", ns},
                                                       {"name", name},
                                                       {"uid", claim->uid}}));
  }
  waits.write = Write{"PATCH", path, json::write(patch), "application/merge-patch+json"};
  return waits;
}

// Sends one write at a time, and waits until all claims are bound.
Answer pre_bind(const AssumedPod& assumed) {
  const auto* chosen = assumed.pod.details.find<ChosenVolumes>();
  Answer out;
  if (chosen == nullptr) return out;
  for (const auto& [key, volume] : chosen->by_claim) {
    Answer one = bind_claim(assumed, key.substr(key.find('/') + 1), volume);
    if (!one.refused.empty()) return one;
    if (one.wait_ms > 0 && !out.write) out = std::move(one);
  }
  return out;
}

// A claim's change can help only the pods that use the claim. A pod's removal can help only if that pod had
// reserved volumes.
bool change_helps(const PodInfo& pod, const ClusterChange& change) {
  if (change.object_type != nullptr && *change.object_type == typeid(VolumeClaim)) {
    const auto* claim =
        static_cast<const VolumeClaim*>((change.object ? change.object : change.object_before).get());
    const auto* claims = pod.details.find<ClaimNames>();
    return claim == nullptr || claims == nullptr ||
           (claim->ns == pod.ns && claims->names.contains(claim->name));
  }
  return change.pod_before == nullptr || change.pod_before->details.find<ChosenVolumes>() != nullptr;
}

}  // namespace

Plugin volume_binding() {
  return {.name = "VolumeBinding",
          .order = 110,
          .kinds = {kind_of<VolumeClaim>(), kind_of<Volume>(), kind_of<Class>()},
          .read_pod = read_pod,
          .retry_on = kNodeAdded | kNodeLabels | kObject | kPodRemoved,
          .change_helps = change_helps,
          .pre_filter = pre_filter,
          .filter = filter,
          .reserve = reserve,
          .pre_bind = pre_bind};
}

}  // namespace coxswain::scheduler
