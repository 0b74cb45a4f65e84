#include "services/kubelet/core/container_spec.h"

#include <algorithm>
#include <cctype>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "services/kubelet/core/devices.h"
#include "services/kubelet/core/memory_limits.h"
#include "services/kubelet/core/pod_state.h"

namespace coxswain::kubelet {
namespace {

constexpr int kSandboxOomScore = -998;

void set_identity(const v1::Pod& pod, int attempt, ContainerRecord& out) {
  out.pod_uid = pod.metadata.uid;
  out.pod_name = pod.metadata.name;
  out.pod_namespace = pod.metadata.namespace_;
  out.attempt = attempt;
}

Namespaces namespaces_of(const v1::Pod& pod) {
  using Processes = Namespaces::Processes;
  Namespaces out{pod.spec.hostNetwork, pod.spec.hostIPC, Processes::kContainer};
  if (pod.spec.hostPID) {
    out.processes = Processes::kNode;
  } else if (pod.spec.shareProcessNamespace.value_or(false)) {
    out.processes = Processes::kPod;
  }
  return out;
}

std::vector<PortBinding> host_ports(const v1::Pod& pod) {
  std::vector<PortBinding> out;
  if (pod.spec.hostNetwork) return out;
  for (const auto& c : pod.spec.containers) {
    for (const auto& p : c.ports) {
      if (p.hostPort == 0) continue;
      out.push_back(
          {p.containerPort, p.hostPort, to_lower(p.protocol.empty() ? "tcp" : p.protocol), p.hostIP});
    }
  }
  return out;
}

// Only a numeric user can be checked, because the image decides what its user names mean. containerd
// truncates an oversized uid to 32 bits, or treats it as a name.
Result<void> check_image_user(const std::string& image_user) {
  const std::string user = split(image_user, ':').front();
  const std::optional<std::int64_t> number = user.empty() ? 0 : parse_int64(user);
  if (number && *number > INT32_MAX) {
    return make_error(ErrorCode::kInvalidArgument, "container has runAsNonRoot and the user of the image (" +
                                                       user + ") is above 2147483647: set runAsUser");
  }
  if (number && *number > 0) return {};
  return make_error(ErrorCode::kInvalidArgument,
                    number ? "container has runAsNonRoot and image will run as root"
                           : "container has runAsNonRoot and image has non-numeric user (" + user +
                                 "), cannot verify user is non-root: set runAsUser to its number");
}

// Sets the user. The container's settings override the pod's, which override the image's.
Result<void> set_user(const ContainerRequest& in, ContainerSpec& out) {
  const auto& pod = in.pod.spec.securityContext;
  const auto& own = in.container.securityContext;
  std::optional<std::int64_t> user = own ? own->runAsUser : std::nullopt;
  std::optional<std::int64_t> group = own ? own->runAsGroup : std::nullopt;
  std::optional<bool> non_root = own ? own->runAsNonRoot : std::nullopt;
  if (pod) {
    if (!user) user = pod->runAsUser;
    if (!group) group = pod->runAsGroup;
    if (!non_root) non_root = pod->runAsNonRoot;
    for (const auto g : pod->supplementalGroups) out.groups.push_back(std::to_string(g));
    if (pod->fsGroup) out.groups.push_back(std::to_string(*pod->fsGroup));
  }
  if (non_root.value_or(false)) {
    if (user && *user == 0) {
      return make_error(ErrorCode::kInvalidArgument, "container's runAsUser breaks non-root policy");
    }
    if (!user) COX_RETURN_IF_ERROR(check_image_user(in.image_user));
  }
  if (user) out.user = std::to_string(*user);
  // Pin the checked user, because another pod's pull may move the tag before this container is created.
  if (non_root.value_or(false) && !user && !group) out.user = in.image_user;
  if (group) {
    if (out.user.empty()) out.user = in.image_user.empty() ? "0" : split(in.image_user, ':').front();
    out.user += ":" + std::to_string(*group);
  }
  return {};
}

bool adds_capability(const v1::Container& c, const std::string& name) {
  if (!c.securityContext || !c.securityContext->capabilities) return false;
  const auto& added = c.securityContext->capabilities->add;
  return std::any_of(added.begin(), added.end(), [&](const std::string& one) {
    return iequals(one, name) || iequals(one, "CAP_" + name) || iequals(one, "ALL");
  });
}

// Returns a field of the container's security context, or else of the pod's. Null if neither sets it.
template <typename Part>
const Part* part_of(const v1::Pod& pod, const v1::Container& container,
                    api::Box<Part> v1::SecurityContext::*own,
                    api::Box<Part> v1::PodSecurityContext::*shared) {
  const auto& inner = container.securityContext;
  if (inner && (*inner).*own) return &*((*inner).*own);
  const auto& outer = pod.spec.securityContext;
  return outer && (*outer).*shared ? &*((*outer).*shared) : nullptr;
}

const v1::SeccompProfile* seccomp_of(const v1::Pod& pod, const v1::Container& container) {
  return part_of(pod, container, &v1::SecurityContext::seccompProfile,
                 &v1::PodSecurityContext::seccompProfile);
}

// Runtimes and the kernel treat "unconfined" as "no profile", even in a stack of profiles ("a//&b") or behind
// a namespace (":a:b").
bool names_unconfined(std::string profile) {
  const auto separates = [](unsigned char c) { return !std::isalnum(c) && c != '-' && c != '_' && c != '.'; };
  std::replace_if(profile.begin(), profile.end(), separates, ' ');
  return (" " + profile + " ").contains(" unconfined ");
}

// Sets the container's kernel security profiles.
Result<void> set_profiles(const ContainerRequest& in, ContainerSpec& out) {
  const v1::SeccompProfile* seccomp = seccomp_of(in.pod, in.container);
  out.seccomp = seccomp && seccomp->type == "Unconfined" ? "unconfined" : in.seccomp_profile;
  const v1::AppArmorProfile* armor = part_of(in.pod, in.container, &v1::SecurityContext::appArmorProfile,
                                             &v1::PodSecurityContext::appArmorProfile);
  if (armor && armor->type == "Unconfined") out.app_armor = "unconfined";
  if (armor && armor->type == "Localhost") {
    out.app_armor = armor->localhostProfile.value_or("");
    // Pod Security admission allows all profiles of this type.
    if (names_unconfined(out.app_armor))
      return make_error(
          ErrorCode::kInvalidArgument,
          "\"unconfined\" is not an AppArmor profile: name a loaded one, or use the type Unconfined");
  }
  const v1::SELinuxOptions* label = part_of(in.pod, in.container, &v1::SecurityContext::seLinuxOptions,
                                            &v1::PodSecurityContext::seLinuxOptions);
  if (!label) return {};
  for (const auto& [name, value] : {std::pair<const char*, const std::string&>("user:", label->user),
                                    {"role:", label->role},
                                    {"type:", label->type},
                                    {"level:", label->level}})
    if (!value.empty()) out.selinux.push_back(name + value);
  return {};
}

void set_security(const ContainerRequest& in, ContainerSpec& out) {
  const auto& own = in.container.securityContext;
  if (own) {
    out.privileged = own->privileged.value_or(false);
    out.read_only_root = own->readOnlyRootFilesystem.value_or(false);
    out.no_new_privileges = own->allowPrivilegeEscalation.has_value() && !*own->allowPrivilegeEscalation;
    if (own->capabilities) {
      out.cap_add = own->capabilities->add;
      out.cap_drop = own->capabilities->drop;
    }
  }
  // MKNOD: before an exec, Docker reads container files such as /etc/passwd with the node's privileges. A
  // program could replace such a file with a device that acts when it is opened: a watchdog restarts the
  // machine.
  //
  // AUDIT_WRITE: a program could write forged records into the node's audit log.
  for (const char* name : {"MKNOD", "AUDIT_WRITE"})
    if (!out.privileged && !adds_capability(in.container, name)) out.cap_drop.emplace_back(name);
  // NET_RAW: with packet sockets, a program can bypass NetworkPolicies and its CPU limit (decision 0118).
  const bool manages_networks = in.pod.spec.hostNetwork || adds_capability(in.container, "NET_ADMIN");
  if (!out.privileged && !manages_networks && !adds_capability(in.container, "NET_RAW"))
    out.cap_drop.emplace_back("NET_RAW");
}

// Returns the size in Go's JSON encoding, which runtimes use and which escapes more characters than required.
// Runtimes keep commands and environments in this form in files below /run, which are in memory.
std::size_t listed_bytes(std::string_view text) {
  std::size_t out = 1;  // the trailing space
  while (!text.empty()) {
    const std::size_t size = utf8_character(text);
    const char c = text.front();
    if (c == '"' || c == '\\' || c == '\n' || c == '\r' || c == '\t') {
      out += 2;
    } else if (size == 0 || (c >= 0 && c < ' ') || c == '<' || c == '>' || c == '&') {
      out += 6;  // "\u003c"
    } else {
      out += size;
    }
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return out;
}

// A runtime keeps several copies of each setting, so a short one costs much more than its text.
std::size_t setting_bytes(std::string_view text) {
  constexpr std::size_t kBytesOfEach = 48;
  return kBytesOfEach + listed_bytes(text);
}

std::size_t record_bytes(const ContainerRecord& r) {
  std::size_t out = 0;
  for (const auto* text : {&r.pod_uid, &r.pod_name, &r.pod_namespace, &r.name, &r.sandbox_id, &r.spec_hash,
                           &r.image_digest, &r.termination_message_path, &r.runtime_handler})
    out += setting_bytes(*text);
  return out;
}

Result<std::vector<std::string>> expand_all(const std::vector<std::string>& words,
                                            const Environment& environment, ProgramSize& size) {
  std::vector<std::string> out;
  for (const auto& word : words) {
    COX_ASSIGN_OR_RETURN(std::string text, expand(word, environment));
    const std::size_t bytes = listed_bytes(text);
    size.add({bytes, bytes});
    COX_RETURN_IF_ERROR(check_size(size));
    out.push_back(std::move(text));
  }
  return out;
}

}  // namespace

bool privileged(const v1::Container& c) {
  return c.securityContext && c.securityContext->privileged.value_or(false);
}

// As with other runtimes, no profile confines a privileged container.
std::optional<std::string> seccomp_file(const v1::Pod& pod, const v1::Container& container) {
  const v1::SeccompProfile* profile = seccomp_of(pod, container);
  if (!profile || profile->type != "Localhost" || privileged(container)) return std::nullopt;
  return profile->localhostProfile.value_or("");
}

std::string pod_hostname(const v1::Pod& pod) {
  if (pod.spec.hostnameOverride) return *pod.spec.hostnameOverride;
  std::string name = pod.spec.hostname.empty() ? pod.metadata.name : pod.spec.hostname;
  if (name.size() > 63) name.resize(63);
  while (!name.empty() && (name.back() == '-' || name.back() == '.')) name.pop_back();
  return name;
}

Result<void> check_size(const ProgramSize& size) {
  if (size.bytes > kMostProgramBytes) {
    return make_error(ErrorCode::kInvalidArgument,
                      "the commands, environments, mounts, groups and other settings of the pod's containers "
                      "have more than " +
                          std::to_string(kMostProgramBytes >> 20) +
                          " MiB together (those of their images count, too, and characters like '<' count "
                          "six times)");
  }
  if (size.listed > kMostListedBytes) {
    return make_error(ErrorCode::kInvalidArgument,
                      "the commands and arguments of the pod's containers have more than " +
                          std::to_string(kMostListedBytes >> 10) +
                          " KiB together: put long texts into a ConfigMap, and mount it as a volume");
  }
  return {};
}

ProgramSize program_size(const std::vector<std::string>& env, const std::vector<std::string>& command) {
  ProgramSize out;
  for (const auto& word : env) out.bytes += listed_bytes(word);
  for (const auto& word : command) out.add({listed_bytes(word), listed_bytes(word)});
  return out;
}

ProgramSize program_size(const ContainerSpec& spec) {
  ProgramSize out{record_bytes(spec)};
  out.add(program_size(spec.env, spec.command));
  out.add(program_size({}, spec.args));
  for (const auto* text :
       {&spec.image, &spec.working_dir, &spec.user, &spec.seccomp, &spec.app_armor, &spec.stop_signal})
    out.bytes += setting_bytes(*text);
  for (const auto* list : {&spec.groups, &spec.cap_add, &spec.cap_drop, &spec.selinux})
    for (const auto& text : *list) out.bytes += setting_bytes(text);
  for (const Mount& mount : spec.mounts)
    out.bytes += setting_bytes(mount.source) + setting_bytes(mount.target);
  return out;
}

ProgramSize program_size(const SandboxSpec& spec) {
  ProgramSize out{record_bytes(spec) + setting_bytes(spec.hostname)};
  for (const auto& [name, value] : spec.sysctls) out.bytes += setting_bytes(name) + setting_bytes(value);
  for (const PortBinding& port : spec.ports) out.bytes += setting_bytes(port.host_ip);
  return out;
}

bool may_have_packet_rules(const v1::Pod& pod) {
  const auto may = [](const v1::Container& c) { return privileged(c) || adds_capability(c, "NET_ADMIN"); };
  return std::any_of(pod.spec.containers.begin(), pod.spec.containers.end(), may) ||
         std::any_of(pod.spec.initContainers.begin(), pod.spec.initContainers.end(), may);
}

const char* missing_feature(const v1::Pod& pod) {
  if (!pod.spec.hostUsers.value_or(true))
    return "can't set `spec.hostUsers: false`, runtime does not support user namespaces: create the pod "
           "without it";
  if (!pod.spec.resourceClaims.empty())
    return "the pod has `spec.resourceClaims`, and this cluster has no dynamic resource allocation: create "
           "the pod without them";
  return nullptr;
}

SandboxSpec sandbox_spec(const v1::Pod& pod, int attempt, const NodeCapacity& node) {
  SandboxSpec out;
  set_identity(pod, attempt, out);
  out.own_rules = may_have_packet_rules(pod);
  out.has_privileged = std::ranges::any_of(pod.spec.containers, privileged) ||
                       std::ranges::any_of(pod.spec.initContainers, privileged);
  out.namespaces = namespaces_of(pod);
  if (!pod.spec.hostNetwork) out.hostname = pod_hostname(pod);
  out.ports = host_ports(pod);
  out.oom_score_adj = std::max(kSandboxOomScore, node.lowest_oom_score_adj);
  if (!pod.spec.hostIPC && node.ipc_settings) out.sysctls = ipc_settings(pod, node.memory_bytes);
  if (pod.spec.securityContext) {
    for (const auto& s : pod.spec.securityContext->sysctls) out.sysctls[s.name] = s.value;
    out.pod_has_sysctls = !pod.spec.securityContext->sysctls.empty();
  }
  return out;
}

Result<ContainerSpec> container_spec(const ContainerRequest& in) {
  const v1::Container& c = in.container;
  ContainerSpec out;
  set_identity(in.pod, in.attempt, out);
  out.name = c.name;
  out.backoff_ms = in.backoff_ms;
  out.round = in.round;
  out.sandbox_id = in.sandbox_id;
  out.spec_hash = container_hash(c);
  out.image_digest = in.image_digest;
  out.termination_message_path = in.termination_message_path;
  out.image = out.image_name = c.image;
  ProgramSize size = in.other_programs;
  for (const auto& [name, value] : in.environment) size.bytes += listed_bytes(name) + listed_bytes(value);
  COX_RETURN_IF_ERROR(check_size(size));
  COX_ASSIGN_OR_RETURN(out.command, expand_all(c.command, in.environment, size));
  COX_ASSIGN_OR_RETURN(out.args, expand_all(c.args, in.environment, size));
  for (const auto& [name, value] : in.environment) out.env.push_back(name + "=" + value);
  out.working_dir = c.workingDir;
  out.runtime_handler = in.runtime_handler;
  out.mounts = in.mounts;
  // With a path such as /dev/null, the container keeps its device and has no termination message.
  if (!in.termination_message_path.empty() && !replaces_devices(c.terminationMessagePath)) {
    out.mounts.push_back(
        {in.termination_message_path,
         c.terminationMessagePath.empty() ? "/dev/termination-log" : c.terminationMessagePath, false, ""});
  }
  out.namespaces = namespaces_of(in.pod);
  if (!in.target_id.empty()) {
    out.namespaces.processes = Namespaces::Processes::kTarget;
    out.namespaces.target_id = in.target_id;
  }
  const ResourceSettings r = resource_settings(in.pod, c, in.node);
  static_cast<ContainerSize&>(out) = r;
  out.oom_score_adj = r.oom_score_adj;
  out.pids_limit = most_processes(in.pod, in.node);
  out.user_limit = most_of_user(in.node);
  COX_RETURN_IF_ERROR(set_user(in, out));
  set_security(in, out);
  COX_RETURN_IF_ERROR(set_profiles(in, out));
  if (!out.app_armor.empty() && out.app_armor != "unconfined" && !in.node.app_armor) {
    return make_error(ErrorCode::kInvalidArgument, kNoAppArmor);
  }
  out.tty = c.tty;
  out.stdin_open = c.stdin;
  out.stdin_once = c.stdinOnce;
  if (c.lifecycle && c.lifecycle->stopSignal) out.stop_signal = *c.lifecycle->stopSignal;
  size = in.other_programs;  // the checks above only keep the expansion of variables small
  size.add(program_size(out));
  COX_RETURN_IF_ERROR(check_size(size));
  return out;
}

}  // namespace coxswain::kubelet
