#include "libs/http/http2_client_session.h"

#include <iterator>

#include "libs/common/base/strings.h"
#include "libs/http/http2_library.h"

namespace coxswain::http {

struct Http2ClientSession::Callbacks : http2::CallbacksOf<Http2ClientSession> {
  static int on_block(nghttp2_session*, const nghttp2_frame* frame, void* owner) {
    return run(owner, [&](Http2ClientSession& self) {
      self.head_ = {Event::Type::kHead, frame->hd.stream_id};
    });
  }

  static int on_field(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t name_size,
                      const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* owner) {
    std::size_t& bytes = static_cast<Http2ClientSession*>(owner)->header_bytes_;
    bytes += sizeof(Header) + name_size + value_size;
    if (bytes > kMostHeaderBytes) return NGHTTP2_ERR_CALLBACK_FAILURE;
    const std::string_view key = http2::text_of(name, name_size), text = http2::text_of(value, value_size);
    // nghttp2 takes a status such as 051 for a final answer, but on_frame() would drop it as an interim one.
    if (key == ":status" && text.starts_with('0')) return NGHTTP2_ERR_CALLBACK_FAILURE;
    return run(owner, [&](Http2ClientSession& self) {
      if (key == ":status")
        self.head_.status = static_cast<int>(parse_int64(text).value_or(0));
      else
        self.head_.headers.emplace_back(key, text);
    });
  }

  static int on_data(nghttp2_session*, std::uint8_t, StreamId stream, const std::uint8_t* data,
                     std::size_t size, void* owner) {
    return run(owner, [&](Http2ClientSession& self) {
      self.events_.push_back(
          {.type = Event::Type::kData, .stream = stream, .data = std::string(http2::text_of(data, size))});
    });
  }

  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* owner) {
    return run(owner, [&](Http2ClientSession& self) {
      if (frame->hd.type == NGHTTP2_SETTINGS) self.has_settings_ = true;
      if (frame->hd.type == NGHTTP2_HEADERS) {
        // Interim answers and trailers are dropped.
        if (Event head = std::exchange(self.head_, {}); head.status >= 200)
          self.events_.push_back(std::move(head));
      }
      if (http2::ends_stream(*frame)) self.events_.push_back({Event::Type::kEnd, frame->hd.stream_id});
    });
  }

  static int on_closed(nghttp2_session*, StreamId stream, std::uint32_t, void* owner) {
    return run(owner, [&](Http2ClientSession& self) {
      if (stream % 2 == 0) return;  // a push, which the server may send until it has read our settings
      self.open_streams_.erase(stream);
      self.events_.push_back({Event::Type::kClosed, stream});
    });
  }

  static ssize_t read_body(nghttp2_session*, StreamId stream, std::uint8_t* to, std::size_t most,
                           std::uint32_t* flags, nghttp2_data_source*, void* owner) {
    auto& streams = static_cast<Http2ClientSession*>(owner)->open_streams_;
    const auto found = streams.find(stream);
    if (found == streams.end()) return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;  // it was cancelled
    std::string_view& body = found->second;
    const std::size_t size = body.copy(reinterpret_cast<char*>(to), most);
    body.remove_prefix(size);
    if (body.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  // Returns null if there is no memory.
  static nghttp2_session* open(Http2ClientSession* owner) {
    nghttp2_session_callbacks* all = nullptr;
    if (nghttp2_session_callbacks_new(&all) != 0) return nullptr;
    nghttp2_session_callbacks_set_on_begin_headers_callback(all, on_block);
    nghttp2_session_callbacks_set_on_header_callback(all, on_field);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(all, on_data);
    nghttp2_session_callbacks_set_on_frame_recv_callback(all, on_frame);
    nghttp2_session_callbacks_set_on_stream_close_callback(all, on_closed);
    nghttp2_session* session = nullptr;
    if (nghttp2_session_client_new(&session, all, owner) != 0) session = nullptr;
    nghttp2_session_callbacks_del(all);
    return session;
  }
};

Http2ClientSession::Http2ClientSession() : session_(Callbacks::open(this)), is_broken_(session_ == nullptr) {
  if (is_broken_) return;
  // The flow-control window limits how much data of each busy stream can be ahead of another watch's event.
  constexpr std::int32_t kStreamWindow = 1 << 20;
  const nghttp2_settings_entry settings[] = {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
                                             {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kStreamWindow}};
  check(nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings, std::size(settings)));
  if (!is_broken_)
    check(nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0, 4 * kStreamWindow));
}

Http2ClientSession::~Http2ClientSession() { nghttp2_session_del(session_); }

// Errors that are not fatal concern only one stream.
void Http2ClientSession::check(long result) {
  if (result < 0 && nghttp2_is_fatal(static_cast<int>(result)) != 0) is_broken_ = true;
}

std::optional<Http2ClientSession::StreamId> Http2ClientSession::open(const Headers& fields,
                                                                     std::string_view body) {
  // Refuses a request above the server's stream limit. nghttp2 would queue it until another stream ends, and
  // a watch lasts for minutes.
  if (open_streams_.size() >= most_streams()) return std::nullopt;
  std::vector<nghttp2_nv> block;
  block.reserve(fields.size());
  for (const auto& [name, value] : fields) block.push_back(http2::field_of(name, value));
  const nghttp2_data_provider provider{.source = {}, .read_callback = Callbacks::read_body};
  const StreamId stream = nghttp2_submit_request(session_, nullptr, block.data(), block.size(),
                                                 body.empty() ? nullptr : &provider, nullptr);
  check(stream);
  if (stream < 0) return std::nullopt;
  open_streams_.emplace(stream, body);
  return stream;
}

void Http2ClientSession::cancel(StreamId stream) {
  if (open_streams_.erase(stream) != 0 && !is_broken_)
    check(nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, stream, NGHTTP2_CANCEL));
}

void Http2ClientSession::ping() {
  if (!is_broken_) check(nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr));
}

void Http2ClientSession::feed(std::string_view bytes) {
  if (is_broken_) return;
  check(
      nghttp2_session_mem_recv(session_, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()));
}

std::string Http2ClientSession::take_output() {
  constexpr std::size_t kEnoughBytes = 64 << 10;  // large bodies are not copied as a whole
  std::string out;
  while (!is_broken_ && out.size() < kEnoughBytes) {
    const std::uint8_t* frame = nullptr;
    const ssize_t size = nghttp2_session_mem_send(session_, &frame);
    check(size);
    if (size <= 0) break;
    out.append(http2::text_of(frame, static_cast<std::size_t>(size)));
  }
  return out;
}

std::vector<Http2ClientSession::Event> Http2ClientSession::take_events() {
  if (head_.headers.empty()) header_bytes_ = 0;
  return std::exchange(events_, {});
}

std::size_t Http2ClientSession::most_streams() const {
  if (is_broken_ || nghttp2_session_check_request_allowed(session_) == 0) return 0;
  return nghttp2_session_get_remote_settings(session_, NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS);
}

bool Http2ClientSession::is_over() const { return is_broken_ || nghttp2_session_want_read(session_) == 0; }

}  // namespace coxswain::http
