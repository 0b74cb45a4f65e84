#include <sys/stat.h>

#include <cerrno>
#include <climits>
#include <cstdlib>
#include <cstring>

#include "cli/kustomize/kustomize.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli::kustomize {
namespace {

constexpr off_t kLargestFile = 64 << 20;

Result<Place> find_on_disk(const std::string& path) {
  char real[PATH_MAX];
  struct stat facts {};
  if (realpath(path.c_str(), real) == nullptr || stat(real, &facts) != 0)
    return make_error(ErrorCode::kNotFound, path + ": " + std::strerror(errno));
  if (!S_ISDIR(facts.st_mode) && (!S_ISREG(facts.st_mode) || facts.st_size > kLargestFile))
    return make_error(ErrorCode::kInvalidArgument,
                      path + " must be a folder, or a regular file of at most 64 MiB");
  return Place{real, S_ISDIR(facts.st_mode)};
}

}  // namespace

Files files_on_disk() { return {.find = find_on_disk, .read = read_file}; }

}  // namespace coxswain::cli::kustomize
