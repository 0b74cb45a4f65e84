#include "libs/common/files/remove_tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>

#include "libs/common/files/descriptor.h"
#include "libs/common/files/mounts.h"

namespace coxswain {
namespace {

constexpr int kDeepest = 32;            // the maximum number of folders open at once
constexpr int kMostPasses = 1'000'000;  // bounds the retries if another process keeps adding files

struct CloseFolder {
  void operator()(DIR* folder) const { ::closedir(folder); }
};
using Folder = std::unique_ptr<DIR, CloseFolder>;

class Remover {
 public:
  explicit Remover(std::string path) : path_(std::move(path)) {}

  Result<void> remove(int parent, const std::string& name) {
    Folder top = open(parent, name);
    if (!top) return errno == ENOENT ? Result<void>() : failed(name);
    top_ = ::dirfd(top.get());
    for (int pass = 0; pass < kMostPasses; ++pass) {
      COX_ASSIGN_OR_RETURN(const bool empty, clear(top.get(), 1));
      if (empty) break;
      // Another pass for each of these folders could take hours: the top may have had millions of entries,
      // and ext4 never shrinks a folder.
      while (cleared_ < moved_) COX_RETURN_IF_ERROR(remove_entry(top_, moved_name(cleared_++), 1));
    }
    if (::unlinkat(parent, name.c_str(), AT_REMOVEDIR) != 0 && errno != ENOENT) return failed(name);
    return {};
  }

 private:
  Error failed(const std::string& name) const {
    const int why = errno;
    const std::string what = "cannot delete \"" + name + "\" of " + path_ + ": ";
    if (why == EXDEV || why == EBUSY)
      return make_error(ErrorCode::kConflict, what + "something is mounted there");
    return make_error(ErrorCode::kIo, what + std::strerror(why));
  }

  static Folder open(int parent, const std::string& name) {
    Descriptor fd = open_inside(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW, Inside::kSameMount);
    if (!fd) return nullptr;
    Folder folder(::fdopendir(fd.get()));
    if (folder) fd.release();
    return folder;
  }

  // Makes one pass over the folder. Returns true if the folder was already empty.
  Result<bool> clear(DIR* folder, int level) {
    ::rewinddir(folder);
    bool empty = true;
    for (;;) {
      errno = 0;
      const dirent* entry = ::readdir(folder);
      if (entry == nullptr && errno != 0) return failed(".");
      if (entry == nullptr) return empty;
      const std::string name = entry->d_name;
      if (name == "." || name == "..") continue;
      empty = false;
      COX_RETURN_IF_ERROR(remove_entry(::dirfd(folder), name, level));
    }
  }

  Result<void> remove_entry(int folder, const std::string& name, int level) {
    if (::unlinkat(folder, name.c_str(), 0) == 0 || errno == ENOENT) return {};
    if (errno != EISDIR) return failed(name);
    if (::unlinkat(folder, name.c_str(), AT_REMOVEDIR) == 0) return {};
    if (errno != ENOTEMPTY && errno != EEXIST) return failed(name);
    if (level >= kDeepest) return move_up(folder, name);
    const Folder child = open(folder, name);
    if (!child) return failed(name);
    if (const auto cleared = clear(child.get(), level + 1); !cleared.ok()) return cleared.error();
    // ENOTEMPTY means that files were added meanwhile; the next pass deletes them.
    if (::unlinkat(folder, name.c_str(), AT_REMOVEDIR) == 0 || errno == ENOENT || errno == ENOTEMPTY)
      return {};
    return failed(name);
  }

  static std::string moved_name(std::uint64_t number) { return ".removing-" + std::to_string(number); }

  // Moves a folder that lies too deep to the top, where it is deleted after this pass.
  Result<void> move_up(int folder, const std::string& name) {
    for (;;) {
      const std::string fresh = moved_name(moved_++);
      if (::renameat2(folder, name.c_str(), top_, fresh.c_str(), RENAME_NOREPLACE) == 0) return {};
      if (errno != EEXIST) return failed(name);
    }
  }

  const std::string path_;
  int top_ = -1;
  std::uint64_t moved_ = 0;    // the numbers that move_up() has used
  std::uint64_t cleared_ = 0;  // how many of those have been dealt with
};

}  // namespace

Result<void> remove_tree(const std::string& path) {
  std::string clean = path;
  while (clean.size() > 1 && clean.back() == '/') clean.pop_back();
  const auto slash = clean.rfind('/');
  const std::string name = slash == std::string::npos ? clean : clean.substr(slash + 1);
  const std::string above = slash == std::string::npos ? "." : slash == 0 ? "/" : clean.substr(0, slash);
  if (name.empty() || name == "." || name == "..")
    return make_error(ErrorCode::kInvalidArgument, "\"" + path + "\" does not name a folder to delete");
  const Descriptor parent(::open(above.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!parent && errno == ENOENT) return {};
  if (!parent) return make_error(ErrorCode::kIo, "cannot open " + above + ": " + std::strerror(errno));
  struct stat seen {};
  if (::fstatat(parent.get(), name.c_str(), &seen, AT_SYMLINK_NOFOLLOW) != 0) {
    if (errno == ENOENT) return {};
    return make_error(ErrorCode::kIo, "cannot stat " + path + ": " + std::strerror(errno));
  }
  if (!S_ISDIR(seen.st_mode))
    return make_error(ErrorCode::kInvalidArgument, "\"" + path + "\" is not a folder; it is not deleted");
  const auto mounts = mounts_below(clean);
  if (!mounts.ok()) return mounts.error().code == ErrorCode::kNotFound ? Result<void>() : mounts.error();
  if (!mounts->empty()) {
    return make_error(ErrorCode::kConflict,
                      "nothing of " + path + " is deleted while something is mounted at " + mounts->front());
  }
  return Remover(clean).remove(parent.get(), name);
}

}  // namespace coxswain
