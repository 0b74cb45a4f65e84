#include "libs/registry/request/payer.h"

#include <algorithm>
#include <string_view>

#include "libs/registry/authentication/account_user.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {
namespace {

http::Rank rank_of(const http::PeerIdentity& peer) {
  const std::string_view user = peer.common_name;
  if (user.empty()) return http::Rank::kUser;
  const auto is_masters = [](std::string_view group) { return group == "system:masters"; };
  if (std::any_of(peer.organizations.begin(), peer.organizations.end(), is_masters) ||
      user == "system:kube-controller-manager" || user == "system:kube-scheduler")
    return http::Rank::kControlPlane;
  // Kubelets, kube-proxy and coxswain-dns.
  return user.starts_with("system:") && !user.starts_with(kAccountUserPrefix) ? http::Rank::kNode
                                                                              : http::Rank::kUser;
}

}  // namespace

http::NamedPayer payer_of_request(const http::Request& head) {
  const auto* const call = static_cast<const Call*>(head.decided.get());
  return {call == nullptr ? head.peer.common_name : call->payer, rank_of(head.peer)};
}

http::Payer payer_of_call(const Call& call) { return {call.payer, rank_of(call.request().peer)}; }

}  // namespace coxswain::registry
