// Limits how soon an object is written again. A small change of one pod can cause writes of thousands of
// large objects in its namespace. The first change of an object is written at once. Each write is charged
// some time, and the next change waits until the time charged to the namespace has passed. So a namespace
// gets a limited rate of writes. Pure: time is passed in. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "libs/common/base/text_map.h"

namespace coxswain::controllers {

struct Written {
  std::size_t objects = 0;
  std::size_t endpoints = 0;  // the total number of endpoints in the written objects
};

class WritePace {
 public:
  // A full EndpointSlice of 100 endpoints is charged 11 ms. One with a few endpoints is charged 1 ms.
  static constexpr std::int64_t kObjectUs = 1'000;
  static constexpr std::int64_t kEndpointUs = 100;

  // How long writes for `key` have to wait; 0: they may be sent now.
  std::int64_t wait_ms(const std::string& key, std::int64_t now_ms);
  void add(const std::string& key, const Written& written, std::int64_t now_ms);
  std::size_t size() const { return until_us_.size(); }  // keys that have to wait

 private:
  void forget_past(std::int64_t now_us);

  TextMap<std::int64_t> until_us_;                           // by key
  std::set<std::pair<std::int64_t, std::string>> in_order_;  // the same entries, ordered by time
  // For each namespace, a time no earlier than the latest until_us_ of its keys.
  TextMap<std::int64_t> busy_until_us_;
};

}  // namespace coxswain::controllers
