#include "libs/store/engine/tables.h"

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/sst_file_reader.h>

#include <memory>

#include "libs/store/engine/rocksdb.h"

namespace coxswain::store {
namespace {

// RocksDB verifies a table of several gigabytes in one call. The only way to cancel that call is to make a
// read fail.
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

}  // namespace coxswain::store
