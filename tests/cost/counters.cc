// Compiled with -fno-builtin and -fno-tree-loop-distribute-patterns. Otherwise the compiler would replace the
// loops in these functions by calls of the same functions, and __memmove_chk by memmove.
#include "tests/cost/counters.h"

#include <malloc.h>

#include <atomic>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <thread>

namespace {

constexpr std::size_t kBytesPerOperation = 64;

// These need no constructor, because the first allocations happen before constructors run.
std::atomic<bool> counting{false};
std::atomic<std::uint64_t> operations{0};
std::atomic<std::int64_t> live_bytes{0};
std::atomic<std::int64_t> peak_bytes{0};

void count(std::size_t bytes) {
  if (counting.load(std::memory_order_relaxed))
    operations.fetch_add(1 + bytes / kBytesPerOperation, std::memory_order_relaxed);
}

void* took(void* memory) {
  if (memory == nullptr || !counting.load(std::memory_order_relaxed)) return memory;
  operations.fetch_add(1, std::memory_order_relaxed);
  const auto bytes = static_cast<std::int64_t>(malloc_usable_size(memory));
  const std::int64_t now = live_bytes.fetch_add(bytes, std::memory_order_relaxed) + bytes;
  std::int64_t peak = peak_bytes.load(std::memory_order_relaxed);
  while (now > peak && !peak_bytes.compare_exchange_weak(peak, now, std::memory_order_relaxed)) {
  }
  return memory;
}

void gives(void* memory) {
  if (memory != nullptr && counting.load(std::memory_order_relaxed)) {
    live_bytes.fetch_sub(static_cast<std::int64_t>(malloc_usable_size(memory)), std::memory_order_relaxed);
  }
}

}  // namespace

extern "C" {

// The original functions of glibc, which it offers under these names to programs that replace malloc.
void* __libc_malloc(std::size_t size);
void* __libc_calloc(std::size_t count, std::size_t size);
void* __libc_realloc(void* memory, std::size_t size);
void* __libc_memalign(std::size_t alignment, std::size_t size);
void __libc_free(void* memory);
// The checked variant of memmove does not call the replacement.
void* __memmove_chk(void* to, const void* from, std::size_t size, std::size_t room) noexcept;

void* malloc(std::size_t size) { return took(__libc_malloc(size)); }
void* calloc(std::size_t items, std::size_t size) { return took(__libc_calloc(items, size)); }
void* realloc(void* memory, std::size_t size) {
  gives(memory);
  return took(__libc_realloc(memory, size));
}
void free(void* memory) {
  gives(memory);
  __libc_free(memory);
}
void* memalign(std::size_t alignment, std::size_t size) { return took(__libc_memalign(alignment, size)); }
void* aligned_alloc(std::size_t alignment, std::size_t size) { return memalign(alignment, size); }
int posix_memalign(void** out, std::size_t alignment, std::size_t size) {
  *out = memalign(alignment, size);
  return *out == nullptr ? ENOMEM : 0;
}

int memcmp(const void* left, const void* right, std::size_t size) {
  const auto* a = static_cast<const unsigned char*>(left);
  const auto* b = static_cast<const unsigned char*>(right);
  std::size_t i = 0;
  while (i < size && a[i] == b[i]) ++i;
  count(i);
  return i == size ? 0 : a[i] - b[i];
}

int strcmp(const char* left, const char* right) {
  std::size_t i = 0;
  while (left[i] == right[i] && left[i] != '\0') ++i;
  count(i);
  return static_cast<unsigned char>(left[i]) - static_cast<unsigned char>(right[i]);
}

void* memmove(void* to, const void* from, std::size_t size) {
  count(size);
  return __memmove_chk(to, from, size, size);
}

void* memcpy(void* to, const void* from, std::size_t size) { return memmove(to, from, size); }

void* memchr(const void* memory, int wanted, std::size_t size) {
  const auto* bytes = static_cast<const unsigned char*>(memory);
  std::size_t i = 0;
  while (i < size && bytes[i] != static_cast<unsigned char>(wanted)) ++i;
  count(i);
  return i == size ? nullptr : const_cast<unsigned char*>(bytes + i);
}

}  // extern "C"

namespace coxswain::cost {
namespace {

// Includes the calling thread.
int count_runnable_threads() {
  int runnable = 0;
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task")) {
    std::string stat;
    std::getline(std::ifstream(thread.path() / "stat"), stat);
    runnable += stat.contains(") R ");
  }
  return runnable;
}

}  // namespace

Usage measure(const std::function<void()>& work) {
  // A new registry reads its roles and FlowSchemas in the background, which costs more than a small request.
  while (count_runnable_threads() > 1) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  operations = 0;
  live_bytes = 0;
  peak_bytes = 0;
  counting = true;
  work();
  counting = false;
  return {operations.load(), static_cast<std::size_t>(peak_bytes.load())};
}

}  // namespace coxswain::cost
