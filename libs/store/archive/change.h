// The values that readers of the archive get, and the queries that they send (decision 0092).
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/store.h"

namespace coxswain::store::archive {

enum class ChangeType : std::uint8_t { kCreated = 1, kDeleted = 2, kUpdated = 3 };

// One write to one key. It has both versions, so it does not depend on any earlier change. A version with an
// empty value has existed, but its content is not available.
struct Change {
  Revision revision = 0;
  std::int64_t unix_ms = 0;  // the time of the write; without an author, the time at which it was noticed
  std::string author;        // a text that the layer above defines; empty: unknown
  EntryPtr before;           // null for a creation
  EntryPtr after;            // null for a deletion

  std::string_view key() const { return (after != nullptr ? after : before)->key; }
  ChangeType type() const {
    return before == nullptr ? ChangeType::kCreated
                             : (after == nullptr ? ChangeType::kDeleted : ChangeType::kUpdated);
  }
};

inline EntryPtr with_value(const Entry& entry, std::string_view value) {
  return make_entry(entry.key, value, entry.create_revision, entry.mod_revision, entry.version);
}

// Selects the changes with after < revision <= upto, and since_ms <= time <= until_ms.
struct Query {
  std::string prefix;   // a prefix that ends with '/' is the fastest
  bool is_key = false;  // `prefix` is a whole key
  Revision after = 0;
  Revision upto = std::numeric_limits<Revision>::max();
  std::int64_t since_ms = std::numeric_limits<std::int64_t>::min();
  std::int64_t until_ms = std::numeric_limits<std::int64_t>::max();
  bool newest_first = true;
  bool with_values = true;  // if false, all values are empty, and the scan is much faster
  // Optional. It is asked before the values of a change are read.
  std::function<bool(std::string_view key, ChangeType type)> wanted;
  // Optional. It is asked between transactions, and ends the scan by returning true.
  std::function<bool()> is_late;

  bool selects(std::string_view key, ChangeType type, Revision revision, std::int64_t unix_ms) const {
    return revision > after && revision <= upto && unix_ms >= since_ms && unix_ms <= until_ms &&
           (is_key ? key == prefix : key.starts_with(prefix)) && (!wanted || wanted(key, type));
  }
};

// Returns false to end the scan.
using Visit = std::function<bool(Change& change)>;

// The changes with after < revision <= upto are missing. They happened between the two times.
struct Gap {
  Revision after = 0, upto = 0;
  std::int64_t from_ms = 0, to_ms = 0;
};

// Says how complete the result of a scan is.
struct Coverage {
  Revision first = 0;         // changes up to this revision have expired, or were never recorded
  Revision last = 0;          // changes after this revision have not been seen yet
  std::int64_t since_ms = 0;  // the time of `first`
  // Changes up to this revision happened before the store was restored, which may have undone them. 0: there
  // was no restore.
  Revision restored_after = 0;
  std::vector<Gap> gaps;  // only those that the scan has passed
  // Set if Query::is_late has ended the scan. To continue, use it as `upto` (newest first) or as `after`.
  std::optional<Revision> stopped_at;
  std::string problem;  // why nothing is recorded at the moment; usually empty
};

}  // namespace coxswain::store::archive
