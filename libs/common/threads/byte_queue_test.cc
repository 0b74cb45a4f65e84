#include "libs/common/threads/byte_queue.h"

#include <poll.h>

#include <catch2/catch.hpp>

using coxswain::ByteQueue;

namespace {

bool readable(const ByteQueue& queue) {
  pollfd wait{queue.fd(), POLLIN, 0};
  return poll(&wait, 1, 0) == 1;
}

}  // namespace

TEST_CASE("byte queue: the reader is notified of new data, and the writer of free space") {
  const auto queue = ByteQueue::make(8).value();
  int rooms = 0;
  queue->on_room = [&] { ++rooms; };
  CHECK_FALSE(readable(*queue));
  CHECK(queue->push("abc"));
  CHECK(queue->push("def"));
  CHECK(readable(*queue));
  CHECK(queue->take().bytes == "abcdef");
  CHECK(rooms == 0);
  CHECK_FALSE(readable(*queue));

  CHECK_FALSE(queue->push("0123456789"));
  CHECK(queue->take().bytes == "0123456789");
  CHECK(rooms == 1);

  queue->push("end");
  queue->close();
  const ByteQueue::Taken last = queue->take();
  CHECK(last.bytes == "end");
  CHECK(last.closed);
  CHECK(readable(*queue));
}
