// The layout of a data directory, and the conversion of older formats:
//
//   FORMAT   "coxswain store N"; the first file that is made and the first that is read
//   raft/    the log (log/raft_log.h); of format 1: log/, entries without terms
//   state/   RocksDB
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "libs/store/engine/engine.h"
#include "libs/store/env/env.h"
#include "libs/store/membership/starts.h"

namespace coxswain::store {

inline constexpr std::int64_t kFormat = 3;

// The file whose lock a process holds while it uses the directory, wherever that is moved.
std::string lock_beside(const std::string& dir);

// Where the log is.
std::string log_dir(const std::string& dir);

// Returns the directory's format, and marks a new directory with the current one. It changes nothing if it
// fails. kInvalidArgument: a newer release wrote it. kCorruption: the format cannot be determined.
Result<std::int64_t> check_format(Env& env, const std::string& dir);

// kCorruption: the store has had a log, and it is gone. Opening the log would create an empty one, and the
// store would forget what it has acknowledged.
Result<void> check_log_is_there(Env& env, const std::string& dir, const OwnLife& life);

// Creates the log's directory or converts it to the current format. It can be repeated after a crash.
Result<void> prepare_log(Env& env, const std::string& dir, std::int64_t format, std::size_t log_segment_bytes,
                         const std::shared_ptr<Engine>& engine);

}  // namespace coxswain::store
