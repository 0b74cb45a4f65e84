// Limits the time that an I/O thread spends on watches that have to parse objects: those that send Tables or
// YAML, and those with a selector for objects that come from the disk. After such work, the thread serves
// other clients for twice the time that it took. So these watches get a third of the thread at most.
//
// This third is divided equally among users: if three users have such watches, each user waits three times as
// long. The number of one user's watches does not affect other users. The daemons of the cluster have a
// separate third of the thread's time, because a delayed garbage collector delays all users.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {

// How much one watch has parsed since it last yielded, whether or not the data was sent to the client.
struct ParsedInTurn {
  static constexpr std::size_t kObjects = 16;
  static constexpr std::size_t kBytes = 256 * 1024;
  std::size_t objects = 0;
  std::size_t bytes = 0;

  void add(std::size_t object_bytes) {
    ++objects;
    bytes += object_bytes;
  }
  // Whether this watch must yield to the other clients of its thread.
  bool enough() const { return objects >= kObjects || bytes >= kBytes; }
};

// Times are milliseconds of one clock. Thread-safe.
class ParseShares {
 public:
  // Returns how long a watch of this user must wait before it parses more, or 0.
  std::int64_t wait_ms(const std::string& user, std::int64_t now_ms);
  void parsed(const std::string& user, std::int64_t began_ms, std::int64_t ended_ms);

 private:
  struct Share {
    TextMap<std::int64_t> next_ms;                         // by user: when the user's watches may parse again
    std::set<std::pair<std::int64_t, std::string>> order;  // the future entries of next_ms, sorted by time
  };
  Share& share_of(std::string_view user);

  std::mutex mutex_;
  Share users_, daemons_;  // guarded by mutex_
};

}  // namespace coxswain::registry
