// Trimmed Services and EndpointSlices for the caches of node daemons. They lack the selector, the owners, the
// finalizers, and all labels and annotations that do not affect routing (routed.cc lists those that do). This
// saves memory: an empty label takes twelve times its stored size in each daemon. Never write a trimmed
// object back to the api-server.
#pragma once

#include "api/types/core_v1.h"
#include "api/types/discovery_v1.h"

namespace coxswain::api {

struct RoutedService : core::v1::Service {};
struct RoutedSlice : discovery::v1::EndpointSlice {};

void from_json(const json::Value& value, RoutedService& service);
void from_json(const json::Value& value, RoutedSlice& slice);

}  // namespace coxswain::api
