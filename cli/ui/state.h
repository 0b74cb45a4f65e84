// The core of `coxctl ui` (decision 0099). Keys and data change the state, and the state is all that the
// screen shows. The top page says what it needs (Source and Window), and the edge keeps that loaded. Pure.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/connection/protection.h"
#include "cli/ui/keys.h"
#include "cli/ui/tables.h"
#include "cli/ui/text.h"

namespace coxswain::cli::ui {

// The first four are tables, and the others are texts.
enum class View : std::uint8_t { kObjects, kContainers, kContexts, kFind, kYaml, kReport, kLogs, kHelp };

struct Source {
  View view = View::kObjects;
  std::string word;  // the kind, the word to find, or the command that writes the report
  std::string ns;    // "": all namespaces
  std::string labels, fields;
  Subject subject;  // for a table of pods: the object that selects them, if any
  bool reveal = false, previous = false, timestamps = false;
  int reloads = 0;  // a new number makes the edge load the page again

  bool is_table() const { return view <= View::kFind; }
  bool operator==(const Source&) const = default;
};

// What the edge has loaded for the top page.
struct Data {
  std::optional<Table> table;
  std::vector<std::string> lines;  // from clean_line()
  bool replaces_lines = false;
  std::string problem;  // it is shown until data without a problem arrives
};

// The latest lines of a text, and the rows of the screen that they fill.
struct Text {
  static constexpr std::size_t kMostLines = 20'000, kMostBytes = 8 << 20;
  struct Part {
    std::size_t line, begin, size;  // `line` counts the dropped lines, too
  };
  std::deque<std::string> lines;
  std::deque<Part> rows;
  std::size_t dropped = 0, bytes = 0;

  std::string_view row(std::size_t index) const;
};

struct Page {
  Source source;
  Window window;  // `words` is also the filter of a log, and the search in another text
  std::optional<Table> table;
  Text text;
  bool is_loaded = false, wraps = false, follows = false;
  std::string problem;
  std::size_t cursor = 0, top = 0;  // rows of the whole table or text; in a text, the cursor is the match
  std::size_t left = 0;             // the steps that the page is scrolled to the right

  const Row* row_at(std::size_t index) const;  // null if it is not loaded
  bool is_outdated() const;                    // the table still has an earlier filter or order
};

// Something that the edge does once.
struct Effect {
  enum class Type : std::uint8_t {
    kQuit,
    kListKinds,
    kUseContext,
    kPreviewDeletion,
    kDelete,
    kRun,
    kRunOnTerminal
  };
  Type type = Type::kQuit;
  Subject subject;
  std::vector<std::string> words;  // a command of coxctl
  bool is_confirmed = false;       // the user has typed the name of the context
};

struct Prompt {
  enum class Type : std::uint8_t { kCommand, kFilter, kReplicas, kWaiting, kYesOrNo, kContextName };
  Type type = Type::kCommand;
  std::string question, text;
  Effect effect;  // what the question is about
};

struct Place {
  std::string context, user, server;
  std::string ns;  // "": all namespaces
  Protection protection = Protection::kNone;
  bool is_confirmed = false;  // by --confirm-context
};

struct State {
  Place place;
  std::size_t width = 80, height = 24;
  std::vector<Page> pages;  // never empty; Esc removes the last one
  std::optional<Source> previous;
  std::vector<std::string> namespaces;  // for the keys 1 to 9
  std::vector<std::string> kinds;       // for completion
  std::optional<Prompt> prompt;
  Span notice;  // stays until the next key
  std::vector<Effect> effects;

  Page& page() { return pages.back(); }
  const Page& page() const { return pages.back(); }
  std::size_t body_height() const;  // the number of rows of a table or text on the screen
};

// Begins again in this place, with a table of `kind`.
void enter(State& state, Place place, const std::string& kind);
// Returns what the edge has to do.
std::vector<Effect> press(State& state, const Key& key);
void receive(State& state, Data data);
// Answers kPreviewDeletion: asks the question, unless the user has cancelled meanwhile.
void receive_warning(State& state, const Subject& subject, const std::string& warning);
void resize(State& state, std::size_t width, std::size_t height);
// Returns `height` lines.
std::vector<Line> render(const State& state);

// The command of coxctl that prints a report or a log.
std::vector<std::string> command_of(const Source& source);
// The rest of the first kind or command that begins with the text of the prompt.
std::string completion_of(const State& state);

// One table (bindings.cc) defines what the keys do, the hints on the screen, and the help.
struct Binding {
  std::string_view keys;  // separated by spaces
  std::string_view hint;  // if it is empty, only the help lists the key
  std::string_view help;
  bool (*applies)(const State&);
  void (*act)(State&, const std::string& key);
  bool changes = false;  // a read-only context refuses it
};
std::span<const Binding> bindings();
void run_binding(State& state, const std::string& key);

// The steps that the keys share (state.cc).
void open_page(State& state, Source source);
void open_first_page(State& state, Source source);
void open_kind(State& state, const std::string& kind);
void use_namespace(State& state, const std::string& ns);
void set_filter(State& state, const std::string& words);
void forget_data(Page& page);
void lay_out_text(State& state);
// Adds the effect, after the questions that it and the context require.
void propose(State& state, const std::string& action, Effect effect, bool always_asks);
// The words of a command, followed by TYPE/NAME, the namespace and the container.
std::vector<std::string> command_for(std::vector<std::string> words, const Subject& subject);

}  // namespace coxswain::cli::ui
