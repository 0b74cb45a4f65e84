// Plans the next actions for a ReplicaSet; pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "api/types/apps_v1.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/controllers/failed_rounds.h"

namespace coxswain::controllers {

struct ReplicaSetPlan {
  int create = 0;                          // at most kBurst per round
  std::vector<PodPointer> remove;          // the most expendable first
  api::apps::v1::ReplicaSetStatus status;  // conditions are carried over
  bool holds_back = false;                 // some replacements wait
  std::int64_t recheck_ms = -1;            // when to plan again without an event; -1: never
};

// `pods` are the pods that the set controls. `related_per_node` counts the active pods of all sets with the
// same owner; pods on crowded nodes are deleted first. For `failed`, see remember_failures(). During a wait,
// only `failed_pods` replacements are held back, or all if that is unknown.
ReplicaSetPlan plan_replicaset(const api::apps::v1::ReplicaSet& set, const std::vector<PodPointer>& pods,
                               const std::map<std::string, int>& related_per_node, std::int64_t now_unix_ms,
                               const FailedRounds& failed = {}, std::optional<int> failed_pods = {});

// Returns true if `a` is deleted before `b` in a scale-down. The order is that of Kubernetes.
bool more_expendable(const PodView& a, const PodView& b, const std::map<std::string, int>& related_per_node,
                     std::int64_t now_unix_ms);

}  // namespace coxswain::controllers
