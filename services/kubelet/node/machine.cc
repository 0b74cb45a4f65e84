#include "services/kubelet/node/machine.h"

#include <sys/statvfs.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <sstream>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/node/process_limit.h"

namespace coxswain::kubelet {
namespace {

std::string read_line(const char* path) {
  std::ifstream in(path);
  std::string line;
  std::getline(in, line);
  return std::string(trim(line));
}

std::int64_t meminfo_bytes(const std::string& key) {
  std::ifstream in("/proc/meminfo");
  for (std::string line; std::getline(in, line);) {
    std::istringstream words(line);
    std::string name;
    std::int64_t kib = 0;
    words >> name >> kib;
    if (name == key + ":") return kib * 1024;
  }
  return 0;
}

// Lowering the score needs CAP_SYS_RESOURCE, which nested and hardened machines lack: dockerd then cannot
// start such a container either. The kubelet tests this once, on its own process.
int lowest_oom_score_adj() {
  const char* path = "/proc/self/oom_score_adj";
  const int own = static_cast<int>(parse_int64(read_line(path)).value_or(0));
  if (!write_setting(path, "-998").ok()) return own;
  (void)write_setting(path, std::to_string(own));
  return -1000;
}

std::optional<DiskSpace> disk_space(const std::string& path) {
  struct statvfs fs {};
  if (::statvfs(path.c_str(), &fs) != 0) return std::nullopt;
  const auto block = static_cast<std::int64_t>(fs.f_frsize);
  return DiskSpace{static_cast<std::int64_t>(fs.f_blocks) * block,
                   static_cast<std::int64_t>(fs.f_bavail) * block, static_cast<std::int64_t>(fs.f_files),
                   static_cast<std::int64_t>(fs.f_favail), fs.f_fsid};
}

std::string os_name() {
  std::ifstream in("/etc/os-release");
  for (std::string line; std::getline(in, line);) {
    if (line.compare(0, 12, "PRETTY_NAME=") != 0) continue;
    std::string name = line.substr(12);
    if (name.size() > 1 && name.front() == '"') name = name.substr(1, name.size() - 2);
    return name;
  }
  return "Linux";
}

}  // namespace

std::string go_architecture() {
  utsname names{};
  ::uname(&names);
  const std::string machine = names.machine;
  return machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : machine;
}

Machine read_machine(const std::string& path, const std::string& image_path) {
  Machine out;
  out.capacity.milli_cpu = ::sysconf(_SC_NPROCESSORS_ONLN) * 1000;
  out.capacity.memory_bytes = meminfo_bytes("MemTotal");
  static const int lowest = lowest_oom_score_adj();
  out.capacity.lowest_oom_score_adj = lowest;
  constexpr std::int64_t kMostPidsOfProcess = 3;  // see kernel_limits.cc
  const auto limit = [](const char* file) { return parse_int64(read_line(file)).value_or(32'768); };
  out.capacity.processes =
      std::min(limit("/proc/sys/kernel/pid_max") / kMostPidsOfProcess, limit("/proc/sys/kernel/threads-max"));
  out.capacity.ipc_settings = ::access("/proc/sys/kernel/shmall", W_OK) == 0;
  // Docker ignores all AppArmor profiles if the program that loads them is missing.
  out.capacity.app_armor = read_line("/sys/module/apparmor/parameters/enabled") == "Y" &&
                           ::access("/sys/kernel/security/apparmor", F_OK) == 0 &&
                           ::access("/sbin/apparmor_parser", X_OK) == 0;
  out.memory_available_bytes = meminfo_bytes("MemAvailable");
  out.processes_of_pods = count_processes_of_pods();
  out.disk = disk_space(path).value_or(DiskSpace());
  out.image_disk = disk_space(image_path).value_or(out.disk);
  utsname names{};
  ::uname(&names);
  out.kernel = names.release;
  out.machine_id = read_line("/etc/machine-id");
  out.boot_id = read_line("/proc/sys/kernel/random/boot_id");
  out.system_uuid = read_line("/sys/class/dmi/id/product_uuid");
  if (out.system_uuid.empty()) out.system_uuid = out.machine_id;
  out.os_image = os_name();
  out.architecture = go_architecture();
  return out;
}

}  // namespace coxswain::kubelet
