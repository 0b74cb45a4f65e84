// A sleep that a stop request interrupts.
#pragma once

#include <cstdint>
#include <stop_token>

namespace coxswain {

// Waits for `ms` milliseconds. Returns false if the wait ended early because `stop` was requested.
bool sleep_for_ms(std::int64_t ms, std::stop_token stop);

}  // namespace coxswain
