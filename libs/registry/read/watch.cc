// WATCH: sends stored bytes as events, straight from the store's shared history. A watch reads only when its
// connection can take more data. So events accumulate only for slow clients, which get them in one write, and
// other clients are not affected.
#include <algorithm>
#include <optional>
#include <utility>

#include "libs/api/yaml/yaml.h"
#include "libs/common/base/cpu_time.h"
#include "libs/common/base/strings.h"
#include "libs/http/chunks.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/read/encoded_events.h"
#include "libs/registry/read/initial_objects.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/read/parse_share.h"
#include "libs/registry/read/watch_access.h"
#include "libs/registry/read/watch_lag.h"
#include "libs/registry/read/watch_router.h"
#include "libs/registry/request/call.h"
#include "libs/registry/request/conversion.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/shown_object.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMaxBatch = 256;
constexpr std::size_t kLargeText = 16 * 1024;  // copying or searching a larger text counts as parsing
// Matching an object against a selector with more bytes than this can take milliseconds.
constexpr std::size_t kLongSelector = 1024;
constexpr std::size_t kMaxQueuedBytes = 512 * 1024;  // a watch stops reading while more than this is unsent
// With many watchers, a watch that has had to send several events at once pauses, and then sends the
// accumulated events in one write. A watch that keeps up with the writers has no delay.
constexpr std::int64_t kManyWatchers = 256;
constexpr std::int64_t kCoalesceMs = 30;
constexpr std::int64_t kLongSearchMs = 2;
// A store that is unavailable for longer than this has lost its quorum.
constexpr std::int64_t kElectionMs = 5'000;
constexpr std::int64_t kDefaultTimeoutMs = 30 * 60 * 1000;

constexpr std::string_view kSuffix = "}\n";

// All members are touched on the connection's I/O thread only.
struct Watch : std::enable_shared_from_this<Watch> {
  CallPtr call;
  Selection selection;
  std::unique_ptr<store::Watcher> watcher;
  std::string prefix;                      // the prefix of the watched keys
  std::string exact_key;                   // the object's key, if a single object is watched by name
  std::vector<store::EntryPtr> stored;     // objects that are sent first, all at once
  std::string_view stored_type = "ADDED";  // the event type for `stored`
  InitialObjects initial;                  // other initial objects, which are read when they can be sent
  store::Revision revision = 0;            // everything up to here was sent
  store::Revision bookmarked = 0;
  store::Revision repeats = 0;     // this revision's first event is skipped: see repeat_shared_revision()
  ParsedInTurn turn;               // the parsing done since pump() was called
  std::int64_t pause_end_ms = 0;   // see kCoalesceMs
  std::int64_t framed = 0;         // events in the current batch
  std::size_t looked_objects = 0;  // objects examined since pump() was called, sent or not
  std::size_t looked_bytes = 0;    // the size of those objects
  std::size_t most_objects = kMaxBatch;  // the most objects to examine in one pump()
  WatchLag lag;
  bool bookmarks = false;
  bool initial_bookmark = false;   // a bookmark follows the initial events (sendInitialEvents)
  bool is_listing = true;          // it still counts as an open list (request/priority.h)
  bool has_long_selector = false;  // see kLongSelector
  bool table = false;
  bool first_row = true;
  bool raw = false;                               // events contain the stored objects unchanged
  bool cuts = false;                              // events contain only the metadata of the stored bytes
  bool parses = true;                             // the next read probably needs much parsing
  bool yaml = false;                              // a stream of YAML documents
  std::optional<api::protobuf::Encoder> encoder;  // set for a stream of protobuf frames
  bool parsed_for_selector = false;               // the current read has parsed objects to match the selector
  bool is_current = false;  // the watch has sent all events, so the next ones are in memory
  bool over = false;
  bool waiting_for_client = false;
  bool has_turn = false;  // a call of pump() is scheduled

