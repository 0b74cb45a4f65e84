#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysinfo.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <memory>

#include "libs/common/files/control_groups.h"
#include "libs/common/files/descriptor.h"
#include "libs/store/env/env.h"

namespace coxswain::store {
namespace {

Error posix_error(const char* verb, const std::string& path, int number) {
  ErrorCode code = ErrorCode::kIo;
  if (number == ENOSPC || number == EDQUOT) code = ErrorCode::kResourceExhausted;
  if (number == ENOENT) code = ErrorCode::kNotFound;
  if (number == EACCES || number == EPERM || number == EROFS) code = ErrorCode::kPermissionDenied;
  const bool opening = std::strcmp(verb, "open") == 0 || std::strcmp(verb, "list") == 0;
  if (opening && (number == EMFILE || number == ENFILE || number == ENOMEM))
    code = ErrorCode::kResourceExhausted;
  std::string message = std::string("cannot ") + verb + " " + path + ": " + std::strerror(number);
  // ext4 refuses to read the blocks of a failed write until it is mounted again.
  if (number == EIO && std::strcmp(verb, "read") == 0)
    message += ". If a write to this disk has failed, mount it again or reboot before you give up this store";
  return make_error(code, std::move(message));
}

bool leads_to(const std::string& path, int fd) {
  struct stat named {
  }, held{};
  return ::stat(path.c_str(), &named) == 0 && ::fstat(fd, &held) == 0 && named.st_dev == held.st_dev &&
         named.st_ino == held.st_ino;
}

class PosixFile : public File {
 public:
  PosixFile(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}

  Result<void> write_at(std::uint64_t offset, std::string_view data) override {
    while (!data.empty()) {
      const ssize_t n = ::pwrite(fd_.get(), data.data(), data.size(), static_cast<off_t>(offset));
      if (n < 0 && errno == EINTR) continue;
      if (n < 0) return posix_error("write", path_, errno);
      data.remove_prefix(static_cast<std::size_t>(n));
      offset += static_cast<std::uint64_t>(n);
    }
    return {};
  }

  Result<std::string> read_at(std::uint64_t offset, std::size_t size) override {
    std::string out(size, '\0');
    std::size_t have = 0;
    while (have < size) {
      const ssize_t n = ::pread(fd_.get(), out.data() + have, size - have, static_cast<off_t>(offset + have));
      if (n < 0 && errno == EINTR) continue;
      if (n < 0) return posix_error("read", path_, errno);
      if (n == 0) break;
      have += static_cast<std::size_t>(n);
    }
    out.resize(have);
    return out;
  }

  Result<void> sync() override {
    if (::fdatasync(fd_.get()) != 0) return posix_error("sync", path_, errno);
    return {};
  }

  bool on_disk(std::string_view bytes) override {
    constexpr std::size_t kStep = 1u << 20, kAlign = 4096;
    const Descriptor direct(::open(path_.c_str(), O_RDONLY | O_DIRECT | O_CLOEXEC));
    const std::unique_ptr<void, decltype(&std::free)> room(std::aligned_alloc(kAlign, kStep), &std::free);
    if (direct.get() < 0 || room == nullptr) return true;
    for (std::size_t at = 0; at < bytes.size();) {
      const ssize_t n = ::pread(direct.get(), room.get(), kStep, static_cast<off_t>(at));
      if (n < 0 && errno == EINTR) continue;
      // EINVAL: this file system has no direct reads. ext4 answers EIO for blocks whose write has failed.
      if (n <= 0) return n < 0 && errno == EINVAL;
      const std::string_view part = bytes.substr(at, static_cast<std::size_t>(n));
      if (std::memcmp(room.get(), part.data(), part.size()) != 0) return false;
      at += part.size();
    }
    return true;
  }

  Result<void> allocate(std::uint64_t size) override {
    while (::fallocate(fd_.get(), 0, 0, static_cast<off_t>(size)) != 0) {
      if (errno == EINTR) continue;
      // This file system cannot preallocate. Writes may fail with ENOSPC, which the log handles.
      if (errno == EOPNOTSUPP) return truncate(size);
      return posix_error("allocate space for", path_, errno);
    }
    return {};
  }

