#include "libs/registry/kinds/core/pod_app_armor.h"

#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/validation/pod_annotations.h"

namespace coxswain::registry {
namespace {

std::string annotation_path(const std::string& container) {
  return keyed("metadata.annotations", std::string(kAppArmorAnnotation) + container);
}

}  // namespace

void copy_app_armor_annotations(const Context& context, json::Value& pod) {
  auto annotated = annotations_by_container(pod, kAppArmorAnnotation);
  json::Value* spec = pod.find("spec");
  if (annotated.empty() || spec == nullptr || spec->get_string_path({"os", "name"}) == "windows") return;
  const json::Value* of_pod = own_profile(*spec, "appArmorProfile");
  for (const char* list : {"initContainers", "containers"}) {
    json::Value* containers = spec->find(list);
    if (containers == nullptr || !containers->is_array()) continue;
    for (json::Value& container : containers->as_array()) {
      // The pod is not validated yet, so thousands of containers may have this name. Only one gets a copy.
      const auto found = annotated.extract(container.get_string("name"));
      if (found.empty() || !container.is_object() || own_profile(container, "appArmorProfile") != nullptr)
        continue;
      json::Value field = app_armor_field_of(found.mapped());
      if (of_pod != nullptr && *of_pod == field) continue;
      add_warning(context, annotation_path(found.key()) +
                               ": deprecated since v1.30; use the \"appArmorProfile\" field instead");
      if (field.is_null()) continue;
      if (const json::Value* own = container.find("securityContext"); own == nullptr || !own->is_object())
        container.set("securityContext", json::Value::object());
      container["securityContext"].set("appArmorProfile", std::move(field));
    }
  }
}

void validate_app_armor_annotation_update(const json::Value& old, const json::Value& pod,
                                          FieldErrors& errors) {
  auto now = annotations_by_container(pod, kAppArmorAnnotation);
  for (const auto& [name, value] : annotations_by_container(old, kAppArmorAnnotation)) {
    const auto kept = now.extract(name);
    if (kept.empty() || kept.mapped() != value)
      errors.forbidden(annotation_path(name), "may not remove or update AppArmor annotations");
  }
  for (const auto& [name, value] : now)
    errors.forbidden(annotation_path(name), "may not add AppArmor annotations");
}

}  // namespace coxswain::registry
