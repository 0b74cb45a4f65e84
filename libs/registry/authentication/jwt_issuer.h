// An outside issuer of tokens, as an AuthenticationConfiguration describes it, and the users of its tokens.
// Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/api/cel/cel.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

struct JwtIssuer {
  // Reads a value from one claim, or computes it with an expression. With neither, the value is null.
  struct Mapping {
    std::string claim, prefix;
    std::optional<api::cel::Program> program;
  };
  struct Rule {
    Mapping mapping;
    json::Value wanted;
    std::string message;
  };

  // Checks the claims of a token whose signature is good. Errors never quote the token.
  Result<UserInfo> user_of(const json::Value& claims, std::int64_t now_s) const;

  std::string url, discovery_url, ca_pem;
  std::vector<std::string> audiences;
  Mapping name, groups, uid;
  std::vector<std::pair<std::string, Mapping>> extra;
  std::vector<Rule> claim_rules, user_rules;
};

Result<std::vector<JwtIssuer>> parse_authentication_config(std::string_view yaml_text);

}  // namespace coxswain::registry