  // ext4 and XFS mark allocated blocks as unwritten, so each sync of a new block has to write metadata, too.
  // Writing zeros removes the marks of many blocks at once. A copy-on-write file system would gain nothing,
  // and would lose the reservation.
  void prepare_small_writes(std::uint64_t offset, std::uint64_t end) override {
    static char zeros[64 << 10];  // not const, so that it takes no space in the binary
    struct statfs disk {};
    if (::fstatfs(fd_.get(), &disk) != 0 ||
        (disk.f_type != EXT4_SUPER_MAGIC && disk.f_type != XFS_SUPER_MAGIC))
      return;
    for (; offset < end; offset += sizeof zeros) {
      if (!write_at(offset, std::string_view(zeros, sizeof zeros).substr(0, end - offset)).ok()) return;
    }
  }

  Result<void> truncate(std::uint64_t size) override {
    if (::ftruncate(fd_.get(), static_cast<off_t>(size)) != 0) return posix_error("truncate", path_, errno);
    return {};
  }

  Result<std::uint64_t> size() override {
    struct stat info {};
    if (::fstat(fd_.get(), &info) != 0) return posix_error("stat", path_, errno);
    return static_cast<std::uint64_t>(info.st_size);
  }

  Result<std::uint64_t> disk_bytes() override {
    constexpr std::uint64_t kBlock = 512;  // the unit of st_blocks on every file system
    struct stat info {};
    if (::fstat(fd_.get(), &info) != 0) return posix_error("stat", path_, errno);
    return static_cast<std::uint64_t>(info.st_blocks) * kBlock;
  }

  bool is_at(const std::string& path) const override { return leads_to(path, fd_.get()); }

 private:
  const Descriptor fd_;
  const std::string path_;
};

class PosixDir : public File {
 public:
  PosixDir(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}
  Result<void> sync() override {
    if (::fsync(fd_.get()) != 0) return posix_error("sync", path_, errno);
    return {};
  }
  bool in_place() const override { return leads_to(path_, fd_.get()); }
  Result<void> write_at(std::uint64_t, std::string_view) override { return no_file(); }
  Result<std::string> read_at(std::uint64_t, std::size_t) override { return no_file(); }
  Result<void> allocate(std::uint64_t) override { return no_file(); }
  Result<void> truncate(std::uint64_t) override { return no_file(); }
  Result<std::uint64_t> size() override { return no_file(); }

 private:
  Error no_file() const { return posix_error("use as a file", path_, EISDIR); }

  const Descriptor fd_;
  const std::string path_;
};

class PosixLock : public FileLock {
 public:
  PosixLock(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}
  bool in_place() const override { return leads_to(path_, fd_.get()); }

 private:
  const Descriptor fd_;  // flock is dropped with the last descriptor
  const std::string path_;
};

class PosixEnv : public Env {
 public:
  Result<std::unique_ptr<File>> open(const std::string& path, bool create) override {
    const int fd = ::open(path.c_str(), O_RDWR | O_CLOEXEC | (create ? O_CREAT : 0), 0600);
    if (fd < 0) return posix_error("open", path, errno);
    return std::unique_ptr<File>(std::make_unique<PosixFile>(fd, path));
  }

  Result<std::vector<std::string>> list(const std::string& dir) override {
    DIR* handle = ::opendir(dir.c_str());
    if (handle == nullptr) return posix_error("list", dir, errno);
    std::vector<std::string> names;
    // A failed read must not look like an empty folder, because a new log would then replace the old one.
    for (;;) {
      errno = 0;
      const dirent* entry = ::readdir(handle);
      if (entry == nullptr) break;
      const std::string name = entry->d_name;
      if (name != "." && name != "..") names.push_back(name);
    }
    const int failure = errno;
    ::closedir(handle);
    if (failure != 0) return posix_error("list", dir, failure);
    std::sort(names.begin(), names.end());
    return names;
  }

