// An LRU cache of the parsed objects that admission plugins read. For example, every new pod needs its
// ServiceAccount and its PriorityClass. Without the cache, each write would parse objects whose size other
// users control. Thread-safe.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <mutex>

#include "libs/api/meta/status.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class ParsedObjects {
 public:
  using Pointer = std::shared_ptr<const json::Value>;

  // `most_bytes` limits the total stored size of the cached objects. A parsed object takes several times as
  // much memory.
  explicit ParsedObjects(std::size_t most_bytes = 8u << 20) : most_bytes_(most_bytes) {}

  // The object of an entry that was read from the store.
  api::ApiResult<Pointer> get(const store::Entry& entry);

 private:
  struct Copy {
    std::string key;
    store::Revision revision = 0;
    std::size_t bytes = 0;
    Pointer object;
  };
  void drop(std::list<Copy>::iterator copy);  // mutex_ held

  const std::size_t most_bytes_;
  std::mutex mutex_;
  // Guarded by mutex_.
  std::list<Copy> copies_;  // most recently used first
  TextMap<std::list<Copy>::iterator> by_key_;
  std::size_t bytes_ = 0;
};

}  // namespace coxswain::registry
