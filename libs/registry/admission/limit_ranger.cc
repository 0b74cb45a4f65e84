// Enforces LimitRanges. Containers of new pods get the namespace's defaults for missing requests and limits.
// Pods and PersistentVolumeClaims that ask for too little or too much are refused.
#include <cstdio>
#include <set>
#include <vector>

#include "libs/api/rules/pod_amounts.h"
#include "libs/api/rules/qos.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

using api::Amounts;
using api::Quantity;

constexpr const char* kAnnotation = "kubernetes.io/limit-ranger";

// Limits the number of defaults, so that a small request cannot produce a large object.
constexpr std::size_t kMostDefaults = 10'000;  // the total for all containers of a pod
// The error list is capped, because users control the size of both the LimitRanges and the pod.
constexpr std::size_t kMostErrors = 100;

// --- defaults --------------------------------------------------------------------------------------

struct Defaults {
  json::Object requests, limits;
};

// The defaults of the last item win.
Defaults defaults_of(const json::Value& limit_range) {
  Defaults out;
  for (const json::Value& item : json::list_at_path(limit_range, {"spec", "limits"})) {
    if (item.get_string("type") != "Container") continue;
    for (const auto& [member, amounts] :
         {std::pair("defaultRequest", &out.requests), std::pair("default", &out.limits)}) {
      const json::Value* given = json::object_at(item, member);
      if (given == nullptr) continue;
      for (const json::Member& amount : given->as_object()) amounts->set(amount.first, amount.second);
    }
  }
  return out;
}

// Returns the names of the added resources, such as "cpu, memory", or an empty string.
std::string add_missing(const json::Object& defaults, std::string_view list, json::Value& container) {
  std::set<std::string> added;
  for (const json::Member& amount : defaults) {
    if (container.find_path({"resources", list, amount.first}) != nullptr) continue;
    container["resources"][list].set(amount.first, amount.second);
    added.insert(amount.first);
  }
  std::string out;
  for (const std::string& name : added) out += (out.empty() ? "" : ", ") + name;
  return out;
}

// `left` is the number of defaults that the pod may still get from all LimitRanges together.
std::string set_defaults(const json::Value& limit_range, json::Value& pod, std::size_t& left) {
  const Defaults defaults = defaults_of(limit_range);
  const std::size_t each = defaults.requests.size() + defaults.limits.size();
  if (each == 0) return {};
  std::string done;
  const auto note = [&](const std::string& names, const char* what, const std::string& container) {
    if (!names.empty()) done += (done.empty() ? "" : "; ") + names + what + container;
  };
  for (const auto& [member, title] :
       {std::pair("containers", "container "), std::pair("initContainers", "init container ")}) {
    json::Value* containers = pod.find_path({"spec", member});
    if (containers == nullptr || !containers->is_array()) continue;
    for (json::Value& container : containers->as_array()) {
      if (left < each) {
        return "the LimitRange " + limit_range.get_string_path({"metadata", "name"}) +
               " has too many defaults for the containers of this pod: at most " +
               std::to_string(kMostDefaults) + " are filled in";
      }
      left -= each;
      const std::string name = title + container.get_string("name");
      note(add_missing(defaults.requests, "requests", container), " request for ", name);
      note(add_missing(defaults.limits, "limits", container), " limit for ", name);
    }
  }
  if (done.empty()) return {};
  pod["metadata"]["annotations"].set(kAnnotation, "LimitRanger plugin set: " + done);
  // Recomputes qosClass, which depends on these defaults and cannot change after the pod is created.
  if (json::Value* qos = pod.find_path({"status", "qosClass"})) *qos = api::qos_class(*pod.find("spec"));
  return {};
}

// --- limits ----------------------------------------------------------------------------------------

class Check {
 public:
  void pod(const json::Value& limit_range, const json::Value& spec) {
    for (const json::Value& item : json::list_at_path(limit_range, {"spec", "limits"})) {
      const std::string type = item.get_string("type");
      const Limits limits(item);
      if (type == "Pod")
        check(type, limits, {api::pod_amounts(spec, "requests"), api::pod_amounts(spec, "limits")});
      if (type != "Container") continue;
      for (const char* member : {"containers", "initContainers"}) {
        for (const json::Value& container : json::list_at(spec, member)) {
          check(type, limits,
                {api::amounts_of(container.find_path({"resources", "requests"})),
                 api::amounts_of(container.find_path({"resources", "limits"}))});
        }
      }
    }
  }

  void volume_claim(const json::Value& limit_range, const json::Value& claim) {
    const Amounts requests = api::amounts_of(claim.find_path({"spec", "resources", "requests"}));
    for (const json::Value& item : json::list_at_path(limit_range, {"spec", "limits"})) {
      const std::string type = item.get_string("type");
      if (type != "PersistentVolumeClaim") continue;
      const Limits limits(item);
      for (const auto& [name, least] : limits.min) check_min(type, name, least, {requests, {}});
      for (const auto& [name, most] : limits.max) {
        const Quantity* request = find(requests, name);
        if (request == nullptr || *request > most) fail("maximum", type, name, most, "request", request);
      }
    }
  }

