#include "services/kubelet/runtime/docker/docker_streams.h"

#include <poll.h>

#include <optional>
#include <string>
#include <utility>

#include "services/kubelet/runtime/docker/docker_json.h"

namespace coxswain::kubelet {
namespace {

constexpr int kResizeTries = 20;
constexpr std::int64_t kResizeTimeoutMs = 2'000;
constexpr int kResizePauseMs = 50;
constexpr int kStuckCheckMs = 1'000;  // how often a blocked stream checks for a disconnect

// The size of the client's terminal often arrives before the process has begun.
class Resizing {
 public:
  explicit Resizing(const std::function<bool(TerminalSize)>& resize) : resize_(resize) {}
  void want(const std::optional<TerminalSize>& size) {
    if (!size) return;
    wanted_ = size;
    tries_left_ = kResizeTries;
  }
  void go_on() {
    if (wanted_ && (resize_(*wanted_) || --tries_left_ == 0)) wanted_.reset();
  }
  bool is_pending() const { return wanted_.has_value(); }

 private:
  const std::function<bool(TerminalSize)>& resize_;
  std::optional<TerminalSize> wanted_;
  int tries_left_ = 0;
};

}  // namespace

Result<void> pass_streams(http::Tunnel& engine, ProcessStreams& client, bool has_terminal,
                          const std::function<bool(TerminalSize)>& resize, bool has_ended) {
  constexpr int kLastOutputMs = 2'000;
  StreamDemux demux(has_terminal);
  const auto give = [&](std::string_view bytes) {
    return client.give(demux.is_stderr() ? ProcessStreams::Output::kStderr : ProcessStreams::Output::kStdout,
                       bytes);
  };
  Resizing resizing(resize);
  std::string unsent;
  bool input_ended = false;
  bool reads_input = client.wanted().input;  // whether the process still reads its input
  while (!client.gone()) {
    std::string received;
    const http::Tunnel::Outcome outcome = engine.read(received);
    if (!received.empty() && !demux.feed(received, give)) break;
    if (outcome == http::Tunnel::Outcome::kEnd) return {};
    if (unsent.empty()) {
      ProcessStreams::Input input = client.take();
      if (reads_input) unsent = std::move(input.bytes);
      input_ended = input.ended;
      resizing.want(input.size);
    }
    resizing.go_on();
    if (!unsent.empty()) {
      const Result<std::size_t> written = engine.write(unsent);
      reads_input = written.ok();  // a failed write means that the process is about to end
      unsent.erase(0, written.ok() ? *written : unsent.size());
    }
    if (unsent.empty() && input_ended && std::exchange(reads_input, false)) engine.end_writing();
    if (outcome == http::Tunnel::Outcome::kSome) continue;
    const bool is_stuck = !unsent.empty();
    pollfd waits[2] = {{engine.fd(), static_cast<short>(is_stuck ? POLLIN | POLLOUT : POLLIN), 0},
                       {client.fd(), POLLIN, 0}};
    if (has_ended) {
      if (::poll(waits, 1, kLastOutputMs) == 0) return container_has_ended();
      continue;
    }
    ::poll(waits, is_stuck ? 1 : 2, resizing.is_pending() ? kResizePauseMs : is_stuck ? kStuckCheckMs : -1);
  }
  return make_error(ErrorCode::kCancelled, "the client is gone");
}

Error container_has_ended() {
  return make_error(ErrorCode::kConflict, "the container has ended: its output is in its log");
}

std::function<bool(TerminalSize)> resizer(const DockerClient& client, std::string path) {
  return [&client, path = std::move(path)](TerminalSize size) {
    const std::string query = "?h=" + std::to_string(size.height) + "&w=" + std::to_string(size.width);
    return client.order("POST", path + "/resize" + query, kResizeTimeoutMs).ok();
  };
}

}  // namespace coxswain::kubelet
