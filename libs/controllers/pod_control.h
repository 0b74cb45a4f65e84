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

// Remembers which of its writes the informer has not shown yet. A controller asks settled() before it looks
// at the pods, and creates and deletes only if it was true. Make it before the informers start.
class PodControl {
 public:
  // `owner`: the kind of the owners. `component` appears as the source of their events.
  PodControl(const Tools& tools, const client::ResourceInfo& owner, std::string component);
  ~PodControl();

  // Whether the informer shows all pods that were created and deleted for the owner with this key. After five
  // minutes it is true in any case.
  bool settled(const std::string& key) const { return expectations_.satisfied(key, tools_.clock.now_ms()); }
  void forget(const std::string& key) { expectations_.forget(key); }  // the owner is gone

  // Creates `count` pods from the JSON of a PodTemplateSpec. It begins with one, then two, then four, and
  // stops at the first error: when pods are refused (a quota, a bad spec), a thousand more requests do not
  // follow.
  ReconcileResult create(const client::ObjectRef& owner, json::Value pod_template, int count) {
    const json::Value pod = pod_from_template(owner, std::move(pod_template));
    return create(owner, count, [&](int) { return pod; }).result;
  }
  // Deletes pods. Continues after an error, and returns the last error. Like create(), it may leave some pods
  // for the next turn.
  ReconcileResult remove(const client::ObjectRef& owner, const std::vector<PodPointer>& pods) {
    return remove(owner, pods, {}).result;
  }

  struct Changes {
    int count = 0;  // pods that were created or deleted
    ReconcileResult result = Requeue::none();
  };
  // The same for pods that differ. `pod` makes each one from its number, which starts at 0.
  using MakePod = std::function<json::Value(int number)>;
  Changes create(const client::ObjectRef& owner, int count, const MakePod& pod);
  // The pods lose this finalizer first, unless it is empty.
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
