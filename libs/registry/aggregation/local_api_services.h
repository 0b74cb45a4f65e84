// Each version of a built-in or custom group has a local APIService.
// It has no effect on routing. Pure.
#pragma once

#include <map>

#include "libs/registry/catalogue/catalogue.h"

namespace coxswain::registry {

inline constexpr const char* kApiServicesPath = "/apis/apiregistration.k8s.io/v1/apiservices";
// Its value is "onstart" for a built-in group, and "true" for a custom one.
inline constexpr const char* kAutomanagedLabel = "kube-aggregator.kubernetes.io/automanaged";

int priority_of_local_group(const std::string& group);

// Returns the APIServices by name.
std::map<std::string, json::Value> local_api_services(const Catalogue& catalogue);

// Returns `stored` with the spec of `wanted`, or null if it needs no repair. As in Kubernetes, the APIService
// of a built-in group is repaired only `at_start`. A user takes over an APIService by removing
// kAutomanagedLabel.
json::Value restored_api_service(const json::Value& stored, const json::Value& wanted, bool at_start);

}  // namespace coxswain::registry
