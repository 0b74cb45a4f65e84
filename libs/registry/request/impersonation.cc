#include "libs/registry/request/impersonation.h"

#include <algorithm>

#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/insight/serve.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kIdentityGroup = "authentication.k8s.io";

// The identity in the headers, without the groups that it implies.
struct WantedIdentity {
  std::string name;
  std::vector<std::string> groups;
  UserDetails details;

  bool has_only_name() const { return groups.empty() && details.uid.empty() && details.extra.empty(); }
};

api::ApiResult<WantedIdentity> read_wanted_identity(const http::Request& head) {
  constexpr std::string_view kPrefix = "Impersonate-", kExtra = "extra-";
  WantedIdentity wanted;
  int users = 0, uids = 0;
  for (const auto& [name, value] : head.headers) {
    if (!iequals(std::string_view(name).substr(0, kPrefix.size()), kPrefix)) continue;
    const std::string part = to_lower(name.substr(kPrefix.size()));
    if ((part == "user" && ++users > 1) || (part == "uid" && ++uids > 1))
      return api::bad_request("a request may have only one header " + name);
    const std::string key =
        part.starts_with(kExtra) ? url_decode(part.substr(kExtra.size())).value_or("") : "";
    // The identity must be valid UTF-8, because it is stored in CertificateSigningRequests and sent to
    // webhooks as JSON.
    if (!json::is_utf8(value) || !json::is_utf8(key))
      return api::bad_request("an impersonated identity must be UTF-8");
    if (part == "user")
      wanted.name = value;
    else if (part == "group")
      wanted.groups.push_back(value);
    else if (part == "uid")
      wanted.details.uid = value;
    else if (!key.empty())
      wanted.details.extra.emplace_back(key, value);
    else
      return api::bad_request("unknown header Impersonate-" + part.substr(0, 64));
  }
  return wanted;
}

// A name that no ServiceAccount can have belongs to an ordinary user, as in Kubernetes.
Access access_to_user(std::string_view user) {
  const auto [ns, name] = split_account_user(user);
  if (ns.empty() || !api::check_dns1123_label(ns).empty() || !api::check_dns1123_subdomain(name).empty())
    return {.resource = "users", .name = user};
  return {.resource = "serviceaccounts", .ns = ns, .name = name};
}

// Returns "" if the user name is not that of a node.
std::string_view node_in_user_name(std::string_view user) {
  constexpr std::string_view kPrefix = "system:node:";
  if (!user.starts_with(kPrefix)) return {};
  user.remove_prefix(kPrefix.size());
  return api::check_dns1123_subdomain(user).empty() ? user : std::string_view();
}

api::ApiResult<void> require_of_sender(const Call& call, const Access& access) {
  // With authorization off, only administrators may impersonate, so that no user can become an administrator.
  if (call.core.options.authorize ? may(call, call.user, access) : is_administrator(call.user)) return {};
  return api::forbidden({std::string(access.group), std::string(access.resource)},
                        std::string(access.name.substr(0, 256)), describe_refusal(call.user.name, access));
}

// Authorizes each part of the identity. `user` is the permission for its name. The groups need the same verb
// and API group, and the other parts the same verb.
api::ApiResult<void> check_wanted_identity(const Call& call, const WantedIdentity& wanted,
                                           const Access& user) {
  const auto require = [&](Access access) {
    access.verb = user.verb;
    return require_of_sender(call, access);
  };
  if (!wanted.name.empty()) COX_RETURN_IF_ERROR(require(user));
  for (const std::string& group : wanted.groups)
    COX_RETURN_IF_ERROR(require({.group = user.group, .resource = "groups", .name = group}));
  if (const std::string& uid = wanted.details.uid; !uid.empty())
    COX_RETURN_IF_ERROR(require({.group = kIdentityGroup, .resource = "uids", .name = uid}));
  for (const auto& [key, value] : wanted.details.extra)
    COX_RETURN_IF_ERROR(
        require({.group = kIdentityGroup, .resource = "userextras", .subresource = key, .name = value}));
  return {};
}

api::ApiResult<void> check_unconstrained(const Call& call, const WantedIdentity& wanted) {
  Access user = access_to_user(wanted.name);
  user.verb = "impersonate";
  return check_wanted_identity(call, wanted, user);
}

// Requires the permissions that authorize() requires for the request, with the verbs of the mode.
api::ApiResult<void> check_request_in_mode(const Call& call, const http::Request& head,
                                           std::string_view mode) {
  const RequestInfo& info = call.info;
  const std::string name = selected_name(info, head);
  const auto require = [&](const std::string& plain_verb) {
    const std::string verb = "impersonate-on:" + std::string(mode) + ":" + plain_verb;
    Access access = info.is_resource ? access_to(info, name) : Access{.path = head.path};
    access.verb = verb;
    return require_of_sender(call, access);
  };
  if (!info.is_resource) return require(to_lower(head.method));
  COX_RETURN_IF_ERROR(require(std::string(info.verb)));
  if (!reaches_into_pod(info, head)) return {};
  return require("create");
}

