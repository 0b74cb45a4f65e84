#include "libs/store/engine/tables.h"

#include <rocksdb/env.h>
#include <rocksdb/sst_file_reader.h>

#include <memory>

#include "libs/store/engine/rocksdb.h"

namespace coxswain::store {
namespace {

// Moves `rows` past the bad blocks that follow the key `last`. A seek fails for all keys up to the end of
// these blocks. RocksDB does not tell where that is, so this function finds the greatest such key, byte by
// byte.
bool seek_past_damage(rocksdb::Iterator& rows, const std::string& last) {
  constexpr std::size_t kLongestKey = 4096;
  const auto is_past = [&](const std::string& key) {
    if (key <= last) return false;
    rows.Seek(key);
    return rows.status().ok();
  };
  if (!is_past(std::string(kLongestKey, '\xff'))) return false;  // the index of the file is damaged
  for (std::string key; key.size() < kLongestKey;) {
    int byte = 0;
    while (byte <= 0xff && !is_past(key + static_cast<char>(byte))) ++byte;
    if (byte == 0) return true;
    key += static_cast<char>(byte - 1);
  }
  return false;
}

}  // namespace

Result<void> verify_table(rocksdb::Env& env, const std::string& path) {
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  COX_RETURN_IF_ERROR(rocksdb_result(env.NewRandomAccessFile(path, &file, rocksdb::EnvOptions())));
  (void)file->InvalidateCache(0, 0);
  rocksdb::Options options;
  options.env = &env;
  rocksdb::SstFileReader table(options);
  COX_RETURN_IF_ERROR(rocksdb_result(table.Open(path)));
  return rocksdb_result(table.VerifyChecksum());
}

void salvage_table(const std::string& path, std::string_view family, const Engine::Visitor& visit) {
  rocksdb::SstFileReader table({});
  if (!table.Open(path).ok() || table.GetTableProperties()->column_family_name != family) return;
  const std::unique_ptr<rocksdb::Iterator> rows(table.NewIterator({}));
  std::string last;
  rows->SeekToFirst();
  do {
    for (; rows->Valid(); rows->Next()) {
      last = rows->key().ToString();
      if (!visit(last, {rows->value().data(), rows->value().size()})) return;
    }
  } while (!rows->status().ok() && seek_past_damage(*rows, last));
}

}  // namespace coxswain::store
