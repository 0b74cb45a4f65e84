#include "libs/registry/kinds/core/pod_update_rules.h"

#include <algorithm>
#include <map>
#include <set>

#include "libs/api/rules/restart_rules.h"
#include "libs/registry/documents/zero_structs.h"
#include "libs/registry/kinds/core/pod_device_statuses.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/validation/pod_parts.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

constexpr const char* kUpdatable =
    "pod updates may not change fields other than `spec.containers[*].image`,"
    "`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions "
    "to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was "
    "previously negative)";

bool same_count(const json::Value& before, const json::Value& now, const char* list, FieldErrors& errors) {
  if (list_at(before, list).size() == list_at(now, list).size()) return true;
  errors.forbidden(std::string("spec.") + list, "pod updates may not add or remove containers");
  return false;
}

// Returns false if validation should stop here.
bool validate_deadline(const json::Value& before, const json::Value& now, FieldErrors& errors) {
  const std::optional<std::int64_t> old = int_at(before, "activeDeadlineSeconds");
  const std::optional<std::int64_t> next = int_at(now, "activeDeadlineSeconds");
  const std::string path = "spec.activeDeadlineSeconds";
  if (!next) {
    if (old) errors.invalid(path, nullptr, "must not update from a positive integer to nil value");
    return true;
  }
  if (*next < 0 || *next > INT32_MAX) {
    errors.invalid(path, static_cast<long>(*next), "must be between 0 and 2147483647, inclusive");
    return false;
  }
  if (!old || *old >= *next) return true;
  errors.invalid(path, static_cast<long>(*next), "must be less than or equal to previous value");
  return false;
}

void validate_added_tolerations(const json::Value& before, const json::Value& now, FieldErrors& errors) {
  // Tolerations are compared as texts with their members in one fixed order.
  const auto identity = [](const json::Value& toleration) {
    json::Value named = json::Value::array();
    for (const char* key : {"key", "operator", "value", "effect"})
      named.push_back(toleration.get_string(key));
    return json::write(named);
  };
  std::set<std::string> kept;
  for (const json::Value& toleration : list_at(now, "tolerations")) kept.insert(identity(toleration));
  for (const json::Value& old : list_at(before, "tolerations")) {
    if (kept.count(identity(old)) == 0) {
      return errors.forbidden("spec.tolerations",
                              "existing toleration can not be modified except its tolerationSeconds");
    }
  }
}

void validate_removed_gates(const json::Value& before, const json::Value& now, FieldErrors& errors) {
  std::set<std::string> old;
  for (const json::Value& gate : list_at(before, "schedulingGates")) old.insert(gate.get_string("name"));
  std::size_t index = 0;
  for (const json::Value& gate : list_at(now, "schedulingGates")) {
    const std::string at = indexed("spec.schedulingGates", index++) + ".name";
    const std::string name = gate.get_string("name");
    if (old.count(name) == 0)
      errors.forbidden(at, "only deletion is allowed, but found new scheduling gate '" + name + "'");
  }
}

// Whether a term only has further requirements at the ends of its lists. An empty term matches no node, so
// any requirement would widen it.
bool is_narrowed(const json::Value& before, const json::Value& now) {
  std::size_t old_count = 0, count = 0;
  for (const char* list : {"matchExpressions", "matchFields"}) {
    const json::Array &old = list_at(before, list), &next = list_at(now, list);
    if (next.size() < old.size() || !std::equal(old.begin(), old.end(), next.begin())) return false;
    old_count += old.size();
    count += next.size();
  }
  return old_count != 0 || count == 0;
}

// While a pod has scheduling gates, its choice of nodes may be narrowed, but never widened.
void validate_gated(const json::Value& before, const json::Value& now, FieldErrors& errors) {
  if (const json::Value* old = object_at(before, "nodeSelector")) {
    const json::Value& selector = part_of(now, "nodeSelector");
    for (const json::Member& label : old->as_object()) {
      const json::Value* value = selector.find(label.first);
      if (value != nullptr && *value == label.second) continue;
      errors.invalid("spec.nodeSelector", selector,
                     "only additions to spec.nodeSelector are allowed (no mutations or deletions)");
      break;
    }
  }
  constexpr std::string_view kKey = "requiredDuringSchedulingIgnoredDuringExecution";
  const auto terms = [&](const json::Value& spec) -> const json::Array& {
    static const json::Array none;
    const json::Value* required = spec.find_path({"affinity", "nodeAffinity", kKey});
    return required == nullptr ? none : list_at(*required, "nodeSelectorTerms");
  };
  const json::Array& old_terms = terms(before);
  const json::Array& new_terms = terms(now);
  const std::string path = "spec.affinity.nodeAffinity." + std::string(kKey) + ".nodeSelectorTerms";
  if (old_terms.empty()) return;
  if (old_terms.size() != new_terms.size()) {
    return errors.invalid(path, json::Value(new_terms),
                          "no additions/deletions to non-empty NodeSelectorTerms list are allowed");
  }
  for (std::size_t i = 0; i < old_terms.size(); ++i) {
    if (is_narrowed(old_terms[i], new_terms[i])) continue;
    errors.invalid(indexed(path, i), new_terms[i], "only additions are allowed (no mutations or deletions)");
  }
}

