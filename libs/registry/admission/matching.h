// Decides which requests a webhook or an admission policy applies to: rules, namespaceSelector and
// objectSelector. Pure.
#pragma once

#include <string_view>

#include "libs/registry/admission/plugin.h"
#include "libs/registry/admission/request.h"

namespace coxswain::registry {

// Returns the version of the resource that one of the rules matches, or null. The request's own version is
// tried first, and with the matchPolicy Equivalent the other versions, too. A rule is a RuleWithOperations or
// a NamedRuleWithOperations.
const CatalogueEntry* match_rules(const json::Array& rules, std::string_view match_policy,
                                  const AdmissionRequest& request);

// Whether the request has an alias that one of the rules matches.
bool matches_alias(const json::Array& rules, const AdmissionRequest& request);

// Whether the members namespaceSelector and objectSelector of `holder` both match. A missing selector
// matches. 404: the namespace does not exist.
api::ApiResult<bool> match_selectors(AdmissionView& view, const json::Value& holder,
                                     const AdmissionRequest& request);

}  // namespace coxswain::registry
