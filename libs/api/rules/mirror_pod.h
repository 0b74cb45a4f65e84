// A mirror pod represents a static pod in the API. A kubelet runs a static pod from a local file.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::api {

inline constexpr const char* kMirrorAnnotation = "kubernetes.io/config.mirror";
inline constexpr const char* kMirrorAnnotationField = "metadata.annotations[kubernetes.io/config.mirror]";

// Returns null if the object does not have the annotation.
inline const json::Value* mirror_annotation(const json::Value& object) {
  return object.find_path({"metadata", "annotations", kMirrorAnnotation});
}

inline bool is_mirror_pod(const json::Value& pod) { return mirror_annotation(pod) != nullptr; }

}  // namespace coxswain::api
