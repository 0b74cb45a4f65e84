// PersistentVolumes.
#include <algorithm>

#include "libs/api/rules/storage_class.h"
#include "libs/common/base/clock.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/kinds/volume_cells.h"
#include "libs/registry/validation/quantities.h"

namespace coxswain::registry {
namespace {

// The fields of the spec that are not volume sources.
constexpr const char* kNotSource[] = {
    "capacity",     "accessModes",  "claimRef",   "persistentVolumeReclaimPolicy", "storageClassName",
    "mountOptions", "nodeAffinity", "volumeMode", "volumeAttributesClassName"};

void default_host_path(json::Value& spec) {
  json::Value* host = spec.find("hostPath");
  if (host != nullptr && host->is_object() && host->find("type") == nullptr) host->set("type", "");
}

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (spec.is_object()) {
    if (spec.get_string("persistentVolumeReclaimPolicy").empty())
      spec.set("persistentVolumeReclaimPolicy", "Retain");
    if (spec.find("volumeMode") == nullptr) spec.set("volumeMode", "Filesystem");
    default_host_path(spec);
  }
  json::Value& status = object_in(object, "status");
  if (status.is_object() && status.get_string("phase").empty()) status.set("phase", "Pending");
}

void prepare_create(const Context& context, json::Value& object) {
  object.set("status",
             json::Value::object(
                 {{"phase", "Pending"}, {"lastPhaseTransitionTime", format_rfc3339(context.now_unix_ms)}}));
}

void prepare_status_update(const Context& context, const json::Value& old, json::Value& object) {
  constexpr const char* kTime = "lastPhaseTransitionTime";
  const json::Value* before = object_at(old, "status");
  json::Value& status = object_in(object, "status");
  if (before == nullptr || !status.is_object()) return;
  const std::string time = status.get_string(kTime);
  const std::string old_time = before->get_string(kTime);
  if (before->get_string("phase") != status.get_string("phase")) {
    if (time.empty() || time == old_time) status.set(kTime, format_rfc3339(context.now_unix_ms));
  } else if (time.empty() && !old_time.empty()) {
    status.set(kTime, old_time);
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  validate_persistent_volume(spec_of(object), object.get_string_path({"metadata", "name"}), false, "spec",
                             errors);
}

json::Value source_of(const json::Value& object) {
  json::Value spec = json::Value::object();
  for (const auto& [name, value] : spec_of(object).as_object()) {
    if (std::ranges::count(kNotSource, name) == 0) spec.set(name, value);
  }
  default_host_path(spec);  // earlier releases did not set the type
  return spec;
}

// Whether two node affinities are equal, except that beta labels may have got their final names.
bool is_same_affinity(const json::Value& before, const json::Value& now) {
  const auto same_requirement = [](const json::Value& old, const json::Value& next) {
    const std::string key = next.get_string("key");
    return same_but_for(old, next, {"key"}) &&
           (key == old.get_string("key") || key == successor_of_label(old.get_string("key")));
  };
  const auto same_term = [&](const json::Value& old, const json::Value& next) {
    return list_at(old, "matchFields") == list_at(next, "matchFields") &&
           std::ranges::equal(list_at(old, "matchExpressions"), list_at(next, "matchExpressions"),
                              same_requirement);
  };
  return std::ranges::equal(list_at_path(before, {"required", "nodeSelectorTerms"}),
                            list_at_path(now, {"required", "nodeSelectorTerms"}), same_term);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  const json::Value before = source_of(old);
  json::Value now = source_of(object);
  // controllerExpandSecretRef may be set once.
  json::Value* csi = now.find("csi");
  const json::Value* old_csi = before.find("csi");
  if (csi != nullptr && old_csi != nullptr && old_csi->find("controllerExpandSecretRef") == nullptr)
    csi->erase("controllerExpandSecretRef");
  if (!(before == now)) {
    errors.forbidden("spec.persistentvolumesource",
                     "spec.persistentvolumesource is immutable after creation");
  }
  const json::Value& old_spec = spec_of(old);
  const json::Value& spec = spec_of(object);
  errors.immutable("volumeMode", old_spec.find("volumeMode"), spec.find("volumeMode"));
  const json::Value* affinity = old_spec.find("nodeAffinity");
  const json::Value* new_affinity = spec.find("nodeAffinity");
  if (affinity != nullptr && (new_affinity == nullptr || !is_same_affinity(*affinity, *new_affinity))) {
    errors.invalid("nodeAffinity", new_affinity == nullptr ? json::Value() : *new_affinity,
                   "field is immutable, except for updating from beta label to GA");
  }
  constexpr const char* kClass = "volumeAttributesClassName";
  if (old_spec.find(kClass) != nullptr && spec.find(kClass) == nullptr)
    errors.forbidden(std::string("spec.") + kClass, "update from non-nil value to nil is forbidden");
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of(object);
  if (column == "Capacity") {
    const auto size = quantity_of(spec.find_path({"capacity", "storage"}));
    return size ? size->to_string() : "0";
  }
  if (column == "Access Modes") return access_modes_cell(spec.find("accessModes"));
  if (column == "Reclaim Policy") return spec.get_string("persistentVolumeReclaimPolicy");
  if (column == "Status") return phase_cell(object);
  if (column == "Claim") {
    const json::Value* claim = object_at(spec, "claimRef");
    return claim == nullptr ? "" : claim->get_string("namespace") + "/" + claim->get_string("name");
  }
  if (column == "StorageClass") return api::storage_class_of(object);
  if (column == "VolumeAttributesClass") return spec.get_string("volumeAttributesClassName", "<unset>");
  if (column == "Reason") return object.get_string_path({"status", "reason"});
  if (column == "VolumeMode") return spec.get_string("volumeMode", "<unset>");
  return nullptr;
}

void warn(const json::Value*, const json::Value& object, Warnings& out) {
  warn_of_annotation(object, "", "volume.beta.kubernetes.io/storage-class",
                     R"(deprecated since v1.8; use "storageClassName" attribute instead)", out);
  warn_of_annotation(object, "", "volume.beta.kubernetes.io/mount-options",
                     R"(deprecated since v1.31; use "mountOptions" attribute instead)", out);
  const json::Value& spec = spec_of(object);
  if (spec.get_string("persistentVolumeReclaimPolicy") == "Recycle")
    out.emplace_back(
        "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the "
        "recommended approach is to use dynamic provisioning.");
  for_items(spec.find_path({"nodeAffinity", "required"}), "spec.nodeAffinity.required", "nodeSelectorTerms",
            out, [&](const json::Value& term, const std::string& at) { warn_of_node_term(&term, at, out); });
  warn_of_volume_source(spec, "spec", out);
}

}  // namespace

Kind core_persistent_volume() {
  return {"",
          "PersistentVolume",
          {.default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .prepare_status_update = prepare_status_update,
           .table_cell = table_cell,
           .warn = warn}};
}

}  // namespace coxswain::registry
