#include "libs/registry/authentication/jwt_issuer.h"

#include <algorithm>

#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/authentication/user_document.h"
#include "libs/registry/documents/config_file.h"

namespace coxswain::registry {
namespace {

namespace cel = api::cel;
using Mapping = JwtIssuer::Mapping;

constexpr std::size_t kMostIssuers = 64;
// The CEL cost limit for one token. It is low, because the expressions run on an I/O thread.
constexpr std::uint64_t kTokenBudget = 200'000;
constexpr std::int64_t kClockSkewS = 60;

constexpr const char* kAuthenticationShape = R"({"apiVersion":"","kind":"","jwt":[{
  "issuer":{"url":"","discoveryURL":"","certificateAuthority":"","audiences":[""],"audienceMatchPolicy":""},
  "claimValidationRules":[{"claim":"","requiredValue":"","expression":"","message":""}],
  "claimMappings":{"username":{"claim":"","prefix":"","expression":""},
    "groups":{"claim":"","prefix":"","expression":""},"uid":{"claim":"","expression":""},
    "extra":[{"key":"","valueExpression":""}]},
  "userValidationRules":[{"expression":"","message":""}]}]})";

Error bad_issuer(std::string why) { return make_error(ErrorCode::kInvalidArgument, std::move(why)); }
Error bad_claims(std::string why) { return make_error(ErrorCode::kUnauthenticated, std::move(why)); }

cel::Environment environment_of(std::string_view variable) {
  const cel::TypePtr text = cel::simple_type(cel::Kind::kString), texts = cel::list_type(text);
  cel::Environment out;
  const cel::TypePtr claims = cel::map_type(text, cel::simple_type(cel::Kind::kDyn));
  const cel::TypePtr user = cel::object_type(
      "kubernetes.UserInfo",
      {{"extra", cel::map_type(text, texts)}, {"groups", texts}, {"uid", text}, {"username", text}});
  out.declare(std::string(variable), variable == "claims" ? claims : user);
  return out;
}

Result<Mapping> read_mapping(const json::Value& given, const std::string& path,
                             std::string_view variable = "claims") {
  Mapping out{given.get_string("claim"), given.get_string("prefix"), {}};
  const std::string expression = given.get_string("expression") + given.get_string("valueExpression");
  if (expression.empty() == out.claim.empty())
    return bad_issuer(path + " needs either a claim or an expression");
  if (expression.empty()) return out;
  if (!out.prefix.empty() || !given.get_string("requiredValue").empty())
    return bad_issuer(path + " has an expression, so it cannot have a prefix or requiredValue");
  Result<cel::Program> program = cel::Program::compile(expression, environment_of(variable));
  if (!program.ok()) return bad_issuer(path + ": " + program.error().message);
  out.program = *std::move(program);
  return out;
}

Result<std::vector<JwtIssuer::Rule>> read_token_rules(const json::Value& given, const std::string& field,
                                                      std::string_view variable) {
  std::vector<JwtIssuer::Rule> out;
  for (const json::Value& rule : json::list_at(given, field)) {
    const std::string path = field + "[" + std::to_string(out.size()) + "]";
    COX_ASSIGN_OR_RETURN(const Mapping mapping, read_mapping(rule, path, variable));
    out.push_back({mapping,
                   mapping.program ? json::Value(true) : json::Value(rule.get_string("requiredValue")),
                   rule.get_string("message", path + " does not hold")});
  }
  return out;
}

Result<void> read_mappings(const json::Value& given, JwtIssuer& out) {
  for (const auto& [field, mapping] :
       {std::pair{"username", &out.name}, {"groups", &out.groups}, {"uid", &out.uid}}) {
    const std::string path = std::string("claimMappings.") + field;
    const json::Value* one = given.find_path({"claimMappings", field});
    if (one == nullptr || (one->get_string("claim").empty() && one->get_string("expression").empty())) {
      if (mapping == &out.name) return bad_issuer(path + " is required");
      continue;
    }
    COX_ASSIGN_OR_RETURN(*mapping, read_mapping(*one, path));
    const json::Value* prefix = one->find("prefix");
    if (!mapping->program && mapping != &out.uid && (prefix == nullptr || prefix->is_null()))
      return bad_issuer(path + ".prefix is required with a claim; it may be \"\"");
  }
  for (const json::Value& one : json::list_at_path(given, {"claimMappings", "extra"})) {
    const std::string path = "claimMappings.extra[" + std::to_string(out.extra.size()) + "]";
    const std::string key = one.get_string("key"), domain = key.substr(0, key.find('/'));
    if (key != to_lower(key) || key.size() < domain.size() + 2 ||
        !api::check_dns1123_subdomain(domain).empty() || ("." + domain).ends_with(".k8s.io") ||
        ("." + domain).ends_with(".kubernetes.io"))
      return bad_issuer(path + ".key must look like example.com/name, outside of k8s.io and kubernetes.io");
    COX_ASSIGN_OR_RETURN(Mapping mapping, read_mapping(one, path));
    out.extra.emplace_back(key, std::move(mapping));
  }
  return {};
}

