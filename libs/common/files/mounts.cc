#include "libs/common/files/mounts.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <functional>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"

namespace coxswain {
namespace {

constexpr std::size_t kMountPointField = 4;  // columns of mountinfo; see proc(5)
constexpr int kUnmountRounds = 64;           // mounts may lie on top of each other

Error failed(const std::string& what) {
  return make_error(ErrorCode::kIo, what + ": " + std::strerror(errno));
}

// "\040" is a space: the kernel writes white space, backslashes and '#' as three octal digits.
std::string decode(std::string_view text) {
  const auto octal = [&](std::size_t at) { return at < text.size() && text[at] >= '0' && text[at] <= '7'; };
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\' && octal(i + 1) && octal(i + 2) && octal(i + 3)) {
      out += static_cast<char>((text[i + 1] - '0') * 64 + (text[i + 2] - '0') * 8 + (text[i + 3] - '0'));
      i += 3;
    } else {
      out += text[i];
    }
  }
  return out;
}

using MountVisitor = std::function<void(std::string point)>;

Result<void> visit_mount_lines(std::string_view text, const MountVisitor& visit) {
  for (const std::string& line : split(text, '\n')) {
    if (line.empty()) continue;
    const std::vector<std::string> fields = split(line, ' ');
    if (fields.size() <= kMountPointField || !fields[kMountPointField].starts_with('/'))
      return make_error(ErrorCode::kCorruption, "the kernel's table of mounts has an unknown form");
    visit(decode(fields[kMountPointField]));
  }
  return {};
}

Result<void> visit_mountinfo(const MountVisitor& visit) {
  const Descriptor file(::open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC));
  if (!file) return failed("cannot read /proc/self/mountinfo");
  std::string pending;
  char buffer[64 * 1024];
  for (bool empty = true;;) {
    const ssize_t n = ::read(file.get(), buffer, sizeof buffer);
    // Every process has a mount at "/", so an empty table means that reading it failed.
    if (n == 0 && empty) return make_error(ErrorCode::kIo, "the kernel's table of mounts is empty");
    if (n == 0) return visit_mount_lines(pending, visit);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed("cannot read /proc/self/mountinfo");
    empty = false;
    std::string_view part(buffer, static_cast<std::size_t>(n));
    if (const std::size_t end = part.rfind('\n'); end != std::string_view::npos) {
      COX_RETURN_IF_ERROR(visit_mount_lines(pending.append(part.substr(0, end)), visit));
      pending.clear();
      part.remove_prefix(end + 1);
    }
    pending += part;
  }
}

// Returns the folder's canonical path, with a trailing slash.
Result<std::string> true_path(const std::string& folder) {
  const Descriptor opened(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!opened && errno == ENOENT) return make_error(ErrorCode::kNotFound, "there is no folder " + folder);
  if (!opened) return failed("cannot open " + folder);
  char path[PATH_MAX];
  const ssize_t n = ::readlink(path_of_descriptor(opened).c_str(), path, sizeof path);
  if (n < 0) return failed("cannot resolve the path " + folder);
  if (n == 0 || n == static_cast<ssize_t>(sizeof path) || path[0] != '/')
    return make_error(ErrorCode::kIo, "cannot resolve the path " + folder);
  return std::string(path, static_cast<std::size_t>(n)) + (n == 1 ? "" : "/");
}

}  // namespace

Result<std::vector<std::string>> parse_mountinfo(std::string_view text) {
  std::vector<std::string> out;
  COX_RETURN_IF_ERROR(visit_mount_lines(text, [&](std::string point) { out.push_back(std::move(point)); }));
  return out;
}

Result<std::vector<std::string>> mounts_below(const std::string& folder) {
  COX_ASSIGN_OR_RETURN(const std::string path, true_path(folder));
  std::vector<std::string> out;
  COX_RETURN_IF_ERROR(visit_mountinfo([&](std::string point) {
    if (point.size() > path.size() && point.starts_with(path)) out.push_back(std::move(point));
  }));
  return out;
}

bool unmount(const std::string& point) {
  const Descriptor opened(::open(point.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!opened) return false;
  const std::string same = path_of_descriptor(opened);
  return ::mount(nullptr, same.c_str(), nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
         ::umount2(point.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0;
}

Result<void> unmount_below(const std::string& folder) {
  std::string why;
  for (int round = 0; round < kUnmountRounds; ++round) {
    COX_ASSIGN_OR_RETURN(std::vector<std::string> points, mounts_below(folder));
    if (points.empty()) return {};
    // Outer mounts come first, because the parent mount decides whether an unmount propagates. Nested mounts
    // are removed along with their parent.
    std::sort(points.begin(), points.end());
    bool progress = false;
    for (const std::string& point : points) {
      if (unmount(point)) {
        progress = true;
      } else {
        why = "cannot unmount " + point + ": " + std::strerror(errno);
      }
    }
    if (!progress) break;
  }
  return make_error(ErrorCode::kIo, why.empty() ? "mounts keep appearing below " + folder : why);
}

bool is_mount_point(const std::string& path) {
  struct statx seen {};
  return ::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_TYPE, &seen) == 0 &&
         (seen.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

}  // namespace coxswain
