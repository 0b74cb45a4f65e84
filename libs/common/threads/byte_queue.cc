#include "libs/common/threads/byte_queue.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <cstdint>
#include <utility>

namespace coxswain {

Result<std::shared_ptr<ByteQueue>> ByteQueue::make(std::size_t most_bytes) {
  Descriptor event(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!event) return make_error(ErrorCode::kResourceExhausted, "this process has too many open files");
  return std::shared_ptr<ByteQueue>(new ByteQueue(std::move(event), most_bytes));
}

void ByteQueue::wake() const {
  const std::uint64_t one = 1;
  // The write fails only when the descriptor is already readable.
  [[maybe_unused]] const ssize_t written = ::write(event_.get(), &one, sizeof one);
}

bool ByteQueue::push(std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  bytes_ += bytes;
  full_ = bytes_.size() >= most_bytes_;
  wake();
  return !full_;
}

void ByteQueue::close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
  wake();
}

ByteQueue::Taken ByteQueue::take() {
  Taken out;
  bool has_room_again = false;
  {
    const std::lock_guard lock(mutex_);
    std::uint64_t count = 0;
    [[maybe_unused]] const ssize_t read = ::read(event_.get(), &count, sizeof count);
    out.bytes = std::exchange(bytes_, {});
    out.closed = closed_;
    if (closed_) wake();
    has_room_again = std::exchange(full_, false);
  }
  if (has_room_again && on_room) on_room();
  return out;
}

}  // namespace coxswain
