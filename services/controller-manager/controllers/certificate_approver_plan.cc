#include "services/controller-manager/controllers/certificate_approver_plan.h"

#include <algorithm>

#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/identities.h"
#include "libs/common/pki/joining.h"
#include "services/controller-manager/controllers/certificate_signer_plan.h"

namespace coxswain::controllers {
namespace {

// Returns "" if `user` is not the user of a kubelet.
std::string node_of_kubelet_user(const std::string& user) {
  const std::string_view prefix = pki::kNodeUserPrefix;
  if (!user.starts_with(prefix)) return {};
  const std::string name = user.substr(prefix.size());
  return api::check_dns1123_subdomain(name).empty() ? name : "";
}

bool is_for_daemon_of(const std::string& node, const AskedCertificate& asked) {
  const pki::RequestedNames& names = asked.names;
  const std::string& user = names.common_names.front();
  if (asked.signer == "kubernetes.io/kube-apiserver-client-kubelet") return user == asked.user;
  // Serving certificates need manual approval: by choosing a name or an address, a node could pose as an
  // api-server.
  if (asked.signer == "kubernetes.io/kubelet-serving")
    return user == asked.user && !names.ip &&
           asked.dns_names == std::vector<std::string>{pki::kJoinedKubeletName};
  return (user == "system:kube-proxy" || user == "system:coxswain-dns") &&
         names.organizations == std::vector{pki::kOnNodeGroupPrefix + node} && !names.dns && !names.ip &&
         !names.email && !names.uri;
}

}  // namespace

std::optional<Approval> plan_approval(const AskedCertificate& asked) {
  if (!is_built_in_signer(asked.signer) || asked.names.common_names.size() != 1 ||
      !plan_certificate(asked.signer, asked.names, asked.usages, std::nullopt, 0).ok())
    return std::nullopt;
  const std::string self = node_of_kubelet_user(asked.user);
  if (!self.empty() && std::ranges::count(asked.groups, std::string(pki::kNodesGroup)) > 0) {
    if (is_for_daemon_of(self, asked)) return Approval{"selfnodeclient", ""};
    return std::nullopt;
  }
  const std::string node = node_of_kubelet_user(asked.names.common_names.front());
  // An administrator passes every permission check, but its requests must still be approved manually.
  const bool has_token = std::ranges::count(asked.groups, std::string("system:bootstrappers")) > 0;
  if (!has_token || node.empty() || asked.signer != "kubernetes.io/kube-apiserver-client-kubelet")
    return std::nullopt;
  return Approval{"nodeclient", node};
}

std::string token_secret_of(const std::string& user) {
  constexpr std::string_view kTokenUserPrefix = "system:bootstrap:";
  if (!user.starts_with(kTokenUserPrefix)) return {};
  const std::string name = pki::kTokenSecretPrefix + user.substr(kTokenUserPrefix.size());
  return api::check_dns1123_subdomain(name).empty() ? name : "";
}

std::optional<std::int64_t> nodes_left_after(const std::string& node, const std::string& left,
                                             const std::string& last_node) {
  const std::int64_t before = parse_int64(left).value_or(0);
  if (node == last_node) return before;
  if (before <= 0) return std::nullopt;
  return before - 1;
}

}  // namespace coxswain::controllers
