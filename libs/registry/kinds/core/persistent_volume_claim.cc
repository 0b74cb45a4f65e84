// PersistentVolumeClaims.
#include "libs/api/rules/storage_class.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/kinds/volume_cells.h"
#include "libs/registry/validation/quantities.h"

namespace coxswain::registry {
namespace {

constexpr const char* kClass = "volumeAttributesClassName";

void default_object(json::Value& object) {
  object_in(object, "spec");
  default_claim_spec(&object);
  json::Value& status = object_in(object, "status");
  if (status.is_object() && status.get_string("phase").empty()) status.set("phase", "Pending");
}

// dataSource and its newer form dataSourceRef are kept in sync. Older clients know only dataSource, which can
// name claims and snapshots. Any other value of dataSource is dropped.
void unite_sources(json::Value& object, const json::Value* old) {
  json::Value* spec = object.find("spec");
  if (spec == nullptr || !spec->is_object()) return;
  const json::Value* source = object_at(*spec, "dataSource");
  const json::Value* reference = object_at(*spec, "dataSourceRef");
  if (source != nullptr && reference == nullptr) {
    const std::string kind = source->get_string("kind");
    const std::string group = source->get_string("apiGroup");
    const bool known = (kind == "PersistentVolumeClaim" && group.empty()) ||
                       (kind == "VolumeSnapshot" && group == "snapshot.storage.k8s.io");
    if (!known && (old == nullptr || old->find_path({"spec", "dataSource"}) == nullptr)) {
      spec->erase("dataSource");
      return;
    }
    const json::Value copy = *source;
    spec->set("dataSourceRef", copy);
  } else if (source == nullptr && reference != nullptr && reference->get_string("namespace").empty()) {
    json::Value copy = *reference;
    copy.erase("namespace");
    spec->set("dataSource", std::move(copy));
  }
}

void prepare_create(const Context&, json::Value& object) {
  object.set("status", json::Value::object({{"phase", "Pending"}}));
  unite_sources(object, nullptr);
}

void prepare_update(const Context&, const json::Value& old, json::Value& object) {
  unite_sources(object, &old);
}

void rules(const json::Value& object, FieldErrors& errors) {
  validate_claim_spec(spec_of(object), "spec", errors);
}

// --- updates ---------------------------------------------------------------------------------------

// Compares the specs without the fields that may change in the claim's current state.
bool has_same_fixed_part(const json::Value& old, const json::Value& object) {
  const json::Value &before = spec_of(old), &now = spec_of(object);
  std::vector<std::string_view> may_change;
  if (before.get_string("volumeName").empty()) may_change.push_back("volumeName");  // it may be set once
  const std::string old_class = api::storage_class_of(old);
  if (before.find("storageClassName") == nullptr &&
      (old_class.empty() || now.get_string("storageClassName") == old_class)) {
    may_change.push_back("storageClassName");
  }
  if (old.get_string_path({"status", "phase"}) != "Bound") return same_but_for(before, now, may_change);
  may_change.insert(may_change.end(), {kClass, "resources"});
  const json::Value &old_resources = part_of(before, "resources"), &resources = part_of(now, "resources");
  return same_but_for(before, now, may_change) && same_but_for(old_resources, resources, {"requests"}) &&
         same_but_for(part_of(old_resources, "requests"), part_of(resources, "requests"), {"storage"});
}

void validate_size(const json::Value& old, const json::Value& object, FieldErrors& errors) {
  const auto size_in = [](const json::Value& claim) {
    return quantity_of(claim.find_path({"spec", "resources", "requests", "storage"}))
        .value_or(api::Quantity());
  };
  if (size_in(object) >= size_in(old)) return;
  const auto capacity = quantity_of(old.find_path({"status", "capacity", "storage"}));
  if (size_in(object) <= capacity.value_or(api::Quantity())) {
    errors.forbidden("spec.resources.requests.storage", "field can not be less than status.capacity");
  }
}

// Returns null if the claim has no storage class, which differs from the class "".
json::Value class_of(const json::Value& claim) {
  const json::Value* name = spec_of(claim).find(kClass);
  return name == nullptr ? json::Value() : *name;
}

// The annotation overrides spec.storageClassName, so a change would move the claim out of its quota. It may
// only be replaced by that field.
void validate_class_annotation(const json::Value& old, const json::Value& object, FieldErrors& errors) {
  constexpr const char* kKey = "volume.beta.kubernetes.io/storage-class";
  const json::Value* before = old.find_path({"metadata", "annotations", kKey});
  const json::Value* now = object.find_path({"metadata", "annotations", kKey});
  if (before != nullptr && now == nullptr && api::storage_class_of(old) == api::storage_class_of(object))
    return;
  errors.immutable(std::string("metadata.annotations.") + kKey, before, now);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  if (!has_same_fixed_part(old, object)) {
    errors.forbidden("spec",
                     "spec is immutable after creation except resources.requests and "
                     "volumeAttributesClassName for bound claims");
  }
  validate_size(old, object, errors);
  validate_class_annotation(old, object, errors);
  errors.immutable("volumeMode", spec_of(old).find("volumeMode"), spec_of(object).find("volumeMode"));
  const json::Value name = class_of(object);
  if (name == class_of(old) || old.find_path({"status", "currentVolumeAttributesClassName"}) == nullptr)
    return;
  const std::string path = std::string("spec.") + kClass;
  if (name.is_null()) {
    errors.forbidden(path,
                     "update to nil is forbidden when status.currentVolumeAttributesClassName is not nil");
  } else if (name == json::Value("")) {
    errors.forbidden(
        path, "update to empty string is forbidden when status.currentVolumeAttributesClassName is not nil");
  }
}

// --- status ----------------------------------------------------------------------------------------

// Validates a resource name of a claim, which may count storage or other resources.
bool validate_resource(const std::string& name, const std::string& path, FieldErrors& errors) {
  const api::NameErrors wrong = api::check_qualified_name(name);
  errors.invalid_each(path, name, wrong);
  if (!wrong.empty()) return false;
  const bool native = !name.contains('/') || name.contains("kubernetes.io/");
  if (!native || name == "storage") return true;
  errors.not_supported(path, name, {"storage"});
  return false;
}

void validate_resizing(const json::Value& status, FieldErrors& errors) {
  const std::string path = "status.allocatedResourceStatuses";
  const json::Value* states = object_at(status, "allocatedResourceStatuses");
  if (states == nullptr) return;
  for (const json::Member& state : states->as_object()) {
    validate_resource(state.first, path, errors);
    const std::string text = state.second.is_string() ? state.second.as_string() : std::string();
    if (text != "ControllerResizeInProgress" && text != "ControllerResizeInfeasible" &&
        text != "NodeResizePending" && text != "NodeResizeInProgress" && text != "NodeResizeInfeasible") {
      errors.not_supported(path, state.first,
                           {"ControllerResizeInProgress", "ControllerResizeInfeasible",
                            "NodeResizeInProgress", "NodeResizeInfeasible", "NodeResizePending"});
    }
  }
}

void validate_amounts(const json::Value& status, const char* member, bool checks_names, FieldErrors& errors) {
  const json::Value* amounts = object_at(status, member);
  if (amounts == nullptr) return;
  const std::string path = std::string("status.") + member;
  for (const json::Member& amount : amounts->as_object()) {
    if (checks_names && !validate_resource(amount.first, path, errors)) continue;
    const auto quantity = quantity_of(&amount.second);
    if (quantity && quantity->sign() < 0)
      errors.invalid(keyed(path, amount.first), quantity->value(), "must be a valid resource quantity");
  }
}

void validate_status(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Value* status = object_at(object, "status");
  if (status == nullptr) return;
  validate_amounts(*status, "capacity", false, errors);
  validate_resizing(*status, errors);
  validate_amounts(*status, "allocatedResources", true, errors);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of(object);
  const bool bound = !spec.get_string("volumeName").empty();
  if (column == "Status") return phase_cell(object);
  if (column == "Volume") return spec.get_string("volumeName");
  if (column == "Capacity") {
    if (!bound) return "";
    const auto size = quantity_of(object.find_path({"status", "capacity", "storage"}));
    return size ? size->to_string() : "0";
  }
  if (column == "Access Modes")
    return bound ? access_modes_cell(object.find_path({"status", "accessModes"})) : std::string();
  if (column == "StorageClass") return api::storage_class_of(object);
  if (column == "VolumeAttributesClass") return spec.get_string(kClass, "<unset>");
  if (column == "VolumeMode") return spec.get_string("volumeMode", "<unset>");
  return nullptr;
}

void warn(const json::Value*, const json::Value& object, Warnings& out) {
  warn_of_annotation(object, "", "volume.beta.kubernetes.io/storage-class",
                     R"(deprecated since v1.8; use "storageClassName" attribute instead)", out);
  warn_of_claim_spec(object.find("spec"), "spec", out);
}

}  // namespace

Kind core_persistent_volume_claim() {
  return {"",
          "PersistentVolumeClaim",
          {.default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate<rules>,
           .prepare_update = prepare_update,
           .validate_update = validate_update,
           .validate_status_update = validate_status,
           .table_cell = table_cell,
           .warn = warn}};
}

}  // namespace coxswain::registry
