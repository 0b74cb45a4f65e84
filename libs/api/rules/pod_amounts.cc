#include "libs/api/rules/pod_amounts.h"

#include "libs/api/rules/pod_sum.h"
#include "libs/api/rules/sidecar.h"
#include "libs/common/json/members.h"

namespace coxswain::api {
namespace {

struct Needs {
  Amounts amounts;
  void add(const Needs& more) {
    for (const auto& [name, amount] : more.amounts) amounts[name].add(amount);
  }
  void raise_to_sum(const Needs& running, const Needs& more) {
    for (const auto& [name, amount] : more.amounts) {
      const auto found = running.amounts.find(name);
      Quantity sum = found == running.amounts.end() ? Quantity() : found->second;
      sum.add(amount);
      const auto own = amounts.try_emplace(name, sum).first;
      if (sum > own->second) own->second = sum;
    }
  }
};

using Statuses = std::map<std::string, const json::Value*>;  // keyed by container name

Statuses statuses_in(const json::Value* status) {
  Statuses out;
  if (status == nullptr) return out;
  for (const char* list : {"containerStatuses", "initContainerStatuses"})
    for (const json::Value& container : json::list_at(*status, list))
      out.emplace(container.get_string("name"), &container);
  return out;
}

Needs needs_of(const json::Value& container, std::string_view list, const Statuses& statuses) {
  Needs out{amounts_of(container.find_path({"resources", list}))};
  const auto status = statuses.empty() ? statuses.end() : statuses.find(container.get_string("name"));
  if (status == statuses.end()) return out;
  out.raise_to_sum({}, {amounts_of(status->second->find_path({"resources", list}))});
  if (list == "requests") out.raise_to_sum({}, {amounts_of(status->second->find("allocatedResources"))});
  return out;
}

}  // namespace

bool is_pod_level_resource(std::string_view name) {
  return name == "cpu" || name == "memory" || name.starts_with("hugepages-");
}

Amounts amounts_of(const json::Value* list) {
  Amounts out;
  if (list == nullptr || !list->is_object()) return out;
  for (const json::Member& member : list->as_object()) {
    const json::Value& value = member.second;
    if (!value.is_string() && !value.is_number()) continue;
    const auto amount = Quantity::parse(value.is_string() ? value.as_string() : json::write(value));
    if (amount.ok()) out.emplace(member.first, *amount);
  }
  return out;
}

json::Value to_json(const Amounts& amounts) {
  json::Object out;
  out.reserve(amounts.size());
  for (const auto& [name, amount] : amounts) out.append(name, amount.to_string());
  return out;
}

Amounts container_amounts(const json::Value& spec, std::string_view list, const json::Value* status) {
  const Statuses statuses = statuses_in(status);
  PodSum<Needs> sum;
  for (const json::Value& container : json::list_at(spec, "containers"))
    sum.add_container(needs_of(container, list, statuses));
  for (const json::Value& container : json::list_at(spec, "initContainers"))
    sum.add_init_container(needs_of(container, list, statuses), is_sidecar(container));
  return sum.total().amounts;
}

Amounts pod_amounts(const json::Value& spec, std::string_view list, const json::Value* status) {
  Amounts out = container_amounts(spec, list, status);
  const Amounts wanted = amounts_of(spec.find_path({"resources", list}));
  if (wanted.empty()) return out;
  Amounts held = amounts_of(status == nullptr ? nullptr : status->find_path({"resources", list}));
  Amounts after_resize = status == nullptr ? out : container_amounts(spec, list);
  for (const auto& [name, amount] : wanted) {
    if (!is_pod_level_resource(name)) continue;
    Quantity& total = out[name];
    // A limit of 0 means unlimited, and a limit that a resize has just added is not in force yet.
    const bool is_new = !held.contains(name) && total > after_resize[name];
    const bool caps_containers = list == "limits" && amount.sign() > 0 && !is_new;
    if (caps_containers || amount > total) total = amount;
    if (held[name] > total) total = held[name];
  }
  return out;
}

Amounts pod_amounts_with_overhead(const json::Value& spec, std::string_view list, const json::Value* status) {
  Amounts out = pod_amounts(spec, list, status);
  for (const auto& [name, amount] : amounts_of(spec.find("overhead"))) {
    const auto own = out.find(name);
    const bool limited = own != out.end() && !own->second.is_zero();
    if (list == "requests" || limited) out[name].add(amount);
  }
  return out;
}

}  // namespace coxswain::api
