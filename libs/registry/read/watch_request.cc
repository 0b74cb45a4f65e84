// Reads the parameters of a WATCH request, finds where its events begin, and starts the watch.
#include <algorithm>
#include <optional>
#include <utility>

#include "libs/common/base/cpu_time.h"
#include "libs/common/base/strings.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/read/watch.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

// Matching an object against a selector with more bytes than this can take milliseconds.
constexpr std::size_t kLongSelector = 1024;
constexpr std::int64_t kDefaultTimeoutMs = 30 * 60 * 1000;

// Ends the watch when its definition changes. The client's next watch uses the new definition, or gets 404.
void end_with_definition(const std::shared_ptr<Watch>& watch, const Definition& definition) {
  const std::weak_ptr<Watch> weak = watch;
  const std::weak_ptr<http::Exchange> exchange = watch->call->exchange;
  watch->on_retired = std::make_shared<std::function<void()>>([weak, exchange] {
    const std::shared_ptr<http::Exchange> alive = exchange.lock();
    if (alive == nullptr) return;
    alive->take_turn(0, [weak] {
      const std::shared_ptr<Watch> self = weak.lock();
      if (self == nullptr) return;
      self->retired = true;
      self->pump();
    });
  });
  definition.on_retired(watch->on_retired);
}

// The connection's close callback owns the Watch for as long as the stream lives; timers and wake-up
// callbacks hold weak pointers.
void start(const std::shared_ptr<Watch>& watch, std::int64_t timeout_ms) {
  const CallPtr call = watch->call;
  watch->begin();
  call->exchange->on_closed([watch] { watch->finish(); });
  watch->schedule(timeout_ms, &Watch::time_out);
  watch->schedule_tick();
  if (!call->core.store.stats().serving) watch->end_without_quorum();
  if (const CustomKind* kind = custom_kind(*call->resource)) end_with_definition(watch, kind->definition);
  watch->pump();
}

void choose_format(Watch& watch) {
  const Output& output = watch.call->output;
  watch.table = output.shape == Output::Shape::kTable;
  watch.yaml = output.type == BodyType::kYaml;
  const bool from_text = watch.call->strategy->from_storage == nullptr && !watch.yaml;
  watch.raw = from_text && output.shape == Output::Shape::kFull;
  watch.cuts = from_text && output.shape == Output::Shape::kPartial && !output.is_beta;
  if (output.type == BodyType::kProtobuf) watch.encoder = encoder_of(*watch.call);
}

// A watch that needs only metadata skips the conversion webhook, because metadata is the same in all
// versions.
bool needs_webhook(const Watch& watch) {
  const CustomKind* kind = custom_kind(*watch.call->resource);
  return kind != nullptr && !kind->definition.webhook.is_null() &&
         (!watch.cuts || watch.selection.reads_custom_fields());
}

// A kind without objects is not compiled, and its first object may be written through another api-server.
// Compiling can take a second, so it is done now: a request for such a kind runs on a worker (fairness.h).
void compile_if_needed(const Watch& watch) {
  const CustomKind* kind = custom_kind(*watch.call->resource);
  if (kind == nullptr || (watch.cuts && !watch.selection.reads_custom_fields())) return;
  const Definition& definition = kind->definition;
  if (kind != &definition.storage_version() || watch.revision < definition.unchanged_since)
    definition.compile();
}

// One write changes all ResourceQuotas of its namespace (write/quota.cc), so their events share a revision. A
// client that resumes from that revision may have received only the first event. So the other events are sent
// again; duplicates are harmless. No other kind has two objects in one transaction.
void repeat_shared_revision(Watch& watch) {
  if (watch.revision <= 1 || !watch.prefix.starts_with("/registry/core/resourcequotas/")) return;
  Result<std::unique_ptr<store::Watcher>> earlier =
      watch.call->core.store.watch(watch.prefix, watch.revision - 1);
  if (earlier.ok()) {
    watch.watcher = *std::move(earlier);
    watch.repeats = watch.revision;
    return;
  }
  // The store has no events from before this revision, so the quotas are read directly. Quotas that have
  // changed again since then are skipped, because a later event reports them.
  const Result<store::RangeResult> now = watch.call->core.store.range({.prefix = watch.prefix});
  if (!now.ok()) return;
  watch.stored_type = "MODIFIED";
  for (const store::EntryPtr& entry : now->entries)
    if (entry->mod_revision == watch.revision && watch.passes(*entry)) watch.stored.push_back(entry);
}

