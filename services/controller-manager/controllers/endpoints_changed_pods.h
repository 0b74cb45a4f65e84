// Finds the Services that a pod change affects. This can be slow in a namespace with many Services and
// labels, so it runs on a worker, not on the informers' shared handler thread.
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

  // The keys of the affected Services are enqueued in `services`.
  ChangedPods(Context& context, Controller& services);
  // Call it before the pod's key is enqueued. Never waits.
  void remember(const client::Change<PodView>& change);
  ReconcileResult reconcile(const std::string& key);

 private:
  // The versions of a pod since it was last processed. A Service may have been published with any of them.
  struct Earlier {
    std::vector<PodPointer> versions;  // versions that had other labels or were deleted
    bool too_many = false;             // if true, all Services of the namespace are enqueued
  };
  void enqueue_services(const std::string& ns, const PodView* pod);  // a null pod enqueues all Services

  const client::Lister<Service>& services_;
  const client::Lister<PodView>& pods_;
  Controller& controller_;
  std::mutex mutex_;
  TextMap<Earlier> earlier_;  // by the pod's key; guarded by mutex_
};

}  // namespace coxswain::controllers
