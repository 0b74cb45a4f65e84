// The layout of a data directory, and the conversion of older formats:
//
//   FORMAT   "coxswain store N"; the first file that is created and the first that is read
//   ID       a random id of this store. raft/ID has the same text
//   RESTORED a restore created this directory for a member of a multi-member group
//   raft/    the log (log/raft_log.h); of format 1: log/, entries without terms
//   state/   RocksDB
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "libs/store/engine/engine.h"
#include "libs/store/env/env.h"
#include "libs/store/membership/starts.h"

namespace coxswain::store {

inline constexpr std::int64_t kFormat = 3;

// The file whose lock a process holds while it uses the directory, even if the directory is moved.
std::string lock_beside(const std::string& dir);

// Returns the directory of the log.
std::string log_dir(const std::string& dir);

// Returns the directory's format, and marks a new directory with the current one. It changes nothing if it
// fails. kInvalidArgument: a newer release wrote it. kCorruption: the format cannot be determined.
Result<std::int64_t> check_format(Env& env, const std::string& dir);

// kCorruption: the store has had a log, and it is gone. Opening the log would create an empty one, and the
// store would forget what it has acknowledged.
Result<void> check_log_is_there(Env& env, const std::string& dir, const OwnLife& life);

// The log may be on a volume, which can be mounted in the wrong store, for example after a restore. Indexes
// and terms do not show that. kInvalidArgument: the log does not have the id of this store. A store without
// an id accepts any log: it is new, or an earlier release has created it.
Result<void> check_log_is_own(Env& env, const std::string& dir);

// Gives the store and its log a common id, unless they have one. Call it when the log was accepted. It can be
// repeated after a crash.
Result<void> tie_log_to_store(Env& env, const std::string& dir);
Result<std::string> read_store_id(Env& env, const std::string& dir);  // empty: the store has no id yet

// When a standalone api-server begins a group, the first half of the cluster id comes from the id of its
// store, and the rest is random. So a copy of that store recognises the group that the original has become.
std::string cluster_id_of_store(const std::string& store_id, std::string random_uuid);
bool began_with_same_store(const std::string& cluster, const std::string& other_cluster);

// Writes and reads the file RESTORED.
Result<void> note_restored_group(Env& env, const std::string& dir);
Result<bool> is_of_restored_group(Env& env, const std::string& dir);

// The file FORMER names the clusters that `force-alone` has given up, one in each line, the latest first.
std::string former_cluster_text(const std::string& cluster, HistoryMark history);
Result<void> note_former_clusters(Env& env, const std::string& dir, const std::vector<std::string>& texts);
Result<std::vector<std::string>> read_former_clusters(Env& env, const std::string& dir);

// Creates the log's directory or converts it to the current format. It can be repeated after a crash.
Result<void> prepare_log(Env& env, const std::string& dir, std::int64_t format, std::size_t log_segment_bytes,
                         const std::shared_ptr<Engine>& engine);

}  // namespace coxswain::store
