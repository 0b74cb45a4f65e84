#include "services/kubelet/runtime/host/own_memory.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <system_error>
#include <thread>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kDeviceField = 2, kRootField = 3,
                      kPointField = 4;  // field indices in mountinfo; see proc(5)

constexpr std::size_t kMostMountinfoBytes = 16 << 20;

struct MountLine {
  std::string device, root, point, type;
  std::vector<std::string> options;  // the file system's options
};

MountLine parse_line(const std::string& line) {
  const std::vector<std::string> fields = split(line, ' ');
  const auto dash = std::find(fields.begin(), fields.end(), "-");  // then: type, source, options
  if (fields.size() <= kPointField || fields.end() - dash < 4) return {};
  return {fields[kDeviceField], fields[kRootField], fields[kPointField], dash[1], split(dash[3], ',')};
}

bool needs_limit(const MountLine& mount) {
  if (mount.type != "tmpfs" || mount.root != "/") return false;
  constexpr std::string_view kFiles = "nr_inodes=";
  for (const std::string& option : mount.options) {
    if (option == "ro") return false;
    if (!option.starts_with(kFiles)) continue;
    const std::int64_t files = parse_int64(option.substr(kFiles.size())).value_or(0);  // 0: no limit
    return files <= 0 || files > static_cast<std::int64_t>(kMostOwnFiles);
  }
  return true;
}

// Whether the process has CAP_SYS_ADMIN, as privileged containers do.
bool may_mount(const std::string& proc) {
  const std::string status = read_file(proc + "/status").value_or("");
  const std::size_t at = status.find("\nCapBnd:");
  if (at == std::string::npos) return false;
  return (std::strtoull(status.c_str() + at + 8, nullptr, 16) >> CAP_SYS_ADMIN & 1) != 0;
}

Error failed(const OwnMemory& memory) {
  return make_error(ErrorCode::kIo, "cannot limit the files in " + memory.path + ": " + std::strerror(errno));
}

Result<void> limit_files(const Descriptor& root, const OwnMemory& memory) {
  const Descriptor folder =
      open_inside(root.get(), memory.path.substr(1), O_PATH | O_DIRECTORY, Inside::kFolder);
  struct stat seen {};
  if (!folder || ::fstat(folder.get(), &seen) != 0) return failed(memory);
  if (std::to_string(major(seen.st_dev)) + ":" + std::to_string(minor(seen.st_dev)) != memory.device)
    return make_error(ErrorCode::kIo, memory.path + " is no longer the file system that was mounted there");
  const Descriptor change(::fspick(folder.get(), "", FSPICK_CLOEXEC | FSPICK_EMPTY_PATH));
  if (!change) return failed(memory);
  const std::string most = std::to_string(kMostOwnFiles);
  if (::fsconfig(change.get(), FSCONFIG_SET_STRING, "nr_inodes", most.c_str(), 0) == 0 &&
      ::fsconfig(change.get(), FSCONFIG_CMD_RECONFIGURE, nullptr, nullptr, 0) == 0)
    return {};
  const Error error = failed(memory);
  struct statfs use {};
  if (::fstatfs(folder.get(), &use) == 0 && use.f_files - use.f_ffree > kMostOwnFiles)
    return make_error(ErrorCode::kResourceExhausted,
                      "there are more than " + most + " files in " + memory.path);
  return error;
}

Error cannot_enter(int error) {
  return make_error(ErrorCode::kIo,
                    std::string("cannot read the mounts of the container: ") + std::strerror(error));
}

