// The annotations of pods and templates that Kubernetes reads. Most of them are older forms of fields. Pure.
#pragma once

#include <map>

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

inline constexpr std::string_view kAppArmorAnnotation = "container.apparmor.security.beta.kubernetes.io/";
inline constexpr std::string_view kSeccompAnnotation = "container.seccomp.security.alpha.kubernetes.io/";
inline constexpr const char* kPodSeccompAnnotation = "seccomp.security.alpha.kubernetes.io/pod";

// Returns the values of the annotations that begin with `start`, by the rest: the name of a container.
std::map<std::string, std::string> annotations_by_container(const json::Value& pod, std::string_view start);
// Returns the `appArmorProfile` that an annotation stands for, or null.
json::Value app_armor_field_of(const std::string& annotation);
// Returns `securityContext.MEMBER` of a pod's spec or of a container, or null.
const json::Value* own_profile(const json::Value& holder, std::string_view member);

// `prefix` is "" for a pod, and the path of a template with a dot, such as "spec.template.".
void validate_pod_annotations(const json::Value& pod, const std::string& prefix, FieldErrors& errors);

}  // namespace coxswain::registry
