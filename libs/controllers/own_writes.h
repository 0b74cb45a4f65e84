// Remembers the last status that a controller has written for each object. An informer may show an older
// status for a moment, and a decision based on that status could be wrong.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::controllers {

// Thread-safe. Each key names an object.
class OwnWrites {
 public:
  void wrote(const std::string& key, const std::string& resource_version, std::int64_t now_ms);

  enum class Shown {
    kYes,
    kNotYet,
    kNever,  // the wait timed out, probably because the store was restored; the write is forgotten
  };
  Shown shown(const std::string& key, const std::string& resource_version, std::int64_t now_ms);
  void forget(const std::string& key);

 private:
  struct Write {
    std::int64_t version = 0;
    std::int64_t at_ms = 0;
  };
  std::mutex mutex_;
  TextMap<Write> writes_;  // guarded by mutex_
};

// Returns the resourceVersion as a number, which grows with each write, or 0 if it is invalid.
std::int64_t version_number(const std::string& resource_version);

}  // namespace coxswain::controllers
