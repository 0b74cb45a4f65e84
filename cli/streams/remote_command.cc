#include "cli/streams/remote_command.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <optional>

#include "cli/streams/failure.h"
#include "cli/streams/pod_link.h"
#include "cli/streams/raw_terminal.h"
#include "cli/streams/sockets.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {
namespace {

constexpr std::size_t kMostStatusBytes = 64 * 1024;
constexpr StreamId kNoStream = ~StreamId{0};

std::string target_of(const RemoteCommand& command) {
  std::string target =
      client::kPods.path(command.ns, command.pod, command.words.empty() ? "attach" : "exec") +
      client::make_query({{"container", command.container},
                          {"stdin", command.reads_stdin || command.input ? "true" : ""},
                          {"stdout", "true"},
                          {"stderr", command.terminal ? "" : "true"},
                          {"tty", command.terminal ? "true" : ""}});
  for (const std::string& word : command.words) target += "&command=" + url_encode(word);
  return target;
}

class RunningCommand {
 public:
  RunningCommand(RemoteCommand& command, PodLink& link) : command_(command), link_(link), wire_(link.wire) {
    status_stream_ = wire_.open("error");
    if (command.reads_stdin || command.input) input_stream_ = wire_.open("stdin");
    output_stream_ = wire_.open("stdout");
    if (!command.terminal) {
      errors_stream_ = wire_.open("stderr");
      return;
    }
    size_stream_ = wire_.open("resize");
    const TerminalSize size = terminal_.emplace().take_size();
    // A process that runs already draws its screen again only if the size changes.
    if (command.words.empty() && size.width > 0) send_size({size.width + 1, size.height + 1});
    send_size(size);
  }

  Result<int> run() {
    const Wire::OnBytes on_bytes = [this](StreamId stream, std::string_view bytes, bool) {
      take(stream, bytes);
    };
    while (true) {
      const Result<bool> has_more = link_.pump(on_bytes);
      if (outcome_) return *outcome_;
      if (!has_more.ok()) return has_more.error();
      if (command_.detach_keys.were_pressed()) return 0;
      const bool wants_input = input_stream_ != kNoStream && wire_.unsent.empty();
      if (wants_input && command_.input) {
        COX_ASSIGN_OR_RETURN(const std::string bytes, command_.input());
        send_input(bytes, bytes.empty());
        continue;
      }
      pollfd waits[] = {link_.awaited(),
                        {wants_input ? STDIN_FILENO : -1, POLLIN, 0},
                        {terminal_ ? terminal_->resized_fd() : -1, POLLIN, 0}};
      if (::poll(waits, 3, *has_more ? 0 : PodLink::kKeepAliveMs) <= 0) continue;
      if (waits[2].revents != 0) send_size(terminal_->take_size());
      if (waits[1].revents != 0) read_stdin();
    }
  }

 private:
  void take(StreamId stream, std::string_view bytes) {
    if (outcome_ || bytes.empty()) return;
    if (stream == status_stream_) {  // the server sends the status after all output
      status_ += bytes;
      if (status_.size() > kMostStatusBytes)
        outcome_ = refusal("the server has sent an invalid status for the command");
      else if (trim(bytes).ends_with('}'))
        outcome_ = read_exit_code(status_);
    } else if (stream == output_stream_ || stream == errors_stream_) {
      const bool is_output = stream == output_stream_;
      const RemoteCommand::Sink& sink = is_output ? command_.output : command_.errors;
      const Result<void> taken =
          sink ? sink(bytes) : write_all(is_output ? STDOUT_FILENO : STDERR_FILENO, bytes);
      if (!taken.ok()) outcome_ = taken.error();
    }
  }

  void read_stdin() {
    char buffer[64 * 1024];
    const ssize_t count = ::read(STDIN_FILENO, buffer, sizeof buffer);
    if (count > 0)
      return send_input(command_.detach_keys.filter({buffer, static_cast<std::size_t>(count)}), false);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
    // The process must not take a part of its input for the whole. EIO and EBADF mean that stdin was closed.
    if (count < 0 && errno != EIO && errno != EBADF)
      outcome_ = system_error("read stdin");
    else
      send_input({}, true);
  }

  void send_input(std::string_view bytes, bool ends) {
    wire_.send(input_stream_, bytes);
    if (ends) wire_.finish(std::exchange(input_stream_, kNoStream));
  }

  void send_size(TerminalSize size) {
    if (size.width == 0) return;
    wire_.send(size_stream_, "{\"Width\":" + std::to_string(size.width) +
                                 ",\"Height\":" + std::to_string(size.height) + "}\n");
  }

  RemoteCommand& command_;
  PodLink& link_;
  Wire& wire_;
  StreamId status_stream_, output_stream_;
  StreamId input_stream_ = kNoStream, errors_stream_ = kNoStream, size_stream_ = kNoStream;
  std::optional<RawTerminal> terminal_;
  std::string status_;
  std::optional<Result<int>> outcome_;
};

}  // namespace

Outcome<int> run_remote(const Session& session, RemoteCommand command) {
  COX_ASSIGN_OR_RETURN(const auto link,
                       PodLink::open(session, target_of(command), PodLink::Purpose::kCommand));
  std::fflush(stdout);  // the output of the process bypasses this buffer
  COX_ASSIGN_OR_RETURN(const int exit_code, RunningCommand(command, *link).run());
  return exit_code;
}

}  // namespace coxswain::cli::streams