// An unverified email address is not a safe user name, because many issuers let users enter any address.
bool trusts_unverified_email(const json::Value& given) {
  std::string expressions = given.get_string_path({"claimMappings", "username", "expression"});
  std::erase_if(expressions, [](char c) { return c == '?' || c == ' ' || c == '\n'; });
  if (!expressions.contains("claims.email")) return false;
  for (const json::Value& rule : json::list_at(given, "claimValidationRules"))
    expressions += rule.get_string("expression");
  for (const json::Value& extra : json::list_at_path(given, {"claimMappings", "extra"}))
    expressions += extra.get_string("valueExpression");
  return !expressions.contains("email_verified");
}

Result<JwtIssuer> read_issuer(const json::Value& given) {
  const auto text = [&](const char* field) { return given.get_string_path({"issuer", field}); };
  JwtIssuer out{text("url"), text("discoveryURL"), text("certificateAuthority"),
                json::strings_in(json::list_at_path(given, {"issuer", "audiences"}))};
  if (out.discovery_url.empty())
    out.discovery_url = out.url + (out.url.ends_with('/') ? "" : "/") + ".well-known/openid-configuration";
  for (const std::string& url : {out.url, out.discovery_url}) {
    if (!url.starts_with("https://") || url.find_first_of("?#@ ") != std::string::npos)
      return bad_issuer("issuer: the URL " + json::write(url) +
                        " must begin with https://, and have no user, query or fragment");
  }
  if (out.audiences.empty() || std::ranges::count(out.audiences, "") > 0)
    return bad_issuer("issuer.audiences needs at least one audience, and none may be empty");
  if (const std::string policy = text("audienceMatchPolicy");
      policy != "MatchAny" && (out.audiences.size() > 1 || !policy.empty()))
    return bad_issuer("issuer.audienceMatchPolicy must be MatchAny");
  if (trusts_unverified_email(given))
    return bad_issuer(
        "claimMappings.username uses claims.email, so add the claimValidationRule "
        "`claims.?email_verified.orValue(true) == true`");
  COX_RETURN_IF_ERROR(read_mappings(given, out));
  COX_ASSIGN_OR_RETURN(out.claim_rules, read_token_rules(given, "claimValidationRules", "claims"));
  COX_ASSIGN_OR_RETURN(out.user_rules, read_token_rules(given, "userValidationRules", "user"));
  return out;
}

// Applies mappings to the claims of a token, or to its user.
class ClaimReader {
 public:
  explicit ClaimReader(const json::Value& document) : input_{.document = &document} {}

  Result<std::string> text(const Mapping& mapping, const std::string& what) {
    if (mapping.claim.empty() && !mapping.program) return std::string();
    COX_ASSIGN_OR_RETURN(const json::Value found, value(mapping));
    if (!found.is_string()) return bad_claims(what + " is missing, or is not a string");
    return found.as_string().empty() ? "" : mapping.prefix + found.as_string();
  }

  Result<std::vector<std::string>> texts(const Mapping& mapping, const std::string& what) {
    COX_ASSIGN_OR_RETURN(json::Value found, value(mapping));
    std::vector<std::string> out;
    if (found.is_null()) return out;
    if (!found.is_array()) found = json::Value::array({found});
    for (const json::Value& item : found.as_array()) {
      if (!item.is_string()) return bad_claims(what + " must be a string or a list of strings");
      if (!item.as_string().empty()) out.push_back(mapping.prefix + item.as_string());
    }
    return out;
  }

  Result<void> check(const std::vector<JwtIssuer::Rule>& rules) {
    for (const JwtIssuer::Rule& rule : rules) {
      const Result<json::Value> found = value(rule.mapping);
      if (!found.ok()) return bad_claims(rule.message + ": " + found.error().message);
      if (*found != rule.wanted) return bad_claims(rule.message);
    }
    return {};
  }

