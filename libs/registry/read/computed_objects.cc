#include "libs/registry/read/computed_objects.h"

#include "libs/registry/documents/table.h"
#include "libs/registry/read/list_writer.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

bool wants_table(const Call& call) { return call.output.shape == Output::Shape::kTable; }

json::Value in_wanted_shape(const Call& call, const ComputedKind& kind, json::Value object) {
  if (call.output.shape == Output::Shape::kPartial) return partial_metadata(object, call.output.is_beta);
  if (!wants_table(call)) return object;
  return table_row(kind.resource, kind.strategy, object, call.request().query_value("includeObject"),
                   call.now_unix_ms, call.output.is_beta);
}

json::Value head_of_computed_list(const Call& call, const ComputedKind& kind) {
  const bool is_partial = call.output.shape == Output::Shape::kPartial;
  json::Value head = json::Value::object(
      {{"kind", is_partial ? "PartialObjectMetadataList" : kind.resource.list_kind},
       {"apiVersion", is_partial ? meta_api_version(call.output.is_beta) : kind.api_version}});
  if (wants_table(call)) head = table_head(kind.resource, "", call.output.is_beta);
  head.set("metadata", json::Value::object());
  head.erase("rows");
  return head;
}

}  // namespace

void respond_computed(const CallPtr& call, const ComputedKind& kind, json::Value object) {
  const std::string revision = object.get_string_path({"metadata", "resourceVersion"});
  object = in_wanted_shape(*call, kind, std::move(object));
  if (!wants_table(*call)) return respond_json(call, 200, object);
  json::Value table = head_of_computed_list(*call, kind);
  if (!revision.empty()) table["metadata"].set("resourceVersion", revision);
  table["rows"].push_back(std::move(object));
  respond_json(call, 200, table);
}

void respond_computed_list(const CallPtr& call, const ComputedKind& kind, std::size_t count,
                           const std::function<json::Value(std::size_t)>& object_at) {
  ListWriter list(*call->exchange, call->output, head_of_computed_list(*call, kind),
                  wants_table(*call) ? "rows" : "items");
  for (std::size_t i = 0; i < count; ++i) {
    json::Value object = object_at(i);
    if (object.is_null()) continue;
    if (!list.add(as_list_item(kind.resource, in_wanted_shape(*call, kind, std::move(object)))))
      return respond_status(call, no_room());
  }
  respond_raw(call, list.finish());
}

}  // namespace coxswain::registry
