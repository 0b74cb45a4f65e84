// The spec of a ResourceClaim, which is also in ResourceClaimTemplates.
#pragma once

#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/resource/device_rules.h"

namespace coxswain::registry {

// The requests of a claim, by name. "request/alternative" names an entry of `firstAvailable`.
class RequestNames {
 public:
  explicit RequestNames(const json::Value& claim_spec);
  // Validates that `name` refers to one of the requests.
  void validate(const std::string& name, const std::string& path, FieldErrors& errors) const;
  // The member `requests` of a constraint or a configuration.
  void validate_list(const json::Value& object, const std::string& path, FieldErrors& errors) const;

 private:
  bool has(const std::string& name) const;
  TextMap<TextSet> alternatives_;
};

void default_claim(json::Value& spec);
void validate_claim(const json::Value& spec, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
