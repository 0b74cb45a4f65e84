#include "libs/registry/kinds/core/pod_resize_rules.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "libs/api/rules/pod_amounts.h"
#include "libs/api/rules/qos.h"

namespace coxswain::registry {
namespace {

void take_member(const json::Value& from, json::Value& to, const char* name) {
  if (const json::Value* value = from.find(name))
    to.set(name, *value);
  else
    to.erase(name);
}

bool same_name(const json::Value& a, const json::Value& b) {
  return a.get_string("name") == b.get_string("name");
}

// Frees the parts of a wanted spec that a resize ignores, so that the pod is not in memory three times.
// Renamed containers stay complete, because they are validated before they are refused.
void drop_all_but_size(const json::Value& old, json::Value& spec) {
  const auto keep_only = [](json::Value& object, std::initializer_list<std::string_view> names) {
    if (!object.is_object()) return;
    object.as_object().erase_if(
        [&](const json::Member& member) { return std::ranges::count(names, member.first) == 0; });
  };
  keep_only(spec, {"resources", "initContainers", "containers"});
  for (const char* list : {"initContainers", "containers"}) {
    const json::Array& now = json::list_at(spec, list);
    if (now.empty() || !std::ranges::equal(json::list_at_path(old, {"spec", list}), now, same_name)) continue;
    for (json::Value& container : spec[list].as_array())
      keep_only(container, {"name", "resources", "resizePolicy"});
  }
}

bool validate_order(const json::Value& old_spec, const json::Value& spec, const std::string& list,
                    FieldErrors& errors) {
  const json::Array &old = json::list_at(old_spec, list), &now = json::list_at(spec, list);
  if (old.size() != now.size()) {
    errors.forbidden("spec." + list, list + " may not be added or removed on resize");
    return false;
  }
  const std::size_t before = errors.count();
  for (std::size_t i = 0; i < old.size(); ++i) {
    if (!same_name(old[i], now[i]))
      errors.forbidden(indexed("spec." + list, i) + ".name",
                       list + " may not be renamed or reordered on resize");
  }
  return errors.count() == before;
}

// `old` and `now` are containers or pod specs. `what` is the start of the error message. Returns whether a
// resource other than CPU and memory has changed.
bool validate_amounts(const json::Value& old, const json::Value& now, const std::string& path,
                      const std::string& what, FieldErrors& errors) {
  bool of_others = false;
  for (const char* list : {"requests", "limits"}) {
    api::Amounts before = api::amounts_of(old.find_path({"resources", list}));
    api::Amounts after = api::amounts_of(now.find_path({"resources", list}));
    if (!std::all_of(before.begin(), before.end(),
                     [&](const auto& amount) { return after.contains(amount.first); }))
      errors.forbidden(path + ".resources." + list, what + " " + list + " cannot be removed");
    for (const char* name : {"cpu", "memory"}) {
      before.erase(name);
      after.erase(name);
    }
    of_others = of_others || before != after;
  }
  return of_others ||
         json::list_at_path(old, {"resources", "claims"}) != json::list_at_path(now, {"resources", "claims"});
}

}  // namespace

void keep_all_but_size(const json::Value& old, json::Value& pod) {
  json::Value wanted = std::move(pod["spec"]);
  drop_all_but_size(old, wanted);
  pod = old;
  json::Value& spec = pod["spec"];
  take_member(wanted, spec, "resources");
  for (const char* list : {"initContainers", "containers"}) {
    const json::Array &before = json::list_at(spec, list), &now = json::list_at(wanted, list);
    if (!std::equal(before.begin(), before.end(), now.begin(), now.end(), same_name)) {
      take_member(wanted, spec, list);
      continue;
    }
    for (std::size_t i = 0; i < now.size(); ++i)
      for (const char* member : {"resources", "resizePolicy"})
        take_member(now[i], spec[list].as_array()[i], member);
  }
}

void validate_pod_resize(const json::Value& old_spec, const json::Value& spec, FieldErrors& errors) {
  const std::string qos = api::qos_class(old_spec);
  if (qos != api::qos_class(spec))
    errors.invalid("spec", qos, "Pod QOS Class may not change as a result of resizing");
  if (json::object_at(old_spec, "resources") != nullptr && json::object_at(spec, "resources") == nullptr)
    errors.forbidden("spec.resources", "pod-level resources cannot be removed");
  else if (validate_amounts(old_spec, spec, "spec", "pod-level resource", errors))
    errors.forbidden("spec", "only cpu and memory resources are mutable at pod-level");
  const bool in_order = validate_order(old_spec, spec, "containers", errors);
  if (!validate_order(old_spec, spec, "initContainers", errors) || !in_order) return;
  const json::Array &old_init = json::list_at(old_spec, "initContainers"),
                    &init = json::list_at(spec, "initContainers");
  for (std::size_t i = 0; i < init.size(); ++i) {
    const std::string at = indexed("spec.initContainers", i);
    if (validate_amounts(old_init[i], init[i], at, "resource", errors))
      errors.forbidden(at, "only cpu and memory resources for init or sidecar containers are mutable");
  }
  const json::Array &old = json::list_at(old_spec, "containers"), &now = json::list_at(spec, "containers");
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (validate_amounts(old[i], now[i], indexed("spec.containers", i), "resource", errors))
      errors.forbidden("spec", "only cpu and memory resources are mutable");
  }
}

}  // namespace coxswain::registry
