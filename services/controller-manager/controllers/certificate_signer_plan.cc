#include "services/controller-manager/controllers/certificate_signer_plan.h"

#include <algorithm>

#include "libs/common/pki/identities.h"

namespace coxswain::controllers {
namespace {

constexpr std::string_view kClient = "kubernetes.io/kube-apiserver-client";
constexpr std::string_view kKubeletClient = "kubernetes.io/kube-apiserver-client-kubelet";
constexpr std::string_view kKubeletServer = "kubernetes.io/kubelet-serving";

constexpr std::int64_t kShortestSeconds = 600;
constexpr std::int64_t kLongestSeconds = 365 * 24 * 3600;
// A node renews this certificate monthly, and all its others with it. So it can be off for a year at any
// time.
constexpr std::int64_t kLongestKubeletClientSeconds = 400 * 24 * 3600;
constexpr std::int64_t kBackdateMs = 5 * 60'000;  // allows for clock skew

// With these names, a user could do more than any role allows, such as impersonate an api-server towards
// kubelets. In a cluster with one CA, the user could also act as the front proxy or as a member of the store.
bool is_reserved(const std::string& name) {
  return name == "system:masters" || name == "system:apiserver" || name == pki::kKubeletClientUser ||
         name == pki::kKubeletClientGroup || name == pki::kFrontProxyUser ||
         name.starts_with("system:store-member") || name.contains('\0');
}

// These two functions return why the request is refused, or "" if it is allowed.
std::string check_kubelet(bool serves, const pki::RequestedNames& names) {
  if (names.organizations != std::vector<std::string>{pki::kNodesGroup})
    return "subject organization is not system:nodes";
  if (serves && !names.dns && !names.ip) return "DNS or IP subjectAltName is required";
  if (!serves && names.dns) return "DNS subjectAltNames are not allowed";
  if (names.email) return "Email subjectAltNames are not allowed";
  if (!serves && names.ip) return "IP subjectAltNames are not allowed";
  if (names.uri) return "URI subjectAltNames are not allowed";
  if (names.common_names.size() != 1 || !names.common_names.front().starts_with(pki::kNodeUserPrefix))
    return "subject common name does not begin with system:node:";
  return {};
}

std::string take_usages(std::string_view signer, const std::vector<std::string>& usages, pki::Grant& grant) {
  const bool serves = signer == kKubeletServer;
  std::string other;
  for (const std::string& usage : usages) {
    if (usage == "digital signature")
      grant.digital_signature = true;
    else if (usage == "key encipherment")
      grant.key_encipherment = true;
    else if (usage == (serves ? "server auth" : "client auth"))
      (serves ? grant.server : grant.client) = true;
    else if (other.empty())
      other = usage;
  }
  if (signer == kClient) {
    if (!other.empty()) return "invalid usage for client certificate: " + other;
    return grant.client ? "" : "missing required usage for client certificate: client auth";
  }
  if (other.empty() && grant.digital_signature && (grant.server || grant.client)) return {};
  return serves ? "usages did not match [digital signature key encipherment server auth]"
                : "usages did not match [client auth digital signature key encipherment]";
}

}  // namespace

bool is_built_in_signer(std::string_view signer) {
  return signer == kClient || signer == kKubeletClient || signer == kKubeletServer;
}

Result<pki::Grant> plan_certificate(std::string_view signer, const pki::RequestedNames& names,
                                    const std::vector<std::string>& usages,
                                    std::optional<std::int32_t> expiration_seconds,
                                    std::int64_t now_unix_ms) {
  pki::Grant grant;
  std::string why = signer == kClient ? "" : check_kubelet(signer == kKubeletServer, names);
  if (why.empty()) why = take_usages(signer, usages, grant);
  for (const auto* list : {&names.common_names, &names.organizations}) {
    if (why.empty() && std::any_of(list->begin(), list->end(), is_reserved))
      why = "the subject has a name that is reserved for administrators or api-servers";
  }
  if (!why.empty()) return make_error(ErrorCode::kInvalidArgument, why);
  const std::int64_t longest = signer == kKubeletClient ? kLongestKubeletClientSeconds : kLongestSeconds;
  const std::int64_t seconds =
      expiration_seconds ? std::clamp<std::int64_t>(*expiration_seconds, kShortestSeconds, longest) : longest;
  grant.start_unix_ms = now_unix_ms - kBackdateMs;
  grant.end_unix_ms = now_unix_ms + seconds * 1000;
  return grant;
}

}  // namespace coxswain::controllers
