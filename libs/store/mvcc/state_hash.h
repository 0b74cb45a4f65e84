// An order-independent hash of a set of entries: the sum of their hashes. A write adds the new entry's hash
// and subtracts the old one's, whatever the size of the set. Its 128 bits detect accidents (bugs, bit flips),
// but do not resist an attacker who looks for collisions. It is the same on every machine. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/store/store.h"

namespace coxswain::store {

struct StateHash {
  std::uint64_t low = 0;
  std::uint64_t high = 0;

  StateHash& operator+=(const StateHash& other) {
    low += other.low;
    high += other.high;
    return *this;
  }
  StateHash& operator-=(const StateHash& other) {
    low -= other.low;
    high -= other.high;
    return *this;
  }
  bool operator==(const StateHash&) const = default;
};

StateHash hash_bytes(std::string_view bytes);
StateHash hash_entry(const Entry& entry);   // covers all fields
std::string to_string(const StateHash& h);  // 32 hexadecimal digits

}  // namespace coxswain::store
