// Runs RocksDB on a FaultEnv (fault_env.h), which a test can share with the log.
#pragma once

#include <memory>
#include <string>

#include "libs/store/engine/rocksdb.h"
#include "libs/store/env/fault_env.h"

namespace coxswain::store {

// `env` must outlive the engine. `make_space` is the same as for a real disk (open_rocksdb_engine()). If it
// is null, no space can be freed.
Result<std::unique_ptr<Engine>> open_rocksdb_engine(FaultEnv& env, const std::string& dir,
                                                    MakeSpace make_space = nullptr);

}  // namespace coxswain::store
