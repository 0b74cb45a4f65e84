// The rules for a RuleWithOperations, with which webhooks and admission policies select requests.
#pragma once

#include <string>

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

// Sets the default scope of each rule in the list `member` of `holder`.
void default_match_rules(json::Value& holder, std::string_view member);
void validate_match_rule(const json::Value& rule, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
