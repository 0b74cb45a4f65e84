// What each key does. To add a key, add a row to kBindings.
#include <algorithm>

#include "cli/ui/state.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::ui {
namespace {

using KeyName = const std::string&;

// The object of the selected row, or the one that a text is about.
Subject chosen(const State& state) {
  const Page& page = state.page();
  const Row* row = page.row_at(page.cursor);
  return row != nullptr ? row->subject : page.source.is_table() ? Subject() : page.source.subject;
}

bool chose(const State& state, std::initializer_list<std::string_view> types) {
  return state.page().source.is_table() && std::ranges::contains(types, chosen(state).type);
}

bool anywhere(const State&) { return true; }
bool in_table(const State& s) { return s.page().source.is_table(); }
bool in_text(const State& s) { return !in_table(s); }
bool in_logs(const State& s) { return s.page().source.view == View::kLogs; }
bool in_logs_of_pod(const State& s) { return in_logs(s) && chosen(s).type == "pods"; }
bool in_yaml(const State& s) { return s.page().source.view == View::kYaml; }
bool in_search(const State& s) { return in_text(s) && !in_logs(s) && !s.page().window.words.empty(); }
bool on_row(const State& s) { return s.page().row_at(s.page().cursor) != nullptr; }
bool on_object(const State& s) { return on_row(s) && !chosen(s).type.empty() && chosen(s).container.empty(); }
bool on_pod(const State& s) { return chose(s, {"pods"}); }
bool on_secret(const State& s) { return chosen(s).type == "secrets" && (in_table(s) || in_yaml(s)); }
bool on_editable(const State& s) { return on_object(s) || in_yaml(s); }
bool on_scalable(const State& s) {
  return chose(s, {"deployments.apps", "statefulsets.apps", "replicasets.apps", "replicationcontrollers"});
}
bool on_restartable(const State& s) {
  return chose(s, {"deployments.apps", "statefulsets.apps", "daemonsets.apps"});
}
bool on_selector(const State& s) {
  return on_scalable(s) || chose(s, {"daemonsets.apps", "jobs.batch", "services"});
}
bool on_pods(const State& s) { return on_pod(s) || on_selector(s); }

void move_by(State& state, std::int64_t rows) {
  Page& page = state.page();
  std::size_t& place = in_table(state) ? page.cursor : page.top;
  place = static_cast<std::size_t>(std::max<std::int64_t>(static_cast<std::int64_t>(place) + rows, 0));
  page.follows = in_logs(state) && rows > 0 && page.top + state.body_height() >= page.text.rows.size();
}

void move_line(State& s, KeyName key) { move_by(s, key == "j" || key == "down" ? 1 : -1); }
void move_to_end(State& s, KeyName key) { move_by(s, key == "G" || key == "end" ? INT32_MAX : -INT32_MAX); }
void move_page(State& s, KeyName key) {
  move_by(s, static_cast<std::int64_t>(s.body_height()) * (key == "pgdn" || key == "ctrl-f" ? 1 : -1));
}

void move_sideways(State& state, KeyName key) {
  Page& page = state.page();
  const std::size_t most = page.table   ? std::max<std::size_t>(page.table->columns.size(), 2) - 2
                           : page.wraps ? 0
                                        : 2048;
  page.left = key == "left" ? page.left - (page.left > 0) : std::min(page.left + 1, most);
}

void go_to_previous(State& state, KeyName) {
  if (!state.previous) return;
  state.place.ns = state.previous->ns;
  open_first_page(state, *state.previous);
}

void go_back(State& state, KeyName key) {
  Page& page = state.page();
  if (!page.window.words.empty()) {
    set_filter(state, "");
  } else if (!page.source.labels.empty()) {
    page.source.labels.clear();
    forget_data(page);
  } else if (state.pages.size() > 1) {
    state.pages.pop_back();
    lay_out_text(state);
  } else if (!page.is_loaded) {
    go_to_previous(state, key);  // after a kind that does not exist
  } else if (key == "q") {
    state.notice = {"To quit, type :q or press Ctrl-C."};
  }
}

void drill_down(State& state, KeyName) {
  const Subject subject = chosen(state);
  const View view = state.page().source.view;
  if (view == View::kContexts) return state.effects.push_back({Effect::Type::kUseContext, subject});
  if (view == View::kContainers) return open_page(state, {.view = View::kLogs, .subject = subject});
  if (view == View::kFind)
    return open_page(state,
                     {.word = subject.type, .ns = subject.ns, .fields = "metadata.name=" + subject.name});
  if (on_pod(state)) return open_page(state, {.view = View::kContainers, .subject = subject});
  if (on_selector(state)) return open_page(state, {.word = "pods", .ns = subject.ns, .subject = subject});
  if (subject.type == "nodes")
    return open_page(state, {.word = "pods", .fields = "spec.nodeName=" + subject.name});
  if (subject.type == "customresourcedefinitions.apiextensions.k8s.io")
    return open_page(state, {.word = subject.name, .ns = state.place.ns});
  if (subject.type != "namespaces")
    return open_page(state, {.view = View::kReport, .word = "describe", .subject = subject});
  open_kind(state, "pods");
  use_namespace(state, subject.name);
}

void pick_namespace(State& state, KeyName key) {
  const auto number = static_cast<std::size_t>(key[0] - '0');
  if (number <= state.namespaces.size())
    use_namespace(state, number == 0 ? std::string() : state.namespaces[number - 1]);
}

void sort_table(State& state, KeyName key) {
  static constexpr std::pair<std::string_view, const char*> kOrders[] = {
      {"N", "Name"},  {"A", "Age"},      {"A", "Last Seen"}, {"S", "Status"},   {"S", "health"},
      {"R", "Ready"}, {"T", "Restarts"}, {"O", "Node"},      {"P", "namespace"}};
  Page& page = state.page();
  if (!page.table) return;
  for (const auto& [letter, name] : kOrders) {
    const bool is_column = name[0] < 'a';
    if (letter != key || (is_column && std::ranges::count(page.table->columns, name, &Column::name) == 0))
      continue;
    page.window.descending = page.window.sort == name && !page.window.descending;
    page.window.sort = name;
    page.cursor = 0;
    return;
  }
  state.notice = {"This table has no such column."};
}

void next_match(State& state, KeyName key) {
  Page& page = state.page();
  const std::size_t count = page.text.rows.size();
  // The last screen of a text cannot scroll, so its top row does not tell which match was the last one.
  const bool sees_match = page.cursor >= page.top && page.cursor < page.top + state.body_height();
  const std::size_t from = sees_match ? page.cursor : page.top;
  for (std::size_t step = 1; step <= count; ++step) {
    const std::size_t row = (from + (key == "n" ? step : count - step)) % count;
    if (!to_lower(page.text.row(row)).contains(to_lower(page.window.words))) continue;
    page.top = page.cursor = row;
    return;
  }
}

void open_prompt(State& state, KeyName key) {
  state.prompt = {key == ":" ? Prompt::Type::kCommand : Prompt::Type::kFilter};
  if (key == "/") set_filter(state, "");
  if (key == ":" && state.kinds.empty()) state.effects.push_back({Effect::Type::kListKinds});
}

void open_help(State& state, KeyName key) {
  if (state.page().source.view == View::kHelp) return go_back(state, key);
  open_page(state, {View::kHelp});
}

void open_report(State& state, KeyName key) {
  const char* command = key == "d" ? "describe" : key == "w" ? "why" : key == "t" ? "tree" : "history";
  open_page(state, {.view = View::kReport, .word = command, .subject = chosen(state)});
}

void open_yaml(State& state, KeyName key) {
  if (!in_yaml(state))
    return open_page(state, {.view = View::kYaml, .subject = chosen(state), .reveal = key == "x"});
  state.page().source.reveal ^= true;
  forget_data(state.page());
}

void open_logs(State& state, KeyName key) {
  open_page(state, {.view = View::kLogs, .subject = chosen(state), .previous = key == "p"});
}

void change_logs(State& state, KeyName key) {
  Page& page = state.page();
  (key == "p" ? page.source.previous : page.source.timestamps) ^= true;
  page.follows = true;
  forget_data(page);
}

void choose_container(State& state, KeyName) {
  Subject pod = chosen(state);
  pod.container.clear();
  state.pages.pop_back();
  if (state.pages.empty() || state.page().source.view != View::kContainers)
    open_page(state, {.view = View::kContainers, .subject = pod});
}

void toggle_wrap(State& state, KeyName) {
  state.page().wraps ^= true;
  state.page().left = 0;
  lay_out_text(state);
}

void toggle_unhealthy(State& state, KeyName) {
  state.page().window.only_unhealthy ^= true;
  state.page().cursor = 0;
}

Effect running(Effect::Type type, std::vector<std::string> words, const State& state) {
  return {type, chosen(state), command_for(std::move(words), chosen(state))};
}

void start_shell(State& state, KeyName) {
  Effect effect = running(Effect::Type::kRunOnTerminal, {"exec", "-it"}, state);
  effect.words.insert(effect.words.end(),
                      {"--", "sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"});
  propose(state, "Open a shell in " + chosen(state).label(), std::move(effect), false);
}

void start_editor(State& s, KeyName) {
  propose(s, "Edit " + chosen(s).label(), running(Effect::Type::kRunOnTerminal, {"edit"}, s), false);
}

void ask_for_replicas(State& s, KeyName) {
  s.prompt = {Prompt::Type::kReplicas, "Scale " + chosen(s).label() + " to how many replicas?", "",
              running(Effect::Type::kRun, {"scale"}, s)};
}

void ask_to_restart(State& s, KeyName) {
  propose(s, "Restart " + chosen(s).label(), running(Effect::Type::kRun, {"rollout", "restart"}, s), true);
}

void ask_to_delete(State& s, KeyName) {
  if (on_pod(s)) return propose(s, "Delete " + chosen(s).label(), {Effect::Type::kDelete, chosen(s)}, true);
  s.effects.push_back({Effect::Type::kPreviewDeletion, chosen(s)});
  s.prompt = {Prompt::Type::kWaiting, "Checking what would be lost. Press Esc to cancel.", "",
              s.effects.back()};
}

constexpr Binding kBindings[] = {
    {"?", "help", "Show this help.", anywhere, open_help},
    {":", "", "Type a kind, or one of the commands at the end.", anywhere, open_prompt},
    {"/", "", "Filter by words, or by labels: /-l app=web. In a text: search.", anywhere, open_prompt},
    {"enter", "", "Show the pods or containers, or use the namespace or context.", on_row, drill_down},
    {"esc q", "", "Clear the filter, or go back.", anywhere, go_back},
    {"-", "", "Return to the previous kind.", anywhere, go_to_previous},
    {"j k down up", "", "Move by one row.", anywhere, move_line},
    {"pgdn pgup", "", "Move by one page; also with ctrl-f and ctrl-b.", anywhere, move_page},
    {"ctrl-f ctrl-b", "", "", anywhere, move_page},
    {"g G home end", "", "Go to the start or the end.", anywhere, move_to_end},
    {"left right", "", "Scroll sideways.", anywhere, move_sideways},
    {"0", "", "Show all namespaces. 1 to 9 choose those at the top.", in_table, pick_namespace},
    {"1 2 3 4 5 6 7 8 9", "", "", in_table, pick_namespace},
    {"N A S", "", "Sort by name, age or status. A second press reverses the order.", in_table, sort_table},
    {"P R T O", "", "Sort by namespace, readiness, restarts or node.", in_table, sort_table},
    {"l", "logs", "Follow the logs of a pod, workload or Service.", on_pods, open_logs},
    {"p", "", "Show the log of the container's previous run.", on_pod, open_logs},
    {"s", "shell", "Open a shell in a pod.", on_pod, start_shell, true},
    {"s", "scale", "Scale a workload.", on_scalable, ask_for_replicas, true},
    {"r", "restart", "Restart a workload.", on_restartable, ask_to_restart, true},
    {"d", "describe", "Describe the object.", on_object, open_report},
    {"y", "yaml", "Show its YAML.", on_object, open_yaml},
    {"x", "values", "Show or hide the values of a Secret.", on_secret, open_yaml},
    {"w", "why", "Explain what is wrong with the object.", on_object, open_report},
    {"e", "edit", "Edit it.", on_editable, start_editor, true},
    {"ctrl-d", "delete", "Delete it, after a question.", on_object, ask_to_delete, true},
    {"t", "tree", "Show what it owns, selects and uses.", on_object, open_report},
    {"h", "history", "Show who has changed it.", on_object, open_report},
    {"ctrl-z", "unhealthy", "Show only what is failing or not ready.", in_table, toggle_unhealthy},
    {"w", "wrap", "In a text: wrap long lines.", in_text, toggle_wrap},
    {"n N", "next", "In a text: go to the next or the previous match.", in_search, next_match},
    {"s", "follow", "In a log: follow new lines, or pause.", in_logs,
     [](State& s, KeyName) { s.page().follows ^= true; }},
    {"p", "previous", "In a log: show the previous run.", in_logs_of_pod, change_logs},
    {"t", "times", "In a log: show the times.", in_logs, change_logs},
    {"c", "container", "In a log: choose the container.", in_logs_of_pod, choose_container},
    {"ctrl-r", "", "Load the page again.", anywhere, [](State& s, KeyName) { ++s.page().source.reloads; }},
    {"ctrl-c", "", "Quit.", anywhere, [](State& s, KeyName) { s.effects.push_back({Effect::Type::kQuit}); }},
};

}  // namespace

std::span<const Binding> bindings() { return kBindings; }

void run_binding(State& state, const std::string& key) {
  for (const Binding& binding : kBindings) {
    if (std::ranges::count(split(binding.keys, ' '), key) == 0 || !binding.applies(state)) continue;
    const bool uses_row = binding.applies != anywhere && binding.applies != in_table;
    if (binding.changes && state.place.protection == Protection::kReadOnly)
      state.notice = {"This view is read-only, so nothing was changed.", Colour::kRed};
    else if (uses_row && state.page().is_outdated())  // a fast typist means a row that is not here yet
      state.notice = {"The table is still loading. Press the key again.", Colour::kYellow};
    else
      binding.act(state, key);
    return;
  }
}

}  // namespace coxswain::cli::ui
