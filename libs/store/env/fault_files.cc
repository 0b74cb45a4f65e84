#include "libs/store/env/fault_files.h"

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <algorithm>
#include <set>

#include "libs/store/engine/rocksdb.h"

namespace coxswain::store {
namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

IOStatus status_of(const Error& error) {
  if (error.code == ErrorCode::kNotFound) return IOStatus::PathNotFound(error.message);
  if (error.code == ErrorCode::kResourceExhausted) return IOStatus::NoSpace(error.message);
  return IOStatus::IOError(error.message);
}

template <typename T>
IOStatus status_of(const Result<T>& result) {
  return result.ok() ? IOStatus::OK() : status_of(result.error());
}

IOStatus read(File& file, std::uint64_t offset, std::size_t size, Slice* result, char* scratch) {
  const Result<std::string> bytes = file.read_at(offset, size);
  if (!bytes.ok()) return status_of(bytes);
  std::copy(bytes->begin(), bytes->end(), scratch);
  *result = Slice(scratch, bytes->size());
  return IOStatus::OK();
}

class SequentialFile : public rocksdb::FSSequentialFile {
 public:
  explicit SequentialFile(std::unique_ptr<File> file) : file_(std::move(file)) {}
  IOStatus Read(std::size_t size, const IOOptions&, Slice* result, char* scratch, IODebugContext*) override {
    const IOStatus status = read(*file_, at_, size, result, scratch);
    if (status.ok()) at_ += result->size();
    return status;
  }
  IOStatus Skip(std::uint64_t size) override {
    at_ += size;
    return IOStatus::OK();
  }

 private:
  const std::unique_ptr<File> file_;
  std::uint64_t at_ = 0;
};

class RandomAccessFile : public rocksdb::FSRandomAccessFile {
 public:
  explicit RandomAccessFile(std::unique_ptr<File> file) : file_(std::move(file)) {}
  IOStatus Read(std::uint64_t offset, std::size_t size, const IOOptions&, Slice* result, char* scratch,
                IODebugContext*) const override {
    return read(*file_, offset, size, result, scratch);
  }

 private:
  const std::unique_ptr<File> file_;
};

class WritableFile : public rocksdb::FSWritableFile {
 public:
  explicit WritableFile(std::unique_ptr<File> file) : file_(std::move(file)) {}
  using FSWritableFile::Append;
  IOStatus Append(const Slice& data, const IOOptions&, IODebugContext*) override {
    const IOStatus status = status_of(file_->write_at(size_, {data.data(), data.size()}));
    if (status.ok()) size_ += data.size();
    return status;
  }
  IOStatus Allocate(std::uint64_t offset, std::uint64_t size, const IOOptions&, IODebugContext*) override {
    return status_of(file_->allocate(offset + size));
  }
  IOStatus Truncate(std::uint64_t size, const IOOptions&, IODebugContext*) override {
    size_ = size;
    return status_of(file_->truncate(size));
  }
  IOStatus Close(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  IOStatus Flush(const IOOptions&, IODebugContext*) override { return IOStatus::OK(); }
  IOStatus Sync(const IOOptions&, IODebugContext*) override { return status_of(file_->sync()); }
  std::uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return size_; }

 private:
  const std::unique_ptr<File> file_;
  std::uint64_t size_ = 0;
};

class Directory : public rocksdb::FSDirectory {
 public:
  explicit Directory(std::unique_ptr<File> file) : file_(std::move(file)) {}
  IOStatus Fsync(const IOOptions&, IODebugContext*) override { return status_of(file_->sync()); }

 private:
  const std::unique_ptr<File> file_;
};

// A directory exists only while it contains a file.
class FaultFiles : public rocksdb::FileSystem {
 public:
  explicit FaultFiles(FaultEnv& env) : env_(env) {}
  const char* Name() const override { return "faults"; }

  IOStatus NewSequentialFile(const std::string& path, const FileOptions&,
                             std::unique_ptr<rocksdb::FSSequentialFile>* file, IODebugContext*) override {
    return open<SequentialFile>(env_.open(path, false), file);
  }
  IOStatus NewRandomAccessFile(const std::string& path, const FileOptions&,
                               std::unique_ptr<rocksdb::FSRandomAccessFile>* file, IODebugContext*) override {
    return open<RandomAccessFile>(env_.open(path, false), file);
  }
  IOStatus NewWritableFile(const std::string& path, const FileOptions&,
                           std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext*) override {
    auto opened = env_.open(path, true);
    if (!opened.ok()) return status_of(opened);
    const auto size = (*opened)->size();
    if (size.ok() && *size > 0)
      if (const auto emptied = (*opened)->truncate(0); !emptied.ok()) return status_of(emptied);
    return open<WritableFile>(std::move(opened), file);
  }
  IOStatus NewDirectory(const std::string& path, const IOOptions&,
                        std::unique_ptr<rocksdb::FSDirectory>* file, IODebugContext*) override {
    return open<Directory>(env_.open_dir(path), file);
  }

