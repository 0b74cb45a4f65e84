#include <fcntl.h>
#include <spawn.h>
#include <unistd.h>

#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "cli/command.h"
#include "cli/connection/access.h"
#include "cli/console_gate.h"
#include "cli/streams/failure.h"
#include "cli/streams/proxy.h"
#include "libs/common/base/clock.h"
#include "libs/http/async_client.h"

namespace coxswain::cli {
namespace {

struct ConsoleFlags {
  bool open = true, read_only = false;
};

// A question on the terminal would stay hidden behind the browser, so a protected context needs the flag.
std::string why_console_is_read_only(const Endpoint& endpoint, const GlobalOptions& global,
                                     const ConsoleFlags& flags) {
  if (flags.read_only) return "To change objects, run `coxctl console` without --read-only.";
  if (endpoint.protection == Protection::kReadOnly)
    return "The context is read-only. `coxctl use " + endpoint.context +
           " --protect` allows confirmed changes.";
  if (endpoint.protection == Protection::kConfirm && global.confirm_context != endpoint.context)
    return "The context is protected. To change objects, run `coxctl console --confirm-context=" +
           endpoint.context + "`.";
  return {};
}

// The path of the file with the link, for the signal handler.
char link_file[PATH_MAX] = "";

void remove_link_file() { ::unlink(link_file); }

// This command usually ends by a signal.
void remove_link_file_at_signals() {
  struct sigaction action {};
  action.sa_flags = SA_RESETHAND;
  action.sa_handler = [](int number) {
    remove_link_file();
    ::raise(number);
  };
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) {
    struct sigaction old {};
    ::sigaction(number, nullptr, &old);
    if (old.sa_handler != SIG_IGN) ::sigaction(number, &action, nullptr);  // as nohup wants it
  }
}

// All users can read the arguments of a process. So the browser gets the path of a private file, which leads
// it to the link. Returns whether a browser was started.
bool open_in_browser(const std::string& link) {
  const char* program = std::getenv("BROWSER");
  if (program == nullptr && std::getenv("DISPLAY") == nullptr && std::getenv("WAYLAND_DISPLAY") == nullptr)
    return false;
  const char* folder = std::getenv("XDG_RUNTIME_DIR");
  std::snprintf(link_file, sizeof link_file, "%s/coxctl-console-XXXXXX.html",
                folder != nullptr ? folder : "/tmp");
  const Descriptor file(::mkostemps(link_file, 5, O_CLOEXEC));
  if (!file) return false;
  remove_link_file_at_signals();
  std::string name = program != nullptr ? program : "xdg-open";
  char* const arguments[] = {name.data(), link_file, nullptr};
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);  // Ctrl-C must not end the browser
  pid_t child = 0;
  const bool started =
      streams::write_all(file.get(), "<meta http-equiv=refresh content='0;url=" + link + "'>\n").ok() &&
      ::posix_spawnp(&child, name.c_str(), nullptr, &attributes, arguments, environ) == 0;
  ::posix_spawnattr_destroy(&attributes);
  if (!started) remove_link_file();
  return started;  // the child is not waited for: it may be the browser itself, which outlives this command
}

streams::Outcome<int> run_console(const GlobalOptions& global, const ConsoleFlags& flags) {
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  session.config.access->send_no_command_id();
  const http::ClientRequest probe{.method = "GET", .target = "/console/"};
  const Result<http::ClientResponse> page = session.api->transport()->send(probe);
  if (!page.ok()) return fail(page.error());
  if (page->status == 403 || page->status == 404)
    return streams::refusal(
        "this server has no console: it needs an api-server of Coxswain that runs without --console=off");
  if (page->status != 200) return fail(status_of(*page));
  // The port is always random. A page that the browser has loaded from the same port earlier has the same
  // origin, and its service worker could read the link.
  COX_ASSIGN_OR_RETURN(const streams::Listening listening, streams::listen_on_port("127.0.0.1", 0));
  ConsoleGate gate{listening.address,
                   make_uuid(system_random()),
                   make_uuid(system_random()),
                   session.config.context,
                   session.ns,
                   why_console_is_read_only(session.config.access->endpoint(), global, flags)};
  const std::string link = "http://" + gate.address + "/console/#code=" + gate.code;
  say("The console is at " + link + "\nThis link works once. Press Ctrl-C to stop.\n");
  if (!flags.open || std::getenv("SSH_CONNECTION") != nullptr)
    // Another user of that machine could take the port first. By default, ssh would then listen only on ::1.
    say("If your browser is on another machine, first run this there: ssh -N -o ExitOnForwardFailure=yes -L "
        "127.0.0.1:" +
        std::to_string(listening.port) + ":" + gate.address + " USER@THIS-MACHINE\n");
  if (!gate.why_read_only.empty()) say(gate.why_read_only + "\n");
  std::fflush(stdout);
  std::atomic<bool> has_file = flags.open && open_in_browser(link);
  const auto check = [&](http::Request& head) {
    std::optional<http::Response> answer = gate.check(head);
    if (gate.code_is_used && has_file.exchange(false)) remove_link_file();
    return answer;
  };
  const Result<void> served = streams::serve_proxy(session, listening, {.check = check});
  if (has_file) remove_link_file();
  COX_RETURN_IF_ERROR(served);
  return 0;
}

}  // namespace

Command console_command() {
  auto o = std::make_shared<ConsoleFlags>();
  return {.name = "console",
          .summary = "Open the web console in your browser, with your identity",
          .examples =
              "Examples:\n"
              "  coxctl console\n"
              "  coxctl console --no-open   # also prints the ssh command for a browser on another machine",
          .arguments = {{"--open,!--no-open", &o->open, "Start $BROWSER, or the browser of the desktop"},
                        {"--read-only", &o->read_only, "Refuse all changes, and shells"}},
          .run = [o](const GlobalOptions& global) { return streams::report(run_console(global, *o)); }};
}

}  // namespace coxswain::cli
