// Compares two texts line by line. Pure.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::cli {

// Returns the differences in the format of `diff -u`, or "" if the texts have the same lines. If more than
// 2,000 lines differ, the result is still correct, but may be longer than necessary.
std::string unified_diff(std::string_view before, std::string_view after, std::string_view before_name,
                         std::string_view after_name);

}  // namespace coxswain::cli
