// Gives the compiler huge pages, which saves about 7 % of its time (decision 0063). cached-compiler preloads this file.
// GCC takes most of its memory directly from mmap(), so the setting of glibc's malloc does not reach it.
#define _LARGEFILE64_SOURCE
#include <sys/mman.h>

void* mmap(void* address, size_t size, int protection, int flags, int fd, off_t offset) {
  void* const mapped = mmap64(address, size, protection, flags, fd, offset);
  if (mapped != MAP_FAILED && (flags & MAP_ANONYMOUS) && size >= 2 << 20) madvise(mapped, size, MADV_HUGEPAGE);
  return mapped;
}
