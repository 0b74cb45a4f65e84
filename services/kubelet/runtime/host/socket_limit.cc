#include "services/kubelet/runtime/host/socket_limit.h"

#include <sys/stat.h>
#include <unistd.h>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/runtime/host/container_group.h"

namespace coxswain::kubelet {
namespace {

constexpr const char* kMemoryGroups = "/sys/fs/cgroup/memory";
constexpr const char* kSocketLimit = "/memory.kmem.tcp.limit_in_bytes";
// The kernel does not lower a limit below the usage. So the first one is below the memory limit of any
// container that can start.
constexpr int kFirstSocketBytes = 4 << 20;

std::string prepared_memory_group(const std::string& id) {
  return kMemoryGroups + possible_groups(id).front();
}

}  // namespace

void prepare_socket_limit(const std::string& id) {
  const std::string folder = prepared_memory_group(id);
  if (::mkdir(folder.c_str(), 0755) == 0)
    (void)write_setting(folder + kSocketLimit, std::to_string(kFirstSocketBytes));
}

void remove_socket_limit(const std::string& id) { ::rmdir(prepared_memory_group(id).c_str()); }

void update_socket_limit(const std::string& id) {
  for (const std::string& group : possible_groups(id)) {
    const std::string folder = kMemoryGroups + group;
    if (const Result<std::string> bytes = read_file(folder + "/memory.limit_in_bytes"); bytes.ok())
      (void)write_setting(folder + kSocketLimit, std::string(trim(*bytes)));
  }
}

}  // namespace coxswain::kubelet