 private:
  Result<json::Value> value(const Mapping& mapping) {
    if (mapping.program) return evaluation_.run(*mapping.program);
    const json::Value* claim = mapping.claim.empty() ? nullptr : input_.document->find(mapping.claim);
    return claim == nullptr ? json::Value() : *claim;
  }

  const cel::Input input_;
  cel::Evaluation evaluation_{{&input_, 1}, kTokenBudget};
};

Result<void> check_times(const json::Value& claims, std::int64_t now_s) {
  const json::Value *end = claims.find("exp"), *start = claims.find("nbf");
  if (end == nullptr || !end->is_number() || end->as_double() <= static_cast<double>(now_s))
    return bad_claims("the token has expired, or has no expiry");
  if (start != nullptr &&
      (!start->is_number() || start->as_double() > static_cast<double>(now_s + kClockSkewS)))
    return bad_claims("the token is not valid yet: compare the clocks of its issuer and the api-server");
  return {};
}

}  // namespace

Result<UserInfo> JwtIssuer::user_of(const json::Value& claims, std::int64_t now_s) const {
  COX_RETURN_IF_ERROR(check_times(claims, now_s));
  ClaimReader reader(claims);
  COX_ASSIGN_OR_RETURN(const auto given_audiences, reader.texts({.claim = "aud"}, "aud"));
  if (std::ranges::find_first_of(audiences, given_audiences) == audiences.end())
    return bad_claims("the token has none of the audiences " + join(audiences, ", "));
  if (name.claim == "email" && claims.find("email_verified") != nullptr && !claims.get_bool("email_verified"))
    return bad_claims("the email address is not verified");
  // Refuses a token whose groups are a distributed claim. Without these groups, the user could pass a rule
  // that excludes one of them.
  if (claims.find_path({"_claim_names", groups.claim}) != nullptr && claims.find(groups.claim) == nullptr)
    return bad_claims("the groups are a distributed claim, which is not supported: put them into the token");
  COX_RETURN_IF_ERROR(reader.check(claim_rules));

  const auto details = std::make_shared<UserDetails>();
  UserInfo user{.details = details};
  COX_ASSIGN_OR_RETURN(user.name, reader.text(name, "the user name"));
  if (user.name.empty()) return bad_claims("the user name is empty");
  COX_ASSIGN_OR_RETURN(user.groups, reader.texts(groups, "the groups"));
  COX_ASSIGN_OR_RETURN(details->uid, reader.text(uid, "the uid"));
  if (const std::string id = claims.get_string("jti"); !id.empty())
    details->extra.emplace_back("authentication.kubernetes.io/credential-id", "JTI=" + id);
  for (const auto& [key, mapping] : extra) {
    COX_ASSIGN_OR_RETURN(const auto values, reader.texts(mapping, key));
    for (const std::string& value : values) details->extra.emplace_back(key, value);
  }
  if (user_rules.empty()) return user;
  // Rules may read all fields of the user, even empty ones.
  json::Value document = user_document(user);
  document.set("uid", details->uid);
  if (user.groups.empty()) document.set("groups", json::Value::array());
  if (details->extra.empty()) document.set("extra", json::Value::object());
  COX_RETURN_IF_ERROR(ClaimReader(document).check(user_rules));
  return user;
}

Result<std::vector<JwtIssuer>> parse_authentication_config(std::string_view yaml_text) {
  COX_ASSIGN_OR_RETURN(const json::Value given,
                       parse_config_file(yaml_text, kAuthenticationShape, "configuration"));
  const std::string version = given.get_string("apiVersion");
  if ((version != "apiserver.config.k8s.io/v1" && version != "apiserver.config.k8s.io/v1beta1") ||
      given.get_string("kind") != "AuthenticationConfiguration")
    return bad_issuer(
        "the file must have apiVersion apiserver.config.k8s.io/v1 and kind AuthenticationConfiguration");
  if (json::list_at(given, "jwt").size() > kMostIssuers) return bad_issuer("jwt may have at most 64 issuers");
  std::vector<JwtIssuer> out;
  for (const json::Value& one : json::list_at(given, "jwt")) {
    const std::string path = "jwt[" + std::to_string(out.size()) + "].";
    Result<JwtIssuer> issuer = read_issuer(one);
    if (!issuer.ok()) return bad_issuer(path + issuer.error().message);
    if (std::ranges::count(out, issuer->url, &JwtIssuer::url) > 0)
      return bad_issuer(path + "issuer.url is a duplicate");
    out.push_back(*std::move(issuer));
  }
  return out;
}

}  // namespace coxswain::registry
