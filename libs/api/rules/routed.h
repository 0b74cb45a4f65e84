// Services and EndpointSlices as the daemons of every node keep them: without the selector, the owners, the
// finalizers, and all labels and annotations that do not change where traffic goes (routed.cc lists those
// that do). In memory, an empty label takes twelve times its stored size, in each daemon. Never write these
// back.
#pragma once

#include "api/types/core_v1.h"
#include "api/types/discovery_v1.h"

namespace coxswain::api {

struct RoutedService : core::v1::Service {};
struct RoutedSlice : discovery::v1::EndpointSlice {};

void from_json(const json::Value& value, RoutedService& service);
void from_json(const json::Value& value, RoutedSlice& slice);

}  // namespace coxswain::api
