// A pod gets its priority and preemptionPolicy from its PriorityClass, or from the default class.
#include "libs/registry/admission/plugin.h"
#include "libs/registry/kinds/scheduling/global_default.h"

namespace coxswain::registry {
namespace {

constexpr const char* kGroup = "scheduling.k8s.io";
constexpr const char* kClasses = "priorityclasses";

const json::Value* default_class(AdmissionView& view) {
  return view.find_holder(kGroup, kClasses, kGlobalDefaultClaim);
}

// `priority_class` is null if the pod names no class and there is no default class.
std::string set_priority(json::Value& spec, const json::Value* priority_class) {
  const std::int64_t priority = priority_class == nullptr ? 0 : priority_class->get_int("value");
  if (const json::Value* given = spec.find("priority");
      given != nullptr && !given->is_null() && spec.get_int("priority") != priority) {
    return "the integer value of priority (" + std::to_string(spec.get_int("priority")) +
           ") must not be provided in pod spec; priority admission controller computed " +
           std::to_string(priority) + " from the given PriorityClass name";
  }
  const std::string policy = priority_class == nullptr
                                 ? "PreemptLowerPriority"
                                 : priority_class->get_string("preemptionPolicy", "PreemptLowerPriority");
  const std::string asked = spec.get_string("preemptionPolicy", policy);
  if (asked != policy) {
    return "the string value of PreemptionPolicy (" + asked +
           ") must not be provided in pod spec; priority admission controller computed " + policy +
           " from the given PriorityClass name";
  }
  spec.set("priority", priority);
  spec.set("preemptionPolicy", policy);
  return {};
}

std::string admit_new_pod(AdmissionView& view, json::Value& pod) {
  const std::string name = pod.get_string_path({"spec", "priorityClassName"});
  json::Value& spec = pod["spec"];
  if (!name.empty()) {
    const json::Value* named = view.find(kGroup, kClasses, "", name);
    return named == nullptr ? "no PriorityClass with name " + name + " was found" : set_priority(spec, named);
  }
  const json::Value* found = default_class(view);
  if (found != nullptr) spec.set("priorityClassName", found->get_string_path({"metadata", "name"}));
  return set_priority(spec, found);
}

// An update that omits the pod's priority keeps the old value.
void keep_priority(const json::Value& old, json::Value& pod) {
  for (const char* key : {"priority", "preemptionPolicy"}) {
    const json::Value* before = old.find_path({"spec", key});
    const json::Value* now = pod.find_path({"spec", key});
    if (before != nullptr && (now == nullptr || now->is_null())) pod["spec"].set(key, *before);
  }
}

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.writes("", "pods")) return {};
  if (operation.old == nullptr) return admit_new_pod(view, operation.object);
  keep_priority(*operation.old, operation.object);
  return {};
}

// The default class holds a claim (Strategy::claims), which already prevents a second default. This check
// exists so that the error can name the current default class.
std::string refuse_second_default(AdmissionView& view, const Operation& operation) {
  if (!operation.writes(kGroup, kClasses) || !operation.object.get_bool("globalDefault")) return {};
  const json::Value* found = default_class(view);
  const std::string name = found == nullptr ? "" : found->get_string_path({"metadata", "name"});
  if (found == nullptr || (operation.old != nullptr && name == operation.name)) return {};
  return "PriorityClass " + name + " is already marked as default. Only one default can exist";
}

}  // namespace

AdmissionPlugin priority() {
  return {.name = "Priority", .order = 50, .mutate = mutate, .validate = refuse_second_default};
}

}  // namespace coxswain::registry
