// PodTemplates. No controller creates pods from them.
#include "libs/registry/kinds/pod_template.h"

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  if (json::Value& pod = object_in(object, "template"); pod.is_object())
    default_pod_spec(object_in(pod, "spec"));
}

void rules(const json::Value& object, FieldErrors& errors) {
  validate_pod_template(part_of(object, "template"), "template", errors);
}

void warn(const Context& context, const json::Value& object) {
  warn_of_pod(context, object.find("template"), "template.");
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  warn(context, object);
  validate<rules>(context, object, out);
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  const json::Value* before = old.find("template");
  const json::Value* now = object.find("template");
  if (before == nullptr || now == nullptr || !(*before == *now)) warn(context, object);
  validate<rules>(context, object, out);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Containers") return container_list(object.find_path({"template", "spec"}), "name");
  if (column == "Images") return container_list(object.find_path({"template", "spec"}), "image");
  if (column == "Pod Labels") return map_cell(object.find_path({"template", "metadata", "labels"}));
  return nullptr;
}

}  // namespace

Kind core_pod_template() {
  return {"",
          "PodTemplate",
          {.has_generation = true,
           .default_object = default_object,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
