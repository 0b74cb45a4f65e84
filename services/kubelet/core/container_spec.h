// Translates a container of a pod into the specification for the container runtime. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "services/kubelet/core/env.h"
#include "services/kubelet/core/model.h"
#include "services/kubelet/runtime/containers.h"

namespace coxswain::kubelet {

// The size of the data that the runtime stores for a container: command, arguments, environment and all other
// settings.
struct ProgramSize {
  std::size_t bytes = 0;   // the size of all settings
  std::size_t listed = 0;  // the size of the command and arguments in the runtime's container list
  void add(const ProgramSize& other) {
    bytes += other.bytes;
    listed += other.listed;
  }
};

inline constexpr const char* kNoAppArmor = "Cannot enforce AppArmor: AppArmor is not enabled on the host";

struct ContainerRequest {
  const v1::Pod& pod;
  const v1::Container& container;
  int attempt = 0;
  std::int64_t backoff_ms = 0;
  int round = 0;
  std::string sandbox_id;
  std::string runtime_handler;  // ObservedContainer::runtime_handler of the sandbox
  std::string target_id;        // the container whose PID namespace it joins; "": the pod's spec decides
  Environment environment;
  std::vector<Mount> mounts;
  std::string termination_message_path;  // a path on the host
  std::string image_user;                // the image's USER
  std::string image_digest;              // StartNote::image_digest
  std::string seccomp_profile;           // the contents of seccomp_file()
  NodeCapacity node;
  ProgramSize other_programs;  // the size of the pod's other containers, and of this one's image
};

bool may_have_packet_rules(const v1::Pod& pod);  // e.g. the iptables rules of a service mesh
// Returns an unimplemented feature that keeps the pod from starting, or null.
const char* missing_feature(const v1::Pod& pod);
SandboxSpec sandbox_spec(const v1::Pod& pod, int attempt, const NodeCapacity& node);
// The error is a CreateContainerConfigError message.
Result<ContainerSpec> container_spec(const ContainerRequest& request);
// Returns the file of the container's Localhost seccomp profile, which the node's owner provides, or nullopt
// if the container needs none.
std::optional<std::string> seccomp_file(const v1::Pod& pod, const v1::Container& container);
ProgramSize program_size(const std::vector<std::string>& env, const std::vector<std::string>& command);
ProgramSize program_size(const ContainerSpec& spec);
ProgramSize program_size(const SandboxSpec& spec);
Result<void> check_size(const ProgramSize& size);  // `size` is the total of a pod

std::string pod_hostname(const v1::Pod& pod);
bool privileged(const v1::Container& container);

}  // namespace coxswain::kubelet