// Clients in Go leave out an empty `args` or `readOnly: false` when they send a pod again.
bool same_but_for_what_may_change(const json::Value& before, const json::Value& now, bool gated) {
  using api::schema::Field, api::schema::Type;
  static const Type* const spec = api::schema::find_type("io.k8s.api.core.v1.PodSpec");
  static const Type* const container = api::schema::find_type("io.k8s.api.core.v1.Container");
  static const Type* const affinity = api::schema::find_type("io.k8s.api.core.v1.Affinity");
  const IgnoredField may_change = [gated](const Type& type, const Field& field) {
    const std::string_view name = field.name;
    if (&type == container) return name == "image";
    if (&type == affinity) return gated && name == "nodeAffinity";
    return &type == spec && (name == "activeDeadlineSeconds" || name == "tolerations" ||
                             name == "terminationGracePeriodSeconds" || name == "schedulingGates" ||
                             (gated && (name == "nodeSelector" || name == "affinity")));
  };
  // A gated pod may get its first nodeAffinity, so its affinity is compared as if both specs had one.
  return same_but_for_zero_values(*spec, before, now, may_change) &&
         same_but_for_zero_values(*affinity, part_of(before, "affinity"), part_of(now, "affinity"),
                                  may_change);
}

std::string state_of(const json::Value& status) {
  for (const char* state : {"terminated", "running", "waiting"}) {
    if (const json::Value* value = status.find_path({"state", state}); value != nullptr && value->is_object())
      return state;
  }
  return {};
}

bool is_restarted(const json::Value& container, const std::string& pod_policy, std::int64_t exit_code) {
  for (const json::Value& rule : list_at(container, "restartPolicyRules")) {
    const bool is_listed =
        std::ranges::count(list_at_path(rule, {"exitCodes", "values"}), json::Value(exit_code)) != 0;
    if (api::restart_rule_matches(rule.get_string_path({"exitCodes", "operator"}), is_listed)) return true;
  }
  return api::policy_restarts(container.get_string("restartPolicy", pod_policy), exit_code != 0);
}

// A container that has terminated and will not be restarted must stay terminated.
void validate_states(const json::Value& old, const json::Value& pod, const char* list, FieldErrors& errors) {
  const bool ephemeral = std::string_view(list) == "ephemeralContainerStatuses";
  const bool init = std::string_view(list) == "initContainerStatuses";
  const std::string policy = ephemeral ? "Never" : old.get_string_path({"spec", "restartPolicy"});
  std::map<std::string, const json::Value*> with_own_policy;
  for (const char* containers : {"containers", "initContainers"}) {
    for (const json::Value& container : list_at_path(old, {"spec", containers})) {
      if (container.find("restartPolicy") != nullptr)
        with_own_policy.emplace(container.get_string("name"), &container);
      for (const json::Value& rule : list_at(container, "restartPolicyRules"))
        if (!ephemeral && rule.get_string("action") == "RestartAllContainers") return;
    }
  }
  // Init containers run again in a new sandbox. If that status were refused, the pod would keep the address
  // of the old sandbox.
  const auto has_own_policy = [](const json::Value& container) {
    return container.find("restartPolicy") != nullptr;
  };
  if (init &&
      (policy != "Never" || std::ranges::any_of(list_at_path(old, {"spec", "containers"}), has_own_policy)))
    return;
  if (policy == "Always" && with_own_policy.empty()) return;
  std::set<std::string> alive;
  for (const json::Value& status : list_at_path(pod, {"status", list})) {
    if (state_of(status) != "terminated") alive.insert(status.get_string("name"));
  }
  const json::Value plain = json::Value::object();
  const json::Array& before = list_at_path(old, {"status", list});
  for (std::size_t i = 0; i < before.size(); ++i) {
    const std::string name = before[i].get_string("name");
    if (state_of(before[i]) != "terminated" || alive.erase(name) == 0) continue;
    const auto own = with_own_policy.find(name);
    if (!is_restarted(own == with_own_policy.end() ? plain : *own->second, policy,
                      before[i].find_path({"state", "terminated"})->get_int("exitCode")))
      errors.forbidden(indexed(std::string("status.") + list, i) + ".state",
                       "may not be transitioned to non-terminated state");
  }
}

