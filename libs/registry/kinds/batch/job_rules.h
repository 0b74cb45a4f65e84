// Rules that a Job and the template of a CronJob have in common.
#pragma once

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {

// `job`: has the member `spec`.
void default_job_pods(json::Value& job);
// `path`: where `spec` is. All but its selector.
void validate_job_spec(const json::Value& spec, const std::string& path, FieldErrors& errors);
// `old` null: it is new.
void warn_of_job_spec(const Context& context, const json::Value* old, const json::Value& spec,
                      const std::string& path);

}  // namespace coxswain::registry
