// Validates ephemeral containers, which are added to a running pod.
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

constexpr const char* kNotForEphemeral = "cannot be set for an Ephemeral Container";

bool is_set(const json::Value* value) {
  if (value == nullptr || value->is_null()) return false;
  if (value->is_array()) return !value->as_array().empty();
  return !value->is_object() || !value->as_object().empty();
}

// No service may depend on an ephemeral container: it is never restarted, and has no resources of its own.
void forbid_duties(const json::Value& container, const std::string& path, FieldErrors& errors) {
  for (const char* member : {"ports", "resources", "resizePolicy", "restartPolicy", "restartPolicyRules"}) {
    if (is_set(container.find(member))) errors.forbidden(path + "." + member, kNotForEphemeral);
  }
  for (const char* member : {"livenessProbe", "readinessProbe", "startupProbe", "lifecycle"}) {
    if (object_at(container, member) != nullptr) errors.forbidden(path + "." + member, kNotForEphemeral);
  }
  std::size_t index = 0;
  for (const json::Value& mount : list_at(container, "volumeMounts")) {
    const std::string at = indexed(path + ".volumeMounts", index++);
    for (const char* member : {"subPath", "subPathExpr"}) {
      if (!mount.get_string(member).empty()) errors.forbidden(at + "." + member, kNotForEphemeral);
    }
  }
}

}  // namespace

void validate_ephemeral_containers(const json::Value& spec, const std::string& path, const PodScope& scope,
                                   FieldErrors& errors) {
  const json::Array& containers = list_at(spec, "ephemeralContainers");
  if (containers.empty()) return;
  TextSet names;
  for (const char* list : {"containers", "initContainers"}) {
    for (const json::Value& container : list_at(spec, list)) names.insert(container.get_string("name"));
  }
  const TextSet targets = names;
  std::size_t index = 0;
  for (const json::Value& container : containers) {
    const std::string at = indexed(path + ".ephemeralContainers", index++);
    validate_container(container, at, scope, errors);
    if (const std::string image = container.get_string("image"); trim(image).size() != image.size())
      errors.invalid(at + ".image", image, "must not have leading or trailing whitespace");
    const std::string name = container.get_string("name");
    if (!names.insert(name).second) errors.duplicate(at + ".name", name);
    const std::string target = container.get_string("targetContainerName");
    if (!target.empty() && targets.count(target) == 0) errors.not_found(at + ".targetContainerName", target);
    forbid_duties(container, at, errors);
  }
}

}  // namespace coxswain::registry
