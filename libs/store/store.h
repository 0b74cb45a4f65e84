// The cluster store: an ordered map of keys to values with one revision for all of it.
//
// Every committed transaction gets the next revision; it is every object's resourceVersion. A
// transaction touches any number of keys atomically. Old revisions stay readable until compacted.
// Implementations: memory (tests), the built-in store (RocksDB, a replicated log), etcd (external).
// All pass one conformance suite (libs/store/conformance).
//
// Threads: every method may be called from any thread. Callbacks run on the store's own thread and
// must return at once (post work elsewhere). Values are immutable and shared, never copied.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::store {

using Revision = std::int64_t;  // the first commit is 1; 0 means "none" or "now"

inline constexpr std::size_t kNoSplice = static_cast<std::size_t>(-1);

// One version of one key. The entry, its key and its value share one allocation, because there can be a
// million entries. Immutable once published.
struct Entry {
  std::string_view key;
  std::string_view value;        // with the revision already spliced in
  Revision create_revision = 0;  // 0 for a tombstone
  Revision mod_revision = 0;
  std::int64_t version = 0;  // 1 on creation; 0 for a tombstone

  // A slot for data that the layer above derives from `value` (labels, owner references), shared by all
  // readers and never stored. The first attachment that is set stays, and later ones are dropped. Any thread.
  std::shared_ptr<const void> attachment() const {
    const auto* held = attachment_.load(std::memory_order_acquire);
    return held != nullptr ? *held : nullptr;
  }
  void set_attachment(std::shared_ptr<const void> a) const;

  struct Parts {  // the pieces of the value, in order
    std::string_view key, head, number, tail;
  };
  // Only for make_entry(), which allocates memory for the parts after this object.
  Entry(const Parts& parts, Revision created, Revision modified, std::int64_t n);
  Entry(const Entry&) = delete;
  Entry& operator=(const Entry&) = delete;
  ~Entry() { delete attachment_.load(std::memory_order_relaxed); }

 private:
  mutable std::atomic<const std::shared_ptr<const void>*> attachment_{nullptr};
};
using EntryPtr = std::shared_ptr<const Entry>;

// Copies `key` and `value`. The decimal number `modified` is inserted into the value at `splice_at`.
EntryPtr make_entry(std::string_view key, std::string_view value, Revision created, Revision modified,
                    std::int64_t version, std::size_t splice_at = kNoSplice);

struct Compare {
  std::string key;
  Revision mod_revision = 0;  // must be the key's current mod_revision; 0: must not exist
};

struct Op {
  enum class Type { kPut, kDelete };
  Type type = Type::kPut;
  std::string key;
  // kPut: the value. kDelete: optional final state of the object, for the watch event.
  std::string value;
  // Where the decimal revision of this transaction is inserted into `value`; kNoSplice: nowhere.
  std::size_t splice_at = kNoSplice;
  // This op and the following ones get a later revision than the ops before it. Such a transaction is a
  // *sequence*: it is committed and becomes current as a whole, but watchers get it as several transactions.
  // So a watch can resume between them. It fails unless Stats::commits_sequences is set.
  bool begins_revision = false;
};

struct Txn {
  std::vector<Compare> compares;  // all must hold, else nothing happens
  // No key twice; a kDelete of an absent key is a no-op, and a transaction without any effect takes no
  // revision.
  std::vector<Op> ops;
  // The transaction is part of the deletion of an object. A full store reserves space for such transactions.
  bool deletes = false;
};

inline bool is_sequence(const Txn& txn) { return std::ranges::any_of(txn.ops, &Op::begins_revision); }

struct TxnResult {
  bool succeeded = false;
  Revision revision = 0;  // the commit's last revision, or the store's revision on failure
  // On success, one entry per op: a tombstone for a deletion, and null for a no-op.
  std::vector<EntryPtr> entries;
  std::size_t failed_compare = 0;  // on failure, the index of the compare that failed
  EntryPtr current;                // on failure, the current entry of the compared key; null if absent
};

struct Sieve;  // see sieve.h

