// pods/eviction: a deletion that the PodDisruptionBudget of the pod must allow. The budget is charged in the
// same transaction, so evictions on several api-servers cannot exceed it together.
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/documents/conditions.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/pods/eviction_budget.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/admission.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/deletion.h"
#include "libs/registry/write/other_object.h"

namespace coxswain::registry {
namespace {

api::ApiResult<DeleteOptions> options_of(const Call& call) {
  COX_ASSIGN_OR_RETURN(const json::Value eviction,
                       read_subresource_body(call, "io.k8s.api.policy.v1.Eviction"));
  if (const std::string version = eviction.get_string("apiVersion");
      !version.empty() && version != "policy/v1" && version != "policy/v1beta1")
    return api::bad_request("no kind \"Eviction\" is registered for version " +
                            json::write_start(version, 256));
  const std::string name = eviction.get_string_path({"metadata", "name"});
  if (!name.empty() && name != call.info.name) {
    return api::bad_request("name in URL does not match name in Eviction object");
  }
  DeleteOptions options;
  options.dry_run = call.dry_run;
  if (const json::Value* given = eviction.find("deleteOptions")) {
    if (given->is_object()) COX_RETURN_IF_ERROR(read_delete_options(*given, options));
  }
  return options;
}

// Adds the condition DisruptionTarget, so that controllers and users can tell an eviction from a failure.
void mark_disrupted(json::Value& pod, std::int64_t now_unix_ms) {
  json::Value condition = json::Value::object({{"type", "DisruptionTarget"},
                                               {"status", "True"},
                                               {"lastProbeTime", nullptr},
                                               {"lastTransitionTime", format_rfc3339(now_unix_ms)},
                                               {"reason", "EvictionByEvictionAPI"},
                                               {"message", "Eviction API: evicting"}});
  set_condition(pod["status"], std::move(condition));
}

// Runs after the deletion has been prepared.
api::ApiResult<void> obey_budgets(Attempt& attempt) {
  const std::int64_t now_unix_ms = attempt.call.now_unix_ms;
  COX_ASSIGN_OR_RETURN(const ObjectList budgets, list_objects(attempt, "policy", "poddisruptionbudgets"));
  COX_ASSIGN_OR_RETURN(const json::Value changed, ask_budgets(budgets, attempt.old, now_unix_ms));
  if (attempt.operation.dry_run) return {};
  if (!changed.is_null()) change_too(attempt, "policy", "poddisruptionbudgets", changed);
  // A node could remove the condition and evict again, and so fill the history of the pod's namespace.
  if (node_of(*attempt.operation.user) && attempt.old.find_path({"metadata", "deletionTimestamp"}) != nullptr)
    return {};
  mark_disrupted(attempt.operation.object, now_unix_ms);
  return {};
}

void handle(const CallPtr& call) {
  const api::ApiResult<DeleteOptions> options = options_of(*call);
  if (!options.ok()) return respond_status(call, options.error());
  Write write = deletion_of(call, *options);
  write.decode = [prepare = std::move(write.decode)](Attempt& attempt) -> api::ApiResult<void> {
    COX_RETURN_IF_ERROR(prepare(attempt));
    return obey_budgets(attempt);
  };
  write.done = [call](const api::ApiResult<Written>& result) {
    if (!result.ok()) return respond_status(call, result.error());
    respond_created(call);
  };
  run_write(call, std::move(write));
}

}  // namespace

Subresource pods_eviction() {
  return {.resource = "pods",
          .name = "eviction",
          .verbs = {{"create", handle}},
          .body = {"policy", "v1", "Eviction"}};
}

}  // namespace coxswain::registry
