// CSIStorageCapacities.
#include "libs/registry/kinds/kind.h"
#include "libs/registry/validation/quantities.h"

namespace coxswain::registry {
namespace {

void rules(const json::Value& object, FieldErrors& errors) {
  if (const json::Value* nodes = object_at(object, "nodeTopology"))
    validate_label_selector(*nodes, "nodeTopology", errors);
  const std::string name = object.get_string("storageClassName");
  errors.invalid_each("storageClassName", name, api::check_dns1123_subdomain(name));
  if (const auto capacity = quantity_at(object, "capacity"))
    validate_not_negative(*capacity, "capacity", errors);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  for (const char* member : {"nodeTopology", "storageClassName"})
    errors.immutable(member, old.find(member), object.find(member));
}

void warn(const json::Value*, const json::Value& object, Warnings& out) {
  warn_of_node_term(object.find("nodeTopology"), "nodeTopology", out);
  const json::Value* labels = object.find_path({"nodeTopology", "matchLabels"});
  if (labels == nullptr || !labels->is_object()) return;
  for (const json::Member& label : labels->as_object()) {
    if (const std::string why = deprecation_of_label(label.first); !why.empty())
      out.push_back("nodeTopology.matchLabels." + label.first + ": " + why);
  }
}

}  // namespace

Kind storage_csi_storage_capacity() {
  return {"storage.k8s.io",
          "CSIStorageCapacity",
          {.allow_unconditional_update = false,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .warn = warn}};
}

}  // namespace coxswain::registry
