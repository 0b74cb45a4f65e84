// Answers with objects that are computed for a request and are not in the store, such as metrics. The answer
// has the shape that the client has asked for: the objects, their metadata, or a Table.
#pragma once

#include <functional>
#include <string_view>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

struct ComputedKind {
  const api::schema::Resource& resource;
  const Strategy& strategy;  // computes the cells of a Table
  std::string_view api_version;
};

void respond_computed(const CallPtr& call, const ComputedKind& kind, json::Value object);

// Calls `object_at` for each number below `count`, so only one object is in memory at a time. Nulls are left
// out.
void respond_computed_list(const CallPtr& call, const ComputedKind& kind, std::size_t count,
                           const std::function<json::Value(std::size_t)>& object_at);

}  // namespace coxswain::registry
