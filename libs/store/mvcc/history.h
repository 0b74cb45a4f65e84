// Stores versions and events in the engine. A restart loads them, reads of old revisions and lagging watchers
// use them, and compaction removes them. The row formats are in docs/store.md. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "libs/store/engine/engine.h"
#include "libs/store/mvcc/checks.h"
#include "libs/store/mvcc/state.h"
#include "libs/store/raft/configuration.h"

namespace coxswain::store {

// The metadata of the state in the engine. It is written in the same batch as the rows that it covers.
struct Applied {
  std::uint64_t index = 0;  // the last applied log entry...
  std::uint64_t term = 0;   // ...and its term
  // The configuration at that entry; empty: the log has had no configuration entry.
  raft::Configuration configuration;
  Revision revision = 0;
  Revision compacted = 0;
  Sessions sessions;
  Checks checks;
  // The hash of all current entries. nullopt: the entries were changed directly, and have not been hashed
  // since.
  std::optional<StateHash> content;
  // Events and superseded versions up to this revision are deleted. It is above `compacted` only in a state
  // that was written from memory (memory_image.h).
  Revision swept = 0;

  // The hash of everything that is the same on every member. It leaves out the configuration and the checks,
  // because a member that replays the whole log learns them late. `content` must be known.
  StateHash digest() const;
};

Error compacted_error(Revision asked, Revision oldest);

class History {
 public:
  explicit History(std::shared_ptr<Engine> engine) : engine_(std::move(engine)) {}

  static void record(const std::vector<EventPtr>& events, EngineBatch* batch);
  static void record_applied(const Applied& applied, EngineBatch* batch);

  // One row of Family::kVersions, for copies of a state. An entry of version 0 is a tombstone.
  static EngineWrite version_row(const Entry& entry);
  // Fails with kCorruption.
  static Result<EntryPtr> read_version_row(std::string_view key, std::string_view value);
  // Returns the versions that a row of events names, without their values.
  static std::vector<EntryPtr> read_event_row(std::string_view key, std::string_view value);
  static Family family_of(std::string_view key);  // classifies a row from a damaged file

  // Whether the state was copied from another member, and the log may not match it yet.
  static void record_copied(bool copied, EngineBatch* batch);
  Result<bool> copied() const;

  // After a restore from a snapshot: the minimum increase of the revision, if the clock is behind. The lost
  // store may have used higher revisions than the snapshot has. 0: the revision was already raised, or
  // nothing was restored.
  static void record_restored(Revision rise, EngineBatch* batch);
  Result<Revision> restored() const;

  // Adds a version row to the hash of the current entries, if it is the newest version of its key. Rows must
  // come in key order, and `last` is the key of the previous row. Errors: kCorruption.
  static Result<void> add_version(std::string_view row, std::string_view value, std::string* last,
                                  StateHash* content);

  // Why this state must never be served again. Empty: nothing is known to be wrong.
  static void record_refusal(const std::string& reason, EngineBatch* batch);
  Result<std::string> refusal() const;

  Result<Applied> applied() const;
  // Fills `state` with the current versions, and verifies them against the stored hash. Errors: kCorruption
  // (with advice for the operator), kIo.
  Result<Applied> load(State* state) const;

  // Sets whether the engine has all its rows. While it is being rebuilt, reads of old revisions get
  // kUnavailable. Call it on the replica's thread.
  void set_whole(bool whole);
  // Reads of earlier revisions get kCompacted. Call it with Applied::swept whenever the rows are replaced.
  void set_oldest(Revision revision) { oldest_ = revision; }

  // `revision` must not be compacted. The caller checks that before and after, because a sweep may run.
  Result<EntryPtr> get(std::string_view key, Revision revision) const;  // null: absent at `revision`
  // Stops after about `max_bytes` of values, and then sets `more`.
  Result<void> range(const RangeRequest& request, RangeResult* result, std::size_t max_bytes) const;

  struct Page {
    std::vector<EventPtr> events;  // the matching events; transactions are never split
    Revision upto = 0;             // All events up to this revision were scanned.
  };
  Result<Page> events(Revision after, std::string_view prefix, std::size_t max_events,
                      std::size_t max_scan) const;

  // Deletes the versions that the events in (from, to] have superseded. It reads about `max_events` events at
  // most, and returns the last revision that it has swept.
  Result<Revision> sweep(Revision from, Revision to, std::size_t max_events, EngineBatch* batch) const;

  // The last error of the engine in get(), range() or events(). Each error is returned once.
  std::optional<Error> take_read_error() const;

 private:
  Result<void> scan(Family family, std::string_view from, const Engine::Visitor& visit) const;
  Error read_failed(Error error) const;
  Result<EntryPtr> version(std::string_view key, Revision revision) const;
  Result<Page> read_events(Revision after, std::string_view prefix, std::size_t max_events,
                           std::size_t max_scan) const;

  // Call it after a read of `revision`, with the value that `rebuilds_` had before.
  Result<void> check_read(Revision revision, std::uint64_t began) const;

  const std::shared_ptr<Engine> engine_;
  std::atomic<std::uint64_t> rebuilds_{0};  // odd: a rebuild is running
  std::atomic<Revision> oldest_{0};
  mutable std::mutex error_mutex_;
  mutable std::optional<Error> read_error_;
};

}  // namespace coxswain::store
