#include "services/kubelet/core/status_patch.h"

#include <algorithm>

namespace coxswain::kubelet {
namespace {

// The status fields that the kubelet owns.
constexpr const char* kOwnedFields[] = {"observedGeneration",
                                        "phase",

                                        "message",
                                        "reason",
                                        "hostIP",
                                        "hostIPs",
                                        "podIP",
                                        "podIPs",
                                        "startTime",
                                        "initContainerStatuses",
                                        "containerStatuses",
                                        "ephemeralContainerStatuses",
                                        "qosClass",
                                        "resources"};

constexpr std::string_view kOwnedConditions[] = {"PodReadyToStartContainers",
                                                 "Initialized",
                                                 "Ready",
                                                 "ContainersReady",
                                                 "PodScheduled",
                                                 "PodResizePending",
                                                 "PodResizeInProgress",
                                                 "AllContainersRestarting"};

}  // namespace

bool is_kubelet_condition(std::string_view type) { return std::ranges::count(kOwnedConditions, type) > 0; }

json::Value status_patch(const std::string& pod_uid, const v1::PodStatus& status) {
  using json::Value;
  Value full = to_json(status), patch;
  for (const char* name : kOwnedFields) patch.set(name, std::move(full[name]));  // null removes the field
  for (const char* merged : {"hostIPs", "podIPs"})
    if (patch[merged].is_array()) patch[merged].push_back(Value::object({{"$patch", "replace"}}));
  for (const v1::PodCondition& condition : status.conditions) {
    patch["$setElementOrder/conditions"].push_back(Value::object({{"type", condition.type}}));
    if (!is_kubelet_condition(condition.type) && condition.reason != "TerminationByKubelet") continue;
    Value& one = patch["conditions"].push_back(to_json(condition));
    for (const char* field : {"reason", "message", "observedGeneration", "lastProbeTime"})
      if (one.find(field) == nullptr) one.set(field, nullptr);
  }
  for (const std::string_view type : kOwnedConditions) {
    if (std::ranges::count(status.conditions, type, &v1::PodCondition::type) == 0)
      patch["conditions"].push_back(Value::object({{"type", type}, {"$patch", "delete"}}));
  }
  return Value::object({{"metadata", Value::object({{"uid", pod_uid}})}, {"status", std::move(patch)}});
}

}  // namespace coxswain::kubelet
