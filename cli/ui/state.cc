#include "cli/ui/state.h"

#include <algorithm>

#include "libs/common/base/strings.h"

namespace coxswain::cli::ui {
namespace {

constexpr std::size_t kMostPages = 16, kMostPromptBytes = 250;

void add_rows(Page& page, std::size_t index, std::size_t width) {
  const std::string& line = page.text.lines[index];
  if (page.source.view == View::kLogs && !page.window.words.empty() &&
      !to_lower(line).contains(to_lower(page.window.words)))
    return;
  for (const std::string_view part :
       page.wraps ? wrapped(line, width - 1) : std::vector<std::string_view>{line})
    page.text.rows.push_back(
        {page.text.dropped + index, static_cast<std::size_t>(part.data() - line.data()), part.size()});
}

void add_line(Page& page, std::string line, std::size_t width) {
  Text& text = page.text;
  text.bytes += text.lines.emplace_back(std::move(line)).size();
  add_rows(page, text.lines.size() - 1, width);
  while (text.lines.size() > Text::kMostLines || text.bytes > Text::kMostBytes) {
    for (; !text.rows.empty() && text.rows.front().line == text.dropped; text.rows.pop_front())
      page.top -= page.top > 0;
    text.bytes -= text.lines.front().size();
    text.lines.pop_front();
    ++text.dropped;
  }
}

// Keeps the cursor on the screen, and the window around the screen.
void settle(State& state) {
  Page& page = state.page();
  const std::size_t height = state.body_height();
  const std::size_t count = page.table ? page.table->matched : page.text.rows.size();
  const std::size_t last_top = count - std::min(count, height);
  page.top = page.follows ? last_top : std::min(page.top, last_top);
  if (!page.source.is_table()) return;
  page.cursor = std::min(page.cursor, count - (count > 0));
  page.top = std::clamp(page.top, page.cursor - std::min(page.cursor, height - 1), page.cursor);
  // The window has spare rows on both sides, so scrolling seldom waits for the server.
  constexpr std::size_t kStep = 50;
  page.window.offset = (std::max(page.top / kStep, std::size_t{1}) - 1) * kStep;
  page.window.limit = std::min<std::size_t>(height + 3 * kStep, 1000);
}

Window order_of(Window window) {
  window.offset = window.limit = 0;
  return window;
}

// The cursor stays on its object when other rows come and go.
void take_table(Page& page, Table table) {
  const Row* selected = page.row_at(page.cursor);
  if (selected != nullptr && order_of(page.table->window) == order_of(table.window)) {
    const auto found = std::ranges::find(table.rows, selected->subject, &Row::subject);
    if (found != table.rows.end())
      page.cursor = table.window.offset + static_cast<std::size_t>(found - table.rows.begin());
  }
  page.table = std::move(table);
}

void run_typed_command(State& state, const std::string& text) {
  std::vector<std::string> words = split(text, ' ');
  std::erase(words, "");
  if (words.empty()) return;
  const std::string argument = join({words.begin() + 1, words.end()}, " ");
  const auto is = [&](std::initializer_list<std::string_view> names) {
    return std::ranges::contains(names, words[0]);
  };
  if (is({"q", "q!", "quit"})) return state.effects.push_back({Effect::Type::kQuit});
  if (is({"help"})) return open_page(state, {View::kHelp});
  if (is({"ctx", "context", "contexts"}) && argument.empty()) return open_page(state, {View::kContexts});
  if (is({"ctx", "context", "contexts"}))
    return state.effects.push_back({Effect::Type::kUseContext, {.name = argument}});
  if (is({"find"}) && !argument.empty()) return open_page(state, {View::kFind, argument});
  if (is({"find"}) || words.size() > 2) {
    state.notice = {"Type :KIND, :KIND NAMESPACE or :find WORD.", Colour::kRed};
    return;
  }
  if (!is({"ns", "namespace", "namespaces"}) || argument.empty())
    open_kind(state, is({"dp"}) ? "deployments" : is({"sec"}) ? "secrets" : words[0]);  // the names of k9s
  if (!argument.empty()) use_namespace(state, argument == "all" ? "" : argument);
}

void submit(State& state, Prompt prompt) {
  Page& page = state.page();
  const std::string text(trim(prompt.text));
  if (prompt.type == Prompt::Type::kCommand) {
    run_typed_command(state, text);
  } else if (prompt.type == Prompt::Type::kFilter && page.source.view == View::kObjects &&
             text.starts_with("-l")) {
    page.source.labels = trim(text.substr(2));
    forget_data(page);
  } else if (prompt.type == Prompt::Type::kReplicas && parse_uint64(text)) {
    prompt.effect.words.push_back("--replicas=" + text);
    propose(state, "Scale " + prompt.effect.subject.label() + " to " + text, prompt.effect, false);
  } else if (prompt.type == Prompt::Type::kReplicas) {
    state.notice = {"Nothing was changed: the number of replicas must be 0 or more.", Colour::kRed};
  } else if (prompt.type == Prompt::Type::kContextName && text == state.place.context) {
    prompt.effect.is_confirmed = true;
    state.effects.push_back(prompt.effect);
  } else if (prompt.type == Prompt::Type::kContextName) {
    state.notice = {"Nothing was changed: that is not the name of the context.", Colour::kRed};
  }
}

void type_into_prompt(State& state, const Key& key) {
  Prompt& prompt = *state.prompt;
  const bool is_filter = prompt.type == Prompt::Type::kFilter;
  // The user cannot confirm what the screen has not shown yet, and an early answer must not act as commands.
  if (prompt.type == Prompt::Type::kWaiting && key.name != "esc" && key.name != "ctrl-c") return;
  if (prompt.type == Prompt::Type::kYesOrNo) {
    if (key.is_pasted) return;
    if (key.name == "y")
      state.effects.push_back(prompt.effect);
    else
      state.notice = {"Nothing was changed."};
    return state.prompt.reset();
  }
  if (key.name == "enter") return submit(state, *std::exchange(state.prompt, std::nullopt));
  if (key.name == "esc" || key.name == "ctrl-c") {
    if (is_filter) set_filter(state, "");
    return state.prompt.reset();
  }
  std::string& text = prompt.text;
  if (key.name == "tab" || key.name == "right") text += completion_of(state);
  if (key.name == "ctrl-u") text.clear();
  if (key.name == "backspace" && !text.empty()) {
    while (text.size() > 1 && (text.back() & 0xc0) == 0x80) text.pop_back();
    text.pop_back();
  }
  if (key.is_character() && text.size() < kMostPromptBytes) text += key.name;
  // A label selector waits for Enter, because most of its beginnings are invalid.
  const bool is_selector = state.page().source.view == View::kObjects && text.starts_with("-l");
  if (is_filter) set_filter(state, is_selector ? "" : text);
}

std::vector<std::string> help_lines() {
  std::vector<std::string> lines;
  for (const Binding& binding : bindings()) {
    if (!binding.help.empty()) lines.push_back(fitted(binding.keys, 20) + std::string(binding.help));
  }
  for (const char* line : {"", ":pods [NAMESPACE]   Show a kind. Short names work, and Tab completes.",
                           ":ns [NAME]          List the namespaces, or use one.",
                           ":ctx [NAME]         List the contexts, or use one in this view.",
                           ":find WORD          Search all objects.", ":q                  Quit."})
    lines.emplace_back(line);
  return lines;
}

}  // namespace

std::string_view Text::row(std::size_t index) const {
  return std::string_view(lines[rows[index].line - dropped]).substr(rows[index].begin, rows[index].size);
}

const Row* Page::row_at(std::size_t index) const {
  if (!table || index >= table->matched || index < table->window.offset) return nullptr;
  index -= table->window.offset;
  return index < table->rows.size() ? &table->rows[index] : nullptr;
}

bool Page::is_outdated() const { return table && order_of(table->window) != order_of(window); }

std::size_t State::body_height() const {
  const std::size_t frame = page().source.is_table() ? 5 : 4;
  return std::max(height, frame + 1) - frame;
}

void open_page(State& state, Source source) {
  // The new page needs its data even if it equals the page below it.
  if (!state.pages.empty()) source.reloads = state.page().source.reloads + 1;
  if (state.pages.size() == kMostPages) state.pages.erase(state.pages.begin());
  const View view = source.view;
  const bool is_prose = view == View::kHelp || (view == View::kReport && source.word == "why");
  state.pages.push_back({.source = std::move(source), .wraps = is_prose, .follows = view == View::kLogs});
  if (view == View::kHelp) receive(state, {.lines = help_lines()});
}

void open_first_page(State& state, Source source) {
  if (state.pages.front().is_loaded) state.previous = state.pages.front().source;
  open_page(state, std::move(source));
  state.pages.erase(state.pages.begin(), state.pages.end() - 1);
}

void open_kind(State& state, const std::string& kind) {
  open_first_page(state, {.word = kind, .ns = state.place.ns});
}

void forget_data(Page& page) {
  page.table.reset();
  page.text = {};
  page.problem.clear();
  page.is_loaded = false;
  page.cursor = page.top = 0;
  ++page.source.reloads;
}

void use_namespace(State& state, const std::string& ns) {
  state.place.ns = ns;
  if (!ns.empty() && std::ranges::count(state.namespaces, ns) == 0) {
    if (state.namespaces.size() == 9) state.namespaces.pop_back();
    state.namespaces.push_back(ns);
  }
  while (state.pages.size() > 1) state.pages.pop_back();
  if (state.page().source.view != View::kObjects) return open_kind(state, "pods");
  if (std::exchange(state.page().source.ns, ns) != ns) forget_data(state.page());
}

void lay_out_text(State& state) {
  Page& page = state.page();
  const std::size_t first = page.top < page.text.rows.size() ? page.text.rows[page.top].line : 0;
  page.text.rows.clear();
  for (std::size_t i = 0; i < page.text.lines.size(); ++i) {
    if (page.text.dropped + i == first) page.top = page.text.rows.size();
    add_rows(page, i, state.width);
  }
}

void set_filter(State& state, const std::string& words) {
  Page& page = state.page();
  if (std::exchange(page.window.words, words) == words) return;
  if (page.source.is_table()) page.cursor = 0;
  if (page.source.view == View::kLogs) lay_out_text(state);
  if (page.source.is_table() || page.source.view == View::kLogs || words.empty()) return;
  for (std::size_t i = 0; i < page.text.rows.size(); ++i) {
    if (!to_lower(page.text.row(i)).contains(to_lower(words))) continue;
    page.top = page.cursor = i;
    return;
  }
}

void propose(State& state, const std::string& action, Effect effect, bool always_asks) {
  effect.is_confirmed = state.place.is_confirmed;
  if (state.place.protection == Protection::kConfirm && !effect.is_confirmed)
    state.prompt = {Prompt::Type::kContextName,
                    action + "? The context is protected. Type " + state.place.context + " to continue.", "",
                    std::move(effect)};
  else if (always_asks)
    state.prompt = {Prompt::Type::kYesOrNo, action + "? Press y to confirm, or another key to cancel.", "",
                    std::move(effect)};
  else
    state.effects.push_back(std::move(effect));
}

std::vector<std::string> command_for(std::vector<std::string> words, const Subject& subject) {
  // A server must not be able to add a flag through the name of a kind.
  words.push_back((subject.type.starts_with('-') ? "_" : "") + subject.type + "/" + subject.name);
  if (!subject.ns.empty()) words.push_back("--namespace=" + subject.ns);
  if (!subject.container.empty()) words.push_back("--container=" + subject.container);
  return words;
}

std::vector<std::string> command_of(const Source& source) {
  if (source.view != View::kLogs) return command_for({source.word}, source.subject);
  std::vector<std::string> words = command_for({"logs"}, source.subject);
  const bool is_pod = source.subject.type == "pods";
  words.emplace_back(is_pod ? "--tail=1000" : "--tail=100");
  words.emplace_back(is_pod ? "--prefix=false" : "--prefix=true");
  if (source.timestamps) words.emplace_back("--timestamps");
  if (source.previous)
    words.emplace_back("--previous");
  else
    words.insert(words.end(), {"--follow", "--follow-pods"});
  return words;
}

std::string completion_of(const State& state) {
  const std::string& text = state.prompt->text;
  if (state.prompt->type != Prompt::Type::kCommand || text.empty()) return "";
  std::string best;
  std::vector<std::string> names = {"contexts", "find", "help", "quit"};
  names.insert(names.end(), state.kinds.begin(), state.kinds.end());
  for (const std::string& name : names) {
    if (name.starts_with(text) && (best.empty() || name.size() < best.size())) best = name;
  }
  return best.empty() ? "" : best.substr(text.size());
}

void enter(State& state, Place place, const std::string& kind) {
  state = {.place = std::move(place), .width = state.width, .height = state.height};
  if (!state.place.ns.empty()) state.namespaces.push_back(state.place.ns);
  open_page(state, {.word = kind, .ns = state.place.ns});
  settle(state);
}

std::vector<Effect> press(State& state, const Key& key) {
  state.notice = {};
  if (state.prompt)
    type_into_prompt(state, key);
  else if (!key.is_pasted)
    run_binding(state, key.name);
  settle(state);
  return std::exchange(state.effects, {});
}

void receive(State& state, Data data) {
  Page& page = state.page();
  page.problem = std::move(data.problem);
  page.is_loaded |= page.problem.empty();
  if (data.table) take_table(page, *std::move(data.table));
  if (data.replaces_lines) page.text = {};
  for (std::string& line : data.lines) add_line(page, std::move(line), state.width);
  settle(state);
}

void receive_warning(State& state, const Subject& subject, const std::string& warning) {
  if (!state.prompt || state.prompt->type != Prompt::Type::kWaiting ||
      state.prompt->effect.subject != subject)
    return;
  propose(state, (warning.empty() ? "" : warning + " ") + "Delete " + subject.label(),
          {Effect::Type::kDelete, subject}, true);
}

void resize(State& state, std::size_t width, std::size_t height) {
  state.width = std::clamp<std::size_t>(width, 2, 1000);
  state.height = std::clamp<std::size_t>(height, 1, 500);
  lay_out_text(state);
  settle(state);
}

}  // namespace coxswain::cli::ui
