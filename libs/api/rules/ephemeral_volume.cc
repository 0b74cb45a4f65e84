#include "libs/api/rules/ephemeral_volume.h"

#include "libs/common/json/members.h"

namespace coxswain::api {

std::string owner_of_claim(const json::Value& claim) {
  for (const json::Value& owner : json::list_at_path(claim, {"metadata", "ownerReferences"}))
    if (owner.get_bool("controller")) return owner.get_string("uid");
  return {};
}

std::string foreign_claim_message(const std::string& claim) {
  return "persistentvolumeclaim \"" + claim +
         "\" was not created for this pod (pod is not owner): rename the pod or its ephemeral volume, or "
         "wait until that claim is deleted";
}

}  // namespace coxswain::api
