// Follows a store with a watch, and writes its changes to the archive (decision 0092). It is not on the path
// of writes, and holds back neither commits nor compactions: what it misses becomes a gap.
//
// Threads: one thread calls step(), disconnect() and finish(). All other functions are for any thread.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/text_map.h"
#include "libs/store/archive/archive.h"
#include "libs/store/archive/notes.h"

namespace coxswain::store::archive {

// Says how values must be stored, for example with which key they are encrypted.
struct Protection {
  std::string stamp;             // one line; when it changes, `edit` is applied to the whole archive
  bool can_edit_archive = true;  // false: that has to wait, because the edit would lose values now
  Edit edit;
};

struct RecorderOptions {
  ArchiveOptions archive;
  const Clock* clock = nullptr;  // not owned
  bool is_shared = false;        // other processes write to the store, and exchange their notes through it
  // An owner loses its values after it has kept the recorder behind the store with this many bytes.
  std::size_t most_backlog_bytes = 128 << 20;
  std::function<bool(const Event&)> keeps;
  // Returns one line that no other cluster has. It fails while the cluster is being created.
  std::function<Result<std::string>()> cluster_id;
  std::function<Result<Protection>()> protection;
  std::function<void(const std::string&)> on_event;  // gets a line for the log
};

// The keys with a prefix, as they were at a revision.
struct PastState {
  std::vector<EntryPtr> entries;  // in the order of their keys
  std::vector<Gap> gaps;          // keys that changed in these gaps may be wrong, missing or extra
};

class Recorder {
 public:
  // The store must outlive this object, or at least all calls except note().
  Recorder(Store& store, RecorderOptions options);

  // Call it when a write has succeeded. It is cheap enough for the store's thread.
  void note(Note note);

  // Does a bounded amount of work, and returns the milliseconds until the next call.
  std::int64_t step();
  // Makes the next step() read the files again, and continue after them. Returns the time until then.
  std::int64_t disconnect(const std::string& problem);
  void finish();  // writes and syncs all changes that were seen

  // Whether scan() would still fail or miss this revision, although no problem stops the recorder.
  bool is_behind(Revision revision);
  // Includes the changes up to the store's current revision, unless the recorder lags (Coverage::last). Fails
  // with kUnavailable until the archive is known to belong to this store.
  Result<Coverage> scan(Query query, const Visit& visit);
  // Returns the revision of the last change up to this time. kCompacted: the time is before the archive's
  // beginning, or in a gap.
  Result<Revision> revision_at(std::int64_t unix_ms);
  // Uses only `prefix`, `is_key`, `wanted` and `is_late` of the query. `wanted` always gets kUpdated. Errors:
  // kResourceExhausted (the values take more than `max_bytes`), kDeadlineExceeded (late), kOutOfRange.
  Result<PastState> state_at(const Query& keys, Revision revision, std::size_t max_bytes);
  // Whether no file can have values that were stored under another stamp.
  bool is_protected_by(const std::string& stamp) const;

 private:
  struct Pending {
    Change change;
    std::int64_t seen_ms = 0;
  };
  // The content of the file ID.
  struct Identity {
    std::string cluster, lineage, stamp;
    Revision restored_after = 0;
  };

  Result<std::int64_t> work();
  Result<bool> is_fresh();
  Result<void> check_identity();
  Result<bool> contradicts_store(Revision restored_after);
  Result<void> write_identity(const Identity& identity);
  Result<void> connect();
  bool collect();                     // needs mutex_; returns whether the watch may have more
  bool apply_note(const Note& note);  // needs mutex_; returns whether the revision is pending
  void shed_values();                 // needs mutex_
  void count_backlog(const std::vector<Change>& written);  // needs mutex_
  Result<bool> flush(const Edit& edit, bool all);
  void share_notes();
  Result<bool> protect(const Protection& protection);

  Store& store_;
  const RecorderOptions options_;
  Archive archive_;

  // Only the thread of step() uses these.
  bool is_loaded_ = false;
  Revision begin_ = 0;     // an empty archive begins after this revision
  Revision lost_at_ = -1;  // the store has compacted the changes after this revision
  std::int64_t written_ms_ = 0, synced_ms_ = 0;
  std::string editing_for_;  // the stamp of the pass over the archive, or ""
  Revision edited_upto_ = 0, edit_end_ = 0;
  enum class Barrier { kNone, kWaiting, kPassed };
  const std::shared_ptr<std::atomic<Barrier>> barrier_ =
      std::make_shared<std::atomic<Barrier>>(Barrier::kNone);
  const std::shared_ptr<std::atomic<bool>> is_sharing_ = std::make_shared<std::atomic<bool>>(false);

  std::atomic<bool> was_loaded_{false};

  std::mutex inbox_mutex_;  // never held for long, because the store's thread needs it
  std::vector<Note> inbox_;

  // Guards the rest. Only the thread of step() changes the first four members, so it reads them freely.
  mutable std::mutex mutex_;
  std::optional<Identity> identity_;  // set when the archive is known to belong to this store
  std::unique_ptr<Watcher> watcher_;
  Revision written_ = 0;  // the archive has the changes up to here, and `pending_` those up to `seen_`
  std::string problem_;
  std::optional<Error> watch_error_;
  Revision seen_ = 0;
  std::deque<Pending> pending_;
  std::size_t pending_bytes_ = 0;
  TextMap<std::size_t> backlog_bytes_;  // by owner, since the recorder has last caught up with the store
  std::vector<Note> early_notes_;       // their changes have not been seen yet
  std::vector<Note> outbox_;
};

}  // namespace coxswain::store::archive
