// Draws the state: the place, the keys, a title, the table or text, and a last line for prompts and notices.
#include <algorithm>

#include "cli/terminal.h"
#include "cli/ui/state.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::ui {
namespace {

constexpr std::size_t kGap = 2;  // between columns

// Adds all spans or none.
void add_if_room(Line& line, const Line& more, std::size_t width) {
  if (cells_of(line) + cells_of(more) <= width) line.insert(line.end(), more.begin(), more.end());
}

Line place_line(const State& state) {
  const Place& place = state.place;
  Line line = {{" "}};
  if (place.protection != Protection::kNone) {
    const bool is_protected = place.protection == Protection::kConfirm;
    line = {
        {is_protected ? " PROTECTED " : " READ-ONLY ", is_protected ? Colour::kRed : Colour::kYellow, true},
        {" "}};
  }
  line.push_back({place.context.empty() ? place.server : place.context, Colour::kBold});
  if (!place.user.empty()) add_if_room(line, {{" as " + place.user, Colour::kFaint}}, state.width / 2);
  line.push_back({" "});
  for (std::size_t i = 0; i <= state.namespaces.size(); ++i) {
    const std::string ns = i == 0 ? "" : state.namespaces[i - 1];
    add_if_room(line,
                {{"  " + std::to_string(i) + " ", Colour::kCyan},
                 {i == 0 ? "all" : ns, ns == place.ns ? Colour::kBold : Colour::kFaint}},
                state.width);
  }
  return line;
}

Line hint_line(const State& state) {
  Line line;
  for (const Binding& binding : bindings()) {
    if (binding.hint.empty() || !binding.applies(state)) continue;
    if (binding.changes && state.place.protection == Protection::kReadOnly) continue;
    add_if_room(line,
                {{(line.empty() ? " " : "  ") + std::string(binding.keys), Colour::kCyan},
                 {" " + std::string(binding.hint), Colour::kFaint}},
                state.width);
  }
  return line;
}

std::string name_of_page(const Page& page) {
  static constexpr const char* kNames[] = {"", "containers", "contexts", "find", "yaml", "", "logs", "help"};
  const std::string name = kNames[static_cast<int>(page.source.view)];
  if (!name.empty()) return name;
  return printable_line(page.table ? page.table->type.substr(0, page.table->type.find('.'))
                                   : page.source.word);
}

std::string scope_of_page(const Page& page) {
  const Source& source = page.source;
  if (!source.subject.name.empty()) return source.subject.label();
  if (source.view == View::kFind) return source.word;
  if (!source.fields.empty()) return printable_line(source.fields);
  if (!page.table || !page.table->namespaced) return "";
  return source.ns.empty() ? "all" : printable_line(source.ns);
}

Line title_line(const State& state) {
  const Page& page = state.page();
  const std::string scope = scope_of_page(page);
  Line line = {{"─ ", Colour::kFaint}, {name_of_page(page), Colour::kBold}};
  if (!scope.empty()) line.push_back({"(" + scope + ")", Colour::kCyan});
  if (page.table) line.push_back({"[" + std::to_string(page.table->matched) + "]"});
  const auto add = [&](bool applies, const std::string& text, Colour colour) {
    if (applies) line.push_back({"  " + text, colour});
  };
  add(!page.window.words.empty(), "/" + page.window.words, Colour::kGreen);
  add(!page.source.labels.empty(), "-l " + page.source.labels, Colour::kGreen);
  add(page.window.only_unhealthy, "only unhealthy", Colour::kGreen);
  add(page.window.sort == "health", page.window.descending ? "worst last" : "worst first", Colour::kGreen);
  if (page.table) {
    add(page.table->failing > 0, std::to_string(page.table->failing) + " failing", Colour::kRed);
    add(page.table->progressing > 0, std::to_string(page.table->progressing) + " not ready", Colour::kYellow);
    add(page.table->is_partial, "incomplete", Colour::kYellow);
  }
  add(page.source.previous, "previous run", Colour::kYellow);
  add(page.source.view == View::kLogs && !page.source.previous, page.follows ? "following" : "paused",
      page.follows ? Colour::kGreen : Colour::kYellow);
  add(page.text.dropped > 0, std::to_string(page.text.dropped) + " earlier lines dropped", Colour::kFaint);
  std::string rule = " ";
  for (std::size_t used = cells_of(line) + 1; used < state.width; ++used) rule += "─";
  line.push_back({rule, Colour::kFaint});
  return line;
}

struct ShownColumn {
  std::string title;
  std::size_t index;  // of the cell; npos for the namespace
  std::size_t width;
};

std::string cell_in(const Row& row, std::size_t index) {
  if (index == std::string::npos) return printable_line(row.subject.ns);
  return index < row.cells.size() ? row.cells[index] : "";
}

ShownColumn measured(const Page& page, const std::string& name, std::size_t index) {
  ShownColumn column{name, index};
  for (char& c : column.title) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  const Window& order = page.table->window;
  if (order.sort == name) column.title += order.descending ? "↓" : "↑";
  column.width = cells_of(column.title);
  for (const Row& row : page.table->rows)
    column.width = std::max(column.width, cells_of(cell_in(row, index)));
  return column;
}

// The columns of -o wide appear if there is room. If there is too little, the widest columns shrink.
std::vector<ShownColumn> choose_columns(const Page& page, std::size_t width) {
  const Table& table = *page.table;
  std::vector<ShownColumn> columns;
  std::size_t used = 1;
  if (table.namespaced && page.source.ns.empty())
    used += columns.emplace_back(measured(page, "namespace", std::string::npos)).width + kGap;
  for (std::size_t i = 0; i < table.columns.size(); i += i == 0 ? page.left + 1 : 1) {
    const ShownColumn column = measured(page, table.columns[i].name, i);
    const auto is_empty = [i](const Row& row) { return cell_in(row, i) == "<none>"; };
    const bool is_optional = table.columns[i].is_extra && table.window.sort != table.columns[i].name &&
                             (page.left == 0 || i != page.left + 1);
    if (is_optional && (used + column.width > width || std::ranges::all_of(table.rows, is_empty))) continue;
    used += columns.emplace_back(column).width + kGap;
  }
  for (; used > width + kGap && !columns.empty(); --used) {
    ShownColumn& widest = *std::ranges::max_element(columns, {}, &ShownColumn::width);
    if (widest.width <= 16) break;
    --widest.width;
  }
  return columns;
}

Colour colour_of_row(const Row& row) {
  if (row.health == Health::kFailing) return Colour::kRed;
  if (row.health == Health::kProgressing) return Colour::kYellow;
  return std::ranges::count(row.cells, "Completed") > 0 ? Colour::kFaint : Colour::kNone;
}

void add_table(const State& state, std::vector<Line>& lines) {
  const Page& page = state.page();
  const std::vector<ShownColumn> columns = choose_columns(page, state.width);
  Line& header = lines.emplace_back(Line{{" "}});
  for (const ShownColumn& column : columns)
    header.push_back({fitted(column.title, column.width) + std::string(kGap, ' '), Colour::kBold});
  for (std::size_t i = page.top; i < page.table->matched && i < page.top + state.body_height(); ++i) {
    const Row* row = page.row_at(i);
    const bool is_selected = i == page.cursor;
    const Colour colour = row == nullptr || !page.problem.empty() ? Colour::kFaint : colour_of_row(*row);
    Line& line = lines.emplace_back(Line{{row == nullptr ? " …" : " ", colour, is_selected}});
    for (std::size_t k = 0; row != nullptr && k < columns.size(); ++k) {
      const std::string cell = cell_in(*row, columns[k].index);
      const bool is_green =
          colour == Colour::kNone && !is_selected && colour_of_status(cell) == Colour::kGreen;
      line.push_back({fitted(cell, columns[k].width) + std::string(kGap, ' '),
                      is_green ? Colour::kGreen : colour, is_selected});
    }
    if (is_selected) line.push_back({std::string(state.width, ' '), colour, true});
  }
  if (page.table->matched > 0) return;
  const bool is_filtered = !page.window.words.empty() || !page.source.labels.empty();
  lines.push_back({{is_filtered                  ? " Nothing matches. Esc clears the filter."
                    : page.window.only_unhealthy ? " Nothing is unhealthy. Ctrl-Z shows all rows."
                    : page.table->namespaced && !page.source.ns.empty() && page.source.subject.name.empty()
                        ? " There is nothing in this namespace. 0 shows all namespaces."
                        : " There is nothing to show.",
                    Colour::kFaint}});
}

// The length of "  - name:" at the start of a line of YAML or of a description; 0 if there is no such key.
std::size_t end_of_key(std::string_view text) {
  const std::size_t colon =
      text.ends_with(':') ? std::min(text.find(": "), text.size() - 1) : text.find(": ");
  if (colon == text.npos) return 0;
  const std::string_view key = trim(text.substr(0, colon));
  return key.size() > 64 || std::ranges::count(key, ' ') > 2 ? 0 : colon + 1;
}

Line text_line(const Page& page, std::size_t index) {
  std::string_view text = page.text.row(index);
  text.remove_prefix(start_of(text, page.left * 8).size());
  Line line = {{" "}};
  const std::string word = to_lower(page.window.words), lower = word.empty() ? "" : to_lower(text);
  std::size_t done = 0;
  for (std::size_t at; !word.empty() && line.size() < 200 && (at = lower.find(word, done)) != lower.npos;) {
    line.push_back({std::string(text.substr(done, at - done))});
    line.push_back({std::string(text.substr(at, word.size())), Colour::kYellow, true});
    done = at + word.size();
  }
  const View view = page.source.view;
  if (done == 0 && page.text.rows[index].begin == 0 && page.left == 0) {
    if (view == View::kYaml || view == View::kReport) done = end_of_key(text);
    if (view == View::kHelp) done = std::min<std::size_t>(text.size(), 20);
    if (view == View::kLogs && text.starts_with("[pod/")) done = text.find(']') + 1;
    line.push_back({std::string(text.substr(0, done)), Colour::kCyan});
  }
  line.push_back({std::string(text.substr(done))});
  return line;
}

Line last_line(const State& state) {
  const Page& page = state.page();
  if (state.prompt) {
    const Prompt::Type type = state.prompt->type;
    const std::string rest = completion_of(state);
    return {{type == Prompt::Type::kCommand  ? " :"
             : type == Prompt::Type::kFilter ? " /"
                                             : " > ",
             Colour::kCyan},
            {state.prompt->text},
            {rest.empty() ? " " : rest.substr(0, 1), Colour::kNone, true},
            {rest.empty() ? "" : rest.substr(1), Colour::kFaint}};
  }
  Line line;
  for (const Page& each : state.pages) {
    line.push_back({" "});
    line.push_back({" " + name_of_page(each) + " ", &each == &page ? Colour::kCyan : Colour::kFaint, true});
  }
  const std::size_t count = page.table ? page.table->matched : page.text.rows.size();
  const std::size_t at = page.table ? page.cursor + 1 : std::min(count, page.top + state.body_height());
  const std::string position = count == 0 ? "" : std::to_string(at) + "/" + std::to_string(count) + " ";
  if (const std::size_t used = cells_of(line) + position.size(); used < state.width)
    line.push_back({std::string(state.width - used, ' ') + position, Colour::kFaint});
  return line;
}

// A question, a notice or a problem covers the last rows of the page.
void add_message(const State& state, std::vector<Line>& lines) {
  const Span message = state.prompt && !state.prompt->question.empty()
                           ? Span{state.prompt->question, Colour::kYellow}
                       : !state.notice.text.empty() ? state.notice
                                                    : Span{state.page().problem, Colour::kRed};
  if (message.text.empty()) return;
  const std::string text = printable_line(message.text);
  std::vector<std::string_view> parts = wrapped(text, state.width - 2);
  parts.resize(std::min({parts.size(), lines.size(), std::size_t{6}}));
  for (std::size_t i = 0; i < parts.size(); ++i)
    lines[lines.size() - parts.size() + i] = {
        {" " + fitted(parts[i], state.width - 1), message.colour, state.notice.text.empty()}};
}

}  // namespace

std::vector<Line> render(const State& state) {
  const Page& page = state.page();
  std::vector<Line> lines = {place_line(state), hint_line(state), title_line(state)};
  if (page.table) add_table(state, lines);
  for (std::size_t i = page.top; i < page.text.rows.size() && i < page.top + state.body_height(); ++i)
    lines.push_back(text_line(page, i));
  if (!page.table && page.text.rows.empty() && page.problem.empty()) {
    const bool is_log = page.source.view == View::kLogs;
    lines.push_back({{!page.text.lines.empty() ? " No line matches. Esc clears the filter."
                      : is_log                 ? " No lines yet."
                      : page.is_loaded         ? " There is nothing to show."
                                               : " Loading…",
                      Colour::kFaint}});
  }
  lines.resize(state.height - 1);
  add_message(state, lines);
  lines.push_back(last_line(state));
  return lines;
}

}  // namespace coxswain::cli::ui
