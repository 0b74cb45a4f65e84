// Validates the spec of a PersistentVolumeClaim, also in the claim templates of pods and StatefulSets.
#include "libs/registry/validation/quantities.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

// dataSource and dataSourceRef.
void validate_source(const json::Value& source, const std::string& path, FieldErrors& errors) {
  for (const char* member : {"name", "kind"}) {
    if (source.get_string(member).empty()) errors.required(path + "." + member);
  }
  const std::string kind = source.get_string("kind");
  const std::string group = source.get_string("apiGroup");
  if (group.empty() && kind != "PersistentVolumeClaim") {
    errors.invalid(path, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup");
  }
  if (!group.empty()) errors.invalid_each(path + ".apiGroup", group, api::check_dns1123_subdomain(group));
  const std::string ns = source.get_string("namespace");
  if (!ns.empty()) errors.invalid_each(path + ".namespace", ns, api::check_dns1123_label(ns));
}

void validate_sources(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const json::Value* source = object_at(spec, "dataSource");
  const json::Value* reference = object_at(spec, "dataSourceRef");
  if (source != nullptr) validate_source(*source, path + ".dataSource", errors);
  if (reference != nullptr) validate_source(*reference, path + ".dataSourceRef", errors);
  if (source == nullptr || reference == nullptr) return;
  const auto same = [&](const char* member) {
    return source->get_string(member) == reference->get_string(member);
  };
  if (!reference->get_string("namespace").empty()) {
    errors.invalid(path, path + ".dataSource",
                   "may not be specified when dataSourceRef.namespace is specified");
  } else if (!same("apiGroup") || !same("kind") || !same("name")) {
    errors.invalid(path, path + ".dataSource", "must match dataSourceRef");
  }
}

}  // namespace

void validate_access_modes(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  bool one_pod = false, others = false;
  for (const json::Value& mode : list_at(spec, "accessModes")) {
    const std::string text = mode.is_string() ? mode.as_string() : std::string();
    if (text == "ReadWriteOncePod") {
      one_pod = true;
    } else if (text == "ReadWriteOnce" || text == "ReadOnlyMany" || text == "ReadWriteMany") {
      others = true;
    } else {
      errors.not_supported(path + ".accessModes", text,
                           {"ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"});
    }
  }
  if (one_pod && others)
    errors.forbidden(path + ".accessModes", "may not use ReadWriteOncePod with other access modes");
}

void validate_volume_mode(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const json::Value* mode = spec.find("volumeMode");
  if (mode != nullptr && !(*mode == json::Value("Block")) && !(*mode == json::Value("Filesystem")))
    errors.not_supported(path + ".volumeMode", *mode, {"Block", "Filesystem"});
}

void validate_claim_spec(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  if (list_at(spec, "accessModes").empty())
    errors.required(path + ".accessModes", "at least 1 access mode is required");
  if (const json::Value* selector = object_at(spec, "selector"))
    validate_label_selector(*selector, path + ".selector", errors);
  validate_access_modes(spec, path, errors);
  const std::string at = path + ".resources[storage]";
  if (const auto storage = quantity_of(spec.find_path({"resources", "requests", "storage"})))
    validate_positive(*storage, at, errors);
  else
    errors.required(at);
  if (const std::string name = spec.get_string("storageClassName"); !name.empty())
    errors.invalid_each(path + ".storageClassName", name, api::check_dns1123_subdomain(name));
  validate_volume_mode(spec, path, errors);
  validate_sources(spec, path, errors);
  if (const std::string name = spec.get_string("volumeAttributesClassName"); !name.empty())
    errors.invalid_each(path + ".volumeAttributesClassName", name, api::check_dns1123_subdomain(name));
}

}  // namespace coxswain::registry
