#include "services/kubelet/runtime/cri/cri_streams.h"

#include <poll.h>

#include <optional>
#include <utility>

#include "libs/http/spdy.h"
#include "libs/http/tunnel.h"
#include "services/kubelet/runtime/cri/answers.h"

namespace coxswain::kubelet::cri {
namespace {

namespace spdy = http::spdy;

enum CommandStream : spdy::StreamId {
  kStatusStream = 1,
  kInStream = 3,
  kOutStream = 5,
  kErrStream = 7,
  kSizeStream = 9
};

constexpr std::size_t kInputFrameBytes = 32 << 10;
constexpr std::size_t kMostStatusBytes = 64 << 10;
constexpr int kGoneCheckMs = 1'000;  // how often a blocked stream checks for a disconnect

Result<std::unique_ptr<http::Tunnel>> connect_to_streams(const std::string& url) {
  COX_ASSIGN_OR_RETURN(const StreamAddress address, read_stream_url(url));
  http::ClientOptions server;
  server.base_url = address.server;
  server.insecure_skip_verify = address.is_loopback;  // a runtime signs its certificate itself by default
  http::ClientRequest request;
  request.method = "POST";
  request.target = address.target;
  request.headers = {{"Connection", "Upgrade"},
                     {"Upgrade", std::string(spdy::kProtocol)},
                     {"X-Stream-Protocol-Version", "v4.channel.k8s.io"}};
  COX_ASSIGN_OR_RETURN(http::TunnelAnswer answer, http::open_tunnel(server, request));
  if (answer.tunnel) return std::move(answer.tunnel);
  return make_error(ErrorCode::kIo, "the container runtime refused the exec or attach stream with status " +
                                        std::to_string(answer.response.status));
}

class CommandRelay {
 public:
  CommandRelay(http::Tunnel& runtime, const ProcessStreams::Wanted& asked, ProcessStreams& client)
      : runtime_(runtime), client_(client), terminal_(asked.terminal), reads_input_(asked.input) {
    const auto open = [this](CommandStream stream, const char* type) {
      unsent_ += session_.request_stream(stream, {{"streamType", type}});
    };
    open(kStatusStream, "error");
    if (asked.input) open(kInStream, "stdin");
    if (asked.output) open(kOutStream, "stdout");
    if (asked.errors) open(kErrStream, "stderr");
    if (asked.terminal) open(kSizeStream, "resize");
  }

  Result<int> run() {
    while (!client_.gone()) {
      std::string received;
      const http::Tunnel::Outcome outcome = runtime_.read(received);
      COX_RETURN_IF_ERROR(session_.feed(
          received, [this](const spdy::Event& event) { take(event); }, unsent_));
      // The runtime sends the status after all output.
      if (auto exit_code = status_.empty() ? std::nullopt : read_command_status(status_))
        return *std::move(exit_code);
      if (outcome == http::Tunnel::Outcome::kEnd)
        return make_error(ErrorCode::kIo, "the container runtime has ended the streams without an exit code");
      if (unsent_.empty()) queue(client_.take());
      if (!unsent_.empty()) {
        const Result<std::size_t> written = runtime_.write(unsent_);
        unsent_.erase(0, written.ok() ? *written : unsent_.size());  // after an error, the stream ends soon
      }
      if (outcome == http::Tunnel::Outcome::kSome) continue;
      const bool is_stuck = !unsent_.empty();
      pollfd waits[2] = {{runtime_.fd(), static_cast<short>(is_stuck ? POLLIN | POLLOUT : POLLIN), 0},
                         {client_.fd(), POLLIN, 0}};
      ::poll(waits, is_stuck ? 1 : 2, kGoneCheckMs);
    }
    return make_error(ErrorCode::kCancelled, "the client is gone");
  }

 private:
  void take(const spdy::Event& event) {
    if (event.kind != spdy::Event::Kind::kData) return;
    if (event.stream == kOutStream) client_.give(ProcessStreams::Output::kStdout, event.bytes);
    if (event.stream == kErrStream) client_.give(ProcessStreams::Output::kStderr, event.bytes);
    if (event.stream == kStatusStream && status_.size() < kMostStatusBytes) status_ += event.bytes;
  }

  void queue(const ProcessStreams::Input& input) {
    if (input.size && terminal_) {
      unsent_ +=
          spdy::data_frame(kSizeStream, "{\"Width\":" + std::to_string(input.size->width) +
                                            ",\"Height\":" + std::to_string(input.size->height) + "}\n");
    }
    if (!reads_input_) return;
    for (std::size_t at = 0; at < input.bytes.size(); at += kInputFrameBytes)
      unsent_ += spdy::data_frame(kInStream, std::string_view(input.bytes).substr(at, kInputFrameBytes));
    if (input.ended) unsent_ += spdy::data_frame(kInStream, "", /*last=*/true);
    reads_input_ = !input.ended;
  }

  http::Tunnel& runtime_;
  ProcessStreams& client_;
  const bool terminal_;
  bool reads_input_;
  spdy::Session session_;
  std::string unsent_, status_;
};

}  // namespace

Result<int> pass_streams(const std::string& url, const ProcessStreams::Wanted& asked,
                         ProcessStreams& client) {
  COX_ASSIGN_OR_RETURN(const auto runtime, connect_to_streams(url));
  return CommandRelay(*runtime, asked, client).run();
}

}  // namespace coxswain::kubelet::cri
