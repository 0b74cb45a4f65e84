#include "libs/registry/kinds/certificates/signing_request_rules.h"

#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/pki/signing_request.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

const std::string kConditions = "status.conditions";
constexpr std::size_t kMostSignerBytes = 571;

json::Array conditions_of(const json::Value& request, std::string_view type) {
  json::Array found;
  for (const json::Value& condition : list_at(status_of(request), "conditions")) {
    if (condition.get_string("type") == type) found.push_back(condition);
  }
  return found;
}

// --- spec ------------------------------------------------------------------------------------------

void validate_signer(const std::string& name, FieldErrors& errors) {
  const std::string path = "spec.signerName";
  if (name.empty()) return errors.required(path);
  if (name == "kubernetes.io/legacy-unknown")
    return errors.invalid(path, name, "the legacy signerName is not allowed via this API version");
  if (name.size() > kMostSignerBytes) return errors.too_long(path, kMostSignerBytes);
  const std::vector<std::string> parts = split(name, '/');
  if (parts.size() != 2) {
    return errors.invalid(path, name,
                          "must be a fully qualified domain and path of the form 'example.com/signer-name'");
  }
  if (parts[0].size() > 253) errors.too_long(path, 253);
  const auto check = [&](const std::string& part, NameCheck rule) {
    for (const std::string& label : split(part, '.')) {
      const api::NameErrors wrong = rule(label);
      for (const std::string& why : wrong)
        errors.invalid(path, part, "validating label " + json::write(json::Value(label)) + ": " + why);
      if (!wrong.empty()) return;
    }
  };
  check(parts[0], api::check_dns1123_label);
  if (!parts[0].contains('.'))
    errors.invalid(path, parts[0], "should be a domain with at least two segments separated by dots");
  check(parts[1], api::check_dns1123_subdomain);
}

void validate_usages(const json::Value& spec, FieldErrors& errors) {
  static const std::initializer_list<std::string_view> kKnown = {"any",
                                                                 "cert sign",
                                                                 "client auth",
                                                                 "code signing",
                                                                 "content commitment",
                                                                 "crl sign",
                                                                 "data encipherment",
                                                                 "decipher only",
                                                                 "digital signature",
                                                                 "email protection",
                                                                 "encipher only",
                                                                 "ipsec end system",
                                                                 "ipsec tunnel",
                                                                 "ipsec user",
                                                                 "key agreement",
                                                                 "key encipherment",
                                                                 "microsoft sgc",
                                                                 "netscape sgc",
                                                                 "ocsp signing",
                                                                 "s/mime",
                                                                 "server auth",
                                                                 "signing",
                                                                 "timestamping"};
  const json::Array& usages = list_at(spec, "usages");
  if (usages.empty()) errors.required("spec.usages");
  TextSet seen;
  for (std::size_t i = 0; i < usages.size(); ++i) {
    const std::string at = indexed("spec.usages", i);
    if (!std::ranges::contains(kKnown, usages[i].as_string())) errors.not_supported(at, usages[i], kKnown);
    if (!seen.insert(usages[i].as_string()).second) errors.duplicate(at, usages[i]);
  }
}

// --- status ----------------------------------------------------------------------------------------

void validate_conditions_of_request(const json::Value& object, FieldErrors& errors) {
  TextSet types;
  std::size_t index = 0;
  for (const json::Value& condition : list_at(status_of(object), "conditions")) {
    const std::string at = indexed(kConditions, index++);
    const std::string type = condition.get_string("type");
    const std::string status = condition.get_string("status");
    const bool only_true = type == "Approved" || type == "Denied" || type == "Failed";
    if (type.empty()) errors.required(at + ".type");
    if (status.empty())
      errors.required(at + ".status");
    else if (only_true && status != "True")
      errors.not_supported(at + ".status", status, {"True"});
    else if (status != "True" && status != "False" && status != "Unknown")
      errors.not_supported(at + ".status", status, {"False", "True", "Unknown"});
    const bool new_type = types.insert(type).second;
    if (new_type && (type == "Approved" || type == "Denied") && types.count("Approved") != 0 &&
        types.count("Denied") != 0) {
      errors.invalid(kConditions, type, "Approved and Denied conditions are mutually exclusive");
    }
    if (!new_type) errors.duplicate(at + ".type", type);
  }
}

