#include "libs/daemon/capabilities.h"

#include <grp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <bitset>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <random>

#include "libs/common/log/log.h"

namespace coxswain {
namespace {

using CapabilityBits = std::bitset<64>;

// useradd, the default ranges of /etc/subuid and systemd leave these ids free.
constexpr uid_t kFirstFreeId = 0x7800'0000, kLastFreeId = 0x78ff'ffff;
constexpr uid_t kNobody = 65534;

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

void keep_exactly(const Capabilities& needed) {
  CapabilityBits kept;
  for (const int number : needed) kept.set(static_cast<std::size_t>(number));
  if (!limit_capability_sets(kept) || ::prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL) != 0)
    log_warning("cannot give up unneeded privileges: allow this program to call capset and prctl",
                {{"error", std::strerror(errno)}});
}

// Changes the user and the group, and keeps the capabilities. On failure, returns false and sets errno.
bool become_user(uid_t id) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct halves[2] = {};
  return ::syscall(SYS_capget, &header, halves) == 0 && ::prctl(PR_SET_KEEPCAPS, 1UL, 0UL, 0UL, 0UL) == 0 &&
         ::setgroups(0, nullptr) == 0 && ::setresgid(id, id, id) == 0 && ::setresuid(id, id, id) == 0 &&
         ::syscall(SYS_capset, &header, halves) == 0;  // setresuid() has cleared the effective set
}

// A user other than root keeps only its ambient capabilities when it executes a program.
void make_ambient(const Capabilities& kept) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct halves[2] = {};
  if (::syscall(SYS_capget, &header, halves) != 0) return;
  for (auto& half : halves) half.inheritable = half.permitted;
  ::syscall(SYS_capset, &header, halves);
  // This fails for a capability that the daemon never had.
  for (const int number : kept)
    ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, static_cast<unsigned long>(number), 0UL, 0UL);
}

}  // namespace

void keep_only_capabilities(const Capabilities& needed) {
  Capabilities kept = needed;
  // Under sudo, the program, its credentials and its sockets may be in the folders of another user.
  kept.push_back(CAP_DAC_OVERRIDE);
  // A process may trace one of the same user that has no capability beyond its own. Containers lack this one,
  // so root in a pod with hostPID cannot open the daemon's memory, or the node's files at /proc/PID/root.
  kept.push_back(CAP_DAC_READ_SEARCH);
  keep_exactly(kept);
}

void leave_root(const Capabilities& needed) {
  // Linux limits threads and epoll watches per user. A pod that knew the id could use up those of the daemon.
  std::random_device random;
  const uid_t id = std::uniform_int_distribution<uid_t>(kFirstFreeId, kLastFreeId)(random);
  // A user namespace often has only 65536 ids. After restart_process(), the daemon has its id already.
  if (::geteuid() == 0 && !become_user(id) && !become_user(kNobody)) {
    log_warning("cannot give up root: start this program as another user, or with CAP_SETUID and CAP_SETGID",
                {{"error", std::strerror(errno)}});
    return keep_only_capabilities(needed);
  }
  // Root in a pod with hostPID can assume the same id. It must not be able to trace the daemon then. A
  // restart undoes PR_SET_DUMPABLE for a moment, so the daemon also keeps a harmless capability that
  // containers lack.
  Capabilities kept = needed;
  kept.push_back(CAP_WAKE_ALARM);
  keep_exactly(kept);
  make_ambient(kept);
  ::prctl(PR_SET_DUMPABLE, 0UL, 0UL, 0UL, 0UL);
}

}  // namespace coxswain
