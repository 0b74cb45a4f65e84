// Deletes an object only if it is unchanged since an informer showed it.
#pragma once

#include <string_view>

#include "libs/client/finalizers.h"

namespace coxswain::controllers {

// Returns a Conflict if the object has changed or was recreated since it was read. The reason to delete it
// may then be gone, and the informer will enqueue it again. Without a `propagation_policy`, the kind's
// default applies.
api::ApiResult<void> remove_if_unchanged(client::ApiClient& client, const client::ResourceInfo& kind,
                                         const client::ObjectVersion& object,
                                         std::string_view propagation_policy = {});

template <typename T>
api::ApiResult<void> remove_if_unchanged(client::ApiClient& client, const T& object,
                                         std::string_view propagation_policy = {}) {
  const auto& metadata = object.metadata;
  return remove_if_unchanged(client, client::resource_of<T>(),
                             {metadata.namespace_, metadata.name, metadata.uid, metadata.resourceVersion},
                             propagation_policy);
}

}  // namespace coxswain::controllers
