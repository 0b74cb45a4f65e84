// Validates status updates of a Job. There are many rules, because external controllers may write the status
// (spec.managedBy). Most rules check only changed fields, so that an invalid status can be corrected step by
// step.
#pragma once

#include <string_view>

#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

void validate_job_status(const Context&, const json::Value& old, const json::Value& object, Causes& out);

// Whether the condition `type` has this status.
bool has_job_condition(const json::Value& job, std::string_view type, std::string_view status = "True");

}  // namespace coxswain::registry