  Result<void> make_dir(const std::string& dir) override {
    if (::mkdir(dir.c_str(), 0700) != 0 && errno != EEXIST) return posix_error("make directory", dir, errno);
    return {};
  }

  Result<void> remove(const std::string& path) override {
    if (::unlink(path.c_str()) != 0) return posix_error("remove", path, errno);
    return {};
  }

  Result<void> rename(const std::string& from, const std::string& to) override {
    if (::rename(from.c_str(), to.c_str()) != 0) return posix_error("rename", from, errno);
    return {};
  }

  Result<void> sync_dir(const std::string& dir) override {
    const Descriptor fd(::open(dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (fd.get() < 0) return posix_error("open", dir, errno);
    if (::fsync(fd.get()) != 0) return posix_error("sync", dir, errno);
    return {};
  }

  Result<std::unique_ptr<File>> open_dir(const std::string& dir) override {
    const int fd = ::open(dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0) return posix_error("open", dir, errno);
    return std::unique_ptr<File>(std::make_unique<PosixDir>(fd, dir));
  }

  Result<DiskSpace> space(const std::string& dir) override {
    struct statvfs info {};
    if (::statvfs(dir.c_str(), &info) != 0) return posix_error("get the free disk space of", dir, errno);
    return DiskSpace{info.f_blocks * info.f_frsize, info.f_bavail * info.f_frsize, info.f_files,
                     info.f_favail};
  }

  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override {
    Descriptor fd(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (fd.get() < 0) return posix_error("open", path, errno);
    if (::flock(fd.get(), LOCK_EX | LOCK_NB) == 0) {
      return std::unique_ptr<FileLock>(std::make_unique<PosixLock>(fd.release(), path));
    }
    if (errno != EWOULDBLOCK) return posix_error("lock", path, errno);
    return make_error(
        ErrorCode::kUnavailable,
        path + " is locked: another process uses this data directory; stop it or choose another");
  }
};

// Returns the lowest limit of a cgroup and its ancestors. cgroup v2 has a single tree, and v1 has a separate
// tree for memory. A missing file, or "max", means no limit.
std::uint64_t limit_of_groups(const std::string& root, std::string group, const char* file) {
  std::uint64_t least = UINT64_MAX;
  for (;;) {
    std::uint64_t limit = 0;
    if (std::ifstream in(root + group + "/" + file); in >> limit && limit > 0) least = std::min(least, limit);
    if (group.empty() || group == "/") return least;
    group.resize(group.rfind('/'));
  }
}

std::uint64_t control_group_limit() {
  const GroupFolder found = find_control_group(read_control_groups(::getpid()), "memory");
  if (found.path.empty()) return UINT64_MAX;
  return limit_of_groups(found.root, found.path, found.is_unified ? "memory.max" : "memory.limit_in_bytes");
}

}  // namespace

std::uint64_t usable_memory() {
  // Stacks and the arenas of malloc count for `ulimit -v` with their whole size, although little of them is
  // used.
  constexpr std::uint64_t kUnusedAddresses = 1u << 30;
  struct sysinfo machine {};
  std::uint64_t least = control_group_limit();
  if (::sysinfo(&machine) == 0)
    least = std::min<std::uint64_t>(least, std::uint64_t{machine.totalram} * machine.mem_unit);
  for (const int kind : {RLIMIT_AS, RLIMIT_DATA}) {
    rlimit limit{};
    if (::getrlimit(static_cast<__rlimit_resource_t>(kind), &limit) == 0 && limit.rlim_cur != RLIM_INFINITY)
      least = std::min<std::uint64_t>(
          least, limit.rlim_cur - std::min<std::uint64_t>(limit.rlim_cur / 2, kUnusedAddresses));
  }
  return least;
}

Env& posix_env() {
  static PosixEnv env;
  return env;
}

}  // namespace coxswain::store
