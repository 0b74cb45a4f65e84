// WATCH: sends stored bytes as events, straight from the store's shared history. A watch reads only when its
// connection can take more data. So events accumulate only for slow clients, which get them in one write, and
// other clients are not affected.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/documents/selection.h"
#include "libs/registry/read/initial_objects.h"
#include "libs/registry/read/parse_share.h"
#include "libs/registry/read/watch_lag.h"
#include "libs/registry/request/call.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {

// All members are touched on the connection's I/O thread only.
struct Watch : std::enable_shared_from_this<Watch> {
  static constexpr std::size_t kMaxBatch = 256;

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
  std::int64_t pause_end_ms = 0;   // see kCoalesceMs in watch.cc
  std::int64_t framed = 0;         // events in the current batch
  std::size_t looked_objects = 0;  // objects examined since pump() was called, sent or not
  std::size_t looked_bytes = 0;    // the size of those objects
  std::size_t most_objects = kMaxBatch;  // the most objects to examine in one pump()
  WatchLag lag;
  bool bookmarks = false;
  bool initial_bookmark = false;   // a bookmark follows the initial events (sendInitialEvents)
  bool is_listing = true;          // it still counts as an open list (request/priority.h)
  bool has_long_selector = false;  // see kLongSelector in watch_request.cc
  bool table = false;
  bool first_row = true;
  bool raw = false;                               // events contain the stored objects unchanged
  bool cuts = false;                              // events contain only the metadata of the stored bytes
  bool parses = true;                             // the next read probably needs much parsing
  bool yaml = false;                              // a stream of YAML documents
  std::optional<api::protobuf::Encoder> encoder;  // set for a stream of protobuf frames
  bool parsed_for_selector = false;               // the current read has parsed objects to match the selector
  bool searched_large_text = false;               // in the same read, for metadata or managedFields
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

  // watch.cc: when the watch runs, waits and ends.
  void begin();
  void fail(const api::Status& status);
  void end_listing();
  void finish();
  bool client_is_slow();
  void send_stored();
  void pump_in(std::int64_t delay_ms);
  bool parses_new_objects() const;
  bool may_parse();
  void pump();
  bool has_lost_namespace();
  void send_events();
  bool read_more();
  api::Status too_old() const;
  api::Status never_given() const;
  void wait_for_events();
  bool tick_checks_access() const;
  void catch_up();
  void tick();
  void time_out();
  void end_without_quorum();
  void schedule_tick();
  void schedule(std::int64_t delay_ms, void (Watch::*step)());  // `step` may call catch_up()

  // watch_reads.cc: what it reads from the store, and which objects it selects.
  Result<std::unique_ptr<store::Watcher>> watch_after(store::Revision after) const;
  bool has_watched_key(const store::Entry& entry) const;
  bool passes(const store::Entry& entry);
  std::shared_ptr<const Selectable> custom_fields_of(const store::Entry& entry);
  void count_parse_for_selector(const store::Entry& entry);
  bool passed_before(const store::Event& event);
  bool convert(std::vector<store::EntryPtr> entries,
               std::function<void(Watch&, std::vector<store::EntryPtr>&)> keep);
  bool convert_page(store::RangeResult& page);
  Result<void> shorten_to_one_turn(store::WatchBatch& batch);
  bool convert_batch(const store::WatchBatch& batch);
  Result<void> read_initial(std::vector<http::Chunk>& out);
  Result<bool> read_events(std::vector<http::Chunk>& out);
  void looked_at(const store::Entry& entry);

  // watch_frames.cc: how events are written in each format.
  json::Value shaped(json::Value object);
  bool sends_as_stored(const store::Entry& entry) const;
  void frame(std::string_view type, const store::EntryPtr& entry, std::vector<http::Chunk>& out);
  void count_search(std::size_t bytes);
  void frame_json(std::string_view type, http::Chunk text, std::vector<http::Chunk>& out);
  void frame_shared(std::string_view type, const store::EntryPtr& entry, std::vector<http::Chunk>& out);
  void frame_protobuf(std::string_view type, std::string_view text, std::vector<http::Chunk>& out);
  void frame_metadata(std::string_view type, std::string_view stored, std::vector<http::Chunk>& out);
  void frame_stored(std::string_view type, const store::Entry& entry, std::string_view text,
                    std::vector<http::Chunk>& out);
  void frame_object(std::string_view type, json::Value object, std::vector<http::Chunk>& out);
  void frame_gone(const store::Entry& before, store::Revision at, std::vector<http::Chunk>& out);
  void frame_event(const store::Event& event, std::vector<http::Chunk>& out);
  void bookmark(bool initial_end, std::vector<http::Chunk>& out);
};

}  // namespace coxswain::registry
