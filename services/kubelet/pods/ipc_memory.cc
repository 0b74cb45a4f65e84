#include "services/kubelet/pods/ipc_memory.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <string>
#include <system_error>
#include <thread>

#include "libs/common/files/descriptor.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kKernelRecordBytes = 64;  // the overhead per semaphore or message

// The System V IPC memory in this thread's namespace. The kernel returns the usage totals in struct fields
// whose names suggest limits.
std::int64_t system_v_bytes() {
  std::int64_t bytes = 0;
  if (shm_info segments{}; ::shmctl(0, SHM_INFO, reinterpret_cast<shmid_ds*>(&segments)) >= 0)
    bytes += static_cast<std::int64_t>(segments.shm_rss) * ::sysconf(_SC_PAGESIZE);
  if (msginfo queues{}; ::msgctl(0, MSG_INFO, reinterpret_cast<msqid_ds*>(&queues)) >= 0)
    bytes += queues.msgtql + queues.msgmap * kKernelRecordBytes;
  if (seminfo sets{}; ::semctl(0, 0, SEM_INFO, &sets) >= 0) bytes += sets.semaem * kKernelRecordBytes;
  return bytes;
}

bool is_other_file(const std::string& path, const char* own_path) {
  struct stat file {
  }, own{};
  return ::stat(path.c_str(), &file) == 0 &&
         (::stat(own_path, &own) != 0 || file.st_dev != own.st_dev || file.st_ino != own.st_ino);
}

}  // namespace

std::int64_t ipc_memory_bytes(std::int64_t sandbox_process) {
  const std::string process = "/proc/" + std::to_string(sandbox_process);
  const std::string space_path = process + "/ns/ipc", files_path = process + "/root/dev/shm";
  if (!is_other_file(space_path, "/proc/self/ns/ipc")) return 0;
  std::int64_t bytes = 0;
  struct statvfs files {};
  if (is_other_file(files_path, "/dev/shm") && ::statvfs(files_path.c_str(), &files) == 0)
    bytes = static_cast<std::int64_t>((files.f_blocks - files.f_bfree) * files.f_frsize);
  const Descriptor space(::open(space_path.c_str(), O_RDONLY | O_CLOEXEC));
  try {
    // setns() moves only the thread that calls it.
    std::thread([&] {
      if (space && ::setns(space.get(), CLONE_NEWIPC) == 0) bytes += system_v_bytes();
    }).join();
  } catch (const std::system_error& error) {
    log_warning("cannot measure the shared memory of a pod", {{"error", error.what()}});
  }
  return bytes;
}

}  // namespace coxswain::kubelet
