// RocksDB's files, which allocate space before each write. A write that fails half-way cannot be repeated,
// and RocksDB recovers from a full disk only when it is reopened.
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <sys/stat.h>

#include <utility>

#include "libs/store/engine/rocksdb.h"

namespace coxswain::store {
namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

bool lacks_space(const IOStatus& status) {
  return status.IsNoSpace() || (status.IsIOError() && status.ToString().contains("quota exceeded"));
}

class WritableFile : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  WritableFile(std::unique_ptr<rocksdb::FSWritableFile>&& file, const MakeSpace& make_space)
      : FSWritableFileOwnerWrapper(std::move(file)), make_space_(make_space) {}

  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, IODebugContext* debug) override {
    if (!data.empty()) {
      // If the file system cannot allocate in advance, the write itself reports a full disk.
      while (lacks_space(target()->Allocate(size_, data.size(), options, debug)))
        if (!make_space_(data.size())) return IOStatus::NoSpace("No space left on device");
    }
    IOStatus status = target()->Append(data, options, debug);
    if (status.ok()) size_ += data.size();
    return status;
  }
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, const rocksdb::DataVerificationInfo&,
                  IODebugContext* debug) override {
    return Append(data, options, debug);
  }
  // Disables preallocation. RocksDB would reserve the maximum output size of a compaction up front.
  void PrepareWrite(std::size_t, std::size_t, const IOOptions&, IODebugContext*) override {}

 private:
  const MakeSpace& make_space_;
  std::uint64_t size_ = 0;
};

// Wraps only new files, because RocksDB writes to no other files.
class Files : public rocksdb::FileSystemWrapper {
 public:
  Files(MakeSpace make_space, std::shared_ptr<rocksdb::FileSystem> files)
      : FileSystemWrapper(std::move(files)), make_space_(std::move(make_space)) {}
  const char* Name() const override { return "coxswain"; }

  IOStatus NewWritableFile(const std::string& path, const FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* debug) override {
    // RocksDB would write, sync and parse a copy of its options three times for a new database. The store
    // never reads that file, and RocksDB has no option to omit it.
    if (path.substr(path.rfind('/') + 1).starts_with("OPTIONS-"))
      return IOStatus::NotSupported("the options are not stored");
    std::unique_ptr<rocksdb::FSWritableFile> opened;
    const IOStatus status =
        with_space([&] { return target()->NewWritableFile(path, options, &opened, debug); });
    if (!status.ok()) return status;
    ::chmod(path.c_str(), 0600);  // RocksDB asks for 0644, and coxctl has the umask of its user
    *file = std::make_unique<WritableFile>(std::move(opened), make_space_);
    return status;
  }
  IOStatus CreateDirIfMissing(const std::string& dir, const IOOptions& options,
                              IODebugContext* debug) override {
    return with_space([&] { return target()->CreateDirIfMissing(dir, options, debug); });
  }
  IOStatus LinkFile(const std::string& from, const std::string& to, const IOOptions& options,
                    IODebugContext* debug) override {
    return with_space([&] { return target()->LinkFile(from, to, options, debug); });
  }

 private:
  static constexpr std::uint64_t kName = 64u << 10;  // the space that a new directory entry may need

  template <typename Attempt>
  IOStatus with_space(const Attempt& attempt) const {
    IOStatus status = attempt();
    while (lacks_space(status) && make_space_(kName)) status = attempt();
    return status;
  }

  const MakeSpace make_space_;
};

}  // namespace

std::unique_ptr<rocksdb::Env> rocksdb_env(MakeSpace make_space, std::shared_ptr<rocksdb::FileSystem> files) {
  if (files == nullptr) files = rocksdb::FileSystem::Default();
  return rocksdb::NewCompositeEnv(std::make_shared<Files>(std::move(make_space), std::move(files)));
}

}  // namespace coxswain::store