  // See watch_access.h.
  bool is_revocable = false;
  bool checks_access = false;         // the watch is waiting for the result of a check
  std::int64_t allowed_ms = 0;        // the time of the last successful check
  store::Revision allowed_since = 0;  // an earlier event ends the watch
  store::Revision namespace_revision =
      0;  // the permission is for the namespace that existed at this revision

  // Only for custom kinds.
  std::shared_ptr<std::function<void()>> on_retired;
  bool retired = false;     // the definition changed or was deleted; the watch drains and ends
  bool converts = false;    // objects of other versions go to the conversion webhook first
  bool converting = false;  // the watch is waiting for the webhook
  std::optional<store::RangeResult> converted_page;  // the last page read, after its conversion
  std::optional<store::WatchBatch> converted_batch;

  ~Watch() { call->core.metrics.watchers.fetch_sub(1, std::memory_order_relaxed); }

  // The router cannot know the labels that a conversion webhook returns. Hashing a long selector takes too
  // long.
  Result<std::unique_ptr<store::Watcher>> watch_after(store::Revision after) const {
    if (selection.everything() || !exact_key.empty() || converts || has_long_selector)
      return call->core.store.watch(prefix, after);
    return call->core.watch_router->watch(prefix, after, selection.sieve(*call->resource, *call->strategy));
  }

  bool has_watched_key(const store::Entry& entry) const {
    return exact_key.empty() || entry.key == exact_key;
  }

  // Recent objects carry their labels and fields as an attachment. Objects from the disk are parsed.
  bool passes(const store::Entry& entry) {
    if (!has_watched_key(entry)) return false;
    if (selection.everything()) return true;
    if (entry.attachment() == nullptr || selection.reads_custom_fields()) {
      turn.add(entry.value.size());
      parsed_for_selector = true;
    }
    return selection.selects(*call->resource, *call->strategy, entry);
  }

  // Whether the client has received the object's state from before `event`.
  bool passed_before(const store::Event& event) {
    if (event.previous == nullptr || !initial.has_shown(*event.previous, event.revision)) return false;
    return passes(selection.everything() ? *event.entry : *event.previous);  // both states have the same key
  }

  json::Value shaped(json::Value object) {
    if (call->output.shape == Output::Shape::kPartial) return partial_metadata(object, call->output.is_beta);
    if (!table) return object;
    json::Value result = table_head(*call->resource, object.get_string_path({"metadata", "resourceVersion"}),
                                    call->output.is_beta);
    // Only the first event of a watch has the column definitions.
    if (!first_row) result.set("columnDefinitions", nullptr);
    first_row = false;
    result["rows"].push_back(table_row(*call->resource, *call->strategy, object,
                                       call->request().query_value("includeObject"),
                                       call->core.clock.unix_ms(), call->output.is_beta));
    return result;
  }

  bool sends_as_stored(const store::Entry& entry) const {
    return raw && is_served_as_stored(*call->resource, *call->strategy, entry);
  }

  void frame(std::string_view type, const store::EntryPtr& entry, std::vector<http::Chunk>& out) {
    ++framed;
    if (cuts) return frame_metadata(type, entry->value, out);
    if (!sends_as_stored(*entry)) return frame_stored(type, *entry, entry->value, out);
    if (encoder) return frame_shared(type, entry, out);
    frame_json(type, {entry, entry->value}, out);
  }

  void frame_json(std::string_view type, http::Chunk text, std::vector<http::Chunk>& out) {
    out.push_back(http::Chunk::literal(event_prefix(type)));
    const std::size_t dropped = append_shown(call->output, std::move(text), 0, out).dropped_bytes;
    if (dropped > kLargeText) turn.add(dropped);
    out.push_back(http::Chunk::literal(kSuffix));
  }

  void frame_shared(std::string_view type, const store::EntryPtr& entry, std::vector<http::Chunk>& out) {
    thread_local std::unique_ptr<EncodedEvents> by_form[2];
    std::unique_ptr<EncodedEvents>& recent = by_form[call->output.drops_managers];
    if (recent == nullptr) recent = std::make_unique<EncodedEvents>();
    if (const http::Chunk* known = recent->find(type, entry)) return out.push_back(*known);
    frame_protobuf(type, entry->value, out);
    recent->add(type, entry, out.back());
  }

