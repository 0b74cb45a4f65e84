// Which Service an EndpointSlice belongs to. Pure.
#pragma once

#include <string>
#include <vector>

#include "api/types/discovery_v1.h"

namespace coxswain::api {

inline constexpr const char* kServiceNameLabel = "kubernetes.io/service-name";

// An informer index: returns the Service's "namespace/name", or nothing if the slice has no service name
// label.
std::vector<std::string> service_of(const discovery::v1::EndpointSlice& slice);

}  // namespace coxswain::api
