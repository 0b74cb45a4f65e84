#include "services/kubelet/server/command_session.h"

#include <poll.h>

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/http/pauses.h"
#include "libs/http/upgrade.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kMostSentBytes = 256 * 1024;  // client bytes queued for the program
constexpr std::size_t kMostSizeBytes = 1024;        // the size limit of a terminal resize message
constexpr std::int64_t kOpenMs = 30'000;            // the time for the client to open its streams

}  // namespace

Result<ProcessStreams::Wanted> parse_wanted_streams(const http::Request& request) {
  ProcessStreams::Wanted out{query_bool(request, "input"), query_bool(request, "output"),
                             query_bool(request, "error"), query_bool(request, "tty")};
  out.errors = out.errors && !out.terminal;
  if (!out.input && !out.output && !out.errors)
    return make_error(ErrorCode::kInvalidArgument, "you must specify at least 1 of stdin, stdout, stderr");
  return out;
}

std::string command_status(const Result<int>& exit_code) {
  json::Value status = json::Value::object({{"metadata", json::Value::object()}, {"status", "Success"}});
  if (exit_code.ok() && *exit_code == 0) return json::write(status);
  status.set("status", "Failure");
  if (exit_code.ok()) {
    const std::string code = std::to_string(*exit_code);
    status.set("message", "command terminated with non-zero exit code: " + code);
    status.set("reason", "NonZeroExitCode");
    const json::Value cause = json::Value::object({{"reason", "ExitCode"}, {"message", code}});
    status.set("details", json::Value::object({{"causes", json::Value::array({cause})}}));
  } else {
    status.set("message", "error executing command in container: " + exit_code.error().message);
    status.set("reason", "InternalError");
    status.set("code", 500);
  }
  return json::write(status);
}

CommandSession::CommandSession(std::shared_ptr<http::Exchange> exchange, const Wanted& wanted,
                               AcceptedWire accepted, std::shared_ptr<ByteQueue> sent)
    : exchange_(std::move(exchange)),
      client_(std::make_shared<http::BlockingStream>(exchange_)),
      wanted_(wanted),
      accepted_(std::move(accepted)),
      sent_(std::move(sent)) {}

Result<std::shared_ptr<CommandSession>> CommandSession::make(std::shared_ptr<http::Exchange> exchange) {
  COX_ASSIGN_OR_RETURN(const Wanted wanted, parse_wanted_streams(exchange->request()));
  COX_ASSIGN_OR_RETURN(AcceptedWire accepted, accept_command(exchange->request(), wanted));
  COX_ASSIGN_OR_RETURN(std::shared_ptr<ByteQueue> sent, ByteQueue::make(kMostSentBytes));
  sent->on_room = [weak = std::weak_ptr(exchange)] {
    if (const auto alive = weak.lock()) http::read_on(*alive);
  };
  const std::shared_ptr<CommandSession> session(
      new CommandSession(std::move(exchange), wanted, std::move(accepted), std::move(sent)));
  session->exchange_->on_closed([weak = std::weak_ptr(session)] {
    if (const auto alive = weak.lock()) alive->leave();
  });
  return session;
}

void CommandSession::leave() {
  client_->cancel();
  sent_->close();
}

bool CommandSession::open() {
  http::allow_pauses(*exchange_, http::kLongestPauseMs);
  http::upgrade(*exchange_, accepted_.headers,
                [sent = sent_](std::string_view bytes) { return sent->push(bytes); });
  const std::int64_t until_ms = system_clock().now_ms() + kOpenMs;
  while (!gone()) {
    read();
    if (accepted_.wire->is_complete()) return !gone();
    const std::int64_t left_ms = until_ms - system_clock().now_ms();
    if (left_ms <= 0 || input_.bytes.size() > kMostSentBytes) leave();
    pollfd wait{fd(), POLLIN, 0};
    ::poll(&wait, 1, static_cast<int>(std::max<std::int64_t>(left_ms, 0)));
  }
  return false;
}

// Parses a message like {"Width":80,"Height":24}.
void CommandSession::take_size(std::string_view bytes) {
  size_text_ += bytes.substr(0, kMostSizeBytes);
  const std::size_t end = size_text_.rfind('}');
  if (end != std::string::npos) {
    const std::size_t begin = size_text_.rfind('{', end);
    const Result<json::Value> size = json::parse(
        std::string_view(size_text_).substr(begin == std::string::npos ? 0 : begin, end + 1 - begin));
    const auto side = [&](const char* name) {  // the JavaScript client writes the names in lower case
      return static_cast<int>(
          std::clamp<std::int64_t>(size->get_int(name, size->get_int(to_lower(name))), 0, 0xffff));
    };
    if (size.ok()) input_.size = TerminalSize{side("Width"), side("Height")};
    size_text_.erase(0, end + 1);
  }
  if (size_text_.size() > kMostSizeBytes) size_text_.clear();
}

// Parses the bytes that the client has sent.
void CommandSession::read() {
  const ByteQueue::Taken taken = sent_->take();
  std::string answer;
  const Result<void> fed = accepted_.wire->feed(
      taken.bytes,
      [this](Channel channel, std::string_view bytes, bool ended) {
        if (channel == Channel::kResize) take_size(bytes);
        if (channel != Channel::kStdin || !wanted_.input) return;
        input_.bytes += bytes;
        input_.ended = input_.ended || ended;
      },
      answer);
  if (!answer.empty()) client_->push(std::move(answer));
  if (!fed.ok()) leave();
}

ProcessStreams::Input CommandSession::take() {
  read();
  Input out = std::exchange(input_, {});
  input_.ended = out.ended;
  return out;
}

bool CommandSession::give(Output output, std::string_view bytes) {
  if (bytes.empty()) return true;
  return client_->push(
      accepted_.wire->pack(output == Output::kStdout ? Channel::kStdout : Channel::kStderr, bytes));
}

void CommandSession::finish(const Result<int>& exit_code) {
  std::string last;
  if (accepted_.wire->wants_status)
    last = accepted_.wire->pack(Channel::kError, command_status(exit_code));
  else if (!exit_code.ok())
    last = accepted_.wire->pack(Channel::kError, exit_code.error().message);
  else if (*exit_code != 0)
    last = accepted_.wire->pack(Channel::kError,
                                "command terminated with non-zero exit code: " + std::to_string(*exit_code));
  client_->push(last + accepted_.wire->finish());
  exchange_->end();
}

}  // namespace coxswain::kubelet
