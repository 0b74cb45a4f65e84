// The table cells and the health of objects, kept between requests, so that a client that polls makes the
// server parse only what has changed. A row that no request has used for 30 s is dropped (decision 0091).
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/insight/health.h"
#include "libs/registry/insight/reader.h"

namespace coxswain::registry::insight {

// Its text does not depend on the time: a column such as Age has a number that sorts like the age.
struct CachedRow {
  std::string_view cell(std::size_t column) const;
  // The namespace, the name, the reason of the health and all cells that are not ages.
  std::string_view searched_text() const { return std::string_view(text).substr(searched_from); }

  Level level = Level::kNone;
  std::uint32_t searched_from = 0;
  store::Revision revision = 0;
  std::int64_t used_ms = 0;
  std::array<std::uint32_t, 4>
      verdicts{};    // for recent selectors: their hash, with the result in its last bit
  std::string text;  // two bytes for the start and two for the size of each cell, then the texts
};

struct RowSelectors {
  std::string labels, fields;
};

// Calls `visit` for each selected object that the caller may read. If too many rows are missing in the cache,
// it ends early, and lets the endpoint run again. Fails if a selector is invalid.
api::ApiResult<void> visit_rows(Reader& reader, const Kind& kind, std::string_view ns,
                                const RowSelectors& selectors,
                                const std::function<void(const store::EntryPtr&, const CachedRow&)>& visit);

}  // namespace coxswain::registry::insight
