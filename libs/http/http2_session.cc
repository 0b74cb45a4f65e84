#include "libs/http/http2_session.h"

#include <malloc.h>
#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>

#include "libs/common/base/strings.h"
#include "libs/http/http2_library.h"
#include "libs/http/request_reader.h"

namespace coxswain::http {
namespace {

constexpr std::size_t kFrameHeadBytes = 9;
constexpr std::size_t kMostPayloadBytes = 16 * 1024;  // the default of SETTINGS_MAX_FRAME_SIZE
constexpr std::size_t kRecordBytes = 16 * 1024;
// A large window costs nothing, because bodies are read at once and charged to their senders.
constexpr std::int32_t kWindowBytes = 1 << 20;

std::size_t payload_bytes(std::string_view frame) {
  std::size_t size = 0;
  for (const char byte : frame.substr(0, 3)) size = size << 8 | static_cast<std::uint8_t>(byte);
  return size;
}

// An allocator for nghttp2 that keeps its total in `bytes`.
nghttp2_mem counting_allocator(std::size_t& bytes) {
  static constexpr auto added = [](void* block, void* total) {
    *static_cast<std::size_t*>(total) += malloc_usable_size(block);
    return block;
  };
  return {
      &bytes, [](std::size_t size, void* total) { return added(std::malloc(size), total); },
      [](void* block, void* total) {
        *static_cast<std::size_t*>(total) -= malloc_usable_size(block);
        std::free(block);
      },
      [](std::size_t count, std::size_t size, void* total) { return added(std::calloc(count, size), total); },
      [](void* block, std::size_t size, void* total) {
        const std::size_t before = malloc_usable_size(block);
        void* const moved = std::realloc(block, std::max<std::size_t>(size, 1));
        if (moved != nullptr) *static_cast<std::size_t*>(total) -= before;
        return added(moved, total);
      }};
}

}  // namespace

struct Http2Session::Callbacks : http2::CallbacksOf<Http2Session> {
  static int on_field(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t name_size,
                      const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* session) {
    bool fits = true;
    const int result = run(session, [&](Http2Session& self) {
      fits = self.add_field(http2::text_of(name, name_size), http2::text_of(value, value_size));
    });
    // With HPACK, one byte can repeat a 4 KiB field. So decoding stops once a header block exceeds the size
    // limit.
    return fits ? result : NGHTTP2_ERR_PAUSE;
  }

  static int on_data(nghttp2_session*, std::uint8_t, StreamId stream, const std::uint8_t* data,
                     std::size_t size, void* session) {
    return run(session, [&](Http2Session& self) {
      self.events_.push_back(
          {.type = Event::Type::kData, .stream = stream, .data = std::string(http2::text_of(data, size))});
    });
  }

  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* session) {
    return run(session, [&](Http2Session& self) {
      // Trailers are dropped, because the gate has not seen them.
      if (frame->hd.type == NGHTTP2_HEADERS && frame->headers.cat == NGHTTP2_HCAT_REQUEST)
        self.end_head(frame->hd.stream_id);
      if (http2::ends_stream(*frame)) self.events_.push_back({Event::Type::kEnd, frame->hd.stream_id});
    });
  }

  // The headers of an answer were too large. Without a reset, the client would keep waiting.
  static int on_not_sent(nghttp2_session* session, const nghttp2_frame* frame, int error, void*) {
    if (frame->hd.type != NGHTTP2_HEADERS || error != NGHTTP2_ERR_FRAME_SIZE_ERROR) return 0;
    return nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_INTERNAL_ERROR);
  }

  static int on_closed(nghttp2_session*, StreamId stream, std::uint32_t, void* session) {
    return run(session, [&](Http2Session& self) { self.events_.push_back({Event::Type::kClosed, stream}); });
  }

  static ssize_t read_body(nghttp2_session*, StreamId, std::uint8_t* into, std::size_t size,
                           std::uint32_t* flags, nghttp2_data_source* source, void*) {
    Body& body = *static_cast<Body*>(source->ptr);
    // With its head, the frame fills one TLS record. A larger frame would need a second, tiny record.
    size = std::min(size, kRecordBytes - kFrameHeadBytes);
    const std::size_t copied = body.read({reinterpret_cast<char*>(into), size});
    if (body.has_ended())
      *flags |= NGHTTP2_DATA_FLAG_EOF;
    else if (copied == 0)
      return NGHTTP2_ERR_DEFERRED;
    return static_cast<ssize_t>(copied);
  }

  // Returns null if there is no memory.
  static nghttp2_session* open(Http2Session* owner) {
    nghttp2_session_callbacks* all = nullptr;
    nghttp2_option* options = nullptr;
    nghttp2_session* session = nullptr;
    if (nghttp2_session_callbacks_new(&all) == 0 && nghttp2_option_new(&options) == 0) {
      nghttp2_session_callbacks_set_on_header_callback(all, on_field);
      nghttp2_session_callbacks_set_on_data_chunk_recv_callback(all, on_data);
      nghttp2_session_callbacks_set_on_frame_recv_callback(all, on_frame);
      nghttp2_session_callbacks_set_on_frame_not_send_callback(all, on_not_sent);
      nghttp2_session_callbacks_set_on_stream_close_callback(all, on_closed);
      nghttp2_option_set_no_closed_streams(options, 1);
      // Go clients send values such as "Bearer ", and Kubernetes accepts them. add_field() trims them.
      nghttp2_option_set_no_rfc9113_leading_and_trailing_ws_validation(options, 1);
      nghttp2_option_set_max_deflate_dynamic_table_size(options, 512);
      nghttp2_mem allocator = counting_allocator(owner->library_bytes_);
      if (nghttp2_session_server_new3(&session, all, owner, options, &allocator) != 0) session = nullptr;
    }
    nghttp2_option_del(options);
    nghttp2_session_callbacks_del(all);
    return session;
  }
};

