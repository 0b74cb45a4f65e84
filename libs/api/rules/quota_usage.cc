#include "libs/api/rules/quota_usage.h"

#include <algorithm>
#include <array>
#include <set>
#include <vector>

#include "libs/api/rules/qos.h"
#include "libs/api/rules/selector.h"
#include "libs/api/rules/storage_class.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::api {
namespace {

constexpr std::string_view kOfClass = ".storageclass.storage.k8s.io/";
constexpr std::string_view kDevices = ".deviceclass.resource.k8s.io/devices";
constexpr std::string_view kImplicitDevices = "deviceclass.resource.kubernetes.io/";
constexpr std::int64_t kMostDevices = 32;  // the limit per ResourceClaim

Quantity one() { return Quantity::from_int(1); }

template <std::size_t N>
bool is_one_of(std::string_view name, const std::array<std::string_view, N>& names) {
  return std::ranges::contains(names, name);
}

// --- pods ------------------------------------------------------------------------------------------

constexpr std::array<std::string_view, 3> kCompute = {"cpu", "memory", "ephemeral-storage"};

// Whether this is an extended resource, such as "example.com/gpu".
bool is_extended(std::string_view name) {
  if (name.starts_with(kImplicitDevices)) return true;
  return name.contains('/') && !name.contains("kubernetes.io/");
}

bool pods_use(std::string_view name) {
  if (name == "pods" || is_one_of(name, kCompute)) return true;
  if (name.starts_with("limits.")) return is_one_of(name.substr(7), kCompute);
  const bool requests = name.starts_with("requests.");
  if (requests) name.remove_prefix(9);
  if (name.starts_with("hugepages-")) return true;
  return requests && (is_one_of(name, kCompute) || is_extended(name));
}

bool is_limited_in_time(const json::Value& pod) {
  const json::Value* seconds = pod.find_path({"spec", "activeDeadlineSeconds"});
  return seconds != nullptr && seconds->type() == json::Type::kInt && seconds->as_int() >= 0;
}

// Each change of the spec increments the generation, and so does the first deletion.
bool has_original_spec(const json::Value& pod) {
  const json::Value* metadata = pod.find("metadata");
  return metadata != nullptr &&
         metadata->get_int("generation") == (metadata->get_string("deletionTimestamp").empty() ? 1 : 2);
}

void add_pod(const json::Value& pod, std::int64_t now_unix_ms, Amounts& out) {
  const std::string phase = pod.get_string_path({"status", "phase"});
  if (phase == "Succeeded" || phase == "Failed") return;
  const std::int64_t overdue_ms = pod_overdue_ms(pod);
  if (overdue_ms != 0 && now_unix_ms > overdue_ms) return;
  out["pods"] = one();
  const json::Value* spec = pod.find("spec");
  if (spec == nullptr) return;
  // Only a resize lets a pod hold more than its spec says. Otherwise a node could use up the quota with a
  // false status.
  const json::Value* status = has_original_spec(pod) ? nullptr : pod.find("status");
  for (const auto& [name, amount] : pod_amounts_with_overhead(*spec, "requests", status)) {
    const bool both = is_one_of(name, kCompute) || name.starts_with("hugepages-");
    if (both) out[name] = amount;
    if (both || is_extended(name)) out["requests." + name] = amount;
  }
  for (const auto& [name, amount] : pod_amounts_with_overhead(*spec, "limits", status))
    if (is_one_of(name, kCompute)) out["limits." + name] = amount;
}

bool names_other_namespaces(const json::Value& affinity) {
  const auto does = [](const json::Value& term) {
    return !json::list_at(term, "namespaces").empty() ||
           json::object_at(term, "namespaceSelector") != nullptr;
  };
  for (const char* kind : {"podAffinity", "podAntiAffinity"}) {
    const json::Value* terms = json::object_at(affinity, kind);
    if (terms == nullptr) continue;
    for (const json::Value& term : json::list_at(*terms, "requiredDuringSchedulingIgnoredDuringExecution"))
      if (does(term)) return true;
    for (const json::Value& term : json::list_at(*terms, "preferredDuringSchedulingIgnoredDuringExecution")) {
      const json::Value* weighted = json::object_at(term, "podAffinityTerm");
      if (weighted != nullptr && does(*weighted)) return true;
    }
  }
  return false;
}

// --- other kinds -----------------------------------------------------------------------------------

void add_service(const json::Value& service, Amounts& out) {
  const std::string type = service.get_string_path({"spec", "type"});
  const json::Array& ports = json::list_at_path(service, {"spec", "ports"});
  out["services"] = one();
  const bool balanced = type == "LoadBalancer";
  out["services.loadbalancers"] = Quantity::from_int(balanced ? 1 : 0);
  std::int64_t count = 0;
  const json::Value* allocates = service.find_path({"spec", "allocateLoadBalancerNodePorts"});
  if (balanced && allocates != nullptr && *allocates == json::Value(false))
    count =
        std::count_if(ports.begin(), ports.end(), [](const auto& p) { return p.get_int("nodePort") != 0; });
  else if (balanced || type == "NodePort")
    count = static_cast<std::int64_t>(ports.size());
  out["services.nodeports"] = Quantity::from_int(count);
}

void add_volume_claim(const json::Value& claim, Amounts& out) {
  const std::string storage_class = storage_class_of(claim);
  const auto add = [&](const char* name, const Quantity& amount) {
    out[name] = amount;
    if (!storage_class.empty()) out[storage_class + std::string(kOfClass) + name] = amount;
  };
  add("persistentvolumeclaims", one());
  const Amounts requests = amounts_of(claim.find_path({"spec", "resources", "requests"}));
  const auto asked = requests.find("storage");
  if (asked == requests.end()) return;
  Quantity storage = asked->second;
  const Amounts allocated = amounts_of(claim.find_path({"status", "allocatedResources"}));
  if (const auto has = allocated.find("storage"); has != allocated.end() && has->second > storage)
    storage = has->second;  // a volume never shrinks
  if (!storage.is_whole()) storage = Quantity::from_int(storage.value());
  add("requests.storage", storage);
}

std::vector<std::string> attribute_classes(const json::Value& claim) {
  std::vector<std::string> out = {
      claim.get_string_path({"spec", "volumeAttributesClassName"}),
      claim.get_string_path({"status", "currentVolumeAttributesClassName"}),
      claim.get_string_path({"status", "modifyVolumeStatus", "targetVolumeAttributesClassName"})};
  std::erase(out, "");
  return out;
}

std::int64_t devices_of(const json::Value& request) {
  const std::string mode = request.get_string("allocationMode", "ExactCount");
  if (mode == "All") return kMostDevices;  // the worst case
  return mode == "ExactCount" ? request.get_int("count", 1) : 0;
}

void add_device_claim(const json::Value& claim, Amounts& out) {
  const auto add = [&](const std::string& device_class, std::int64_t devices) {
    out[device_class + std::string(kDevices)].add(Quantity::from_int(devices));
  };
  for (const json::Value& request : json::list_at_path(claim, {"spec", "devices", "requests"})) {
    // Only one alternative is chosen, so the largest count of each device class is charged.
    std::map<std::string, std::int64_t> most;
    for (const json::Value& choice : json::list_at(request, "firstAvailable")) {
      std::int64_t& devices = most[choice.get_string("deviceClassName")];
      devices = std::max(devices, devices_of(choice));
    }
    for (const auto& [device_class, devices] : most) add(device_class, devices);
    const json::Value* exactly = json::object_at(request, "exactly");
    if (most.empty() && exactly != nullptr) add(exactly->get_string("deviceClassName"), devices_of(*exactly));
  }
}

// --- scopes ----------------------------------------------------------------------------------------

// `term` has an operator and values; without an operator it is Exists.
bool term_holds(const json::Value& term, const std::string* value) {
  const auto op = label_operator(term.get_string("operator", "Exists"));
  if (!op) return false;
  return holds(*op, json::strings_in(json::list_at(term, "values")), value);
}

}  // namespace