// Prepares the initial objects of the watch. A small set that can be sent as stored goes out as soon as the
// watch starts. Otherwise objects are read only when the client can take them, so the watch holds no store
// entries meanwhile.
api::ApiResult<void> take_snapshot(Watch& watch) {
  const bool few = !watch.exact_key.empty() || !watch.selection.everything() ||
                   watch.call->core.store.count(watch.prefix) <= static_cast<std::int64_t>(Watch::kMaxBatch);
  const bool is_unchanged = watch.raw && !watch.encoder && !watch.call->output.drops_managers;
  if (!is_unchanged || !few || custom_kind(*watch.call->resource) != nullptr) {
    watch.revision = watch.call->core.store.revision();
    watch.initial = InitialObjects(watch.revision);
    return {};
  }
  store::RangeRequest range;
  range.prefix = watch.prefix;
  // The watched object's key sorts first among the keys with this prefix.
  range.limit = watch.exact_key.empty() ? 0 : 1;
  const std::int64_t began_us = thread_cpu_us();
  Result<store::RangeResult> result = watch.call->core.store.range(range);
  if (!result.ok()) return status_of_store_error(result.error());
  watch.revision = result->revision;
  for (store::EntryPtr& entry : result->entries) {
    if (watch.passes(*entry)) watch.stored.push_back(std::move(entry));
  }
  if (watch.call->on_worker && !watch.stored.empty())  // as in read_more(), skipped objects are not charged
    charge_list(*watch.call,
                (thread_cpu_us() - began_us) * std::ssize(watch.stored) / std::ssize(result->entries));
  return {};
}

}  // namespace

void handle_watch(const CallPtr& call) {
  const http::Request& request = call->request();
  api::ApiResult<ListOptions> options = parse_list_options(request, true);
  if (!options.ok()) return respond_status(call, options.error());
  api::ApiResult<Selection> selection = Selection::parse(
      *call->resource, request.query_value("labelSelector"), request.query_value("fieldSelector"));
  if (!selection.ok()) return respond_status(call, selection.error());
  auto watch = std::make_shared<Watch>();
  call->core.metrics.watchers.fetch_add(1, std::memory_order_relaxed);
  watch->call = call;
  watch->is_revocable = can_lose_access(*call);
  watch->allowed_ms = call->started_ms;
  watch->namespace_revision = call->core.store.revision();
  watch->selection = *selection;
  watch->bookmarks = query_bool(request, "allowWatchBookmarks");
  choose_format(*watch);
  std::string ns = call->info.ns;
  if (ns.empty() && call->resource->namespaced) ns = selection->ns();
  std::string& prefix = watch->prefix;
  prefix = key_prefix(*call->resource, ns);
  const std::string name = call->info.name.empty() ? selection->name() : call->info.name;
  if (!name.empty() && (!call->resource->namespaced || !ns.empty())) {
    prefix += name;
    watch->exact_key = prefix;
    if (selects_by_key(request, ns, name)) watch->selection = {};
  }
  watch->parses = !(watch->raw || watch->cuts) || watch->encoder || !watch->selection.everything();
  watch->converts = needs_webhook(*watch);
  const std::size_t selector_bytes =
      request.query_value("labelSelector").size() + request.query_value("fieldSelector").size();
  watch->has_long_selector = selector_bytes > kLongSelector;
  if (watch->converts || watch->has_long_selector) watch->most_objects = ParsedInTurn::kObjects;
  const bool initial_events = query_bool(request, "sendInitialEvents");
  watch->initial_bookmark = initial_events && watch->bookmarks;
  const bool snapshot = request.has_query("sendInitialEvents") ? initial_events : options->revision == 0;
  watch->revision = options->revision;
  if (snapshot) {
    if (api::ApiResult<void> taken = take_snapshot(*watch); !taken.ok()) {
      return respond_status(call, taken.error());
    }
  } else if (options->revision == 0) {
    watch->revision = call->core.store.revision();
  }
  compile_if_needed(*watch);
  Result<std::unique_ptr<store::Watcher>> watcher = watch->watch_after(watch->revision);
  if (!watcher.ok()) {
    // kOutOfRange means that the revision did not arrive in time (request/freshness.h). So it belongs to
    // another history, for example from before a restore.
    const bool unknown = watcher.error().code == ErrorCode::kOutOfRange;
    if (!unknown && watcher.error().code != ErrorCode::kCompacted)
      return respond_status(call, status_of_store_error(watcher.error()));
    watch->begin();
    return watch->fail(unknown ? watch->never_given() : watch->too_old());
  }
  watch->watcher = std::move(*watcher);
  if (!snapshot && options->revision != 0) repeat_shared_revision(*watch);
  std::int64_t timeout_ms =
      kDefaultTimeoutMs + static_cast<std::int64_t>(call->core.random.below(kDefaultTimeoutMs));
  if (const std::optional<std::int64_t> seconds = parse_int64(request.query_value("timeoutSeconds"));
      seconds && *seconds > 0) {
    timeout_ms = std::min<std::int64_t>(*seconds, 24 * 3600) * 1000;
  }
  if (!call->on_worker) return start(watch, timeout_ms);
  // From here on the watch belongs to its connection's thread.
  call->exchange->post(0, [watch, timeout_ms] { start(watch, timeout_ms); });
}

}  // namespace coxswain::registry
