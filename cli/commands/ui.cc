// The terminal side of `coxctl ui`: it passes keys and data to the core (ui/state.h), draws the state, and
// carries out the effects.
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>

#include "cli/connection/access.h"
#include "cli/connection/config_disk.h"
#include "cli/streams/failure.h"
#include "cli/streams/raw_terminal.h"
#include "cli/streams/sockets.h"
#include "cli/ui/child.h"
#include "cli/ui/feed.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace ui {
namespace {

constexpr int kEscapeMs = 50;  // the rest of a key's sequence arrives within this time
constexpr int kFrameMs = 30;   // a flood of data is drawn at this rate; a key is drawn at once

struct UiOptions {
  std::string kind = "pods";
  bool read_only = false;
};

// Owns the terminal. Warnings and the messages of credential plugins would scramble the screen, so stderr
// goes to `messages` meanwhile, unless the user has redirected it.
class FullScreen {
 public:
  explicit FullScreen(int messages) {
    allow_interactive_login(false);
    if (!stderr_is_terminal()) return;
    stderr_ = Descriptor(::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 3));
    ::dup2(messages, STDERR_FILENO);
  }
  ~FullScreen() {
    if (stderr_) ::dup2(stderr_.get(), STDERR_FILENO);
    allow_interactive_login(true);
  }

  // The modes: the alternate screen, no cursor, no wrapping of lines, and marks around pasted text.
  // Before them, the reports of the mouse are turned off, because a pod's shell may have left them on.
  streams::RawTerminal terminal{
      "\x1b[?9l\x1b[?1000l\x1b[?1002l\x1b[?1003l"
      "\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h",
      "\x1b[0m\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l"};

 private:
  Descriptor stderr_;
};

class UiLoop {
 public:
  UiLoop(const GlobalOptions& given, const UiOptions& options) : given_(given), options_(options) {}

