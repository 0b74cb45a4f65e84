#include "libs/registry/pod_standards/controls.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string_view>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/validation/pod_annotations.h"

namespace coxswain::registry::pod_standards {
namespace {

using Texts = std::vector<std::string>;
using Finding = std::optional<Violation>;
using Test = std::function<bool(const json::Value&)>;

// A missing member reads as null, which has no members itself.
const json::Value& part(const json::Value& object, std::initializer_list<std::string_view> path) {
  static const json::Value none;
  const json::Value* found = object.find_path(path);
  return found == nullptr ? none : *found;
}

bool is_among(std::string_view text, std::initializer_list<std::string_view> list) {
  return std::ranges::contains(list, text);
}

Texts sorted_once(const Texts& texts) {
  const std::set<std::string> once(texts.begin(), texts.end());
  return {once.begin(), once.end()};
}

// --- words -----------------------------------------------------------------------------------------

std::string in_quotes(const Texts& texts) { return "\"" + join(texts, "\", \"") + "\""; }
std::string noun_for(const std::string& noun, const Texts& texts) {
  return texts.size() == 1 ? noun : noun + "s";
}
std::string listed(const std::string& noun, const Texts& texts) {
  return noun_for(noun, texts) + " " + in_quotes(texts);
}
std::string verb_use(const Texts& subjects) { return subjects.size() == 1 ? " uses " : " use "; }

// --- the pod ---------------------------------------------------------------------------------------

struct Subject {
  const json::Value& spec;
  const json::Value& annotations;
  const Standard& standard;

  bool since(std::int64_t minor) const { return standard.minor >= minor; }
  bool is_restricted() const { return standard.level == Level::kRestricted; }
  bool has_own_users() const { return since(35) && !spec.get_bool("hostUsers", true); }
  // Whether a Linux-only control of the level `restricted`, introduced in version `minor`, applies. If not,
  // the baseline control of the same fields applies, so a pod gains no privilege by claiming to be a Windows
  // pod.
  bool restricts_linux(std::int64_t minor) const {
    return is_restricted() && since(minor) &&
           !(since(25) && spec.get_string_path({"os", "name"}) == "windows");
  }

