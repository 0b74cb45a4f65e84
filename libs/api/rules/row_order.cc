#include "libs/api/rules/row_order.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "libs/common/base/prefetch.h"

namespace coxswain::api {
namespace {

bool is_digit_of_cell(char c) { return c >= '0' && c <= '9'; }

// The value of a number or a quantity. Other texts sort after all numbers.
double number_in_cell(std::string_view cell) {
  constexpr struct {
    std::string_view suffix;
    double factor;
  } kUnits[] = {{"", 1},     {"m", 1e-3},    {"k", 1e3},     {"M", 1e6},     {"G", 1e9},     {"T", 1e12},
                {"P", 1e15}, {"Ki", 0x1p10}, {"Mi", 0x1p20}, {"Gi", 0x1p30}, {"Ti", 0x1p40}, {"Pi", 0x1p50}};
  const std::size_t first = cell.starts_with('-') ? 1 : 0;
  if (cell.size() <= first || !is_digit_of_cell(cell[first])) return HUGE_VAL;
  double number = 0;
  const std::from_chars_result read = std::from_chars(cell.data(), cell.data() + cell.size(), number);
  cell.remove_prefix(static_cast<std::size_t>(read.ptr - cell.data()));
  for (const auto& unit : kUnits) {
    if (read.ec == std::errc() && cell == unit.suffix) return number * unit.factor;
  }
  return HUGE_VAL;
}

// A run of digits compares as its number. So the longer run is larger, unless it begins with a zero.
int compare_naturally(std::string_view a, std::string_view b) {
  const std::size_t common = std::min(a.size(), b.size());
  std::size_t at = 0;
  while (at < common && a[at] == b[at]) ++at;
  std::size_t start = at;
  while (start > 0 && is_digit_of_cell(a[start - 1])) --start;
  const auto begins_number = [start](std::string_view text) {
    return start < text.size() && is_digit_of_cell(text[start]) && text[start] != '0';
  };
  if (begins_number(a) && begins_number(b)) {
    const auto end_of_run = [at](std::string_view text) {
      std::size_t end = at;
      while (end < text.size() && is_digit_of_cell(text[end])) ++end;
      return end;
    };
    if (const std::size_t end_a = end_of_run(a), end_b = end_of_run(b); end_a != end_b)
      return end_a < end_b ? -1 : 1;
  }
  if (at == common) return a.size() == b.size() ? 0 : a.size() < b.size() ? -1 : 1;
  return static_cast<unsigned char>(a[at]) < static_cast<unsigned char>(b[at]) ? -1 : 1;
}

struct SortedCell {
  double number;
  std::string_view text;
  std::size_t index;
};

SortedCell sorted_cell(const std::vector<std::string_view>& cells, std::size_t index) {
  const double number = number_in_cell(cells[index]);
  return {number, number == HUGE_VAL ? cells[index] : "", index};
}

struct CellOrder {
  bool operator()(const SortedCell& a, const SortedCell& b) const {
    if (a.number != b.number) return (a.number < b.number) != descending;
    const int order = compare_naturally(a.text, b.text);
    return order != 0 ? (order < 0) != descending : a.index < b.index;
  }
  bool descending;
};

// Unordered cells that have consecutive places in the sorted column, beginning with `first`.
struct NearCells {
  std::vector<SortedCell> cells;
  std::size_t first = 0;
};

// A sorted sample gives two bounds around the places from `offset` to `end`, so most cells are compared only
// once. The result lacks some of these places if the sample was not typical.
NearCells guess_near_cells(const std::vector<std::string_view>& cells, CellOrder before, std::size_t offset,
                           std::size_t end) {
  constexpr std::size_t kSample = 1024, kMargin = 64;  // the margin is four standard deviations
  if (cells.size() < 8 * kSample) return {};
  std::vector<SortedCell> sample;
  for (std::size_t i = 0; i < kSample; ++i) sample.push_back(sorted_cell(cells, i * cells.size() / kSample));
  std::ranges::sort(sample, before);
  const std::size_t low = offset * kSample / cells.size(), high = end * kSample / cells.size() + kMargin;
  const auto is_below = [&](const SortedCell& cell) {
    return low >= kMargin && before(cell, sample[low - kMargin]);
  };
  const bool are_most_below = 2 * offset > cells.size();
  NearCells near;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (i + 2 * kItemsAhead < cells.size()) prefetch(cells[i + 2 * kItemsAhead].data(), 1);
    const SortedCell cell = sorted_cell(cells, i);
    const auto is_above = [&] { return high < kSample && before(sample[high], cell); };
    if (!are_most_below && is_above()) continue;
    if (is_below(cell))
      ++near.first;
    else if (!are_most_below || !is_above())
      near.cells.push_back(cell);
  }
  return near;
}

}  // namespace

std::vector<std::size_t> sorted_window(const std::vector<std::string_view>& cells, bool descending,
                                       std::size_t offset, std::size_t limit) {
  if (offset >= cells.size() || limit == 0) return {};
  const std::size_t count = std::min(limit, cells.size() - offset);
  const CellOrder before{descending};
  NearCells near = guess_near_cells(cells, before, offset, offset + count);
  if (near.first > offset || near.first + near.cells.size() < offset + count) {
    near = {};
    near.cells.reserve(cells.size());
    for (std::size_t i = 0; i < cells.size(); ++i) near.cells.push_back(sorted_cell(cells, i));
  }
  const auto begin = near.cells.begin() + static_cast<std::ptrdiff_t>(offset - near.first);
  const auto end = begin + static_cast<std::ptrdiff_t>(count);
  std::nth_element(near.cells.begin(), end, near.cells.end(), before);
  std::nth_element(near.cells.begin(), begin, end, before);
  std::sort(begin, end, before);
  std::vector<std::size_t> window;
  for (auto cell = begin; cell != end; ++cell) window.push_back(cell->index);
  return window;
}

}  // namespace coxswain::api
