#include "libs/client/pods.h"

#include "libs/client/api_client.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/clock.h"
#include "libs/common/log/log.h"

namespace coxswain::client {
namespace {

api::ApiResult<json::Value> add_condition(ApiClient& client, const ObjectRef& pod, const Eviction& eviction,
                                          std::int64_t now_unix_ms) {
  auto status = json::Value::object();
  if (!eviction.reason.empty()) {
    auto condition = json::Value::object({{"type", "DisruptionTarget"},
                                          {"status", "True"},
                                          {"reason", eviction.reason},
                                          {"message", eviction.message},
                                          {"lastTransitionTime", format_rfc3339(now_unix_ms)}});
    status.set("conditions", json::Value::array({std::move(condition)}));
  }
  if (!eviction.phase.empty()) status.set("phase", eviction.phase);
  const auto body = json::Value::object(
      {{"metadata", json::Value::object({{"uid", pod.uid}})}, {"status", std::move(status)}});
  return client.patch_json(kPods, pod.ns, pod.name, PatchType::kStrategicMerge, body, "status");
}

}  // namespace

ObjectRef ref_to_pod(std::string ns, std::string name, std::string uid) {
  return {"v1", "Pod", std::move(ns), std::move(name), std::move(uid), "", ""};
}

api::ApiResult<void> evict(ApiClient& client, const ObjectRef& pod, const Eviction& eviction,
                           std::int64_t now_unix_ms) {
  auto marked = add_condition(client, pod, eviction, now_unix_ms);
  if (!marked.ok()) {
    // A pod must not escape eviction by being too large for the condition to be added.
    const bool is_full =
        marked.error().code == 413 || (marked.error().code == 422 && !is_of_another_object(marked.error()));
    if (eviction.needs_condition && !is_full) return std::move(marked).error();
    if (!is_not_found(marked.error()) && !is_conflict(marked.error()) &&
        !is_of_another_object(marked.error()))
      log_warning("a pod is evicted without the condition DisruptionTarget",
                  {{"pod", object_key(pod.ns, pod.name)}, {"error", marked.error().message}});
  }
  DeleteOptions options;
  options.grace_period_seconds = eviction.grace_period_seconds;
  options.precondition_uid = pod.uid;
  return client.remove_json(kPods, pod.ns, pod.name, options);
}

}  // namespace coxswain::client
