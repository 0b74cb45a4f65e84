#include "libs/registry/kinds/core/pod_app_armor.h"

#include <map>

#include "libs/common/base/strings.h"
#include "libs/registry/kinds/pod_template.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kAnnotationPrefix = "container.apparmor.security.beta.kubernetes.io/";
constexpr std::string_view kLocalPrefix = "localhost/";
constexpr const char* kContainerLists[] = {"initContainers", "containers"};

// Returns the values of the annotations, by the name of their container.
std::map<std::string, std::string> annotated_profiles(const json::Value& pod) {
  std::map<std::string, std::string> out;
  const json::Value* annotations = pod.find_path({"metadata", "annotations"});
  if (annotations == nullptr || !annotations->is_object()) return out;
  for (const auto& [key, value] : annotations->as_object()) {
    if (key.starts_with(kAnnotationPrefix) && value.is_string())
      out.emplace(key.substr(kAnnotationPrefix.size()), value.as_string());
  }
  return out;
}

std::string annotation_path(const std::string& container) {
  return keyed("metadata.annotations", std::string(kAnnotationPrefix) + container);
}

// Returns the field that an annotation stands for, or null.
json::Value as_field(const std::string& annotation) {
  if (annotation == "unconfined") return json::Value::object({{"type", "Unconfined"}});
  if (annotation == "runtime/default") return json::Value::object({{"type", "RuntimeDefault"}});
  if (!annotation.starts_with(kLocalPrefix)) return nullptr;
  const std::string name = annotation.substr(kLocalPrefix.size());
  if (name.empty() || trim(name).size() != name.size()) return nullptr;
  return json::Value::object({{"type", "Localhost"}, {"localhostProfile", name}});
}

const json::Value* own_profile(const json::Value& pod_spec_or_container) {
  const json::Value* profile = pod_spec_or_container.find_path({"securityContext", "appArmorProfile"});
  return profile != nullptr && profile->is_object() ? profile : nullptr;
}

// Copies nothing, because each container may be compared with one huge profile of the pod.
bool have_same(const json::Value& one, const json::Value& other, std::string_view member) {
  const json::Value *a = one.find(member), *b = other.find(member);
  return a == nullptr || b == nullptr ? a == b : *a == *b;
}

bool is_for_windows(const json::Value& pod) {
  return pod.get_string_path({"spec", "os", "name"}) == "windows";
}

}  // namespace

void copy_app_armor_annotations(const Context& context, json::Value& pod) {
  auto annotated = annotated_profiles(pod);
  json::Value* spec = pod.find("spec");
  if (annotated.empty() || spec == nullptr || is_for_windows(pod)) return;
  const json::Value* of_pod = own_profile(*spec);
  for (const char* list : kContainerLists) {
    json::Value* containers = spec->find(list);
    if (containers == nullptr || !containers->is_array()) continue;
    for (json::Value& container : containers->as_array()) {
      // The pod is not validated yet, so thousands of containers may have this name. Only one gets a copy.
      const auto found = annotated.extract(container.get_string("name"));
      if (found.empty() || !container.is_object() || own_profile(container) != nullptr) continue;
      json::Value field = as_field(found.mapped());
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

void validate_new_app_armor_annotations(const json::Value& pod, FieldErrors& errors) {
  auto annotated = annotated_profiles(pod);
  const json::Value* spec = pod.find("spec");
  if (annotated.empty() || spec == nullptr) return;
  const bool is_windows = is_for_windows(pod);
  for (const auto& [name, value] : annotated) {
    if (!value.empty() && !value.starts_with(kLocalPrefix) && as_field(value).is_null())
      errors.invalid(annotation_path(name), value, "invalid AppArmor profile name: \"" + value + "\"");
  }
  for (const char* list : kContainerLists) {
    std::size_t index = 0;
    for (const json::Value& container : list_at(*spec, list)) {
      const std::size_t at = index++;
      const auto annotation = annotated.extract(container.get_string("name"));
      const json::Value* field = own_profile(own_profile(container) != nullptr ? container : *spec);
      if (annotation.empty() || field == nullptr || is_windows) continue;
      const json::Value wanted = as_field(annotation.mapped());
      const std::string path = indexed(std::string("spec.") + list, at) + ".securityContext.appArmorProfile";
      if (!have_same(wanted, *field, "type"))
        errors.forbidden(path + ".type", "apparmor type in annotation and field must match");
      else if (!have_same(wanted, *field, "localhostProfile"))
        errors.forbidden(path + ".localhostProfile", "apparmor profile in annotation and field must match");
    }
  }
  for (const auto& [name, value] : annotated)
    errors.invalid(annotation_path(name), name, "container not found");
}

void validate_app_armor_annotation_update(const json::Value& old, const json::Value& pod,
                                          FieldErrors& errors) {
  auto now = annotated_profiles(pod);
  for (const auto& [name, value] : annotated_profiles(old)) {
    const auto kept = now.extract(name);
    if (kept.empty() || kept.mapped() != value)
      errors.forbidden(annotation_path(name), "may not remove or update AppArmor annotations");
  }
  for (const auto& [name, value] : now)
    errors.forbidden(annotation_path(name), "may not add AppArmor annotations");
}

}  // namespace coxswain::registry
