#include "libs/registry/subresources/pods/eviction_budget.h"

#include <string>

#include "libs/api/rules/selector.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"
#include "libs/registry/documents/conditions.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostDisruptedPods = 2000;
constexpr const char* kAllowed = "DisruptionAllowed";

const json::Value* condition_of(const json::Value& object, std::string_view type) {
  for (const json::Value& condition : json::list_at_path(object, {"status", "conditions"}))
    if (condition.get_string("type") == type) return &condition;
  return nullptr;
}

// Evicting a pod that is not running, or is already being deleted, is not a disruption.
bool needs_no_budget(const json::Value& pod) {
  const std::string phase = pod.get_string_path({"status", "phase"});
  return phase == "Succeeded" || phase == "Failed" || phase == "Pending" ||
         pod.find_path({"metadata", "deletionTimestamp"}) != nullptr;
}

bool selects(const json::Value& budget, const json::Value& pod) {
  const json::Value* selector = budget.find_path({"spec", "selector"});
  if (selector == nullptr || selector->is_null()) return false;
  const auto read = api::LabelSelector::from_json(*selector);
  return read.ok() && read->matches(pod.find_path({"metadata", "labels"}));
}

api::Status too_soon(const std::string& why, int retry_after_seconds) {
  api::Status status = api::too_many_requests(
      "Cannot evict pod as it would violate the pod's disruption budget.", retry_after_seconds);
  status.causes.push_back({"DisruptionBudget", why, ""});
  return status;
}

api::Status none_allowed(const json::Value& budget, const json::Value& status) {
  const std::string name = budget.get_string_path({"metadata", "name"});
  const json::Value* condition = condition_of(budget, kAllowed);
  const bool denied = condition != nullptr && condition->get_string("status") == "False" &&
                      !condition->get_string("message").empty();
  const std::int64_t wanted = status.get_int("desiredHealthy"), healthy = status.get_int("currentHealthy");
  std::string why = "The disruption budget " + name;
  if (denied && condition->get_string("reason") == "SyncFailed") {
    why +=
        " does not allow evicting pods currently because it failed sync: " + condition->get_string("message");
  } else if (healthy <= wanted) {
    why += " needs " + std::to_string(wanted) + " healthy pods and has " + std::to_string(healthy) +
           " currently";
  } else {
    why += " does not allow evicting pods currently";
    if (denied) why += " (" + condition->get_string("reason") + "): " + condition->get_string("message");
  }
  return too_soon(why, 0);
}

// Whether a pod that is not ready can be evicted without using up the budget: while enough other pods are
// healthy, or always with the unhealthyPodEvictionPolicy AlwaysAllow.
bool spares_unhealthy(const json::Value& budget, const json::Value& status, const json::Value& pod) {
  const json::Value* ready = condition_of(pod, "Ready");
  if (ready != nullptr && ready->get_string("status") == "True") return false;
  if (budget.get_string_path({"spec", "unhealthyPodEvictionPolicy"}) == "AlwaysAllow") return true;
  const std::int64_t wanted = status.get_int("desiredHealthy");
  return wanted > 0 && status.get_int("currentHealthy") >= wanted;
}

void forbid_more(json::Value& status, std::int64_t now_unix_ms) {
  json::Value denied = json::Value::object({{"type", kAllowed},
                                            {"status", "False"},
                                            {"observedGeneration", status.get_int("observedGeneration")},
                                            {"lastTransitionTime", format_rfc3339(now_unix_ms)},
                                            {"reason", "InsufficientPods"},
                                            {"message", ""}});
  set_condition(status, std::move(denied));
}

api::ApiResult<json::Value> take_disruption(const json::Value& budget, const json::Value& pod,
                                            std::int64_t now_unix_ms) {
  const std::string name = budget.get_string_path({"metadata", "name"});
  json::Value changed = budget;
  json::Value& status = changed["status"];
  if (!status.is_object()) status = json::Value::object();
  const json::Value* metadata = budget.find("metadata");
  if (spares_unhealthy(budget, status, pod)) return json::Value();
  if (status.get_int("observedGeneration") < metadata->get_int("generation"))
    return too_soon("The disruption budget " + name + " is still being processed by the server.", 10);
  const std::int64_t allowed = status.get_int("disruptionsAllowed");
  const auto forbidden = [&](const char* why) {
    return api::forbidden({"policy", "poddisruptionbudget"}, name, why);
  };
  if (allowed < 0) return forbidden("pdb disruptions allowed is negative");
  json::Value& disrupted = status["disruptedPods"];
  if (!disrupted.is_object()) disrupted = json::Value::object();
  if (disrupted.as_object().size() > kMostDisruptedPods)
    return forbidden("DisruptedPods map too big - too many evictions not confirmed by PDB controller");
  if (allowed == 0) return none_allowed(budget, status);
  disrupted.set(pod.get_string_path({"metadata", "name"}), format_rfc3339(now_unix_ms));
  status.set("disruptionsAllowed", allowed - 1);
  if (allowed == 1) forbid_more(status, now_unix_ms);
  return changed;
}

}  // namespace

api::ApiResult<json::Value> ask_budgets(const ObjectList& budgets, const json::Value& pod,
                                        std::int64_t now_unix_ms) {
  if (needs_no_budget(pod)) return json::Value();
  const json::Value* found = nullptr;
  for (const auto& budget : budgets) {
    if (!selects(*budget, pod)) continue;
    if (found != nullptr) {
      return api::Status(
          500, "",
          "This pod has more than one PodDisruptionBudget, which the eviction subresource does "
          "not support.");
    }
    found = budget.get();
  }
  if (found == nullptr) return json::Value();
  return take_disruption(*found, pod, now_unix_ms);
}

}  // namespace coxswain::registry
