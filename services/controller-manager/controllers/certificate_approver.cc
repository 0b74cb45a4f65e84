// Approves the CertificateSigningRequests with which machines join, and nodes renew their certificates.
#include "api/types/certificates_v1.h"
#include "libs/client/core_kinds.h"
#include "libs/common/json/string_list.h"
#include "libs/common/log/log.h"
#include "libs/common/pki/joining.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/certificate_approver_plan.h"

namespace coxswain::controllers {
namespace {

using api::certificates::v1::CertificateSigningRequest;

// Of a Node: the hash of the public key that it has joined with.
constexpr const char* kJoinKeyAnnotation = "coxswain.io/join-key";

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
    if (!approval->new_node.empty()) {
      const api::ApiResult<bool> reserved = reserve(approval->new_node, asked->hash);
      if (!reserved.ok()) return reserved.error();
      if (!*reserved)
        return decide(*known, "Denied", "NodeExists",
                      "the cluster has a node \"" + approval->new_node +
                          "\" already: choose another name, or delete that Node if its machine is gone");
    }
    return decide(*known, "Approved", "AutoApproved", "the user may create " + approval->right);
  }

 private:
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

  // Creates the Node, so that only one key gets its name, also before its kubelet has started. False: the
  // name belongs to another key.
  api::ApiResult<bool> reserve(const std::string& name, const std::string& key_hash) const {
    using json::Value;
    const client::ResourceInfo nodes = client::resource_of<client::NodeKind>();
    const Value metadata =
        Value::object({{"name", name}, {"annotations", Value::object({{kJoinKeyAnnotation, key_hash}})}});
    auto node = context_.client.create_json(nodes, "", Value::object({{"metadata", metadata}}));
    if (!node.ok() && client::is_already_exists(node.error()))
      node = context_.client.get_json(nodes, "", name);
    if (!node.ok()) return node.error();
    return node->get_string_path({"metadata", "annotations", kJoinKeyAnnotation}) == key_hash;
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
  return build_controller<CertificateApprover>(context, {.name = "certificate-approver"})
      .reconciles<CertificateSigningRequest>()
      .loop();
}

}  // namespace coxswain::controllers
