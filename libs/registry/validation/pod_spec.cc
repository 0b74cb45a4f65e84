// Pods and pod templates, part by part, in Kubernetes' order.
#include <algorithm>

#include "libs/api/rules/sidecar.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/validation/pod_annotations.h"
#include "libs/registry/validation/pod_parts.h"
#include "libs/registry/validation/pod_resources.h"

namespace coxswain::registry {
namespace {

constexpr const char* kNotForInit = "may not be set for init containers without restartPolicy=Always";

// Two containers that run at the same time must not use the same host port.
void validate_host_ports(const json::Value& container, const std::string& path, std::set<std::string>& taken,
                         FieldErrors& errors) {
  std::size_t index = 0;
  for (const json::Value& port : list_at(container, "ports")) {
    const std::string at = indexed(path + ".ports", index++) + ".hostPort";
    const std::int64_t number = port.get_int("hostPort");
    if (number == 0) continue;
    const std::string key =
        port.get_string("protocol") + "/" + port.get_string("hostIP") + "/" + std::to_string(number);
    if (!taken.insert(key).second) errors.duplicate(at, key);
  }
}

void validate_restart_rule(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  constexpr std::size_t kMostCodes = 255;
  const std::string action = rule.get_string("action");
  if (action != "Restart" && action != "RestartAllContainers")
    errors.not_supported(path + ".action", action, {"Restart", "RestartAllContainers"});
  const json::Value* codes = object_at(rule, "exitCodes");
  if (codes == nullptr) return errors.required(path + ".exitCodes", "must be specified");
  if (const std::string op = codes->get_string("operator"); op != "In" && op != "NotIn")
    errors.not_supported(path + ".exitCodes.operator", op, {"In", "NotIn"});
  if (const std::size_t count = list_at(*codes, "values").size(); count > kMostCodes)
    errors.too_many(path + ".exitCodes.values", count, kMostCodes);
}

void validate_restart_policy(const json::Value& container, const std::string& path, FieldErrors& errors) {
  constexpr std::size_t kMostRules = 20;
  const json::Array& rules = list_at(container, "restartPolicyRules");
  if (container.find("restartPolicy") == nullptr) {
    if (!rules.empty())
      errors.required(path + ".restartPolicy", "must specify restartPolicy when restart rules are used");
    return;
  }
  const std::string policy = container.get_string("restartPolicy");
  if (policy != "Always" && policy != "Never" && policy != "OnFailure")
    errors.not_supported(path + ".restartPolicy", policy, {"Always", "Never", "OnFailure"});
  if (rules.size() > kMostRules)
    return errors.too_many(path + ".restartPolicyRules", rules.size(), kMostRules);
  for (std::size_t i = 0; i < rules.size(); ++i)
    validate_restart_rule(rules[i], indexed(path + ".restartPolicyRules", i), errors);
}

void validate_containers(const json::Value& spec, const std::string& path, const PodScope& scope,
                         FieldErrors& errors) {
  const json::Array& containers = list_at(spec, "containers");
  if (containers.empty()) return errors.required(path + ".containers");
  std::set<std::string> names;
  for (std::size_t i = 0; i < containers.size(); ++i) {
    const std::string at = indexed(path + ".containers", i);
    validate_container(containers[i], at, scope, errors);
    const std::string name = containers[i].get_string("name");
    if (!names.insert(name).second) errors.duplicate(at + ".name", name);
    validate_handlers(containers[i], at, scope, errors);
    validate_restart_policy(containers[i], at, errors);
  }
  std::set<std::string> host_ports;
  for (std::size_t i = 0; i < containers.size(); ++i)
    validate_host_ports(containers[i], indexed(path + ".containers", i), host_ports, errors);
}

void validate_plain_init_container(const json::Value& container, const std::string& path,
                                   FieldErrors& errors) {
  for (const char* member : {"lifecycle", "livenessProbe", "readinessProbe", "startupProbe"}) {
    if (object_at(container, member) != nullptr) errors.forbidden(path + "." + member, kNotForInit);
  }
  const json::Array& policies = list_at(container, "resizePolicy");
  for (std::size_t i = 0; i < policies.size(); ++i) {
    if (policies[i].get_string("restartPolicy") == "RestartContainer")
      errors.invalid(indexed(path + ".resizePolicy", i) + ".restartPolicy", "RestartContainer",
                     "must not be set to 'RestartContainer' for non-sidecar initContainers");
  }
}

void validate_init_containers(const json::Value& spec, const std::string& path, const PodScope& scope,
                              FieldErrors& errors) {
  std::set<std::string> names;
  for (const json::Value& container : list_at(spec, "containers")) names.insert(container.get_string("name"));
  std::size_t index = 0;
  for (const json::Value& container : list_at(spec, "initContainers")) {
    const std::string at = indexed(path + ".initContainers", index++);
    validate_container(container, at, scope, errors);
    validate_restart_policy(container, at, errors);
    const std::string name = container.get_string("name");
    if (!name.empty() && !names.insert(name).second) errors.duplicate(at + ".name", name);
    std::set<std::string> host_ports;  // init containers run one by one
    validate_host_ports(container, at, host_ports, errors);
    if (api::is_sidecar(container)) {
      validate_handlers(container, at, scope, errors);
    } else {
      validate_plain_init_container(container, at, errors);
    }
  }
}

void validate_host_network(const json::Value& spec, const std::string& path, const PodScope& scope,
                           FieldErrors& errors) {
  if (!spec.get_bool("hostNetwork")) return;
  std::size_t index = 0;
  for (const json::Value& container : list_at(spec, "containers")) {
    const std::string at = indexed(path + ".containers", index++);
    std::size_t place = 0;
    for (const json::Value& port : list_at(container, "ports")) {
      const std::string where = indexed(at + ".ports", place++) + ".hostPort";
      const std::int64_t host = port.get_int("hostPort");
      if ((scope.is_pod || host != 0) && host != port.get_int("containerPort")) {
        errors.invalid(where, static_cast<long>(host),
                       "must match `containerPort` when `hostNetwork` is true");
      }
    }
  }
}

void validate_gates(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  std::size_t index = 0;
  for (const json::Value& gate : list_at(spec, "readinessGates")) {
    const std::string type = gate.get_string("conditionType");
    errors.invalid_each(indexed(path + ".readinessGates", index++) + ".conditionType", type,
                        api::check_qualified_name(type));
  }
  std::set<std::string> seen;
  index = 0;
  for (const json::Value& gate : list_at(spec, "schedulingGates")) {
    const std::string at = indexed(path + ".schedulingGates", index++);
    const std::string name = gate.get_string("name");
    errors.invalid_each(at, name, api::check_qualified_name(name));
    if (!seen.insert(name).second) errors.duplicate(at, name);
  }
}

void validate_host_users(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const json::Value* users = spec.find("hostUsers");
  if (users == nullptr || !(*users == json::Value(false))) return;
  constexpr const char* kWhy = "when `hostUsers` is false";
  if (spec.get_bool("hostNetwork")) errors.forbidden(path + ".hostNetwork", kWhy);
  if (spec.get_bool("hostPID")) errors.forbidden(path + ".HostPID", kWhy);
  if (spec.get_bool("hostIPC")) errors.forbidden(path + ".HostIPC", kWhy);
}

void validate_names(const json::Value& spec, const std::string& path, FieldErrors& errors,
                    std::initializer_list<std::pair<const char*, NameCheck>> rules) {
  for (const auto& [key, rule] : rules) {
    if (const std::string value = spec.get_string(key); !value.empty())
      errors.invalid_each(path + "." + key, value, rule(value));
  }
}

void validate_host_aliases(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  std::size_t index = 0;
  for (const json::Value& alias : list_at(spec, "hostAliases")) {
    const std::string at = indexed(path + ".hostAliases", index++);
    const std::string ip = alias.get_string("ip");
    errors.invalid_each(at + ".ip", ip, api::check_ip(ip));
    const json::Array& names = list_at(alias, "hostnames");
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (names[i].is_string())
        errors.invalid_each(indexed(at + ".hostnames", i), names[i],
                            api::check_dns1123_subdomain(names[i].as_string()));
    }
  }
}

void validate_claims(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  std::set<std::string> names;
  std::size_t index = 0;
  for (const json::Value& claim : list_at(spec, "resourceClaims")) {
    const std::string at = indexed(path + ".resourceClaims", index++);
    const std::string name = claim.get_string("name");
    if (name.empty())
      errors.required(at + ".name");
    else if (!names.insert(name).second)
      errors.duplicate(at + ".name", name);
    else
      errors.invalid_each(at + ".name", name, api::check_dns1123_label(name));
    const bool by_name = claim.find("resourceClaimName") != nullptr;
    const bool by_template = claim.find("resourceClaimTemplateName") != nullptr;
    if (by_name && by_template) {
      errors.invalid(at, claim,
                     "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified");
    } else if (!by_name && !by_template) {
      errors.invalid(at, claim, "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`");
    }
    for (const char* member : {"resourceClaimName", "resourceClaimTemplateName"}) {
      if (const json::Value* other = claim.find(member); other != nullptr && other->is_string())
        errors.invalid_each(at + "." + member, *other, api::check_dns1123_subdomain(other->as_string()));
    }
  }
}

void validate_rest(const json::Value& spec, const std::string& path, const ControllerFields& added,
                   FieldErrors& errors) {
  validate_host_users(spec, path, errors);
  validate_names(
      spec, path, errors,
      {{"serviceAccountName", api::check_dns1123_subdomain}, {"nodeName", api::check_dns1123_subdomain}});
  if (const std::optional<std::int64_t> deadline = int_at(spec, "activeDeadlineSeconds");
      deadline && (*deadline < 1 || *deadline > INT32_MAX)) {
    errors.invalid(path + ".activeDeadlineSeconds", static_cast<long>(*deadline),
                   "must be between 1 and 2147483647, inclusive");
  }
  if (!added.sets_host_name)
    validate_names(spec, path, errors,
                   {{"hostname", api::check_dns1123_label}, {"subdomain", api::check_dns1123_label}});
  std::size_t index = 0;
  for (const json::Value& secret : list_at(spec, "imagePullSecrets"))
    validate_name_or_placeholder(secret, "name", indexed(path + ".imagePullSecrets", index++), errors);
  validate_tolerations(spec, path, errors);
  validate_host_aliases(spec, path, errors);
  validate_names(spec, path, errors,
                 {{"priorityClassName", api::check_dns1123_subdomain},
                  {"runtimeClassName", api::check_dns1123_subdomain}});
  if (const json::Value* policy = spec.find("preemptionPolicy"); policy != nullptr && policy->is_string())
    errors.one_of(path + ".preemptionPolicy", policy->as_string(), {"PreemptLowerPriority", "Never"});
  if (const json::Value* overhead = object_at(spec, "overhead")) {
    validate_resources(json::Value::object({{"limits", *overhead}}), path + ".overhead", {}, errors);
  }
  if (const json::Value* os = object_at(spec, "os")) {
    const std::string name = os->get_string("name");
    if (name.empty())
      errors.required(path + ".os.name");
    else
      errors.one_of(path + ".os", name, {"linux", "windows"});
  }
}

void validate_hostname_override(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  constexpr std::size_t kMostBytes = 64;
  const json::Value* name = spec.find("hostnameOverride");
  if (name == nullptr || !name->is_string()) return;
  const std::string at = path + ".hostnameOverride";
  for (const std::string other : {"setHostnameAsFQDN", "hostNetwork"})
    if (spec.get_bool(other)) errors.forbidden(at, "may not be specified when " + other + " is true");
  if (name->as_string().size() > kMostBytes) errors.too_long(at, kMostBytes);
  errors.invalid_each(at, *name, api::check_dns1123_subdomain(name->as_string()));
}

// The volumes are indexed only for the few pods that have a fileKeyRef.
void validate_env_file_volumes(const json::Value& spec, const std::string& path,
                               const ControllerFields& added, FieldErrors& errors) {
  TextMap<bool> is_empty_dir;
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"}) {
    const json::Array& containers = list_at(spec, list);
    for (std::size_t i = 0; i < containers.size(); ++i) {
      const json::Array& variables = list_at(containers[i], "env");
      for (std::size_t j = 0; j < variables.size(); ++j) {
        const std::string name = variables[j].get_string_path({"valueFrom", "fileKeyRef", "volumeName"});
        if (name.empty()) continue;
        if (is_empty_dir.empty())
          for (const json::Value* volume : volumes_of(spec, added))
            is_empty_dir[volume->get_string("name")] = volume->find("emptyDir") != nullptr;
        const std::string at =
            indexed(indexed(path + "." + list, i) + ".env", j) + ".valueFrom.fileKeyRef.volumeName";
        if (!is_empty_dir.contains(name))
          errors.not_found(at, name);
        else if (!is_empty_dir[name])
          errors.invalid(at, name, "referenced volume must be of type emptyDir");
      }
    }
  }
}

