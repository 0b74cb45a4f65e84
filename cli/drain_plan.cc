#include "cli/drain_plan.h"

#include <algorithm>
#include <map>

#include "libs/api/meta/controller_reference.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

// The names of pods, by the reason for which they are mentioned.
using PodsByReason = std::map<std::string, std::vector<std::string>>;

std::string reasons_text(const PodsByReason& reasons, const std::string& prefix) {
  std::vector<std::string> parts;
  for (const auto& [reason, pods] : reasons) parts.push_back(prefix + reason + ": " + join(pods, ", "));
  return join(parts, "; ");
}

bool has_empty_dir(const json::Value& pod) {
  return std::ranges::any_of(json::list_at_path(pod, {"spec", "volumes"}),
                             [](const json::Value& volume) { return volume.find("emptyDir") != nullptr; });
}

}  // namespace

bool DrainRules::skips(const json::Value& pod, std::int64_t now_unix_ms) const {
  std::int64_t deleted_ms = 0;
  return skip_deleted_after_s > 0 &&
         parse_rfc3339(pod.get_string_path({"metadata", "deletionTimestamp"}), &deleted_ms) &&
         (now_unix_ms - deleted_ms) / 1000 > skip_deleted_after_s;
}

DrainPlan plan_drain(std::vector<Item> pods, const DrainRules& rules, const DaemonSetExists& exists,
                     std::int64_t now_unix_ms) {
  DrainPlan plan;
  PodsByReason warnings, refusals;
  for (Item& item : pods) {
    const json::Value& pod = item.object;
    const bool is_mirror =
        pod.find_path({"metadata", "annotations", "kubernetes.io/config.mirror"}) != nullptr;
    if (is_mirror || rules.skips(pod, now_unix_ms)) continue;
    const std::string phase = pod.get_string_path({"status", "phase"}), name = item.ns + "/" + item.name;
    const bool is_alive = phase != "Succeeded" && phase != "Failed";
    const json::Value* owner = api::controller_reference(pod);
    const bool of_daemon_set = is_alive && owner != nullptr && owner->get_string("kind") == "DaemonSet" &&
                               owner->get_string("apiVersion") == "apps/v1";
    if (of_daemon_set && exists(item.ns, owner->get_string("name"))) {
      if (rules.ignore_daemon_sets)
        warnings["ignoring DaemonSet-managed Pods"].push_back(name);
      else
        refusals["DaemonSet-managed Pods (use --ignore-daemonsets to ignore)"].push_back(name);
      continue;
    }
    const auto needs = [&](bool allowed, const std::string& what, const std::string& flag) {
      (allowed ? warnings["deleting " + what] : refusals[what + " (use " + flag + " to override)"])
          .push_back(name);
    };
    if (is_alive && has_empty_dir(pod))
      needs(rules.delete_empty_dirs, "Pods with local storage", "--delete-emptydir-data");
    if (is_alive && owner == nullptr) needs(rules.force, "Pods that declare no controller", "--force");
    if (of_daemon_set) needs(rules.force, "Pods whose DaemonSet does not exist", "--force");
    plan.pods.push_back(std::move(item));
  }
  plan.warning = reasons_text(warnings, "");
  plan.refusal = reasons_text(refusals, "cannot delete ");
  return plan;
}

}  // namespace coxswain::cli
