#include "services/kubelet/volumes/sub_path.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/mounts.h"

namespace coxswain::kubelet {
namespace {

Error io_error(const std::string& what) {
  return make_error(ErrorCode::kIo, what + ": " + std::strerror(errno));
}

// Clears the umask of this thread only, so that mkdirat() gives a folder exactly the requested mode.
class NoUmask {
 public:
  NoUmask() : own_(::unshare(CLONE_FS) == 0), before_(own_ ? ::umask(0) : 0) {}
  ~NoUmask() {
    if (own_) ::umask(before_);
  }
  NoUmask(const NoUmask&) = delete;
  NoUmask& operator=(const NoUmask&) = delete;
  bool ok() const { return own_; }

 private:
  const bool own_;
  const mode_t before_;
};

// Creates the missing folders of `relative`. A folder is never changed after it is created, because a
// container may have put something else in its place.
Result<void> make_folders(int volume, const std::string& relative) {
  // In a memory volume, these folders are charged to the kubelet and not to the pod.
  constexpr std::ptrdiff_t kMostLevels = 16;
  if (std::ranges::count(relative, '/') >= kMostLevels)
    return make_error(ErrorCode::kInvalidArgument,
                      "a subPath with more than " + std::to_string(kMostLevels) +
                          " levels does not exist: create it in an init container, or use a shorter one");
  const NoUmask no_umask;
  if (!no_umask.ok()) return io_error("cannot make subPath " + relative);
  std::string above = ".";
  for (const auto& part : split(relative, '/')) {
    if (part.empty() || part == ".") continue;
    const Descriptor parent = open_inside(volume, above, O_PATH | O_DIRECTORY, Inside::kFolder);
    if (!parent || (::mkdirat(parent.get(), part.c_str(), 0777) != 0 && errno != EEXIST))
      return io_error("cannot make subPath " + relative);
    above += "/" + part;
  }
  return {};
}

// An empty file or folder to mount on.
Result<void> make_point(const std::string& point, bool folder) {
  while (unmount(point)) {
  }
  std::error_code ec;
  std::filesystem::create_directories(std::filesystem::path(point).parent_path(), ec);
  if (ec) return make_error(ErrorCode::kIo, "cannot make " + point + ": " + ec.message());
  struct stat st {};
  if (::lstat(point.c_str(), &st) == 0) {
    if (S_ISDIR(st.st_mode) == folder) return {};
    if (::unlinkat(AT_FDCWD, point.c_str(), S_ISDIR(st.st_mode) ? AT_REMOVEDIR : 0) != 0)
      return io_error("cannot replace " + point);
  }
  const bool made =
      folder ? ::mkdir(point.c_str(), 0755) == 0 : ::mknod(point.c_str(), S_IFREG | 0644, 0) == 0;
  if (!made) return io_error("cannot make " + point);
  return {};
}

}  // namespace

Result<void> mount_sub_path(const std::string& volume, const std::string& relative, const std::string& point,
                            const std::string& propagation, const std::function<Result<void>()>& may_create,
                            const SourceCheck& may_mount) {
  const Descriptor root(::open(volume.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!root) return io_error("cannot open volume " + volume);
  Descriptor found = open_inside(root.get(), relative, O_PATH, Inside::kFolder);
  if (!found && errno == ENOENT) {
    if (may_create) COX_RETURN_IF_ERROR(may_create());
    COX_RETURN_IF_ERROR(make_folders(root.get(), relative));
    found = open_inside(root.get(), relative, O_PATH, Inside::kFolder);
  }
  struct stat st {};
  if (!found || ::fstat(found.get(), &st) != 0) return io_error("subPath " + relative + " is not usable");
  COX_RETURN_IF_ERROR(may_mount(root, found));
  COX_RETURN_IF_ERROR(make_point(point, S_ISDIR(st.st_mode)));
  const std::string source = path_of_descriptor(found);
  if (::mount(source.c_str(), point.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0)
    return io_error("cannot bind subPath " + relative);
  // The bind mount still propagates to the original, so an unmount here would also unmount on the host.
  const unsigned long type = propagation == "rslave" ? MS_SLAVE : MS_PRIVATE;
  if (propagation != "rshared" && ::mount(nullptr, point.c_str(), nullptr, MS_REC | type, nullptr) != 0) {
    const Error error = io_error("cannot isolate subPath " + relative + " from the host's mounts");
    (void)unmount(point);
    return error;
  }
  return {};
}

Result<void> make_read_only(const std::string& point) {
  constexpr unsigned long kKept = MS_NOSUID | MS_NODEV | MS_NOEXEC;  // statvfs() uses the same bits
  struct statvfs seen {};
  if (::statvfs(point.c_str(), &seen) != 0 ||
      ::mount(nullptr, point.c_str(), nullptr, MS_REMOUNT | MS_BIND | MS_RDONLY | (seen.f_flag & kKept),
              nullptr) != 0)
    return io_error("cannot make " + point + " read-only");
  return {};
}

Result<void> make_nested_point(const std::string& volume, const std::string& relative,
                               const std::function<Result<void>()>& may_create) {
  if (relative.starts_with(".."))
    return make_error(ErrorCode::kInvalidArgument,
                      "names that begin with '..' are reserved in this volume: choose another mountPath");
  const Descriptor root(::open(volume.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!root) return io_error("cannot open volume " + volume);
  if (open_inside(root.get(), relative, O_PATH, Inside::kFolder)) return {};
  COX_RETURN_IF_ERROR(may_create());
  return make_folders(root.get(), relative);
}

Descriptor release_sub_path(const std::string& point) {
  Descriptor mounted(::open(point.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  struct statx seen {};
  // AT_STATX_DONT_SYNC avoids blocking on a network file system whose server does not answer.
  const bool is_file =
      mounted && ::statx(mounted.get(), "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_TYPE, &seen) == 0 &&
      S_ISREG(seen.stx_mode);
  while (unmount(point)) {
  }
  (void)std::remove(point.c_str());
  return is_file ? std::move(mounted) : Descriptor();
}

}  // namespace coxswain::kubelet
