// The sizes of a body that consists of chunks.
#pragma once

#include <cstddef>
#include <vector>

#include "libs/http/server.h"

namespace coxswain::http {

std::size_t size_of(const std::vector<Chunk>& chunks);
// Returns the memory that only these chunks keep alive. For a chunk that points into the store, only the
// Chunk struct counts. Neighbours with the same owner are parts of one text, and keep the gap between them
// alive.
std::size_t memory_of(const std::vector<Chunk>& chunks);

}  // namespace coxswain::http
