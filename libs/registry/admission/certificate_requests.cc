// Approving or signing a CertificateSigningRequest requires that permission for its signer, and no request
// may ask for the certificate of an administrator. Kubernetes has three plugins for this. The requests of
// nodes and bootstrap tokens are also limited in number and size.
#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/pki/signer.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/kinds/certificates/signing_request_rules.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kGroup = "certificates.k8s.io";

std::string check_right(AdmissionView& view, std::string_view verb, const std::string& signer) {
  for (const std::string& name : {signer, signer.substr(0, signer.find('/')) + "/*"}) {
    if (view.user_may({.verb = verb, .group = kGroup, .resource = "signers", .name = name})) return {};
  }
  return "user not permitted to " + std::string(verb) + " requests with signerName " + json::write(signer);
}

std::string check_subject(const json::Value& request, const std::string& signer) {
  if (signer != "kubernetes.io/kube-apiserver-client") return {};
  const Result<pki::RequestedNames> names =
      pki::requested_names(base64_decode(request.get_string_path({"spec", "request"})).value_or(""));
  if (!names.ok()) return "failed to parse CSR: " + names.error().message;
  const std::vector<std::string>& groups = names->organizations;
  if (!std::ranges::contains(groups, "system:masters")) return {};
  return "use of " + signer + " signer with system:masters group is not allowed";
}

std::string check_request_of_machine(AdmissionView& view, const json::Value& request, const UserInfo& user) {
  // A finalizer would keep the request after its token has expired, and an owner reference could block the
  // deletion of any object.
  if (!json::list_at_path(request, {"metadata", "finalizers"}).empty() ||
      !json::list_at_path(request, {"metadata", "ownerReferences"}).empty())
    return "the request of a node or a bootstrap token may not have finalizers or ownerReferences";
  // The body has a limit, too. But a body in protobuf or YAML can become six times as large in JSON.
  constexpr std::size_t kMostBytes = 20 << 10;
  if (json::write_start(request, kMostBytes + 1).size() > kMostBytes)
    return "the request of a node or a bootstrap token may take at most 20 KiB: remove its annotations";
  // Deleting the oldest request instead would let its sender replace a request that an administrator is about
  // to approve. Concurrent requests may exceed the limit together, because a lock would let one node delay
  // all others.
  const int most = node_of(user) ? 500 : 1'000;  // many machines may join with one token
  if (view.count_claims(request_claims_of(user.name)) < most) return {};
  return "this user already has " + std::to_string(most) +
         " requests. Delete some, or wait: they expire an hour after their decision, or after a day";
}

bool changes_status(const json::Value& old, const json::Value& request) {
  return old.get_string_path({"status", "certificate"}) !=
             request.get_string_path({"status", "certificate"}) ||
         json::list_at_path(old, {"status", "conditions"}) !=
             json::list_at_path(request, {"status", "conditions"});
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (operation.resource != "certificatesigningrequests" || operation.group != kGroup) return {};
  // `signerName` is immutable.
  const std::string signer = operation.object.get_string_path({"spec", "signerName"});
  if (operation.old == nullptr && is_node_or_joining(*operation.user)) {
    if (std::string why = check_request_of_machine(view, operation.object, *operation.user); !why.empty())
      return why;
  }
  if (operation.old == nullptr) return check_subject(operation.object, signer);
  if (operation.subresource == "approval") return check_right(view, "approve", signer);
  if (operation.subresource == "status" && changes_status(*operation.old, operation.object))
    return check_right(view, "sign", signer);
  return {};
}

}  // namespace

AdmissionPlugin certificate_requests() { return {.name = "", .order = 95, .validate = refuse}; }

}  // namespace coxswain::registry
