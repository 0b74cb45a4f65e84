// Lets a library free the blocks that the allocator keeps for the calling thread (decision 0039), without
// depending on that allocator.
#pragma once

namespace coxswain {

// use_fast_allocation() sets it before threads start.
inline void (*thread_cache_releaser)() = nullptr;

// Call it before a thread waits for long. After parsing a large object, the thread keeps up to 2 MiB, in
// blocks that are spread over many more pages.
inline void release_thread_cache() {
  if (thread_cache_releaser != nullptr) thread_cache_releaser();
}

}  // namespace coxswain
