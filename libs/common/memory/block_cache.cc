#include "libs/common/memory/block_cache.h"

#include <cstdlib>

namespace coxswain::memory {

void BlockCache::clear() {
  for (std::size_t shelf = 0; shelf < kShelves; ++shelf) {
    while (counts_[shelf] > 0) std::free(shelves_[shelf][--counts_[shelf]]);
  }
}

}  // namespace coxswain::memory
