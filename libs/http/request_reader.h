// Parses HTTP/1.1 requests from a byte stream, without a socket. Uses Beast's parser.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "libs/http/server.h"

namespace coxswain::http {

struct ReaderLimits {
  std::size_t max_header_bytes = 64 * 1024;
  std::size_t max_body_bytes = 3 * 1024 * 1024;
};

// Not thread-safe. One reader serves a connection for its whole life; bytes after a request stay buffered for
// the next one.
class RequestReader {
 public:
  enum class State {
    kNeedMore,  // feed more bytes
    kHead,      // the headers are here: look at head(), then call step()
    kContinue,  // the client waits for "100 Continue": send it, then call step() again
    kRequest,   // request() is complete; take it, then call next()
    kError,     // answer error_status() and close
  };

  explicit RequestReader(const ReaderLimits& limits);
  ~RequestReader();

  // After kRequest, call take_request() and next() before feeding more bytes.
  State feed(std::string_view bytes);
  // Keeps bytes that arrive while a request is being answered; step() looks at them.
  void feed_later(std::string_view bytes) { buffer_.append(bytes); }
  State step();  // after kContinue or next(): parses the buffered bytes
  void next();   // forget the request just handled
  // Nothing of a request has arrived: the connection is idle.
  bool idle() const;
  bool in_body() const;
  std::size_t buffered() const { return buffer_.size(); }

  // After kHead: the request without its body. Changes to it are kept. The caller sets the fields about the
  // peer.
  Request& head() { return request_; }
  // Like step(), but with a lower limit for the body. Call it after kHead.
  State step_with_limit(std::size_t max_body_bytes);
  std::size_t held_bytes() const;  // the memory of this client's raw and parsed input
  std::string take_buffered();     // takes the unparsed bytes after a protocol upgrade
  void forget_all();               // discards all input of this client

  Request take_request();
  bool keep_alive() const { return keep_alive_; }
  bool http_1_0() const { return http_1_0_; }
  int error_status() const { return error_status_; }
  const std::string& error_message() const { return error_message_; }

 private:
  struct Parser;
  State fail(int status, std::string message);
  State find_header_end();
  State parse_header();
  State read_body();
  State body_too_large();
  State check_framing();
  State read_head();
  State finish();

  ReaderLimits limits_;
  std::unique_ptr<Parser> parser_;
  std::string buffer_;
  Request request_;
  std::size_t head_bytes_ = 0;  // see cost_of_head()
  bool continue_sent_ = false;
  bool skipped_line_ = false;  // the optional empty line before a request was skipped
  // Positions in buffer_ while the header is not complete.
  std::size_t looked_at_ = 0;   // the search for the header's end resumes here
  std::size_t line_start_ = 0;  // the start of the current line
  std::size_t header_end_ = 0;  // just after the header's final empty line; 0: not found yet
  bool keep_alive_ = true;
  bool http_1_0_ = false;
  int error_status_ = 0;
  std::string error_message_;
};

inline constexpr std::size_t kMaxHeaders = 1000;  // each header has a hundred bytes of overhead

// Estimates the memory of a header until the request is answered. A watch keeps it for a day, along with the
// selector from its query, whose short words take many times their length.
std::size_t cost_of_head(const Request& head, std::size_t header_bytes);

std::string body_limit_message(std::size_t max_body_bytes);  // the message of a 413

// Splits a target such as "/a/b?x=1&y" and decodes the query. Returns false if an escape is malformed.
bool parse_target(std::string_view target, std::string& path,
                  std::vector<std::pair<std::string, std::string>>& query);

}  // namespace coxswain::http
