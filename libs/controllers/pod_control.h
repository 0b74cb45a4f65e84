// Creates and deletes pods for the controllers that own them.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/client/event_recorder.h"
#include "libs/controllers/expectations.h"
#include "libs/controllers/loop.h"
#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {

enum class OnlyVersion { kAny, kSeen };
// Removes a finalizer from a pod. If the pod was replaced by another one with its name, the result is
// NotFound. With kSeen, it is a conflict when the pod has changed since `pod` was read.
api::ApiResult<json::Value> remove_finalizer(client::ApiClient& client, const PodView& pod,
                                             std::string_view finalizer,
                                             OnlyVersion version = OnlyVersion::kAny);

// A pod that `owner` controls, with a generated name.
json::Value pod_from_template(const client::ObjectRef& owner, json::Value pod_template);

// Tracks the pod writes that the informer has not shown yet. A controller calls settled() before it reads the
// pods, and creates or deletes pods only if the result was true. Construct this object before the informers
// start.
class PodControl {
 public:
  // `owner`: the kind of the owners. `component` appears as the source of their events.
  PodControl(const Tools& tools, const client::ResourceInfo& owner, std::string component);
  ~PodControl();

  // Whether the informer shows all pods that were created and deleted for the owner with this key. After five
  // minutes it is true in any case.
  bool settled(const std::string& key) const { return expectations_.satisfied(key, tools_.clock.now_ms()); }
  // How soon an unsettled owner must be reconciled again, because the event that it waits for may be lost.
  static constexpr std::int64_t kUnsettledMs = 30'000;
  void forget(const std::string& key) { expectations_.forget(key); }  // call it when the owner is deleted

  // Creates `count` pods from the JSON of a PodTemplateSpec, one at a time. Like the slow start of
  // Kubernetes, it stops at the first error, so that a quota or a bad spec does not cause a thousand refused
  // requests.
  ReconcileResult create(const client::ObjectRef& owner, json::Value pod_template, int count) {
    const json::Value pod = pod_from_template(owner, std::move(pod_template));
    return create(owner, count, [&](int) { return pod; }).result;
  }
  // Deletes pods. Continues after an error, and returns the last error. Like create(), it may leave some pods
  // for the next reconciliation.
  ReconcileResult remove(const client::ObjectRef& owner, const std::vector<PodPointer>& pods) {
    return remove(owner, pods, {}).result;
  }

  struct Changes {
    int count = 0;  // pods that were created or deleted
    ReconcileResult result = Requeue::none();
  };
  // Variants for pods that differ from each other. `pod` builds each pod from its number, starting at 0.
  using MakePod = std::function<json::Value(int number)>;
  Changes create(const client::ObjectRef& owner, int count, const MakePod& pod);
  // Removes `finalizer` from each pod before deleting it, unless `finalizer` is empty.
  Changes remove(const client::ObjectRef& owner, const std::vector<PodPointer>& pods,
                 std::string_view finalizer);

 private:
  api::ApiResult<void> remove(const PodView& pod, std::string_view finalizer);
  void event(const client::ObjectRef& owner, client::EventType type, std::string reason, std::string message);

  const Tools tools_;
  const std::string component_;
  Expectations expectations_;
};

}  // namespace coxswain::controllers
