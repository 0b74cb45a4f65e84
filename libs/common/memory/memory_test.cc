#include <malloc.h>

#include <cstdlib>
#include <cstring>
#include <thread>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/base/thread_cache.h"
#include "libs/common/memory/block_cache.h"
#include "libs/common/memory/fast_allocation.h"
#include "libs/common/memory/trim_schedule.h"

namespace coxswain::memory {
namespace {

TEST_CASE("memcpy and memcmp use exactly the given bytes") {
  constexpr std::size_t kRoom = 72;
  unsigned char from[kRoom];
  for (std::size_t i = 0; i < kRoom; ++i) from[i] = static_cast<unsigned char>(128 + i);
  std::size_t wrong = 0;
  for (std::size_t size = 0; size < kRoom - 1; ++size) {
    unsigned char to[kRoom] = {};
    wrong += std::memcpy(to + 1, from + 1, size) != to + 1;
    for (std::size_t i = 0; i < kRoom; ++i) wrong += to[i] != (i >= 1 && i <= size ? from[i] : 0);
    wrong += std::memcmp(to + 1, from + 1, size) != 0;
    wrong += std::memcmp(to + 1, from + 1, size + 1) >= 0;
    wrong += std::memcmp(from, to, size + 1) <= 0;
  }
  CHECK(wrong == 0);
}

TEST_CASE("a cached block serves exactly the sizes of its size class") {
  constexpr std::size_t kLast = BlockCache::kLargestBlock;
  BlockCache cache;
  char block = 0;
  std::size_t wrong = 0;
  for (std::size_t kept = 0; kept <= kLast + 40; ++kept) {
    wrong += BlockCache::rounded(kept) < kept;
    for (std::size_t wanted = 0; wanted <= kLast + 40; ++wanted) {
      wrong += cache.keep(&block, kept) != (kept <= kLast);
      const bool fits = kept <= kLast && BlockCache::rounded(kept) == BlockCache::rounded(wanted);
      wrong += cache.take(wanted) != (fits ? &block : nullptr);
      (void)cache.take(kept);
    }
  }
  CHECK(wrong == 0);
}

TEST_CASE("a cache keeps a limited number of blocks of one size") {
  BlockCache cache;
  for (std::size_t i = 0; i < BlockCache::kBlocksOfOneSize; ++i) REQUIRE(cache.keep(std::malloc(40), 40));
  char block = 0;
  CHECK_FALSE(cache.keep(&block, 40));
  CHECK(cache.keep(std::malloc(56), 56));
}

TEST_CASE("threads free the blocks of other threads, and return their caches when they end") {
  use_fast_allocation();
  const auto churn = [] {
    std::vector<std::vector<char>> blocks;
    for (std::size_t size = 1; size < 4000; ++size) blocks.emplace_back(size % 600, 'x');
    std::thread([&blocks] { std::vector(blocks).swap(blocks), blocks.clear(); }).join();
  };
  churn();
  const std::size_t before = ::mallinfo2().uordblks;
  for (int i = 0; i < 50; ++i) std::thread(churn).join();
  CHECK(::mallinfo2().uordblks < before + (256u << 10));  // one leaked full cache would be twice this
}

TEST_CASE("a thread can free its cache") {
  use_fast_allocation();
  release_thread_cache();
  const std::size_t before = ::mallinfo2().uordblks;
  {
    std::vector<std::vector<char>> blocks;
    for (std::size_t size = 1; size < 4000; ++size) blocks.emplace_back(size % 600, 'x');
  }
  release_thread_cache();
  CHECK(::mallinfo2().uordblks < before + (256u << 10));
}

TEST_CASE("free memory is returned when a burst is over, and otherwise once a minute") {
  TrimSchedule schedule;
  std::int64_t processor_ms = 0, faults = 0;
  const auto ticks_until_trim = [&](std::int64_t ms_per_tick, std::int64_t new_faults) {
    faults += new_faults;
    int ticks = 1;
    while (!schedule.is_due(processor_ms += ms_per_tick, faults) && ticks < 100) ++ticks;
    return ticks;
  };
  CHECK(ticks_until_trim(10, 5000) == 2);
  CHECK(ticks_until_trim(10, 50) == 60);
  CHECK(ticks_until_trim(500, 5000) == 60);
}

}  // namespace
}  // namespace coxswain::memory