  // The names of the containers for which `is_bad` holds. `is_bad` is called for every container.
  Texts containers(const Test& is_bad) const {
    Texts names;
    for (const char* list : {"initContainers", "containers", "ephemeralContainers"}) {
      for (const json::Value& container : json::list_at(spec, list))
        if (is_bad(container)) names.push_back(container.get_string("name"));
    }
    return names;
  }
  // Like containers(), but `is_bad` gets one member of the securityContext, or null if it is missing.
  Texts containers_by(std::string_view member, const Test& is_bad) const {
    return containers([&](const json::Value& c) { return is_bad(part(c, {"securityContext", member})); });
  }
  // Like containers_by(), but also checks the pod's securityContext. Returns `pod`, `containers "a", "b"`, or
  // both.
  Texts setters(std::string_view member, const Test& is_bad) const {
    Texts out;
    if (is_bad(part(spec, {"securityContext", member}))) out.push_back("pod");
    if (const Texts names = containers_by(member, is_bad); !names.empty())
      out.push_back(listed("container", names));
    return out;
  }
  // Returns the containers that neither set this member nor inherit it from the pod.
  Texts containers_without(std::string_view member) const {
    if (!part(spec, {"securityContext", member}).is_null()) return {};
    return containers_by(member, &json::Value::is_null);
  }
};

bool is_true(const json::Value& value) { return value.is_bool() && value.as_bool(); }
bool is_false(const json::Value& value) { return value.is_bool() && !value.as_bool(); }

// Returns the pod and containers that set a forbidden seccomp or AppArmor profile type. Adds these types to
// `types`.
Texts unconfined_setters(const Subject& pod, std::string_view member, Texts& types) {
  Texts setters = pod.setters(member, [&](const json::Value& profile) {
    const std::string type = profile.get_string("type");
    if (profile.is_null() || is_among(type, {"RuntimeDefault", "Localhost"})) return false;
    types.push_back(type);
    return true;
  });
  types = sorted_once(types);
  return setters;
}

// Returns a message that names the containers which add capabilities outside `allowed`, or "" if there are
// none.
std::string added_capabilities(const Subject& pod, std::initializer_list<std::string_view> allowed) {
  Texts added;
  const Texts names = pod.containers_by("capabilities", [&](const json::Value& capabilities) {
    const std::size_t before = added.size();
    for (const json::Value& one : json::list_at(capabilities, "add"))
      if (one.is_string() && !is_among(one.as_string(), allowed)) added.push_back(one.as_string());
    return added.size() > before;
  });
  if (names.empty()) return {};
  return listed("container", names) + " must not include " + in_quotes(sorted_once(added)) +
         " in securityContext.capabilities.add";
}

Finding unmasked_proc(const Subject& pod) {
  Texts types;
  const Texts names = pod.containers_by("procMount", [&](const json::Value& type) {
    if (!type.is_string() || type.as_string() == "Default") return false;
    types.push_back(type.as_string());
    return true;
  });
  if (names.empty()) return {};
  return Violation{"procMount", listed("container", names) + " must not set securityContext.procMount to " +
                                    in_quotes(sorted_once(types))};
}

Finding unconfined_seccomp(const Subject& pod) {
  Texts types;
  const Texts setters = unconfined_setters(pod, "seccompProfile", types);
  if (setters.empty()) return {};
  return Violation{
      "seccompProfile",
      join(setters, " and ") + " must not set securityContext.seccompProfile.type to " + in_quotes(types)};
}

// --- baseline --------------------------------------------------------------------------------------

Finding app_armor(const Subject& pod) {
  Texts values, annotations;
  Texts setters = unconfined_setters(pod, "appArmorProfile", values);
  if (pod.annotations.is_object()) {
    for (const auto& [key, value] : pod.annotations.as_object()) {
      if (!key.starts_with(kAppArmorAnnotation) || !value.is_string()) continue;
      if (!is_among(value.as_string(), {"", "runtime/default"}) &&
          !value.as_string().starts_with("localhost/"))
        annotations.push_back(key + "=" + json::write(value));
    }
  }
  if (!annotations.empty()) setters.push_back(noun_for("annotation", annotations));
  if (setters.empty()) return {};
  for (const std::string& annotation : sorted_once(annotations)) values.push_back(annotation);
  return Violation{noun_for("forbidden AppArmor profile", values),
                   join(setters, " and ") + " must not set AppArmor profile type to " + in_quotes(values)};
}

Finding default_capabilities(const Subject& pod) {
  if (pod.restricts_linux(22)) return {};
  const std::string added =
      added_capabilities(pod, {"AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD",
                               "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"});
  if (added.empty()) return {};
  return Violation{"non-default capabilities", added};
}

Finding host_namespaces(const Subject& pod) {
  Texts shared;
  for (const std::string member : {"hostNetwork", "hostPID", "hostIPC"})
    if (pod.spec.get_bool(member)) shared.push_back(member + "=true");
  if (shared.empty()) return {};
  return Violation{"host namespaces", join(shared, ", ")};
}

Finding host_paths(const Subject& pod) {
  if (pod.is_restricted()) return {};  // volume_types() reports these volumes
  Texts names;
  for (const json::Value& volume : json::list_at(pod.spec, "volumes"))
    if (!part(volume, {"hostPath"}).is_null()) names.push_back(volume.get_string("name"));
  if (names.empty()) return {};
  return Violation{"hostPath volumes", listed("volume", names)};
}

Finding host_ports(const Subject& pod) {
  Texts ports;
  const Texts names = pod.containers([&](const json::Value& container) {
    const std::size_t before = ports.size();
    for (const json::Value& port : json::list_at(container, "ports"))
      if (port.get_int("hostPort") != 0) ports.push_back(std::to_string(port.get_int("hostPort")));
    return ports.size() > before;
  });
  if (names.empty()) return {};
  ports = sorted_once(ports);
  return Violation{"hostPort", listed("container", names) + verb_use(names) + noun_for("hostPort", ports) +
                                   " " + join(ports, ", ")};
}

Finding probed_hosts(const Subject& pod) {
  if (!pod.since(34)) return {};
  Texts hosts;
  const Texts names = pod.containers([&](const json::Value& c) {
    const std::size_t before = hosts.size();
    for (const json::Value* handler :
         {&part(c, {"livenessProbe"}), &part(c, {"readinessProbe"}), &part(c, {"startupProbe"}),
          &part(c, {"lifecycle", "postStart"}), &part(c, {"lifecycle", "preStop"})}) {
      for (const char* action : {"httpGet", "tcpSocket"})
        if (std::string host = handler->get_string_path({action, "host"}); !host.empty())
          hosts.push_back(host);
    }
    return hosts.size() > before;
  });
  if (names.empty()) return {};
  return Violation{"probe or lifecycle host", listed("container", sorted_once(names)) + verb_use(names) +
                                                  listed("probe or lifecycle host", sorted_once(hosts))};
}

Finding privileged_containers(const Subject& pod) {
  const Texts names = pod.containers_by("privileged", is_true);
  if (names.empty()) return {};
  return Violation{"privileged",
                   listed("container", names) + " must not set securityContext.privileged=true"};
}

Finding baseline_proc_mount(const Subject& pod) {
  return pod.has_own_users() || (pod.is_restricted() && pod.since(35)) ? Finding() : unmasked_proc(pod);
}

Finding se_linux(const Subject& pod) {
  Texts types;
  bool user = false, role = false;
  const Texts setters = pod.setters("seLinuxOptions", [&](const json::Value& options) {
    const std::string type = options.get_string("type");
    const bool is_allowed = is_among(type, {"", "container_t", "container_init_t", "container_kvm_t"}) ||
                            (pod.since(31) && type == "container_engine_t");
    if (!is_allowed) types.push_back(type);
    const bool has_user = !options.get_string("user").empty(), has_role = !options.get_string("role").empty();
    user |= has_user;
    role |= has_role;
    return !is_allowed || has_user || has_role;
  });
  if (setters.empty()) return {};
  Texts wrong;
  if (!types.empty()) wrong.push_back(listed("type", sorted_once(types)));
  if (user) wrong.push_back("user may not be set");
  if (role) wrong.push_back("role may not be set");
  return Violation{
      "seLinuxOptions",
      join(setters, " and ") + " set forbidden securityContext.seLinuxOptions: " + join(wrong, "; ")};
}

Finding baseline_seccomp(const Subject& pod) {
  if (pod.since(19)) return pod.restricts_linux(19) ? Finding() : unconfined_seccomp(pod);
  // Earlier versions of the standard check only the annotations.
  Texts keys{kPodSeccompAnnotation}, wrong;
  for (const std::string& name : pod.containers([](const json::Value&) { return true; }))
    keys.push_back(std::string(kSeccompAnnotation) + name);
  for (const std::string& key : sorted_once(keys)) {
    const json::Value& value = part(pod.annotations, {key});
    if (value.is_string() && !is_among(value.as_string(), {"runtime/default", "docker/default"}) &&
        !value.as_string().starts_with("localhost/"))
      wrong.push_back(key + "=" + json::write(value));
  }
  if (wrong.empty()) return {};
  return Violation{"seccompProfile", noun_for("forbidden annotation", wrong) + " " + join(wrong, ", ")};
}

Finding unsafe_sysctls(const Subject& pod) {
  Texts names;
  for (const json::Value& sysctl : json::list_at_path(pod.spec, {"securityContext", "sysctls"})) {
    const std::string name = sysctl.get_string("name");
    const bool is_safe =
        is_among(name, {"kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.tcp_syncookies",
                        "net.ipv4.ping_group_range", "net.ipv4.ip_unprivileged_port_start"}) ||
        (pod.since(27) && name == "net.ipv4.ip_local_reserved_ports") ||
        (pod.since(29) &&
         is_among(name, {"net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_fin_timeout",
                         "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes"})) ||
        (pod.since(32) && is_among(name, {"net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"}));
    if (!is_safe) names.push_back(name);
  }
  if (names.empty()) return {};
  return Violation{"forbidden sysctls", join(names, ", ")};
}

Finding host_process(const Subject& pod) {
  const Texts setters = pod.setters(
      "windowsOptions", [](const json::Value& options) { return options.get_bool("hostProcess"); });
  if (setters.empty()) return {};
  return Violation{"hostProcess",
                   join(setters, " and ") + " must not set securityContext.windowsOptions.hostProcess=true"};
}

// --- restricted ------------------------------------------------------------------------------------

Finding privilege_escalation(const Subject& pod) {
  if (!pod.restricts_linux(8)) return {};
  const Texts names = pod.containers_by("allowPrivilegeEscalation", std::not_fn(is_false));
  if (names.empty()) return {};
  return Violation{"allowPrivilegeEscalation != false",
                   listed("container", names) + " must set securityContext.allowPrivilegeEscalation=false"};
}

Finding dropped_capabilities(const Subject& pod) {
  if (!pod.restricts_linux(22)) return {};
  const Texts keeping = pod.containers_by("capabilities", [](const json::Value& capabilities) {
    const json::Array& dropped = json::list_at(capabilities, "drop");
    return !std::ranges::contains(dropped, json::Value("ALL"));
  });
  Texts wrong;
  if (!keeping.empty())
    wrong.push_back(listed("container", keeping) + R"( must set securityContext.capabilities.drop=["ALL"])");
  if (std::string added = added_capabilities(pod, {"NET_BIND_SERVICE"}); !added.empty())
    wrong.push_back(added);
  if (wrong.empty()) return {};
  return Violation{"unrestricted capabilities", join(wrong, "; ")};
}

Finding restricted_proc_mount(const Subject& pod) { return pod.since(35) ? unmasked_proc(pod) : Finding(); }

Finding volume_types(const Subject& pod) {
  Texts names, types;
  for (const json::Value& volume : json::list_at(pod.spec, "volumes")) {
    if (!volume.is_object()) continue;
    const std::size_t before = types.size();
    for (const auto& [member, source] : volume.as_object()) {
      if (!source.is_null() &&
          !is_among(member, {"name", "configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image",
                             "persistentVolumeClaim", "projected", "secret"}))
        types.push_back(member);
    }
    if (types.size() > before) names.push_back(volume.get_string("name"));
  }
  if (names.empty()) return {};
  return Violation{"restricted volume types", listed("volume", names) + verb_use(names) +
                                                  listed("restricted volume type", sorted_once(types))};
}

Finding non_root(const Subject& pod) {
  if (pod.has_own_users()) return {};
  constexpr const char* kReason = "runAsNonRoot != true";
  if (const Texts setters = pod.setters("runAsNonRoot", is_false); !setters.empty())
    return Violation{kReason, join(setters, " and ") + " must not set securityContext.runAsNonRoot=false"};
  const Texts names = pod.containers_without("runAsNonRoot");
  if (names.empty()) return {};
  return Violation{kReason,
                   "pod or " + listed("container", names) + " must set securityContext.runAsNonRoot=true"};
}

Finding root_user(const Subject& pod) {
  if (!pod.since(23) || pod.has_own_users()) return {};
  const Texts setters =
      pod.setters("runAsUser", [](const json::Value& user) { return user == json::Value(0); });
  if (setters.empty()) return {};
  return Violation{"runAsUser=0", join(setters, " and ") + " must not set runAsUser=0"};
}

Finding restricted_seccomp(const Subject& pod) {
  if (!pod.restricts_linux(19)) return {};
  if (Finding unconfined = unconfined_seccomp(pod)) return unconfined;
  const Texts names = pod.containers_without("seccompProfile");
  if (names.empty()) return {};
  return Violation{"seccompProfile",
                   "pod or " + listed("container", names) +
                       R"( must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")"};
}

// In the order in which Kubernetes reports them.
using Control = Finding (*)(const Subject&);
constexpr Control kBaselineControls[] = {
    app_armor,  default_capabilities, host_namespaces,       host_paths,
    host_ports, probed_hosts,         privileged_containers, baseline_proc_mount,
    se_linux,   baseline_seccomp,     unsafe_sysctls,        host_process};
constexpr Control kRestrictedControls[] = {
    privilege_escalation, dropped_capabilities, restricted_proc_mount, volume_types, non_root, root_user,
    restricted_seccomp};

}  // namespace

std::vector<Violation> violations(const Standard& standard, const json::Value& pod) {
  std::vector<Violation> out;
  if (standard.level == Level::kPrivileged) return out;
  const Subject subject{part(pod, {"spec"}), part(pod, {"metadata", "annotations"}), standard};
  const auto apply = [&](Control control) {
    if (Finding found = control(subject)) out.push_back(*std::move(found));
  };
  std::ranges::for_each(kBaselineControls, apply);
  if (subject.is_restricted()) std::ranges::for_each(kRestrictedControls, apply);
  return out;
}

std::string reasons_of(const std::vector<Violation>& found) {
  Texts texts;
  for (const Violation& one : found) texts.push_back(one.reason);
  return join(texts, ", ");
}

std::string details_of(const std::vector<Violation>& found) {
  Texts texts;
  for (const Violation& one : found) texts.push_back(one.reason + " (" + one.detail + ")");
  return join(texts, ", ");
}

}  // namespace coxswain::registry::pod_standards