void validate_spec(const json::Value& spec, const std::string& path, const std::string& pod_name, bool is_pod,
                   const ControllerFields& added, FieldErrors& errors) {
  PodScope scope;
  scope.is_pod = is_pod;
  scope.grace_period_seconds = int_at(spec, "terminationGracePeriodSeconds");
  scope.restart_policy = spec.get_string("restartPolicy");
  const json::Value* users = spec.find("hostUsers");
  scope.host_users = users == nullptr || !(*users == json::Value(false));
  if (!scope.grace_period_seconds) errors.required(path + ".terminationGracePeriodSeconds");
  scope.volumes = validate_volumes(volumes_of(spec, added), path, pod_name, errors);
  for (const json::Value& claim : list_at(spec, "resourceClaims")) {
    if (!claim.get_string("name").empty()) scope.claims.insert(claim.get_string("name"));
  }
  validate_claims(spec, path, errors);
  validate_containers(spec, path, scope, errors);
  validate_init_containers(spec, path, scope, errors);
  validate_ephemeral_containers(spec, path, scope, errors);
  validate_host_network(spec, path, scope, errors);
  errors.one_of(path + ".restartPolicy", scope.restart_policy, {"Always", "OnFailure", "Never"});
  errors.one_of(path + ".dnsPolicy", spec.get_string("dnsPolicy"),
                {"ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"});
  validate_labels(spec.find("nodeSelector"), path + ".nodeSelector", errors);
  validate_pod_security(spec, path, errors);
  validate_affinity(spec, path, errors);
  validate_pod_dns(spec, path, errors);
  validate_gates(spec, path, errors);
  validate_topology_spread(spec, path, errors);
  validate_rest(spec, path, added, errors);
  validate_pod_resources(spec, path, errors);
  validate_hostname_override(spec, path, errors);
  validate_env_file_volumes(spec, path, added, errors);
  validate_pod_os(spec, path, errors);
}

