#include "libs/http/request_reader.h"

#include <algorithm>
#include <stdexcept>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "libs/common/base/strings.h"
#include "libs/http/chunked_body.h"
#include "libs/http/token.h"

namespace coxswain::http {

namespace beast = boost::beast;

// Beast parses only the header. Its parser of chunks has assertions that a client can trigger, and scans the
// same bytes again whenever one more arrives.
struct RequestReader::Parser {
  beast::http::request_parser<beast::http::string_body> header;
  std::size_t max_body_bytes = 0;
  std::uint64_t body_to_come = 0;  // the remaining bytes of a body with a Content-Length
  ChunkedBody chunks;
  std::string body;
};

namespace {

constexpr std::size_t kMaxParameters = 1000;  // each one has a hundred bytes of overhead

}  // namespace

std::size_t cost_of_head(const Request& head, std::size_t header_bytes) {
  constexpr std::size_t kField = 150, kQueryFactor = 15;
  std::size_t query_bytes = 0;
  for (const auto& [name, value] : head.query) query_bytes += name.size() + value.size();
  return header_bytes + kField * (head.headers.size() + head.query.size()) + kQueryFactor * query_bytes;
}

std::string body_limit_message(std::size_t max_body_bytes) {
  return "Request entity too large: limit is " + std::to_string(max_body_bytes) + " bytes";
}

RequestReader::RequestReader(const ReaderLimits& limits) : limits_(limits) { next(); }
RequestReader::~RequestReader() = default;

void RequestReader::next() {
  parser_.reset();  // an idle connection holds no parser; the next header creates it
  continue_sent_ = false;
  skipped_line_ = false;
  looked_at_ = line_start_ = header_end_ = head_bytes_ = 0;
  if (buffer_.empty()) buffer_.shrink_to_fit();
}

bool RequestReader::idle() const { return parser_ == nullptr && buffer_.empty(); }
bool RequestReader::in_body() const { return parser_ != nullptr; }

RequestReader::State RequestReader::fail(int status, std::string message) {
  error_status_ = status;
  error_message_ = std::move(message);
  keep_alive_ = false;
  return State::kError;
}

RequestReader::State RequestReader::feed(std::string_view bytes) {
  buffer_.append(bytes);
  return step();
}

RequestReader::State RequestReader::step() {
  if (parser_ == nullptr) {
    if (const State state = find_header_end(); state != State::kNeedMore || header_end_ == 0) return state;
    return parse_header();
  }
  if (const State state = read_body(); state != State::kNeedMore) return state;
  const auto& message = parser_->header.get();
  if (!continue_sent_ && !message[beast::http::field::expect].empty() && message.version() == 11) {
    continue_sent_ = true;
    return State::kContinue;
  }
  return State::kNeedMore;
}

// Beast gets a header only when it is complete. So a partial header costs only its own size, and the limit is
// exact. This also returns kNeedMore when it has found the end: then header_end_ is not 0.
RequestReader::State RequestReader::find_header_end() {
  if (buffer_.empty()) return State::kNeedMore;
  if (looked_at_ == 0) {
    // RFC 9112 section 2.2: some clients send an empty line after a body. One such line is skipped.
    if (!skipped_line_ && buffer_[0] == '\r') {
      if (buffer_.size() == 1) return State::kNeedMore;
      if (buffer_[1] != '\n') return fail(400, "malformed HTTP request");
      skipped_line_ = true;
      buffer_.erase(0, 2);
      return find_header_end();
    }
    // A TLS client on a plain port waits for an answer and never ends the line, so it is refused at once.
    if (!is_token_character(buffer_[0])) return fail(400, "malformed HTTP request: no method");
  }
  while (header_end_ == 0) {
    const std::size_t end = buffer_.find('\n', looked_at_);
    looked_at_ = end == std::string::npos ? buffer_.size() : end + 1;
    if (end == std::string::npos) break;
    if (end == 0 || buffer_[end - 1] != '\r')
      return fail(400, "malformed HTTP request: a line must end in CR LF");
    if (end - 1 == line_start_) header_end_ = end + 1;
    line_start_ = end + 1;
  }
  const std::size_t size = header_end_ != 0 ? header_end_ : buffer_.size();
  return size > limits_.max_header_bytes ? fail(431, "request header too large") : State::kNeedMore;
}

RequestReader::State RequestReader::parse_header() {
  parser_ = std::make_unique<Parser>();
  auto& parser = parser_->header;
  parser.header_limit(static_cast<std::uint32_t>(header_end_) + 1);
  parser.body_limit(limits_.max_body_bytes);
  parser_->max_body_bytes = limits_.max_body_bytes;
  beast::error_code error;
  try {
    parser.put(boost::asio::buffer(buffer_.data(), header_end_), error);
  } catch (const std::length_error&) {  // Beast counts the bytes of a field in 16 bits
    return fail(431, "request header field too large");
  }
  buffer_.erase(0, header_end_);
  if (error == beast::http::error::need_more)
    return fail(400, "malformed HTTP request: a header line is cut short");
  if (error == beast::http::error::header_limit) return fail(431, "request header too large");
  if (error == beast::http::error::body_limit) return body_too_large();
  if (error) return fail(400, "malformed HTTP request: " + error.message());
  if (const State bad = check_framing(); bad == State::kError) return bad;
  parser_->body_to_come = parser.content_length().value_or(0);
  return read_head();
}

RequestReader::State RequestReader::body_too_large() {
  return fail(413, body_limit_message(parser_ == nullptr ? limits_.max_body_bytes : parser_->max_body_bytes));
}

// Returns kRequest when the body is complete, and kNeedMore while bytes are missing.
RequestReader::State RequestReader::read_body() {
  std::string_view rest = buffer_;
  if (!parser_->header.chunked()) {
    const auto count = static_cast<std::size_t>(std::min<std::uint64_t>(parser_->body_to_come, rest.size()));
    parser_->body.append(rest.substr(0, count));
    parser_->body_to_come -= count;
    buffer_.erase(0, count);
    return parser_->body_to_come == 0 ? finish() : State::kNeedMore;
  }
  const ChunkedBody::State state =
      parser_->chunks.take(rest, {parser_->max_body_bytes, limits_.max_header_bytes}, parser_->body);
  buffer_.erase(0, buffer_.size() - rest.size());
  switch (state) {
    case ChunkedBody::State::kNeedMore:
      return State::kNeedMore;
    case ChunkedBody::State::kDone:
      return finish();
    case ChunkedBody::State::kMalformed:
      return fail(400, "malformed HTTP request: bad chunk");
    case ChunkedBody::State::kBodyTooLarge:
      return body_too_large();
    case ChunkedBody::State::kLineTooLarge:
      return fail(431, "request trailer too large");
  }
  return State::kNeedMore;
}

// Refuses messages that Beast accepts and RFC 9112 (3.2, 6.1, 6.3) forbids. If a proxy in front of the server
// read such a message differently, a client could smuggle a second request past the proxy.
RequestReader::State RequestReader::check_framing() {
  const auto& message = parser_->header.get();
  const bool old = message.version() < 11;
  const std::size_t hosts = message.count(beast::http::field::host);
  if (hosts > 1 || (hosts == 0 && !old)) return fail(400, "a request needs exactly one Host header");
  const auto expect = message[beast::http::field::expect];
  if (!expect.empty() && !iequals(std::string_view(expect.data(), expect.size()), "100-continue"))
    return fail(417, "unknown expectation");
  const std::size_t codings = message.count(beast::http::field::transfer_encoding);
  if (codings == 0) return State::kNeedMore;
  if (old) return fail(400, "Transfer-Encoding in an HTTP/1.0 request");
  const auto coding = message[beast::http::field::transfer_encoding];
  if (codings > 1 || !iequals(std::string_view(coding.data(), coding.size()), "chunked")) {
    return fail(501, "unsupported Transfer-Encoding: only chunked is supported");
  }
  return State::kNeedMore;
}

// Reads the headers before the body, so that the trailer of a chunked body cannot add any.
RequestReader::State RequestReader::read_head() {
  const auto& message = parser_->header.get();
  keep_alive_ = message.keep_alive();
  http_1_0_ = message.version() == 10;
  request_ = Request();
  request_.method = std::string(message.method_string());
  if (!parse_target(std::string_view(message.target().data(), message.target().size()), request_.path,
                    request_.query)) {
    return fail(400, "malformed request target");
  }
  request_.headers.reserve(
      std::min(static_cast<std::size_t>(std::distance(message.begin(), message.end())), kMaxHeaders));
  for (const auto& field : message) {
    if (request_.headers.size() == kMaxHeaders) return fail(431, "too many request header fields");
    request_.headers.emplace_back(std::string(field.name_string()), std::string(field.value()));
  }
  head_bytes_ = cost_of_head(request_, header_end_);
  return State::kHead;
}

RequestReader::State RequestReader::step_with_limit(std::size_t max_body_bytes) {
  parser_->max_body_bytes = std::min(parser_->max_body_bytes, max_body_bytes);
  return parser_->body_to_come > parser_->max_body_bytes ? body_too_large() : step();
}

std::size_t RequestReader::held_bytes() const {
  return head_bytes_ + buffer_.size() + request_.body.size() +
         (parser_ == nullptr ? 0 : parser_->body.size());
}

std::string RequestReader::take_buffered() { return std::exchange(buffer_, {}); }

void RequestReader::forget_all() {
  std::string().swap(buffer_);
  request_ = Request();
  next();
}

Request RequestReader::take_request() {
  parser_.reset();  // frees the parser, because a watch may last a day
  return std::move(request_);
}

RequestReader::State RequestReader::finish() {
  request_.body = std::move(parser_->body);
  return State::kRequest;
}

bool parse_target(std::string_view target, std::string& path,
                  std::vector<std::pair<std::string, std::string>>& query) {
  if (target.starts_with("http://") || target.starts_with("https://")) {  // absolute form
    const std::size_t slash = target.find('/', target.find("//") + 2);
    target = slash == std::string_view::npos ? "/" : target.substr(slash);
  }
  if (target.empty() || target[0] != '/') return false;
  const std::size_t mark = target.find('?');
  path = target.substr(0, mark);
  // The path is only validated here. The routes decode it.
  if (path.contains('%') && !url_decode(path, false)) return false;
  query.clear();
  if (mark == std::string_view::npos) return true;
  const std::string_view text = target.substr(mark + 1);
  if (std::count(text.begin(), text.end(), '&') >= static_cast<std::ptrdiff_t>(kMaxParameters)) return false;
  for (const std::string& part : split(text, '&')) {
    if (part.empty()) continue;
    const std::size_t equals = part.find('=');
    auto name = url_decode(part.substr(0, equals), true);
    auto value = equals == std::string::npos ? std::optional<std::string>("")
                                             : url_decode(part.substr(equals + 1), true);
    if (!name || !value) return false;
    query.emplace_back(std::move(*name), std::move(*value));
  }
  return true;
}

}  // namespace coxswain::http
