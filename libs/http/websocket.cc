#include "libs/http/websocket.h"

#include <algorithm>
#include <optional>
#include <openssl/evp.h>

#include "libs/common/base/strings.h"
#include "libs/http/browser.h"

namespace coxswain::http::websocket {
namespace {

constexpr std::string_view kKeySuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";  // RFC 6455, section 1.3
constexpr std::size_t kMaxControlBytes = 125;

bool is_control(Opcode opcode) { return static_cast<std::uint8_t>(opcode) >= 8; }

// "https://[::1]:6443" -> "[::1]:6443"
std::string_view host_of_origin(std::string_view origin) {
  const std::size_t scheme = origin.find("://");
  return scheme == std::string_view::npos ? origin : origin.substr(scheme + 3);
}

std::string_view without_port(std::string_view host) {
  const std::size_t colon = host.rfind(':');
  const bool in_brackets = colon != std::string_view::npos && host.find(']', colon) != std::string_view::npos;
  return colon == std::string_view::npos || in_brackets ? host : host.substr(0, colon);
}

std::optional<std::string> choose_protocol(std::string_view offered,
                                           std::span<const std::string_view> supported) {
  const auto supports = [&](std::string_view name) { return std::ranges::contains(supported, name); };
  if (trim(offered).empty()) return supports("") ? std::optional<std::string>("") : std::nullopt;
  for (const std::string_view name : split(offered, ',')) {
    if (supports(trim(name))) return std::string(trim(name));
  }
  return std::nullopt;
}

bool has_token(std::string_view list, std::string_view token) {
  const auto parts = split(list, ',');
  return std::any_of(parts.begin(), parts.end(),
                     [&](std::string_view part) { return iequals(trim(part), token); });
}

}  // namespace

Result<std::string> accept_key(std::string_view key) {
  const std::string joined = std::string(key) + std::string(kKeySuffix);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int length = 0;
  if (EVP_Digest(joined.data(), joined.size(), digest, &length, EVP_sha1(), nullptr) != 1)
    return make_error(ErrorCode::kInternal, "SHA-1 is not available");
  return base64_encode({reinterpret_cast<const char*>(digest), length});
}

bool is_foreign_page(const Request& request) {
  const std::string_view origin = find_header(request.headers, "Origin");
  if (origin.empty() || request.peer.common_name.empty()) return false;
  const std::string_view host = host_of_origin(origin);
  const std::string_view name = without_port(host);
  // Kubernetes' Go clients send such an origin, and `kubectl proxy` passes on its own. From a browser, it can
  // be the page of any pod behind `port-forward`.
  const bool is_local = name == "localhost" || name == "127.0.0.1" || name == "[::1]";
  if (is_local && (!is_from_browser(request) || is_forwarded(request))) return false;
  // A certificate implies TLS. Anyone on the path can serve a page in plain HTTP at the same host and port.
  if (is_from_browser(request) && !is_forwarded(request) && !origin.starts_with("https://")) return true;
  return !iequals(host, find_header(request.headers, "Host"));
}

bool is_upgrade(const Request& request) {
  return iequals(find_header(request.headers, "Upgrade"), "websocket") &&
         has_token(find_header(request.headers, "Connection"), "upgrade");
}

Result<Handshake> accept(const Request& request, std::span<const std::string_view> supported) {
  const std::string_view key = find_header(request.headers, "Sec-WebSocket-Key");
  if (request.method != "GET" || !is_upgrade(request) || key.empty())
    return make_error(ErrorCode::kInvalidArgument, "the request is not a WebSocket handshake");
  if (find_header(request.headers, "Sec-WebSocket-Version") != "13")
    return make_error(ErrorCode::kInvalidArgument, "Sec-WebSocket-Version must be 13");
  // Browsers do not stop a page from reading another site's WebSocket.
  if (is_foreign_page(request)) {
    return make_error(ErrorCode::kPermissionDenied,
                      "a web page of another site may not open a WebSocket with a client certificate");
  }
  const std::string_view offered = find_header(request.headers, "Sec-WebSocket-Protocol");
  std::optional<std::string> protocol = choose_protocol(offered, supported);
  if (!protocol) {
    return make_error(ErrorCode::kPermissionDenied,
                      "requested protocol(s) are not supported: [" + std::string(offered) + "]");
  }
  Handshake handshake;
  COX_ASSIGN_OR_RETURN(std::string accepted, accept_key(key));
  handshake.headers = {
      {"Upgrade", "websocket"}, {"Connection", "Upgrade"}, {"Sec-WebSocket-Accept", std::move(accepted)}};
  if (!protocol->empty()) handshake.headers.emplace_back("Sec-WebSocket-Protocol", *protocol);
  handshake.protocol = std::move(*protocol);
  return handshake;
}

std::string frame_head(Opcode opcode, std::size_t payload_bytes) {
  std::string head(1, static_cast<char>(0x80 | static_cast<std::uint8_t>(opcode)));
  int length_bytes = 0;
  if (payload_bytes <= kMaxControlBytes) {
    head += static_cast<char>(payload_bytes);
  } else if (payload_bytes <= 0xffff) {
    head += static_cast<char>(126);
    length_bytes = 2;
  } else {
    head += static_cast<char>(127);
    length_bytes = 8;
  }
  for (int shift = 8 * (length_bytes - 1); shift >= 0; shift -= 8)
    head += static_cast<char>(static_cast<std::uint64_t>(payload_bytes) >> shift);
  return head;
}

std::string close_frame(std::uint16_t code, std::string_view reason) {
  reason = reason.substr(0, kMaxControlBytes - 2);
  std::string frame = frame_head(Opcode::kClose, reason.size() + 2);
  frame += static_cast<char>(code >> 8);
  frame += static_cast<char>(code & 0xff);
  return frame.append(reason);
}

std::string masked_frame(Opcode opcode, std::string_view payload, std::uint32_t mask) {
  std::string frame = frame_head(opcode, payload.size());
  frame[1] |= static_cast<char>(0x80);
  const std::size_t key = frame.size();
  for (int shift = 24; shift >= 0; shift -= 8) frame += static_cast<char>(mask >> shift);
  char* const bytes = frame.append(payload).data() + key;
  for (std::size_t i = 0; i < payload.size(); ++i) bytes[4 + i] ^= bytes[i % 4];
  return frame;
}

FrameReader FrameReader::for_client() {
  FrameReader reader;
  reader.is_masked_ = false;
  return reader;
}

// Returns true once head_bytes_ holds the whole frame header, which is then parsed into head_.
Result<bool> FrameReader::parse_head() {
  const auto byte = [&](std::size_t at) { return static_cast<std::uint8_t>(head_bytes_[at]); };
  if (head_bytes_.size() < 2) return false;
  if ((byte(0) & 0x70) != 0) return make_error(ErrorCode::kInvalidArgument, "reserved bits are set");
  if (((byte(1) & 0x80) != 0) != is_masked_)
    return make_error(ErrorCode::kInvalidArgument,
                      is_masked_ ? "the frame is not masked" : "the frame is masked");
  const std::size_t mask_bytes = is_masked_ ? 4 : 0;
  const std::uint8_t length = byte(1) & 0x7f;
  const std::size_t length_bytes = length == 126 ? 2 : length == 127 ? 8 : 0;
  if (head_bytes_.size() < 2 + length_bytes + mask_bytes) return false;
  head_ = {};
  head_.final = (byte(0) & 0x80) != 0;
  head_.opcode = static_cast<Opcode>(byte(0) & 0x0f);
  head_.payload_bytes = length_bytes == 0 ? length : 0;
  for (std::size_t i = 0; i < length_bytes; ++i) head_.payload_bytes = head_.payload_bytes << 8 | byte(2 + i);
  for (std::size_t i = 0; i < mask_bytes; ++i) head_.mask[i] = byte(2 + length_bytes + i);
  COX_RETURN_IF_ERROR(check_head());
  return true;
}

Result<void> FrameReader::check_head() const {
  switch (head_.opcode) {
    case Opcode::kText:
    case Opcode::kBinary:
      if (in_message_)
        return make_error(ErrorCode::kInvalidArgument, "a new message begins inside of another");
      return {};
    case Opcode::kContinuation:
      if (!in_message_) return make_error(ErrorCode::kInvalidArgument, "there is no message to continue");
      return {};
    case Opcode::kClose:
    case Opcode::kPing:
    case Opcode::kPong:
      if (!head_.final || head_.payload_bytes > kMaxControlBytes)
        return make_error(ErrorCode::kInvalidArgument, "a control frame is too long or fragmented");
      return {};
    default:
      return make_error(ErrorCode::kInvalidArgument, "unknown opcode");
  }
}

void FrameReader::finish_frame(const OnControl& on_control) {
  in_payload_ = false;
  if (is_control(head_.opcode)) return on_control(head_.opcode, std::exchange(control_, {}));
  in_message_ = !head_.final;
}

// Unmasks the next bytes of the payload.
std::string FrameReader::unmask(std::string_view bytes) const {
  std::string out(bytes);
  for (std::size_t i = 0; is_masked_ && i < out.size(); ++i)
    out[i] = static_cast<char>(static_cast<std::uint8_t>(out[i]) ^ head_.mask[(payload_seen_ + i) % 4]);
  return out;
}

Result<void> FrameReader::feed(std::string_view bytes, const OnControl& on_control,
                               const OnMessage& on_message) {
  while (!bytes.empty() || (in_payload_ && payload_seen_ == head_.payload_bytes)) {
    if (!in_payload_) {
      head_bytes_ += bytes.front();
      bytes.remove_prefix(1);
      COX_ASSIGN_OR_RETURN(const bool whole, parse_head());
      if (!whole) continue;
      head_bytes_.clear();
      in_payload_ = true;
      payload_seen_ = 0;
    }
    const std::size_t count =
        static_cast<std::size_t>(std::min<std::uint64_t>(bytes.size(), head_.payload_bytes - payload_seen_));
    if (is_control(head_.opcode))
      control_ += unmask(bytes.substr(0, count));
    else if (on_message && count > 0)
      on_message(unmask(bytes.substr(0, count)), head_.opcode != Opcode::kContinuation && payload_seen_ == 0);
    payload_seen_ += count;
    bytes.remove_prefix(count);
    if (payload_seen_ == head_.payload_bytes) finish_frame(on_control);
  }
  return {};
}

}  // namespace coxswain::http::websocket
