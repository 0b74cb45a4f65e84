// Chooses the pod of a workload and the containers of a pod for `coxctl logs`. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

// The label selector of a Deployment, Job, Service and so on, in the form that the API takes in a query
// ("app=web,tier in (a,b)"). An object without a selector is an error.
Result<std::string> pod_selector_of(const json::Value& object);

// The pod whose log is most useful: a ready pod before others, and an older pod before a newer one. Null when
// there is no pod.
const json::Value* best_pod(const std::vector<json::Value>& pods);

struct ContainerChoice {
  std::vector<std::string> names;
  std::string notice;  // says which container was chosen when there are several; else ""
};
// If `wanted` is empty, chooses the pod's annotated default container, or else its first container.
Result<ContainerChoice> choose_containers(const json::Value& pod, const std::string& wanted, bool all);

}  // namespace coxswain::cli
