// The controls of the Pod Security Standards, with the messages of Kubernetes. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/registry/pod_standards/levels.h"

namespace coxswain::registry::pod_standards {

struct Violation {
  std::string reason;  // "host namespaces"
  std::string detail;  // "hostPID=true"
};

// `pod` may also be a pod template. There is at most one violation for each control.
std::vector<Violation> violations(const Standard& standard, const json::Value& pod);

std::string reasons_of(const std::vector<Violation>& found);  // "host namespaces, privileged"
std::string details_of(const std::vector<Violation>& found);  // "host namespaces (hostPID=true), ..."

}  // namespace coxswain::registry::pod_standards
