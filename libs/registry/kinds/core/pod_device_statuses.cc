#include "libs/registry/kinds/core/pod_device_statuses.h"

#include "libs/common/base/text_map.h"

namespace coxswain::registry {
namespace {

void validate_claim_statuses(const json::Value& pod, FieldErrors& errors) {
  TextSet claims, seen;
  for (const json::Value& claim : list_at_path(pod, {"spec", "resourceClaims"}))
    claims.insert(claim.get_string("name"));
  std::size_t index = 0;
  for (const json::Value& status : list_at_path(pod, {"status", "resourceClaimStatuses"})) {
    const std::string at = indexed("status.resourceClaimStatuses", index++);
    const std::string name = status.get_string("name");
    if (!claims.contains(name))
      errors.invalid(at + ".name", name, "must match the name of an entry in `spec.resourceClaims`");
    if (!seen.insert(name).second) errors.duplicate(at + ".name", name);
    if (const json::Value* claim = status.find("resourceClaimName"); claim && claim->is_string())
      errors.invalid_each(at + ".resourceClaimName", *claim,
                          api::check_dns1123_subdomain(claim->as_string()));
  }
}

// The resources that each container requests. A claim counts as "claim:NAME" or "claim:NAME/REQUEST".
TextMap<TextSet> resources_by_container(const json::Value& pod) {
  TextMap<TextSet> all;
  for (const char* list : {"initContainers", "containers"}) {
    for (const json::Value& container : list_at_path(pod, {"spec", list})) {
      TextSet& names = all[container.get_string("name")];
      if (const json::Value* requests = container.find_path({"resources", "requests"});
          requests != nullptr && requests->is_object())
        for (const json::Member& request : requests->as_object()) names.insert(request.first);
      for (const json::Value& claim : list_at_path(container, {"resources", "claims"})) {
        const std::string request = claim.get_string("request");
        names.insert("claim:" + claim.get_string("name") + (request.empty() ? "" : "/" + request));
      }
    }
  }
  return all;
}

void validate_extended_claim(const json::Value& pod, const json::Value& status, FieldErrors& errors) {
  const std::string path = "status.extendedResourceClaimStatus";
  const TextMap<TextSet> containers = resources_by_container(pod);
  const json::Array& mappings = list_at(status, "requestMappings");
  if (mappings.empty())
    errors.required(path + ".requestMappings", "at least one request mapping is required");
  TextSet seen;
  for (std::size_t i = 0; i < mappings.size(); ++i) {
    const std::string at = indexed(path + ".requestMappings", i);
    const std::string name = mappings[i].get_string("containerName"),
                      resource = mappings[i].get_string("resourceName"),
                      request = mappings[i].get_string("requestName");
    if (const auto container = containers.find(name); container == containers.end()) {
      errors.invalid(at + ".containerName", name,
                     "must match the name of an entry in spec.initContainers.name or spec.containers.name");
    } else if (!container->second.contains(resource)) {
      errors.invalid(at + ".resourceName", resource,
                     "must match the extended resource name of an entry in "
                     "spec.initContainers.resources.requests or spec.containers.resources.requests");
    }
    errors.invalid_each(path + ".requestName", request, api::check_dns1123_label(request));
    if (seen.insert(name + " " + resource + " " + request).second) continue;
    for (const char* member : {"containerName", "resourceName", "requestName"})
      errors.duplicate(at + "." + member, mappings[i].get_string(member));
  }
  if (const std::string claim = status.get_string("resourceClaimName"); claim.empty())
    errors.required(path + ".resourceClaimName");
  else
    errors.invalid_each(path + ".resourceClaimName", claim, api::check_dns1123_subdomain(claim));
}

// `requested` is null if the pod has no such container.
void validate_health(const json::Value& resource, const TextSet* requested, const std::string& path,
                     FieldErrors& errors) {
  constexpr std::size_t kMostMessageBytes = 1024;
  if (const std::string name = resource.get_string("name");
      requested != nullptr && !requested->contains(name)) {
    errors.invalid(path + ".name", name,
                   name.starts_with("claim:")
                       ? "must match one of the container's resource claims in a format "
                         "'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty"
                       : "must match one of the container's resource requests");
  }
  TextSet seen;
  std::size_t index = 0;
  for (const json::Value& device : list_at(resource, "resources")) {
    const std::string at = indexed(path + ".resources", index++), id = device.get_string("resourceID");
    errors.supported(at + ".health", device.get_string("health"), {"Healthy", "Unhealthy", "Unknown"});
    const std::size_t bytes = device.get_string("message").size();
    if (bytes == 0 && device.find("message") != nullptr)
      errors.required(at + ".message", "must be non-empty if specified");
    if (bytes > kMostMessageBytes) errors.too_long(at + ".message", kMostMessageBytes);
    if (!seen.insert(id).second) errors.duplicate(at + ".resourceID", id);
  }
}

void validate_allocated_resources(const json::Value& pod, const std::string& list, FieldErrors& errors) {
  TextMap<TextSet> containers;  // few pods need it
  const json::Array& statuses = list_at_path(pod, {"status", list});
  for (std::size_t i = 0; i < statuses.size(); ++i) {
    const json::Array& resources = list_at(statuses[i], "allocatedResourcesStatus");
    if (resources.empty()) continue;
    const std::string at = indexed("status." + list, i) + ".allocatedResourcesStatus";
    if (list == "ephemeralContainerStatuses") {
      errors.forbidden(at, "must not be specified in container status");
      continue;
    }
    if (containers.empty()) containers = resources_by_container(pod);
    const auto own = containers.find(statuses[i].get_string("name"));
    for (std::size_t j = 0; j < resources.size(); ++j)
      validate_health(resources[j], own == containers.end() ? nullptr : &own->second, indexed(at, j), errors);
  }
}

}  // namespace

void validate_device_statuses(const json::Value& pod, FieldErrors& errors) {
  validate_claim_statuses(pod, errors);
  if (const json::Value* status = pod.find_path({"status", "extendedResourceClaimStatus"}))
    validate_extended_claim(pod, *status, errors);
  for (const char* list : {"containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"})
    validate_allocated_resources(pod, list, errors);
}

}  // namespace coxswain::registry
