// Plans the next actions for a StatefulSet; pure. Its pods are numbered, and each one is replaced by a pod of
// the same name.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "api/types/apps_v1.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/controllers/failed_rounds.h"

namespace coxswain::controllers {

using api::apps::v1::StatefulSet;

// Returns the ordinal at the end of a pod's name, or -1 if the name does not belong to the StatefulSet.
std::int64_t ordinal_of(std::string_view set, std::string_view pod);
std::string pod_name(const StatefulSet& set, std::int64_t ordinal);

// The names of the current and the update revision. They are equal if no rollout is in progress.
struct StatefulRevisions {
  std::string current;
  std::string update;
};

struct StatefulSetPlan {
  struct NewPod {
    std::int64_t ordinal = 0;
    bool updated = false;  // created from the revision `update`
  };
  std::vector<NewPod> create;
  std::vector<PodPointer> remove;
  std::vector<PodPointer> unlabelled;  // pods that lack their identity_labels()
  std::vector<PodPointer> members;     // pods to keep, whose volume claims have to be checked
  std::vector<PodPointer> leaving;     // pods that a scale-down removes; their claims are checked, too
  api::apps::v1::StatefulSetStatus status;
  std::int64_t recheck_ms = -1;  // when to plan again without an event; -1: never
};
// `pods` are the pods that the set controls. The keys of `failed` are pod names.
StatefulSetPlan plan_statefulset(const StatefulSet& set, const std::vector<PodPointer>& pods,
                                 const StatefulRevisions& revisions, const FailedPlaces& failed,
                                 std::int64_t now_unix_ms);

// The template of one pod.
json::Value stateful_template(const StatefulSet& set, json::Value pod_template, std::int64_t ordinal,
                              const std::string& revision);
// Returns the labels that identify a pod within its set.
json::Value identity_labels(const StatefulSet& set, std::int64_t ordinal);

}  // namespace coxswain::controllers