  void frame_protobuf(std::string_view type, std::string_view text, std::vector<http::Chunk>& out) {
    turn.add(text.size());
    std::string buffer;
    out.push_back(http::Chunk::of(encoder->event(type, shown_text(call->output, text, buffer))));
  }

  void frame_metadata(std::string_view type, std::string_view stored, std::vector<http::Chunk>& out) {
    std::string text = partial_metadata_text(stored);
    if (encoder) return frame_protobuf(type, text, out);
    if (text.size() > kLargeText) turn.add(text.size());
    frame_json(type, http::Chunk::of(std::move(text)), out);
  }

  // An unreadable object is sent as an ERROR event: the watch goes on for the other objects.
  void frame_stored(std::string_view type, const store::Entry& entry, std::string_view text,
                    std::vector<http::Chunk>& out) {
    turn.add(text.size());
    api::ApiResult<json::Value> object = decode_shown(call->output, text);
    if (!object.ok()) return frame_object("ERROR", object.error().to_json(), out);
    frame_object(type, shaped(served_form(*call->resource, *call->strategy, entry, std::move(*object))), out);
  }

  void frame_object(std::string_view type, json::Value object, std::vector<http::Chunk>& out) {
    if (encoder) {
      const api::protobuf::Encoder own = type == "ERROR" ? api::protobuf::Encoder("v1", "Status") : *encoder;
      return out.push_back(http::Chunk::of(own.event(type, json::write(object))));
    }
    if (yaml) {
      json::Value event = json::Value::object({{"type", std::string(type)}});
      event.set("object", std::move(object));  // an initializer list would copy the object
      out.push_back(http::Chunk::of("---\n" + yaml::write(event)));
      return;
    }
    out.push_back(
        http::Chunk::of(std::string(event_prefix(type)) + json::write(object) + std::string(kSuffix)));
  }

  // Sends DELETED for an object that was deleted or no longer matches the selector. The event has the
  // previous state of the object, with the revision `at`.
  void frame_gone(const store::Entry& before, store::Revision at, std::vector<http::Chunk>& out) {
    ++framed;
    if (cuts) return frame_metadata("DELETED", with_revision(before, at), out);
    if (!sends_as_stored(before)) return frame_stored("DELETED", before, with_revision(before, at), out);
    if (encoder) return frame_protobuf("DELETED", with_revision(before, at), out);
    frame_json("DELETED", http::Chunk::of(with_revision(before, at)), out);
  }

  void frame_event(const store::Event& event, std::vector<http::Chunk>& out) {
    if (event.type == store::Event::Type::kDelete) {
      if (!passed_before(event)) return;
      if (!event.entry->value.empty()) return frame("DELETED", event.entry, out);
      return frame_gone(*event.previous, event.revision, out);
    }
    const bool now = passes(*event.entry);
    const bool before = passed_before(event);
    if (now) return frame(before ? "MODIFIED" : "ADDED", event.entry, out);
    if (before) frame_gone(*event.previous, event.revision, out);
  }

  void bookmark(bool initial_end, std::vector<http::Chunk>& out) {
    json::Value metadata =
        json::Value::object({{"resourceVersion", std::to_string(revision)}, {"creationTimestamp", nullptr}});
    if (initial_end) {
      metadata.set("annotations", json::Value::object({{"k8s.io/initial-events-end", "true"}}));
    }
    json::Value object = json::Value::object({{"kind", call->resource->kind},
                                              {"apiVersion", api_version(*call->resource)},
                                              {"metadata", std::move(metadata)}});
    if (table) {
      json::Value head = table_head(*call->resource, std::to_string(revision), call->output.is_beta);
      head.set("rows", json::Value::array({json::Value::object(
                           {{"cells", json::Value::array()},
                            {"object", partial_metadata(object, call->output.is_beta)}})}));
      object = std::move(head);
    } else if (call->output.shape == Output::Shape::kPartial) {
      object = partial_metadata(object, call->output.is_beta);
    }
    bookmarked = revision;
    frame_object("BOOKMARK", std::move(object), out);
  }

