// v1 ComponentStatus (`kubectl get cs`): whether the scheduler, the controller-manager and the store work.
// Kubernetes asks the two daemons at 127.0.0.1, which is wrong when they run elsewhere. Coxswain derives
// their health from their Leases.
#include <algorithm>

#include "libs/registry/documents/selection.h"
#include "libs/registry/read/computed_objects.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {
namespace {

// Limits the size of a Lease, because it is parsed on an I/O thread.
constexpr std::size_t kMostLeaseBytes = 16 << 10;

// Returns an empty string if the daemon is healthy.
std::string problem_of_daemon(const Call& call, const std::string& daemon) {
  const std::string name = "kube-" + daemon, about = "the Lease kube-system/" + name;
  const CatalogueEntry* leases = call.catalogue->find("coordination.k8s.io", "v1", "leases");
  const Result<store::EntryPtr> entry =
      call.core.store.get(object_key(*leases->resource, "kube-system", name));
  if (!entry.ok()) return about + " does not exist: start a " + daemon + " with leader election";
  if ((*entry)->value.size() > kMostLeaseBytes) return about + " is too large: delete it";
  const json::Value lease = json::parse((*entry)->value).value_or(json::Value());
  const std::string renewed = lease.get_string_path({"spec", "renewTime"});
  std::int64_t renewed_ms = 0;
  if (lease.get_string_path({"spec", "holderIdentity"}).empty() || !parse_rfc3339(renewed, &renewed_ms))
    return "no " + daemon + " holds " + about + ": start one";
  if (call.now_unix_ms > renewed_ms + 1000 * lease.find("spec")->get_int("leaseDurationSeconds"))
    return about + " was last renewed at " + renewed + ": see the log of the " + daemon;
  return {};
}

json::Value component_status(const std::string& name, const std::string& problem) {
  json::Value healthy =
      json::Value::object({{"type", "Healthy"}, {"status", problem.empty() ? "True" : "False"}});
  healthy.set(problem.empty() ? "message" : "error", problem.empty() ? "ok" : problem);
  json::Value status = json::Value::object({{"kind", "ComponentStatus"},
                                            {"apiVersion", "v1"},
                                            {"metadata", json::Value::object({{"name", name}})}});
  status["conditions"].push_back(std::move(healthy));
  return status;
}

std::vector<json::Value> component_statuses(const Call& call) {
  const auto store = call.core.store.stats();
  // The store is reported as etcd, because scripts look for the name that Kubernetes uses.
  return {component_status("controller-manager", problem_of_daemon(call, "controller-manager")),
          component_status("etcd-0", store.serving ? store.read_only_reason : store.not_serving_reason),
          component_status("scheduler", problem_of_daemon(call, "scheduler"))};
}

json::Value health_cell(const json::Value& status, std::string_view column, std::int64_t) {
  const json::Value& healthy = status.find("conditions")->as_array().front();
  if (column == "Status") return healthy.get_string("status") == "True" ? "Healthy" : "Unhealthy";
  return healthy.get_string(column == "Message" ? "message" : "error");
}

std::string component_name(const json::Value& status) { return status.get_string_path({"metadata", "name"}); }

void handle(const CallPtr& call) {
  static const Strategy strategy{.table_cell = health_cell};
  const ComputedKind kind{*call->resource, strategy, "v1"};
  call->warnings.push_back("v1 ComponentStatus is deprecated in v1.19+");
  const std::vector<json::Value> all = component_statuses(*call);
  if (const std::string& name = call->info.name; !name.empty()) {
    const auto found = std::ranges::find(all, name, component_name);
    if (found == all.end()) return respond_status(call, api::not_found(call->group_resource(), name));
    return respond_computed(call, kind, *found);
  }
  const api::ApiResult<Selection> selection =
      Selection::parse(kind.resource, call->request().query_value("labelSelector"),
                       call->request().query_value("fieldSelector"));
  if (!selection.ok()) return respond_status(call, selection.error());
  respond_computed_list(call, kind, all.size(), [&](std::size_t i) {
    const store::EntryPtr as_stored = store::make_entry(object_key(kind.resource, "", component_name(all[i])),
                                                        json::write(all[i]), 0, 0, 1);
    return selection->selects(kind.resource, strategy, *as_stored) ? all[i] : json::Value();
  });
}

}  // namespace

Subresource componentstatuses_health() {
  return {.resource = "componentstatuses", .verbs = {{"get", handle}, {"list", handle}}};
}

}  // namespace coxswain::registry
