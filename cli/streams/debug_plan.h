// The containers and pods that `coxctl debug` creates. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli::streams {

// The flags of the command.
struct DebugWishes {
  std::string container, image, pull_policy, target, profile = "general";
  std::vector<std::string> command;
  std::vector<std::string> env, set_images;  // NAME=VALUE
  bool arguments_only = false, input = false, terminal = false;
  json::Value custom;  // a part of a container's spec, or null
  // For a copy of a pod.
  std::string copy_to;
  bool replace = false, same_node = false;
  bool keep_labels = false, keep_annotations = false, keep_init_containers = true;
  bool keep_liveness = false, keep_readiness = false, keep_startup = false;
  std::optional<bool> share_processes;
};

std::vector<std::string> debug_profiles();
Result<void> check_debug_wishes(const DebugWishes& wishes);

// `container` is the name of the container for debugging, and is never empty.
Result<json::Value> ephemeral_container(const DebugWishes& wishes, const std::string& container);
Result<json::Value> pod_on_node(const DebugWishes& wishes, const std::string& container,
                                const std::string& node, const std::string& pod);
// Changes `container` in the copy, or adds it. If it is empty, only the images of --set-image change.
Result<json::Value> copy_of_pod(const DebugWishes& wishes, const std::string& container,
                                const json::Value& pod);

// Whether the container asks for powers that it cannot use, because the pod runs as another user than root.
bool powers_have_no_effect(const json::Value& container, const json::Value& pod);

}  // namespace coxswain::cli::streams
