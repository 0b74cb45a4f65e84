// Chooses the pod of a workload and the containers of a pod for `coxctl logs`, `exec` and the like. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

// The label selector of a Deployment, Job, Service and so on, in the form that the API takes in a query
// ("app=web,tier in (a,b)"). An object without a selector is an error.
Result<std::string> pod_selector_of(const json::Value& object);

// Puts the most useful pod first: a ready pod before others, a pod that stays before one that is being
// deleted, and an older pod before a newer one.
void sort_best_first(std::vector<json::Value>& pods);
bool pod_is_ready(const json::Value& pod);

// The spec and the status of a container of any type. They are null if the pod has none.
const json::Value& container_spec(const json::Value& pod, const std::string& name);
const json::Value& container_status(const json::Value& pod, const std::string& name);

struct ContainerChoice {
  std::vector<std::string> names;
  std::string notice;  // says which container was chosen when there are several; else ""
};
// If `wanted` is empty, chooses the pod's annotated default container, or else its first container.
Result<ContainerChoice> choose_containers(const json::Value& pod, const std::string& wanted, bool all);

}  // namespace coxswain::cli
