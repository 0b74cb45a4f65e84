// The clients of the benchmark. Each has one request in flight, and sends the next one from the callback of
// the previous one, so that clients need no threads.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libs/store/store.h"

namespace coxswain::store::bench {

struct Work {
  int clients = 1;
  double seconds = 1;    // how long to measure, after a warm-up of a fifth of this time
  std::string prefix;    // the key prefix
  std::size_t keys = 0;  // how many keys are read or rewritten; 0: every write creates a new key
  std::size_t value_bytes = 0;
  // Returns the value of the n-th write to `key`. If empty, values are `value_bytes` incompressible bytes.
  std::function<std::string(std::uint64_t key, std::uint64_t n)> value = {};
};

struct Done {
  double operations = 0;
  double seconds = 0;
  double processor_seconds = 0;  // the CPU time of the whole process
  double per_second() const { return operations / seconds; }
  std::string processor_note() const;  // "12.3 us of processor each"
};

Done put(Store& store, const Work& work);
// Makes linearizable reads: barrier(), then get().
Done read_fresh(Store& store, const Work& work);

// Writes keys 0..n-1 of `work`, or n random ones of `work.keys`.
void fill(Store& store, const Work& work, std::size_t n);

// Writes from one thread, one put at a time. Returns the duration of each put in microseconds.
std::vector<double> put_one_by_one(Store& store, const Work& work);

std::string key_of(const std::string& prefix, std::uint64_t n);

}  // namespace coxswain::store::bench