struct RangeRequest {
  std::string prefix;
  std::string after;      // start after this key; empty: at the prefix
  Revision revision = 0;  // read as of this revision; 0: now
  std::size_t limit = 0;  // 0: all
  // Allows the store to leave out unwanted entries. `more` then means that further entries may follow.
  const Sieve* sieve = nullptr;
};
struct RangeResult {
  std::vector<EntryPtr> entries;  // in key order
  Revision revision = 0;          // the revision that was read
  // Whether more entries follow. Even without a limit, a large range at an old revision comes in parts.
  bool more = false;
  std::int64_t remaining = 0;  // keys after the last entry, if `more` is set; 0: not counted
};

struct Event {
  enum class Type { kPut, kDelete };
  Type type = Type::kPut;
  EntryPtr entry;     // kDelete: a tombstone (value = final state)
  EntryPtr previous;  // the previous version; null on creation
  Revision revision = 0;
};

struct WatchBatch {
  std::vector<std::shared_ptr<const Event>> events;  // ordered; a transaction is never split
  // All events up to and including this revision have been delivered, so a bookmark may use it.
  Revision progress = 0;
};

// A cursor into the history of a prefix. Pull model: the owner polls when its client can take more,
// so a slow watcher costs nothing and delays no other. Not thread-safe by itself.
class Watcher {
 public:
  virtual ~Watcher() = default;
  // Returns about `max_events` at most. If there are none, use arm() to wait for more. kCompacted: the
  // watcher is too far behind.
  virtual Result<WatchBatch> poll(std::size_t max_events) = 0;
  // Calls `wake` once, from the store's thread (or at once), when poll has something new. Re-arm
  // after each wake. `wake` may run while or just after the watcher is destroyed: capture weakly.
  virtual void arm(std::function<void()> wake) = 0;
};

struct Stats {
  Revision revision = 0;
  Revision compacted = 0;
  std::int64_t keys = 0;
  std::int64_t watchers = 0;
  std::int64_t disk_bytes = 0;
  bool read_only = false;  // disk full: writes are refused until space is freed
  std::string read_only_reason;
  bool serving = true;  // false: linearizable reads and writes fail at the moment
  std::string not_serving_reason;
  std::string alarm;               // a problem that the operator must look at; empty: none is known
  bool commits_sequences = false;  // see Op::begins_revision
};

class Store {
 public:
  virtual ~Store() = default;

  // kNotFound when absent; kCompacted, kOutOfRange for a revision that is not readable.
  virtual Result<EntryPtr> get(std::string_view key, Revision revision = 0) const = 0;
  virtual Result<RangeResult> range(const RangeRequest& request) const = 0;
  virtual std::int64_t count(std::string_view prefix) const = 0;

  // `done` runs exactly once, after the commit is durable and visible to reads. Errors:
  // kInvalidArgument, kResourceExhausted (queue or disk full; nothing happened), kUnavailable (not
  // serving; nothing happened), kDeadlineExceeded (outcome unknown). A refusal may run on the calling
  // thread before `txn` returns.
  using TxnDone = std::function<void(Result<TxnResult>)>;
  virtual void txn(Txn txn, TxnDone done) = 0;
  // Like txn(), but blocks. It is for tests, start-up and control loops, never for request threads.
  Result<TxnResult> txn_wait(Txn txn);

  // Events after `after` (0: from now on). kCompacted when the history is gone, kOutOfRange when
  // `after` is in the future.
  virtual Result<std::unique_ptr<Watcher>> watch(std::string_view prefix, Revision after) = 0;

  // Forgets versions that are superseded at or before `revision`.
  virtual Result<void> compact(Revision revision) = 0;

  // `done` is called when reads here see everything that was acknowledged anywhere before this call. If no
  // other member can write, it is called at once, on the calling thread. kUnavailable: there is no leader,
  // try again.
  using BarrierDone = std::function<void(Result<void>)>;
  virtual void barrier(BarrierDone done) { done({}); }

  virtual Revision revision() const = 0;
  virtual Stats stats() const = 0;
};

}  // namespace coxswain::store
