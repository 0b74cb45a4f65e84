#include "libs/common/files/owner.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "libs/common/files/descriptor.h"

namespace coxswain {
namespace {

// Returns 0, or an errno.
int give(int folder, const struct stat& owner);

int give_entry(int folder, const char* name, const struct stat& owner) {
  const Descriptor inner(::openat(folder, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (inner) return give(inner.get(), owner);
  return ::fchownat(folder, name, owner.st_uid, owner.st_gid, AT_SYMLINK_NOFOLLOW) == 0 ? 0 : errno;
}

// Changes the owner of the contents first: while root owns the folder, the new owner cannot add links to it.
int give(int folder, const struct stat& owner) {
  const int copy = ::dup(folder);
  const std::unique_ptr<DIR, int (*)(DIR*)> entries(copy < 0 ? nullptr : ::fdopendir(copy), ::closedir);
  if (entries == nullptr) return errno;
  while (const dirent* entry = ::readdir(entries.get())) {
    const std::string name = entry->d_name;
    if (name == "." || name == "..") continue;
    const int failed = give_entry(folder, entry->d_name, owner);
    if (failed != 0 && failed != ENOENT) return failed;
  }
  return ::fchown(folder, owner.st_uid, owner.st_gid) == 0 ? 0 : errno;
}

}  // namespace

Result<void> give_to_owner_of(const std::string& path, const std::string& like) {
  struct stat owner {};
  if (::geteuid() != 0 || ::stat(like.c_str(), &owner) != 0) return {};
  const int failed = give_entry(AT_FDCWD, path.c_str(), owner);
  if (failed == 0 || failed == ENOENT) return {};
  return make_error(ErrorCode::kIo,
                    "cannot give " + path + " to the owner of " + like + ": " + std::strerror(failed));
}

}  // namespace coxswain
