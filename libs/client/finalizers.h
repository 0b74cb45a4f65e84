// Removes finalizers from objects. The API removes a deleted object when it has none left.
#pragma once

#include "libs/client/api_client.h"

namespace coxswain::client {

struct ObjectVersion {
  std::string_view ns, name, uid;
  std::string_view resource_version = {};  // if set, a changed object causes a conflict
};

// Returns the object. If it was replaced by another object with the same name, the result is NotFound.
ApiResult<json::Value> remove_finalizer(ApiClient& client, const ResourceInfo& resource,
                                        const ObjectVersion& object, std::string_view finalizer);

}  // namespace coxswain::client
