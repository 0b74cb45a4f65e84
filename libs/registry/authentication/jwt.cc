#include "libs/registry/authentication/jwt.h"

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostJwtBytes = 32 * 1024;
constexpr int kMostTriedKeys = 4;  // limits the cost of a forged token that names no key

json::Value jwt_part(std::string_view text) {
  Result<json::Value> part =
      json::parse(base64url_decode(text).value_or(""), {.max_depth = 16, .max_values = 4096});
  return part.ok() ? *std::move(part) : json::Value();
}

}  // namespace

std::optional<Jwt> Jwt::parse(std::string_view token) {
  const std::size_t first = token.find('.'), last = token.rfind('.');
  if (token.size() > kMostJwtBytes || first == last) return std::nullopt;
  const json::Value header = jwt_part(token.substr(0, first));
  // `crit` lists extensions that a verifier must understand.
  if (!pki::is_signature_algorithm(header.get_string("alg")) || header.find("crit") != nullptr)
    return std::nullopt;
  return Jwt{header.get_string("alg"), header.get_string("kid"),
             jwt_part(token.substr(first + 1, last - first - 1)), token.substr(0, last),
             base64url_decode(token.substr(last + 1)).value_or("")};
}

Result<JwtKeys> JwtKeys::parse(const json::Value& key_set) {
  JwtKeys out;
  std::string problem = "the key set has no RSA or EC key for signatures";
  for (const json::Value& given : json::list_at(key_set, "keys")) {
    const auto number = [&](const char* name) {
      return base64url_decode(given.get_string(name)).value_or("");
    };
    const std::string type = given.get_string("kty");
    if (given.get_string("use", "sig") != "sig" || (type != "RSA" && type != "EC")) continue;
    const Result<pki::PublicKey> key =
        type == "RSA" ? pki::PublicKey::rsa(number("n"), number("e"))
                      : pki::PublicKey::elliptic(given.get_string("crv"), number("x"), number("y"));
    if (key.ok())
      out.by_id_.emplace_back(given.get_string("kid"), *key);
    else
      problem = key.error().message;
  }
  if (out.by_id_.empty()) return make_error(ErrorCode::kNotFound, problem);
  return out;
}

bool JwtKeys::have_signed(const Jwt& token) const {
  int tried = 0;
  for (const auto& [id, key] : by_id_) {
    if (!token.key_id.empty() && id != token.key_id) continue;
    if (key.has_signed(token.algorithm, token.signed_text, token.signature)) return true;
    if (++tried == kMostTriedKeys) break;
  }
  return false;
}

}  // namespace coxswain::registry
