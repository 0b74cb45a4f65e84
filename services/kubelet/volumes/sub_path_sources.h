// The sources of the subPath mounts that the node has while their containers start.
//
// The kernel's table of mounts shows the present path of each source, and a pod can move a source below
// millions of folders. Every container start on the node then fails or becomes slow. The table may even
// become unreadable, so the paths are measured through descriptors.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

inline constexpr const char* kSubPathsTooLong =
    "the subPaths of a container are too long after links and renames: each may have 4 KiB, and all together "
    "32 KiB";

// Thread-safe.
class SubPathSources {
 public:
  struct Owner {
    std::string pod_uid, container;
    auto operator<=>(const Owner&) const = default;
  };

  // Call it before `source`, which lies in the folder `volume`, is mounted. Fails if the paths are too long.
  Result<void> add(const Owner& owner, const Descriptor& volume, const Descriptor& source);
  bool has(const Owner& owner) const;
  void forget(const Owner& owner);
  void forget_pod(const std::string& pod_uid);
  // Measures all paths again.
  std::vector<Owner> too_long() const;

 private:
  struct Source {
    std::shared_ptr<const Descriptor> file;
    std::size_t volume_bytes = 0;  // the path of the volume, which the pod does not choose
    std::size_t bytes() const;
  };
  struct Sources {
    std::vector<Source> all;
    std::size_t added_bytes = 0;
  };

  mutable std::mutex mutex_;
  std::map<Owner, Sources> sources_;  // guarded by mutex_
};

}  // namespace coxswain::kubelet
