#include "libs/registry/validation/pod_annotations.h"

#include "libs/common/base/strings.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kLocalPrefix = "localhost/";

// Copies nothing, because each container may be compared with one huge profile of the pod.
bool have_same(const json::Value& one, const json::Value& other, std::string_view member) {
  const json::Value *a = one.find(member), *b = other.find(member);
  return a == nullptr || b == nullptr ? a == b : *a == *b;
}

void validate_match(const json::Value& wanted, const json::Value& field, const std::string& path,
                    const std::string& system, FieldErrors& errors) {
  if (!have_same(wanted, field, "type"))
    errors.forbidden(path + ".type", system + " type in annotation and field must match");
  else if (!have_same(wanted, field, "localhostProfile"))
    errors.forbidden(path + ".localhostProfile", system + " profile in annotation and field must match");
}

// Takes the annotation of each container out of `annotated`. A pod that is not valid may have thousands of
// containers with one name, and only the first is visited.
template <typename Visit>
void take_annotated(const json::Value& spec, const std::string& path,
                    std::map<std::string, std::string>& annotated, Visit visit) {
  for (const char* list : {"initContainers", "containers"}) {
    const json::Array& containers = list_at(spec, list);
    for (std::size_t i = 0; i < containers.size() && !annotated.empty(); ++i) {
      if (const auto found = annotated.extract(containers[i].get_string("name")))
        visit(containers[i], indexed(path + "." + list, i), found.mapped());
    }
  }
}

void validate_app_armor(const json::Value& pod, const json::Value& spec, const std::string& spec_path,
                        const std::string& path, FieldErrors& errors) {
  auto annotated = annotations_by_container(pod, kAppArmorAnnotation);
  const auto path_of = [&](const std::string& name) {
    return keyed(path, std::string(kAppArmorAnnotation) + name);
  };
  for (const auto& [name, value] : annotated) {
    if (!value.empty() && !value.starts_with(kLocalPrefix) && app_armor_field_of(value).is_null())
      errors.invalid(path_of(name), value, "invalid AppArmor profile name: \"" + value + "\"");
  }
  const bool is_windows = spec.get_string_path({"os", "name"}) == "windows";
  take_annotated(spec, spec_path, annotated,
                 [&](const json::Value& container, const std::string& at, const std::string& value) {
                   const json::Value* field = own_profile(container, "appArmorProfile");
                   if (field == nullptr) field = own_profile(spec, "appArmorProfile");
                   if (field != nullptr && !is_windows)
                     validate_match(app_armor_field_of(value), *field,
                                    at + ".securityContext.appArmorProfile", "apparmor", errors);
                 });
  for (const auto& [name, value] : annotated) errors.invalid(path_of(name), name, "container not found");
}

void validate_seccomp_name(const std::string& value, const std::string& path, FieldErrors& errors) {
  if (value.starts_with(kLocalPrefix))
    validate_descending_path(value.substr(kLocalPrefix.size()), path, errors);
  else if (value != "runtime/default" && value != "docker/default" && value != "unconfined")
    errors.invalid(path, value, "must be a valid seccomp profile");
}

void validate_seccomp(const json::Value& pod, const json::Value& spec, const std::string& spec_path,
                      const std::string& path, FieldErrors& errors) {
  const auto compare = [&](const json::Value& holder, const std::string& at, const std::string& value) {
    // The two kinds of profiles have the same form.
    if (const json::Value* field = own_profile(holder, "seccompProfile"))
      validate_match(app_armor_field_of(value == "docker/default" ? "runtime/default" : value), *field,
                     at + ".securityContext.seccompProfile", "seccomp", errors);
  };
  if (const json::Value* value = pod.find_path({"metadata", "annotations", kPodSeccompAnnotation});
      value != nullptr && value->is_string()) {
    validate_seccomp_name(value->as_string(), path + "." + kPodSeccompAnnotation, errors);
    compare(spec, spec_path, value->as_string());
  }
  auto annotated = annotations_by_container(pod, kSeccompAnnotation);
  for (const auto& [name, value] : annotated)
    validate_seccomp_name(value, path + "." + std::string(kSeccompAnnotation) + name, errors);
  take_annotated(spec, spec_path, annotated, compare);
}

void validate_deletion_cost(const json::Value& annotations, const std::string& path, FieldErrors& errors) {
  constexpr const char* kKey = "controller.kubernetes.io/pod-deletion-cost";
  if (annotations.find(kKey) == nullptr) return;
  const std::string text = annotations.get_string(kKey);
  const std::int64_t cost = parse_int64(text).value_or(INT64_MAX);
  if (cost < INT32_MIN || cost > INT32_MAX || text.starts_with('+') || (text.starts_with('0') && text != "0"))
    errors.invalid(keyed(path, kKey), text, "must be a 32bit integer");
}

}  // namespace

std::map<std::string, std::string> annotations_by_container(const json::Value& pod, std::string_view start) {
  std::map<std::string, std::string> out;
  const json::Value* annotations = pod.find_path({"metadata", "annotations"});
  if (annotations == nullptr || !annotations->is_object()) return out;
  for (const auto& [key, value] : annotations->as_object()) {
    if (key.starts_with(start) && value.is_string()) out.emplace(key.substr(start.size()), value.as_string());
  }
  return out;
}

json::Value app_armor_field_of(const std::string& annotation) {
  if (annotation == "unconfined") return json::Value::object({{"type", "Unconfined"}});
  if (annotation == "runtime/default") return json::Value::object({{"type", "RuntimeDefault"}});
  if (!annotation.starts_with(kLocalPrefix)) return nullptr;
  const std::string name = annotation.substr(kLocalPrefix.size());
  if (name.empty() || trim(name).size() != name.size()) return nullptr;
  return json::Value::object({{"type", "Localhost"}, {"localhostProfile", name}});
}

const json::Value* own_profile(const json::Value& holder, std::string_view member) {
  const json::Value* profile = holder.find_path({"securityContext", member});
  return profile != nullptr && profile->is_object() ? profile : nullptr;
}

void validate_pod_annotations(const json::Value& pod, const std::string& prefix, FieldErrors& errors) {
  const json::Value *annotations = pod.find_path({"metadata", "annotations"}), *spec = pod.find("spec");
  if (annotations == nullptr || spec == nullptr) return;
  // Kubernetes leaves `metadata` out of the paths in a template.
  const std::string path = prefix.empty() ? "metadata.annotations" : prefix + "annotations";
  validate_deletion_cost(*annotations, path, errors);
  validate_seccomp(pod, *spec, prefix + "spec", path, errors);
  validate_app_armor(pod, *spec, prefix + "spec", path, errors);
}

}  // namespace coxswain::registry
