#include "services/kubelet/runtime/cri/requests.h"

#include <algorithm>
#include <cstring>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/signals.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "services/kubelet/runtime/cri/log_files.h"
#include "services/kubelet/runtime/host/protected_paths.h"

namespace coxswain::kubelet::cri {
namespace {

enum NamespaceMode { kOfPod = 0, kOfContainer = 1, kOfNode = 2, kOfTarget = 3 };
enum ProfileType { kRuntimeDefault = 0, kUnconfined = 1, kLocalhost = 2 };

constexpr std::int64_t kLeastMemoryLimit = 6 << 20;  // runc needs this much to start a program

// The capabilities, in numeric order. Runtimes ignore unknown names, so a container would keep a capability
// whose name is misspelled in `drop`.
constexpr std::string_view kCapabilityNames =
    "ALL CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE "
    "NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT "
    "SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE "
    "AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ "
    "PERFMON BPF CHECKPOINT_RESTORE";

Error cannot_apply(const std::string& why) { return make_error(ErrorCode::kInvalidArgument, why); }

// crictl shows these labels.
TextMap labels_for(const ContainerRecord& record, const Placement& placement) {
  TextMap out{{kOwnerLabel, placement.owner},
              {kPodUidLabel, record.pod_uid},
              {"io.kubernetes.pod.name", record.pod_name},
              {"io.kubernetes.pod.namespace", record.pod_namespace}};
  if (!record.name.empty()) out["io.kubernetes.container.name"] = record.name;
  return out;
}

TextMap annotations_for(const ContainerRecord& record, TextMap notes) {
  notes.insert({{"attempt", std::to_string(record.attempt)},
                {"backoff-ms", std::to_string(record.backoff_ms)},
                {"round", std::to_string(record.round)},
                {"sandbox-id", record.sandbox_id},
                {"own-rules", record.own_rules ? "true" : ""},
                {"spec-hash", record.spec_hash},
                {"image-digest", record.image_digest},
                {"termination-message", record.termination_message_path},
                {"runtime-handler", record.runtime_handler}});
  TextMap out;
  for (const auto& [name, value] : notes)
    if (!value.empty()) out[kNotePrefix + name] = value;
  return out;
}

Writer namespaces_message(const Namespaces& namespaces) {
  using Processes = Namespaces::Processes;
  const NamespaceMode processes = namespaces.processes == Processes::kPod      ? kOfPod
                                  : namespaces.processes == Processes::kNode   ? kOfNode
                                  : namespaces.processes == Processes::kTarget ? kOfTarget
                                                                               : kOfContainer;
  return Writer()
      .number(1, namespaces.node_network ? kOfNode : kOfPod)
      .number(2, processes)
      .number(3, namespaces.node_ipc ? kOfNode : kOfPod)
      .text(4, namespaces.target_id);
}

// Returns the part of a PodSandboxConfig that is sent again when a container is created. It adds the cgroup
// to `linux_config`.
Writer sandbox_config(const ContainerRecord& pod, const std::string& hostname, const Placement& placement,
                      Writer linux_config) {
  const std::string group(kPodsGroup);
  linux_config.text(1, placement.systemd ? group + ".slice" : "/" + group);
  const Writer metadata = Writer()
                              .text(1, pod.pod_name)
                              .text(2, pod.pod_uid)
                              .text(3, pod.pod_namespace)
                              .number(4, placement.sandbox_number);
  return Writer().child(1, metadata).text(2, hostname).text(3, placement.log_folder).child(8, linux_config);
}

// The host address is validated, because it becomes an argument of iptables.
Result<Writer> port_message(const PortBinding& port) {
  if (!port.host_ip.empty() && !parse_ipv4(port.host_ip))
    return cannot_apply("the hostIP \"" + port.host_ip +
                        "\" is not an IPv4 address, and pods support only IPv4");
  const int protocol = port.protocol == "udp" ? 1 : port.protocol == "sctp" ? 2 : 0;
  return Writer()
      .number(1, protocol)
      .number(2, port.container_port)
      .number(3, port.host_port)
      .text(4, port.host_ip);
}

Result<std::vector<std::string>> capability_names(const std::vector<std::string>& given) {
  const std::vector<std::string> known = split(kCapabilityNames, ' ');
  std::vector<std::string> out;
  for (const std::string& name : given) {
    const auto found = std::find_if(known.begin(), known.end(), [&](const std::string& one) {
      return iequals(name, one) || iequals(name, "CAP_" + one);
    });
    if (found == known.end())
      return cannot_apply("unknown capability \"" + name + "\": capabilities(7) has all names");
    out.push_back(*found);
  }
  return out;
}

// Without a user in the message, containerd 1.6 also gives root's groups to the image's user.
void write_user(const std::string& user_and_group, Writer& out) {
  const std::vector<std::string> parts = split(user_and_group, ':');
  if (parts.empty() || parts[0].empty()) return;
  if (parts.size() > 1) {
    const auto group = parse_int64(parts[1]);
    if (!group) {  // the CRI has no field for the name of a group, but containerd looks up both parts
      out.text(6, user_and_group);
      return;
    }
    out.child(12, Writer().number(1, *group));
  }
  if (const auto user = parse_int64(parts[0])) {
    out.child(5, Writer().number(1, *user));
  } else {
    out.text(6, parts[0]);
  }
}

Result<Writer> selinux_message(const std::vector<std::string>& parts) {
  const std::vector<std::string> fields{"user", "role", "type", "level"};
  Writer out;
  for (const std::string& part : parts) {
    const std::size_t colon = part.find(':');
    const auto field = std::find(fields.begin(), fields.end(), part.substr(0, colon));
    if (field == fields.end()) return cannot_apply("unknown SELinux option \"" + part + "\"");
    out.text(static_cast<std::uint32_t>(field - fields.begin() + 1), part.substr(colon + 1));
  }
  return out;
}

// Docker's format has rules with conditions. Other runtimes would allow those calls without the conditions.
Result<void> check_seccomp_profile(const std::string& text) {
  const auto profile = json::parse(text);
  if (!profile.ok()) return cannot_apply("the seccomp profile is not valid JSON: " + profile.error().message);
  const json::Value* rules = profile->find("syscalls");
  if (!rules || !rules->is_array()) return {};
  for (const json::Value& rule : rules->as_array()) {
    for (const char* key : {"includes", "excludes"}) {
      const json::Value* condition = rule.find(key);
      if (condition && condition->is_object() && !condition->as_object().empty())
        return cannot_apply(std::string("the seccomp profile has a rule with \"") + key +
                            "\", which only Docker understands: write it in the format of OCI");
    }
  }
  return {};
}

Result<void> write_profiles(const ContainerSpec& spec, const Placement& placement, Writer& out) {
  if (has_seccomp_profile(spec)) {
    COX_RETURN_IF_ERROR(check_seccomp_profile(spec.seccomp));
    out.child(15, Writer().number(1, kLocalhost).text(2, placement.seccomp_file));
  } else {
    out.child(15, Writer().number(1, spec.seccomp.empty() ? kRuntimeDefault : kUnconfined));
  }
  // Without this field, the runtime uses its own profile if the node has AppArmor.
  if (spec.app_armor == "unconfined") {
    out.child(16, Writer().number(1, kUnconfined));
  } else if (!spec.app_armor.empty()) {
    out.child(16, Writer().number(1, kLocalhost).text(2, spec.app_armor));
  }
  if (spec.selinux.empty()) return {};
  COX_ASSIGN_OR_RETURN(const Writer label, selinux_message(spec.selinux));
  out.child(4, label);
  return {};
}

Result<Writer> security_message(const ContainerSpec& spec, const Placement& placement) {
  COX_ASSIGN_OR_RETURN(const auto added, capability_names(spec.cap_add));
  COX_ASSIGN_OR_RETURN(const auto dropped, capability_names(spec.cap_drop));
  std::vector<std::int64_t> groups;
  for (const std::string& group : spec.groups) {
    const auto number = parse_int64(group);
    if (!number) return cannot_apply("the group \"" + group + "\" is not a number");
    groups.push_back(*number);
  }
  Writer out;
  out.child(1, Writer().texts(1, added).texts(2, dropped))
      .number(2, spec.privileged)
      .child(3, namespaces_message(spec.namespaces))
      .number(7, spec.read_only_root)
      .numbers(8, groups)
      .number(11, spec.no_new_privileges);
  if (!spec.privileged) out.texts(13, masked_paths()).texts(14, read_only_paths());
  write_user(spec.user.empty() ? placement.image_user : spec.user, out);
  COX_RETURN_IF_ERROR(write_profiles(spec, placement, out));
  return out;
}

Result<void> write_program(const ContainerSpec& spec, Writer& config) {
  config.texts(3, spec.command).texts(4, spec.args).text(5, spec.working_dir);
  for (const std::string& variable : spec.env) {
    const std::size_t sign = std::min(variable.find('='), variable.size());
    const std::string_view text = variable;
    config.child(
        6, Writer().text(1, text.substr(0, sign)).text(2, text.substr(std::min(sign + 1, text.size()))));
  }
  for (const Mount& mount : spec.mounts) {
    const int propagation = mount.propagation == "rslave" ? 1 : mount.propagation == "rshared" ? 2 : 0;
    if (propagation == 0 && !mount.propagation.empty())
      return cannot_apply("the container runtime has no mount propagation \"" + mount.propagation + "\"");
    Writer message = Writer()
                         .text(1, mount.target)
                         .text(2, mount.source)
                         .number(3, mount.read_only)
                         .number(5, propagation);
    if (!mount.image.empty()) message.child(9, Writer().text(1, mount.image));
    config.child(7, message);
  }
  config.number(12, spec.stdin_open).number(13, spec.stdin_once).number(14, spec.tty);
  return {};
}

}  // namespace

Result<Writer> run_sandbox_request(const SandboxSpec& spec, const Placement& placement) {
  TextMap sysctls = spec.sysctls;
  if (!spec.namespaces.node_network) {  // as with Docker and containerd 2, low ports and ping need no root
    sysctls.insert(
        {{"net.ipv4.ip_unprivileged_port_start", "0"}, {"net.ipv4.ping_group_range", "0 2147483647"}});
  }
  const Writer security = Writer()
                              .child(1, namespaces_message(spec.namespaces))
                              .child(3, Writer().number(1, kSandboxUser))
                              .number(6, spec.has_privileged)
                              .child(8, Writer().number(1, kSandboxUser))
                              .child(9, Writer().number(1, kRuntimeDefault));
  Writer config = sandbox_config(spec, spec.hostname, placement, Writer().child(2, security).map(3, sysctls));
  std::vector<std::string> ports;  // the status of a sandbox does not report them
  for (const PortBinding& port : spec.ports) {
    COX_ASSIGN_OR_RETURN(const Writer mapping, port_message(port));
    config.child(5, mapping);
    ports.push_back(join(
        {std::to_string(port.container_port), std::to_string(port.host_port), port.protocol, port.host_ip},
        "/"));
  }
  config.map(6, labels_for(spec, placement))
      .map(7, annotations_for(spec, {{"hostname", spec.hostname}, {"ports", join(ports, " ")}}));
  return Writer().child(1, config).text(2, spec.runtime_handler);
}

Result<Writer> create_container_request(const ContainerSpec& spec, const Placement& placement) {
  if (!spec.stop_signal.empty() && !signal_number(spec.stop_signal))
    return cannot_apply("this node has no signal " + spec.stop_signal + ": choose another stopSignal");
  COX_ASSIGN_OR_RETURN(const Writer security, security_message(spec, placement));
  Writer resources = resources_message(spec).number(5, spec.oom_score_adj);
  if (placement.unified_groups && spec.pids_limit > 0)
    resources.map(9, {{"pids.max", std::to_string(spec.pids_limit)}});
  Writer config;
  config.child(1, Writer().text(1, spec.name).number(2, spec.attempt))
      .child(2, Writer().text(1, spec.image).text(18, spec.image_name))
      .text(11, log_folder_name(spec) + "/" + kCurrentLog)
      .child(15, Writer().child(1, resources).child(2, security));
  COX_RETURN_IF_ERROR(write_program(spec, config));
  const TextMap notes{{"bytes", std::to_string(config.bytes().size())},
                      {"stop-signal", spec.stop_signal},
                      {"terminal", spec.tty ? "true" : ""},
                      {"pids-limit", std::to_string(spec.pids_limit)},
                      {"user-limit", std::to_string(spec.user_limit)}};
  config.map(9, labels_for(spec, placement)).map(10, annotations_for(spec, notes));
  const Writer of_sandbox = Writer().child(1, namespaces_message(spec.namespaces)).number(6, spec.privileged);
  return Writer()
      .text(1, spec.sandbox_id)
      .child(2, config)
      .child(3, sandbox_config(spec, placement.hostname, placement, Writer().child(2, of_sandbox)));
}

// No swap limit is set: the runtime then uses the memory limit, if the kernel has swap accounting.
Writer resources_message(const ContainerSize& size) {
  Writer out;
  if (size.cpu_quota_us > 0) out.number(1, size.cpu_period_us).number(2, size.cpu_quota_us);
  out.number(3, size.cpu_shares);
  if (size.memory_bytes > 0) out.number(4, std::max(size.memory_bytes, kLeastMemoryLimit));
  return out;
}

bool has_seccomp_profile(const ContainerSpec& spec) {
  return !spec.seccomp.empty() && spec.seccomp != "unconfined";
}

// The name is encoded, so that it cannot escape the log folder.
std::string log_folder_name(const ContainerRecord& container) {
  return url_encode(container.pod_uid + "_" + container.name + "_" + std::to_string(container.attempt));
}

}  // namespace coxswain::kubelet::cri