const json::Value& spec_of(const json::Value& object) {
  static const json::Value empty = json::Value::object();
  const json::Value* spec = object_at(object, "spec");
  return spec == nullptr ? empty : *spec;
}

}  // namespace

void validate_pod(const json::Value& pod, FieldErrors& errors) {
  const json::Value& spec = spec_of(pod);
  validate_spec(spec, "spec", pod.get_string_path({"metadata", "name"}), true, {}, errors);
  validate_pod_annotations(pod, "", errors);
  for (const char* list : {"containers", "initContainers"}) {
    std::size_t index = 0;
    for (const json::Value& container : list_at(spec, list)) {
      const std::string at = indexed(std::string("spec.") + list, index++) + ".image";
      const std::string image = container.get_string("image");
      if (trim(image).size() != image.size())
        errors.invalid(at, image, "must not have leading or trailing whitespace");
    }
  }
}

void validate_new_pod(const json::Value& pod, FieldErrors& errors) {
  validate_pod(pod, errors);
  const json::Value& spec = spec_of(pod);
  if (!list_at(spec, "ephemeralContainers").empty())
    errors.forbidden("spec.ephemeralContainers", "cannot be set on create");
  if (!spec.get_string("nodeName").empty() && !list_at(spec, "schedulingGates").empty())
    errors.forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared");
}

void validate_pod_template(const json::Value& pod_template, const std::string& path, FieldErrors& errors,
                           const ControllerFields& added) {
  if (const json::Value* metadata = object_at(pod_template, "metadata")) {
    validate_labels(metadata->find("labels"), path + ".labels", errors);
    validate_annotations(metadata->find("annotations"), path + ".annotations", errors);
  }
  const json::Value& spec = spec_of(pod_template);
  validate_spec(spec, path + ".spec", {}, false, added, errors);
  validate_pod_annotations(pod_template, path + ".", errors);
  if (!list_at(spec, "ephemeralContainers").empty())
    errors.forbidden(path + ".spec.ephemeralContainers", "ephemeral containers not allowed in pod template");
}

std::set<std::string> sidecars_of(const json::Value& pod) {
  std::set<std::string> names;
  const json::Value* spec = object_at(pod, "spec");
  if (spec == nullptr) return names;
  for (const json::Value& container : list_at(*spec, "initContainers")) {
    if (api::is_sidecar(container)) names.insert(container.get_string("name"));
  }
  return names;
}

}  // namespace coxswain::registry