void validate_ips(const json::Value& status, const char* list, FieldErrors& errors) {
  const json::Array& ips = list_at(status, list);
  const std::string path = std::string("status.") + list;
  int v4 = 0;
  for (std::size_t i = 0; i < ips.size(); ++i) {
    const std::string ip = ips[i].get_string("ip");
    errors.invalid_each(indexed(path, i), ip, api::check_ip(ip));
    v4 += api::is_ipv4(ip) ? 1 : 0;
  }
  if (ips.size() > 2 || (ips.size() == 2 && v4 != 1)) {
    errors.invalid(path, json::Value(ips), "may specify no more than one IP for each IP family");
  }
}

void validate_status_users(const json::Value& pod, FieldErrors& errors) {
  const auto validate_id = [&](const std::string& path, std::int64_t id) {
    if (id < 0 || id > INT32_MAX) errors.invalid(path, id, "must be between 0 and 2147483647, inclusive");
  };
  for (const char* list : {"containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"}) {
    const json::Array& statuses = list_at_path(pod, {"status", list});
    for (std::size_t i = 0; i < statuses.size(); ++i) {
      const json::Value* user = object_at(part_of(statuses[i], "user"), "linux");
      if (user == nullptr) continue;
      const std::string at = indexed(std::string("status.") + list, i) + ".user.linux";
      if (pod.get_string_path({"spec", "os", "name"}) == "windows") {
        errors.forbidden(at, "cannot be set for a windows pod");
        continue;
      }
      for (const char* key : {"uid", "gid"}) validate_id(at + "." + key, user->get_int(key));
      const json::Array& groups = list_at(*user, "supplementalGroups");
      for (std::size_t j = 0; j < groups.size(); ++j)
        if (groups[j].type() == json::Type::kInt)
          validate_id(indexed(at + ".supplementalGroups", j), groups[j].as_int());
    }
  }
}

void validate_generations(const json::Value& pod, FieldErrors& errors) {
  constexpr const char* kRule = "must be a non-negative integer";
  if (const std::int64_t seen = status_of(pod).get_int("observedGeneration"); seen < 0)
    errors.invalid("status.observedGeneration", seen, kRule);
  const json::Array& conditions = list_at(status_of(pod), "conditions");
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    if (const std::int64_t seen = conditions[i].get_int("observedGeneration"); seen < 0)
      errors.invalid(indexed("status.conditions", i) + ".observedGeneration", seen, kRule);
  }
}

}  // namespace

void validate_pod_update(const json::Value& old_spec, const json::Value& spec, FieldErrors& errors) {
  if (!same_count(old_spec, spec, "containers", errors)) return;
  if (!same_count(old_spec, spec, "initContainers", errors)) return;
  if (!validate_deadline(old_spec, spec, errors)) return;
  validate_added_tolerations(old_spec, spec, errors);
  validate_removed_gates(old_spec, spec, errors);
  const bool gated = !list_at(old_spec, "schedulingGates").empty();
  if (gated) validate_gated(old_spec, spec, errors);
  const std::int64_t grace = spec.get_int("terminationGracePeriodSeconds", 30);
  const std::int64_t old_grace = old_spec.get_int("terminationGracePeriodSeconds", 30);
  const bool grace_fits = grace == old_grace || (old_grace < 0 && grace == 1);
  if (grace_fits && same_but_for_what_may_change(old_spec, spec, gated)) return;
  errors.forbidden("spec", kUpdatable);
}

void validate_pod_status(const json::Value& old, const json::Value& pod, FieldErrors& errors) {
  const json::Value* status = object_at(pod, "status");
  if (status == nullptr) return;
  std::size_t index = 0;
  for (const json::Value& condition : list_at(*status, "conditions")) {
    const std::string type = condition.get_string("type");
    errors.invalid_each(indexed("status.conditions", index++) + ".Type", type,
                        api::check_qualified_name(type));
  }
  const std::string nominated = status->get_string("nominatedNodeName");
  if (!nominated.empty() && nominated != old.get_string_path({"status", "nominatedNodeName"})) {
    errors.invalid_each("status.nominatedNodeName", nominated, api::check_dns1123_subdomain(nominated));
    if (!old.get_string_path({"spec", "nodeName"}).empty())
      errors.forbidden("status.nominatedNodeName", "may not be set on pods that are already bound to a node");
  }
  errors.immutable("status.qosClass", old.find_path({"status", "qosClass"}), status->find("qosClass"));
  validate_states(old, pod, "containerStatuses", errors);
  validate_states(old, pod, "initContainerStatuses", errors);
  validate_states(old, pod, "ephemeralContainerStatuses", errors);
  validate_ips(*status, "podIPs", errors);
  const json::Array& hosts = list_at(*status, "hostIPs");
  if (!hosts.empty() && hosts[0].get_string("ip") != status->get_string("hostIP"))
    errors.invalid("status.hostIPs[0].ip", hosts[0].get_string("ip"), "must be equal to `hostIP`");
  validate_ips(*status, "hostIPs", errors);
  validate_status_users(pod, errors);
  validate_generations(pod, errors);
  validate_device_statuses(pod, errors);
}

}  // namespace coxswain::registry