  // Returns "[a, b]", or a single error without brackets.
  std::string text() const {
    std::string out;
    for (const std::string& error : errors_) out += (out.empty() ? "" : ", ") + error;
    return errors_.size() > 1 ? "[" + out + "]" : out;
  }

 private:
  struct Limits {
    explicit Limits(const json::Value& item)
        : min(api::amounts_of(item.find("min"))),
          max(api::amounts_of(item.find("max"))),
          ratio(api::amounts_of(item.find("maxLimitRequestRatio"))) {}
    Amounts min, max, ratio;
  };
  struct Needs {
    Amounts requests, limits;
  };

  static const Quantity* find(const Amounts& amounts, const std::string& name) {
    const auto found = amounts.find(name);
    return found == amounts.end() ? nullptr : &found->second;
  }

  void check(const std::string& type, const Limits& limits, const Needs& needs) {
    for (const auto& [name, least] : limits.min) check_min(type, name, least, needs);
    for (const auto& [name, most] : limits.max) check_max(type, name, most, needs);
    for (const auto& [name, most] : limits.ratio) check_ratio(type, name, most, needs);
  }

  void check_min(const std::string& type, const std::string& name, const Quantity& least,
                 const Needs& needs) {
    const Quantity *request = find(needs.requests, name), *limit = find(needs.limits, name);
    if (request == nullptr || *request < least) return fail("minimum", type, name, least, "request", request);
    if (limit != nullptr && *limit < least) fail("minimum", type, name, least, "limit", limit);
  }

  void check_max(const std::string& type, const std::string& name, const Quantity& most, const Needs& needs) {
    const Quantity *request = find(needs.requests, name), *limit = find(needs.limits, name);
    if (limit == nullptr || *limit > most) return fail("maximum", type, name, most, "limit", limit);
    if (request != nullptr && *request > most) fail("maximum", type, name, most, "request", request);
  }

  void check_ratio(const std::string& type, const std::string& name, const Quantity& most,
                   const Needs& needs) {
    const Quantity *request = find(needs.requests, name), *limit = find(needs.limits, name);
    const std::string begin =
        name + " max limit to request ratio per " + type + " is " + most.to_string() + ", but ";
    if (request == nullptr || request->is_zero())
      return add(begin + "no request is specified or request is 0");
    if (limit == nullptr || limit->is_zero()) return add(begin + "no limit is specified or limit is 0");
    const double ratio =
        static_cast<double>(limit->milli_value()) / static_cast<double>(request->milli_value());
    if (ratio * 1000 <= static_cast<double>(most.milli_value())) return;
    char shown[64];
    std::snprintf(shown, sizeof shown, "%f", ratio);
    add(begin + "provided ratio is " + shown);
  }

  // `asked` is null if the object does not specify the quantity.
  void fail(const char* bound, const std::string& type, const std::string& name, const Quantity& limit,
            const char* what, const Quantity* asked) {
    const std::string begin =
        std::string(bound) + " " + name + " usage per " + type + " is " + limit.to_string();
    if (asked == nullptr) return add(begin + ".  No " + what + " is specified");
    add(begin + ", but " + what + " is " + asked->to_string());
  }

  void add(std::string error) {
    if (errors_.size() < kMostErrors && seen_.insert(error).second) errors_.push_back(std::move(error));
  }

  std::vector<std::string> errors_;
  std::set<std::string> seen_;
};

// --- the plugin ------------------------------------------------------------------------------------

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.writes("", "pods") || operation.old != nullptr) return {};
  std::size_t left = kMostDefaults;
  for (const auto& limit_range : view.list("", "limitranges", operation.ns)) {
    if (std::string why = set_defaults(*limit_range, operation.object, left); !why.empty()) return why;
  }
  return {};
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  const bool is_resize =
      operation.group.empty() && operation.resource == "pods" && operation.subresource == "resize";
  const bool sizes_pod = is_resize || (operation.writes("", "pods") && operation.old == nullptr);
  if (!sizes_pod && !operation.writes("", "persistentvolumeclaims")) return {};
  const json::Value* spec = json::object_at(operation.object, "spec");
  const bool deleting =
      operation.old != nullptr && operation.old->find_path({"metadata", "deletionTimestamp"}) != nullptr;
  if (spec == nullptr || (deleting && !is_resize)) return {};
  for (const auto& limit_range : view.list("", "limitranges", operation.ns)) {
    Check check;
    if (sizes_pod)
      check.pod(*limit_range, *spec);
    else
      check.volume_claim(*limit_range, operation.object);
    if (std::string why = check.text(); !why.empty()) return why;
  }
  return {};
}

}  // namespace

AdmissionPlugin limit_ranger() {
  return {.name = "LimitRanger", .order = 10, .mutate = mutate, .validate = refuse};
}

}  // namespace coxswain::registry
