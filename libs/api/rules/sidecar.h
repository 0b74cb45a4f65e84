// A sidecar is an init container that keeps running beside the containers of its pod.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::api {

inline constexpr std::string_view kSidecarRestartPolicy = "Always";

// resources.h has the same function for typed containers.
inline bool is_sidecar(const json::Value& init_container) {
  return init_container.get_string("restartPolicy") == kSidecarRestartPolicy;
}

}  // namespace coxswain::api