void set_times(const Context& context, const json::Value& old, json::Value& conditions) {
  if (!conditions.is_array()) return;
  TextMap<std::string> before;  // the last transition time by type and status
  for (const json::Value& condition : list_at(status_of(old), "conditions")) {
    before.emplace(condition.get_string("type") + "/" + condition.get_string("status"),
                   condition.get_string("lastTransitionTime"));
  }
  const std::string now = format_rfc3339(context.now_unix_ms);
  for (json::Value& condition : conditions.as_array()) {
    if (condition.get_string("lastUpdateTime").empty()) condition.set("lastUpdateTime", now);
    if (!condition.get_string("lastTransitionTime").empty()) continue;
    const auto found = before.find(condition.get_string("type") + "/" + condition.get_string("status"));
    const bool same = found != before.end() && !found->second.empty();
    condition.set("lastTransitionTime", same ? found->second : now);
  }
}

}  // namespace

std::string request_claims_of(std::string_view user) { return "requests/" + url_encode(user) + "/"; }

void prepare_request_change(const Context& context, RequestPart part, const json::Value& old,
                            json::Value& object) {
  json::Value wanted = status_of(object);
  object.set("spec", spec_of(old));
  object.set("status", status_of(old));
  if (part == RequestPart::kNone) return;
  json::Value& conditions = wanted["conditions"];
  set_times(context, old, conditions);
  json::Value& status = object["status"];
  if (part == RequestPart::kCertificate)
    status = std::move(wanted);
  else
    status.set("conditions", std::move(conditions));
  if (status.find("conditions")->is_null()) status.erase("conditions");
}

void validate_request(const json::Value* old, const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  if (old == nullptr) {  // the spec cannot change
    const std::string pem = base64_decode(spec.get_string("request")).value_or("");
    if (const Result<void> good = pki::check_signing_request(pem); !good.ok())
      errors.invalid("spec.request", spec.get_string("request"), good.error().message);
    validate_usages(spec, errors);
    validate_signer(spec.get_string("signerName"), errors);
    const std::int64_t seconds = spec.get_int("expirationSeconds", 600);
    if (seconds < 600) {
      errors.invalid("spec.expirationSeconds", seconds,
                     "may not specify a duration less than 600 seconds (10 minutes)");
    }
  }
  validate_conditions_of_request(object, errors);
  const std::string certificate = status_of(object).get_string("certificate");
  if (certificate.empty() || (old != nullptr && status_of(*old).get_string("certificate") == certificate))
    return;
  if (const Result<void> good = pki::check_certificates(base64_decode(certificate).value_or("")); !good.ok())
    errors.invalid("status.certificate", "<certificate data>", good.error().message);
}

void validate_request_change(RequestPart part, const json::Value& old, const json::Value& object,
                             FieldErrors& errors) {
  validate_request(&old, object, errors);
  for (const std::string type : {"Approved", "Denied", "Failed"}) {
    const json::Array before = conditions_of(old, type);
    const json::Array now = conditions_of(object, type);
    if (now.size() < before.size())
      errors.forbidden(kConditions, "updates may not remove a condition of type \"" + type + "\"");
    else if (part == RequestPart::kApproval || type == "Failed")
      continue;
    else if (now.size() > before.size())
      errors.forbidden(kConditions, "updates may not add a condition of type \"" + type + "\"");
    else if (!(json::Value(now) == json::Value(before)))
      errors.forbidden(kConditions, "updates may not modify a condition of type \"" + type + "\"");
  }
  const std::string before = status_of(old).get_string("certificate");
  if (status_of(object).get_string("certificate") == before) return;
  if (part != RequestPart::kCertificate)
    errors.forbidden("status.certificate", "updates may not set certificate content");
  else if (!before.empty())
    errors.forbidden("status.certificate", "updates may not modify existing certificate content");
}

}  // namespace coxswain::registry
