#include "libs/controllers/ownership.h"

#include "libs/api/meta/group_version.h"
#include "libs/client/event_recorder.h"
#include "libs/controllers/turn.h"

namespace coxswain::controllers {
namespace {

using client::PatchType;

// A strategic merge patch of metadata.ownerReferences, and of the finalizer if there is one. It contains the
// uid, so the server refuses it if the object was replaced by another one with its name.
json::Value owners_patch(std::string_view object_uid, json::Value owner, std::string_view finalizer) {
  const bool deletes = owner.find("$patch") != nullptr;
  json::Value metadata =
      json::Value::object({{"uid", object_uid}, {"ownerReferences", json::Value::array({std::move(owner)})}});
  if (!finalizer.empty())
    metadata.set(deletes ? "$deleteFromPrimitiveList/finalizers" : "finalizers",
                 json::Value::array({finalizer}));
  return json::Value::object({{"metadata", std::move(metadata)}});
}

// Returns true if the owner exists and may adopt, and false if it is being deleted. Asks the server, because
// the informer may be behind: objects that an owner adopts during its deletion are deleted with it.
api::ApiResult<bool> may_adopt(client::ApiClient& client, const Claimant& owner) {
  const auto live = client.get_json(owner.resource, owner.ns, owner.name);
  if (!live.ok()) return live.error();
  if (live->get_string_path({"metadata", "uid"}) != owner.uid) {
    return api::not_found({std::string(owner.resource.group), std::string(owner.resource.plural)},
                          std::string(owner.name));
  }
  return live->find_path({"metadata", "deletionTimestamp"}) == nullptr;
}

// Whether the error affects only this object: it was just deleted, or is too large or invalid and cannot be
// changed. The owner then continues without it.
bool concerns_only_object(const api::Status& error) {
  return client::is_not_found(error) || error.code == 400 || error.code == 413 || error.code == 422;
}

}  // namespace

api::meta::v1::OwnerReference owner_reference(const client::ObjectRef& owner) {
  api::meta::v1::OwnerReference out;
  out.apiVersion = owner.api_version;
  out.kind = owner.kind;
  out.name = owner.name;
  out.uid = owner.uid;
  out.controller = true;
  out.blockOwnerDeletion = true;
  return out;
}

const api::meta::v1::OwnerReference* controller_of(const std::vector<api::meta::v1::OwnerReference>& owners) {
  for (const auto& owner : owners) {
    if (owner.controller.value_or(false)) return &owner;
  }
  return nullptr;
}

std::string controller_key(const client::ResourceInfo& kind, std::string_view ns,
                           const std::vector<api::meta::v1::OwnerReference>& owners) {
  const auto* owner = controller_of(owners);
  if (owner == nullptr || owner->kind != kind.kind ||
      api::split_api_version(owner->apiVersion).group != kind.group)
    return {};
  return client::object_key(kind.namespaced ? ns : std::string_view(), owner->name);
}

Claim plan_claim(const Claimant& owner, const std::vector<Claimable>& objects) {
  Claim claim;
  // An empty selector matches nothing here. Otherwise its owner would adopt every orphan in the namespace.
  const bool empty = owner.selector == nullptr ||
                     (owner.selector->matchLabels.empty() && owner.selector->matchExpressions.empty());
  static const api::meta::v1::LabelSelector kEmpty;
  const api::PreparedSelector selector(empty ? kEmpty : *owner.selector);
  for (std::size_t i = 0; i < objects.size(); ++i) {
    const Claimable& object = objects[i];
    if (owner.resource.namespaced && object.ns != owner.ns) continue;
    const auto* controller = controller_of(*object.owners);
    if (controller != nullptr && controller->uid != owner.uid) continue;
    const bool matches = !empty && selector.matches(*object.labels) &&
                         (owner.accepts == nullptr || owner.accepts(owner.name, object.name));
    if (controller != nullptr) {
      // An owner with an empty selector adopts nothing, but keeps the objects that it has created.
      if (matches || (empty && owner.selector != nullptr) || owner.deleting || object.inactive) {
        claim.owned.push_back(i);
      } else {
        claim.release.push_back(i);
      }
    } else if (matches && !owner.deleting && !object.inactive) {
      claim.adopt.push_back(i);
    }
  }
  return claim;
}

namespace {

// The index value includes the namespace, because users can write any controller's uid into their objects.
std::string controller_value(std::string_view ns, std::string_view uid) {
  return std::string(ns) + "/" + std::string(uid);
}
std::vector<std::string> controller_values(void (*view)(), const void* object) {
  const Claimable claimable = reinterpret_cast<ToClaimable>(view)(object);
  const auto* owner = controller_of(*claimable.owners);
  return {controller_value(claimable.ns, owner == nullptr ? std::string_view() : owner->uid)};
}

}  // namespace

std::vector<client::ObjectCache::Pointer> controlled_by(const client::ObjectCache& objects, ToClaimable view,
                                                        const std::string& ns, const std::string& uid) {
  return objects.by_index({reinterpret_cast<void (*)()>(view), controller_values}, controller_value(ns, uid));
}

api::ApiResult<AllClaimed> claim(client::ApiClient& client, const Claimant& owner,
                                 const client::ObjectCache& cache, const ChildType& type) {
  // The candidates are this owner's objects and the orphans.
  auto candidates = controlled_by(cache, type.view, std::string(owner.ns), std::string(owner.uid));
  for (auto& orphan : controlled_by(cache, type.view, std::string(owner.ns), ""))
    candidates.push_back(std::move(orphan));
  std::vector<Claimable> objects;
  objects.reserve(candidates.size());
  const ToClaimable view = type.view_for_claim != nullptr ? type.view_for_claim : type.view;
  for (const auto& candidate : candidates) objects.push_back(view(candidate.get()));
  const Claim plan = plan_claim(owner, objects);
  const Turn turn;
  std::vector<client::ObjectCache::Pointer> out;
  out.reserve(plan.owned.size() + plan.adopt.size());
  for (const std::size_t i : plan.owned) out.push_back(candidates[i]);
  const auto patch = [&](std::size_t i, json::Value reference) {
    return client.patch_json(type.resource, objects[i].ns, objects[i].name, PatchType::kStrategicMerge,
                             owners_patch(objects[i].uid, std::move(reference), type.finalizer));
  };
  bool changed = false;  // objects that cannot be changed are skipped until the next reconciliation
  for (const std::size_t i : plan.release) {
    if (turn.over() && changed) return AllClaimed();
    if (turn.over()) break;
    auto done = patch(i, json::Value::object({{"$patch", "delete"}, {"uid", owner.uid}}));
    if (!done.ok() && !concerns_only_object(done.error())) return std::move(done).error();
    changed = changed || done.ok();
  }
  if (plan.adopt.empty()) return std::optional(std::move(out));
  const auto allowed = may_adopt(client, owner);
  if (!allowed.ok()) return allowed.error();
  if (!*allowed) return std::optional(std::move(out));
  const client::ObjectRef ref{owner.resource.api_version(), std::string(owner.resource.kind),
                              std::string(owner.ns), std::string(owner.name), std::string(owner.uid)};
  const Turn adoptions;  // a new time slice, because may_adopt() may have taken long
  changed = false;
  for (const std::size_t i : plan.adopt) {
    if (adoptions.over() && changed) return AllClaimed();
    if (adoptions.over()) break;
    auto done = patch(i, to_json(owner_reference(ref)));
    if (done.ok()) {
      changed = true;
      out.push_back(type.decode(*done));
    } else if (!concerns_only_object(done.error())) {
      return std::move(done).error();
    }
  }
  return std::optional(std::move(out));
}

}  // namespace coxswain::controllers
