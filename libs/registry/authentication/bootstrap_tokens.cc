#include "libs/registry/authentication/bootstrap_tokens.h"

#include "libs/common/base/clock.h"
#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/common/pki/joining.h"

namespace coxswain::registry {
namespace {

// A cheap check before the Secret is parsed. A match does not prove that the token is valid, because labels
// and annotations can have the same key.
bool mentions_token_secret(std::string_view stored, std::string_view secret) {
  constexpr std::string_view kKey = R"("token-secret":")";
  const std::size_t size = base64_encode(secret).size();
  for (std::size_t at = stored.find(kKey); at != std::string_view::npos; at = stored.find(kKey, at + 1))
    if (constant_time_equal(base64_decode(stored.substr(at + kKey.size(), size)).value_or(""), secret))
      return true;
  return false;
}

}  // namespace

std::optional<UserInfo> bootstrap_user(std::string_view token, std::string_view stored,
                                       std::int64_t now_unix_ms) {
  if (!mentions_token_secret(stored, token.substr(pki::kTokenIdSize + 1))) return std::nullopt;
  const Result<json::Value> parsed = json::parse(stored);
  if (!parsed.ok()) return std::nullopt;
  const json::Value& secret = *parsed;
  const auto value = [&secret](std::string_view key) {
    return base64_decode(secret.get_string_path({"data", key})).value_or("");
  };
  const std::string id(token.substr(0, pki::kTokenIdSize));
  if (secret.get_string("type") != pki::kTokenSecretType ||
      secret.find_path({"metadata", "deletionTimestamp"}) != nullptr || value("token-id") != id ||
      !constant_time_equal(value("token-secret"), token.substr(pki::kTokenIdSize + 1)) ||
      value("usage-bootstrap-authentication") != "true")
    return std::nullopt;
  std::int64_t expires_ms = 0;
  if (const std::string expiration = value("expiration");
      !expiration.empty() && (!parse_rfc3339(expiration, &expires_ms) || expires_ms <= now_unix_ms))
    return std::nullopt;
  UserInfo user{"system:bootstrap:" + id, {"system:bootstrappers"}};
  if (const std::string groups = value("auth-extra-groups"); !groups.empty()) {
    for (const std::string_view group : PartsOf(groups, ',')) {
      // Only bootstrap groups are allowed. Otherwise any user who may write this Secret could become an
      // administrator.
      if (!group.starts_with("system:bootstrappers:")) return std::nullopt;
      user.groups.emplace_back(group);
    }
  }
  user.groups.emplace_back("system:authenticated");
  return user;
}

}  // namespace coxswain::registry
