// Caches the references of the pods that were searched on behalf of a node. So each version of a pod is
// parsed once, even when the node asks repeatedly for an object that no pod names.
//
// The cache has no size limit, because a user could fill it and so force repeated parsing. It grows with the
// pods in the store, and drops outdated entries whenever its size has doubled.
#pragma once

#include <cstddef>
#include <mutex>
#include <optional>
#include <string_view>

#include "libs/common/base/text_map.h"
#include "libs/registry/authorization/pod_references.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// Thread-safe. Not for I/O threads, because dropping outdated entries takes time.
class SearchedPods {
 public:
  explicit SearchedPods(const store::Store& store) : store_(store) {}

  // Whether the pod references the object. Returns nullopt if this version of the pod is not cached.
  std::optional<bool> names(const store::Entry& pod, std::string_view resource, std::string_view name);
  void add(const store::Entry& pod, ReferenceSet references);

 private:
  struct Pod {
    store::Revision modified = 0;  // a later version of the pod may have more references
    ReferenceSet references;
  };
  void forget_old_versions();  // mutex_ held

  const store::Store& store_;
  std::mutex mutex_;
  // Guarded by mutex_.
  TextMap<Pod> pods_;            // by key
  std::size_t kept_bytes_ = 0;   // the cache size after the last forget_old_versions()
  std::size_t added_bytes_ = 0;  // the growth since then
};

}  // namespace coxswain::registry
