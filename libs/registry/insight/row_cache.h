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
  std::string text;  // two bytes for the start and two for the size of each cell, then the texts
};

// Calls `use` with the row of each entry; the rows are valid only during that call. If too many rows are
// missing, `use` gets only the first ones, and the endpoint runs again.
void with_rows(Reader& reader, const Kind& kind, const Entries& entries,
               const std::function<void(const std::vector<const CachedRow*>&)>& use);

}  // namespace coxswain::registry::insight
