#include "services/kubelet/volumes/fs_group.h"

#include <cstring>
#include <filesystem>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {
namespace {

constexpr int kMostGroupLevels = 64;

// A folder gets the group after its files, so an interrupted walk is repeated. As in Kubernetes, files that
// cannot be changed are skipped.
void give_tree(const Descriptor& file, gid_t group, bool trust_top, int level) {
  struct stat seen {};
  if (!file || ::fstat(file.get(), &seen) != 0 || !(S_ISDIR(seen.st_mode) || S_ISREG(seen.st_mode))) return;
  const mode_t bits = S_ISDIR(seen.st_mode) ? 02770 : 0660;
  const bool is_done = seen.st_gid == group && (seen.st_mode & bits) == bits;
  if (is_done && trust_top) return;
  const std::string path = path_of_descriptor(file);
  if (S_ISDIR(seen.st_mode) && level < kMostGroupLevels) {
    std::error_code error;
    for (std::filesystem::directory_iterator at(path, error), end; !error && at != end; at.increment(error))
      give_tree(open_inside(file.get(), at->path().filename(), O_PATH | O_NOFOLLOW, Inside::kSameMount),
                group, false, level + 1);
  }
  // Executables lose their setuid and setgid bits, which would otherwise grant the new group.
  if (!is_done && ::chown(path.c_str(), static_cast<uid_t>(-1), group) == 0)
    ::chmod(path.c_str(), (seen.st_mode & 01777) | bits);
}

}  // namespace

Result<void> give_to_group(const std::string& folder, std::int64_t group, bool trust_top) {
  const Descriptor top(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!top) return make_error(ErrorCode::kIo, "cannot open " + folder + ": " + std::strerror(errno));
  give_tree(top, static_cast<gid_t>(group), trust_top, 0);
  return {};
}

}  // namespace coxswain::kubelet
