#include "services/kubelet/runtime/docker/user_cover.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <map>
#include <optional>
#include <system_error>
#include <thread>

#include "libs/common/files/descriptor.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/runtime/host/user_files.h"

namespace coxswain::kubelet {
namespace {

using Copies = std::map<std::string, std::string>;  // the text of each path

// A container cannot cause the first three errors: the kernel is too old, has no overlays, or forbids mounts.
Error failed(const std::string& what) {
  const bool impossible = errno == ENOSYS || errno == ENODEV || errno == EPERM;
  return make_error(impossible ? ErrorCode::kUnimplemented : ErrorCode::kIo,
                    what + ": " + std::strerror(errno));
}

// A cover is read-only. The Engine's own mount is writable, even for a container with a read-only root.
bool is_cover(const std::string& mount) {
  constexpr unsigned long kFlags = ST_RDONLY | ST_NOEXEC;
  struct statvfs seen {};
  return is_mount_point(mount) && ::statvfs(mount.c_str(), &seen) == 0 && (seen.f_flag & kFlags) == kFlags;
}

// Opens the file for reading only when it is known to be a regular file.
std::optional<std::string> read_ordinary(const Descriptor& root, const std::string& path) {
  const Descriptor file = open_inside(root.get(), path, O_PATH, Inside::kRoot);
  struct stat seen {};
  if (!file || ::fstat(file.get(), &seen) != 0 || !S_ISREG(seen.st_mode) || seen.st_size > kMostUserFileBytes)
    return std::nullopt;
  auto text = read_file_at_once(path_of_descriptor(file), kMostUserFileBytes);
  return text.ok() ? std::optional(*std::move(text)) : std::nullopt;
}

// Gives the calling thread a mount namespace of its own, so a crash leaves no incomplete mounts.
//
// The cover is an overlay. Otherwise an Engine that restarts would think that the container is not mounted,
// and mount it a second time.
Result<Descriptor> make_cover(const std::string& scratch, const Copies& copies) {
  if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 ||
      ::mount("tmpfs", scratch.c_str(), "tmpfs", 0, "mode=0755") != 0 || ::chdir(scratch.c_str()) != 0) {
    return failed("cannot mount a tmpfs for the container's /etc/passwd and /etc/group");
  }
  for (const char* folder : {"empty", "users", "users/etc"})
    if (::mkdir(folder, 0755) != 0)
      return failed("cannot make a folder for the container's /etc/passwd and /etc/group");
  for (const auto& [path, text] : copies)
    COX_RETURN_IF_ERROR(write_file_atomic("users/" + path, text, 0644, Durability::kRemade));
  const Descriptor overlay(::fsopen("overlay", FSOPEN_CLOEXEC));
  if (!overlay || ::fsconfig(overlay.get(), FSCONFIG_SET_STRING, "lowerdir", "users:empty", 0) != 0 ||
      ::fsconfig(overlay.get(), FSCONFIG_CMD_CREATE, nullptr, nullptr, 0) != 0) {
    return failed("cannot make an overlay for the container's /etc/passwd and /etc/group");
  }
  Descriptor cover(::fsmount(overlay.get(), FSMOUNT_CLOEXEC, MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOEXEC));
  if (!cover) return failed("cannot mount an overlay for the container's /etc/passwd and /etc/group");
  return cover;
}

bool mount_on(const Descriptor& top, const Descriptor& below) {
  return ::move_mount(top.get(), "", below.get(), "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH) == 0;
}

}  // namespace

Result<void> cover_users(const std::string& mount) {
  if (is_cover(mount)) return {};
  const Descriptor root(::open(mount.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!root) return failed("cannot open " + mount);
  // Keeps the cover from propagating to the container's own root. This fails if nothing is mounted there.
  mount_attr alone{};
  alone.propagation = MS_PRIVATE;
  if (::mount_setattr(root.get(), "", AT_EMPTY_PATH, &alone, sizeof alone) != 0)
    return failed("cannot change the mount at " + mount);
  Copies copies;
  for (const char* path : {"etc/passwd", "etc/group"})
    if (auto text = read_ordinary(root, path)) copies[path] = *std::move(text);
  std::optional<Result<Descriptor>> cover;
  try {
    std::thread([&] { cover.emplace(make_cover(mount, copies)); }).join();
  } catch (const std::system_error& error) {
    return make_error(ErrorCode::kIo, std::string("cannot start a thread: ") + error.what());
  }
  if (!cover->ok()) return cover->error();
  if (!mount_on(**cover, root)) return failed("cannot cover " + mount);
  // The cover is mounted twice, because the Engine removes one mount when the container exits, and may still
  // be starting a command then.
  const Descriptor second(
      ::open_tree((*cover)->get(), "", AT_EMPTY_PATH | OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC));
  if (!second || !mount_on(second, **cover)) return failed("cannot cover " + mount + " a second time");
  return {};
}

void unmount_ended(const std::string& mount) {
  if (!is_mount_point(mount)) return;
  while (is_mount_point(mount))
    if (!unmount(mount)) return;
  ::rmdir(mount.c_str());
}

}  // namespace coxswain::kubelet
