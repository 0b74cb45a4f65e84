#include "libs/common/files/disk_use.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <limits>
#include <memory>
#include <mutex>

#include "libs/common/files/descriptor.h"

namespace coxswain {
namespace {

constexpr int kUsual = 64;  // the depth that is scanned without a lock
constexpr int kDeepest = 1000;
constexpr std::int64_t kBlockBytes = 512;  // the unit of stx_blocks on every file system

struct CloseFolder {
  void operator()(DIR* folder) const { ::closedir(folder); }
};
using Folder = std::unique_ptr<DIR, CloseFolder>;

class Counter {
 public:
  Counter(std::int64_t enough, const std::stop_token& stop) : enough_(enough), stop_(stop) {}

  DiskUse use() const {
    constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();
    return too_deep_ ? DiskUse{kMost, kMost} : DiskUse{bytes_, files_};
  }

  void count(Descriptor fd, int level) {
    const Folder folder(::fdopendir(fd.get()));
    if (!folder) return;
    fd.release();
    while (const dirent* entry = done() ? nullptr : ::readdir(folder.get())) {
      const std::string name = entry->d_name;
      if (name != "." && name != "..") count_entry(::dirfd(folder.get()), name, level);
    }
  }

 private:
  bool done() const { return bytes_ > enough_ || too_deep_ || stop_.stop_requested(); }

  void count_entry(int folder, const std::string& name, int level) {
    struct statx seen {};
    if (::statx(folder, name.c_str(), AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT,
                STATX_TYPE | STATX_NLINK | STATX_BLOCKS, &seen) != 0 ||
        (seen.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0) {
      return;  // the file was deleted meanwhile, or is on another file system
    }
    const bool is_folder = S_ISDIR(seen.stx_mode);
    // A file's size is divided among its hard links, so the files already seen need not be remembered.
    const std::int64_t names = is_folder ? 1 : std::max<std::int64_t>(1, seen.stx_nlink);
    bytes_ += static_cast<std::int64_t>(seen.stx_blocks) * kBlockBytes / names;
    ++files_;
    if (!is_folder) return;
    if (level == kDeepest) too_deep_ = true;
    if (done()) return;
    // Each level keeps a descriptor open, so only one caller at a time may go deeper than kUsual.
    static std::mutex deep;
    std::unique_lock<std::mutex> alone;
    if (level == kUsual) alone = std::unique_lock(deep);
    Descriptor below = open_inside(folder, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW, Inside::kSameMount);
    if (below) count(std::move(below), level + 1);
  }

  const std::int64_t enough_;
  const std::stop_token& stop_;
  std::int64_t bytes_ = 0, files_ = 0;
  bool too_deep_ = false;
};

}  // namespace

Result<DiskUse> disk_use(const std::string& folder, std::int64_t enough, const std::stop_token& stop) {
  Descriptor top(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!top && errno == ENOENT) return DiskUse();
  if (!top) return make_error(ErrorCode::kIo, "cannot open " + folder + ": " + std::strerror(errno));
  Counter counter(enough, stop);
  struct stat own {};
  if (::fstat(top.get(), &own) != 0) own = {};
  counter.count(std::move(top), 1);
  // A folder grows with its names, and never shrinks. Its first block is free, so an empty volume uses
  // nothing.
  DiskUse use = counter.use();
  use.bytes +=
      std::clamp<std::int64_t>(own.st_blocks * kBlockBytes - own.st_blksize, 0, INT64_MAX - use.bytes);
  return use;
}

}  // namespace coxswain
