// DELETE of a collection: object by object, as Kubernetes does.
#include <atomic>
#include <memory>

#include "libs/registry/documents/selection.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/read/list_writer.h"
#include "libs/registry/request/conversion.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/shown_object.h"
#include "libs/registry/write/deletion.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

bool wants_metadata(const Call& call) { return call.output.shape == Output::Shape::kPartial; }

// The objects that one request deletes.
struct Victims {
  store::Revision revision = 0;
  // Only keys, so that objects that are replaced during the deletion do not stay in memory.
  std::vector<std::string> keys = {};
  std::size_t key_bytes = 0;  // of memory
  bool has_more = false;      // the limit has left out further objects
};

// A continued deletion reads the current objects, and spares those that are newer than its first request.
Victims choose_victims(const Call& call, const Selection& selection, const ListOptions& list,
                       const std::vector<store::EntryPtr>& entries, store::Revision now) {
  Victims victims{list.continue_revision > 0 ? list.continue_revision : now};
  for (const store::EntryPtr& entry : entries) {
    const bool is_newer = list.continue_revision > 0 && entry->create_revision > list.continue_revision;
    if (is_newer || !selection.selects(*call.resource, *call.strategy, *entry)) continue;
    victims.has_more = list.limit != 0 && victims.keys.size() == list.limit;
    if (victims.has_more) break;
    victims.keys.emplace_back(entry->key);
    victims.key_bytes += sizeof(std::string) + entry->key.size();
  }
  return victims;
}

json::Value list_head(const Call& call, const Victims& victims) {
  const bool partial = wants_metadata(call);
  json::Value metadata = json::Value::object({{"resourceVersion", std::to_string(victims.revision)}});
  if (victims.has_more) metadata.set("continue", make_continue_token(victims.revision, victims.keys.back()));
  return json::Value::object(
      {{"kind", partial ? std::string_view("PartialObjectMetadataList") : call.resource->list_kind},
       {"apiVersion",
        partial ? std::string(meta_api_version(call.output.is_beta)) : api_version(*call.resource)},
       {"metadata", std::move(metadata)}});
}

struct Sweep : std::enable_shared_from_this<Sweep> {
  Sweep(CallPtr c, const DeleteOptions& o, Victims v)
      : call(std::move(c)),
        options(o),
        victims(std::move(v)),
        deleted(*call->exchange, call->output, list_head(*call, victims), "items", victims.key_bytes) {}
  const CallPtr call;
  const DeleteOptions options;
  const Victims victims;
  std::size_t next = 0;
  ListWriter deleted;                          // the answer
  api::ApiResult<Written> result = Written();  // the result of the last deletion
  // Both the loop and the deletion's callback set this flag. The one that finds it already set continues.
  std::atomic<bool> met{false};

  void run() {
    // A dry run never waits for the store, so it must give its worker to others by itself.
    constexpr std::int64_t kSliceMs = 20;
    const std::int64_t until_ms = call->core.clock.now_ms() + kSliceMs;
    while (next < victims.keys.size()) {
      if (options.dry_run && call->exchange->closed()) return;
      if (call->core.clock.now_ms() >= until_ms)
        return go_on_in_turn(call, [self = shared_from_this()] { self->run(); });
      if (!has_recent_access(*call))
        return with_recent_access(call, [self = shared_from_this()] { self->run(); });
      met = false;
      run_write(call, deletion_of_next());
      if (!met.exchange(true)) return;
      if (!take_result()) return;
    }
    respond_raw(call, deleted.finish());
  }

  Write deletion_of_next() {
    Write write = deletion_of(call, options);
    std::string_view rest = victims.keys[next];
    rest.remove_prefix(key_prefix(*call->resource, "").size());
    const std::size_t slash = rest.find('/');
    write.ns = slash == std::string_view::npos ? std::string_view() : rest.substr(0, slash);
    write.name = slash == std::string_view::npos ? rest : rest.substr(slash + 1);
    write.done = [self = shared_from_this()](api::ApiResult<Written> written) {
      self->deliver(std::move(written));
    };
    return write;
  }

  void deliver(api::ApiResult<Written> written) {
    if (written.ok() && written->entry != nullptr && needs_conversion(*call, *written->entry)) {
      return convert_entries(
          call, {written->entry},
          [self = shared_from_this()](api::ApiResult<std::vector<store::EntryPtr>> converted) {
            if (!converted.ok()) return self->deliver(converted.error());
            self->deliver(Written{.entry = converted->front()});
          });
    }
    result = std::move(written);
    if (!met.exchange(true)) return;
    go_on_in_turn(call, [self = shared_from_this()] {
      if (self->take_result()) self->run();
    });
  }

  // Returns false if it has sent the response. Deleted objects stay deleted, and the client repeats the
  // request for the rest.
  bool take_result() {
    ++next;
    if (!result.ok()) {
      if (result.error().code == 404) return true;  // another request has deleted it
      respond_status(call, result.error());
      return false;
    }
    json::Value object = std::move(result->object);
    if (result->entry != nullptr) {
      api::ApiResult<json::Value> stored = decode_shown(call->output, result->entry->value);
      if (!stored.ok()) {
        respond_status(call, stored.error());
        return false;
      }
      object = served_form(*call->resource, *call->strategy, *result->entry, std::move(*stored));
    }
    if (wants_metadata(*call)) object = partial_metadata(object, call->output.is_beta);
    if (deleted.add(as_list_item(*call->resource, std::move(object)))) return true;
    api::Status refused = no_room();
    refused.message =
        "only some objects were deleted, because a response that lists all of them would be too large: " +
        refused.message;
    respond_status(call, refused);
    return false;
  }
};

}  // namespace

void handle_delete_collection(const CallPtr& call) {
  const http::Request& request = call->request();
  api::ApiResult<DeleteOptions> options = parse_delete_options(*call);
  if (!options.ok()) return respond_status(call, options.error());
  api::ApiResult<ListOptions> list = parse_list_options(request, false);
  if (!list.ok()) return respond_status(call, list.error());
  api::ApiResult<Selection> selection = Selection::parse(
      *call->resource, request.query_value("labelSelector"), request.query_value("fieldSelector"));
  if (!selection.ok()) return respond_status(call, selection.error());
  store::RangeRequest range;
  range.prefix = key_prefix(*call->resource, call->info.ns);
  range.after = list->continue_after;
  if (list->continued && !range.after.starts_with(range.prefix))
    return respond_status(call, api::bad_request("continue key is not valid: it belongs to another list"));
  Result<store::RangeResult> result = call->core.store.range(range);
  if (!result.ok()) return respond_status(call, status_of_store_error(result.error()));
  const auto go_on = [call, options = *options, selection = *selection, list = *list,
                      revision =
                          result->revision](const api::ApiResult<std::vector<store::EntryPtr>>& entries) {
    if (!entries.ok()) return respond_status(call, entries.error());
    Victims victims = choose_victims(*call, selection, list, *entries, revision);
    if (!call->exchange->hold_answer(victims.key_bytes)) return respond_status(call, no_room());
    std::make_shared<Sweep>(call, options, std::move(victims))->run();
  };
  if (selection->reads_custom_fields()) return convert_entries(call, std::move(result->entries), go_on);
  go_on(std::move(result->entries));
}

}  // namespace coxswain::registry
