// What a clone of a cluster contains, and how its pods behave without kubelets (decision 0098). Pure.
#pragma once

#include "libs/common/json/json.h"
#include "libs/store/store.h"

namespace coxswain::cli {

enum class InClone {
  kCopied,
  kInternal,    // keys and leases of the api-servers: the clone makes its own
  kSealed,      // a Secret, or an object of another encrypted kind
  kUnreachable  // a webhook configuration or an APIService, whose server the clone could not call
};
InClone fate_in_clone(const store::Entry& entry);

// Returns the status with which a new pod on a node counts as running and ready, or null for any other pod.
json::Value simulated_status(const json::Value& pod, const std::string& now);

}  // namespace coxswain::cli