  void begin() {
    begin_stream(call, std::string(content_type_of(call->output.type)) + (encoder ? ";stream=watch" : ""));
  }

  void fail(const api::Status& status) {
    std::vector<http::Chunk> out;
    frame_object("ERROR", status.to_json(), out);
    call->exchange->write(std::move(out));
    finish();
  }

  void end_listing() {
    if (std::exchange(is_listing, false)) end_initial_events(*call);
  }

  void finish() {
    if (over) return;
    over = true;
    watcher.reset();
    end_listing();
    end_stream(call);
  }

  bool client_is_slow() {
    if (call->exchange->queued_bytes() <= kMaxQueuedBytes) return false;
    if (!waiting_for_client) {
      waiting_for_client = true;
      is_current = false;
      call->exchange->on_drained([self = shared_from_this()] {
        self->waiting_for_client = false;
        self->pump_in(0);
      });
    }
    return true;
  }

  // Sends all of `stored` at once. The bytes then count as an unread response.
  void send_stored() {
    std::vector<http::Chunk> out;
    out.reserve(stored.size() * 3);
    call->core.metrics.watch_events.fetch_add(static_cast<std::int64_t>(stored.size()),
                                              std::memory_order_relaxed);
    for (store::EntryPtr& entry : std::exchange(stored, {}))
      frame(stored_type, std::exchange(entry, nullptr), out);
    charge_sent_bytes(*call, http::size_of(out));
    call->exchange->write(std::move(out));
  }

  // Returns false if no entry needs the conversion webhook. Otherwise the watch pauses until `keep` has
  // received the converted entries.
  bool convert(std::vector<store::EntryPtr> entries,
               std::function<void(Watch&, std::vector<store::EntryPtr>&)> keep) {
    const auto needs = [this](const store::EntryPtr& entry) {
      return entry != nullptr && needs_conversion(*call, *entry);
    };
    converting = std::any_of(entries.begin(), entries.end(), needs);
    if (!converting) return false;
    convert_entries(call, std::move(entries),
                    [weak = weak_from_this(), exchange = call->exchange,
                     keep](api::ApiResult<std::vector<store::EntryPtr>> converted) {
                      exchange->post(0, [weak, keep, converted]() mutable {
                        const std::shared_ptr<Watch> self = weak.lock();
                        if (self == nullptr || self->over) return;
                        if (!converted.ok()) return self->fail(converted.error());
                        keep(*self, *converted);
                        self->converting = false;
                        self->pump();
                      });
                    });
    return true;
  }

  // First drops the objects that the next pump() would not send, because they would be converted again.
  bool convert_page(store::RangeResult& page) {
    ParsedInTurn next;
    while (parses && next.objects < page.entries.size() && !next.enough())
      next.add(page.entries[next.objects]->value.size());
    if (parses && next.objects < page.entries.size()) {
      page.entries.resize(next.objects);
      page.more = true;
    }
    return convert(page.entries, [page](Watch& self, std::vector<store::EntryPtr>& entries) {
      self.converted_page = page;
      self.converted_page->entries = std::move(entries);
    });
  }

  bool convert_batch(const store::WatchBatch& batch) {
    std::vector<store::EntryPtr> both;  // each event's new state and, if needed, its previous state
    for (const std::shared_ptr<const store::Event>& event : batch.events) {
      both.push_back(event->entry);
      both.push_back(selection.everything() && !event->entry->value.empty() ? nullptr : event->previous);
    }
    return convert(std::move(both), [batch](Watch& self, std::vector<store::EntryPtr>& entries) {
      self.converted_batch = batch;
      for (std::size_t i = 0; i < batch.events.size(); ++i) {
        auto event = std::make_shared<store::Event>(*batch.events[i]);
        event->entry = entries[2 * i];
        if (entries[2 * i + 1] != nullptr) event->previous = entries[2 * i + 1];
        self.converted_batch->events[i] = std::move(event);
      }
    });
  }

