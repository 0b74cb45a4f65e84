// Input: a token, its claims, a key set, an AuthenticationConfiguration, a token file, a role, or a webhook's
// decision.
#include "libs/registry/authentication/jwt.h"
#include "libs/registry/authentication/jwt_issuer.h"
#include "libs/registry/authentication/static_tokens.h"
#include "libs/registry/authorization/webhook.h"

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
  return 0;
}
