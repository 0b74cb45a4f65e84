#include "libs/common/base/descriptors.h"

#include <sys/resource.h>

#include <algorithm>

namespace coxswain {

std::size_t raise_descriptor_limit() {
  // Caps the descriptor limit. Some systems allow a billion descriptors, and a program that closes every
  // possible one would then take minutes.
  constexpr rlim_t kEnough = 1024 * 1024;
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 1024;
  const rlimit wanted{std::max(limit.rlim_cur, std::min(limit.rlim_max, kEnough)), limit.rlim_max};
  if (setrlimit(RLIMIT_NOFILE, &wanted) == 0) limit = wanted;
  return static_cast<std::size_t>(std::min(limit.rlim_cur, kEnough));
}

}  // namespace coxswain