// Returns no descriptor if the process has ended. Its first thread can end before the others, and then shows
// no namespace.
Result<Descriptor> open_mount_namespace(pid_t process, const std::string& proc) {
  constexpr int kSearches = 50, kPauseMs = 10;
  const Descriptor alive(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
  for (int search = 0; search < kSearches; ++search) {
    std::error_code error;
    for (std::filesystem::directory_iterator thread(proc + "/task", error), end; thread != end;
         thread.increment(error)) {
      Descriptor mounts(::open((thread->path() / "ns/mnt").c_str(), O_RDONLY | O_CLOEXEC));
      if (mounts) return mounts;
      if (errno != ENOENT && errno != ESRCH && errno != EACCES) return cannot_enter(errno);
    }
    if (error && error.value() != ENOENT && error.value() != ESRCH) return cannot_enter(error.value());
    pollfd ended{alive.get(), POLLIN, 0};
    if (!alive || ::poll(&ended, 1, kPauseMs) > 0) return Descriptor();
  }
  // The kernel also says EACCES for a thread that has just ended. The first thread stays visible.
  if (::access((proc + "/ns/mnt").c_str(), F_OK) != 0 && errno == EACCES) return cannot_enter(EACCES);
  return make_error(ErrorCode::kResourceExhausted,
                    "the container's threads exit before its mounts can be checked");
}

struct ContainerMounts {
  Descriptor root;
  std::string mountinfo;
};

// After chroot(), /proc/PID/root and /proc/PID/mountinfo hide the other mounts of a container, which its
// program can still reach through open folders. A thread that enters the namespace sees all of them.
Result<ContainerMounts> read_mounts(const Descriptor& mount_namespace) {
  ContainerMounts out;
  Descriptor table;
  int error = 0;
  const auto enter = [&] {
    const Descriptor self(::open("/proc/thread-self", O_PATH | O_DIRECTORY | O_CLOEXEC));
    if (self && ::unshare(CLONE_FS) == 0 && ::setns(mount_namespace.get(), CLONE_NEWNS) == 0)
      out.root = Descriptor(::open("/", O_PATH | O_DIRECTORY | O_CLOEXEC));
    if (out.root) table = Descriptor(::openat(self.get(), "mountinfo", O_RDONLY | O_CLOEXEC));
    error = errno;
  };
  try {
    std::thread(enter).join();
  } catch (const std::system_error& no_thread) {
    error = no_thread.code().value();
  }
  if (!table) return cannot_enter(error);
  for (char part[4096];;) {
    const ssize_t size = ::read(table.get(), part, sizeof part);
    // A program can move its mounts below thousands of nested folders.
    if (out.mountinfo.size() > kMostMountinfoBytes || (size < 0 && errno == ENOMEM))
      return make_error(ErrorCode::kResourceExhausted, "the container's mount paths are too long to check");
    if (size < 0) return cannot_enter(errno);
    if (size == 0) return out;
    out.mountinfo.append(part, static_cast<std::size_t>(size));
  }
}

}  // namespace

Result<std::vector<OwnMemory>> own_memory(std::string_view container_mounts, std::string_view node_mounts) {
  std::set<std::string> of_node;
  for (const std::string& line : split(node_mounts, '\n')) of_node.insert(parse_line(line).device);
  std::vector<OwnMemory> out;
  for (const std::string& line : split(container_mounts, '\n')) {
    const MountLine mount = parse_line(line);
    // No program reaches a mount that a later one covers, such as the first /dev/shm of containerd's sandbox.
    std::erase_if(out, [&](const OwnMemory& earlier) { return earlier.path == mount.point; });
    if (!needs_limit(mount) || of_node.contains(mount.device)) continue;
    COX_ASSIGN_OR_RETURN(const std::vector<std::string> points, parse_mountinfo(line));
    if (points.size() == 1) out.push_back({points.front(), mount.device});
  }
  return out;
}

Result<void> limit_own_files(pid_t process) {
  const std::string proc = "/proc/" + std::to_string(process);
  COX_ASSIGN_OR_RETURN(const Descriptor mount_namespace, open_mount_namespace(process, proc));
  if (!mount_namespace || may_mount(proc)) return {};
  COX_ASSIGN_OR_RETURN(const ContainerMounts mounts, read_mounts(mount_namespace));
  COX_ASSIGN_OR_RETURN(const std::string of_node, read_file("/proc/self/mountinfo"));
  COX_ASSIGN_OR_RETURN(const std::vector<OwnMemory> found, own_memory(mounts.mountinfo, of_node));
  for (const OwnMemory& memory : found) COX_RETURN_IF_ERROR(limit_files(mounts.root, memory));
  return {};
}

}  // namespace coxswain::kubelet
