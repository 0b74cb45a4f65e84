// A mirror pod shows in the API a pod that a kubelet runs from a file of its own (a static pod).
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::api {

inline constexpr const char* kMirrorAnnotation = "kubernetes.io/config.mirror";
inline constexpr const char* kMirrorAnnotationField = "metadata.annotations[kubernetes.io/config.mirror]";

// Null: the object does not have it.
inline const json::Value* mirror_annotation(const json::Value& object) {
  return object.find_path({"metadata", "annotations", kMirrorAnnotation});
}

inline bool is_mirror_pod(const json::Value& pod) { return mirror_annotation(pod) != nullptr; }

}  // namespace coxswain::api
