// Translates sandboxes and containers into the messages of the Container Runtime Interface. Pure. A setting
// that cannot be expressed is an error.
// Source of all field numbers: k8s.io/cri-api, pkg/apis/runtime/v1/api.proto.
#pragma once

#include <optional>
#include <string>

#include "libs/common/base/result.h"
#include "services/kubelet/runtime/containers.h"
#include "services/kubelet/runtime/cri/message.h"

namespace coxswain::kubelet::cri {

inline constexpr const char* kOwnerLabel = "io.coxswain.owner";
inline constexpr const char* kPodUidLabel = "io.kubernetes.pod.uid";
inline constexpr std::int64_t kSandboxUser = 65535;
// The prefix of the annotations in which the runtime keeps a ContainerRecord and similar data.
inline constexpr const char* kNotePrefix = "io.coxswain.";

// The values that the messages need in addition to the spec.
struct Placement {
  std::string owner;
  std::string log_folder;       // the folder with the logs of all containers
  bool systemd = false;         // whether systemd manages the cgroups
  bool unified_groups = false;  // the node uses cgroup v2
  int sandbox_number = 0;       // the runtime refuses two sandboxes of a pod with the same number
  std::string hostname;         // containers: the host name of their sandbox
  std::string image_user;       // containers: the USER of their image
  std::string seccomp_file;     // containers: the file with ContainerSpec::seccomp, if that is a profile
};

Result<Writer> run_sandbox_request(const SandboxSpec& spec, const Placement& placement);
Result<Writer> create_container_request(const ContainerSpec& spec, const Placement& placement);
Writer resources_message(const ContainerSize& size);

bool has_seccomp_profile(const ContainerSpec& spec);
// The name of the folder with the logs of a container, in Placement::log_folder.
std::string log_folder_name(const ContainerRecord& container);

}  // namespace coxswain::kubelet::cri
