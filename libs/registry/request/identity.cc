#include "libs/registry/request/identity.h"

#include <algorithm>
#include <iterator>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/joining.h"
#include "libs/registry/audit/record.h"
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
  return TokenUser{*std::move(user)};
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
  const auto audience =
      audiences.empty() ? std::nullopt : std::optional<std::string_view>(out.audiences.front());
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
  std::vector<std::string> of_api;
  std::ranges::copy_if(audiences, std::back_inserter(of_api), [&](const std::string& audience) {
    return core.account_tokens.is_api_audience(audience);
  });
  const bool is_for_api = audiences.empty() || !of_api.empty();
  if (is_for_api && core.options.external_tokens != nullptr && !core.account_tokens.remembers(token)) {
    Result<UserInfo> user = core.options.external_tokens->user_of(token, core.clock.unix_ms() / 1000);
    if (user.ok()) return TokenUser{*std::move(user), std::move(of_api), true};
    if (user.error().code == ErrorCode::kUnavailable) return api::too_many_requests(user.error().message, 1);
  }
  const bool is_bootstrap = is_for_api && pki::is_bootstrap_token(token);
  std::optional<TokenUser> known =
      is_bootstrap ? user_of_bootstrap_token(core, token) : user_of_account_token(core, token, audiences);
  if (!known) return api::unauthorized("Unauthorized");
  if (is_bootstrap) known->audiences = std::move(of_api);
  return *std::move(known);
}

void note_token_age(const Call& call, const UserInfo& user) {
  if (user.details == nullptr || user.details->stale_after_s == 0) return;
  const std::int64_t late_s = call.now_unix_ms / 1000 - user.details->stale_after_s;
  ++(late_s > 0 ? call.core.metrics.stale_tokens : call.core.metrics.valid_tokens);
  if (late_s > 0 && call.audit != nullptr)
    call.audit->annotate(
        "authentication.k8s.io/stale-token",
        "subject: " + user.name + ", seconds after warning threshold: " + std::to_string(late_s));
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
