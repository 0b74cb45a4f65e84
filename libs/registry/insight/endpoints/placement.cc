// placement: on which nodes the scheduler would place new pods, judged by the objects that the caller may
// list.
#include <set>

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/insight/endpoint.h"
#include "libs/registry/validation/validation.h"
#include "libs/scheduling/forecast.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostNewWorkloads = 500, kMostWorkloadBytes = 32 << 10, kMostNamedVictims = 100;
constexpr std::int64_t kMostNewReplicas = 1'000'000;

// The scheduler's plugins rely on valid pods, so a pod passes the same rules as one that is created.
api::ApiResult<json::Value> valid_pod(const Kind& pods, const json::Value& given) {
  COX_ASSIGN_OR_RETURN(json::Value pod, decode_object(*pods.resource, json::write(given), BodyType::kJson,
                                                      FieldValidation::kIgnore, nullptr));
  pod.erase("status");
  if (pod.get_string_path({"metadata", "namespace"}).empty())
    return api::bad_request("each pod needs metadata.namespace");
  pod["metadata"].set("name", "new");
  apply_defaults(*pods.resource, *pods.strategy, pod);
  Causes causes;
  check_schema(*pods.resource->type, pod, causes);
  FieldErrors errors(causes);
  if (causes.empty()) validate_new_pod(pod, errors);
  if (!causes.empty()) return api::invalid({"", "Pod"}, "", std::move(causes));
  return pod;
}

api::ApiResult<scheduler::NewWorkload> read_new_workload(const Kind& pods, const json::Value& given) {
  const json::Value* pod = json::object_at(given, "pod");
  if (pod == nullptr || json::write(given).size() > kMostWorkloadBytes)
    return api::bad_request("each workload needs a `pod`, and may have at most 32 KiB");
  scheduler::NewWorkload workload{.replicas = given.get_int("replicas", 1),
                                  .on_every_node = given.get_bool("onEveryNode")};
  if (workload.replicas < 1 || workload.replicas > kMostNewReplicas)
    return api::bad_request("`replicas` must be between 1 and 1000000");
  COX_ASSIGN_OR_RETURN(workload.pod, valid_pod(pods, *pod));
  if (const json::Value* selector = given.find("replaces")) {
    if (!selector->is_object())
      return api::bad_request(
          "`replaces` must be a label selector, such as {\"matchLabels\": {\"app\": \"web\"}}");
    Result<api::LabelSelector> replaces = api::LabelSelector::from_json(*selector);
    if (!replaces.ok())
      return api::bad_request("`replaces` is not a label selector: " + replaces.error().message);
    workload.replaces = *std::move(replaces);
  }
  return workload;
}

void load_snapshot(Reader& reader, scheduler::Snapshot& snapshot) {
  const auto load = [&](const Kind& kind, const std::function<void(std::string_view)>& add) {
    reader.scan(kind, "", [&](Entries& part) {
      for (const store::EntryPtr& entry : part) {
        if (reader.is_out_of_time()) return false;
        add(entry->value);
      }
      return true;
    });
  };
  load(*reader.kind_of("v1", "Node"), [&](std::string_view text) { snapshot.add_node(text); });
  load(*reader.kind_of("v1", "Pod"), [&](std::string_view text) { snapshot.add_pod(text); });
  std::set<const std::type_info*> loaded;
  for (const scheduler::Plugin& plugin : scheduler::plugins()) {
    for (const scheduler::Kind& kind : plugin.kinds) {
      const Kind* stored =
          reader.kind_of(kind.group.empty() ? "v1" : std::string(kind.group) + "/v1", kind.kind);
      if (stored != nullptr && loaded.insert(kind.type).second)
        load(*stored, [&](std::string_view text) { snapshot.add_object(kind, text); });
    }
  }
}

json::Value describe_forecast(scheduler::Forecast forecast) {
  json::Array nodes;
  std::int64_t placed = 0;
  for (const auto& [name, pods] : forecast.nodes) {
    nodes.push_back(json::Value::object({{"name", name}, {"pods", pods}}));
    placed += pods;
  }
  json::Value out =
      json::Value::object({{"placed", placed}, {"pending", forecast.pending}, {"nodes", std::move(nodes)}});
  if (!forecast.message.empty()) out.set("message", forecast.message);
  forecast.victims.resize(std::min(forecast.victims.size(), kMostNamedVictims));
  if (!forecast.victims.empty()) out.set("preempts", json::list_of_strings(forecast.victims));
  return out;
}

api::ApiResult<json::Value> answer_placement(const Request& request) {
  Reader& reader = request.reader;
  const Kind& nodes = *reader.kind_of("v1", "Node");
  if (!reader.may("list", nodes, "")) return reader.refusal("list", nodes, "");
  const json::Array& given = json::list_at(request.body, "workloads");
  if (given.empty() || given.size() > kMostNewWorkloads)
    return api::bad_request("the body needs `workloads`, a list of 1 to 500 objects");
  std::vector<scheduler::NewWorkload> workloads;
  for (const json::Value& one : given) {
    if (reader.is_out_of_time()) return api::bad_request("the workloads take too long to read: send fewer");
    COX_ASSIGN_OR_RETURN(workloads.emplace_back(), read_new_workload(*reader.kind_of("v1", "Pod"), one));
  }
  scheduler::Snapshot snapshot;
  load_snapshot(reader, snapshot);
  scheduler::Cluster unread;
  json::Array answers;
  for (scheduler::Forecast& one :
       scheduler::forecast(workloads, reader.is_out_of_time() ? unread : snapshot.cluster(),
                           [&] { return reader.is_out_of_time(); }))
    answers.push_back(describe_forecast(std::move(one)));
  return json::Value::object({{"workloads", std::move(answers)}});
}

}  // namespace

Endpoint make_placement() {
  return {.name = "placement",
          .method = "POST",
          .help =
              "Tells on which nodes the scheduler would place the pods of the `workloads` in the body, or "
              "why not.",
          .answer = answer_placement};
}

}  // namespace coxswain::registry::insight