  Result<void> run() {
    COX_RETURN_IF_ERROR(use(given_, options_.kind));
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) return streams::system_error("create a pipe");
    messages_ = Descriptor(ends[0]);
    new_messages_ = Descriptor(ends[1]);
    while (!has_quit_) {
      if (!screen_) {
        screen_.emplace(new_messages_.get());
        take_size();
      }
      follow_page();
      // The view must not invite keys while they are dropped.
      if (!keys_.is_discarding())
        COX_RETURN_IF_ERROR(streams::write_all(STDOUT_FILENO, painter_.paint(render(state_), state_.width)));
      wait_for_event();
    }
    return {};
  }

  // Gives the terminal back. A change that the user has confirmed is completed first, and its result printed.
  void finish() {
    leave_screen();
    if (!changes_.are_busy()) return;
    complain("Waiting for the server to answer the last change. Ctrl-C stops waiting.\n");
    for (bool is_busy = true; is_busy;) {
      is_busy = changes_.are_busy();
      pollfd letters{mailbox_->fd(), POLLIN, 0};
      ::poll(&letters, 1, kFrameMs);
      mailbox_->deliver(state_);
      if (!state_.notice.text.empty()) complain(std::exchange(state_.notice, {}).text + "\n");
    }
  }

 private:
  Result<void> use(GlobalOptions global, const std::string& kind) {
    COX_ASSIGN_OR_RETURN(const Session session, connect(global));
    session.config.access->send_no_command_id();
    const Endpoint& endpoint = session.config.access->endpoint();
    if (endpoint.plugin) {  // a login may need the terminal
      leave_screen();
      http::ClientRequest request{.target = "/version"};
      COX_RETURN_IF_ERROR(session.prepare(request));
    }
    // The commands must stay in this context if another terminal changes the current one.
    COX_ASSIGN_OR_RETURN(const ConfigFiles config, read_config_files(global.kubeconfig));
    if (config.find(kContextSection, endpoint.context) != nullptr) global.context = endpoint.context;
    feed_.reset();
    enter(state_,
          {endpoint.context, global.as.empty() ? endpoint.user : global.as, endpoint.server,
           global.all_namespaces ? "" : session.ns,
           options_.read_only ? Protection::kReadOnly : endpoint.protection, !global.confirm_context.empty()},
          kind);
    if (global.all_namespaces) state_.namespaces.push_back(session.ns);
    link_ = {global, session, mailbox_};
    return {};
  }

  Result<void> switch_context(const std::string& name) {
    GlobalOptions plain{.kubeconfig = given_.kubeconfig,
                        .context = given_.context,
                        .ns = given_.ns,
                        .all_namespaces = given_.all_namespaces,
                        .confirm_context = given_.confirm_context,
                        .request_timeout = given_.request_timeout,
                        .cache_dir = given_.cache_dir,
                        .verbosity = given_.verbosity,
                        .warnings_as_errors = given_.warnings_as_errors,
                        .match_server_version = given_.match_server_version,
                        .disable_compression = given_.disable_compression};
    if (plain != given_)  // a token must not go to another cluster, and --as must not get lost
      return streams::refusal(
          "Flags such as --server, --token and --as hold for one context. Start again without them.");
    plain.context = name;
    plain.ns.clear();
    if (plain.confirm_context != name) plain.confirm_context.clear();
    return use(plain, "pods");
  }

  void leave_screen() {
    feed_.reset();
    screen_.reset();
  }

  void take_size() {
    const streams::TerminalSize size = screen_->terminal.take_size();
    resize(state_, size.width > 0 ? static_cast<std::size_t>(size.width) : 80,
           size.height > 0 ? static_cast<std::size_t>(size.height) : 24);
    painter_.forget();
  }

  void follow_page() {
    const Page& page = state_.page();
    if (!feed_ || feed_->source() != page.source) feed_.emplace(readers_, link_, page.source, page.window);
    feed_->show(page.window);
  }

  void wait_for_event() {
    pollfd events[] = {{STDIN_FILENO, POLLIN, 0},
                       {screen_->terminal.resized_fd(), POLLIN, 0},
                       {messages_.get(), POLLIN, 0},
                       {mailbox_->fd(), POLLIN, 0}};
    const bool awaits_sequence = keys_.is_waiting();
    int ready = std::exchange(had_data_, false) && !awaits_sequence ? ::poll(events, 2, kFrameMs) : 0;
    if (ready == 0) ready = awaits_sequence ? ::poll(events, 1, kEscapeMs) : ::poll(events, 4, -1);
    if (ready == 0) return take_keys(keys_.flush());
    char buffer[4096];
    // Keys come first, so that they act on the rows that the user sees.
    if (events[0].revents != 0) {
      const ssize_t count = ::read(STDIN_FILENO, buffer, sizeof buffer);
      has_quit_ = count == 0 || (count < 0 && errno != EINTR && errno != EAGAIN);
      if (count > 0) take_keys(keys_.feed({buffer, static_cast<std::size_t>(count)}));
      return;
    }
    if (events[1].revents != 0) take_size();
    if (const ssize_t count = events[2].revents != 0 ? ::read(messages_.get(), buffer, sizeof buffer) : 0;
        count > 0)
      state_.notice = {join(split(trim({buffer, static_cast<std::size_t>(count)}), '\n'), " "),
                       Colour::kYellow};
    had_data_ = events[2].revents != 0 || events[3].revents != 0;
    if (events[3].revents != 0) mailbox_->deliver(state_);
  }

  void take_keys(const std::vector<Key>& keys) {
    for (const Key& key : keys) {
      for (const Effect& effect : press(state_, key)) {
        if (const Result<void> done = carry_out(effect); !done.ok())
          state_.notice = {done.error().message, Colour::kRed};
      }
      if (feed_ && feed_->source() != state_.page().source) feed_.reset();
      if (has_quit_ || !screen_) return;  // the other keys were meant for the shell or the editor
    }
  }

  Result<void> carry_out(const Effect& effect) {
    if (effect.type == Effect::Type::kUseContext) return switch_context(effect.subject.name);
    Link link = link_;
    if (effect.is_confirmed) link.global.confirm_context = state_.place.context;
    if (effect.type == Effect::Type::kQuit) {
      has_quit_ = true;
    } else if (effect.type == Effect::Type::kRunOnTerminal) {
      leave_screen();
      say("coxctl " + effect.words[0] + ": " + effect.subject.label() + "\n");
      std::fflush(stdout);
      COX_ASSIGN_OR_RETURN(const int code, run_on_terminal(link.global, effect.words));
      keys_.discard();  // the pod may have left a part of the terminal's reports unread
      // The view would cover the error. 126 to 128 mean that the container has no shell.
      const bool has_failed = code == 1 || (code >= 126 && code <= 128);
      if (has_failed) complain("Press Enter to return.\n");
      for (char c = 0; has_failed && c != '\n' && c != '\r' && ::read(STDIN_FILENO, &c, 1) == 1;) continue;
    } else {
      start_in_background(effect.type == Effect::Type::kListKinds ? readers_ : changes_, link, effect);
    }
    return {};
  }

  const GlobalOptions given_;
  const UiOptions options_;
  const std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
  Descriptor messages_, new_messages_;
  Workers readers_, changes_;
  Link link_;
  State state_;
  KeyReader keys_;
  Painter painter_{colours_are_on()};
  std::optional<FullScreen> screen_;
  std::optional<Feed> feed_;
  bool has_quit_ = false, had_data_ = false;
};

int run_ui(const GlobalOptions& global, const UiOptions& options) {
  if (::isatty(STDIN_FILENO) != 1 || !stdout_is_terminal() || environment_value("TERM") == "dumb")
    return fail_usage("ui needs a terminal. In a script, use `coxctl get --watch`");
  if (global.verbosity > 0 && stderr_is_terminal())
    return fail_usage("the trace of -v would cover the view: add 2>FILE");
  UiLoop loop(global, options);
  const Result<void> ended = loop.run();
  loop.finish();
  const int code = ended.ok() ? 0 : fail(ended.error());
  std::fflush(nullptr);
  std::_Exit(code);  // the destructor would wait for readers whose server does not answer
}

}  // namespace
}  // namespace ui

Command ui_command() {
  auto o = std::make_shared<ui::UiOptions>();
  return {
      .name = "ui",
      .summary = "Browse the cluster in the terminal, with the keys of k9s",
      .examples =
          "Examples:\n  coxctl ui\n  coxctl ui deploy -A\n  coxctl ui --context prod --read-only\n\n"
          "In the view, ? lists the keys, and :q quits.",
      .arguments = {{"kind", &o->kind, "The kind to show first (default: pods)", {.offer = Offer::kKinds}},
                    {"--read-only", &o->read_only, "Turn off the keys that change something or open a shell"},
                    colour_argument()},
      .run = [o](const GlobalOptions& global) { return ui::run_ui(global, *o); },
      .all_namespaces = true};
}

}  // namespace coxswain::cli
