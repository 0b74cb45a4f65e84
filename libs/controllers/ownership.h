// Which objects belong to an owner. Its controller adopts objects without a controller that match the owner's
// selector, and releases its own objects that no longer match.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/types/meta_v1.h"
#include "libs/api/rules/selector.h"
#include "libs/client/api_client.h"
#include "libs/client/informer.h"

namespace coxswain::client {
struct ObjectRef;
}

namespace coxswain::controllers {

// The reference to `owner` as the controller of an object, which blocks the owner's foreground deletion.
api::meta::v1::OwnerReference owner_reference(const client::ObjectRef& owner);

// The owner with controller: true; nullptr when there is none.
const api::meta::v1::OwnerReference* controller_of(const std::vector<api::meta::v1::OwnerReference>& owners);

// The key of the object of this kind that controls an object in `ns`; "" when there is none.
std::string controller_key(const client::ResourceInfo& kind, std::string_view ns,
                           const std::vector<api::meta::v1::OwnerReference>& owners);

// Which objects an owner keeps, adopts and releases. An object of another namespace never belongs to the
// owner, whatever its references say.
struct Claim {
  std::vector<std::size_t> owned;  // objects that the owner controls and that match its selector
  std::vector<std::size_t> adopt;  // matching orphans, which are not in `owned` yet
  std::vector<std::size_t> release;
};
struct Claimable {
  std::string_view ns;
  std::string_view name;
  std::string_view uid;
  const std::vector<api::meta::v1::OwnerReference>* owners;
  const api::Labels* labels;
  bool inactive;  // a terminating object or a finished pod, which is neither adopted nor released
};
struct Claimant {
  client::ResourceInfo resource;
  std::string_view ns;
  std::string_view name;
  std::string_view uid;
  bool deleting;
  const api::meta::v1::LabelSelector* selector;  // if null or empty, the owner adopts nothing
  // An optional filter for the objects that the selector matches. Its arguments are names.
  bool (*accepts)(std::string_view owner, std::string_view object) = nullptr;
};
template <typename Owner>
Claimant claimant(const Owner& owner) {
  return {client::resource_of<Owner>(),
          owner.metadata.namespace_,
          owner.metadata.name,
          owner.metadata.uid,
          owner.metadata.deletionTimestamp.has_value(),
          owner.spec.selector ? &*owner.spec.selector : nullptr};
}
Claim plan_claim(const Claimant& owner, const std::vector<Claimable>& objects);

// Whether adopting or releasing the object would change nothing. pod_view.h has the overload for pods.
template <typename T>
bool inactive(const T& object) {
  return object.metadata.deletionTimestamp.has_value();
}
// Converts a T to a Claimable. Its address also identifies the ObjectCache index of Ts by controller.
using ToClaimable = Claimable (*)(const void* object);
template <typename T>
Claimable claimable(const void* object) {
  const T& typed = *static_cast<const T*>(object);
  const auto& meta = typed.metadata;
  return {meta.namespace_, meta.name, meta.uid, &meta.ownerReferences, &meta.labels, inactive(typed)};
}

// Returns the objects of a namespace whose controller has this uid. The uid "" finds the orphans.
std::vector<client::ObjectCache::Pointer> controlled_by(const client::ObjectCache& objects, ToClaimable view,
                                                        const std::string& ns, const std::string& uid);
template <typename T>
std::vector<std::shared_ptr<const T>> controlled_by(const client::Lister<T>& objects, const std::string& ns,
                                                    const std::string& uid) {
  return client::Lister<T>::typed(controlled_by(objects.untyped(), claimable<T>, ns, uid));
}

struct ChildType {
  client::ResourceInfo resource;
  ToClaimable view;
  client::ObjectCache::Pointer (*decode)(const json::Value& object);
  std::string_view finalizer = {};  // the finalizer that children have while they belong to the owner
  // If set, claim() judges objects by this view; the cache lookup still uses `view`.
  ToClaimable view_for_claim = nullptr;
};
using AllClaimed = std::optional<std::vector<client::ObjectCache::Pointer>>;
// Adopts and releases objects on the server, and returns those that the owner has now. Returns nullopt if
// some adoptions or releases must wait for the next reconciliation (turn.h). The error is NotFound if the
// owner was deleted or replaced by another object with its name; the informer will soon show that.
api::ApiResult<AllClaimed> claim(client::ApiClient& client, const Claimant& owner,
                                 const client::ObjectCache& objects, const ChildType& type);

// Like the untyped claim(), for typed objects.
template <typename Child>
using TypedClaim = api::ApiResult<std::optional<std::vector<std::shared_ptr<const Child>>>>;
template <typename Child>
TypedClaim<Child> claim(client::ApiClient& client, const Claimant& owner,
                        const client::Lister<Child>& objects, std::string_view finalizer = {},
                        ToClaimable view_for_claim = nullptr) {
  const auto decode = [](const json::Value& object) -> client::ObjectCache::Pointer {
    auto child = std::make_shared<Child>();
    client::decode_into(object, *child);
    return child;
  };
  const ChildType type{client::resource_of<Child>(), claimable<Child>, decode, finalizer, view_for_claim};
  auto claimed = claim(client, owner, objects.untyped(), type);
  if (!claimed.ok()) return std::move(claimed).error();
  std::optional<std::vector<std::shared_ptr<const Child>>> out;
  if (claimed->has_value()) out = client::Lister<Child>::typed(std::move(**claimed));
  return out;
}
template <typename Owner, typename Child>
TypedClaim<Child> claim(client::ApiClient& client, const Owner& owner, const client::Lister<Child>& objects) {
  return claim(client, claimant(owner), objects);
}

}  // namespace coxswain::controllers
