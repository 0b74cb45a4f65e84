#include "libs/registry/request/warnings.h"

#include <string_view>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMaxAll = 4 * 1024;
constexpr std::size_t kMaxOne = 256;     // the limit of each warning when they are truncated
constexpr std::size_t kMaxHeaders = 50;  // Python's http.client refuses answers with more than 100 headers

// Whether the byte starts a UTF-8 character.
bool begins_character(char c) { return (static_cast<unsigned char>(c) & 0xC0) != 0x80; }

// Returns at most the first `most` characters, and sets `count` to their number.
std::string_view cut(std::string_view text, std::size_t most, std::size_t& count) {
  count = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (!begins_character(text[i])) continue;
    if (count == most) return text.substr(0, i);
    ++count;
  }
  return text;
}

// RFC 7234 section 5.5: a quoted string. Control characters are dropped.
std::string quote(std::string_view text) {
  std::string out = "299 - \"";
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) continue;
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

// Returns false if the warnings have more than kMaxAll characters. `out` must not be sent then.
bool add(const std::vector<std::string>& warnings, std::size_t most_of_one, http::Headers& out) {
  TextViewSet seen;
  std::size_t written = 0;
  for (const std::string& warning : warnings) {
    if (warning.empty() || !seen.insert(warning).second) continue;
    if (written >= kMaxAll) return false;
    if (out.size() == kMaxHeaders) break;
    std::size_t count = 0;
    out.emplace_back("Warning", quote(cut(warning, most_of_one, count)));
    written += count;
  }
  return written <= kMaxAll;
}

}  // namespace

void add_warnings(const std::vector<std::string>& warnings, http::Headers& headers) {
  if (warnings.empty()) return;
  http::Headers added;
  if (!add(warnings, kMaxAll + 1, added)) {
    added.clear();
    add(warnings, kMaxOne, added);
  }
  headers.insert(headers.end(), added.begin(), added.end());
}

}  // namespace coxswain::registry
