// Finds the Services that a change of a pod concerns. The users of a namespace decide how many Services and
// labels it has, so this can take long. A worker does it, and not the thread that calls the handlers of all
// informers.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/text_map.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/endpoints_plan.h"

namespace coxswain::controllers {

class ChangedPods {
 public:
  static constexpr std::size_t kMaxVersions = 4;

  // `services` gets the keys of the Services.
  ChangedPods(Context& context, Controller& services);
  // Call it before the pod's key is enqueued. Never waits.
  void remember(const client::Change<PodView>& change);
  ReconcileResult reconcile(const std::string& key);

 private:
  // The versions of a pod since it was last processed. A Service may have been published with any of them.
  struct Earlier {
    std::vector<PodPointer> versions;  // with other labels, or deleted
    bool too_many = false;             // then all Services of the namespace are looked at
  };
  void enqueue_services(const std::string& ns, const PodView* pod);  // null: all

  const client::Lister<Service>& services_;
  const client::Lister<PodView>& pods_;
  Controller& controller_;
  std::mutex mutex_;
  TextMap<Earlier> earlier_;  // by the pod's key; guarded by mutex_
};

}  // namespace coxswain::controllers
