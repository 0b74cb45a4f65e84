// APIServices. aggregation/ passes requests on to their servers.
#include <string>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/validation/webhook_client.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  if (json::Value* spec = object.find("spec")) default_webhook_client(*spec);
}

void prepare_create(const Context& context, json::Value& object) {
  clear_status(context, object);
  if (object_at(spec_of(object), "service") != nullptr) return;
  object["status"]["conditions"].push_back(
      json::Value::object({{"type", "Available"},
                           {"status", "True"},
                           {"lastTransitionTime", format_rfc3339(context.now_unix_ms)},
                           {"reason", "Local"},
                           {"message", "Local APIServices are always available"}}));
}

void validate_server(const json::Value& spec, FieldErrors& errors) {
  const std::size_t bundle_bytes = base64_decode(spec.get_string("caBundle")).value_or("").size();
  const bool is_insecure = spec.get_bool("insecureSkipTLSVerify");
  if (const json::Value* service = object_at(spec, "service")) {
    validate_service_reference(*service, "spec.service", errors);
    if (is_insecure && bundle_bytes > 0)
      errors.invalid("spec.insecureSkipTLSVerify", true, "may not be true if caBundle is present");
    return;
  }
  if (bundle_bytes > 0)
    errors.invalid("spec.caBundle", std::to_string(bundle_bytes) + " bytes",
                   "local APIServices may not have a caBundle");
  if (is_insecure)
    errors.invalid("spec.insecureSkipTLSVerify", true,
                   "local APIServices may not have insecureSkipTLSVerify");
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  const std::string group = spec.get_string("group"), version = spec.get_string("version");
  const std::string name = object.get_string_path({"metadata", "name"}), wanted = version + "." + group;
  if (name != wanted)
    errors.invalid("metadata.name", name, "must be `spec.version+\".\"+spec.group`: " + json::write(wanted));
  if (!group.empty())
    errors.invalid_each("spec.group", group, api::check_dns1123_subdomain(group));
  else if (version != "v1")
    errors.required("spec.group", "only v1 may have an empty group and it better be legacy kube");
  errors.invalid_each("spec.version", version, api::check_dns1035_label(version));
  if (const std::int64_t priority = spec.get_int("groupPriorityMinimum"); priority <= 0 || priority > 20'000)
    errors.invalid("spec.groupPriorityMinimum", priority, "must be positive and less than 20000");
  if (const std::int64_t priority = spec.get_int("versionPriority"); priority <= 0 || priority > 1'000)
    errors.invalid("spec.versionPriority", priority, "must be positive and less than 1000");
  validate_server(spec, errors);
}

void validate_status(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Array& conditions = list_at_path(object, {"status", "conditions"});
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    const std::string status = conditions[i].get_string("status");
    if (status != "True" && status != "False" && status != "Unknown")
      errors.not_supported(indexed("status.conditions", i) + ".status", status, {"True", "False", "Unknown"});
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Service") {
    const json::Value* service = object_at(spec_of(object), "service");
    return service == nullptr ? "Local"
                              : service->get_string("namespace") + "/" + service->get_string("name");
  }
  if (column != "Available") return nullptr;
  for (const json::Value& condition : list_at_path(object, {"status", "conditions"})) {
    if (condition.get_string("type") != "Available") continue;
    const std::string status = condition.get_string("status"), reason = condition.get_string("reason");
    return status == "True" || reason.empty() ? status : status + " (" + reason + ")";
  }
  return "Unknown";
}

}  // namespace

Kind apiregistration_api_service() {
  return {"apiregistration.k8s.io",
          "APIService",
          {.status_keeps_metadata = true,
           .name_rule = NameRule::kPathSegment,
           .allow_unconditional_update = false,
           .default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate<rules>,
           .validate_status_update = validate_status,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
