// Daemons keep parsed copies of objects, in which each value takes memory however short it is. So an object
// with many short values counts as larger than it is for the share of its namespace (decision 0119).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>

#include "libs/common/base/clock.h"
#include "libs/registry/system/wake.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// Returns the amount by which 40 bytes for each value exceed the size of a stored object. Pure.
std::uint64_t surcharge_of(std::string_view stored);

// Sums up the surcharges of each namespace. It follows the store, so it also sees the writes of other
// api-servers, some milliseconds after their commit. Thread-safe.
class Surcharges {
 public:
  // The arguments must outlive this object.
  Surcharges(store::Store& store, const Clock& clock);

  // Starts the counting, unless it has begun. The sums lack the stored objects until all have been read.
  void start();

  // Announces a write that adds `bytes` to the surcharge of an object. If that is much, it counts for the
  // object's own namespace until the write has been counted, or for a minute or two if it is never committed.
  void expect(std::string_view key, std::uint64_t bytes);

  struct Sums {
    std::uint64_t of_all = 0;
    std::uint64_t of_namespace = 0;
  };
  // Both sums include the expected writes of `ns`.
  Sums sums(std::string_view ns) const;

 private:
  struct Counts {
    std::map<std::string, std::uint64_t, std::less<>> by_namespace;  // without zeros
    std::uint64_t total = 0;
    void change(std::string_view key, std::uint64_t before, std::uint64_t now);
    std::uint64_t of(std::string_view ns) const;
  };
  struct ExpectedWrite {
    std::uint64_t bytes = 0;
    std::int64_t until_ms = 0;
  };
  Result<store::Revision> count_all(const std::stop_token& stop);
  void count(const store::Event& event);
  void forget_failed_writes();
  Result<void> follow(const std::stop_token& stop);
  void run(const std::stop_token& stop);

  store::Store& store_;
  const Clock& clock_;
  const std::shared_ptr<Wake> wake_ = std::make_shared<Wake>();
  mutable std::mutex mutex_;  // guards the following members
  Counts stored_, expected_;
  std::map<std::string, ExpectedWrite, std::less<>> expected_by_key_;
  std::int64_t next_sweep_ms_ = 0;
  std::jthread thread_;  // last, because it uses the other members
};

}  // namespace coxswain::registry
