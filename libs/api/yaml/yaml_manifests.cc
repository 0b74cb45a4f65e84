// Splits a file into documents as `kubectl apply -f` does. kubectl finds the separators before it parses the
// YAML, by rules that differ slightly from YAML's.
#include <algorithm>

#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"

namespace coxswain::yaml {
namespace {

constexpr std::string_view kSeparator = "---";
constexpr std::string_view kDocumentEnd = "...";

Error at_line(std::size_t line, const std::string& message) {
  return make_error(ErrorCode::kInvalidArgument, "yaml: line " + std::to_string(line) + ": " + message);
}

// Returns the text with only "---" on separator lines. Their comments become spaces, which preserves line and
// column numbers.
Result<std::string> with_bare_separators(std::string_view text) {
  std::string out(text);
  std::size_t line = 1;
  for (std::size_t begin = 0; begin < out.size(); ++line) {
    const std::size_t end = std::min(out.find('\n', begin), out.size());
    const std::string_view text_of_line = std::string_view(out).substr(begin, end - begin);
    if (text_of_line.starts_with(kSeparator)) {
      const std::size_t after = begin + kSeparator.size();
      const std::string rest(trim(std::string_view(out).substr(after, end - after)));
      if (!rest.empty() && rest[0] != '#') {
        return at_line(line,
                       "invalid document separator: only a comment may follow '---' on its line, not '" +
                           rest.substr(0, 40) + "'");
      }
      for (std::size_t i = after; i < end; ++i) out[i] = ' ';
    } else if (text_of_line.starts_with(kDocumentEnd) && trim(text_of_line) == kDocumentEnd &&
               (end + 1 >= out.size() || out[end + 1] != '%')) {
      // Replaces "..." with "---", which libyaml requires before every document but the first. The "..."
      // stays if a directive follows.
      out.replace(begin, kSeparator.size(), kSeparator);
    }
    begin = end + 1;
  }
  return out;
}

// Where the JSON value that begins at `text` ends: after the bracket that closes it.
std::size_t end_of_json(std::string_view text) {
  std::size_t depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quoted) {
      if (c == '\\') ++i;
      quoted = c != '"';
    } else if (c == '"') {
      quoted = true;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if ((c == '}' || c == ']') && --depth == 0) {
      return i + 1;
    }
  }
  return text.size();
}

// False when the text is not a stream of JSON objects; it may be YAML then.
bool parse_json_stream(std::string_view text, const ParseOptions& options, std::vector<json::Value>& out) {
  json::ParseOptions json_options;
  json_options.max_depth = options.max_depth;
  json_options.max_values = options.max_values;
  json_options.duplicate_keys = options.duplicate_keys;
  for (text = trim(text); !text.empty(); text = trim(text)) {
    if (text[0] != '{') return false;
    const std::size_t end = end_of_json(text);
    auto value = json::parse(text.substr(0, end), json_options);
    if (!value.ok()) return false;
    out.push_back(*std::move(value));
    text.remove_prefix(end);
  }
  return !out.empty();
}

}  // namespace

Result<std::vector<json::Value>> parse_manifests(std::string_view text, const ParseOptions& options) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    return make_error(ErrorCode::kInvalidArgument, "yaml: the text is in UTF-16: save it in UTF-8");
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  std::vector<json::Value> objects;
  if (parse_json_stream(text, options, objects)) return objects;
  if (options.duplicate_keys != nullptr) options.duplicate_keys->clear();
  COX_ASSIGN_OR_RETURN(const std::string plain, with_bare_separators(text));
  return parse_all(plain, options);
}

}  // namespace coxswain::yaml
