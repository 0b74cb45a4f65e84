#include "libs/common/files/whole_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <limits>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"

namespace coxswain {
namespace {

// On failure, returns false and sets errno.
bool write_whole(const std::string& path, const std::string& bytes, int mode, bool synced) {
  ::unlink(path.c_str());  // another user may have put a link there
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0) return false;
  Descriptor file(fd);
  if (::fchmod(fd, static_cast<mode_t>(mode)) != 0 || !write_fully(file, bytes)) return false;
  if (synced && ::fsync(fd) != 0) return false;
  return ::close(file.release()) == 0;  // some file systems report a full disk only at close()
}

// Makes the directory entry of `path` durable.
void sync_folder_of(const std::string& path) {
  const std::string parent = std::filesystem::path(path).parent_path();
  const Descriptor folder(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder) ::fsync(folder.get());
}

// Avoids the streams of the standard library, which throw when a read fails.
Result<std::string> read_start(const std::string& path, int flags, std::size_t most_bytes) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | flags));
  if (!file) return make_error(ErrorCode::kNotFound, "cannot read " + path + ": " + std::strerror(errno));
  std::string bytes;
  char buffer[16 * 1024];
  while (bytes.size() < most_bytes) {
    const ssize_t count = ::read(file.get(), buffer, std::min(sizeof(buffer), most_bytes - bytes.size()));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return make_error(ErrorCode::kIo, "cannot read " + path + ": " + std::strerror(errno));
    if (count == 0) break;
    bytes.append(buffer, static_cast<std::size_t>(count));
  }
  return bytes;
}

}  // namespace

Result<std::string> read_file(const std::string& path) {
  return read_start(path, 0, std::numeric_limits<std::size_t>::max());
}

Result<std::string> read_file_at_once(const std::string& path, std::size_t most_bytes) {
  return read_start(path, O_NONBLOCK, most_bytes);
}

Result<void> write_file_atomic(const std::string& path, const std::string& bytes, int mode,
                               Durability durability) {
  const std::string temporary = path + ".tmp";
  const bool synced = durability == Durability::kSynced;
  if (!write_whole(temporary, bytes, mode, synced) || ::rename(temporary.c_str(), path.c_str()) != 0) {
    const ErrorCode code =
        errno == ENOSPC || errno == EDQUOT ? ErrorCode::kResourceExhausted : ErrorCode::kIo;
    const Error error = make_error(code, "cannot write " + path + ": " + std::strerror(errno));
    ::unlink(temporary.c_str());  // frees its space, in case the disk is full
    return error;
  }
  if (synced) sync_folder_of(path);
  return {};
}

Result<void> write_setting(const std::string& path, const std::string& value) {
  if (trim(read_file(path).value_or("")) == value) return {};
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_TRUNC | O_CLOEXEC));
  const std::string line = value + "\n";
  if (file.get() >= 0 && ::write(file.get(), line.data(), line.size()) == static_cast<ssize_t>(line.size()))
    return {};
  return make_error(ErrorCode::kIo, "cannot write " + path + ": " + std::strerror(errno));
}

Result<void> sync_file(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file) return make_error(ErrorCode::kNotFound, "cannot read " + path + ": " + std::strerror(errno));
  // A read-only or diskless file system has nothing to sync.
  if (::fsync(file.get()) != 0 && errno != EROFS && errno != EINVAL)
    return make_error(ErrorCode::kIo, "cannot write " + path + " to the disk: " + std::strerror(errno));
  sync_folder_of(path);
  return {};
}

}  // namespace coxswain
