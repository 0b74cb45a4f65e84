#include "services/api-server/access.h"

#include <algorithm>
#include <set>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/registry/admission/optional_plugins.h"
#include "libs/registry/authentication/account_tokens.h"
#include "libs/registry/authentication/external_tokens.h"
#include "libs/registry/authorization/webhook.h"
#include "libs/registry/write/admission.h"
#include "services/api-server/webhook_config.h"

namespace coxswain::apiserver {
namespace {

using registry::ExternalTokens;

Error bad_flag(std::string why) { return make_error(ErrorCode::kInvalidArgument, std::move(why)); }

ExternalTokens::Source file_source(const char* flag, const std::string& path) {
  if (path.empty()) return {};
  return {flag, [path] { return read_file(path); }};
}

// Returns the AuthenticationConfiguration that the flags --oidc-* stand for.
Result<std::string> configuration_of(const AccessOptions::Oidc& flags) {
  using json::Value;
  Value one;
  one.set("issuer",
          Value::object({{"url", flags.issuer_url}, {"audiences", Value::array({flags.client_id})}}));
  if (!flags.ca_file.empty()) {
    COX_ASSIGN_OR_RETURN(one["issuer"]["certificateAuthority"], read_file(flags.ca_file));
  }
  std::string prefix = flags.username_prefix;
  if (prefix.empty() && flags.username_claim != "email") prefix = flags.issuer_url + "#";
  one["claimMappings"].set(
      "username", Value::object({{"claim", flags.username_claim}, {"prefix", prefix == "-" ? "" : prefix}}));
  one["claimMappings"].set("groups",
                           Value::object({{"claim", flags.groups_claim}, {"prefix", flags.groups_prefix}}));
  for (const std::string& required : flags.required_claims) {
    const std::size_t sign = required.find('=');
    if (sign == std::string::npos) return bad_flag("a required claim must look like KEY=VALUE");
    one["claimValidationRules"].push_back(
        Value::object({{"claim", required.substr(0, sign)}, {"requiredValue", required.substr(sign + 1)}}));
  }
  return json::write(Value::object({{"apiVersion", "apiserver.config.k8s.io/v1"},
                                    {"kind", "AuthenticationConfiguration"},
                                    {"jwt", Value::array({one})}}));
}

Result<void> configure_account_tokens(const AccessOptions& options, registry::Options& out) {
  // Each issuer is an audience of the pods' tokens, which must stay below 8 KiB.
  constexpr std::size_t kMostIssuers = 8, kMostIssuerBytes = 255;
  if (options.token_issuers.size() > kMostIssuers)
    return bad_flag("--service-account-issuer may be given 8 times at most");
  for (const std::string& issuer : options.token_issuers) {
    const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
    if (issuer.empty() || issuer.size() > kMostIssuerBytes || !std::ranges::all_of(issuer, is_visible))
      return bad_flag(
          "--service-account-issuer must be a URL or a name of 1 to 255 ASCII characters without spaces");
    if (std::ranges::count(options.token_issuers, issuer) > 1)
      return bad_flag("--service-account-issuer names " + issuer + " twice");
  }
  out.token_issuers = options.token_issuers;
  if (out.token_issuers.empty()) out.token_issuers = {registry::kDefaultTokenIssuer};
  out.extends_pod_tokens = options.extends_pod_tokens;
  return {};
}

Result<void> configure_authentication(const AccessOptions& options, registry::Options& out) {
  ExternalTokens::Source issuers = file_source("--authentication-config", options.authentication_config);
  if (options.oidc != AccessOptions::Oidc()) {
    if (issuers.read != nullptr) return bad_flag("use either --authentication-config or the flags --oidc-*");
    if (options.oidc.issuer_url.empty() || options.oidc.client_id.empty())
      return bad_flag("the flags --oidc-* need both --oidc-issuer-url and --oidc-client-id");
    issuers = {"--oidc-*", [flags = options.oidc] { return configuration_of(flags); }};
  }
  if (issuers.read == nullptr && options.token_file.empty()) return {};
  COX_ASSIGN_OR_RETURN(out.external_tokens,
                       ExternalTokens::open(file_source("--token-auth-file", options.token_file),
                                            std::move(issuers), out.token_issuers));
  return {};
}

Result<void> configure_authorization(const AccessOptions& options, registry::Options& out) {
  const std::string &mode = options.mode, flag = "--authorization-webhook-config-file";
  const bool is_first = mode == "Node,Webhook,RBAC";
  const bool has_webhook = is_first || mode == "Node,RBAC,Webhook" || mode == "RBAC,Node,Webhook";
  out.authorize = mode != "AlwaysAllow";
  if (out.authorize && !has_webhook && mode != "Node,RBAC" && mode != "RBAC,Node")
    return bad_flag(
        "--authorization-mode must be Node,RBAC or Node,RBAC,Webhook or Node,Webhook,RBAC or AlwaysAllow, "
        "not \"" +
        mode + "\"");
  if (has_webhook == options.webhook_config.empty())
    return bad_flag("set " + flag + " and add Webhook to --authorization-mode, or do neither");
  if (!has_webhook) return {};
  COX_ASSIGN_OR_RETURN(const http::ClientOptions server, read_webhook_config(flag, options.webhook_config));
  if (!server.base_url.starts_with("https://"))
    return bad_flag(flag + ": the server must begin with https://");
  const auto read_ttl = [](const std::string& text) { return parse_duration_ms(text == "0" ? "0s" : text); };
  const auto allowed_ms = read_ttl(options.allowed_ttl), refused_ms = read_ttl(options.refused_ttl);
  if (!allowed_ms || !refused_ms)
    return bad_flag("the flags --authorization-webhook-cache-* must look like 30s or 5m");
  out.authorization_webhook =
      std::make_shared<registry::AuthorizationWebhook>(registry::AuthorizationWebhook::Settings{
          server, options.webhook_version, is_first, *allowed_ms, *refused_ms});
  return {};
}

Result<void> configure_admission(const AccessOptions& options, registry::Options& out) {
  const registry::AdmissionPlugin optional = registry::deny_service_external_ips();
  // These plugins of Kubernetes are always on, too, but have no AdmissionPlugin of that name.
  std::set<std::string> known = {"CertificateApproval", "CertificateSigning", "CertificateSubjectRestriction",
                                 "NamespaceLifecycle", "ResourceQuota"};
  for (const registry::AdmissionPlugin& plugin : registry::admission_plugins({optional}))
    if (!plugin.name.empty()) known.emplace(plugin.name);
  for (const std::string& name : options.admission_plugins) {
    if (!known.contains(name))
      return bad_flag("--enable-admission-plugins: there is no plugin \"" + name + "\"; choose among " +
                      join({known.begin(), known.end()}, ", "));
  }
  if (std::ranges::count(options.admission_plugins, optional.name) != 0) out.admission.push_back(optional);
  return {};
}

}  // namespace

void add_access_options(CommandLine& line, AccessOptions& options) {
  line.add_option("--token-auth-file", options.token_file,
                  "File with static tokens: TOKEN,USER,UID,\"GROUP,GROUP\" in each line");
  line.add_option("--authentication-config", options.authentication_config,
                  "AuthenticationConfiguration with OpenID Connect issuers; changes need no restart");
  AccessOptions::Oidc& oidc = options.oidc;
  line.add_option("--oidc-issuer-url", oidc.issuer_url, "URL of one OpenID Connect issuer");
  line.add_option("--oidc-client-id", oidc.client_id, "Audience that the issuer's tokens must have");
  line.add_option("--oidc-ca-file", oidc.ca_file, "CA of the issuer (default: the CAs of this machine)");
  line.add_option("--oidc-username-claim", oidc.username_claim, "Claim with the user name")
      .capture_default_str();
  line.add_option("--oidc-username-prefix", oidc.username_prefix,
                  "Prefix of user names; '-' disables it (default: 'ISSUER_URL#', or none if the username "
                  "claim is 'email')");
  line.add_option("--oidc-groups-claim", oidc.groups_claim, "Token claim that lists the user's groups");
  line.add_option("--oidc-groups-prefix", oidc.groups_prefix,
                  "Prefix of groups. Without one, the issuer can make users members of system:masters");
  line.add_option("--oidc-required-claim", oidc.required_claims, "KEY=VALUE that tokens must have");
  line.add_option("--authorization-mode", options.mode,
                  "One of 'Node,RBAC', 'Node,RBAC,Webhook', 'Node,Webhook,RBAC' or 'AlwaysAllow'. "
                  "AlwaysAllow permits every authenticated request, except for administering the store")
      .capture_default_str();
  line.add_option("--authorization-webhook-config-file", options.webhook_config,
                  "Kubeconfig of the authorization webhook");
  line.add_option("--authorization-webhook-version", options.webhook_version,
                  "Version of the webhook's SubjectAccessReviews")
      .one_of({"v1", "v1beta1"})
      .capture_default_str();
  line.add_option("--authorization-webhook-cache-authorized-ttl", options.allowed_ttl,
                  "How long to cache webhook responses that allow a request")
      .capture_default_str();
  line.add_option("--authorization-webhook-cache-unauthorized-ttl", options.refused_ttl,
                  "How long to cache webhook responses that do not allow a request")
      .capture_default_str();
  line.add_option("--service-account-issuer", options.token_issuers,
                  "Issuer of the tokens of ServiceAccounts, and their default audience. If it is repeated, "
                  "new tokens name the first one, and all are accepted (default: " +
                      std::string(registry::kDefaultTokenIssuer) + ")");
  line.add_flag(
      "--service-account-extend-token-expiration", options.extends_pod_tokens,
      "Make the default token of a pod valid for a year (the default). With =false, it is valid for an hour");
  line.add_option(
          "--enable-admission-plugins", options.admission_plugins,
          "DenyServiceExternalIPs refuses new externalIPs for all users. The other plugins are always on")
      .delimiter(',');
}

Result<void> configure_access(const AccessOptions& options, registry::Options& out) {
  COX_RETURN_IF_ERROR(configure_authorization(options, out));
  COX_RETURN_IF_ERROR(configure_admission(options, out));
  COX_RETURN_IF_ERROR(configure_account_tokens(options, out));
  return configure_authentication(options, out);
}

}  // namespace coxswain::apiserver
