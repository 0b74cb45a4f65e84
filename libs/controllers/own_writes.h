// Remembers the last status that a controller has written for each object. An informer may show an older one
// for a moment, and a decision that is made from it could be wrong.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::controllers {

// Thread-safe; keys are those of the objects.
class OwnWrites {
 public:
  void wrote(const std::string& key, const std::string& resource_version, std::int64_t now_ms);

  enum class Shown {
    kYes,
    kNotYet,
    kNever,  // it took too long, so the store was probably restored; the remembered write is dropped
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

// Versions grow with each write. 0: it is not a valid version.
std::int64_t version_number(const std::string& resource_version);

}  // namespace coxswain::controllers
