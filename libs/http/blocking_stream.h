// A streamed answer with back-pressure: push() blocks the writing thread while the client is slow, so that
// little is held in memory.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>

#include "libs/http/server.h"

namespace coxswain::http {

class BlockingStream : public std::enable_shared_from_this<BlockingStream> {
 public:
  explicit BlockingStream(std::shared_ptr<Exchange> exchange) : exchange_(std::move(exchange)) {}

  void watch_client();           // call once, first; cancels when the client disconnects
  bool push(std::string bytes);  // one thread; false: the client is gone, or cancel() was called
  void cancel();                 // any thread; push() returns soon
  std::stop_token token() const { return stop_.get_token(); }

 private:
  const std::shared_ptr<Exchange> exchange_;
  std::stop_source stop_;
  int queued_pieces_ = 0;  // the calls of push() since the queue was last empty
  std::mutex mutex_;
  std::condition_variable drained_;
  bool is_drained_ = true;  // guarded by mutex_
};

}  // namespace coxswain::http
