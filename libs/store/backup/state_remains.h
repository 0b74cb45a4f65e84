// Collects the readable parts of a damaged state from its table files, for `coxctl store snapshot rescue`.
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/store/mvcc/history.h"

namespace coxswain::store {

struct StateRemains {
  // Takes the bytes of a table. Call it for all tables of one state, in any order.
  void take_table(std::string_view bytes);
  void take_version(const EntryPtr& entry);

  // Whether the hash proves that `newest` is the state at `applied`. Then only old versions are lost.
  bool complete() const;
  // Returns the newest put of `key` that an event names, if that version cannot be read. Otherwise returns
  // null.
  EntryPtr lost_version(std::string_view key) const;

  Index newest;  // the newest readable version of each key, with tombstones
  // The newest readable metadata. If later metadata is lost, some versions are newer than this.
  Applied applied;
  Revision revision = 0;   // the highest revision in `newest` and `applied`
  std::uint64_t rows = 0;  // the number of readable rows
  std::string refusal;     // History::refusal()
  Index announced = {};    // the newest put of each key that an event names, without its value
  // The revisions of the newest event row, and of the newest one that a sweep has deleted.
  Revision last_event = 0, last_swept_event = 0;
};

}  // namespace coxswain::store
