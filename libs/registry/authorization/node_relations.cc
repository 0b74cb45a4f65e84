#include "libs/registry/authorization/node_relations.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/mirror_pod.h"
#include "libs/registry/authorization/pod_references.h"
#include "libs/registry/documents/selectable.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostRecentBytes = 16u << 20;
constexpr std::size_t kBytesOfItem = 96;  // the memory of one cache entry, without its strings
constexpr std::size_t kPodsAtOnce = 1'000;

// The key includes the lengths of its parts, because names in a pod or a certificate can contain any
// separator.
std::string key_of(std::string_view node, std::string_view resource, std::string_view ns,
                   std::string_view name) {
  std::string out;
  for (const std::string_view part : {node, resource, ns})
    out.append(std::to_string(part.size()) + ":").append(part);
  return out.append(name);
}

// Returns null if the object cannot be read. Access is denied then.
json::Value read(const store::Store& store, const std::string& key) {
  const Result<store::EntryPtr> entry = store.get(key);
  if (!entry.ok()) return {};
  api::ApiResult<json::Value> object = decode_stored(**entry);
  return object.ok() ? *std::move(object) : json::Value();
}

std::string pods_of(std::string_view ns) { return "/registry/core/pods/" + std::string(ns) + "/"; }

bool is_on(const CatalogueEntry& pods, const store::Entry& pod, std::string_view node) {
  return selectable_of(*pods.resource, *pods.strategy, pod)->field("spec.nodeName") == node;
}

}  // namespace

bool NodeRelations::find(const Catalogue& catalogue, std::string_view node, const Access& access) {
  const std::string name(access.name);
  if (access.resource == "pods") {
    const Result<store::EntryPtr> pod = store_.get(pods_of(access.ns) + name);
    if (!pod.ok() || !is_on(*catalogue.find("", "v1", "pods"), **pod, node)) return false;
    remember_all(**pod, node, access.ns, {{access.resource, name}});
    return true;
  }
  // Only a LocalSubjectAccessReview names a namespace for these kinds. It must not reveal other namespaces.
  if (!access.ns.empty() &&
      (access.resource == "volumeattachments" || access.resource == "persistentvolumes"))
    return false;
  if (access.resource == "volumeattachments") {
    return read(store_, "/registry/storage.k8s.io/volumeattachments/" + name)
               .get_string_path({"spec", "nodeName"}) == node;
  }
  if (access.resource == "persistentvolumes") return find_volume(catalogue, node, name);
  return find_pod(catalogue, node, access);
}

bool NodeRelations::find_volume(const Catalogue& catalogue, std::string_view node, std::string_view name) {
  const json::Value volume = read(store_, "/registry/core/persistentvolumes/" + std::string(name));
  if (api::is_on_disk_of(volume, node)) return true;
  // Only the volume's claimRef is trusted, because a user can write the name of any volume into a claim.
  const std::string ns = volume.get_string_path({"spec", "claimRef", "namespace"});
  const std::string claim = volume.get_string_path({"spec", "claimRef", "name"});
  return !claim.empty() &&
         find_pod(catalogue, node, {.resource = "persistentvolumeclaims", .ns = ns, .name = claim});
}

bool NodeRelations::find_pod(const Catalogue& catalogue, std::string_view node, const Access& access,
                             store::Revision revision) {
  if (const store::Revision since = related_since(node, access); since != 0 && since <= revision) return true;
  const CatalogueEntry* kind = catalogue.find("", "v1", "pods");
  store::RangeRequest range{.prefix = pods_of(access.ns), .limit = kPodsAtOnce};
  while (true) {
    const Result<store::RangeResult> pods = store_.range(range);
    if (!pods.ok() || pods->entries.empty()) return false;
    for (const store::EntryPtr& pod : pods->entries) {
      if (pod->create_revision <= revision && is_on(*kind, *pod, node) && names(*pod, node, access))
        return true;
    }
    if (!pods->more) return false;
    range.after = pods->entries.back()->key;
  }
}

bool NodeRelations::names(const store::Entry& pod, std::string_view node, const Access& access) {
  if (const std::optional<bool> named = searched_.names(pod, access.resource, access.name)) {
    if (*named) remember_all(pod, node, access.ns, {{access.resource, std::string(access.name)}});
    return *named;
  }
  const api::ApiResult<json::Value> object = decode_stored(pod);
  std::vector<PodReference> references;
  // A node creates its mirror pods itself, so they grant it no access.
  if (object.ok() && !api::is_mirror_pod(*object)) references = references_of(*object);
  const bool named = std::any_of(references.begin(), references.end(), [&](const PodReference& one) {
    return one.resource == access.resource && one.name == access.name;
  });
  // Caches all references of this pod, because the node will request the other objects, too.
  remember_all(pod, node, access.ns, references);
  searched_.add(pod, ReferenceSet(std::move(references)));
  return named;
}

void NodeRelations::remember_all(const store::Entry& pod, std::string_view node, std::string_view ns,
                                 const std::vector<PodReference>& references) {
  const auto known =
      std::make_shared<const Pod>(Pod{std::string(pod.key), pod.create_revision, pod.mod_revision});
  for (const PodReference& one : references) {
    // An older pod is kept, because it gives access to more of the object's history.
    const store::Revision since = related_since(node, {.resource = one.resource, .ns = ns, .name = one.name});
    if (since != 0 && since <= pod.create_revision) continue;
    std::string key = key_of(node, one.resource, ns, one.name);
    Pods forgotten;  // destroyed after the lock is released
    const std::lock_guard lock(mutex_);
    if (recent_bytes_ > kMostRecentBytes) {
      forgotten.swap(older_);
      older_.swap(recent_);
      recent_bytes_ = 0;
    }
    remember(std::move(key), known);
  }
}

void NodeRelations::remember(std::string key, std::shared_ptr<const Pod> pod) {
  const std::size_t bytes = key.size() + pod->key.size() + kBytesOfItem;
  if (recent_.insert_or_assign(std::move(key), std::move(pod)).second) recent_bytes_ += bytes;
}

store::Revision NodeRelations::related_since(std::string_view node, const Access& access) {
  std::string key = key_of(node, access.resource, access.ns, access.name);
  std::shared_ptr<const Pod> pod;
  {
    const std::lock_guard lock(mutex_);
    if (const auto recent = recent_.find(key); recent != recent_.end()) {
      pod = recent->second;
    } else if (auto older = older_.extract(key)) {
      pod = older.mapped();
      if (recent_bytes_ <= kMostRecentBytes)
        remember(std::move(key), pod);
      else
        older_.insert(std::move(older));
    }
  }
  if (pod == nullptr) return 0;
  const Result<store::EntryPtr> now = store_.get(pod->key);
  if (!now.ok() || (*now)->create_revision != pod->created) return 0;
  return access.resource != "resourceclaims" || (*now)->mod_revision == pod->modified ? pod->created : 0;
}

}  // namespace coxswain::registry
