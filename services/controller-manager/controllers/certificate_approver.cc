// Approves the CertificateSigningRequests that machines send to join the cluster, and that nodes send to
// renew their certificates.
#include "api/types/certificates_v1.h"
#include "libs/api/rules/join_token.h"
#include "libs/client/core_kinds.h"
#include "libs/common/json/string_list.h"
#include "libs/common/log/log.h"
#include "libs/common/pki/joining.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/certificate_approver_plan.h"
#include "services/controller-manager/controllers/certificate_queue.h"

namespace coxswain::controllers {
namespace {

using api::certificates::v1::CertificateSigningRequest;

// A Node annotation: the hash of the public key with which the node joined.
constexpr const char* kJoinKeyAnnotation = "coxswain.io/join-key";
constexpr client::ResourceInfo kTokenSecrets{"", "v1", "Secret", "secrets", true};

class CertificateApprover {
 public:
  explicit CertificateApprover(Context& context)
      : context_(context), requests_(context.informers.get<CertificateSigningRequest>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto known = requests_.get(key);
    if (!known || !known->status.conditions.empty()) return Requeue::none();
    const auto& spec = known->spec;
    const Result<pki::RequestedNames> names = pki::requested_names(spec.request);
    const Result<pki::RequestedKey> asked = pki::requested_key(spec.request);
    if (!names.ok() || !asked.ok()) return Requeue::none();
    const std::optional<Approval> approval =
        plan_approval({spec.username, spec.groups, spec.signerName, spec.usages, *names, asked->dns_names});
    if (!approval) return Requeue::none();
    const api::ApiResult<bool> allowed = has_right(*known, approval->right);
    if (!allowed.ok()) return allowed.error();
    if (!*allowed) return Requeue::none();
    if (!approval->new_node.empty()) return decide_join(*known, *approval, asked->hash);
    return approve(*known, *approval);
  }

 private:
  // The Node is created first, so that only one key gets the node's name, even before the kubelet has
  // started.
  ReconcileResult decide_join(const CertificateSigningRequest& request, const Approval& approval,
                              const std::string& key_hash) const {
    using json::Value;
    const std::string &name = approval.new_node, token = token_secret_of(request.spec.username);
    if (token.empty()) return Requeue::none();
    const client::ResourceInfo nodes = client::resource_of<client::NodeKind>();
    auto node = context_.client.get_json(nodes, "", name);
    if (!node.ok() && client::is_not_found(node.error())) {
      const api::ApiResult<bool> counted = count_node(token, name);
      if (!counted.ok()) return ignore_not_found(counted.error());
      if (!*counted)
        return decide(request, "Denied", "TokenUsedUp",
                      "the token has reached its node limit: create a new one with `coxctl node token`, "
                      "and add --nodes for several machines");
      const Value metadata =
          Value::object({{"name", name}, {"annotations", Value::object({{kJoinKeyAnnotation, key_hash}})}});
      node = context_.client.create_json(nodes, "", Value::object({{"metadata", metadata}}));
    }
    if (!node.ok()) return node.error();
    if (node->get_string_path({"metadata", "annotations", kJoinKeyAnnotation}) == key_hash)
      return approve(request, approval);
    return decide(request, "Denied", "NodeExists",
                  "the cluster has a node \"" + name +
                      "\" already: choose another name, or delete that Node if its machine is gone");
  }

  // Returns false if no more nodes may join with the token. The count is in the token's Secret, which neither
  // the token's user nor a node can write.
  api::ApiResult<bool> count_node(const std::string& token, const std::string& node) const {
    using json::Value;
    const auto secret = context_.client.get_json(kTokenSecrets, "kube-system", token);
    if (!secret.ok()) return secret.error();
    const std::string limit = secret->get_string_path({"metadata", "annotations", api::kNodesLeftAnnotation});
    if (limit.empty()) return true;
    const std::optional<std::int64_t> left = nodes_left_after(
        node, limit, secret->get_string_path({"metadata", "annotations", api::kLastNodeAnnotation}));
    if (!left) return false;
    const Value metadata =
        Value::object({{"resourceVersion", secret->get_string_path({"metadata", "resourceVersion"})},
                       {"annotations", Value::object({{api::kNodesLeftAnnotation, std::to_string(*left)},
                                                      {api::kLastNodeAnnotation, node}})}});
    const auto written =
        context_.client.patch_json(kTokenSecrets, "kube-system", token, client::PatchType::kMerge,
                                   Value::object({{"metadata", metadata}}));
    if (!written.ok()) return written.error();
    return true;
  }

  api::ApiResult<bool> has_right(const CertificateSigningRequest& request, const std::string& right) const {
    using json::Value;
    const Value attributes = Value::object({{"verb", "create"},
                                            {"group", "certificates.k8s.io"},
                                            {"resource", "certificatesigningrequests"},
                                            {"subresource", right}});
    const Value spec = Value::object({{"user", request.spec.username},
                                      {"groups", json::list_of_strings(request.spec.groups)},
                                      {"resourceAttributes", attributes}});
    const auto review = context_.client.create_json(
        {"authorization.k8s.io", "v1", "SubjectAccessReview", "subjectaccessreviews", false}, "",
        Value::object({{"spec", spec}}));
    if (!review.ok()) return review.error();
    const Value* status = review->find("status");
    return status != nullptr && status->get_bool("allowed");
  }

  ReconcileResult approve(const CertificateSigningRequest& request, const Approval& approval) const {
    return decide(request, "Approved", "AutoApproved", "the user may create " + approval.right);
  }

  ReconcileResult decide(CertificateSigningRequest request, const char* type, const char* reason,
                         std::string message) const {
    auto& condition = request.status.conditions.emplace_back();
    condition.type = type;
    condition.status = "True";
    condition.reason = reason;
    condition.message = std::move(message);
    // The resourceVersion makes sure that this is still the request that was checked.
    const auto written =
        context_.client.update_json(client::resource_of<CertificateSigningRequest>(), "",
                                    request.metadata.name, client::encode(request), "approval");
    if (!written.ok()) return ignore_not_found(written.error());
    log_info("certificate request decided",
             {{"request", request.metadata.name}, {"user", request.spec.username}, {"decision", type}});
    return Requeue::none();
  }

  Context& context_;
  const client::Lister<CertificateSigningRequest>& requests_;
};

}  // namespace

std::unique_ptr<Loop> make_certificate_approver(Context& context) {
  return build_controller<CertificateApprover>(
             context, {.name = "certificate-approver", .queue = queue_by_requester(context.informers)})
      .reconciles<CertificateSigningRequest>()
      .loop();
}

}  // namespace coxswain::controllers
