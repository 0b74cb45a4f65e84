#include "cli/describe/page.h"

#include "cli/template/go_format.h"
#include "cli/terminal.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::describe {
namespace {

// A wider cell does not widen its column, so that one long value cannot pad thousands of lines.
constexpr std::size_t kWidestCell = 400;

// Removes the end of `text` from `separator` on, and returns what follows the separator.
std::string_view cut(std::string_view& text, char separator) {
  const std::size_t where = text.find(separator);
  if (where == std::string_view::npos) return {};
  return std::exchange(text, text.substr(0, where)).substr(where + 1);
}

}  // namespace

std::string text_at(const Value& value, std::string_view path) {
  const Value& field = at(value, path);
  return field.is_null() ? "" : printable_line(go_text(field));
}

const json::Array& items_at(const Value& value, std::string_view path) {
  static const json::Array kNone;
  const Value& field = at(value, path);
  return field.is_array() ? field.as_array() : kNone;
}

bool has(const Value& value, std::string_view path) {
  const Value& field = at(value, path);
  return field.is_array()    ? !field.as_array().empty()
         : field.is_string() ? !field.as_string().empty()
                             : !field.is_null();
}

json::Array sorted_by(json::Array items, std::string_view layout) {
  std::vector<std::pair<std::string, std::size_t>> keys;
  for (const Value& item : items) keys.emplace_back(filled(layout, item), keys.size());
  std::sort(keys.begin(), keys.end());
  json::Array sorted;
  for (const auto& key : keys) sorted.push_back(std::move(items[key.second]));
  return sorted;
}

std::string filled(std::string_view layout, const Value& value, std::int64_t now_unix_ms) {
  std::string out;
  std::size_t line_start = 0;
  bool omitted = false;
  for (std::size_t i = 0; i < layout.size(); ++i) {
    if (layout[i] == '{') {
      std::string_view path = layout.substr(i + 1, layout.find('}', i) - i - 1);
      i += path.size() + 1;
      const bool optional = path.ends_with('?');
      path.remove_suffix(optional);
      const std::string_view fallback = cut(path, '|');
      const std::string_view style = cut(path, ':');
      std::string text;
      if (has(value, path) || (!optional && fallback.empty()))
        text = style.empty() ? text_at(value, path) : styled(style, at(value, path), now_unix_ms);
      omitted |= optional && text.empty();
      out += text.empty() ? fallback : std::string_view(text);
    } else {
      out += layout[i];
    }
    if (layout[i] != '\n' && i + 1 < layout.size()) continue;
    if (std::exchange(omitted, false)) out.resize(line_start);
    line_start = out.size();
  }
  return out;
}

std::string aligned(std::string_view text) {
  const std::vector<std::string> lines = split(text, '\n');
  std::vector<std::vector<std::string>> rows;
  for (const std::string& line : lines) rows.push_back(split(line, '\t'));
  std::vector<std::size_t> widths;  // of the columns that continue from the previous line
  std::string out;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const std::size_t columns = rows[row].empty() ? 0 : rows[row].size() - 1;
    widths.resize(std::min(widths.size(), columns));
    for (std::size_t column = 0; column < columns; ++column) {
      if (column == widths.size()) {
        widths.push_back(0);
        for (std::size_t below = row; below < rows.size() && rows[below].size() > column + 1; ++below)
          if (const std::size_t width = display_width(rows[below][column]); width <= kWidestCell)
            widths.back() = std::max(widths.back(), width);
      }
      const std::string& cell = rows[row][column];
      out.append(cell).append(2 + widths[column] - std::min(widths[column], display_width(cell)), ' ');
    }
    if (!rows[row].empty()) out += rows[row].back();
    if (row + 1 < rows.size()) out += '\n';
  }
  return out;
}

void Page::list(std::string_view heading, const json::Array& items, std::string_view row,
                std::string_view if_empty) {
  text += items.empty() ? if_empty : heading;
  for (const Value& item : items) add(row, item);
}

void Page::column(std::string_view title, const std::vector<std::string>& values) {
  text += std::string(title) + ":\t" + (values.empty() ? "<none>" : join(values, "\n\t")) + "\n";
}

Result<json::Array> Page::read(Query query, const std::function<bool(const Value&)>& keep) const {
  if (query.ns.empty()) query.ns = object.get_string_path({"metadata", "namespace"});
  json::Array found;
  const auto done = cluster.read(query, [&](Value item) {
    if (!keep || keep(item)) found.push_back(std::move(item));
  });
  if (!done.ok()) return make_error(done.error().code, printable_line(done.error().message));
  return found;
}

}  // namespace coxswain::cli::describe
