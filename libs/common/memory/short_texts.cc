// A write copies and compares thousands of short texts. For these, the indirect call into glibc costs more
// than the work. The linker's option --wrap sends the program's calls here first (decision 0063).
// Shared libraries are not affected.
#include <cstddef>

namespace coxswain::memory {
namespace {

// Copies `kBytes` at each offset. Like glibc, it reads all pieces before it writes one.
template <std::size_t kBytes, typename... More>
[[gnu::always_inline]] inline void copy_pieces(char* to, const char* from, std::size_t offset, More... more) {
  char piece[kBytes];
  __builtin_memcpy(piece, from + offset, kBytes);  // with a constant size, this is not a call
  if constexpr (sizeof...(more) > 0) copy_pieces<kBytes>(to, from, more...);
  __builtin_memcpy(to + offset, piece, kBytes);
}

}  // namespace

extern "C" {

void* __real_memcpy(void* to, const void* from, std::size_t size);
int __real_memcmp(const void* left, const void* right, std::size_t size);

// The pieces may overlap each other, so that few sizes need a branch of their own.
void* __wrap_memcpy(char* to, const char* from, std::size_t size) {
  if (size > 32) return __real_memcpy(to, from, size);
  if (size > 16) {
    copy_pieces<16>(to, from, 0, size - 16);
  } else if (size >= 4) {
    const std::size_t last = size - 4, step = size / 8 * 4;
    copy_pieces<4>(to, from, 0, step, last - step, last);
  } else if (size > 0) {
    copy_pieces<1>(to, from, 0, size / 2, size - 1);
  }
  return to;
}

int __wrap_memcmp(const unsigned char* left, const unsigned char* right, std::size_t size) {
  if (size > 0 && *left != *right) return *left - *right;
  return __real_memcmp(left, right, size);
}

}  // extern "C"

}  // namespace coxswain::memory
