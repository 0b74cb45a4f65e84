#include "services/kubelet/runtime/host/log_turns.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <chrono>
#include <list>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

using namespace coxswain::kubelet;

TEST_CASE("namespaces take turns for their logs") {
  LogTurns turns(1);
  REQUIRE(turns.enter("other", {}));
  std::mutex mutex;
  std::vector<std::string> order;
  std::list<std::jthread> threads;
  const auto ask = [&](const std::string& ns) {
    const std::size_t before = turns.waiting();
    threads.emplace_back([&, ns](std::stop_token stop) {
      if (!turns.enter(ns, stop)) return;
      {
        const std::lock_guard lock(mutex);
        order.push_back(ns);
      }
      turns.leave();
    });
    while (turns.waiting() == before) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  };
  for (int i = 0; i < 10; ++i) ask("greedy");
  ask("gone");
  std::jthread gone = std::move(threads.back());  // this request's client gives up
  threads.pop_back();
  gone = {};
  ask("modest");
  turns.leave();
  for (std::jthread& thread : threads) thread.join();
  CHECK(order.size() == 11);
  CHECK(std::find(order.begin(), order.end(), "modest") - order.begin() == 1);
  CHECK(turns.waiting() == 0);
}
