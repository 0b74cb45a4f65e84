#include "libs/daemon/capabilities.h"

#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <bitset>
#include <cerrno>
#include <cstdint>
#include <cstring>

#include "libs/common/log/log.h"

namespace coxswain {
namespace {

using CapabilityBits = std::bitset<64>;

// On failure, returns false and sets errno.
bool limit_capability_sets(const CapabilityBits& kept) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct halves[2] = {};
  if (::syscall(SYS_capget, &header, halves) != 0) return false;
  // An ordinary user has nothing to drop, and may have a seccomp filter that kills callers of capset().
  if (((CapabilityBits(halves[1].permitted) << 32 | CapabilityBits(halves[0].permitted)) & ~kept).none())
    return true;
  // This fails without CAP_SETPCAP, and for numbers that the kernel does not know. Neither matters, because
  // no_new_privs keeps programs from gaining what is left in the bounding set.
  for (unsigned long number = 0; number < kept.size(); ++number) {
    if (!kept[number]) ::prctl(PR_CAPBSET_DROP, number, 0UL, 0UL, 0UL);
  }
  for (const int half : {0, 1}) {
    const auto mask = static_cast<std::uint32_t>(kept.to_ullong() >> (32 * half));
    halves[half].permitted &= mask;
    halves[half].effective &= mask;
    halves[half].inheritable &= mask;  // the kernel then lowers the ambient set, too
  }
  return ::syscall(SYS_capset, &header, halves) == 0;
}

}  // namespace

void keep_only_capabilities(const Capabilities& needed) {
  CapabilityBits kept;
  // Under sudo, the program, its credentials and its sockets may be in the folders of another user.
  kept.set(CAP_DAC_OVERRIDE);
  // A process may trace one of the same user that has no capability beyond its own. Containers lack this one,
  // so root in a pod with hostPID cannot open the daemon's memory, or the node's files at /proc/PID/root.
  kept.set(CAP_DAC_READ_SEARCH);
  for (const int number : needed) kept.set(static_cast<std::size_t>(number));
  if (!limit_capability_sets(kept) || ::prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL) != 0)
    log_warning("cannot give up unneeded privileges: allow this program to call capset and prctl",
                {{"error", std::strerror(errno)}});
}

}  // namespace coxswain
