// The functions that open a Store. They hide the rest of libs/store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/result.h"
#include "libs/store/admin.h"
#include "libs/store/release.h"
#include "libs/store/store.h"

namespace coxswain::store {

class Env;  // libs/store/env/env.h: the operating system's files; tests inject faults through it

// Bounds that every implementation keeps. The defaults suit a whole api-server in 150 MiB.
struct StoreLimits {
  std::size_t max_queued_txns = 16384;  // a longer queue causes kResourceExhausted
  std::size_t max_queued_bytes = 64u << 20;
  std::size_t max_value_bytes = 3u << 19;  // 1.5 MiB, as in etcd; larger values get kInvalidArgument
  // The limit on the keys and values of one transaction. Larger transactions get kInvalidArgument.
  std::size_t max_txn_bytes = 8u << 20;
  std::size_t history_events = 32768;     // committed events kept in memory for watchers
  std::size_t history_bytes = 16u << 20;  // the memory of these events, excluding current values
  // Superseded versions are kept at least this long, at most twice as long; 0: until compact(). When they
  // take too much of the disk, the oldest ones are compacted earlier.
  std::int64_t retention_ms = 5 * 60 * 1000;
  // Writes that add data are refused (kResourceExhausted) when the keys and values take more memory than
  // this. 0: a third of what this process may use.
  std::uint64_t max_data_bytes = 0;
  // The limit on the size of the store's files. 0: writes that add data are refused when the free space is
  // less than twice the size of the data.
  std::uint64_t max_disk_bytes = 0;
  // These keys may still be created when other writes that add data are refused: a cluster that cannot renew
  // its leases cannot delete anything either. See weigh() in replica/room.h for patterns of keys.
  std::vector<std::string> vital_keys;
};

struct MemoryStoreOptions {
  StoreLimits limits;
  Clock* clock = nullptr;  // not owned; null: system_clock()
};

struct LocalStoreOptions {
  std::string dir;  // created (0700) when missing; its parent must exist; one process at a time
  StoreLimits limits;
  Clock* clock = nullptr;                        // not owned; null: system_clock()
  Env* env = nullptr;                            // not owned; null: the real operating system
  std::size_t log_segment_bytes = 16u << 20;     // the preallocated size of each log file
  std::size_t checkpoint_log_bytes = 32u << 20;  // flush state and shorten the log when it has grown by this
  // How many applied entries a member keeps in its log for lagging members. A member that is further behind
  // gets the whole state.
  std::uint64_t keep_entries = 20'000;
  std::uint64_t keep_log_bytes = 256u << 20;         // a larger log keeps fewer than `keep_entries`
  std::function<void(const std::string&)> on_event;  // one line for the log; any thread
  Revision noted_revision = 0;                       // see MemberOptions
  std::uint64_t noted_index = 0, noted_term = 0;     // see MemberOptions
};

struct InitialMember {
  std::uint64_t id = 0;
  std::string peer_address;  // HOST:PORT
};

// Parses the flag --initial-cluster. kInvalidArgument: it does not have the form ID=HOST:PORT,...
Result<std::vector<InitialMember>> parse_initial_cluster(const std::string& text);

// One member of a group of several, each in a process of its own (docs/store.md, "Members").
struct GroupStoreOptions {
  LocalStoreOptions local;
  std::uint64_t member_id = 0;
  std::string name;                    // the display name; empty: member-ID
  std::vector<InitialMember> members;  // Includes this member. If the directory has a state, these addresses
                                       // are used only until the state provides them.
  bool join = false;                   // the group exists already, and has added this member
  std::string cluster_id;  // empty: derived from `members`, or random for one member; required to join
  std::string client_url;  // this api-server's URL, reported to the other members
  // The address for connections from other members. Empty: the host of this member's peer address.
  std::string listen_address;
  std::string ca_path;  // the CA that signs the members' certificates, in PEM format
  std::string certificate_path;
  std::string key_path;
  std::int64_t election_timeout_ms = 1000;
  // An initial member without data waits until all other initial members have answered, because one of them
  // may have the data (decision 0028). Above 0, it waits only this long, and may then begin an empty cluster.
  std::int64_t founding_timeout_ms = 0;
  Release release = this_release();                    // tests set this to simulate an older release
  std::function<void(const std::string&)> on_removed;  // called with the reason after a removal; any thread
};

// Opens a store that keeps its data only in memory. For tests, and for measuring the cost of durability.
Result<std::unique_ptr<Store>> open_memory_store(MemoryStoreOptions options = {});

// The built-in store, one member: RocksDB for the state, our own log for durability. Recovers what was
// acknowledged before a crash. Errors: kUnavailable (another process holds the directory), kInvalidArgument
// (written by a newer release), kCorruption (damaged: the message says how to rebuild), kIo and
// kResourceExhausted (a system call failed). Destroying the store stops its threads, fails what is still
// queued with kUnavailable, and makes the next startup fast.
Result<std::unique_ptr<Store>> open_local_store(LocalStoreOptions options);

// A member that has replaced another one (`coxctl store member replace`) is started with the old member's
// flags. This changes `options` to those of the new member. Its certificate depends on the new id.
Result<void> follow_replacement(GroupStoreOptions* options);

// Opens the built-in store as a member of a group. Further errors: kInvalidArgument (the directory is another
// member's or cluster's; the list of members is invalid), kPermissionDenied (certificates). It opens
// without a quorum: until there is one, writes and barrier() wait or fail, and stats() says so. Destroying it
// hands leadership over first.
Result<std::unique_ptr<Store>> open_group_store(GroupStoreOptions options);

// Returns the operator's interface of `store`, which lives as long as `store`. Null: it has none.
StoreAdmin* admin_of(Store& store);

}  // namespace coxswain::store
