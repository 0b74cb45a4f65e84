#include <fcntl.h>
#include <spawn.h>
#include <unistd.h>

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
  std::int64_t port = 0;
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

// All users can read the arguments of a process. So the browser gets the path of a private file, which leads
// it to the link. Returns that path, or "" if no browser was started.
std::string open_in_browser(const std::string& link) {
  const char* program = std::getenv("BROWSER");
  if (program == nullptr && std::getenv("DISPLAY") == nullptr && std::getenv("WAYLAND_DISPLAY") == nullptr)
    return {};
  const char* folder = std::getenv("XDG_RUNTIME_DIR");
  std::string path = std::string(folder != nullptr ? folder : "/tmp") + "/coxctl-console-XXXXXX.html";
  const Descriptor file(::mkostemps(path.data(), 5, O_CLOEXEC));
  if (!file) return {};
  std::string name = program != nullptr ? program : "xdg-open";
  char* const arguments[] = {name.data(), path.data(), nullptr};
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);  // Ctrl-C must not end the browser
  pid_t child = 0;
  const bool started =
      streams::write_all(file.get(), "<meta http-equiv=refresh content='0;url=" + link + "'>\n").ok() &&
      ::posix_spawnp(&child, name.c_str(), nullptr, &attributes, arguments, environ) == 0;
  ::posix_spawnattr_destroy(&attributes);
  if (!started) {
    ::unlink(path.c_str());
    return {};
  }
  return path;  // the child is not waited for: it may be the browser itself, which outlives this command
}

Result<int> run_console(const GlobalOptions& global, const ConsoleFlags& flags) {
  if (flags.port < 0 || flags.port > 65535)
    return streams::refusal("--port must be a number from 0 to 65535");
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  const http::ClientRequest probe{.method = "GET", .target = "/console/"};
  const Result<http::ClientResponse> page = session.api->transport()->send(probe);
  if (!page.ok()) return fail(page.error());
  if (page->status == 403 || page->status == 404)
    return streams::refusal(
        "this server has no console: it needs an api-server of Coxswain that runs without --console=off");
  if (page->status != 200) return fail(status_of(*page));
  COX_ASSIGN_OR_RETURN(const streams::Listening listening,
                       streams::listen_on_port("127.0.0.1", static_cast<std::uint16_t>(flags.port)));
  ConsoleGate gate{listening.address,
                   make_uuid(system_random()),
                   make_uuid(system_random()),
                   session.config.context,
                   session.ns,
                   why_console_is_read_only(session.config.access->endpoint(), global, flags)};
  const std::string link = "http://" + gate.address + "/console/#code=" + gate.code;
  say("The console is at " + link + "\nThis link works once. Press Ctrl-C to stop.\n");
  if (!gate.why_read_only.empty()) say(gate.why_read_only + "\n");
  std::fflush(stdout);
  const std::string page_file = flags.open ? open_in_browser(link) : "";
  std::atomic<bool> has_file = !page_file.empty();
  const auto check = [&](http::Request& head) {
    std::optional<http::Response> answer = gate.check(head);
    if (gate.code_is_used && has_file.exchange(false)) ::unlink(page_file.c_str());
    return answer;
  };
  COX_RETURN_IF_ERROR(streams::serve_proxy(session, listening, {.check = check}));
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
              "  coxctl console --port 8002 --no-open   # for ssh -L 8002:127.0.0.1:8002",
          .arguments = {{"-p,--port", &o->port, "The local port (default: a free one)"},
                        {"--open,!--no-open", &o->open, "Start $BROWSER, or the browser of the desktop"},
                        {"--read-only", &o->read_only, "Refuse all changes, and shells"}},
          .run = [o](const GlobalOptions& global) { return streams::report(run_console(global, *o)); }};
}

}  // namespace coxswain::cli
