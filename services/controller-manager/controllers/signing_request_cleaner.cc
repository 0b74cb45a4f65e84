// Deletes CertificateSigningRequests an hour after their outcome is known, or after a day if they are still
// pending.
#include "libs/common/log/log.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/deletion.h"
#include "libs/controllers/meta_view.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kHourMs = 3'600'000;

struct RequestEnd {
  static constexpr std::string_view kGroup = "certificates.k8s.io", kVersion = "v1",
                                    kKind = "CertificateSigningRequest",
                                    kPlural = "certificatesigningrequests";
  static constexpr bool kNamespaced = false;
  MetaView metadata;
  std::int64_t due_ms = 0;  // Unix time
};

void from_json(const json::Value& value, RequestEnd& request) {
  read_metadata(value, request.metadata);
  request.due_ms = request.metadata.created_ms + 24 * kHourMs;
  const json::Value* conditions = value.find_path({"status", "conditions"});
  if (conditions == nullptr || !conditions->is_array()) return;
  const bool is_issued = !value.get_string_path({"status", "certificate"}).empty();
  for (const json::Value& condition : conditions->as_array()) {
    const std::string type = condition.get_string("type");
    std::int64_t at_ms = 0;
    if ((type == "Denied" || type == "Failed" || (type == "Approved" && is_issued)) &&
        parse_rfc3339(condition.get_string("lastUpdateTime"), &at_ms))
      request.due_ms = at_ms + kHourMs;
  }
}

class SigningRequestCleaner {
 public:
  explicit SigningRequestCleaner(Context& context)
      : context_(context), requests_(context.informers.get<RequestEnd>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto request = requests_.get(key);
    if (!request || request->metadata.deleting) return Requeue::none();
    const std::int64_t left_ms = request->due_ms - context_.clock.unix_ms();
    if (left_ms > 0) return Requeue::after(left_ms);
    const auto removed = remove_if_unchanged(context_.client, *request);
    if (!removed.ok()) return ignore_not_found(removed.error());
    log_info("old CertificateSigningRequest deleted", {{"name", key}});
    return Requeue::none();
  }

 private:
  Context& context_;
  const client::Lister<RequestEnd>& requests_;
};

}  // namespace

std::unique_ptr<Loop> make_signing_request_cleaner(Context& context) {
  return build_controller<SigningRequestCleaner>(context, {.name = "signing-request-cleaner"})
      .reconciles<RequestEnd>()
      .loop();
}

}  // namespace coxswain::controllers
