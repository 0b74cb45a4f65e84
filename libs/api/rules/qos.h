// The quality of service class of a pod. Pure.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::api {

namespace core::v1 {
struct Pod;
struct PodSpec;
}  // namespace core::v1

// "Guaranteed": all containers have limits for cpu and memory, and equal requests. "BestEffort": no container
// asks for anything. Else "Burstable". A limit without a request counts as the request, too. If the pod has
// cpu or memory in its own `resources`, only these count.
const char* qos_class(const core::v1::PodSpec& spec);
const char* qos_class(const json::Value& spec);
// The QoS class in the pod's status, which is immutable. It can differ from the computed class, because
// another release may have used other rules.
std::string_view qos_class_of(const core::v1::Pod& pod);

}  // namespace coxswain::api
