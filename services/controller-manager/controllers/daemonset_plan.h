// Plans the next actions for a DaemonSet; pure. One call looks at the nodes and the pods, and says what to
// write now. The effects show up as changes and lead to the next call.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "api/types/apps_v1.h"
#include "libs/api/rules/taints.h"
#include "libs/controllers/pod_view.h"
#include "libs/controllers/revision_history.h"
#include "services/controller-manager/controllers/failed_rounds.h"

namespace coxswain::controllers {

using api::apps::v1::DaemonSet;

inline constexpr std::string_view kTemplateGeneration = "deprecated.daemonset.template.generation";
inline constexpr std::string_view kTemplateGenerationLabel = "pod-template-generation";

struct DaemonNode {
  std::string name;
  bool fits = false;   // a pod should run on this node
  bool keeps = false;  // a pod that already runs on this node may stay
};
// Decides on which nodes a DaemonSet wants a pod.
class DaemonPlacement {
 public:
  explicit DaemonPlacement(const DaemonSet& set);  // `set` must outlive this object
  DaemonNode on(const api::core::v1::Node& node) const;
  // Whether the node affinity is too large to evaluate. If so, existing pods stay, and no node gets a new
  // pod.
  bool is_too_large() const { return is_too_large_; }
  // The template's tolerations, plus those that every DaemonSet pod gets.
  const std::vector<api::core::v1::Toleration>& tolerations() const { return tolerations_; }

 private:
  const api::core::v1::PodSpec& spec_;
  std::vector<api::core::v1::Toleration> tolerations_;
  api::Tolerations sorted_tolerations_;
  const bool is_too_large_;
};

// A pod has the current template if it has one of these labels.
struct DaemonRevision {
  std::vector<std::string> hashes;  // new pods get the first hash
  std::string generation;           // the template generation, or ""
  bool has(const PodView& pod) const;
};

struct DaemonSetPlan {
  std::vector<std::string> create;  // the names of nodes that get a pod
  std::vector<PodPointer> remove;
  std::vector<PodPointer> finished;  // the pods in `remove` that have failed or succeeded
  api::apps::v1::DaemonSetStatus status;
  std::int64_t recheck_ms = -1;  // when to plan again without an event; -1: never
};
// `nodes` is sorted by name. The keys of `failed` are node names.
DaemonSetPlan plan_daemonset(const DaemonSet& set, const std::vector<DaemonNode>& nodes,
                             const std::vector<PodPointer>& pods, const DaemonRevision& revision,
                             const FailedPlaces& failed, std::int64_t now_unix_ms);

// Returns the node on which the pod runs or will run, or "" for a pod that the controller did not create.
const std::string& target_node(const PodView& pod);

// The template that all pods share, and the template of the pod for one node.
json::Value daemon_template(const DaemonSet& set, const DaemonPlacement& placement,
                            const DaemonRevision& revision);
json::Value daemon_template_on(json::Value pod_template, const std::string& node);

}  // namespace coxswain::controllers
