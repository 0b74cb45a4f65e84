// Counts the results of the health checks. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace coxswain::registry {

class HealthResults {
 public:
  struct Counts {
    std::int64_t successes = 0, errors = 0;
    bool has_passed = false;  // the latest result
  };
  using ByCheck = std::map<std::pair<std::string, std::string>, Counts>;  // by name and endpoint

  void add(std::string_view name, std::string_view endpoint, bool has_passed) {
    const std::lock_guard lock(mutex_);
    Counts& counts = counts_[{std::string(name), std::string(endpoint)}];
    ++(has_passed ? counts.successes : counts.errors);
    counts.has_passed = has_passed;
  }
  ByCheck all() const {
    const std::lock_guard lock(mutex_);
    return counts_;
  }

 private:
  mutable std::mutex mutex_;
  ByCheck counts_;
};

}  // namespace coxswain::registry
