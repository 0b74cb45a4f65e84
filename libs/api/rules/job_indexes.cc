#include "libs/api/rules/job_indexes.h"

#include <algorithm>
#include <string>

#include "libs/api/rules/go_numbers.h"
#include "libs/common/json/json.h"

namespace coxswain::api {
namespace {

std::string quoted(std::string_view text) { return json::write(json::Value(text)); }

Error bad(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

Error not_increasing(std::int64_t previous, std::int64_t current) {
  return bad("non-increasing order, previous: " + std::to_string(previous) +
             ", current: " + std::to_string(current));
}

Result<std::int64_t> read_index(std::string_view text, std::int64_t completions) {
  const Result<std::int64_t> index = go_atoi(text);
  if (!index.ok()) return bad("cannot convert string to integer for index: " + quoted(text));
  if (*index >= completions) return bad("too large index: " + quoted(text));
  return *index;
}

Result<IndexRange> read_range(std::string_view text, std::int64_t completions) {
  const std::size_t dash = text.find('-');
  if (dash != std::string_view::npos && text.find('-', dash + 1) != std::string_view::npos) {
    return bad(
        "the fragment " + quoted(text) +
        " violates the requirement that an index interval can have at most two parts separated by '-'");
  }
  IndexRange range;
  COX_ASSIGN_OR_RETURN(range.first, read_index(text.substr(0, dash), completions));
  range.last = range.first;
  if (dash == std::string_view::npos) return range;
  COX_ASSIGN_OR_RETURN(range.last, read_index(text.substr(dash + 1), completions));
  if (range.first >= range.last) return not_increasing(range.first, range.last);
  return range;
}

// Ranges must be appended in the order of their first index.
void append(std::vector<IndexRange>& ranges, const IndexRange& next) {
  if (ranges.empty() || next.first > ranges.back().last + 1)
    ranges.push_back(next);
  else
    ranges.back().last = std::max(ranges.back().last, next.last);
}

}  // namespace

Result<std::vector<IndexRange>> parse_job_indexes(std::string_view text, std::int64_t completions) {
  std::vector<IndexRange> ranges;
  if (text.empty()) return ranges;
  while (true) {
    const std::size_t comma = text.find(',');
    COX_ASSIGN_OR_RETURN(const IndexRange range, read_range(text.substr(0, comma), completions));
    if (!ranges.empty() && ranges.back().last >= range.first)
      return not_increasing(ranges.back().last, range.first);
    ranges.push_back(range);
    if (comma == std::string_view::npos) return ranges;
    text.remove_prefix(comma + 1);
  }
}

std::vector<IndexRange> known_job_indexes(std::string_view text, std::int64_t completions) {
  std::vector<IndexRange> ranges;
  while (!text.empty()) {
    const std::string_view fragment = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), fragment.size() + 1));
    Result<IndexRange> range = read_range(fragment, INT64_MAX);
    if (!range.ok() || range->first < 0) continue;
    if (range->first >= completions) break;
    range->last = std::min(range->last, completions - 1);
    append(ranges, *range);
  }
  return ranges;
}

std::string write_job_indexes(const std::vector<IndexRange>& ranges) {
  std::string text;
  for (const IndexRange& range : ranges) {
    if (!text.empty()) text += ',';
    text += std::to_string(range.first);
    if (range.last > range.first)
      text += (range.last == range.first + 1 ? ',' : '-') + std::to_string(range.last);
  }
  return text;
}

std::vector<IndexRange> join_job_indexes(const std::vector<IndexRange>& a, const std::vector<IndexRange>& b) {
  std::vector<IndexRange> both;
  both.reserve(a.size() + b.size());
  std::size_t i = 0, j = 0;
  while (i < a.size() || j < b.size()) {
    const bool from_a = j == b.size() || (i < a.size() && a[i].first < b[j].first);
    append(both, from_a ? a[i++] : b[j++]);
  }
  return both;
}

bool has_job_index(const std::vector<IndexRange>& ranges, std::int64_t index) {
  const auto at = std::partition_point(ranges.begin(), ranges.end(),
                                       [&](const IndexRange& range) { return range.last < index; });
  return at != ranges.end() && at->first <= index;
}

std::int64_t count_job_indexes(const std::vector<IndexRange>& ranges) {
  std::int64_t count = 0;
  for (const IndexRange& range : ranges) count += range.last - range.first + 1;
  return count;
}

std::int64_t common_job_index(const std::vector<IndexRange>& a, const std::vector<IndexRange>& b) {
  std::size_t i = 0, j = 0;
  while (i < a.size() && j < b.size()) {
    if (a[i].first <= b[j].last && b[j].first <= a[i].last) return std::max(a[i].first, b[j].first);
    if (a[i].last < b[j].first)
      ++i;
    else
      ++j;
  }
  return -1;
}

}  // namespace coxswain::api
