#include "libs/api/rules/row_order.h"

#include <algorithm>
#include <charconv>
#include <cmath>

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

}  // namespace

std::vector<std::size_t> sorted_window(const std::vector<std::string_view>& cells, bool descending,
                                       std::size_t offset, std::size_t limit) {
  if (offset >= cells.size()) return {};
  struct Item {
    double number;
    std::string_view text;
    std::size_t index;
  };
  std::vector<Item> items;
  items.reserve(cells.size());
  for (const std::string_view cell : cells) {
    const double number = number_in_cell(cell);
    items.push_back({number, number == HUGE_VAL ? cell : "", items.size()});
  }
  const auto before = [descending](const Item& a, const Item& b) {
    if (a.number != b.number) return (a.number < b.number) != descending;
    const int order = compare_naturally(a.text, b.text);
    return order != 0 ? (order < 0) != descending : a.index < b.index;
  };
  const auto begin = items.begin() + static_cast<std::ptrdiff_t>(offset);
  const auto end = begin + static_cast<std::ptrdiff_t>(std::min(limit, items.size() - offset));
  std::nth_element(items.begin(), end, items.end(), before);
  std::nth_element(items.begin(), begin, end, before);
  std::sort(begin, end, before);
  std::vector<std::size_t> window;
  for (auto item = begin; item != end; ++item) window.push_back(item->index);
  return window;
}

}  // namespace coxswain::api
