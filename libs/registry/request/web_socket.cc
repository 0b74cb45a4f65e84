#include "libs/registry/request/web_socket.h"

#include <utility>

#include "libs/common/base/strings.h"
#include "libs/http/pauses.h"
#include "libs/http/websocket.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {
namespace {

using http::websocket::Opcode;

// How the stream is split into messages.
enum class Messages {
  kEvents,          // each event of a watch, as text
  kProtobufEvents,  // each event of a watch, which arrives as one chunk
  kBytes,           // each piece of a log, as it is
  kBase64Text       // each piece of a log, for clients that read only text
};

class WebSocketExchange final : public http::Exchange, public http::Pausable {
 public:
  WebSocketExchange(std::shared_ptr<http::Exchange> inner, http::Headers handshake, Messages messages)
      : inner_(std::move(inner)), handshake_(std::move(handshake)), messages_(messages) {}

  const http::Request& request() const override { return inner_->request(); }
  http::Request& mutable_request() override { return inner_->mutable_request(); }
  void respond(http::Response response) override { inner_->respond(std::move(response)); }
  bool hold_answer(std::size_t bytes) override { return inner_->hold_answer(bytes); }
  bool hold_unpacked_body() override { return inner_->hold_unpacked_body(); }
  std::size_t queued_bytes() const override { return inner_->queued_bytes(); }
  void on_drained(std::function<void()> writable) override { inner_->on_drained(std::move(writable)); }
  void on_closed(std::function<void()> closed) override { inner_->on_closed(std::move(closed)); }
  bool closed() const override { return inner_->closed(); }
  void post(std::int64_t delay_ms, std::function<void()> task) override {
    inner_->post(delay_ms, std::move(task));
  }
  void take_turn(std::int64_t delay_ms, std::function<void()> task) override {
    inner_->take_turn(delay_ms, std::move(task));
  }

  void allow_pauses(std::int64_t longest_ms) override { http::allow_pauses(*inner_, longest_ms); }

  void begin(int, http::Headers headers) override {
    handshake_.emplace_back("Audit-Id", http::find_header(headers, "Audit-Id"));
    inner_->begin(101, std::move(handshake_));
    // Upstream begins a log with an empty message, which tells the client that the pod was found.
    if (messages_ == Messages::kBytes || messages_ == Messages::kBase64Text)
      inner_->write({http::Chunk::of(frame_head(opcode(), 0))});
  }

  bool write(std::vector<http::Chunk> chunks) override {
    std::vector<http::Chunk> out;
    out.reserve(chunks.size() * 2);
    std::vector<http::Chunk> message;
    for (http::Chunk& chunk : chunks) {
      const bool is_protobuf = messages_ == Messages::kProtobufEvents;
      // A message has a length of its own, so the event loses the four bytes that hold its length.
      if (is_protobuf) chunk.bytes = chunk.bytes.substr(4);
      const bool ends_event = is_protobuf || (messages_ == Messages::kEvents && chunk.bytes.ends_with('\n'));
      message.push_back(std::move(chunk));
      if (ends_event) add_message(std::exchange(message, {}), out);
    }
    if (!message.empty()) add_message(std::move(message), out);
    return inner_->write(std::move(out));
  }

  void end() override {
    constexpr std::uint16_t kNormal = 1000;
    inner_->write({http::Chunk::of(http::websocket::close_frame(kNormal))});
    inner_->end();
  }

 private:
  Opcode opcode() const {
    return messages_ == Messages::kBytes || messages_ == Messages::kProtobufEvents ? Opcode::kBinary
                                                                                   : Opcode::kText;
  }

  void add_message(std::vector<http::Chunk> message, std::vector<http::Chunk>& out) const {
    if (messages_ == Messages::kBase64Text) {
      std::string bytes;
      for (const http::Chunk& chunk : message) bytes += chunk.bytes;
      message.assign(1, http::Chunk::of(base64_encode(bytes)));
    }
    std::size_t size = 0;
    for (const http::Chunk& chunk : message) size += chunk.bytes.size();
    out.push_back(http::Chunk::of(frame_head(opcode(), size)));
    for (http::Chunk& chunk : message) out.push_back(std::move(chunk));
  }

  const std::shared_ptr<http::Exchange> inner_;
  http::Headers handshake_;
  const Messages messages_;
};

}  // namespace

api::ApiResult<void> open_web_socket(Call& call) {
  const bool is_watch = call.info.verb == "watch";
  const bool streams = call.subresource != nullptr && call.subresource->streams;
  if (!http::websocket::is_upgrade(call.request()) || (!is_watch && !streams)) return {};
  constexpr std::string_view kBase64 = "base64.binary.k8s.io";
  constexpr std::string_view kByteProtocols[] = {"", "binary.k8s.io", kBase64};
  // A watch speaks no subprotocol of its own; upstream agrees to the one that the client names.
  const std::string_view named = trim(http::find_header(call.request().headers, "Sec-WebSocket-Protocol"));
  const std::string_view watch_protocols[] = {named};
  const Result<http::websocket::Handshake> handshake = http::websocket::accept(
      call.request(), streams ? std::span<const std::string_view>(kByteProtocols) : watch_protocols);
  if (!handshake.ok()) {
    return handshake.error().code == ErrorCode::kPermissionDenied
               ? api::forbidden(call.group_resource(), call.info.name, handshake.error().message)
               : api::bad_request(handshake.error().message);
  }
  const Messages events =
      call.output.type == BodyType::kProtobuf ? Messages::kProtobufEvents : Messages::kEvents;
  const Messages messages = is_watch                         ? events
                            : handshake->protocol == kBase64 ? Messages::kBase64Text
                                                             : Messages::kBytes;
  call.exchange = std::make_shared<WebSocketExchange>(std::move(call.exchange), handshake->headers, messages);
  return {};
}

}  // namespace coxswain::registry
