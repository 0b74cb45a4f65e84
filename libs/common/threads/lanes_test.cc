#include "libs/common/threads/lanes.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <chrono>

using namespace coxswain;

namespace {

// Blocks tasks until it is opened or they are asked to stop.
struct Gate {
  void wait(const std::stop_token& stop) {
    ++inside;
    std::unique_lock lock(mutex);
    changed.wait(lock, stop, [this] { return open; });
    --inside;
  }
  void let_go() {
    const std::lock_guard lock(mutex);
    open = true;
    changed.notify_all();
  }
  std::mutex mutex;
  std::condition_variable_any changed;
  bool open = false;
  std::atomic<int> inside{0};
};

bool eventually(const std::function<bool()>& done) {
  for (int i = 0; i < 12'000 && !done(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return done();
}

}  // namespace

TEST_CASE("lanes: tasks that hang hold up their own lane only") {
  Gate gate;
  std::atomic<int> others{0}, late{0};
  Lanes lanes(2);
  for (int lane = 0; lane < 20; ++lane)
    for (int i = 0; i < 50; ++i)
      lanes.run("hostile" + std::to_string(lane), [&](const std::stop_token& stop) {
        gate.wait(stop);
        ++late;
      });
  REQUIRE(eventually([&] { return gate.inside == 40; }));
  for (int i = 0; i < 100; ++i) lanes.run("victim", [&](const std::stop_token&) { ++others; });
  CHECK(eventually([&] { return others == 100; }));
  CHECK(gate.inside == 40);
  gate.let_go();
  CHECK(eventually([&] { return late == 1000; }));
}

TEST_CASE("lanes: end() cancels the tasks of one lane, and stop() cancels all tasks") {
  Gate gate;
  std::atomic<int> ran{0};
  Lanes lanes(1);
  for (const char* lane : {"a", "b"})
    for (int i = 0; i < 3; ++i)
      lanes.run(lane, [&](const std::stop_token& stop) {
        gate.wait(stop);
        ++ran;
      });
  REQUIRE(eventually([&] { return gate.inside == 2; }));
  lanes.end("a");
  CHECK(eventually([&] { return ran == 1; }));  // the running task stops; the two queued tasks never start
  lanes.run("a", [&](const std::stop_token&) { ran += 10; });
  CHECK(eventually([&] { return ran == 11; }));
  lanes.stop();
  CHECK(ran == 12);
  lanes.run("a", [&](const std::stop_token&) { ran += 100; });
  CHECK(ran == 12);
}

TEST_CASE("lanes: a task that was asked to stop keeps its place until it has returned") {
  Gate gate, later;
  std::atomic<int> ran{0};
  Lanes lanes(2);
  const auto deaf = [&](const std::stop_token&) {
    gate.wait({});
    ++ran;
  };
  for (int i = 0; i < 20; ++i) {
    lanes.run("a", deaf);
    lanes.end("a");
  }
  lanes.run("a", [&](const std::stop_token& stop) { later.wait(stop); });
  gate.let_go();
  CHECK(eventually([&] { return later.inside == 1; }));  // end() does not affect later tasks
  lanes.stop();
  CHECK(ran == 2);
}

TEST_CASE("lanes: the queued tasks of one owner can be dropped") {
  Gate gate;
  std::string ran;
  Lanes lanes(1);
  lanes.run("pod", [&](const std::stop_token& stop) { gate.wait(stop); });
  for (const char* owner : {"a", "b", "a", "c"})
    lanes.run("pod", owner, [&, owner](const std::stop_token&) { ran += owner; });
  lanes.drop_queued("pod", "a");
  gate.let_go();
  REQUIRE(eventually([&] { return !lanes.busy("pod"); }));
  CHECK(ran == "bc");
}
