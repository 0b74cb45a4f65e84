#include "libs/common/files/descriptor.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

namespace coxswain {

Descriptor::~Descriptor() {
  if (fd_ >= 0) ::close(fd_);
}

Descriptor open_inside(int folder, const std::string& relative, int flags, Inside inside) {
  constexpr int kAttempts = 32;  // retries after EAGAIN, which a concurrent rename causes
  open_how how{};
  how.flags = static_cast<std::uint64_t>(flags) | O_CLOEXEC;
  how.resolve = RESOLVE_NO_MAGICLINKS;
  how.resolve |= inside == Inside::kRoot ? RESOLVE_IN_ROOT | RESOLVE_NO_XDEV : RESOLVE_BENEATH;
  if (inside == Inside::kSameMount) how.resolve |= RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV;
  int fd = -1;
  for (int i = 0; i < kAttempts; ++i) {
    fd = static_cast<int>(::syscall(SYS_openat2, folder, relative.c_str(), &how, sizeof how));
    if (fd >= 0 || (errno != EAGAIN && errno != EINTR)) break;
  }
  return Descriptor(fd);
}

}  // namespace coxswain
