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

std::string path_of_descriptor(const Descriptor& file) {
  return "/proc/self/fd/" + std::to_string(file.get());
}

bool write_fully(const Descriptor& file, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(file.get(), bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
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
