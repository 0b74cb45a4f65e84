// The framing of watch events. EncodedEvents has the protobuf frames of recent events, so that all watches of
// an I/O thread share one encoding. It keeps at most 8 MiB. Not thread-safe.
#pragma once

#include <array>
#include <memory>
#include <string_view>
#include <utility>

#include "libs/http/server.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// The JSON text of an event, up to its object.
inline std::string_view event_prefix(std::string_view type) {
  if (type == "ADDED") return "{\"type\":\"ADDED\",\"object\":";
  if (type == "MODIFIED") return "{\"type\":\"MODIFIED\",\"object\":";
  if (type == "DELETED") return "{\"type\":\"DELETED\",\"object\":";
  if (type == "BOOKMARK") return "{\"type\":\"BOOKMARK\",\"object\":";
  return "{\"type\":\"ERROR\",\"object\":";
}

class EncodedEvents {
 public:
  // `type` must be a literal, such as "ADDED". Returns null if the frame is not known.
  const http::Chunk* find(std::string_view type, const store::EntryPtr& entry) {
    const Slot& slot = slots_[index_of(type, *entry)];
    return slot.type == type && slot.entry.lock() == entry ? &slot.frame : nullptr;
  }

  void add(std::string_view type, const store::EntryPtr& entry, const http::Chunk& frame) {
    const std::size_t index = index_of(type, *entry);
    replace(index, {type, entry, frame, frame.bytes.size() + entry->value.size()});
    // Evicts the frames in the following slots, which usually have the oldest revisions.
    for (std::size_t i = 1; bytes_ > kMostBytes; ++i) replace((index + i) % kSlots, {});
  }

 private:
  static constexpr std::size_t kSlots = 512, kMostBytes = 8 << 20;
  struct Slot {
    std::string_view type;
    std::weak_ptr<const store::Entry> entry;
    http::Chunk frame;
    std::size_t bytes = 0;  // includes the entry, whose memory even a weak pointer keeps allocated
  };
  // One change can be ADDED for watches with a selector, and MODIFIED for others.
  static std::size_t index_of(std::string_view type, const store::Entry& entry) {
    return (2 * static_cast<std::size_t>(entry.mod_revision) + (type == "ADDED" ? 1 : 0)) % kSlots;
  }
  void replace(std::size_t index, Slot slot) {
    bytes_ += slot.bytes;
    bytes_ -= std::exchange(slots_[index], std::move(slot)).bytes;
  }
  std::array<Slot, kSlots> slots_;
  std::size_t bytes_ = 0;
};

}  // namespace coxswain::registry
