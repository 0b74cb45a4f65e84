// CSIDrivers.
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  const auto set_missing = [&](const char* member, json::Value value) {
    if (spec.find(member) == nullptr) spec.set(member, std::move(value));
  };
  set_missing("attachRequired", true);
  set_missing("podInfoOnMount", false);
  set_missing("storageCapacity", false);
  set_missing("fsGroupPolicy", "ReadWriteOnceWithFSType");
  if (list_at(spec, "volumeLifecycleModes").empty())
    spec.set("volumeLifecycleModes", json::Value::array({"Persistent"}));
  set_missing("requiresRepublish", false);
  set_missing("seLinuxMount", false);
}

void prepare_create(const Context&, json::Value& object) {
  object["metadata"].erase("generation");  // Kubernetes sets the generation only on updates
}

void validate_tokens(const json::Value& spec, FieldErrors& errors) {
  TextSet audiences;
  std::size_t index = 0;
  for (const json::Value& request : list_at(spec, "tokenRequests")) {
    const std::string at = indexed("spec.tokenRequests", index++);
    const std::string audience = request.get_string("audience");
    if (!audiences.insert(audience).second) {
      errors.duplicate(at + ".audience", audience);
      continue;
    }
    const std::int64_t seconds = request.get_int("expirationSeconds", 3600);
    if (seconds < 600)
      errors.invalid(at + ".expirationSeconds", seconds, "may not specify a duration less than 10 minutes");
    if (seconds > (std::int64_t{1} << 32))
      errors.invalid(at + ".expirationSeconds", seconds,
                     "may not specify a duration larger than 2^32 seconds");
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  const std::string policy = spec.get_string("fsGroupPolicy");
  if (policy != "File" && policy != "None" && policy != "ReadWriteOnceWithFSType")
    errors.not_supported("spec.fsGroupPolicy", policy, {"File", "None", "ReadWriteOnceWithFSType"});
  validate_tokens(spec, errors);
  for (const json::Value& mode : list_at(spec, "volumeLifecycleModes")) {
    if (!(mode == json::Value("Persistent")) && !(mode == json::Value("Ephemeral")))
      errors.not_supported("spec.volumeLifecycleModes", mode, {"Persistent", "Ephemeral"});
  }
  const std::int64_t period = spec.get_int("nodeAllocatableUpdatePeriodSeconds", 10);
  if (period < 10) {
    errors.invalid("spec.nodeAllocatableUpdatePeriodSeconds", period,
                   "must be greater than or equal to 10 seconds");
  }
  const json::Value* in_secrets = spec.find("serviceAccountTokenInSecrets");
  if (in_secrets != nullptr && list_at(spec, "tokenRequests").empty()) {
    errors.invalid("spec.serviceAccountTokenInSecrets", *in_secrets,
                   "serviceAccountTokenInSecrets is set but no tokenRequests are specified");
  }
}

void warn(const json::Value* old, const json::Value& object, Warnings& out) {
  const json::Array& requests = list_at(spec_of(object), "tokenRequests");
  if (requests.empty() || spec_of(object).find("serviceAccountTokenInSecrets") != nullptr) return;
  if (old != nullptr && list_at(spec_of(*old), "tokenRequests") == requests) return;
  out.emplace_back(
      "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent "
      "possible logging of tokens in volume attributes");
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  const json::Value& before = spec_of(old);
  const json::Value& now = spec_of(object);
  errors.immutable("spec.attachedRequired", before.find("attachRequired"),
                   now.find("attachRequired"));  // Kubernetes misspells the path, too
  errors.immutable("spec.volumeLifecycleModes", before.find("volumeLifecycleModes"),
                   now.find("volumeLifecycleModes"));
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of(object);
  if (column == "AttachRequired") return spec.get_bool("attachRequired", true);
  if (column == "PodInfoOnMount") return spec.get_bool("podInfoOnMount");
  if (column == "StorageCapacity") return spec.get_bool("storageCapacity");
  if (column == "RequiresRepublish") return spec.get_bool("requiresRepublish");
  std::vector<std::string> texts;
  if (column == "TokenRequests") {
    if (spec.find("tokenRequests") == nullptr) return "<unset>";
    for (const json::Value& request : list_at(spec, "tokenRequests"))
      texts.push_back(request.get_string("audience"));
    return join(texts, ",");
  }
  if (column != "Modes") return nullptr;
  for (const json::Value& mode : list_at(spec, "volumeLifecycleModes")) texts.push_back(mode.as_string());
  return texts.empty() ? "<none>" : join(texts, ",");
}

}  // namespace

Kind storage_csi_driver() {
  return {"storage.k8s.io",
          "CSIDriver",
          {.has_generation = true,
           .allow_unconditional_update = false,
           .missing_effect = "no volume of this driver is mounted",
           .default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .table_cell = table_cell,
           .warn = warn}};
}

}  // namespace coxswain::registry