bool adds_limits(const json::Value& quota, const json::Value* hard) {
  const Amounts enforced = amounts_of(quota.find_path({"status", "hard"}));
  return std::ranges::any_of(amounts_of(hard),
                             [&](const auto& most) { return !enforced.contains(most.first); });
}

std::int64_t pod_overdue_ms(const json::Value& pod) {
  const json::Value* metadata = pod.find("metadata");
  if (metadata == nullptr) return 0;
  std::int64_t deadline_ms = 0;
  if (!parse_rfc3339(metadata->get_string("deletionTimestamp"), &deadline_ms)) return 0;
  constexpr std::int64_t kMostSeconds = std::int64_t{1} << 40;
  return deadline_ms +
         std::clamp<std::int64_t>(metadata->get_int("deletionGracePeriodSeconds"), 0, kMostSeconds) * 1000;
}

QuotaKind::QuotaKind(std::string_view group, std::string_view resource)
    : count_("count/" + std::string(resource) + (group.empty() ? "" : "." + std::string(group))) {
  constexpr std::array<std::string_view, 4> kOlder = {"configmaps", "resourcequotas",
                                                      "replicationcontrollers", "secrets"};
  if (resource == "events" && (group.empty() || group == "events.k8s.io")) type_ = Type::kNever;
  if (group == "resource.k8s.io" && resource == "resourceclaims") type_ = Type::kDeviceClaims;
  if (!group.empty()) return;
  if (resource == "pods") type_ = Type::kPods;
  if (resource == "services") type_ = Type::kServices;
  if (resource == "persistentvolumeclaims") type_ = Type::kVolumeClaims;
  const auto* older = std::find(kOlder.begin(), kOlder.end(), resource);
  if (older != kOlder.end()) other_count_ = *older;
}

