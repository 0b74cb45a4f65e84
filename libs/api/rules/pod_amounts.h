// The requests and limits of pods, as exact amounts: LimitRanges compare them, and ResourceQuotas add them
// up. Pure.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "libs/api/meta/quantity.h"
#include "libs/common/json/json.h"

namespace coxswain::api {

using Amounts = std::map<std::string, Quantity, std::less<>>;  // by resource

// Reads a list such as {"cpu":"100m"}. Invalid quantities are skipped.
Amounts amounts_of(const json::Value* list);
json::Value to_json(const Amounts& amounts);

// Whether this resource can have pod-level requests and limits.
bool is_pod_level_resource(std::string_view name);

// The total of a pod's containers (pod_sum.h), or the pod-level amounts where they are set. `list` is
// "requests" or "limits". With the `status` of the pod, a container that is being resized counts with the
// larger one of its old and its new amounts.
Amounts pod_amounts(const json::Value& spec, std::string_view list, const json::Value* status = nullptr);
// Like pod_amounts(), but ignores the pod-level amounts.
Amounts container_amounts(const json::Value& spec, std::string_view list,
                          const json::Value* status = nullptr);
// pod_amounts(), plus the overhead of the pod. The overhead is added only to limits that are set.
Amounts pod_amounts_with_overhead(const json::Value& spec, std::string_view list,
                                  const json::Value* status = nullptr);

}  // namespace coxswain::api
