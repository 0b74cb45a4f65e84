#include "libs/registry/authentication/account_tokens.h"

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/authentication/signing_keys.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostTokenBytes = 8 * 1024;
constexpr std::size_t kMostVerified = 4096;
constexpr const char* kPrivateClaim = "kubernetes.io";

std::string part(const json::Value& value) { return base64url_encode(json::write(value)); }

json::Value named(const std::string& name, const std::string& uid) {
  return json::Value::object({{"name", name}, {"uid", uid}});
}

json::Value to_json(const TokenClaims& claims) {
  json::Value about = json::Value::object(
      {{"namespace", claims.ns}, {"serviceaccount", named(claims.account, claims.account_uid)}});
  if (!claims.pod.empty()) about.set("pod", named(claims.pod, claims.pod_uid));
  if (!claims.node.empty()) about.set("node", named(claims.node, claims.node_uid));
  if (!claims.secret.empty()) about.set("secret", named(claims.secret, claims.secret_uid));
  const auto issued = static_cast<long long>(claims.issued_s);
  return json::Value::object({{"aud", json::list_of_strings(claims.audiences)},
                              {"exp", static_cast<long long>(claims.expires_s)},
                              {"iat", issued},
                              {"iss", kTokenIssuer},
                              {"jti", claims.id},
                              {kPrivateClaim, std::move(about)},
                              {"nbf", issued},
                              {"sub", account_user_name(claims.ns, claims.account)}});
}

std::optional<TokenClaims> parse_claims(std::string_view text) {
  const std::optional<std::string> decoded = base64url_decode(text);
  if (!decoded) return std::nullopt;
  const Result<json::Value> value = json::parse(*decoded);
  if (!value.ok() || value->get_string("iss") != kTokenIssuer) return std::nullopt;
  TokenClaims out;
  out.ns = value->get_string_path({kPrivateClaim, "namespace"});
  out.account = value->get_string_path({kPrivateClaim, "serviceaccount", "name"});
  out.account_uid = value->get_string_path({kPrivateClaim, "serviceaccount", "uid"});
  out.pod = value->get_string_path({kPrivateClaim, "pod", "name"});
  out.pod_uid = value->get_string_path({kPrivateClaim, "pod", "uid"});
  out.node = value->get_string_path({kPrivateClaim, "node", "name"});
  out.node_uid = value->get_string_path({kPrivateClaim, "node", "uid"});
  out.secret = value->get_string_path({kPrivateClaim, "secret", "name"});
  out.secret_uid = value->get_string_path({kPrivateClaim, "secret", "uid"});
  out.id = value->get_string("jti");
  out.audiences = json::strings_in(json::list_at(*value, "aud"));
  out.issued_s = value->get_int("iat");
  out.expires_s = value->get_int("exp");
  return out;
}

std::shared_ptr<const UserDetails> details_of(const TokenClaims& claims) {
  auto details = std::make_shared<UserDetails>();
  details->uid = claims.account_uid;
  const auto add = [&](const std::string& key, const std::string& value) {
    if (!value.empty()) details->extra.emplace_back("authentication.kubernetes.io/" + key, value);
  };
  add("credential-id", claims.id.empty() ? "" : "JTI=" + claims.id);
  add("node-name", claims.node);
  add("node-uid", claims.node_uid);
  add("pod-name", claims.pod);
  add("pod-uid", claims.pod_uid);
  return details;
}

std::string key_id_in(std::string_view head) {
  const Result<json::Value> value = json::parse(base64url_decode(head).value_or(""));
  return value.ok() ? value->get_string("kid") : "";
}

Error no_signing_key_yet() {
  return make_error(ErrorCode::kUnavailable,
                    "the key that signs tokens is not stored yet: try again, and run `coxctl store keys "
                    "status` if this lasts");
}

Result<std::shared_ptr<const SigningKeys::Private>> signing_key_of(SigningKeys& keys) {
  auto key = keys.current();
  if (key.ok()) return key;
  if (key.error().code == ErrorCode::kNotFound) return no_signing_key_yet();
  return make_error(ErrorCode::kUnavailable,
                    "the key that signs tokens cannot be read: " + key.error().message);
}

}  // namespace

Result<void> AccountTokens::load(store::Store& store, std::int64_t patience_ms) {
  const auto loaded = std::make_shared<SigningKeys>(store);
  loaded->complete().wait_for(std::chrono::milliseconds(patience_ms));
  {
    const std::lock_guard lock(mutex_);
    keys_ = loaded;
  }
  COX_RETURN_IF_ERROR(signing_key_of(*loaded));
  return {};
}

