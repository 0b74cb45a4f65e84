// A pod runs where the volumes of its PersistentVolumeClaims can be used. A claim whose StorageClass waits
// for the first pod (WaitForFirstConsumer) gets a volume on the node that this pod will have.
#include <algorithm>

#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/node_affinity.h"
#include "libs/common/json/json.h"
#include "services/scheduler/plugin.h"
#include "services/scheduler/plugins/volume_claim.h"

namespace coxswain::scheduler {
namespace {

constexpr std::int64_t kBindingMs = 600'000;  // the timeout for volume binding, as in Kubernetes

// Views of the objects, with only the fields that the plugin needs.
struct Volume {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "PersistentVolume",
                                    kPlural = "persistentvolumes";
  static constexpr bool kNamespaced = false;
  std::vector<api::core::v1::NodeSelectorTerm> nodes;  // if empty, all nodes can use the volume
};

void from_json(const json::Value& value, Volume& volume) {
  const json::Value* terms = value.find_path({"spec", "nodeAffinity", "required", "nodeSelectorTerms"});
  if (terms == nullptr || !terms->is_array()) return;
  for (const json::Value& term : terms->as_array()) from_json(term, volume.nodes.emplace_back());
}

struct Class {
  static constexpr std::string_view kGroup = "storage.k8s.io", kVersion = "v1", kKind = "StorageClass",
                                    kPlural = "storageclasses";
  static constexpr bool kNamespaced = false;
  bool waits = false;
};

void from_json(const json::Value& value, Class& storage_class) {
  storage_class.waits = value.get_string("volumeBindingMode") == "WaitForFirstConsumer";
}

struct ClaimNames {
  std::vector<std::string> names;
};

void read_pod(const api::core::v1::Pod& pod, PodInfo& info) {
  ClaimNames claims;
  for (const auto& volume : pod.spec.volumes) {
    if (volume.persistentVolumeClaim) claims.names.push_back(volume.persistentVolumeClaim->claimName);
    if (volume.ephemeral) claims.names.push_back(pod.metadata.name + "-" + volume.name);
  }
  if (!claims.names.empty()) info.details.add(std::move(claims));
}

const VolumeClaim* find_claim(const Cluster& cluster, const PodInfo& pod, const std::string& name) {
  return cluster.object<VolumeClaim>(pod.ns + "/" + name);
}

Prepared pre_filter(const PodInfo& pod, const Cluster& cluster) {
  const auto* claims = pod.details.find<ClaimNames>();
  if (claims == nullptr) return {.skip = true};
  Prepared out;
  for (const std::string& name : claims->names) {
    const VolumeClaim* claim = find_claim(cluster, pod, name);
    if (claim == nullptr) return {.fits_nowhere = "persistentvolumeclaim \"" + name + "\" not found"};
    if (claim->is_deleted) return {.fits_nowhere = "persistentvolumeclaim \"" + name + "\" is being deleted"};
    if (claim->is_bound) continue;
    const Class* storage_class = cluster.object<Class>(claim->storage_class);
    if (storage_class == nullptr || !storage_class->waits)
      return {.fits_nowhere = "pod has unbound immediate PersistentVolumeClaims"};
    if (claim->selected_node.empty()) continue;
    // The claim's volume is being provisioned on the selected node.
    if (!out.only_nodes.empty() && !out.only_nodes.contains(claim->selected_node))
      return {.fits_nowhere = "the volumes of the pod are on different nodes"};
    out.only_nodes = {claim->selected_node};
  }
  return out;
}

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  const auto* claims = attempt.pod.details.find<ClaimNames>();
  if (claims == nullptr) return;
  for (const std::string& name : claims->names) {
    const VolumeClaim* claim = find_claim(attempt.cluster, attempt.pod, name);
    if (claim == nullptr || !claim->is_bound) continue;
    const Volume* volume = attempt.cluster.object<Volume>(claim->volume);
    if (volume == nullptr)
      return reasons.push_back("node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)");
    const bool is_near = volume->nodes.empty() ||
                         std::any_of(volume->nodes.begin(), volume->nodes.end(), [&](const auto& term) {
                           return api::term_matches(term, node.name, node.labels);
                         });
    if (!is_near) return reasons.push_back("node(s) didn't match PersistentVolume's node affinity");
  }
}

// Writes the selected node into the claims, and waits until all volumes exist.
Answer pre_bind(const AssumedPod& assumed) {
  const auto* claims = assumed.pod.details.find<ClaimNames>();
  if (claims == nullptr) return {};
  Answer out;
  for (const std::string& name : claims->names) {
    const VolumeClaim* claim = find_claim(assumed.cluster, assumed.pod, name);
    if (claim == nullptr) return {.refused = "persistentvolumeclaim \"" + name + "\" not found"};
    if (claim->is_bound) continue;
    out.wait_ms = kBindingMs;
    if (claim->selected_node == assumed.node.name || out.write) continue;
    const json::Value annotations = json::Value::object({{api::kSelectedNode, assumed.node.name}});
    const json::Value metadata = json::Value::object({{"annotations", annotations}});
    out.write = Write{.method = "PATCH",
                      .path = "/api/v1/namespaces/" + assumed.pod.ns + "/persistentvolumeclaims/" + name,
                      .body = json::write(json::Value::object({{"metadata", metadata}})),
                      .content_type = "application/merge-patch+json"};
  }
  return out;
}

}  // namespace

Plugin volume_binding() {
  return {.name = "VolumeBinding",
          .order = 110,
          .kinds = {kind_of<VolumeClaim>(), kind_of<Volume>(), kind_of<Class>()},
          .read_pod = read_pod,
          .retry_on = kNodeAdded | kNodeLabels | kObject,
          .pre_filter = pre_filter,
          .filter = filter,
          .pre_bind = pre_bind};
}

}  // namespace coxswain::scheduler
