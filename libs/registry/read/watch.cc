#include "libs/registry/read/watch.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/cpu_time.h"
#include "libs/common/pki/identities.h"
#include "libs/http/chunks.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/flow/write_pacer.h"
#include "libs/registry/read/watch_access.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMaxQueuedBytes = 512 * 1024;  // a watch stops reading while more than this is unsent
// With many watchers, a watch that has had to send several events at once pauses, and then sends the
// accumulated events in one write. A watch that keeps up with the writers has no delay.
constexpr std::int64_t kManyWatchers = 256;
constexpr std::int64_t kCoalesceMs = 30;
constexpr std::int64_t kLongSearchMs = 2;
// A store that is unavailable for longer than this has lost its quorum.
constexpr std::int64_t kElectionMs = 5'000;

}  // namespace

void Watch::begin() {
  begin_stream(call, std::string(content_type_of(call->output.type)) + (encoder ? ";stream=watch" : ""));
}

void Watch::fail(const api::Status& status) {
  std::vector<http::Chunk> out;
  frame_object("ERROR", status.to_json(), out);
  call->exchange->write(std::move(out));
  finish();
}

void Watch::end_listing() {
  if (std::exchange(is_listing, false)) end_initial_events(*call);
}

void Watch::finish() {
  if (over) return;
  over = true;
  watcher.reset();
  end_listing();
  end_stream(call);
}

bool Watch::client_is_slow() {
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
void Watch::send_stored() {
  std::vector<http::Chunk> out;
  out.reserve(stored.size() * 3);
  call->core.metrics.watch_events.fetch_add(static_cast<std::int64_t>(stored.size()),
                                            std::memory_order_relaxed);
  for (store::EntryPtr& entry : std::exchange(stored, {}))
    frame(stored_type, std::exchange(entry, nullptr), out);
  charge_sent_bytes(*call, http::size_of(out));
  call->exchange->write(std::move(out));
}

void Watch::pump_in(std::int64_t delay_ms) {
  if (std::exchange(has_turn, true)) return;
  call->exchange->take_turn(delay_ms, [weak = weak_from_this()] {
    const std::shared_ptr<Watch> self = weak.lock();
    if (self == nullptr) return;
    self->has_turn = false;
    self->pump();
  });
}

// Whether even an object that has just been written needs work before it can be selected or sent.
bool Watch::parses_new_objects() const {
  if (encoder || cuts || selection.reads_custom_fields()) return true;
  // The controller-manager has one watch for each kind, and large objects of one must not delay the others.
  if (call->output.drops_managers && call->payer != pki::kControllerManagerUser) return true;
  const CustomKind* kind = custom_kind(*call->resource);
  return kind != nullptr && kind != &kind->definition.storage_version();
}

// Returns false if the watch must wait for its share of parsing time. pump() is then scheduled.
bool Watch::may_parse() {
  // A single change of a large object can be expensive, because thousands of idle watches may have to
  // convert it.
  if (is_current && !parses && !parses_new_objects()) return true;
  const std::int64_t wait_ms = call->core.parse_shares->wait_ms(call->payer, call->core.clock.now_ms());
  if (wait_ms == 0) return true;
  pump_in(wait_ms);
  return false;
}

// A watch that has lost its access ends as if it had timed out. So a client with a renewed token continues
// without a new list, and any other client learns the reason from its next request.
void Watch::pump() {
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
bool Watch::has_lost_namespace() {
  if (!is_revocable || !has_newer_namespace(*call, namespace_revision)) return false;
  namespace_revision = call->core.store.revision();
  return !may_watch_any_namespace(*call);
}

void Watch::send_events() {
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
    if (turn.enough() || looked_objects >= most_objects || looked_bytes > kMaxQueuedBytes) return pump_in(0);
    if (!may_parse()) return;
    if (!read_more()) return;
  }
}

// Reads once from the store and sends the events. Returns false if pump() must stop for now.
bool Watch::read_more() {
  std::vector<http::Chunk> out;
  framed = 0;
  parsed_for_selector = searched_large_text = false;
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
    const auto looked = std::max<std::int64_t>(1, static_cast<std::int64_t>(looked_objects - looked_before));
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
  if (*more && initial.ended() && call->payer == pki::kControllerManagerUser)
    call->core.write_pacer->report_lag(lag.measure_ms(revision, call->core.store.revision(), ended_ms),
                                       ended_ms);
  const bool is_costly = parsed_for_selector || searched_large_text;
  if (*more && (raw || cuts) && is_costly && initial.ended() && !initial_bookmark &&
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

api::Status Watch::too_old() const {
  return api::expired("too old resource version: " + std::to_string(revision) + " (" +
                      std::to_string(call->core.store.revision()) + ")");
}

api::Status Watch::never_given() const {
  return api::expired("unknown resource version: " + std::to_string(revision) + " (" +
                      std::to_string(call->core.store.revision()) +
                      "); the store may have been restored from a backup");
}

// New events do not wake a watch during its pause, because that would cost two more tasks on the I/O
// thread.
void Watch::wait_for_events() {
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
bool Watch::tick_checks_access() const {
  constexpr std::int64_t kIdleTicks = 5;
  return is_revocable && (bookmarks || call->core.clock.now_ms() - allowed_ms >=
                                           kIdleTicks * call->core.options.bookmark_interval_ms);
}

void Watch::catch_up() {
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
}

void Watch::tick() {
  catch_up();
  if (over) return;
  if (!call->core.store.stats().serving) end_without_quorum();
  schedule_tick();
}

// With a last bookmark, the client's next watch starts at a current revision.
void Watch::time_out() {
  if (bookmarks) catch_up();
  finish();
}

// Ends the watch if the store has lost its quorum, because the client would silently miss the writes that
// other api-servers accept.
void Watch::end_without_quorum() {
  call->exchange->post(kElectionMs, [weak = weak_from_this()] {
    const std::shared_ptr<Watch> self = weak.lock();
    if (self == nullptr || self->over) return;
    const store::Stats now = self->call->core.store.stats();
    if (!now.serving)
      self->fail(status_of_store_error(make_error(ErrorCode::kUnavailable, now.not_serving_reason)));
  });
}

void Watch::schedule_tick() { schedule(call->core.options.bookmark_interval_ms, &Watch::tick); }

void Watch::schedule(std::int64_t delay_ms, void (Watch::*step)()) {
  call->exchange->post(delay_ms, [weak = weak_from_this(), step] {
    const std::shared_ptr<Watch> self = weak.lock();
    if (self == nullptr) return;
    if (!self->tick_checks_access()) return (*self.*step)();
    // A user can make the check of access slow with large roles, so it waits for that user's turn.
    self->call->exchange->take_turn(0, [weak, step] {
      if (const std::shared_ptr<Watch> due = weak.lock()) (*due.*step)();
    });
  });
}

}  // namespace coxswain::registry
