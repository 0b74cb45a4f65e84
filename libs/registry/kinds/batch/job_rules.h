// Rules that a Job and the template of a CronJob have in common.
#pragma once

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {

// `job` is the object that contains `spec`.
void default_job_pods(json::Value& job);
// Validates all of `spec` except its selector. `path` is the field path of `spec`.
void validate_job_spec(const json::Value& spec, const std::string& path, FieldErrors& errors);
// `old` is null for a new object.
void warn_of_job_spec(const Context& context, const json::Value* old, const json::Value& spec,
                      const std::string& path);

}  // namespace coxswain::registry
