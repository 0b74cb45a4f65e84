// The protobuf frames of recent watch events, so that all watches of an I/O thread share one encoding. It
// keeps no entry of the store alive, and at most 4 MiB of frames. Not thread-safe.
#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "libs/http/server.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class EncodedEvents {
 public:
  // `type` must be a literal, such as "ADDED". Returns null if the frame is not known.
  const http::Chunk* find(std::string_view type, const store::EntryPtr& entry) {
    const Slot& slot = slot_of(*entry);
    return slot.type == type && slot.entry.lock() == entry ? &slot.frame : nullptr;
  }

  void add(std::string_view type, const store::EntryPtr& entry, const http::Chunk& frame) {
    if (entry->value.size() <= kLargestBytes) slot_of(*entry) = {type, entry, frame};
  }

 private:
  static constexpr std::size_t kLargestBytes = 16 * 1024;
  struct Slot {
    std::string_view type;
    std::weak_ptr<const store::Entry> entry;
    http::Chunk frame;
  };
  Slot& slot_of(const store::Entry& entry) {
    return slots_[static_cast<std::size_t>(entry.mod_revision) % slots_.size()];
  }
  std::array<Slot, 256> slots_;
};

}  // namespace coxswain::registry
