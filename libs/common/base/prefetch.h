// Asks the processor to load memory that a loop will soon read, so that several cache misses overlap.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

namespace coxswain {

// The memory need not be valid. Unless these functions are inlined, GCC removes their calls as useless.
[[gnu::always_inline]] inline void prefetch(const void* start, std::size_t bytes) {
  constexpr std::size_t kCacheLine = 64;
  for (std::size_t offset = 0; offset < bytes; offset += kCacheLine)
    __builtin_prefetch(reinterpret_cast<const void*>(reinterpret_cast<std::uintptr_t>(start) + offset), 0, 2);
}

inline constexpr std::size_t kItemsAhead = 8;

// Loads the first bytes of an item, and the reference counts that std::make_shared puts before it.
template <typename T>
[[gnu::always_inline]] inline void prefetch_item(const std::shared_ptr<T>& item) {
  constexpr std::size_t kCountBytes = 16, kBytes = 256;
  prefetch(reinterpret_cast<const void*>(reinterpret_cast<std::uintptr_t>(item.get()) - kCountBytes), kBytes);
}

// For a loop that has reached `items[at]`: loads the first bytes of a later item.
template <typename T>
[[gnu::always_inline]] inline void prefetch_ahead(const std::vector<std::shared_ptr<T>>& items,
                                                  std::size_t at) {
  if (at + kItemsAhead < items.size()) prefetch_item(items[at + kItemsAhead]);
}

}  // namespace coxswain