  // Reads the next page of the objects that existed when the watch began.
  Result<void> read_initial(std::vector<http::Chunk>& out) {
    store::RangeRequest range;
    range.prefix = prefix;
    range.after = initial.after();
    range.limit = parses || is_list_of_flood(*call) ? ParsedInTurn::kObjects : most_objects;
    // The watched object's key sorts first among the keys with this prefix.
    if (!exact_key.empty()) range.limit = 1;
    store::RangeResult page;
    if (converted_page) {
      page = *std::exchange(converted_page, std::nullopt);
    } else {
      COX_ASSIGN_OR_RETURN(page, call->core.store.range(range));
      if (converts && convert_page(page)) return {};
    }
    for (const store::EntryPtr& entry : page.entries) {
      if (turn.enough()) return {};
      if (initial.shows(*entry) && passes(*entry)) frame("ADDED", entry, out);
      initial.read(entry->key, page.revision);
      looked_at(*entry);
    }
    if (!page.more || !exact_key.empty()) initial.end(page.revision);
    return {};
  }

  // Returns false if there are no more events. Events that arrive while these are sent wait for the next
  // pump(), so that they do not cost an extra write.
  Result<bool> read_events(std::vector<http::Chunk>& out) {
    store::WatchBatch batch;
    if (converted_batch) {
      batch = *std::exchange(converted_batch, std::nullopt);
    } else {
      COX_ASSIGN_OR_RETURN(batch, watcher->poll(parses ? ParsedInTurn::kObjects : most_objects));
      if (converts && convert_batch(batch)) return true;
    }
    store::Revision last = revision;
    out.reserve(batch.events.size() * (call->output.drops_managers ? 4 : 3));
    for (const std::shared_ptr<const store::Event>& event : batch.events) {
      if (event->revision < allowed_since && has_watched_key(*event->entry)) {
        finish();
        return true;  // an ended watch must not wait for events
      }
      if (turn.enough() && event->revision != last) {
        // The remaining events are read again in the next pump(), so that they take no memory meanwhile.
        revision = last;
        parses = true;
        COX_ASSIGN_OR_RETURN(watcher, watch_after(last));
        return true;
      }
      if (event->revision != std::exchange(repeats, 0)) frame_event(*event, out);
      looked_at(*event->entry);
      last = event->revision;
    }
    parses = !(raw || cuts) || turn.enough() || (encoder && turn.objects > 0);
    revision = std::max(revision, batch.progress);
    initial.caught_up(revision);
    return !batch.events.empty() && batch.progress < call->core.store.revision();
  }

  void looked_at(const store::Entry& entry) {
    ++looked_objects;
    looked_bytes += entry.value.size();
  }

  void pump_in(std::int64_t delay_ms) {
    if (std::exchange(has_turn, true)) return;
    call->exchange->take_turn(delay_ms, [weak = weak_from_this()] {
      const std::shared_ptr<Watch> self = weak.lock();
      if (self == nullptr) return;
      self->has_turn = false;
      self->pump();
    });
  }

  // Returns false if the watch must wait for its share of parsing time. pump() is then scheduled.
  bool may_parse() {
    // A single change of a large object can be expensive, because thousands of idle watches may have to
    // convert it.
    if (is_current && !parses && !encoder && !cuts) return true;
    const std::int64_t wait_ms = call->core.parse_shares->wait_ms(call->payer, call->core.clock.now_ms());
    if (wait_ms == 0) return true;
    pump_in(wait_ms);
    return false;
  }