bool QuotaKind::uses(std::string_view name) const {
  if (type_ == Type::kNever) return false;
  if (name == count_ || (!other_count_.empty() && name == other_count_)) return true;
  switch (type_) {
    case Type::kPods:
      return pods_use(name);
    case Type::kServices:
      return name == "services" || name == "services.nodeports" || name == "services.loadbalancers";
    case Type::kVolumeClaims: {
      const std::size_t at = name.find(kOfClass);
      if (at != std::string_view::npos) name.remove_prefix(at + kOfClass.size());
      return name == "persistentvolumeclaims" || name == "requests.storage";
    }
    case Type::kDeviceClaims:
      return name.ends_with(kDevices);
    default:
      return false;
  }
}

Amounts QuotaKind::usage(const json::Value& object, std::int64_t now_unix_ms) const {
  Amounts out;
  if (type_ == Type::kNever) return out;
  out[count_] = one();
  if (!other_count_.empty()) out[std::string(other_count_)] = one();
  if (type_ == Type::kPods) add_pod(object, now_unix_ms, out);
  if (type_ == Type::kServices) add_service(object, out);
  if (type_ == Type::kVolumeClaims) add_volume_claim(object, out);
  if (type_ == Type::kDeviceClaims) add_device_claim(object, out);
  return out;
}

bool QuotaKind::in_scopes(const json::Value& quota, const json::Value& object) const {
  static const json::Value exists = json::Value::object();
  for (const json::Value& scope : json::list_at_path(quota, {"spec", "scopes"}))
    if (!scope.is_string() || !in_scope(scope.as_string(), exists, object)) return false;
  for (const json::Value& term : json::list_at_path(quota, {"spec", "scopeSelector", "matchExpressions"}))
    if (!in_scope(term.get_string("scopeName"), term, object)) return false;
  return true;
}

bool QuotaKind::in_scope(std::string_view scope, const json::Value& term, const json::Value& object) const {
  if (type_ == Type::kVolumeClaims && scope == "VolumeAttributesClass") {
    const std::vector<std::string> classes = attribute_classes(object);
    if (classes.empty()) return term_holds(term, nullptr);
    return std::any_of(classes.begin(), classes.end(),
                       [&](const auto& name) { return term_holds(term, &name); });
  }
  const json::Value* spec = json::object_at(object, "spec");
  if (type_ != Type::kPods || spec == nullptr) return false;
  if (scope == "Terminating") return is_limited_in_time(object);
  if (scope == "NotTerminating") return !is_limited_in_time(object);
  if (scope == "BestEffort") return std::string_view(qos_class(*spec)) == "BestEffort";
  if (scope == "NotBestEffort") return std::string_view(qos_class(*spec)) != "BestEffort";
  if (scope == "PriorityClass") {
    const std::string name = spec->get_string("priorityClassName");
    return term_holds(term, name.empty() ? nullptr : &name);
  }
  const json::Value* affinity = json::object_at(*spec, "affinity");
  return scope == "CrossNamespacePodAffinity" && affinity != nullptr && names_other_namespaces(*affinity);
}

std::string QuotaKind::missing(const Amounts& names, const json::Value& object) const {
  const json::Value* spec = json::object_at(object, "spec");
  if (type_ != Type::kPods || spec == nullptr) return {};
  if (const json::Value* own = json::object_at(*spec, "resources")) {
    if (!amounts_of(own->find("requests")).empty() || !amounts_of(own->find("limits")).empty()) return {};
  }
  std::string out;
  for (const char* name :
       {"cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory"}) {
    if (names.find(std::string_view(name)) == names.end()) continue;
    const std::string_view text = name;
    const std::string_view list = text.starts_with("limits.") ? "limits" : "requests";
    const std::string_view resource = text.substr(text.find('.') + 1);  // npos + 1 is 0
    std::set<std::string> containers;
    for (const char* member : {"containers", "initContainers"}) {
      for (const json::Value& container : json::list_at(*spec, member))
        if (container.find_path({"resources", list, resource}) == nullptr)
          containers.insert(container.get_string("name"));
    }
    if (containers.empty()) continue;
    out += (out.empty() ? "must specify " : "; ") + std::string(text) + " for: ";
    for (const std::string& container : containers)
      out += (container == *containers.begin() ? "" : ",") + container;
  }
  return out;
}

}  // namespace coxswain::api
