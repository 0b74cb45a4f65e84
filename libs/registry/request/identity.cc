#include "libs/registry/request/identity.h"

#include <algorithm>
#include <iterator>

#include "libs/api/meta/names.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/joining.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/authentication/bootstrap_tokens.h"
#include "libs/registry/authentication/external_tokens.h"
#include "libs/registry/read/nonresource.h"
#include "libs/registry/request/account_part.h"
#include "libs/registry/request/authorization.h"

namespace coxswain::registry {
namespace {

UserInfo user_of(const http::PeerIdentity& peer) {
  UserInfo user;
  if (peer.common_name.empty()) return user;
  user.name = peer.common_name;
  user.groups.reserve(peer.organizations.size() + 1);
  user.groups.assign(peer.organizations.begin(), peer.organizations.end());
  user.groups.emplace_back("system:authenticated");
  return user;
}

std::string_view bearer_token(const http::Request& head) {
  constexpr std::string_view kScheme = "Bearer ";
  const std::string_view value = http::find_header(head.headers, "Authorization");
  return iequals(value.substr(0, kScheme.size()), kScheme) ? trim(value.substr(kScheme.size()))
                                                           : std::string_view();
}

std::optional<TokenUser> user_of_bootstrap_token(Core& core, std::string_view token) {
  // Limits the size of the Secret, because unauthenticated clients can make the server scan it.
  constexpr std::size_t kMostBytes = 16 * 1024;
  const Result<store::EntryPtr> entry =
      core.store.get(std::string("/registry/core/secrets/kube-system/") + pki::kTokenSecretPrefix +
                     std::string(token.substr(0, pki::kTokenIdSize)));
  if (!entry.ok() || (*entry)->value.size() > kMostBytes) return std::nullopt;
  std::optional<UserInfo> user = bootstrap_user(token, (*entry)->value, core.clock.unix_ms());
  if (!user) return std::nullopt;
  return TokenUser{*std::move(user), {kTokenIssuer}};
}

// Returns the namespace and the name of a ServiceAccount, or empty strings for another user.
std::pair<std::string_view, std::string_view> split_account_user(std::string_view user) {
  const std::string_view rest =
      user.starts_with(kAccountUserPrefix) ? user.substr(kAccountUserPrefix.size()) : "";
  const std::size_t colon = rest.find(':');
  if (colon == std::string_view::npos || colon == 0 || colon + 1 == rest.size() || colon != rest.rfind(':'))
    return {};
  return {rest.substr(0, colon), rest.substr(colon + 1)};
}

// The permission that is needed to impersonate this user. A name that no ServiceAccount can have belongs to
// an ordinary user, as in Kubernetes.
Access impersonation_of(std::string_view user) {
  const auto [ns, name] = split_account_user(user);
  if (ns.empty() || !api::check_dns1123_label(ns).empty() || !api::check_dns1123_subdomain(name).empty())
    return {.verb = "impersonate", .resource = "users", .name = user};
  return {.verb = "impersonate", .resource = "serviceaccounts", .ns = ns, .name = name};
}

// The ServiceAccounts of a namespace share one payer, because users can create any number of them. kube-proxy
// and coxswain-dns have the same user names on all nodes, so they are charged per node: one node must not use
// up the per-user limits of the other nodes.
std::string payer_of(const UserInfo& user) {
  for (const std::string& group : user.groups)
    if (group.starts_with(pki::kOnNodeGroupPrefix)) return user.name + " " + group;
  if (!user.name.starts_with(kAccountUserPrefix)) return user.name;
  return std::string(kAccountUserPrefix) + std::string(split_account_user(user.name).first);
}

api::ApiResult<void> check_impersonation(const Call& call, const Access& access) {
  // With authorization off, only administrators may impersonate, so that no user can become an administrator.
  if (call.core.options.authorize ? may(call, call.user, access) : is_administrator(call.user)) return {};
  return api::forbidden({std::string(access.group), std::string(access.resource)},
                        std::string(access.name.substr(0, 256)), describe_refusal(call.user.name, access));
}

// Authorizes the header Impersonate-`part`, and adds its value to the identity.
api::ApiResult<void> impersonate_part(const Call& call, const std::string& part, const std::string& value,
                                      UserInfo& user, UserDetails& details) {
  constexpr std::string_view kExtra = "extra-", kGroup = "authentication.k8s.io";
  const std::string key = part.starts_with(kExtra) ? url_decode(part.substr(kExtra.size())).value_or("") : "";
  // The identity must be valid UTF-8, because it is stored in CertificateSigningRequests and sent to webhooks
  // as JSON.
  if (!json::is_utf8(value) || !json::is_utf8(key))
    return api::bad_request("an impersonated identity must be UTF-8");
  Access access{.verb = "impersonate", .group = kGroup, .name = value};
  if (part == "user") {
    access = impersonation_of(value);
    user.name = value;
  } else if (part == "group") {
    access = {.verb = "impersonate", .resource = "groups", .name = value};
    user.groups.push_back(value);
  } else if (part == "uid") {
    access.resource = "uids";
    details.uid = value;
  } else if (!key.empty()) {
    access.resource = "userextras";
    access.subresource = key;
    details.extra.emplace_back(key, value);
  } else {
    return api::bad_request("unknown header Impersonate-" + part.substr(0, 64));
  }
  return check_impersonation(call, access);
}

// Implements `kubectl --as USER --as-group GROUP`: the request runs as that user, if its sender may
// impersonate the user.
api::ApiResult<void> impersonate(Call& call, const http::Request& head) {
  constexpr std::string_view kPrefix = "Impersonate-";
  UserInfo other;
  UserDetails details;
  int users = 0, uids = 0;
  for (const auto& [name, value] : head.headers) {
    if (!iequals(std::string_view(name).substr(0, kPrefix.size()), kPrefix)) continue;
    const std::string part = to_lower(name.substr(kPrefix.size()));
    // Each header is authorized on an I/O thread. For a ServiceAccount, that searches the Roles of its
    // namespace, which the sender can make large. All other headers need cluster-wide roles.
    if ((part == "user" && ++users > 1) || (part == "uid" && ++uids > 1))
      return api::bad_request("a request may have only one header " + name);
    COX_RETURN_IF_ERROR(impersonate_part(call, part, value, other, details));
  }
  if (!details.uid.empty() || !details.extra.empty())
    other.details = std::make_shared<UserDetails>(std::move(details));
  if (other.name.empty()) {
    if (other.groups.empty() && other.details == nullptr) return {};
    return api::bad_request(
        "requested groups, a uid or extra fields to impersonate without impersonating a user");
  }
  if (other.groups.empty() && !impersonation_of(other.name).ns.empty())
    other.groups = account_groups(impersonation_of(other.name).ns);
  const auto has = [&](const char* group) { return std::ranges::count(other.groups, group) != 0; };
  const char* implied = other.name == "system:anonymous" ? "system:unauthenticated" : "system:authenticated";
  if (!has(implied) && !has("system:unauthenticated")) other.groups.emplace_back(implied);
  call.impersonator = std::make_unique<const UserInfo>(std::exchange(call.user, std::move(other)));
  return {};
}

std::optional<TokenUser> user_of_account_token(Core& core, std::string_view token,
                                               const std::vector<std::string>& audiences) {
  const std::int64_t now_ms = core.clock.unix_ms();
  TokenUser out;
  if (!audiences.empty()) {
    const auto claims = core.account_tokens.verify(token, now_ms / 1000);
    if (claims == nullptr) return std::nullopt;
    std::ranges::copy_if(audiences, std::back_inserter(out.audiences), [&](const std::string& audience) {
      return std::ranges::count(claims->audiences, audience) > 0;
    });
    if (out.audiences.empty()) return std::nullopt;
  }
  const std::string_view audience =
      audiences.empty() ? std::string_view(kTokenIssuer) : out.audiences.front();
  std::optional<UserInfo> user = core.account_tokens.user_of(token, audience, now_ms);
  if (!user) return std::nullopt;
  out.user = *std::move(user);
  return out;
}

}  // namespace

api::ApiResult<TokenUser> user_of_token(Core& core, std::string_view token,
                                        const std::vector<std::string>& audiences) {
  // Only the tokens of ServiceAccounts can be meant for other servers.
  const bool is_for_api = audiences.empty() || std::ranges::count(audiences, kTokenIssuer) > 0;
  if (is_for_api && core.options.external_tokens != nullptr && !core.account_tokens.remembers(token)) {
    Result<UserInfo> user = core.options.external_tokens->user_of(token, core.clock.unix_ms() / 1000);
    if (user.ok()) return TokenUser{*std::move(user), {kTokenIssuer}, true};
    if (user.error().code == ErrorCode::kUnavailable) return api::too_many_requests(user.error().message, 1);
  }
  std::optional<TokenUser> known = is_for_api && pki::is_bootstrap_token(token)
                                       ? user_of_bootstrap_token(core, token)
                                       : user_of_account_token(core, token, audiences);
  if (!known) return api::unauthorized("Unauthorized");
  return *std::move(known);
}

api::ApiResult<void> identify(Call& call, const http::Request& head) {
  bool is_external = false;
  if (!call.core.options.authenticate && !call.from_inside)
    call.user = {"kubernetes-admin", {"system:masters", "system:authenticated"}};
  else
    call.user = user_of(head.peer);
  if (const std::string_view token = bearer_token(head); call.user.name.empty() && !token.empty()) {
    COX_ASSIGN_OR_RETURN(TokenUser known, user_of_token(call.core, token, {}));
    call.user = std::move(known.user);
    is_external = known.is_external;
  }
  if (call.user.name == kApiServerUser && !call.from_inside)
    return api::forbidden(
        {}, "",
        "User \"" + call.user.name +
            "\" is reserved for requests of an api-server to itself: use another client certificate");
  if (call.user.name.empty() && !is_public_path(head.path)) return api::unauthorized("Unauthorized");
  call.payer = is_external ? std::string(kExternalPayerPrefix) + call.user.name : payer_of(call.user);
  return impersonate(call, head);
}

}  // namespace coxswain::registry