  IOStatus FileExists(const std::string& path, const IOOptions&, IODebugContext*) override {
    const auto file = env_.open(path, false);
    if (file.ok()) return IOStatus::OK();
    if (file.error().code != ErrorCode::kNotFound) return status_of(file);
    const auto names = env_.list(path);
    if (!names.ok()) return status_of(names);
    return names->empty() ? IOStatus::NotFound(path) : IOStatus::OK();
  }
  IOStatus GetChildren(const std::string& path, const IOOptions&, std::vector<std::string>* names,
                       IODebugContext*) override {
    auto found = env_.list(path);
    if (found.ok()) *names = *found;
    return status_of(found);
  }
  IOStatus IsDirectory(const std::string& path, const IOOptions&, bool* is, IODebugContext*) override {
    const auto names = env_.list(path);
    *is = names.ok() && !names->empty();
    return status_of(names);
  }
  IOStatus GetFileSize(const std::string& path, const IOOptions&, std::uint64_t* size,
                       IODebugContext*) override {
    const auto file = env_.open(path, false);
    if (!file.ok()) return status_of(file);
    const auto found = (*file)->size();
    if (found.ok()) *size = *found;
    return status_of(found);
  }
  IOStatus GetFileModificationTime(const std::string&, const IOOptions&, std::uint64_t* time,
                                   IODebugContext*) override {
    *time = 0;
    return IOStatus::OK();
  }

  IOStatus DeleteFile(const std::string& path, const IOOptions&, IODebugContext*) override {
    return status_of(env_.remove(path));
  }
  IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions&,
                      IODebugContext*) override {
    return status_of(env_.rename(from, to));
  }
  IOStatus CreateDir(const std::string&, const IOOptions&, IODebugContext*) override {
    return IOStatus::OK();
  }
  IOStatus CreateDirIfMissing(const std::string&, const IOOptions&, IODebugContext*) override {
    return IOStatus::OK();
  }
  IOStatus DeleteDir(const std::string&, const IOOptions&, IODebugContext*) override {
    return IOStatus::OK();
  }

  IOStatus LockFile(const std::string& path, const IOOptions&, rocksdb::FileLock** lock,
                    IODebugContext*) override {
    const std::lock_guard guard(mutex_);
    if (!locked_.insert(path).second) return IOStatus::IOError("it is in use: " + path);
    auto* const made = new Held(path);
    *lock = made;
    return IOStatus::OK();
  }
  IOStatus UnlockFile(rocksdb::FileLock* lock, const IOOptions&, IODebugContext*) override {
    const std::unique_ptr<Held> held(static_cast<Held*>(lock));
    const std::lock_guard guard(mutex_);
    locked_.erase(held->path);
    return IOStatus::OK();
  }

  IOStatus GetTestDirectory(const IOOptions&, std::string* path, IODebugContext*) override {
    *path = "/test";
    return IOStatus::OK();
  }
  IOStatus GetAbsolutePath(const std::string& path, const IOOptions&, std::string* absolute,
                           IODebugContext*) override {
    *absolute = path;
    return IOStatus::OK();
  }
  IOStatus NewLogger(const std::string&, const IOOptions&, std::shared_ptr<rocksdb::Logger>*,
                     IODebugContext*) override {
    return IOStatus::NotSupported("a log");
  }

 private:
  struct Held : rocksdb::FileLock {
    explicit Held(std::string of) : path(std::move(of)) {}
    const std::string path;
  };

  template <typename Kind, typename Base>
  static IOStatus open(Result<std::unique_ptr<File>> file, std::unique_ptr<Base>* opened) {
    if (!file.ok()) return status_of(file);
    *opened = std::make_unique<Kind>(*std::move(file));
    return IOStatus::OK();
  }

  FaultEnv& env_;
  std::mutex mutex_;
  std::set<std::string> locked_;
};

}  // namespace

Result<std::unique_ptr<Engine>> open_rocksdb_engine(FaultEnv& env, const std::string& dir,
                                                    MakeSpace make_space) {
  if (make_space == nullptr) make_space = [](std::uint64_t) { return false; };
  return open_rocksdb_engine(dir, std::move(make_space), std::make_shared<FaultFiles>(env));
}

}  // namespace coxswain::store
