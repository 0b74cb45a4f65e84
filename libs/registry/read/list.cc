// LIST: sends the stored bytes of the objects at one revision, in pages if the client sets a limit.
#include <algorithm>
#include <optional>

#include "libs/common/base/prefetch.h"
#include "libs/common/base/strings.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/read/list_writer.h"
#include "libs/registry/request/call.h"
#include "libs/registry/request/conversion.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/shown_object.h"

namespace coxswain::registry {
namespace {

// A page ends after about this many bytes, whatever its limit is: its client reads it as a whole, and the
// parsed page may take 20 times as much memory.
constexpr std::size_t kPageBytes = 4 * 1024 * 1024;
constexpr std::size_t kStoredObjectsAtOnce = 1'024;  // before other threads may use the processor

struct Page {
  std::vector<store::EntryPtr> entries;
  std::size_t bytes = 0;  // the total size of the entries
  store::Revision revision = 0;
  std::string continue_token;
  std::int64_t remaining = 0;  // 0 if it is not reported
  std::size_t own_bytes = 0;   // the size of the entries that the store read only for this page
};

// The list's revision was compacted. The error contains a token with which the client can continue from the
// same key at the latest revision, if it accepts an inconsistent list.
api::Status continue_expired(const std::string& after) {
  api::Status status = api::expired(
      "The provided continue parameter is too old to display a consistent list result. You can start a new "
      "list without the continue parameter, or use the continue token in this response to retrieve the "
      "remainder of the results. Continuing with the provided token results in an inconsistent list - "
      "objects that were created, modified, or deleted between the time the first chunk was returned and now "
      "may show up in the list.");
  status.continue_token = make_continue_token(-1, after);
  return status;
}

// Reads until the page is full or no objects are left.
api::ApiResult<Page> read_page(const Call& call, const ListOptions& options, const Selection& selection) {
  Page page;
  std::string ns = call.info.ns;
  if (ns.empty() && call.resource->namespaced) ns = selection.ns();
  store::RangeRequest range;
  range.prefix = key_prefix(*call.resource, ns);
  range.after = options.continue_after;
  range.revision = options.continued ? options.continue_revision : (options.exact ? options.revision : 0);
  if (options.continued && options.continue_after.rfind(range.prefix, 0) != 0)
    return api::bad_request("continue key is not valid: it belongs to another list");
  const bool by_name = !selection.name().empty() && (!call.resource->namespaced || !ns.empty());
  if (by_name) range.prefix += selection.name();
  const store::Sieve sieve = selection.sieve(*call.resource, *call.strategy);
  if (!by_name && !sieve.skips_nothing()) range.sieve = &sieve;
  while (true) {
    range.limit = options.limit == 0 ? 0 : options.limit - page.entries.size();
    if (range.limit != 0 && !selection.everything()) range.limit = std::max<std::size_t>(range.limit, 500);
    // The named object sorts first. Later keys belong to objects whose names merely begin with this name.
    if (by_name) range.limit = 1;
    Result<store::RangeResult> result = call.core.store.range(range);
    if (!result.ok()) {
      if (options.continued && result.error().code == ErrorCode::kCompacted)
        return continue_expired(range.after);
      return status_of_store_error(result.error());
    }
    page.revision = result->revision;
    range.revision = result->revision;
    const bool more = result->more && !by_name;
    std::size_t left = result->entries.size();  // the entries not examined yet
    bool full = false;
    if (page.entries.empty() && selection.everything()) page.entries.reserve(left);
    std::string_view last_key;
    for (store::EntryPtr& entry : result->entries) {
      const std::size_t index = result->entries.size() - left;
      if (index % kStoredObjectsAtOnce == 0) give_way_if_one_of_many(call);
      prefetch_ahead(result->entries, index);
      --left;
      last_key = entry->key;
      const bool chosen_later = selection.reads_custom_fields() && needs_conversion(call, *entry);
      const bool chosen = chosen_later || selection.selects(*call.resource, *call.strategy, *entry);
      if (!chosen) continue;
      page.bytes += entry->value.size();
      if (entry.use_count() == 1) page.own_bytes += entry->value.size();
      page.entries.push_back(std::move(entry));
      full = options.limit != 0 && (page.entries.size() == options.limit || page.bytes >= kPageBytes);
      if (full) break;
    }
    if (!last_key.empty()) range.after = last_key;
    if (page.own_bytes != 0 && !call.exchange->hold_answer(page.own_bytes)) return no_room();
    if (!more && left == 0) return page;
    if (!full) continue;
    page.continue_token = make_continue_token(page.revision, range.after);
    const bool counted = selection.everything() && (!result->more || result->remaining > 0);
    if (counted) page.remaining = result->remaining + static_cast<std::int64_t>(left);
    return page;
  }
}

json::Value list_metadata(const Call& call, const Page& page) {
  json::Value metadata = json::Value::object({{"resourceVersion", std::to_string(page.revision)}});
  // Kubernetes always sends the token in a list of custom objects, and untyped clients rely on that.
  const bool always = call.resource->custom && call.output.shape != Output::Shape::kTable &&
                      call.output.shape != Output::Shape::kPartial;
  if (always || !page.continue_token.empty()) metadata.set("continue", page.continue_token);
  if (page.remaining > 0) metadata.set("remainingItemCount", page.remaining);
  return metadata;
}

void respond_raw_list(const CallPtr& call, Page page) {
  http::Response response;
  response.headers.emplace_back("Content-Type", "application/json");
  response.body.reserve(page.entries.size() * (call->output.drops_managers ? 3 : 2) + 2);
  response.body.push_back(http::Chunk::of("{\"kind\":\"" + std::string(call->resource->list_kind) +
                                          "\",\"apiVersion\":\"" + api_version(*call->resource) +
                                          "\",\"metadata\":" + json::write(list_metadata(*call, page)) +
                                          ",\"items\":["));
  const std::string omitted = omitted_start_of_items(*call->resource);
  for (std::size_t i = 0; i < page.entries.size(); ++i) {
    if (i % kStoredObjectsAtOnce == 0) give_way_if_one_of_many(*call);
    prefetch_ahead(page.entries, i);
    response.body.push_back(http::Chunk::literal(i == 0 ? "{" : ",{"));
    store::EntryPtr& entry = page.entries[i];
    const std::string_view bytes = entry->value;
    const std::size_t from = bytes.starts_with(omitted) ? omitted.size() : 1;
    const Appended appended = append_shown(call->output, {std::move(entry), bytes}, from, response.body);
    page.own_bytes += appended.copied_bytes;
    if (appended.copied_bytes != 0 && !call->exchange->hold_answer(page.own_bytes))
      return respond_status(call, no_room());
  }
  response.body.push_back(http::Chunk::literal("]}\n"));
  respond_raw(call, std::move(response));
}

json::Value shaped_list_head(const CallPtr& call, const Page& page) {
  const bool table = call->output.shape == Output::Shape::kTable;
  const bool partial = call->output.shape == Output::Shape::kPartial;
  json::Value head = table ? table_head(*call->resource, std::to_string(page.revision), call->output.is_beta)
                           : json::Value::object();
  if (!table) {
    head.set("kind", partial ? std::string_view("PartialObjectMetadataList") : call->resource->list_kind);
    head.set("apiVersion",
             partial ? std::string(meta_api_version(call->output.is_beta)) : api_version(*call->resource));
  }
  head.set("metadata", list_metadata(*call, page));
  head.erase("rows");
  return head;
}

struct ShapedList {
  ShapedList(const CallPtr& call, const char* field, Page page)
      : writer(*call->exchange, call->output, shaped_list_head(call, page), field, page.own_bytes),
        entries(std::move(page.entries)) {}
  ListWriter writer;
  std::vector<store::EntryPtr> entries;
  std::size_t written = 0;
};

// Converting a list can take seconds, so it yields its worker to other users. It stays ahead of its own
// user's other requests, because lists that are built side by side all hold memory.
void write_shaped_list(const CallPtr& call, const std::shared_ptr<ShapedList>& shaped) {
  constexpr std::int64_t kSliceMs = 20;
  const bool table = call->output.shape == Output::Shape::kTable;
  const bool partial = call->output.shape == Output::Shape::kPartial;
  const bool from_text = answers_from_text(*call);
  const std::string_view include = call->request().query_value("includeObject");
  ListWriter& list = shaped->writer;
  std::optional<TableRowWriter> rows;  // for the Tables that kubectl asks for
  if (table && !call->output.is_beta && call->output.is_compact_json() &&
      (include.empty() || include == "Metadata"))
    rows.emplace(*call->resource, *call->strategy, call->now_unix_ms);
  const std::size_t objects_at_once =
      from_text || rows ? 16 : 1;  // parsing an object takes ten times as long
  const std::int64_t until_ms = call->core.clock.now_ms() + kSliceMs;
  while (shaped->written < shaped->entries.size()) {
    if (call->exchange->closed()) return;
    if (call->on_worker && call->core.clock.now_ms() >= until_ms)
      return go_on_in_turn(
          call, [call, shaped] { write_shaped_list(call, shaped); }, FairQueue::Order::kFirst);
    if (shaped->written % objects_at_once == 0) give_way_if_one_of_many(*call);
    const store::EntryPtr entry = std::move(shaped->entries[shaped->written++]);
    if (from_text) {
      std::string buffer;
      const bool has_room = partial ? list.add_text(shown_metadata(call->output, entry->value))
                                    : list.add_text(shown_text(call->output, entry->value, buffer));
      if (!has_room) return respond_status(call, no_room());
      continue;
    }
    if (rows && is_served_as_stored(*call->resource, *call->strategy, *entry)) {
      const api::ApiResult<std::string_view> row = rows->row(entry->value);
      if (!row.ok()) return respond_status(call, row.error());
      if (!list.add_text(*row)) return respond_status(call, no_room());
      continue;
    }
    const bool hides_managers = call->output.drops_managers || (table && include != "Object");
    api::ApiResult<json::Value> read =
        decode_without(entry->value, hides_managers ? managed_fields_text(entry->value) : "");
    if (!read.ok()) return respond_status(call, read.error());
    json::Value object = served_form(*call->resource, *call->strategy, *entry, std::move(*read));
    const bool has_room = table     ? list.add(table_row(*call->resource, *call->strategy, object, include,
                                                         call->now_unix_ms, call->output.is_beta))
                          : partial ? list.add(partial_metadata(object, call->output.is_beta))
                                    : list.add(as_list_item(*call->resource, std::move(object)));
    if (!has_room) return respond_status(call, no_room());
  }
  respond_raw(call, list.finish());
}

void respond_shaped_list(const CallPtr& call, Page page) {
  const char* const field = call->output.shape == Output::Shape::kTable ? "rows" : "items";
  write_shaped_list(call, std::make_shared<ShapedList>(call, field, std::move(page)));
}

void respond_page(const CallPtr& call, Page page) {
  const auto as_stored = [&call](const store::EntryPtr& entry) {
    return is_served_as_stored(*call->resource, *call->strategy, *entry);
  };
  const bool raw =
      answers_stored_bytes(*call) && (custom_kind(*call->resource) == nullptr ||
                                      std::all_of(page.entries.begin(), page.entries.end(), as_stored));
  if (raw) return respond_raw_list(call, std::move(page));
  respond_shaped_list(call, std::move(page));
}

// Lists of metadata need no conversion, because metadata is the same in all versions. So the garbage
// collector does not depend on conversion webhooks.
bool needs_webhook(const Call& call, const Selection& selection, const Page& page) {
  if (custom_kind(*call.resource) == nullptr) return false;
  if (call.output.shape == Output::Shape::kPartial && !selection.reads_custom_fields()) return false;
  return std::any_of(page.entries.begin(), page.entries.end(),
                     [&call](const store::EntryPtr& entry) { return needs_conversion(call, *entry); });
}

void convert_page(const CallPtr& call, const Selection& selection, Page page) {
  std::vector<store::EntryPtr> entries = std::exchange(page.entries, {});
  convert_entries(call, std::move(entries),
                  [call, selection, page](api::ApiResult<std::vector<store::EntryPtr>> converted) mutable {
                    if (!converted.ok()) return respond_status(call, converted.error());
                    for (store::EntryPtr& entry : *converted) {
                      if (selection.selects(*call->resource, *call->strategy, *entry))
                        page.entries.push_back(std::move(entry));
                    }
                    respond_page(call, std::move(page));
                  });
}

}  // namespace

void handle_list(const CallPtr& call) {
  const http::Request& request = call->request();
  api::ApiResult<ListOptions> options = parse_list_options(request, false);
  if (!options.ok()) return respond_status(call, options.error());
  api::ApiResult<Selection> selection = Selection::parse(
      *call->resource, request.query_value("labelSelector"), request.query_value("fieldSelector"));
  if (!selection.ok()) return respond_status(call, selection.error());
  api::ApiResult<Page> page = read_page(*call, *options, *selection);
  if (!page.ok()) return respond_status(call, page.error());
  if (needs_webhook(*call, *selection, *page)) return convert_page(call, *selection, std::move(*page));
  respond_page(call, std::move(*page));
}

}  // namespace coxswain::registry
