// Remembers writes that the informer does not show yet: a controller that has just created three pods must
// not create them again.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::controllers {

// Thread-safe. Each key names an owner. Unmet expectations expire after five minutes.
class Expectations {
 public:
  void expect_creations(const std::string& key, int count, std::int64_t now_ms);
  void expect_deletion(const std::string& key, const std::string& uid, std::int64_t now_ms);
  void creation_observed(const std::string& key);  // also call it when a creation has failed
  void deletion_observed(const std::string& key, const std::string& uid);
  bool satisfied(const std::string& key, std::int64_t now_ms) const;
  void forget(const std::string& key);

 private:
  struct Entry {
    int creations = 0;
    TextSet deletions;
    std::int64_t since_ms = 0;
  };
  mutable std::mutex mutex_;
  TextMap<Entry> entries_;  // guarded by mutex_
};

}  // namespace coxswain::controllers
