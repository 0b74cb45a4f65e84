// Limits what a Docker Engine reads in the file system of a container, with the rights and the memory of the
// node.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

inline constexpr std::int64_t kMostEngineFileBytes = 64 << 10;

// Before the Engine starts a command in a container, it looks up the user in /etc/passwd and /etc/group of
// the container. A program there can make them a terabyte long, which takes no disk. The Engine reads all of
// it into its memory, which counts for no pod. Or the program puts a link in their place, at the right
// moment: the Engine follows it to any file or device of the node.
class EngineReads {
 public:
  EngineReads() = default;
  ~EngineReads();
  EngineReads(const EngineReads&) = delete;
  EngineReads& operator=(const EngineReads&) = delete;

  // As long as this exists, files of more than kMostEngineFileBytes cannot be opened or read through a mount
  // (EPERM), and no link there is followed (ELOOP). The kernel asks at each read, so a file cannot grow in
  // between. Other mounts of the same file system have no limit, such as the one that the programs in the
  // container use. New kernels do not ask about FIFOs: one of these still holds up the Engine.
  class Limit {
   public:
    Limit() = default;
    Limit(EngineReads* reads, std::string mount) : reads_(reads), mount_(std::move(mount)) {}
    Limit(Limit&& other) noexcept
        : reads_(std::exchange(other.reads_, nullptr)), mount_(std::move(other.mount_)) {}
    Limit& operator=(Limit&&) = delete;
    ~Limit() {
      if (reads_) reads_->release(mount_);
    }

   private:
    EngineReads* reads_ = nullptr;
    std::string mount_;
  };

  // `mount` is where the Engine has mounted the file system of a container. When this process ends, the
  // limit of the size ends with it. Links stay blocked until the next command has run in the container, or
  // the container ends.
  Result<Limit> limit(const std::string& mount);

 private:
  Result<void> begin();
  void release(const std::string& mount);

  std::mutex mutex_;
  std::map<std::string, int> limits_;  // how many there are of each mount; guarded by mutex_
  Descriptor questions_;               // of the kernel; set once, by begin()
  Descriptor end_;
  std::jthread answers_;
};

}  // namespace coxswain::kubelet
