// Runs the admission plugins (admission/plugin.h).
#pragma once

#include <vector>

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Returns the built-in plugins and `more`, sorted by `order`.
std::vector<AdmissionPlugin> admission_plugins(std::vector<AdmissionPlugin> more);

// A step of the write path (path.h): plugins change the object. The first plugin that starts a webhook call
// ends the attempt, because later plugins must see the changes that result from the response.
api::ApiResult<void> mutate(Attempt& attempt);

// The last part of validate(): built-in plugins refuse the write.
api::ApiResult<void> run_validating_plugins(Attempt& attempt);

// A step of the write path: validating policies and webhooks refuse the write. The webhooks are called in
// parallel. This step does not change the object or the transaction, so it can be repeated alone.
api::ApiResult<void> validate_by_configuration(Attempt& attempt);

// Whether any webhooks or admission policies may apply to this request. Every write calls this function, so
// it only counts keys.
bool has_configured_admission(const Call& call, SeenObjects* seen = nullptr);

// These run one round of AdmissionPlugin::mutate_request or validate_request. Pending webhook calls end the
// attempt, as in mutate() and validate_by_configuration().
api::ApiResult<void> mutate_request(Attempt& attempt, AdmissionRequest& request);
api::ApiResult<void> validate_request(Attempt& attempt, const AdmissionRequest& request);

// AdmissionView::list() for a step of the write path, in the namespace of the object.
api::ApiResult<ObjectList> list_objects(Attempt& attempt, std::string_view group, std::string_view resource);

// Returns the 403 for a write that a plugin refuses.
api::Status refused(const Attempt& attempt, const std::string& why);

}  // namespace coxswain::registry
