#include "libs/registry/flow/write_pacer.h"

#include <catch2/catch.hpp>

using namespace coxswain::registry;

TEST_CASE("after a burst, a user stores large objects at a fixed rate") {
  constexpr std::size_t kSecond = WritePacer::kBytesPerSecond, kBurst = WritePacer::kBurstBytes;
  WritePacer pacer;
  CHECK(pacer.charge("a", kBurst, 0, 1'000) == 0);
  CHECK(pacer.charge("a", kSecond, 2'000, 1'000) == 1'000);
  CHECK(pacer.charge("a", kSecond, 2'000, 1'000) == 2'000);
  CHECK(pacer.charge("b", kSecond, 0, 1'000) == 0);
  // A refused write costs nothing.
  CHECK_FALSE(pacer.charge("a", kSecond, 2'000, 1'000).has_value());
  CHECK(pacer.charge("a", kSecond, 2'000, 2'000) == 2'000);
  // A long pause saves up only one burst.
  CHECK(pacer.charge("a", kBurst + kSecond, 2'000, 900'000) == 1'000);
}

TEST_CASE("no bytes are free for a while after the controller-manager has lagged") {
  WritePacer pacer;
  pacer.report_lag(WritePacer::kLagMs - 1, 1'000);
  CHECK(pacer.free_bytes(1'000) == WritePacer::kFreeBytes);
  pacer.report_lag(WritePacer::kLagMs, 2'000);
  pacer.report_lag(0, 3'000);
  CHECK(pacer.free_bytes(1'999 + WritePacer::kStrictMs) == 0);
  CHECK(pacer.free_bytes(2'000 + WritePacer::kStrictMs) == WritePacer::kFreeBytes);
}
