// Fuzzes the channels of `kubectl exec`. The first byte chooses the protocol, and the second one the size of
// the pieces. A command must get the same input however the bytes are divided.
#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/base/check.h"
#include "services/kubelet/server/command_wire.h"

namespace {

using namespace coxswain;  // NOLINT

constexpr std::string_view kSpdy = "SPDY/3.1", kBase64 = "base64.channel.k8s.io";
constexpr std::string_view kProtocols[] = {kSpdy, "v5.channel.k8s.io", "channel.k8s.io", kBase64};

// Returns an error if the connection has to end.
Result<std::string> input_of(std::string_view protocol, std::string_view bytes, std::size_t piece) {
  http::Request request;
  request.method = "GET";
  request.headers = {{"Connection", "Upgrade"},
                     {"Upgrade", protocol == kSpdy ? std::string(kSpdy) : "websocket"},
                     {"X-Stream-Protocol-Version", "v4.channel.k8s.io"},
                     {"Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="},
                     {"Sec-WebSocket-Version", "13"},
                     {"Sec-WebSocket-Protocol", std::string(protocol)}};
  const auto accepted = kubelet::accept_command(request, {true, true, true, false});
  COX_CHECK(accepted.ok());
  std::string input, answer;
  const auto note = [&](kubelet::Channel channel, std::string_view given, bool) {
    if (channel == kubelet::Channel::kStdin) input += given;
  };
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    COX_RETURN_IF_ERROR(accepted->wire->feed(bytes.substr(at, piece), note, answer));
  COX_CHECK(input.size() <= bytes.size() && answer.size() <= 4 * bytes.size());
  return input;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) return 0;
  const std::string_view protocol = kProtocols[data[0] % std::size(kProtocols)];
  const std::string_view bytes(reinterpret_cast<const char*>(data + 2), size - 2);
  const auto whole = input_of(protocol, bytes, size), divided = input_of(protocol, bytes, 1u + data[1]);
  COX_CHECK(whole.ok() == divided.ok());
  // A piece with invalid base64 is dropped as a whole.
  COX_CHECK(!whole.ok() || protocol == kBase64 || *whole == *divided);
  return 0;
}
