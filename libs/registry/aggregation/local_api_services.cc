#include "libs/registry/aggregation/local_api_services.h"

#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

struct GroupPriority {
  std::string_view name;
  int group = 1000;
  int version = 15;
};

// The group priorities that Kubernetes uses.
constexpr GroupPriority kGroupPriorities[] = {{"v1.", 18000, 1},
                                              {"v1.apiregistration.k8s.io", 18000},
                                              {"v1.apps", 17800},
                                              {"v1.events.k8s.io", 17750},
                                              {"v1.authentication.k8s.io", 17700},
                                              {"v1.authorization.k8s.io", 17600},
                                              {"v1.autoscaling", 17500},
                                              {"v2.autoscaling", 17500, 30},
                                              {"v1.batch", 17400},
                                              {"v1.certificates.k8s.io", 17300},
                                              {"v1.networking.k8s.io", 17200},
                                              {"v1.policy", 17100},
                                              {"v1.rbac.authorization.k8s.io", 17000},
                                              {"v1.storage.k8s.io", 16800},
                                              {"v1.apiextensions.k8s.io", 16700},
                                              {"v1.admissionregistration.k8s.io", 16700},
                                              {"v1.scheduling.k8s.io", 16600},
                                              {"v1.coordination.k8s.io", 16500},
                                              {"v1.node.k8s.io", 16300},
                                              {"v1.discovery.k8s.io", 16200},
                                              {"v1.resource.k8s.io", 16200, 21},
                                              {"v1.flowcontrol.apiserver.k8s.io", 16100, 21}};

GroupPriority priority_of_version(std::string_view name) {
  for (const GroupPriority& priority : kGroupPriorities) {
    if (priority.name == name) return priority;
  }
  return {name, 1000, 100};
}

}  // namespace

int priority_of_local_group(const std::string& group) { return priority_of_version("v1." + group).group; }

std::map<std::string, json::Value> local_api_services(const Catalogue& catalogue) {
  std::map<std::string, json::Value> all;
  for (const api::schema::Resource* kind : catalogue.served()) {
    const std::string name = std::string(kind->version).append(".").append(kind->group);
    if (kind->group == "apiregistration.k8s.io" || all.contains(name)) continue;
    const GroupPriority priority = priority_of_version(name);
    json::Value& object = all[name];
    object["metadata"].set("name", name);
    object["metadata"]["labels"].set(kAutomanagedLabel, kind->custom ? "true" : "onstart");
    object.set("spec", json::Value::object({{"group", kind->group},
                                            {"version", kind->version},
                                            {"groupPriorityMinimum", priority.group},
                                            {"versionPriority", priority.version}}));
  }
  return all;
}

json::Value restored_api_service(const json::Value& stored, const json::Value& wanted, bool at_start) {
  const auto is_kept = [at_start](const json::Value& object) {
    const std::string label = object.get_string_path({"metadata", "labels", kAutomanagedLabel});
    return label == "true" || (at_start && label == "onstart");
  };
  if (!is_kept(stored) || !is_kept(wanted) || spec_of(stored) == spec_of(wanted)) return nullptr;
  json::Value restored = stored;
  restored.set("spec", spec_of(wanted));
  return restored;
}

}  // namespace coxswain::registry
