#include "libs/registry/validation/pod_resources.h"

#include "libs/api/rules/pod_amounts.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

void validate_container_limits(const json::Value& spec, const std::string& path, const api::Amounts& limits,
                               FieldErrors& errors) {
  std::size_t index = 0;
  for (const json::Value& container : list_at(spec, "containers")) {
    for (const auto& [name, amount] : api::amounts_of(container.find_path({"resources", "limits"}))) {
      const auto of_pod = limits.find(name);
      if (of_pod != limits.end() && amount > of_pod->second)
        errors.invalid(indexed(path + ".containers", index) + "[" + name + "].limits", amount.to_string(),
                       "must be less than or equal to pod limits of " + of_pod->second.to_string());
    }
    ++index;
  }
}

}  // namespace

void validate_pod_resources(const json::Value& spec, const std::string& spec_path, FieldErrors& errors) {
  const json::Value* resources = object_at(spec, "resources");
  if (resources == nullptr) return;
  const std::string path = spec_path + ".resources";
  if (spec.get_string_path({"os", "name"}) == "windows")
    return errors.forbidden(path, "may not be set for a windows pod");
  if (!list_at(*resources, "claims").empty())
    return errors.forbidden(path + ".claims", "claims may not be set for Resources at pod-level");
  for (const char* list : {"limits", "requests"}) {
    const json::Value* amounts = object_at(*resources, list);
    if (amounts != nullptr && amounts->as_object().size() > kMostPodResources)
      return errors.too_many(path + "." + list, amounts->as_object().size(), kMostPodResources);
  }
  validate_resources(*resources, path, {}, errors);
  for (const std::string list : {"requests", "limits"}) {
    const api::Amounts sums = api::container_amounts(spec, list);
    for (const auto& [name, amount] : api::amounts_of(resources->find(list))) {
      const std::string at = keyed(path + "." + list, name);
      const auto sum = sums.find(name);
      if (!api::is_pod_level_resource(name))
        errors.not_supported(at, name, {"cpu", "hugepages-", "memory"});
      else if (sum != sums.end() && sum->second > amount &&
               (list == "requests" || !is_overcommit_allowed(name)))
        errors.invalid(at, amount.to_string(),
                       "must be greater than or equal to aggregate container " + list + " of " +
                           sum->second.to_string());
    }
  }
  validate_container_limits(spec, path, api::amounts_of(resources->find("limits")), errors);
}

}  // namespace coxswain::registry
