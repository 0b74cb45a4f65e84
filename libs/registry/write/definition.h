// The steps of the write path (path.h) for objects of custom kinds. They do nothing for other kinds.
#pragma once

#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

class CustomKind;

// Makes the transaction depend on an unchanged definition. So no object is created while the objects of a
// definition are being deleted (403), and each object fits the schema that was current when it was stored.
api::ApiResult<void> hold_definition(Attempt& attempt);

// Converts a stored object to the version of the request. This may need the conversion webhook.
api::ApiResult<json::Value> convert_from_storage(Attempt& attempt, json::Value stored);

// Sets `attempt.converted` if converting to the storage version needs the webhook. In a dry run, the
// object is then converted back, because it is the answer.
api::ApiResult<void> convert_to_storage(Attempt& attempt);

// Implements AdmissionRequest::convert.
api::ApiResult<json::Value> convert_for_admission(Attempt& attempt, const CatalogueEntry& to,
                                                  json::Value object);

// Converts an object to the version of a field manager.
api::ApiResult<json::Value> convert_for_manager(Attempt& attempt, const CustomKind& to, json::Value object);

// Whether an attempt has ended to wait for the conversion webhook. The write is retried with the answer.
bool is_waiting_for_conversion(const Attempt& attempt);
api::Status waiting_for_conversion();  // the error with which such an attempt ends

}  // namespace coxswain::registry
