// The RuntimeClass of a new pod must exist. The pod gets the overhead and the scheduling constraints of the
// class.
#include <algorithm>
#include <limits>

#include "libs/api/meta/quantity.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

// --- tolerations -----------------------------------------------------------------------------------

constexpr std::int64_t kForever = std::numeric_limits<std::int64_t>::max();

// Returns a group key. The tolerations of a group differ only in tolerationSeconds.
std::string group_of(std::string_view key, std::string_view op, std::string_view value,
                     std::string_view effect) {
  return json::write(json::Value::array({key, op, value, effect}));
}

struct Toleration {
  explicit Toleration(const json::Value& document)
      : key(document.get_string("key")),
        op(document.get_string("operator")),
        value(op == "Exists" ? "" : document.get_string("value")),
        effect(document.get_string("effect")),
        seconds(effect == "NoExecute" ? document.get_int("tolerationSeconds", kForever) : kForever),
        group(group_of(key, op, value, effect)) {}
  std::string key, op, value, effect;
  std::int64_t seconds;
  std::string group;

  // Returns the other groups whose tolerations cover this one, provided that they last as long.
  std::vector<std::string> wider_groups() const {
    std::vector<std::string> groups;
    const auto add = [&](std::string_view effect_of_group) {
      groups.push_back(group_of("", "Exists", "", effect_of_group));
      groups.push_back(group_of(key, "Exists", "", effect_of_group));
      if (op != "Equal") return;
      groups.push_back(group_of(key, "Equal", value, effect_of_group));
      groups.push_back(group_of(key, "", value, effect_of_group));
    };
    add(effect);
    if (!effect.empty()) add("");
    groups.erase(std::remove(groups.begin(), groups.end(), group), groups.end());
    return groups;
  }
};

// Merges the tolerations of both lists, and drops those that another one covers. The cost grows with their
// number, not with its square.
json::Array merge_tolerations(const json::Array& own, const json::Array& of_class) {
  std::vector<std::pair<const json::Value*, Toleration>> all;
  for (const json::Array* list : {&own, &of_class}) {
    for (const json::Value& toleration : *list) all.emplace_back(&toleration, Toleration(toleration));
  }
  TextMap<std::int64_t> longest;  // the longest duration in each group
  for (const auto& [document, toleration] : all) {
    std::int64_t& seconds = longest.try_emplace(toleration.group, toleration.seconds).first->second;
    seconds = std::max(seconds, toleration.seconds);
  }
  const auto covers = [&](const std::string& group, std::int64_t seconds) {
    const auto found = longest.find(group);
    return found != longest.end() && found->second >= seconds;
  };
  json::Array merged;
  TextSet taken;  // the groups that are already in `merged`
  for (const auto& [document, toleration] : all) {
    const std::vector<std::string> wider = toleration.wider_groups();
    const bool superfluous =
        toleration.seconds < longest.at(toleration.group) ||
        std::any_of(wider.begin(), wider.end(),
                    [&, seconds = toleration.seconds](const std::string& g) { return covers(g, seconds); });
    if (!superfluous && taken.insert(toleration.group).second) merged.push_back(*document);
  }
  return merged;
}

// --- the plugin ------------------------------------------------------------------------------------

bool has_same_amounts(const json::Object& own, const json::Object& fixed) {
  return own.size() == fixed.size() && std::all_of(own.begin(), own.end(), [&](const json::Member& member) {
           const json::Value* other = fixed.find(member.first);
           if (other == nullptr || !other->is_string() || !member.second.is_string()) return false;
           const auto a = api::Quantity::parse(member.second.as_string()),
                      b = api::Quantity::parse(other->as_string());
           return a.ok() && b.ok() && *a == *b;
         });
}

// As in Kubernetes, the quantities of a pod are rounded, but not those of a class. So if the class has a
// finer overhead than 1m, a pod cannot state it, and is refused after a webhook has changed the pod.
std::string set_overhead(json::Value& spec, const json::Value& overhead) {
  static const json::Value none = json::Value::object();
  const json::Value* fixed = object_at(overhead, "podFixed");
  const json::Value* own = object_at(spec, "overhead");
  if (own != nullptr && !own->as_object().empty() &&
      !has_same_amounts(own->as_object(), (fixed == nullptr ? none : *fixed).as_object()))
    return "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";
  if (fixed == nullptr) {
    spec.erase("overhead");
    return {};
  }
  json::Value rounded = *fixed;
  for (json::Member& amount : rounded.as_object()) round_to_milli(amount.second);
  spec.set("overhead", std::move(rounded));
  return {};
}

std::string set_scheduling(json::Value& spec, const json::Value& scheduling) {
  if (const json::Value* selector = object_at(scheduling, "nodeSelector")) {
    json::Value& own = spec["nodeSelector"];
    if (!own.is_object()) own = json::Value::object();
    for (const json::Member& label : selector->as_object()) {
      const json::Value* value = own.find(label.first);
      if (value != nullptr && !(*value == label.second)) {
        return "conflict: runtimeClass.scheduling.nodeSelector[" + label.first +
               "] = " + selector->get_string(label.first) + "; pod.spec.nodeSelector[" + label.first +
               "] = " + own.get_string(label.first);
      }
      own.set(label.first, label.second);
    }
  }
  json::Array tolerations =
      merge_tolerations(list_at(spec, "tolerations"), list_at(scheduling, "tolerations"));
  if (!tolerations.empty()) spec.set("tolerations", std::move(tolerations));
  return {};
}

// Returns null if the pod names no RuntimeClass, or if the class does not exist.
const json::Value* class_of(AdmissionView& view, const json::Value& pod) {
  const std::string name = pod.get_string_path({"spec", "runtimeClassName"});
  return name.empty() ? nullptr : view.find("node.k8s.io", "runtimeclasses", "", name);
}

bool is_new_pod(const Operation& operation) {
  return operation.writes("", "pods") && operation.old == nullptr;
}

// Runs before the pod is validated, as in Kubernetes, so that a missing class is reported first.
std::string mutate(AdmissionView& view, Operation& operation) {
  if (!is_new_pod(operation)) return {};
  const json::Value* runtime_class = class_of(view, operation.object);
  json::Value& spec = operation.object["spec"];
  if (runtime_class == nullptr) {
    const json::Value* name = spec.find("runtimeClassName");
    if (name == nullptr || !name->is_string()) return {};
    return "pod rejected: RuntimeClass " + json::write(*name) + " not found";
  }
  if (const json::Value* overhead = object_at(*runtime_class, "overhead")) {
    if (std::string why = set_overhead(spec, *overhead); !why.empty()) return why;
  }
  const json::Value* scheduling = object_at(*runtime_class, "scheduling");
  return scheduling == nullptr ? "" : set_scheduling(spec, *scheduling);
}

std::string refuse_own_overhead(AdmissionView& view, const Operation& operation) {
  if (!is_new_pod(operation)) return {};
  const json::Value* overhead = operation.object.find_path({"spec", "overhead"});
  if (overhead == nullptr || overhead->is_null()) return {};
  const json::Value* runtime_class = class_of(view, operation.object);
  if (runtime_class != nullptr && object_at(*runtime_class, "overhead") != nullptr) return {};
  return "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
}

}  // namespace

AdmissionPlugin runtime_class() {
  return {.name = "RuntimeClass", .order = 80, .mutate = mutate, .validate = refuse_own_overhead};
}

}  // namespace coxswain::registry
