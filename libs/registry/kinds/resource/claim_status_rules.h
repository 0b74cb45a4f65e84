// The status of a ResourceClaim: its devices, and their consumers.
#pragma once

#include "libs/registry/kinds/resource/claim_rules.h"

namespace coxswain::registry {

void prepare_claim_status(const Context&, const json::Value& old, json::Value& object);
void validate_claim_status(const Context&, const json::Value& old, const json::Value& object, Causes& out);

}  // namespace coxswain::registry
