#include "cli/apply/workload_pods.h"

#include "cli/change.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::string_view kClaimOfTemplate = "from-template-";

// The DaemonSet controller adds these, so that its pods also run on nodes that are cordoned or unhealthy.
void tolerate_node_conditions(json::Value& spec) {
  json::Array tolerations = json::list_at(spec, "tolerations");
  const auto add = [&](const std::string& condition, const char* effect) {
    tolerations.push_back(json::Value::object(
        {{"key", "node.kubernetes.io/" + condition}, {"operator", "Exists"}, {"effect", effect}}));
  };
  for (const char* condition : {"not-ready", "unreachable"}) add(condition, "NoExecute");
  for (const char* condition : {"disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"})
    add(condition, "NoSchedule");
  if (spec.get_bool("hostNetwork")) add("network-unavailable", "NoSchedule");
  spec.set("tolerations", std::move(tolerations));
}

void add_claims_of_templates(const json::Array& templates, json::Value& spec) {
  json::Array volumes = json::list_at(spec, "volumes");
  for (const json::Value& claim : templates) {
    const std::string name = claim.get_string_path({"metadata", "name"});
    std::erase_if(volumes, [&](const json::Value& volume) { return volume.get_string("name") == name; });
    volumes.push_back(json::Value::object({{"name", name}}));
    volumes.back()["persistentVolumeClaim"].set("claimName", std::string(kClaimOfTemplate) + name);
  }
  if (!volumes.empty()) spec.set("volumes", std::move(volumes));
}

}  // namespace

std::optional<WorkloadPods> new_pods_of(const json::Value& before, const json::Value& after) {
  const std::string kind = after.get_string("apiVersion") + " " + after.get_string("kind");
  if (kind == "v1 Pod") return before.is_null() ? std::optional(WorkloadPods{after}) : std::nullopt;
  const bool is_cron = kind == "batch/v1 CronJob", is_job = is_cron || kind == "batch/v1 Job";
  const bool is_daemon = kind == "apps/v1 DaemonSet";
  const bool rolls = is_daemon || kind == "apps/v1 Deployment" || kind == "apps/v1 StatefulSet";
  if (!is_job && !rolls && kind != "apps/v1 ReplicaSet" && kind != "v1 ReplicationController") return {};
  const auto spec_of = [&](const json::Value& object) {
    const json::Value* spec =
        is_cron ? object.find_path({"spec", "jobTemplate", "spec"}) : object.find("spec");
    json::Value copy = spec == nullptr ? json::Value() : *spec;
    member_at(copy, {"template", "spec"});
    return copy;
  };
  const auto count_of = [&](const json::Value& spec) {
    const std::int64_t count = spec.get_int(is_job ? "parallelism" : "replicas", 1);
    return std::max<std::int64_t>(0, is_job ? std::min(count, spec.get_int("completions", count)) : count);
  };
  json::Value spec = spec_of(after), old_spec = spec_of(before);
  WorkloadPods pods{spec["template"], count_of(spec), is_daemon};
  const bool makes_all = before.is_null() || ((rolls || is_cron) && spec["template"] != old_spec["template"]);
  if (!makes_all) pods.count -= count_of(old_spec);
  if (pods.count <= 0) return {};
  if (makes_all && rolls && !before.is_null()) pods.replaces = spec["selector"];
  pods.pod.set("apiVersion", "v1");
  pods.pod.set("kind", "Pod");
  json::Value& metadata = member_at(pods.pod, {"metadata"});
  metadata.erase("name");
  metadata.set("generateName", after.get_string_path({"metadata", "name"}) + "-");
  metadata.set("namespace", after.get_string_path({"metadata", "namespace"}));
  if (is_daemon) tolerate_node_conditions(pods.pod["spec"]);
  add_claims_of_templates(json::list_at(spec, "volumeClaimTemplates"), pods.pod["spec"]);
  return pods;
}

json::Value placement_request(const WorkloadPods& pods, json::Value pod,
                              const std::set<std::string>& future_claims) {
  const std::string ns = pod.get_string_path({"metadata", "namespace"});
  json::Value& spec = member_at(pod, {"spec"});
  json::Array volumes = json::list_at(spec, "volumes");
  for (json::Value& volume : volumes) {
    const std::string claim = volume.get_string_path({"persistentVolumeClaim", "claimName"});
    if (volume.find("ephemeral") || claim.starts_with(kClaimOfTemplate) ||
        future_claims.contains(ns + "/" + claim))
      volume =
          json::Value::object({{"name", volume.get_string("name")}, {"emptyDir", json::Value::object()}});
  }
  spec.set("volumes", std::move(volumes));
  // These can be long or secret, and do not matter to the scheduler.
  for (const char* list : {"containers", "initContainers"}) {
    json::Array containers = json::list_at(spec, list);
    for (json::Value& container : containers)
      for (const char* field : {"env", "command", "args", "volumeDevices"}) container.erase(field);
    spec.set(list, std::move(containers));
  }
  pod.erase("status");
  for (const char* field : {"annotations", "managedFields"}) member_at(pod, {"metadata"}).erase(field);
  json::Value request = json::Value::object({{"pod", std::move(pod)}});
  pods.on_every_node ? request.set("onEveryNode", true) : request.set("replicas", pods.count);
  if (!pods.replaces.is_null()) request.set("replaces", pods.replaces);
  return request;
}

}  // namespace coxswain::cli
