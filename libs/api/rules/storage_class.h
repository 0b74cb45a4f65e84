// The StorageClass of a PersistentVolume or PersistentVolumeClaim.
#pragma once

#include <string>

#include "libs/common/json/json.h"

namespace coxswain::api {

// Returns the class name, or "" if the object has none. An old annotation takes precedence over the field, as
// in Kubernetes.
std::string storage_class_of(const json::Value& object);

}  // namespace coxswain::api
