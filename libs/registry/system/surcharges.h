// Daemons keep parsed copies of objects, in which each value takes memory however short it is. So an object
// with many short values counts as larger than it is for the share of its namespace (decision 0116).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>

#include "libs/registry/system/wake.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// A stored object counts with at least this many bytes. Its surcharge is by how much that exceeds its size.
// Pure.
std::uint64_t bytes_for_values(std::string_view stored);

// Sums up the surcharges of each namespace. It follows the store, so it also sees the writes of other
// api-servers. The sums are some milliseconds old. Thread-safe.
class Surcharges {
 public:
  // The store must outlive this object.
  explicit Surcharges(store::Store& store);

  struct Sums {
    std::uint64_t of_all = 0;
    std::uint64_t of_namespace = 0;
  };
  // The first call starts the counting. The sums are zero until all objects have been read.
  Sums sums(std::string_view ns);

 private:
  struct Counts {
    std::map<std::string, std::uint64_t, std::less<>> by_namespace;  // without zeros
    std::uint64_t total = 0;
    void change(std::string_view key, std::uint64_t before, std::uint64_t now);
  };
  Result<store::Revision> count_all(const std::stop_token& stop);
  Result<void> follow(const std::stop_token& stop);
  void run(const std::stop_token& stop);

  store::Store& store_;
  const std::shared_ptr<Wake> wake_ = std::make_shared<Wake>();
  std::mutex mutex_;
  Counts counts_;        // guarded by mutex_
  std::jthread thread_;  // guarded by mutex_; last, because it uses the other members
};

}  // namespace coxswain::registry
