// For tests that mount something: from now on this process has mounts of its own, which end with it. They
// share their events with each other, as systemd makes those of every ordinary machine: an unmount reaches
// other copies.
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