bool fits_user_info_mode(const WantedIdentity& wanted) {
  Causes causes;
  FieldErrors errors(causes);
  for (const auto& [key, value] : wanted.details.extra) {
    validate_domain_prefixed_path(key, "", errors);
    if (errors.count() != 0 || value.empty() || key != to_lower(key)) return false;
  }
  return std::ranges::none_of(
      wanted.groups, [](const std::string& group) { return group.empty() || group == "system:masters"; });
}

// A mode of constrained impersonation that fits the wanted identity.
struct ImpersonationMode {
  std::string_view name;
  Access user;  // the permission for the user name, without its verb and API group
};

std::vector<ImpersonationMode> modes_for(const UserInfo& sender, const WantedIdentity& wanted) {
  const std::string_view node = node_in_user_name(wanted.name);
  const Access user = access_to_user(wanted.name);
  if (node.empty() && user.ns.empty()) {
    if (!fits_user_info_mode(wanted)) return {};
    return {{"user-info", user}};
  }
  if (!wanted.has_only_name()) return {};  // nodes and ServiceAccounts have fixed groups
  if (node.empty()) return {{"serviceaccount", user}};
  const ImpersonationMode arbitrary{"arbitrary-node", {.resource = "nodes", .name = node}};
  if (node_of_account(sender) != node) return {arbitrary};
  return {{"associated-node", {.resource = "nodes", .name = "*"}}, arbitrary};
}

// Returns the mode that allows the request, or "". Sets `refusal` if a mode allows the identity, but not the
// request.
std::string_view find_allowing_mode(const Call& call, const http::Request& head, const WantedIdentity& wanted,
                                    api::ApiResult<void>& refusal) {
  // These endpoints read many kinds as the user, so no permission for their paths could constrain them.
  if (is_insight_path(head.path)) return {};
  for (ImpersonationMode& mode : modes_for(call.user, wanted)) {
    const std::string verb = "impersonate:" + std::string(mode.name);
    mode.user.verb = verb;
    mode.user.group = kIdentityGroup;
    if (!check_wanted_identity(call, wanted, mode.user).ok()) continue;
    refusal = check_request_in_mode(call, head, mode.name);
    if (refusal.ok()) return mode.name;
  }
  return {};
}

// Returns the mode that allows the impersonation, or "" if the verb `impersonate` does.
api::ApiResult<std::string_view> authorize_impersonation(const Call& call, const http::Request& head,
                                                         const WantedIdentity& wanted) {
  const api::ApiResult<void> unconstrained = check_unconstrained(call, wanted);
  // Kubernetes prefers the modes. But a sender with a sufficient role must not have to wait for a webhook.
  if (unconstrained.ok() && call.reviews != nullptr) return std::string_view();
  api::ApiResult<void> refusal = unconstrained;
  const std::string_view mode = find_allowing_mode(call, head, wanted, refusal);
  if (mode.empty() && !unconstrained.ok()) return refusal.error();
  return mode;
}

UserInfo with_implied_groups(WantedIdentity wanted, std::string_view mode) {
  UserInfo user{std::move(wanted.name), std::move(wanted.groups)};
  if (!wanted.details.uid.empty() || !wanted.details.extra.empty())
    user.details = std::make_shared<UserDetails>(std::move(wanted.details));
  if (const std::string_view ns = access_to_user(user.name).ns; user.groups.empty() && !ns.empty())
    user.groups = account_groups(ns);
  if (mode.ends_with("-node")) user.groups.emplace_back("system:nodes");
  const auto has = [&](const char* group) { return std::ranges::count(user.groups, group) != 0; };
  const char* implied = user.name == "system:anonymous" ? "system:unauthenticated" : "system:authenticated";
  if (!has(implied) && !has("system:unauthenticated")) user.groups.emplace_back(implied);
  return user;
}

}  // namespace

api::ApiResult<void> impersonate(Call& call, const http::Request& head) {
  COX_ASSIGN_OR_RETURN(WantedIdentity wanted, read_wanted_identity(head));
  if (wanted.name.empty()) {
    if (wanted.has_only_name()) return {};
    COX_RETURN_IF_ERROR(check_unconstrained(call, wanted));
    return api::bad_request(
        "requested groups, a uid or extra fields to impersonate without impersonating a user");
  }
  COX_ASSIGN_OR_RETURN(call.impersonation_mode, authorize_impersonation(call, head, wanted));
  call.impersonator = std::make_unique<const UserInfo>(
      std::exchange(call.user, with_implied_groups(std::move(wanted), call.impersonation_mode)));
  return {};
}

}  // namespace coxswain::registry
