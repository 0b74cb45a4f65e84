// Kubernetes reserves some names of webhook configurations, policies and bindings for those that an
// api-server reads from files. A later release will refuse them.
#pragma once

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

inline void warn_of_reserved_name(const json::Value*, const json::Value& object, Warnings& out) {
  if (!object.get_string_path({"metadata", "name"}).ends_with(".static.k8s.io")) return;
  out.emplace_back(
      "metadata.name: names ending with \".static.k8s.io\" are reserved for static manifest-based "
      "configurations and cannot be managed via the API");
}

}  // namespace coxswain::registry
