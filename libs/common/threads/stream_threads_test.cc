#include "libs/common/threads/stream_threads.h"

#include <catch2/catch.hpp>

#include <future>

using namespace coxswain;

TEST_CASE("streams run concurrently, and all of them are cancelled and joined at the end") {
  StreamThreads threads;
  std::promise<void> first, second;
  std::atomic<int> ended = 0;
  for (std::promise<void>* stop : {&first, &second}) {
    threads.run(
        [&ended, stop] {
          stop->get_future().wait();
          ++ended;
        },
        [stop] { stop->set_value(); });
  }
  CHECK(threads.running() == 2);
  threads.run([] {});
  threads.run([] { throw std::runtime_error("costs only this stream"); });
  while (threads.running() > 2) std::this_thread::yield();
  CHECK(ended == 0);
  threads.stop();
  CHECK(ended == 2);
  CHECK(threads.running() == 0);
}
