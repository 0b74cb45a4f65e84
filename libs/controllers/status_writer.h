// Writes the status of an object of any kind.
#pragma once

#include "api/types/meta_v1.h"
#include "libs/client/api_client.h"

namespace coxswain::controllers {

// Does nothing if the status is unchanged. Returns a Conflict if the object has changed since `metadata` was
// read; the informer will then enqueue the object again.
api::ApiResult<void> write_status(client::ApiClient& client, const client::ResourceInfo& kind,
                                  const api::meta::v1::ObjectMeta& metadata, const json::Value& before,
                                  json::Value status);

}  // namespace coxswain::controllers