  // A watch that has lost its access ends as if it had timed out. So a client with a renewed token continues
  // without a new list, and any other client learns the reason from its next request.
  void pump() {
    if (over || checks_access) return;
    if (!is_revocable || call->core.clock.now_ms() - allowed_ms < kRecentAccessMs) return send_events();
    checks_access = true;
    check_access_again(call, [weak = weak_from_this()](WatchAccess access) {
      const std::shared_ptr<Watch> self = weak.lock();
      if (self == nullptr) return;
      self->checks_access = false;
      if (access.verdict == WatchAccess::kLost) return self->finish();
      if (access.verdict == WatchAccess::kUnknown) return self->pump_in(kRecentAccessMs);
      if (!self->stored.empty() && self->revision < access.since) return self->finish();
      self->allowed_since = access.since;
      self->allowed_ms = self->call->core.clock.now_ms();
      self->send_events();
    });
  }

  // Call it after reading events, so that they cannot be newer than the namespace that it finds.
  bool has_lost_namespace() {
    if (!is_revocable || !has_newer_namespace(*call, namespace_revision)) return false;
    namespace_revision = call->core.store.revision();
    return !may_watch_any_namespace(*call);
  }

  void send_events() {
    turn = {};
    looked_objects = looked_bytes = 0;
    while (!over && !waiting_for_client && !converting) {
      if (call->exchange->closed()) return finish();
      if (client_is_slow()) return;
      if (!stored.empty()) send_stored();
      if (initial.ended()) end_listing();
      if (initial_bookmark && initial.complete_at(revision)) {
        std::vector<http::Chunk> out;
        initial_bookmark = false;
        bookmark(true, out);
        call->exchange->write(std::move(out));
      }
      // Yields to the other clients of this thread, even if nothing was sent.
      if (turn.enough() || looked_objects >= most_objects || looked_bytes > kMaxQueuedBytes)
        return pump_in(0);
      if (!may_parse()) return;
      if (!read_more()) return;
    }
  }

  // Reads once from the store and sends the events. Returns false if pump() must stop for now.
  bool read_more() {
    std::vector<http::Chunk> out;
    framed = 0;
    parsed_for_selector = false;
    const std::size_t parsed_before = turn.objects;
    const std::size_t looked_before = looked_objects;
    const std::int64_t began_ms = call->core.clock.now_ms();
    Result<bool> more = true;
    std::int64_t pause_ms = 0;
    if (initial.ended()) {
      more = read_events(out);
    } else {
      const std::int64_t began_us = thread_cpu_us();
      if (Result<void> read = read_initial(out); !read.ok()) more = std::move(read).error();
      // Skipped objects are not charged, because each pod of a DaemonSet skips the pods of all other nodes.
      const auto looked =
          std::max<std::int64_t>(1, static_cast<std::int64_t>(looked_objects - looked_before));
      if (framed > 0)
        pause_ms =
            charge_initial_events(*call, (thread_cpu_us() - began_us) * framed / looked, http::size_of(out));
    }
    const std::int64_t ended_ms = call->core.clock.now_ms();
    // The store has searched a long history that does not concern this watch, and continues in the next
    // pump().
    const bool searched =
        more.ok() && !*more && looked_objects == looked_before && ended_ms - began_ms >= kLongSearchMs;
    if (searched) parses = true;
    // Reading events from memory takes microseconds. So if a lagging watch had a slow read, the events came
    // from the disk.
    const bool read_disk = !std::exchange(is_current, false) && ended_ms - began_ms >= kLongSearchMs;
    if (searched || read_disk || turn.objects != parsed_before)
      call->core.parse_shares->parsed(call->payer, began_ms, ended_ms);
    call->core.metrics.watch_events.fetch_add(framed, std::memory_order_relaxed);
    if (!out.empty()) {
      if (framed > 1) pause_end_ms = ended_ms + kCoalesceMs;
      if (has_lost_namespace() || !call->exchange->write(std::move(out))) {
        finish();
        return false;
      }
    }
    if (!more.ok()) {
      fail(more.error().code == ErrorCode::kCompacted ? too_old() : status_of_store_error(more.error()));
      return false;
    }
    if (*more && (raw || cuts) && parsed_for_selector && initial.ended() && !initial_bookmark &&
        lag.is_too_long(revision, call->core.store.revision(), ended_ms)) {
      fail(too_old());
      return false;
    }
    if (pause_ms > 0) {
      pump_in(pause_ms);
      return false;
    }
    if (*more || (initial_bookmark && initial.complete_at(revision))) return true;
    wait_for_events();
    return false;
  }

