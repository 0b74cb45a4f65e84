// Counts the operations of a piece of code instead of measuring its time, so that a test of its cost does not
// depend on the machine. counters.cc replaces malloc, memcpy and similar functions in the whole process, also
// for its libraries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

namespace coxswain::cost {

struct Usage {
  // The number of allocations, and of calls that compare, copy, move or search bytes. A call on many bytes
  // counts more. All work on text, containers of strings and documents needs such calls.
  std::uint64_t operations = 0;
  std::size_t peak_bytes = 0;  // the most memory that was allocated at one time since the start
};

// Waits until all other threads sleep, and then runs `work`. Their work from then on is counted, too.
Usage measure(const std::function<void()>& work);

}  // namespace coxswain::cost
