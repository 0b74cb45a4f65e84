// The rules for the requests and limits of a whole pod (spec.resources). ResourceQuotas charge these amounts
// instead of the containers' amounts. Updates other than a resize are not checked, so that stored pods can
// still lose their finalizers.
#pragma once

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// Real pods have cpu, memory, and a few sizes of huge pages.
inline constexpr std::size_t kMostPodResources = 100;

void validate_pod_resources(const json::Value& spec, const std::string& spec_path, FieldErrors& errors);

}  // namespace coxswain::registry
