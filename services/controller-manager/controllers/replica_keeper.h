// Keeps as many pods of a template as a ReplicaSet asks for. ReplicationControllers work in the same way, so
// their controller shows them to this class as ReplicaSets.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "api/types/apps_v1.h"
#include "libs/controllers/ownership.h"
#include "libs/controllers/pod_control.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/replicaset_plan.h"

namespace coxswain::controllers {

class ReplicaKeeper {
 public:
  struct Sets {
    client::ResourceInfo kind;
    const client::ObjectCache& objects;
    ToClaimable view;
  };
  // `component` appears as the source of events.
  ReplicaKeeper(Context& context, const Sets& sets, std::string component);

  // `set` is null if no set has this key.
  ReconcileResult reconcile(const std::string& key, const api::apps::v1::ReplicaSet* set);

 private:
  std::map<std::string, int> related_per_node(const api::apps::v1::ReplicaSet& set) const;
  ReconcileResult write_status(const api::apps::v1::ReplicaSet& set, api::apps::v1::ReplicaSetStatus status,
                               const ReconcileResult& managed, const char* failure_reason);

  Context& context_;
  const Sets sets_;
  const client::Lister<PodView>& pods_;
  PodControl control_;
  FailureMemory failures_;
};

// The controller for ReplicaSets or ReplicationControllers. Set is a ReplicaSet, or derived from it.
template <typename Set>
class ReplicaController {
 public:
  ReplicaController(Context& context, std::string component)
      : sets_(context.informers.get<Set>().lister()),
        keeper_(context, {client::resource_of<Set>(), sets_.untyped(), claimable<Set>},
                std::move(component)) {}
  ReconcileResult reconcile(const std::string& key) {
    const std::shared_ptr<const Set> set = sets_.get(key);
    return keeper_.reconcile(key, set.get());
  }

 private:
  const client::Lister<Set>& sets_;
  ReplicaKeeper keeper_;
};

}  // namespace coxswain::controllers
