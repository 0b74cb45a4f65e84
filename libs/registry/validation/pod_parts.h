// The parts of pod spec validation, internal to this folder. The public interface is validation.h.
//
// Field paths, error types and messages match Kubernetes' pkg/apis/core/validation, because clients depend on
// them. This includes odd paths (the list instead of the element). Documents are already defaulted and
// schema-checked.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libs/registry/validation/validation.h"

namespace coxswain::registry {

// Volumes without errors, by name; the values live in the pod's spec.
using Volumes = std::map<std::string, const json::Value*>;

// The pod-level facts that the checks of one container need.
struct PodScope {
  Volumes volumes;
  std::set<std::string> claims;  // names of spec.resourceClaims
  std::optional<std::int64_t> grace_period_seconds;
  std::string restart_policy;
  bool host_users = true;
  bool is_pod = false;  // false for a pod template
};

// --- volumes.cc, volume_sources.cc ---------------------------------------------------------------
using VolumeList = std::vector<const json::Value*>;
VolumeList volumes_of(const json::Value& spec, const ControllerFields& added = {});
// `pod_name` is empty for a pod template.
Volumes validate_volumes(const VolumeList& volumes, const std::string& path, const std::string& pod_name,
                         FieldErrors& errors);
void validate_volume_source(std::string_view kind, const json::Value& source, const std::string& path,
                            FieldErrors& errors);
void validate_projected(const json::Value& source, const std::string& path, FieldErrors& errors);

// Accepts more than valid names, because charts use placeholders such as `regCred` for optional objects. The
// kubelet treats such objects as missing. The name is still safe in a URL.
void validate_name_or_placeholder(const json::Value& holder, const char* member, const std::string& path,
                                  FieldErrors& errors);

// --- references.cc -------------------------------------------------------------------------------
enum class FieldRefUse : std::uint8_t { kEnvironment, kVolume };
void validate_field_ref(const json::Value& reference, FieldRefUse use, const std::string& path,
                        FieldErrors& errors);
void validate_resource_field_ref(const json::Value& reference, FieldRefUse use, const std::string& path,
                                 FieldErrors& errors);
// Rejects NUL, which would end the name for the kernel, and line breaks, which would end an entry of a table.
void validate_file_name(const std::string& target, const std::string& path, FieldErrors& errors);
void validate_no_backsteps(const std::string& target, const std::string& path, FieldErrors& errors);
void validate_descending_path(const std::string& target, const std::string& path, FieldErrors& errors);
void validate_non_reserved_path(const std::string& target, const std::string& path, FieldErrors& errors);

// --- container.cc, mounts.cc, handlers.cc ------------------------------------------------------------
void validate_container(const json::Value& container, const std::string& path, const PodScope& scope,
                        FieldErrors& errors);
void validate_mounts(const json::Value& container, const std::string& path, const PodScope& scope,
                     FieldErrors& errors);
// lifecycle and the three probes.
void validate_handlers(const json::Value& container, const std::string& path, const PodScope& scope,
                       FieldErrors& errors);

// --- ephemeral_containers.cc -----------------------------------------------------------------------
void validate_ephemeral_containers(const json::Value& spec, const std::string& path, const PodScope& scope,
                                   FieldErrors& errors);

// --- security_context.cc ---------------------------------------------------------------------------
void validate_container_security(const json::Value& container, const std::string& path, bool host_users,
                                 FieldErrors& errors);
void validate_pod_security(const json::Value& spec, const std::string& path, FieldErrors& errors);

// --- affinity.cc -----------------------------------------------------------------------------------
void validate_affinity(const json::Value& spec, const std::string& path, FieldErrors& errors);
void validate_topology_spread(const json::Value& spec, const std::string& path, FieldErrors& errors);

// --- pod_os.cc ---------------------------------------------------------------------------------------
// Validates `windowsOptions`, and the fields that `os` forbids.
void validate_pod_os(const json::Value& spec, const std::string& path, FieldErrors& errors);

// --- dns.cc ------------------------------------------------------------------------------------------
void validate_pod_dns(const json::Value& spec, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
