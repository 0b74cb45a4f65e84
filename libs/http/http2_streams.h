// The requests of one HTTP/2 connection. Connection owns the socket, and this class does for each stream what
// Connection does for an HTTP/1.1 request. A stream occupies a slot (connection_table.h) like a connection,
// and has the same budgets and deadlines. So a client gains no resources by choosing HTTP/2. Only for the I/O
// thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "libs/http/connection.h"
#include "libs/http/http2_session.h"

namespace coxswain::http {

class Http2Streams {
 public:
  Http2Streams(Connection& connection, IoLoop& loop);

  Http2Session& session() { return session_; }
  void read_requests();  // handles buffered frames until the connection must yield
  std::string take_output(std::size_t bytes);
  // Resets the streams whose deadlines have passed. Returns false if the connection must be closed.
  bool check(std::int64_t now_ms, std::int64_t idle_timeout_ms);
  std::int64_t longest_pause_ms() const;  // see allow_pauses()
  bool has_known_client() const { return streams_.size() > strangers_streams_; }
  bool has_unsent_flood() const;  // see Response::is_of_flood
  void drain();
  void close() noexcept;  // tells all handlers that their client is gone

 private:
  class Stream;
  void handle_events();
  void open(Http2Session::Event& event);

  Connection& connection_;
  IoLoop& loop_;
  std::map<Http2Session::StreamId, std::shared_ptr<Stream>> streams_;
  Http2Session session_;  // refers to streams_, so it is destroyed first
  std::size_t strangers_streams_ = 0;
  int work_left_ = 0;                 // the frames left before the connection must yield
  std::int64_t idle_since_ms_ = 0;    // when check() first saw no stream, or 0
  std::int64_t header_since_ms_ = 0;  // when check() first saw the incomplete header block, or 0
};

}  // namespace coxswain::http
