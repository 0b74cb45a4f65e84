// Which indexes of an Indexed Job have succeeded or failed, as text: "1,3-5". Pure.
// Source: the Kubernetes API reference, "JobStatus".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::api {

struct IndexRange {
  std::int64_t first = 0;
  std::int64_t last = 0;
};

// The ranges must be ascending, and all indexes must be below `completions`.
Result<std::vector<IndexRange>> parse_job_indexes(std::string_view text, std::int64_t completions);

// Parses a text that the cluster has written. Skips what cannot be read, and indexes from `completions` on,
// since the Job may have had more completions earlier.
std::vector<IndexRange> known_job_indexes(std::string_view text, std::int64_t completions);

std::string write_job_indexes(const std::vector<IndexRange>& ranges);

// Returns the union of both lists. Adjacent ranges are merged.
std::vector<IndexRange> join_job_indexes(const std::vector<IndexRange>& a, const std::vector<IndexRange>& b);

bool has_job_index(const std::vector<IndexRange>& ranges, std::int64_t index);

std::int64_t count_job_indexes(const std::vector<IndexRange>& ranges);

// Returns the first index that is in both lists, or -1 if there is none.
std::int64_t common_job_index(const std::vector<IndexRange>& a, const std::vector<IndexRange>& b);

}  // namespace coxswain::api