Http2Session::Http2Session(std::size_t max_header_bytes)
    : max_header_bytes_(max_header_bytes), session_(Callbacks::open(this)), is_broken_(session_ == nullptr) {
  if (is_broken_) return;
  const nghttp2_settings_entry settings[] = {
      {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kMostStreams},
      {NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1},  // clients could fill a tree of priorities
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kWindowBytes},
      {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, static_cast<std::uint32_t>(max_header_bytes)}};
  check(nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings, std::size(settings)));
  if (!is_broken_) check(nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0, kWindowBytes));
}

Http2Session::~Http2Session() { nghttp2_session_del(session_); }

// Errors that are not fatal mean that the stream was closed meanwhile.
void Http2Session::check(long result) {
  if (result < 0 && nghttp2_is_fatal(static_cast<int>(result)) != 0) is_broken_ = true;
}

void Http2Session::terminate(std::uint32_t error_code) {
  is_terminated_ = true;
  if (!is_broken_) check(nghttp2_session_terminate_session(session_, error_code));
}

void Http2Session::feed(std::string_view bytes) {
  if (is_terminated_ || is_broken_) return;
  input_.erase(0, std::exchange(parsed_, 0));
  input_.append(bytes);
  received_bytes_ += bytes.size();
}

// The connection preface is treated as a frame. An oversized frame is refused as soon as its header arrives.
std::size_t Http2Session::next_frame_bytes() const {
  if (!has_preface_) return NGHTTP2_CLIENT_MAGIC_LEN;
  const std::size_t payload = payload_bytes(std::string_view(input_).substr(parsed_));
  return kFrameHeadBytes + (payload > kMostPayloadBytes ? 0 : payload);
}

bool Http2Session::has_frame() const {
  return !is_terminated_ && !is_broken_ && input_.size() - parsed_ >= next_frame_bytes();
}

void Http2Session::parse_frame() {
  const std::string_view frame = std::string_view(input_).substr(parsed_, next_frame_bytes());
  parsed_ += frame.size();
  const bool is_preface = !std::exchange(has_preface_, true);
  if (!is_preface && payload_bytes(frame) > kMostPayloadBytes) return terminate(NGHTTP2_FRAME_SIZE_ERROR);
  const bool has_fields = !is_preface && (frame[3] == NGHTTP2_HEADERS || frame[3] == NGHTTP2_CONTINUATION);
  if (has_fields && block_.packed_bytes == 0) block_.library_bytes_before = library_bytes_;
  if (has_fields) block_.packed_bytes += frame.size();
  check(
      nghttp2_session_mem_recv(session_, reinterpret_cast<const std::uint8_t*>(frame.data()), frame.size()));
  if (std::max(block_.bytes, block_.packed_bytes) > max_header_bytes_ || block_.fields > kMaxHeaders)
    return terminate(NGHTTP2_ENHANCE_YOUR_CALM);
  // An assignment would keep the memory of the strings.
  if (has_fields && (frame[4] & NGHTTP2_FLAG_END_HEADERS) != 0) (void)std::exchange(block_, {});
  if (has_frame()) return;
  input_.erase(0, std::exchange(parsed_, 0));
  input_.shrink_to_fit();  // an idle connection keeps no buffer
}

// nghttp2 allocates twice the declared length of a field before its bytes have arrived.
std::size_t Http2Session::open_header_bytes() const {
  if (block_.packed_bytes == 0) return 0;
  const std::size_t grown = library_bytes_ - std::min(library_bytes_, block_.library_bytes_before);
  return block_.packed_bytes + grown + cost_of_head(block_.head, block_.bytes);
}

