#include "libs/registry/usage/metrics_api.h"

#include <algorithm>
#include <atomic>

#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/read/computed_objects.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/usage/node_report.h"

namespace coxswain::registry {
namespace {

constexpr const char* kMetricsVersion = "v1beta1";
constexpr const char* kMetricsApiVersion = "metrics.k8s.io/v1beta1";

constexpr api::schema::PrinterColumn kMetricsColumns[] = {
    {.name = "Name", .type = "string", .format = "name", .json_path = ".metadata.name"},
    {.name = "cpu", .type = "string", .format = "quantity"},
    {.name = "memory", .type = "string", .format = "quantity"},
    {.name = "Window", .type = "string", .format = "duration", .json_path = ".window"}};

// These kinds have no selectable fields: a user who may read only metrics must learn nothing else about pods.
const api::schema::Resource kNodeMetrics{.kind = "NodeMetrics",
                                         .list_kind = "NodeMetricsList",
                                         .plural = "nodes",
                                         .namespaced = false,
                                         .columns = kMetricsColumns};
const api::schema::Resource kPodMetrics{
    .kind = "PodMetrics", .list_kind = "PodMetricsList", .plural = "pods", .columns = kMetricsColumns};

json::Value metrics_resource_list() {
  json::Value list = json::Value::object(
      {{"kind", "APIResourceList"}, {"apiVersion", "v1"}, {"groupVersion", kMetricsApiVersion}});
  for (const api::schema::Resource* kind : {&kNodeMetrics, &kPodMetrics}) {
    list["resources"].push_back(json::Value::object({{"name", kind->plural},
                                                     {"singularName", to_lower(kind->kind)},
                                                     {"namespaced", kind->namespaced},
                                                     {"kind", kind->kind},
                                                     {"verbs", json::Value::array({"get", "list"})}}));
  }
  return list;
}

// In the functions below, call.resource is the kind in the store: Node or Pod.
const api::schema::Resource& metrics_kind(const Call& call) {
  return call.resource->namespaced ? kPodMetrics : kNodeMetrics;
}

struct MeasuredObject {
  store::EntryPtr entry;
  std::shared_ptr<const Selectable> selectable;
  std::string node;
};

// The nodes, or the running pods, that the request asks for. None of them is parsed.
api::ApiResult<std::vector<MeasuredObject>> measured_objects(const Call& call) {
  const bool is_list = call.info.name.empty();
  const auto parameter = [&](const char* name) { return is_list ? call.request().query_value(name) : ""; };
  COX_ASSIGN_OR_RETURN(
      const Selection selection,
      Selection::parse(metrics_kind(call), parameter("labelSelector"), parameter("fieldSelector")));
  std::vector<store::EntryPtr> entries;
  if (is_list) {
    Result<store::RangeResult> all =
        call.core.store.range({.prefix = key_prefix(*call.resource, call.info.ns)});
    if (!all.ok()) return status_of_store_error(all.error());
    entries = std::move(all->entries);
  } else {
    const Result<store::EntryPtr> one = call.core.store.get(call.key());
    if (!one.ok()) return status_of_read_error(one.error(), call.group_resource(), call.info.name);
    entries.push_back(*one);
  }
  std::vector<MeasuredObject> out;
  for (store::EntryPtr& entry : entries) {
    auto selectable = selectable_of(*call.resource, *call.strategy, *entry);
    const bool is_pod = call.resource->namespaced;
    if (is_pod && selectable->field("status.phase") != "Running") continue;
    if (!selection.matches(*entry, *selectable)) continue;
    std::string node(is_pod ? selectable->field("spec.nodeName") : split_key(entry->key).name);
    out.push_back({std::move(entry), std::move(selectable), std::move(node)});
  }
  return out;
}

// Returns null if the node has not reported on the object.
json::Value metrics_object(const Call& call, const MeasuredObject& measured) {
  const std::shared_ptr<const NodeReport> report = call.core.extensions->node_reports.find(measured.node);
  if (report == nullptr) return nullptr;
  const store::Entry& entry = *measured.entry;
  const bool is_pod = call.resource->namespaced;
  json::Value numbers = is_pod ? pod_metrics_in(*report, uid_text(entry.value)) : node_metrics_in(*report);
  if (numbers.is_null()) return nullptr;
  json::Value metadata = json::Value::object({{"name", split_key(entry.key).name}});
  if (is_pod) metadata.set("namespace", split_key(entry.key).ns);
  metadata.set("creationTimestamp", format_rfc3339(call.now_unix_ms));
  for (std::size_t i = 0; i < measured.selectable->labels(); ++i) {
    const auto [key, value] = measured.selectable->label_at(entry.value, i);
    metadata["labels"].set(key, value);
  }
  json::Value object =
      json::Value::object({{"kind", metrics_kind(call).kind}, {"apiVersion", kMetricsApiVersion}});
  object.set("metadata", std::move(metadata));
  for (json::Member& member : numbers.as_object()) object.set(member.first, std::move(member.second));
  return object;
}

// Reads the store again, so that a request holds no objects while it waits for kubelets.
void answer_with_metrics(const CallPtr& call) {
  if (call->exchange->closed()) return;
  const api::ApiResult<std::vector<MeasuredObject>> objects = measured_objects(*call);
  if (!objects.ok()) return respond_status(call, objects.error());
  static const Strategy strategy{.table_cell = metrics_cell};
  const ComputedKind kind{metrics_kind(*call), strategy, kMetricsApiVersion};
  if (!call->info.name.empty()) {
    json::Value object = objects->empty() ? json::Value() : metrics_object(*call, objects->front());
    if (object.is_null()) {
      api::Status missing = api::not_found({kMetricsGroup, call->info.resource}, call->info.name);
      missing.message +=
          ": it has no metrics, because it has just started or is not running, or its kubelet does not "
          "answer";
      return respond_status(call, missing);
    }
    return respond_computed(call, kind, std::move(object));
  }
  respond_computed_list(call, kind, objects->size(),
                        [&](std::size_t i) { return metrics_object(*call, (*objects)[i]); });
}

void queue_metrics_step(const CallPtr& call, Call::Handler step) {
  continue_on_worker(call, lane_of(*call), [call, step] { step(call); });
}

// The request continues when all kubelets have answered, or when it times out. It holds its slot while any
// call to a kubelet is open, even after the response or a disconnect.
struct MetricsWaiter {
  MetricsWaiter(CallPtr waiting, UserPlaces::Place taken)
      : call(std::move(waiting)), place(std::move(taken)) {}
  ~MetricsWaiter() {
    contain("request for metrics", [this] { go_on(); });
  }
  void go_on() {
    if (!has_gone_on.exchange(true)) queue_metrics_step(std::exchange(call, nullptr), answer_with_metrics);
  }
  CallPtr call;
  const UserPlaces::Place place;
  std::atomic<bool> has_gone_on{false};
};

void wait_for_kubelets(const CallPtr& call) {
  const api::ApiResult<std::vector<MeasuredObject>> objects = measured_objects(*call);
  if (!objects.ok()) return respond_status(call, objects.error());
  NodeReports& reports = call->core.extensions->node_reports;
  UserPlaces::Place place = reports.places.take(call->payer);
  if (place == nullptr) return respond_status(call, too_many_waiting());
  std::set<std::string> nodes;
  for (const MeasuredObject& measured : *objects) nodes.insert(measured.node);
  const auto waiter = std::make_shared<MetricsWaiter>(call, std::move(place));
  reports.refresh(call->core, nodes, waiter);
  if (waiter.use_count() == 1) return;
  call->exchange->post(NodeReports::kPatienceMs, [weak = std::weak_ptr(waiter)] {
    if (const auto still_waiting = weak.lock()) still_waiting->go_on();
  });
}

void handle_metrics(const CallPtr& call) { queue_metrics_step(call, wait_for_kubelets); }

void handle_metrics_discovery(const CallPtr& call) {
  if (call->request().method != "GET") return respond_status(call, api::page_not_found());
  respond_json(call, 200, metrics_resource_list());
}

void refuse_metrics_verb(const CallPtr& call) {
  respond_status(call, api::method_not_allowed({kMetricsGroup, call->info.resource}, call->info.verb));
}

}  // namespace

void add_metrics_api(std::vector<ExtensionApi>& apis) {
  const auto is_it = [](const ExtensionApi& api) {
    return api.group == kMetricsGroup && api.version == kMetricsVersion;
  };
  if (std::any_of(apis.begin(), apis.end(), is_it)) return;
  // A new pointer would discard the cached discovery documents.
  static const auto resources = std::make_shared<const std::string>(
      json::write(resources_for_discovery(metrics_resource_list(), kMetricsGroup, kMetricsVersion)));
  apis.push_back({kMetricsGroup, kMetricsVersion,
                  json::Value::object({{"groupPriorityMinimum", 100}, {"versionPriority", 100}}), resources});
}

bool route_to_metrics_api(Call& call) {
  RequestInfo& info = call.info;
  if (!info.is_resource) {
    call.handler = handle_metrics_discovery;
    return true;
  }
  const bool is_path = info.resource == "nodes"
                           ? info.ns.empty()
                           : info.resource == "pods" && (info.name.empty() || !info.ns.empty());
  const CatalogueEntry* stored = call.catalogue->find("", "v1", info.resource);
  if (!is_path || !info.subresource.empty() || stored == nullptr) return false;
  if (info.verb != "get" && info.verb != "list") {
    call.handler = refuse_metrics_verb;
    // Skips the later request steps, which would prepare a watch or a write.
    info.is_resource = false;
    return true;
  }
  call.set_kind(*stored);
  call.handler = handle_metrics;
  return true;
}

}  // namespace coxswain::registry
