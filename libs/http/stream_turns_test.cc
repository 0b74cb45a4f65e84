#include "libs/http/stream_turns.h"

#include <deque>
#include <new>
#include <optional>
#include <string>
#include <vector>
#include <catch2/catch.hpp>

using namespace coxswain::http;

namespace {

// An I/O thread whose queue and time a test moves by hand.
struct Loop {
  std::int64_t now_ms = 0;
  std::deque<std::function<void()>> queue;
  std::optional<std::int64_t> timer_ms;
  bool out_of_memory = false;
  std::size_t scheduled = 0;
  StreamTurns streams{[this](std::int64_t delay_ms) {
    if (out_of_memory) throw std::bad_alloc();
    ++scheduled;
    if (delay_ms == 0)
      queue.emplace_back([this] { streams.serve(now_ms); });
    else
      timer_ms = now_ms + delay_ms;
  }};

  void run_one() {
    const auto task = std::move(queue.front());
    queue.pop_front();
    task();
  }
  void run_all() {
    while (!queue.empty()) run_one();
  }
  void advance_ms(std::int64_t ms) {
    for (const std::int64_t end = now_ms + ms; now_ms < end;) {
      now_ms = std::min(end, timer_ms.value_or(end));
      if (timer_ms == now_ms) {
        timer_ms.reset();
        streams.look(now_ms);
      }
      run_all();
    }
  }
};

}  // namespace

TEST_CASE("a request waits for a few streams, not for all that are due") {
  Loop loop;
  std::size_t served = 0;
  for (int i = 0; i < 1000; ++i) loop.streams.add(0, [&] { ++served; });
  CHECK(loop.scheduled == 1);  // one wake-up of the thread for all of them
  std::vector<std::size_t> before;
  for (int request = 0; request < 3; ++request) {
    loop.queue.emplace_back([&] { before.push_back(served); });
    while (before.size() == static_cast<std::size_t>(request)) loop.run_one();
  }
  CHECK(before == std::vector<std::size_t>{StreamTurns::kAtATime, 2 * StreamTurns::kAtATime,
                                           3 * StreamTurns::kAtATime});
  loop.run_all();
  CHECK(served == 1000);
}

TEST_CASE("a stream that is always due again gets its next turn after all others") {
  Loop loop;
  std::vector<int> turns(100);
  std::function<void(std::size_t)> serve = [&](std::size_t i) {
    if (++turns[i] < 10) loop.streams.add(loop.now_ms, [&serve, i] { serve(i); });
    for (const int other : turns) CHECK(std::abs(other - turns[i]) <= 1);
  };
  for (std::size_t i = 0; i < turns.size(); ++i) loop.streams.add(0, [&serve, i] { serve(i); });
  loop.run_all();
  CHECK(turns == std::vector<int>(100, 10));
}

TEST_CASE("a user with very many streams does not delay other users' streams") {
  Loop loop;
  int served = 0;
  const std::function<void()> serve = [&] {
    if (++served < 10'000) loop.streams.add(loop.now_ms, serve, "many");
  };
  for (int i = 0; i < 1'000; ++i) loop.streams.add(0, serve, "many");
  std::string order;
  for (const char* user : {"a", "b"}) {
    for (int i = 0; i < 2; ++i)
      loop.streams.add(
          0, [&, user] { order += user; }, user);
  }
  loop.run_one();
  CHECK(order == "abab");
  CHECK(served == StreamTurns::kAtATime - 4);
  loop.run_all();
  CHECK(served == 10'999);  // one turn per stream, plus one for each requeue
  loop.advance_ms(100);
  CHECK(loop.queue.empty());
}

TEST_CASE("delayed streams are served in the order of their due times") {
  Loop loop;
  std::string order;
  loop.streams.add(20, [&] { order += 'c'; });
  loop.streams.add(10, [&] { order += 'b'; });
  loop.run_all();
  loop.advance_ms(5);
  CHECK(order.empty());
  loop.streams.add(loop.now_ms, [&] { order += 'a'; });
  loop.run_all();
  CHECK(order == "a");
  loop.advance_ms(5);
  CHECK(order == "ab");
  loop.advance_ms(9);
  CHECK(order == "ab");
  loop.advance_ms(1);
  CHECK(order == "abc");
  loop.advance_ms(100);
  CHECK(loop.queue.empty());
}

TEST_CASE("streams that could not be scheduled are found later") {
  Loop loop;
  int served = 0;
  loop.out_of_memory = true;
  loop.streams.add(0, [&] { ++served; });
  loop.out_of_memory = false;
  CHECK(loop.queue.empty());
  loop.streams.look(loop.now_ms);
  CHECK(served == 1);
}

TEST_CASE("a request waits for one slow stream, not for a batch of them") {
  coxswain::ManualClock clock;
  StreamTurns streams([](std::int64_t) {}, StreamTurns::kAtATime, &clock);
  int served = 0;
  for (int i = 0; i < 3; ++i) {
    streams.add(0, [&] {
      ++served;
      clock.advance_ms(StreamTurns::kBatchMs);
    });
  }
  for (const int expected : {1, 2, 3}) {
    streams.serve(0);
    CHECK(served == expected);
  }
}
