// Checks the table files of RocksDB one by one.
#pragma once

#include <functional>
#include <string>

#include "libs/common/base/result.h"

namespace rocksdb {
class Env;
}

namespace coxswain::store {

// Makes the next read of the file go to the disk.
Result<void> drop_from_cache(rocksdb::Env& env, const std::string& path);

// Reads the whole file from the disk, not from the page cache, and verifies its checksums. Returns kCancelled
// if `cancelled` returns true.
Result<void> verify_table(rocksdb::Env& env, const std::string& path, const std::function<bool()>& cancelled);

}  // namespace coxswain::store
