#include "libs/registry/request/identity.h"

#include <algorithm>
#include <iterator>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/joining.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/authentication/bootstrap_tokens.h"
#include "libs/registry/authentication/external_tokens.h"
#include "libs/registry/read/nonresource.h"
#include "libs/registry/request/account_part.h"
#include "libs/registry/request/impersonation.h"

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

// The ServiceAccounts of a namespace share one payer, because users can create any number of them. kube-proxy
// and coxswain-dns have the same user names on all nodes, so they are charged per node: one node must not use
// up the per-user limits of the other nodes.
std::string payer_of(const UserInfo& user) {
  for (const std::string& group : user.groups)
    if (group.starts_with(pki::kOnNodeGroupPrefix)) return user.name + " " + group;
  if (!user.name.starts_with(kAccountUserPrefix)) return user.name;
  return std::string(kAccountUserPrefix) + std::string(split_account_user(user.name).first);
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

const UserInfo& anonymous_user() {
  static const UserInfo user{"system:anonymous", {"system:unauthenticated"}};
  return user;
}

// Other servers that trust the tokens of pods fetch the public keys without credentials. A role can allow
// that. It can allow nothing else, because a careless binding for system:anonymous is a common way to lose a
// cluster.
bool is_open_to_all(const Core& core, const http::Request& head) {
  if (is_public_path(head.path)) return true;
  return (head.path == "/.well-known/openid-configuration" || head.path == "/openid/v1/jwks") &&
         head.method == "GET" && core.roles.allows(anonymous_user(), {.verb = "get", .path = head.path});
}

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
  if (call.user.name.empty() && !is_open_to_all(call.core, head)) return api::unauthorized("Unauthorized");
  call.payer = is_external ? std::string(kExternalPayerPrefix) + call.user.name : payer_of(call.user);
  return impersonate(call, head);
}

}  // namespace coxswain::registry
