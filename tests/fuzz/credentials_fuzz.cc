// Input: a token, its claims, a key set, an AuthenticationConfiguration, a token file, a role, or a webhook's
// decision.
#include <algorithm>
#include <span>

#include "libs/registry/authentication/jwt.h"
#include "libs/registry/authentication/jwt_issuer.h"
#include "libs/registry/authentication/static_tokens.h"
#include "libs/registry/authorization/role_bindings.h"
#include "libs/registry/authorization/webhook.h"

namespace coxswain::registry {
namespace {

// The index must not allow more than the rules of the bound role, and must allow other users nothing.
void check_index(const json::Value& role, const std::vector<PolicyRule>& rules) {
  static const json::Value binding = *json::parse(
      R"({"roleRef": {"kind": "ClusterRole", "name": "r"}, "subjects": [{"kind": "User", "name": "u"}]})");
  RoleBindings index;
  index.set("clusterroles", "", "r", &role);
  index.set("clusterrolebindings", "", "b", &binding);
  const auto last = [](const std::vector<std::string>& list) {
    return list.empty() ? std::string_view() : std::string_view(list.back());
  };
  for (const PolicyRule& asked : std::span(rules).first(std::min<std::size_t>(rules.size(), 8))) {
    const Access access = {.verb = last(asked.verbs),
                           .path = last(asked.paths),
                           .group = last(asked.groups),
                           .resource = last(asked.resources),
                           .name = last(asked.names)};
    COX_CHECK(!index.allows({"u", {}}, access) ||
              std::ranges::any_of(rules, [&](const PolicyRule& rule) { return allows(rule, access); }));
    COX_CHECK(!index.allows({"other", {}}, access));
  }
}

}  // namespace
}  // namespace coxswain::registry

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  using namespace coxswain::registry;
  static const JwtIssuer issuer = parse_authentication_config(R"(
    {apiVersion: apiserver.config.k8s.io/v1, kind: AuthenticationConfiguration, jwt: [{
      issuer: {url: "https://i", audiences: [a]}, userValidationRules: [{expression: "size(user.groups) < 3"}],
      claimMappings: {username: {claim: sub, prefix: "p:"}, groups: {expression: claims.groups}}}]})")
                                      ->front();
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)Jwt::parse(text);
  (void)parse_static_tokens(text);
  (void)parse_authentication_config(text);
  const Result<json::Value> document = json::parse(text);
  (void)read_webhook_decision(document);
  if (!document.ok()) return 0;
  if (const auto user = issuer.user_of(*document, 1))
    COX_CHECK(user->name.starts_with("p:") && user->groups.size() < 3);
  if (const auto keys = JwtKeys::parse(*document))
    COX_CHECK(!keys->have_signed({"ES256", "", {}, text, std::string(64, '\0')}));
  const std::vector<PolicyRule> rules = rules_of_role(*document);
  (void)find_uncovered(rules, rules);
  check_index(*document, rules);
  return 0;
}
