// PriorityClasses: names for the priorities of pods. admission/priority.cc gives them to pods.
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/scheduling/global_default.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kSystemPrefix = "system-";
constexpr std::int64_t kHighestOfUsers = 1'000'000'000;

std::vector<json::Value> system_objects() {
  const auto system_class = [](const char* name, int value, const char* description) {
    return json::Value::object({{"metadata", json::Value::object({{"name", name}})},
                                {"value", value},
                                {"description", description}});
  };
  return {system_class("system-node-critical", 2'000'001'000,
                       "For pods that a node needs, and that cannot move to another one."),
          system_class("system-cluster-critical", 2'000'000'000,
                       "For pods that the cluster needs, and that can move to another node.")};
}

// Returns why the class is not a system class, or "" if it is one.
std::string why_not_of_system(const std::string& name, const json::Value& object) {
  for (const json::Value& known : system_objects()) {
    if (known.get_string_path({"metadata", "name"}) != name) continue;
    const std::int64_t value = known.get_int("value");
    if (object.get_int("value") != value)
      return "value of " + name + " PriorityClass must be " + std::to_string(value);
    if (object.get_bool("globalDefault")) return "globalDefault of " + name + " PriorityClass must be false";
    return {};
  }
  return name + " is not a known system priority class";
}

const char* forbids_deletion(const json::Value& object) {
  const std::string name = object.get_string_path({"metadata", "name"});
  for (const json::Value& known : system_objects()) {
    if (known.get_string_path({"metadata", "name"}) == name)
      return "this is a system priority class and cannot be deleted";
  }
  return nullptr;
}

void rules(const json::Value& object, FieldErrors& errors) {
  const std::string name = object.get_string_path({"metadata", "name"});
  if (name.starts_with(kSystemPrefix)) {
    if (const std::string why = why_not_of_system(name, object); !why.empty()) {
      errors.forbidden(
          "metadata.name",
          "priority class names with 'system-' prefix are reserved for system use only. error: " + why);
    }
  } else if (object.get_int("value") > kHighestOfUsers) {
    errors.forbidden(
        "value", "maximum allowed value of a user defined priority is " + std::to_string(kHighestOfUsers));
  }
  errors.one_of("preemptionPolicy", object.get_string("preemptionPolicy"), {"PreemptLowerPriority", "Never"});
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  if (object.get_int("value") != old.get_int("value"))
    errors.forbidden("value", "may not be changed in an update.");
  errors.immutable("preemptionPolicy", old.find("preemptionPolicy"), object.find("preemptionPolicy"));
}

// Pods without a class get the default one. Only one class can be the default.
void claims(const json::Value& object, std::vector<std::string>& out) {
  if (object.get_bool("globalDefault")) out.emplace_back(kGlobalDefaultClaim);
}

// The generation stays 1, as in Kubernetes: updates of a class do not increment it.
void prepare_create(const Context&, json::Value& object) { object["metadata"].set("generation", 1); }

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Global-Default") return object.get_bool("globalDefault");
  return nullptr;
}

}  // namespace

Kind scheduling_priority_class() {
  return {"scheduling.k8s.io",
          "PriorityClass",
          {.prepare_create = prepare_create,
           .validate_create = validate<rules>,
           .system_objects = system_objects,
           .validate_update = validate_update,
           .claims = claims,
           .forbids_deletion = forbids_deletion,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
