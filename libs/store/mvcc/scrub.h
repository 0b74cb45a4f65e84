// Detects corrupted values in memory. It hashes all keys in small steps while writes continue. At the end of
// the scan, the sum must equal the hash that the writes have maintained. Pure.
#pragma once

#include <optional>
#include <string>

#include "libs/store/mvcc/state.h"
#include "libs/store/mvcc/state_hash.h"

namespace coxswain::store {

class Scrub {
 public:
  // Hashes the next keys of `index`, up to about `max_bytes`. At the end of a scan, it returns the hash of
  // all entries.
  std::optional<StateHash> step(const Index& index, std::size_t max_entries, std::size_t max_bytes);
  // Must be called for every change of the index between two steps.
  void changed(const State::Plan& plan);
  // Begins again, because the whole state was replaced.
  void reset() { *this = {}; }

 private:
  bool walking_ = false;
  std::string at_;  // All keys up to this key are in the sum.
  StateHash sum_;
};

}  // namespace coxswain::store
