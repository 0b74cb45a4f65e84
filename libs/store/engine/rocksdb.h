// RocksDB as the engine of a store whose disk may be full.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "libs/store/engine/engine.h"

namespace rocksdb {
class Env;
class FileSystem;
class Status;
}  // namespace rocksdb

namespace coxswain::store {

// Frees about `bytes` of disk space. Returns false if it cannot. Any thread.
using MakeSpace = std::function<bool(std::uint64_t bytes)>;

// When a write finds the disk full, the engine calls the MakeSpace function and retries. `files` lets tests
// inject disk faults; null means the real file system.
Result<std::unique_ptr<Engine>> open_rocksdb_engine(const std::string& dir, MakeSpace make_space,
                                                    std::shared_ptr<rocksdb::FileSystem> files = nullptr);

// Converts a status of RocksDB to an Error.
Error rocksdb_error(const rocksdb::Status& status);
Result<void> rocksdb_result(const rocksdb::Status& status);
std::unique_ptr<rocksdb::Env> rocksdb_env(MakeSpace make_space, std::shared_ptr<rocksdb::FileSystem> files);

}  // namespace coxswain::store