std::shared_ptr<SigningKeys> AccountTokens::keys() const {
  const std::lock_guard lock(mutex_);
  return keys_;
}

Result<std::string> AccountTokens::issue(const TokenClaims& claims) const {
  const std::shared_ptr<SigningKeys> all = keys();
  if (all == nullptr) return make_error(ErrorCode::kUnavailable, "the server is starting");
  all->complete();
  COX_ASSIGN_OR_RETURN(const auto known, signing_key_of(*all));
  const json::Value head = json::Value::object({{"alg", "ES256"}, {"kid", known->point.x}});
  const std::string text = part(head) + "." + part(to_json(claims));
  COX_ASSIGN_OR_RETURN(const std::string signature, known->key.sign(text));
  return text + "." + base64url_encode(signature);
}

std::shared_ptr<const TokenClaims> AccountTokens::verify(std::string_view token, std::int64_t now_s) {
  if (token.size() > kMostTokenBytes) return nullptr;
  const auto current = [now_s](std::shared_ptr<const TokenClaims> claims) {
    return claims != nullptr && now_s < claims->expires_s ? claims : nullptr;
  };
  std::shared_ptr<SigningKeys> known;
  {
    const std::lock_guard lock(mutex_);
    if (const auto found = verified_.find(token); found != verified_.end()) return current(found->second);
    known = keys_;
  }
  // The cheap checks come first, because clients without any permissions can send tokens, too.
  const std::size_t end = token.rfind('.'), middle = token.find('.');
  if (known == nullptr || end == std::string_view::npos || middle == end) return nullptr;
  const std::optional<TokenClaims> claims = parse_claims(token.substr(middle + 1, end - middle - 1));
  const std::optional<std::string> signature = base64url_decode(token.substr(end + 1));
  if (!claims || !signature || claims->expires_s <= now_s ||
      !known->has_signed(key_id_in(token.substr(0, middle)), token.substr(0, end), *signature))
    return nullptr;
  auto verified = std::make_shared<TokenClaims>(*claims);
  verified->details = details_of(*claims);
  const std::lock_guard lock(mutex_);
  if (verified_.size() >= kMostVerified) verified_.clear();
  verified_.insert_or_assign(std::string(token), verified);
  return verified;
}

bool AccountTokens::remembers(std::string_view token) const {
  const std::lock_guard lock(mutex_);
  return verified_.contains(token);
}

Result<json::Value> AccountTokens::public_keys() const {
  const std::shared_ptr<SigningKeys> all = keys();
  if (all == nullptr) return make_error(ErrorCode::kUnavailable, "the server is starting");
  all->complete();
  COX_ASSIGN_OR_RETURN(const std::vector<SigningKeys::Public> points, all->published());
  if (points.empty()) return no_signing_key_yet();
  json::Value list = json::Value::array();
  for (const auto& [x, y] : points)
    list.push_back(json::Value::object(
        {{"use", "sig"}, {"kty", "EC"}, {"kid", x}, {"crv", "P-256"}, {"alg", "ES256"}, {"x", x}, {"y", y}}));
  return json::Value::object({{"keys", std::move(list)}});
}

json::Value AccountTokens::discovery() {
  return json::Value::object({{"issuer", kTokenIssuer},
                              {"jwks_uri", std::string(kTokenIssuer) + "/openid/v1/jwks"},
                              {"response_types_supported", json::Value::array({"id_token"})},
                              {"subject_types_supported", json::Value::array({"public"})},
                              {"id_token_signing_alg_values_supported", json::Value::array({"ES256"})}});
}

std::optional<UserInfo> user_of(const TokenClaims& claims, const FindUid& find_uid) {
  if (claims.account_uid.empty() ||
      find_uid("serviceaccounts", claims.ns, claims.account) != claims.account_uid)
    return std::nullopt;
  if (!claims.pod.empty() && find_uid("pods", claims.ns, claims.pod) != claims.pod_uid) return std::nullopt;
  if (!claims.secret.empty() && find_uid("secrets", claims.ns, claims.secret) != claims.secret_uid)
    return std::nullopt;
  if (claims.pod.empty() && !claims.node.empty() && find_uid("nodes", "", claims.node) != claims.node_uid)
    return std::nullopt;
  UserInfo user{account_user_name(claims.ns, claims.account), account_groups(claims.ns), claims.details};
  user.groups.emplace_back("system:authenticated");
  return user;
}

}  // namespace coxswain::registry
