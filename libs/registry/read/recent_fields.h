// The selectable fields of the custom objects that have changed last, so that the watches of an I/O thread
// search each object only once. The attachment of an entry cannot hold them, because they depend on the
// version and on the definition. It keeps no entry of the store alive, and at most 4 MiB. Not thread-safe.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "libs/common/base/text_map.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/selectable.h"

namespace coxswain::registry {

class RecentFields {
 public:
  using Pointer = std::shared_ptr<const Selectable>;

  // Returns null if the fields are not known.
  Pointer find(const CustomKind& kind, const store::Entry& entry) const {
    const Slot& slot = slots_[index_of(kind, entry)];
    const bool is_same = slot.revision == entry.mod_revision && slot.key == entry.key &&
                         slot.version == kind.version && slot.fingerprint == kind.definition.fingerprint;
    return is_same && !is_converted_entry(entry) ? slot.fields : nullptr;
  }

  // A Selectable refers to positions in the text, which can differ between two answers of a webhook. So
  // converted entries are not kept.
  void add(const CustomKind& kind, const store::Entry& entry, Pointer fields) {
    if (is_converted_entry(entry)) return;
    const std::size_t index = index_of(kind, entry);
    replace(index, {entry.mod_revision, std::string(entry.key), std::string(kind.version),
                    kind.definition.fingerprint, std::move(fields)});
    // Evicts the following slots, which usually have the oldest revisions.
    for (std::size_t i = 1; bytes_ > kMostBytes; ++i) replace((index + i) % kSlots, {});
  }

 private:
  static constexpr std::size_t kSlots = 256, kMostBytes = 4 << 20;
  struct Slot {
    store::Revision revision = 0;
    std::string key, version, fingerprint;
    Pointer fields;

    std::size_t bytes() const { return fields == nullptr ? 0 : fields->bytes(); }
  };
  static std::size_t index_of(const CustomKind& kind, const store::Entry& entry) {
    return (static_cast<std::size_t>(entry.mod_revision) + hash_text(kind.version)) % kSlots;
  }
  void replace(std::size_t index, Slot slot) {
    bytes_ += slot.bytes();
    bytes_ -= std::exchange(slots_[index], std::move(slot)).bytes();
  }
  std::array<Slot, kSlots> slots_;
  std::size_t bytes_ = 0;
};

}  // namespace coxswain::registry
