// CertificateSigningRequests.
#include "libs/api/meta/human_duration.h"
#include "libs/registry/authentication/user_document.h"
#include "libs/registry/kinds/certificates/signing_request_rules.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

// The server writes the name and the groups of the requesting user. Values that the client sends for them are
// dropped.
void prepare_create(const Context& context, json::Value& object) {
  clear_status(context, object);
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  for (const char* member : {"username", "uid", "groups", "extra"}) spec.erase(member);
  if (context.user == nullptr) return;
  json::Value user = user_document(*context.user);
  for (json::Member& member : user.as_object()) spec.set(member.first, std::move(member.second));
}

void prepare_update(const Context& context, const json::Value& old, json::Value& object) {
  prepare_request_change(context, RequestPart::kNone, old, object);
}
void prepare_status_update(const Context& context, const json::Value& old, json::Value& object) {
  prepare_request_change(context, RequestPart::kCertificate, old, object);
}

void rules(const json::Value& object, FieldErrors& errors) { validate_request(nullptr, object, errors); }

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_request_change(RequestPart::kNone, old, object, errors);
}
void validate_status(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_request_change(RequestPart::kCertificate, old, object, errors);
}

// The claims let admission count the requests of a user without reading them (decision 0085).
void claims(const json::Value& object, std::vector<std::string>& out) {
  out.push_back(request_claims_of(spec_of(object).get_string("username")) +
                object.get_string_path({"metadata", "uid"}));
}

void selectable_fields(const json::Value& object, FieldValues& out) {
  out.emplace_back("spec.signerName", spec_of(object).get_string("signerName"));
}

std::string condition_cell(const json::Value& object) {
  const json::Value* status = object_at(object, "status");
  bool approved = false, denied = false, failed = false;
  if (status == nullptr) return "Pending";
  for (const json::Value& condition : list_at(*status, "conditions")) {
    const std::string type = condition.get_string("type");
    approved = approved || type == "Approved";
    denied = denied || type == "Denied";
    failed = failed || type == "Failed";
  }
  return std::string(denied     ? "Denied"
                     : approved ? "Approved"
                                : "Pending") +
         (failed ? ",Failed" : "") + (status->get_string("certificate").empty() ? "" : ",Issued");
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of(object);
  if (column == "SignerName") return spec.get_string("signerName");
  if (column == "Requestor") return spec.get_string("username");
  if (column == "RequestedDuration") {
    const std::optional<std::int64_t> seconds = int_at(spec, "expirationSeconds");
    return seconds ? api::human_duration(*seconds * 1000) : "<none>";
  }
  if (column == "Condition") return condition_cell(object);
  return nullptr;
}

}  // namespace

Kind certificates_certificate_signing_request() {
  return {"certificates.k8s.io",
          "CertificateSigningRequest",
          {.name_rule = NameRule::kPathSegment,
           .prepare_create = prepare_create,
           .validate_create = validate<rules>,
           .prepare_update = prepare_update,
           .validate_update = validate_update,
           .prepare_status_update = prepare_status_update,
           .validate_status_update = validate_status,
           .claims = claims,
           .selectable_fields = selectable_fields,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
