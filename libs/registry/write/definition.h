// The steps of the write path (path.h) for objects of custom kinds. They do nothing for other kinds.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Makes the transaction depend on an unchanged definition. So no object is created while the objects of a
// definition are being deleted (403), and each object fits the schema that was current when it was stored.
api::ApiResult<void> hold_definition(Attempt& attempt);

// Whether an attempt has failed because the definition has changed. The request starts again then.
bool is_definition_changed(const api::Status& status);

// A stored object in the version of the request. It may have to ask the conversion webhook.
api::ApiResult<json::Value> convert_from_storage(Attempt& attempt, json::Value stored);

// Fills `attempt.converted` if only the conversion webhook can make the version that is stored.
api::ApiResult<void> convert_to_storage(Attempt& attempt);

// Whether an attempt has ended because it has asked the webhook. Another one follows the answer.
bool is_waiting_for_conversion(const api::Status& status);

}  // namespace coxswain::registry
