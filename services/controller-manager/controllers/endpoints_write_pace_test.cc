#include "services/controller-manager/controllers/endpoints_write_pace.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {
namespace {

TEST_CASE("the first write of endpoints is immediate, and the next delay grows with the write's size") {
  struct Row {
    const char* what;
    Written written;
    std::int64_t wait_ms;
  };
  for (const Row& row : {
           Row{"nothing", {}, 0},
           Row{"three pods: an EndpointSlice and the Endpoints", {2, 6}, 3},
           Row{"a hundred pods", {2, 200}, 22},
           Row{"five thousand pods, one slice of them", {2, 5'100}, 512},
       }) {
    INFO(row.what);
    WritePace pace;
    CHECK(pace.wait_ms("a/s", 1'000) == 0);
    pace.add("a/s", row.written, 1'000);
    CHECK(pace.wait_ms("a/s", 1'000) == row.wait_ms);
    CHECK(pace.wait_ms("a/s", 1'000 + row.wait_ms) == 0);
    CHECK(pace.wait_ms("a/another", 1'000) == 0);  // the first change of this key
    CHECK(pace.size() == 0);                       // expired entries are removed
  }
}

TEST_CASE("a constantly changing pod causes a limited rate of writes for its thousands of Services") {
  constexpr int kServices = 2'000;
  constexpr std::int64_t kMinuteMs = 60'000;
  const Written each{2, 200};
  WritePace pace;
  std::int64_t writes = 0;
  // Each Service changes every second.
  for (std::int64_t now_ms = 0; now_ms < 10 * kMinuteMs; now_ms += 1'000) {
    for (int i = 0; i < kServices; ++i) {
      const std::string key = "many/" + std::to_string(i);
      if (pace.wait_ms(key, now_ms) > 0) continue;
      pace.add(key, each, now_ms);
      ++writes;
    }
    REQUIRE(pace.wait_ms("few/s", now_ms) == 0);
    pace.add("few/s", {2, 6}, now_ms);
  }
  CHECK(writes <= kServices + 10 * kMinuteMs / 22 + 60);  // 1,200,000 writes without the rate limit
  CHECK(writes >= 10 * kMinuteMs / 22);
}

}  // namespace
}  // namespace coxswain::controllers
