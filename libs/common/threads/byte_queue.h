// Passes bytes from a thread that must not block to a thread that polls for them along with other
// descriptors.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain {

class ByteQueue {
 public:
  struct Taken {
    std::string bytes;
    bool closed = false;  // no more bytes follow these
  };

  // kResourceExhausted: this process has no descriptor left.
  static Result<std::shared_ptr<ByteQueue>> make(std::size_t most_bytes);

  // Any thread. Always takes all bytes. Returns false if the queue is now full; the next push() must then
  // wait until take() calls `on_room`.
  bool push(std::string_view bytes);
  void close();

  // Call these functions on the reader's thread. fd() becomes readable when data arrives, and take() resets
  // it. After close() it stays readable, so that the reader cannot miss the end.
  int fd() const { return event_.get(); }
  Taken take();

  std::function<void()> on_room;  // set it before the first push()

 private:
  ByteQueue(Descriptor event, std::size_t most_bytes) : event_(std::move(event)), most_bytes_(most_bytes) {}
  void wake() const;

  const Descriptor event_;
  const std::size_t most_bytes_;
  std::mutex mutex_;
  // guarded by mutex_
  std::string bytes_;
  bool closed_ = false;
  bool full_ = false;  // push() has returned false
};

}  // namespace coxswain
