// Reads the table files of RocksDB one by one: to check them, and to save the rows around a bad block.
#pragma once

#include <array>
#include <functional>
#include <string>

#include "libs/store/engine/engine.h"

namespace rocksdb {
class Env;
}

namespace coxswain::store {

inline constexpr std::array<const char*, kFamilies> kFamilyNames = {"default", "versions", "events"};

// Makes the next read of the file go to the disk.
Result<void> drop_from_cache(rocksdb::Env& env, const std::string& path);

// Reads the whole file from the disk, not from the page cache, and compares its checksums. kCancelled: it has
// ended early.
Result<void> verify_table(rocksdb::Env& env, const std::string& path, const std::function<bool()>& cancelled);

// Visits the rows in all readable blocks of the file, if it belongs to that family. Other
// files may have deleted these rows.
void salvage_table(const std::string& path, Family family, const Engine::Visitor& visit);

}  // namespace coxswain::store
