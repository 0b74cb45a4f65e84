#include "libs/store/engine/tables.h"

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/sst_file_reader.h>

#include <memory>

#include "libs/store/engine/rocksdb.h"

namespace coxswain::store {
namespace {

// A table can have gigabytes, and RocksDB verifies it in one call. Only a failed read ends that call.
class CancellableFiles : public rocksdb::FileSystemWrapper {
 public:
  CancellableFiles(const std::shared_ptr<rocksdb::FileSystem>& files, std::function<bool()> cancelled)
      : FileSystemWrapper(files), cancelled_(std::move(cancelled)) {}
  const char* Name() const override { return "CancellableFiles"; }

  rocksdb::IOStatus NewRandomAccessFile(const std::string& path, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus opened = target()->NewRandomAccessFile(path, options, file, debug);
    if (opened.ok()) *file = std::make_unique<File>(std::move(*file), cancelled_);
    return opened;
  }

 private:
  struct File : rocksdb::FSRandomAccessFileOwnerWrapper {
    File(std::unique_ptr<rocksdb::FSRandomAccessFile> file, std::function<bool()> is_cancelled)
        : FSRandomAccessFileOwnerWrapper(std::move(file)), cancelled(std::move(is_cancelled)) {}
    rocksdb::IOStatus Read(std::uint64_t offset, std::size_t bytes, const rocksdb::IOOptions& options,
                           rocksdb::Slice* result, char* buffer,
                           rocksdb::IODebugContext* debug) const override {
      if (cancelled()) return rocksdb::IOStatus::TimedOut();
      return target()->Read(offset, bytes, options, result, buffer, debug);
    }
    const std::function<bool()> cancelled;
  };
  const std::function<bool()> cancelled_;
};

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

Result<void> drop_from_cache(rocksdb::Env& env, const std::string& path) {
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  COX_RETURN_IF_ERROR(rocksdb_result(env.NewRandomAccessFile(path, &file, rocksdb::EnvOptions())));
  (void)file->InvalidateCache(0, 0);
  return {};
}

Result<void> verify_table(rocksdb::Env& env, const std::string& path,
                          const std::function<bool()>& cancelled) {
  COX_RETURN_IF_ERROR(drop_from_cache(env, path));
  const auto cancellable =
      rocksdb::NewCompositeEnv(std::make_shared<CancellableFiles>(env.GetFileSystem(), cancelled));
  rocksdb::Options options;
  options.env = cancellable.get();
  rocksdb::SstFileReader table(options);
  rocksdb::Status status = table.Open(path);
  if (status.ok()) status = table.VerifyChecksum();
  if (cancelled()) return make_error(ErrorCode::kCancelled, "the check was cancelled");
  return rocksdb_result(status);
}

void salvage_table(const std::string& path, Family family, const Engine::Visitor& visit) {
  rocksdb::SstFileReader table({});
  if (!table.Open(path).ok() ||
      table.GetTableProperties()->column_family_name != kFamilyNames[static_cast<std::size_t>(family)])
    return;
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
