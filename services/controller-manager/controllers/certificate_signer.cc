// Signs the approved CertificateSigningRequests of the built-in signers with the CA of the cluster.
#include <algorithm>

#include "api/types/certificates_v1.h"
#include "libs/common/log/log.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/conditions.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/certificate_queue.h"
#include "services/controller-manager/controllers/certificate_signer_plan.h"

namespace coxswain::controllers {
namespace {

using api::certificates::v1::CertificateSigningRequest;

void mark_failed(CertificateSigningRequest& request, std::string message) {
  request.status.certificate.clear();
  auto& failed = request.status.conditions.emplace_back();
  failed.type = "Failed";
  failed.status = "True";
  failed.reason = "SignerValidationFailure";
  failed.message = std::move(message);
}

class CertificateSigner {
 public:
  explicit CertificateSigner(Context& context)
      : context_(context),
        ca_{context.settings.signing_certificate_file, context.settings.signing_key_file},
        requests_(context.informers.get<CertificateSigningRequest>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto known = requests_.get(key);
    if (!known || !is_built_in_signer(known->spec.signerName) || !known->status.certificate.empty() ||
        !is_true(known->status.conditions, "Approved") || is_true(known->status.conditions, "Denied") ||
        is_true(known->status.conditions, "Failed"))
      return Requeue::none();
    if (ca_.key_path.empty()) {
      log_warning("an approved request gets no certificate without --cluster-signing-key-file",
                  {{"request", key}});
      return Requeue::none();
    }
    CertificateSigningRequest request = *known;
    if (const Result<pki::Grant> grant = plan(request); grant.ok()) {
      Result<std::string> certificate = pki::sign_request(ca_, request.spec.request, *grant);
      if (!certificate.ok()) return api::internal_error(certificate.error().message);
      request.status.certificate = *std::move(certificate);
    } else {
      mark_failed(request, grant.error().message);
    }
    api::ApiResult<json::Value> written = write_status(request);
    const auto is_too_large = [&] { return !written.ok() && written.error().code == 413; };
    if (is_too_large() && !request.status.certificate.empty()) {
      mark_failed(request, "the request is too large to be stored with its certificate");
      written = write_status(request);
    }
    if (is_too_large()) return Requeue::none();  // another attempt would fail, too
    if (!written.ok()) return ignore_not_found(written.error());
    if (!request.status.certificate.empty())
      log_info("certificate issued", {{"request", key}, {"user", request.spec.username}});
    return Requeue::none();
  }

 private:
  // The resourceVersion makes sure that this is still the request that was approved.
  api::ApiResult<json::Value> write_status(const CertificateSigningRequest& request) {
    return context_.client.update_json(client::resource_of<CertificateSigningRequest>(), "",
                                       request.metadata.name, client::encode(request), "status");
  }

  Result<pki::Grant> plan(const CertificateSigningRequest& request) const {
    COX_ASSIGN_OR_RETURN(const pki::RequestedNames names, pki::requested_names(request.spec.request));
    return plan_certificate(request.spec.signerName, names, request.spec.usages,
                            request.spec.expirationSeconds, context_.clock.unix_ms());
  }

  Context& context_;
  const pki::KeyPair ca_;
  const client::Lister<CertificateSigningRequest>& requests_;
};

}  // namespace

std::unique_ptr<Loop> make_certificate_signer(Context& context) {
  return build_controller<CertificateSigner>(
             context, {.name = "certificate-signer", .queue = queue_by_requester(context.informers)})
      .reconciles<CertificateSigningRequest>()
      .loop();
}

}  // namespace coxswain::controllers
