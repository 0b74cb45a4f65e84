// Measures the speed of the machine, and the resources that this process has used.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace coxswain::store::bench {

double now_seconds();           // monotonic time
double processor_seconds();     // user and system CPU time of this process
std::uint64_t written_bytes();  // bytes written to disk by this process (/proc/self/io)
std::uint64_t resident_bytes();
std::uint64_t allocated_bytes();  // bytes currently allocated through malloc

// Sorts `values` and returns the percentile `fraction`, or 0 if there are no values.
double percentile(std::vector<double>* values, double fraction);

// Returns the median time, in microseconds, to write `bytes` and fdatasync in a zero-filled file in `dir`. No
// durable write can be faster.
double raw_write_us(const std::string& dir, std::size_t bytes, int writes);

// Bytes that do not compress: a different piece of the same pool for every n.
std::string value_of(std::size_t bytes, std::uint64_t n);

}  // namespace coxswain::store::bench
