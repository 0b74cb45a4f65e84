#include "libs/common/memory/fast_allocation.h"

#include <malloc.h>
#include <pthread.h>

#include <atomic>
#include <cstdlib>
#include <new>

#include "libs/common/base/thread_cache.h"
#include "libs/common/memory/block_cache.h"

namespace coxswain::memory {
namespace {

std::atomic<bool> caches_enabled{false};
pthread_key_t end_of_thread;  // this key's destructor runs after all thread_local destructors

thread_local BlockCache* own_cache = nullptr;
thread_local bool had_cache = false;  // an exiting thread must not get a second cache

void free_own_cache(void* cache) {
  own_cache = nullptr;
  static_cast<BlockCache*>(cache)->~BlockCache();
  std::free(cache);
}

[[maybe_unused, gnu::noinline]] void* allocate_from_malloc(std::size_t size) {
  if (!had_cache && caches_enabled.load(std::memory_order_acquire)) {
    had_cache = true;
    void* const memory = std::malloc(sizeof(BlockCache));
    if (memory != nullptr && ::pthread_setspecific(end_of_thread, memory) == 0)
      own_cache = new (memory) BlockCache;
    else
      std::free(memory);
  }
  void* const block = std::malloc(BlockCache::rounded(size));
  if (block == nullptr) throw std::bad_alloc();
  return block;
}

}  // namespace

void use_fast_allocation() {
  // With fewer arenas, the I/O threads and the store's thread wait for each other. With glibc's default, a
  // large machine would keep much unused memory.
  ::mallopt(M_ARENA_MAX, 8);
  ::mallopt(M_TRIM_THRESHOLD, 1 << 20);
  // With the default of 128 KiB, memory for a group of writes would be mapped and unmapped each time.
  ::mallopt(M_MMAP_THRESHOLD, 1 << 20);
  thread_cache_releaser = [] {
    if (own_cache != nullptr) own_cache->clear();
  };
  if (::pthread_key_create(&end_of_thread, free_own_cache) == 0)
    caches_enabled.store(true, std::memory_order_release);
}

}  // namespace coxswain::memory

// Sanitizers must see each allocation, so they keep their own operators.
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)

// The array and nothrow operators call these three operators. Aligned allocations bypass the cache.
void* operator new(std::size_t size) {
  using namespace coxswain::memory;
  void* const block = own_cache == nullptr ? nullptr : own_cache->take(size);
  return block != nullptr ? block : allocate_from_malloc(size);
}

void operator delete(void* block, std::size_t size) noexcept {
  using namespace coxswain::memory;
  if (block == nullptr || own_cache == nullptr || !own_cache->keep(block, size)) std::free(block);
}

void operator delete(void* block) noexcept {
  using coxswain::memory::BlockCache;
  // A block that malloc made larger than the rounded size may fit no size class, and then cannot be cached.
  const std::size_t size = ::malloc_usable_size(block);
  if (size == BlockCache::rounded(size))
    ::operator delete(block, size);
  else
    std::free(block);
}

#endif
