// For tests that mount something: gives this process its own mount namespace, which ends with it. The mounts
// have shared propagation, as under systemd, so an unmount also reaches their other copies.
#pragma once

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <fstream>
#include <string>

namespace coxswain {

// Call it before the process has threads. False where neither root nor user namespaces are available.
inline bool own_mounts() {
  static const bool done = [] {
    const std::string user = std::to_string(::getuid()), group = std::to_string(::getgid());
    if (::unshare(CLONE_NEWNS) != 0) {
      if (::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return false;
      std::ofstream("/proc/self/setgroups") << "deny";
      std::ofstream("/proc/self/uid_map") << "0 " + user + " 1";
      std::ofstream("/proc/self/gid_map") << "0 " + group + " 1";
    }
    return ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
           ::mount(nullptr, "/", nullptr, MS_REC | MS_SHARED, nullptr) == 0;
  }();
  return done;
}

}  // namespace coxswain
