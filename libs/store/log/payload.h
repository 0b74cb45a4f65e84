// The payloads of the Raft log's records; see docs/store.md. The first byte of a payload is its kind.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "libs/common/base/wire.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

enum class PayloadKind : std::uint8_t { kMark = 1, kHardState = 2, kEntry = 3, kBegin = 4 };

inline raft::HardState read_hard_state(WireReader& reader) {
  raft::HardState state;
  state.term = reader.varint();
  state.vote = reader.varint();
  state.commit = reader.varint();
  return state;
}

// Reads the part of an entry record that follows its kind.
inline std::optional<raft::Entry> read_log_entry(WireReader& reader) {
  raft::Entry entry;
  entry.index = reader.varint();
  entry.term = reader.varint();
  const std::uint64_t kind = reader.varint();
  if (!reader.ok() || entry.index == 0 || kind > static_cast<std::uint64_t>(raft::EntryKind::kConfiguration))
    return std::nullopt;
  entry.kind = static_cast<raft::EntryKind>(kind);
  if (!reader.rest().empty()) entry.data = std::make_shared<const std::string>(reader.rest());
  return entry;
}

}  // namespace coxswain::store
