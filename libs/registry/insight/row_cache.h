// The table cells and the health of objects, kept between requests, so that a client that polls makes the
// server read only what has changed. Rows that no request has used for 30 s are dropped (decision 0124).
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <string>
#include <string_view>

#include "libs/registry/insight/health.h"
#include "libs/registry/insight/reader.h"

namespace coxswain::registry::insight {

// Its text does not depend on the time: a column such as Age has a number that sorts like the age.
struct CachedRow {
  std::string_view cell(std::size_t column) const;
  // The namespace, the name, the reason of the health and all cells that are not ages.
  std::string_view searched_text() const { return std::string_view(text).substr(searched_from); }
  std::string_view key() const { return std::string_view(text).substr(key_from, key_size); }  // [NS/]NAME

  store::Revision revision = 0;
  std::uint32_t searched_from = 0, key_from = 0, key_size = 0;
  Level level = Level::kNone;
  bool is_made = false;  // otherwise, no request has selected the object yet, and the text is only its key
  // For recent selectors: their hash, with the result in its last bit.
  mutable std::array<std::atomic<std::uint32_t>, 4> verdicts{};
  std::string text{};  // two bytes for the start and two for the size of each cell, then the texts
};

struct RowSelectors {
  std::string labels, fields;
};

using RowOwners = std::vector<std::shared_ptr<const void>>;

// Calls `visit` for each selected object that the caller may read. The rows live as long as the result. If
// too many rows are missing in the cache, it leaves them out, and lets the endpoint run again. Fails if a
// selector is invalid.
api::ApiResult<RowOwners> visit_rows(Reader& reader, const Kind& kind, std::string_view ns,
                                     const RowSelectors& selectors,
                                     const std::function<void(const CachedRow&)>& visit);

// Returns the present version of a visited object, or null if it is gone.
store::EntryPtr entry_of_row(Reader& reader, const Kind& kind, std::string_view key);

}  // namespace coxswain::registry::insight
