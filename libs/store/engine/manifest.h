// Checks RocksDB's list of files (MANIFEST-N), protects the tables from a damaged list, and repairs the list
// after a power cut. The last record may be incomplete, or have zeros in the middle. RocksDB then refuses to
// open, although no flushed data depends on that record.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"

namespace rocksdb {
class Env;
}

namespace coxswain::store {

// Returns the length of the prefix that consists of complete records. Returns 0 if the file is corrupt, which
// is the case when intact fragments follow the first broken record.
std::size_t whole_records(std::string_view manifest);

// Durably cuts off what follows the complete records. Returns false if nothing follows them, or if the damage
// is not a torn last write.
Result<bool> cut_torn_manifest(rocksdb::Env& env, const std::string& dir);

// Reads the list from the disk, not from the page cache. kCorruption: it does not consist of complete
// records.
Result<void> verify_manifest(rocksdb::Env& env, const std::string& dir);

// A damaged record can look like a torn end. RocksDB then ignores the rest of the list, and deletes the
// tables that are named there. So before a store is opened, all files get a hard link in the directory
// `dir`.uncut. When the state that is left does not fit the log, the store does not start, and a rescue reads
// these files. Does nothing on file systems without hard links.
Result<void> keep_uncut_state(rocksdb::Env& env, const std::string& dir);
std::string uncut_state(const std::string& dir);
// Removes `dir`.uncut. Call it when the store has started successfully.
void remove_uncut_state(const std::string& dir);

}  // namespace coxswain::store
