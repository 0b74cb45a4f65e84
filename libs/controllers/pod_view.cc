#include "libs/controllers/pod_view.h"

#include <algorithm>
#include <ranges>

#include "libs/api/rules/ephemeral_volume.h"
#include "libs/api/rules/mirror_pod.h"
#include "libs/api/rules/quota_usage.h"
#include "libs/api/rules/sidecar.h"
#include "libs/client/informer.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/controllers/job_pod.h"
#include "libs/controllers/ownership.h"

namespace coxswain::controllers {
namespace {

std::int64_t time_at(const json::Value& value, std::string_view key) {
  std::int64_t ms = 0;
  return parse_rfc3339(value.get_string(key), &ms) ? ms : 0;
}

// Reads the node name from the term that the DaemonSet controller writes:
// {"key":"metadata.name","operator":"In","values":[NODE]}.
std::string node_of_affinity(const json::Value& spec) {
  const auto& terms = json::list_at_path(
      spec,
      {"affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms"});
  for (const json::Value& term : terms) {
    for (const json::Value& field : json::list_at(term, "matchFields")) {
      const json::Array& values = json::list_at(field, "values");
      if (field.get_string("key") == "metadata.name" && field.get_string("operator") == "In" &&
          values.size() == 1 && values.front().is_string()) {
        return values.front().as_string();
      }
    }
  }
  return {};
}

}  // namespace

PodView::PodView() = default;
PodView::~PodView() = default;
PodView::PodView(const PodView&) = default;
PodView::PodView(PodView&&) noexcept = default;
PodView& PodView::operator=(const PodView&) = default;
PodView& PodView::operator=(PodView&&) noexcept = default;

void from_json(const json::Value& value, PodView& pod) {
  read_metadata(value, pod.metadata);
  pod.bound_ms = pod.metadata.created_ms;
  pod.overdue_ms = api::pod_overdue_ms(value);
  const auto cost =
      value.get_string_path({"metadata", "annotations", "controller.kubernetes.io/pod-deletion-cost"});
  pod.deletion_cost = parse_int64(cost).value_or(0);
  pod.mirror = api::is_mirror_pod(value);
  pod.has_finalizers = !list_at_path(value, {"metadata", "finalizers"}).empty();
  if (const auto* metadata = value.find("metadata"); metadata != nullptr)
    pod.waits_for_finalizers =
        pod.has_finalizers && pod.metadata.deleting && metadata->get_int("deletionGracePeriodSeconds") == 0;
  pod.job = read_job_pod(value);
  if (const auto* spec = value.find("spec")) {
    pod.node = spec->get_string("nodeName");
    if (pod.node.empty()) pod.wanted_node = node_of_affinity(*spec);
    pod.hostname = spec->get_string("hostname");
    pod.subdomain = spec->get_string("subdomain");
    std::vector<api::core::v1::Toleration> tolerations;
    for (const auto& toleration : list_at(*spec, "tolerations"))
      from_json(toleration, tolerations.emplace_back());
    pod.tolerations = api::Tolerations(std::move(tolerations));
    for (const auto& volume : list_at(*spec, "volumes")) {
      std::string claim = volume.get_string_path({"persistentVolumeClaim", "claimName"});
      if (!claim.empty()) pod.claims.push_back({std::move(claim)});
      if (volume.find("ephemeral") != nullptr)
        pod.claims.push_back({api::ephemeral_claim_name(pod.metadata.name, volume.get_string("name")), true});
    }
    const auto add_ports = [&pod](const json::Value& container) {
      for (const auto& port : list_at(container, "ports")) {
        const std::string name = port.get_string("name");
        if (name.empty()) continue;
        pod.named_ports.push_back({name, port.get_string("protocol", "TCP"),
                                   static_cast<std::int32_t>(port.get_int("containerPort"))});
      }
    };
    for (const auto& container : list_at(*spec, "containers")) add_ports(container);
    for (const auto& container : list_at(*spec, "initContainers"))
      if (api::is_sidecar(container)) add_ports(container);
  }
  const auto* status = value.find("status");
  if (status == nullptr) return;
  pod.phase = status->get_string("phase");
  for (const auto& ip : list_at(*status, "podIPs")) pod.ips.push_back(ip.get_string("ip"));
  if (pod.ips.empty() && !status->get_string("podIP").empty()) pod.ips.push_back(status->get_string("podIP"));
  // A node can repeat a condition. The first one counts, because patches change that one.
  for (const auto& condition : std::views::reverse(list_at(*status, "conditions"))) {
    if (condition.get_string("type") == "PodScheduled" && condition.get_string("status") == "True")
      pod.bound_ms = std::max(pod.bound_ms, time_at(condition, "lastTransitionTime"));
    if (condition.get_string("type") == "DisruptionTarget") {
      pod.disrupted = condition.get_string("status") == "True";
      pod.drained = condition.get_string("reason") == "EvictionByEvictionAPI";
    }
    if (condition.get_string("type") != "Ready") continue;
    pod.ready = condition.get_string("status") == "True";
    pod.ready_since_ms = time_at(condition, "lastTransitionTime");
  }
  for (const auto& container : list_at(*status, "containerStatuses")) {
    pod.restarts = std::max(pod.restarts, static_cast<std::int32_t>(container.get_int("restartCount")));
  }
}

std::vector<std::string> node_of(const PodView& pod) { return {pod.node}; }

}  // namespace coxswain::controllers