  api::Status too_old() const {
    return api::expired("too old resource version: " + std::to_string(revision) + " (" +
                        std::to_string(call->core.store.revision()) + ")");
  }

  api::Status never_given() const {
    return api::expired("unknown resource version: " + std::to_string(revision) + " (" +
                        std::to_string(call->core.store.revision()) +
                        "); the store may have been restored from a backup");
  }

  // New events do not wake a watch during its pause, because that would cost two more tasks on the I/O
  // thread.
  void wait_for_events() {
    if (retired) return finish();
    is_current = true;
    if (call->core.metrics.watchers.load(std::memory_order_relaxed) > kManyWatchers) {
      const std::int64_t rest_ms = pause_end_ms - call->core.clock.now_ms();
      if (rest_ms > 0) return pump_in(rest_ms);
    }
    std::weak_ptr<Watch> weak = shared_from_this();
    std::weak_ptr<http::Exchange> exchange = call->exchange;
    watcher->arm([weak, exchange] {
      // This runs on the store's thread, so it only posts a task to the connection's thread.
      if (const std::shared_ptr<http::Exchange> alive = exchange.lock()) {
        alive->take_turn(0, [weak] {
          if (const std::shared_ptr<Watch> self = weak.lock()) self->pump();
        });
      }
    });
  }

  // A watch that sends nothing reveals nothing, so it is checked rarely.
  bool tick_checks_access() const {
    constexpr std::int64_t kIdleTicks = 5;
    return is_revocable && (bookmarks || call->core.clock.now_ms() - allowed_ms >=
                                             kIdleTicks * call->core.options.bookmark_interval_ms);
  }

  void tick() {
    if (over) return;
    if (call->core.stopping.load(std::memory_order_relaxed) || call->exchange->closed()) return finish();
    // Changes of other objects do not wake this watch, so it catches up here to get a current revision for
    // its bookmark. This also ends an idle watch that has lost its access.
    if (bookmarks || tick_checks_access()) pump();
    if (over) return;
    if (bookmarks && !waiting_for_client && initial.ended() && !initial_bookmark && revision > bookmarked) {
      std::vector<http::Chunk> out;
      bookmark(false, out);
      call->exchange->write(std::move(out));
    }
    if (!call->core.store.stats().serving) end_without_quorum();
    schedule_tick();
  }

  // Ends the watch if the store has lost its quorum, because the client would silently miss the writes that
  // other api-servers accept.
  void end_without_quorum() {
    call->exchange->post(kElectionMs, [weak = weak_from_this()] {
      const std::shared_ptr<Watch> self = weak.lock();
      if (self == nullptr || self->over) return;
      const store::Stats now = self->call->core.store.stats();
      if (!now.serving)
        self->fail(status_of_store_error(make_error(ErrorCode::kUnavailable, now.not_serving_reason)));
    });
  }

  void schedule_tick() {
    call->exchange->post(call->core.options.bookmark_interval_ms, [weak = weak_from_this()] {
      const std::shared_ptr<Watch> self = weak.lock();
      if (self == nullptr) return;
      if (!self->tick_checks_access()) return self->tick();
      // A user can make the check of access slow with large roles, so it waits for that user's turn.
      self->call->exchange->take_turn(0, [weak] {
        if (const std::shared_ptr<Watch> due = weak.lock()) due->tick();
      });
    });
  }
};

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
  call->exchange->post(timeout_ms, [weak = std::weak_ptr<Watch>(watch)] {
    if (const std::shared_ptr<Watch> self = weak.lock()) self->finish();
  });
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
                   watch.call->core.store.count(watch.prefix) <= static_cast<std::int64_t>(kMaxBatch);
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
