#include "libs/controllers/builder.h"

#include <map>

namespace coxswain::controllers {
namespace {

// Enqueues the owners that could adopt an object. It caches their parsed selectors, because users can create
// many large selectors. Not thread-safe.
class Adopters {
 public:
  Adopters(const OwnerType& type, const client::ObjectCache& owners, Controller& queue)
      : type_(type), owners_(owners), queue_(queue) {}

  void enqueue_for(const Claimable& orphan) {
    if (prepared_.size() > 2 * owners_.size()) prepared_.clear();  // most cached owners no longer exist
    for (const auto& owner : owners_.in_namespace(std::string(orphan.ns))) {
      const std::string key = type_.key(owner.get());
      const api::meta::v1::LabelSelector* selector = type_.selector(owner.get());
      if (selector != nullptr && prepared(key, owner, *selector).matches(*orphan.labels)) queue_.enqueue(key);
    }
  }

 private:
  struct Prepared {
    client::ObjectCache::Pointer owner;  // keeps the selector's data alive
    api::PreparedSelector selector;
  };

  const api::PreparedSelector& prepared(const std::string& key, const client::ObjectCache::Pointer& owner,
                                        const api::meta::v1::LabelSelector& selector) {
    auto at = prepared_.find(key);
    if (at == prepared_.end() || at->second.owner != owner)
      at = prepared_.insert_or_assign(key, Prepared{owner, api::PreparedSelector(selector)}).first;
    return at->second.selector;
  }

  const OwnerType type_;
  const client::ObjectCache& owners_;
  Controller& queue_;
  std::map<std::string, Prepared> prepared_;  // by the owner's key
};

// The two queues of a controller that owns objects: one for the owners, and one for orphans.
struct OwnerQueues {
  client::ResourceInfo kind;  // the owners' kind
  Controller& owners;
  Controller* orphans;  // null: the owners adopt nothing

  // Enqueues the object's current and previous controlling owners. `old_object` may be null.
  void object_changed(const Claimable& object, const Claimable* old_object, bool deleted) const {
    const std::string key = controller_key(kind, object.ns, *object.owners);
    if (!key.empty()) owners.enqueue(key);
    if (orphans != nullptr && !deleted && controller_of(*object.owners) == nullptr)
      orphans->enqueue(client::object_key(object.ns, object.name));
    if (old_object == nullptr) return;
    const std::string old_key = controller_key(kind, old_object->ns, *old_object->owners);
    if (!old_key.empty() && old_key != key) owners.enqueue(old_key);
  }
};

}  // namespace

void watch_children(ControllerLoopCore& loop, const OwnerType& type, const client::ObjectCache& owners,
                    client::InformerCore& informer, const client::ObjectCache& children, ToClaimable view) {
  Controller& controller = loop.controller();
  Controller* orphans = nullptr;
  if (type.adopts) {
    const auto look = [&children, view, adopters = std::make_shared<Adopters>(type, owners, controller)](
                          const std::string& key) -> ReconcileResult {
      const auto child = children.get(key);
      if (!child) return Requeue::none();
      const Claimable object = view(child.get());
      if (controller_of(*object.owners) == nullptr) adopters->enqueue_for(object);
      return Requeue::none();
    };
    orphans = &loop.add_part(controller.name() + "-orphans", look);
  }
  const OwnerQueues queues{type.resource, controller, orphans};
  informer.add_core_handler(
      [queues, view](client::ChangeType change, const auto& old_object, const auto& new_object) {
        const Claimable object = view(new_object.get());
        const bool deleted = change == client::ChangeType::kDeleted;
        if (!old_object) return queues.object_changed(object, nullptr, deleted);
        const Claimable before = view(old_object.get());
        queues.object_changed(object, &before, deleted);
      });
}

}  // namespace coxswain::controllers
