// Sorts the cells of a column as people expect: "web-9" before "web-10", "500Mi" before "2Gi". Pure.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

namespace coxswain::api {

// Returns the indexes of the cells that have the places `offset` to `offset + limit` in the sorted column.
// Equal cells keep their order.
std::vector<std::size_t> sorted_window(const std::vector<std::string_view>& cells, bool descending,
                                       std::size_t offset, std::size_t limit);

}  // namespace coxswain::api
