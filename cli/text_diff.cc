#include "cli/text_diff.h"

#include <algorithm>
#include <span>
#include <vector>

namespace coxswain::cli {
namespace {

using TextLines = std::span<const std::string_view>;
constexpr int kMostEdits = 2'000;
constexpr std::size_t kContextLines = 3;

std::vector<std::string_view> lines_in(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(text.size(), lines.back().size() + 1));
  }
  return lines;
}

// Returns a shortest script with ' ', '-' or '+' for each line, by the algorithm of Myers. reach[d][i] is the
// number of lines of `a` that d edits can pass, if i of them are removals.
std::string edit_script(TextLines a, TextLines b) {
  const int n = static_cast<int>(a.size()), m = static_cast<int>(b.size());
  std::vector<std::vector<int>> reach;
  const auto adds = [&reach](int d, int i) {
    return i == 0 || (i < d && reach[d - 1][i - 1] < reach[d - 1][i]);
  };
  const auto after_edit = [&](int d, int i) {
    return d == 0 ? 0 : adds(d, i) ? reach[d - 1][i] : reach[d - 1][i - 1] + 1;
  };
  for (int d = 0; d <= kMostEdits; ++d) {
    reach.emplace_back(d + 1);
    for (int i = 0; i <= d; ++i) {
      int x = after_edit(d, i), y = x + d - 2 * i;
      while (x < n && y < m && a[x] == b[y]) ++x, ++y;
      reach[d][i] = x;
      if (x != n || y != m) continue;
      std::string script;
      for (; d >= 0; --d) {
        script.append(reach[d][i] - after_edit(d, i), ' ');
        if (d > 0) script += adds(d, i) ? '+' : '-';
        if (d > 0 && script.back() == '-') --i;
      }
      return {script.rbegin(), script.rend()};
    }
  }
  return std::string(n, '-') + std::string(m, '+');
}

std::string line_range(std::size_t first, std::size_t count) {
  return std::to_string(count == 0 ? first : first + 1) + (count == 1 ? "" : "," + std::to_string(count));
}

}  // namespace

std::string unified_diff(std::string_view before, std::string_view after, std::string_view before_name,
                         std::string_view after_name) {
  const std::vector<std::string_view> a = lines_in(before), b = lines_in(after);
  const std::string script = edit_script(a, b);
  std::string out;
  std::size_t at = 0, x = 0, y = 0;
  for (std::size_t edit; (edit = script.find_first_not_of(' ', at)) != script.npos;) {
    const std::size_t skipped = edit - at - std::min(edit - at, kContextLines);
    at += skipped, x += skipped, y += skipped;
    // A hunk ends where the context of its last edit does not touch that of the next one.
    std::size_t end = script.find(std::string(2 * kContextLines + 1, ' '), edit);
    end = std::min(script.size(),
                   (end == script.npos ? script.find_last_not_of(' ') + 1 : end) + kContextLines);
    const std::size_t first_x = x, first_y = y;
    std::string hunk;
    for (; at < end; ++at) {
      hunk += script[at] + std::string(script[at] == '+' ? b[y] : a[x]) + "\n";
      x += script[at] != '+';
      y += script[at] != '-';
    }
    out +=
        "@@ -" + line_range(first_x, x - first_x) + " +" + line_range(first_y, y - first_y) + " @@\n" + hunk;
  }
  return out.empty() ? out
                     : "--- " + std::string(before_name) + "\n+++ " + std::string(after_name) + "\n" + out;
}

}  // namespace coxswain::cli
