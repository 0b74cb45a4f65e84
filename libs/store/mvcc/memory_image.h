// Turns the state in memory into the rows of an engine, for when the rows on the disk cannot be read.
#pragma once

#include <memory>

#include "libs/store/engine/engine.h"
#include "libs/store/mvcc/history.h"

namespace coxswain::store {

// The image has no old versions and no events, and its `swept` revision records that. Its metadata has the
// hash of the entries, so a reader notices damage in the memory. `metadata` are further rows of
// Family::kMeta.
std::unique_ptr<EngineImage> image_of_memory(Applied applied, Index entries, EngineBatch metadata = {});

}  // namespace coxswain::store
