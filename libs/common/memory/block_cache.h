// Small blocks of memory that one thread has freed and will soon need again (decision 0039).
#pragma once

#include <cstddef>
#include <cstdint>

namespace coxswain::memory {

// A request allocates hundreds of small blocks and frees them together. This keeps a limited number of them,
// sorted by size. It never writes into a block, so a write to freed memory cannot redirect an allocation.
class BlockCache {
 public:
  static constexpr std::size_t kLargestBlock = 520;
  static constexpr std::size_t kBlocksOfOneSize = 255;

  BlockCache() {}  // NOLINT: "= default" would let new clear the shelves, and so make their pages resident
  BlockCache(const BlockCache&) = delete;
  BlockCache& operator=(const BlockCache&) = delete;
  ~BlockCache() { clear(); }

  void clear();  // frees the cached blocks

  // The number of bytes to ask malloc for, so that the block can later serve all requests of its size class
  // (shelf). The sizes are those that the malloc of glibc gives anyway: 24, 40, 56 and so on.
  static constexpr std::size_t rounded(std::size_t size) {
    return size > kLargestBlock ? size : kSmallestBlock + shelf_of(size) * kStep;
  }

  // A block of at least `size` bytes, or nullptr if there is none.
  void* take(std::size_t size) {
    if (size > kLargestBlock) return nullptr;
    const std::size_t shelf = shelf_of(size);
    return counts_[shelf] == 0 ? nullptr : shelves_[shelf][--counts_[shelf]];
  }

  // Keeps a block of at least rounded(size) bytes. Returns false if the caller must free it.
  bool keep(void* block, std::size_t size) {
    if (size > kLargestBlock) return false;
    const std::size_t shelf = shelf_of(size);
    if (counts_[shelf] == kBlocksOfOneSize) return false;
    shelves_[shelf][counts_[shelf]++] = block;
    return true;
  }

 private:
  static constexpr std::size_t kSmallestBlock = 24, kStep = 16;
  static constexpr std::size_t kShelves = (kLargestBlock - kSmallestBlock) / kStep + 1;

  static constexpr std::size_t shelf_of(std::size_t size) {
    return size <= kSmallestBlock ? 0 : (size - kSmallestBlock + kStep - 1) / kStep;
  }

  static_assert(kBlocksOfOneSize <= UINT8_MAX);
  std::uint8_t counts_[kShelves] = {};
  void* shelves_[kShelves][kBlocksOfOneSize];
};

}  // namespace coxswain::memory
