// Declares which objects a controller watches. The file of a controller ends with such a declaration:
//
//   std::unique_ptr<Loop> make_replicaset(Context& context) {
//     return build_controller<ReplicaSets>(context, {.name = "replicaset", .workers = 2})
//         .reconciles<ReplicaSet>()
//         .owns<PodView>()
//         .loop();
//   }
//
// ReplicaSets is constructed from the context, before the informers start, and has `ReconcileResult
// reconcile(const std::string& key)`.
#pragma once

#include <concepts>
#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <vector>

#include "libs/controllers/loop.h"
#include "libs/controllers/ownership.h"

namespace coxswain::controllers {

// Kinds without a label selector adopt nothing: they own only the objects that they create.
template <typename Owner>
concept Adopts = requires(const Owner& owner) {
  owner.spec.selector->matchLabels;
};

// The information that owns() needs about the owners' type.
struct OwnerType {
  client::ResourceInfo resource;
  std::string (*key)(const void* owner);
  // Returns null if this owner adopts nothing.
  const api::meta::v1::LabelSelector* (*selector)(const void* owner);
  bool adopts;
};
// Enqueues owners in `loop` when one of their children changes. See ControllerBuilder::owns().
void watch_children(ControllerLoopCore& loop, const OwnerType& type, const client::ObjectCache& owners,
                    client::InformerCore& informer, const client::ObjectCache& children, ToClaimable view);

template <typename Reconciler, typename Owner = void>
class ControllerBuilder {
 public:
  ControllerBuilder(std::unique_ptr<ControllerLoop<Reconciler>> loop, client::InformerSet& informers,
                    const client::Informer<Owner>* owners = nullptr)
      : loop_(std::move(loop)), informers_(informers), owners_(owners) {}

  // Sets the kind that the controller reconciles. Each queue key names an object of type T.
  template <typename T>
  ControllerBuilder<Reconciler, T> reconciles(const client::ReflectorOptions& view = client::kAllObjects) {
    client::Informer<T>& informer = informers_.get<T>(view);
    loop_->controller().watch(informer);
    return {std::move(loop_), informers_, &informer};
  }

  // A change of a Child enqueues its current and previous controlling owners. A change of an orphan enqueues
  // all owners that could adopt it. That search may be slow, so it runs on a separate thread, not on the
  // handler threads that all informers share.
  template <typename Child>
  ControllerBuilder& owns() {
    static_assert(!std::is_void_v<Owner>, "call reconciles() before owns()");
    const OwnerType type{client::resource_of<Owner>(),
                         [](const void* owner) { return client::key_of(*static_cast<const Owner*>(owner)); },
                         [](const void* owner) -> const api::meta::v1::LabelSelector* {
                           if constexpr (Adopts<Owner>) {
                             const auto& selector = static_cast<const Owner*>(owner)->spec.selector;
                             return selector ? &*selector : nullptr;
                           }
                           return nullptr;
                         },
                         Adopts<Owner>};
    client::Informer<Child>& children = informers_.get<Child>();
    watch_children(*loop_, type, owners_->lister().untyped(), children, children.lister().untyped(),
                   claimable<Child>);
    return *this;
  }

  // A change of a T enqueues `keys(object)`, for both its old and its new state. `keys` is a function, or a
  // const member function of the reconciler, that takes a const T& and returns a std::vector<std::string>.
  // When it takes a const client::Change<T>& instead, it sees the whole change, once.
  template <typename T, typename Keys>
  ControllerBuilder& watches(Keys keys, const client::ReflectorOptions& view = client::kAllObjects) {
    Controller& controller = loop_->controller();
    const Reconciler& reconciler = loop_->reconciler();
    informers_.get<T>(view).add_handler([&controller, &reconciler, keys](const client::Change<T>& change) {
      const auto enqueue = [&](const auto& seen) {
        std::vector<std::string> affected;
        if constexpr (std::invocable<Keys, const Reconciler&, decltype(seen)>) {
          affected = std::invoke(keys, reconciler, seen);
        } else {
          affected = keys(seen);
        }
        for (const std::string& key : affected) controller.enqueue(key);
      };
      if constexpr (std::invocable<Keys, const client::Change<T>&> ||
                    std::invocable<Keys, const Reconciler&, const client::Change<T>&>) {
        enqueue(change);
      } else {
        enqueue(*change.object);
        if (change.old_object) enqueue(*change.old_object);
      }
    });
    return *this;
  }

  // Like watches(), for a change that can concern thousands of objects. Listing them for each change would
  // occupy the handler threads that all informers share. So `subject(change)` only returns a key that begins
  // with the namespace, or "" for none. A separate thread then calls the member function `keys` of the
  // reconciler, once for all recent changes with that subject.
  template <typename T>
  ControllerBuilder& watches_for_many(std::string (*subject)(const client::Change<T>&),
                                      std::vector<std::string> (Reconciler::*keys)(const std::string&)
                                          const) {
    constexpr std::int64_t kGatherMs = 50;
    Controller& controller = loop_->controller();
    Controller& subjects = loop_->add_part(
        controller.name() + "-changes",
        [&controller, &reconciler = loop_->reconciler(), keys](const std::string& key) -> ReconcileResult {
          for (const std::string& affected : (reconciler.*keys)(key)) controller.enqueue(affected);
          return Requeue::none();
        });
    informers_.get<T>().add_handler([&subjects, subject](const client::Change<T>& change) {
      if (const std::string key = subject(change); !key.empty()) subjects.enqueue_after(key, kGatherMs);
    });
    return *this;
  }

  // Enqueues `key` when the controller starts, for a controller that reconciles everything under one key.
  ControllerBuilder& begins_with(const std::string& key) {
    loop_->controller().enqueue(key);
    return *this;
  }

  // Lets another controller enqueue keys here. Call it before loop().
  Controller& controller() { return loop_->controller(); }

  std::unique_ptr<Loop> loop() { return std::move(loop_); }

 private:
  std::unique_ptr<ControllerLoop<Reconciler>> loop_;
  client::InformerSet& informers_;
  const client::Informer<Owner>* const owners_;  // the informer of the reconciled kind
};

template <typename Reconciler, typename Context>
ControllerBuilder<Reconciler> build_controller(Context& context, ControllerOptions options) {
  return {
      std::make_unique<ControllerLoop<Reconciler>>(std::move(options), std::make_unique<Reconciler>(context)),
      context.informers};
}

}  // namespace coxswain::controllers