std::size_t Http2Session::held_bytes() const {
  constexpr std::size_t kIdleBytes = 28 * 1024;  // a session without streams
  return library_bytes_ - std::min(library_bytes_, kIdleBytes) + input_.capacity() +
         cost_of_head(block_.head, block_.bytes);
}

bool Http2Session::add_field(std::string_view name, std::string_view value) {
  block_.bytes += name.size() + value.size();
  decoded_header_bytes_ += name.size() + value.size();
  if (++block_.fields > kMaxHeaders || block_.bytes > max_header_bytes_) return false;
  Request& head = block_.head;
  if (name == ":method") {
    head.method = value;
  } else if (name == ":path") {
    if (!parse_target(value, head.path, head.query)) head.path.clear();
  } else if (name == ":authority" || name == "host") {
    if (find_header(head.headers, "host").empty()) head.headers.emplace_back("host", trim(value));
  } else if (name == "cookie") {  // RFC 9113, section 8.2.3: HTTP/1.1 backends expect a single field
    block_.cookies.append(block_.cookies.empty() ? "" : "; ").append(value);
  } else if (!name.starts_with(':')) {
    head.headers.emplace_back(name, trim(value));
  }
  return true;
}

void Http2Session::end_head(StreamId stream) {
  // nghttp2 accepts streams until the GOAWAY is sent. The client will repeat these requests.
  if (last_stream_ && stream > *last_stream_) return;
  if (!block_.cookies.empty()) block_.head.headers.emplace_back("cookie", std::move(block_.cookies));
  const std::size_t bytes = cost_of_head(block_.head, block_.bytes);
  events_.push_back({Event::Type::kHead, stream, std::move(block_.head), bytes});
}

void Http2Session::send_continue(StreamId stream) {
  const nghttp2_nv status = http2::field_of(":status", "100");
  if (!is_broken_)
    check(nghttp2_submit_headers(session_, NGHTTP2_FLAG_NONE, stream, nullptr, &status, 1, nullptr));
}

void Http2Session::answer(StreamId stream, int status, const Headers& headers, Body* body) {
  if (is_broken_) return;
  const std::string code = std::to_string(status);
  std::vector<nghttp2_nv> fields;
  fields.reserve(headers.size() + 1);
  fields.push_back(http2::field_of(":status", code));
  for (const auto& [name, value] : headers) fields.push_back(http2::field_of(name, value));
  // By default, a long list would be sent completely before the answers of later streams.
  const nghttp2_extpri in_turns{NGHTTP2_EXTPRI_DEFAULT_URGENCY, 1};
  check(nghttp2_session_change_extpri_stream_priority(session_, stream, &in_turns, 1));
  if (is_broken_) return;
  const nghttp2_data_provider source{{.ptr = body}, Callbacks::read_body};
  check(nghttp2_submit_response(session_, stream, fields.data(), fields.size(), body ? &source : nullptr));
}

void Http2Session::resume(StreamId stream) {
  if (!is_broken_) check(nghttp2_session_resume_data(session_, stream));
}

void Http2Session::reset(StreamId stream) {
  if (!is_broken_)
    check(nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, stream, NGHTTP2_INTERNAL_ERROR));
}

void Http2Session::refuse(StreamId stream) {
  if (!is_broken_)
    check(nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, stream, NGHTTP2_REFUSED_STREAM));
}

bool Http2Session::stop_body_if_answered(StreamId stream) {
  if (is_broken_ || nghttp2_session_get_stream_local_close(session_, stream) != 1) return false;
  check(nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, stream, NGHTTP2_NO_ERROR));
  return true;
}

void Http2Session::go_away() {
  if (is_broken_ || last_stream_) return;
  last_stream_ = nghttp2_session_get_last_proc_stream_id(session_);
  check(nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE, *last_stream_, NGHTTP2_NO_ERROR, nullptr, 0));
}

std::string Http2Session::take_output(std::size_t bytes) {
  std::string out;
  while (!is_broken_ && out.size() < bytes) {
    const std::uint8_t* frame = nullptr;
    const ssize_t size = nghttp2_session_mem_send(session_, &frame);
    check(size);
    if (size <= 0) break;
    out.append(http2::text_of(frame, static_cast<std::size_t>(size)));
  }
  return out;
}

std::size_t Http2Session::queued_frames() const {
  return is_broken_ ? 0 : nghttp2_session_get_outbound_queue_size(session_);
}

bool Http2Session::is_over() const {
  return is_broken_ ||
         (nghttp2_session_want_read(session_) == 0 && nghttp2_session_want_write(session_) == 0);
}

}  // namespace coxswain::http
