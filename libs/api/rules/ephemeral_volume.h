// An `ephemeral` volume uses a PersistentVolumeClaim that is created for its pod, and deleted with it.
#pragma once

#include <string>

#include "libs/common/json/json.h"

namespace coxswain::api {

inline std::string ephemeral_claim_name(const std::string& pod, const std::string& volume) {
  return pod + "-" + volume;
}

// Returns the uid of the claim's controller, or "". An unrelated claim may have the same name, so a pod uses
// the claim only if this is its own uid.
std::string owner_of_claim(const json::Value& claim);

// The message for a claim that has the name of an ephemeral volume, but another owner.
std::string foreign_claim_message(const std::string& claim);

}  // namespace coxswain::api
