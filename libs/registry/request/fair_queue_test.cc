#include "libs/registry/request/fair_queue.h"

#include <atomic>
#include <chrono>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/registry/request/user_places.h"
#include "libs/registry/request/worker_pool.h"

using namespace coxswain::registry;

namespace {

void nothing() {}

// Pops tasks until none may run, and returns their users in order.
std::string order(FairQueue& queue) {
  std::string users;
  while (const auto turn = queue.pop()) users += turn->user;
  return users;
}

template <typename Condition>
bool eventually(Condition condition) {
  for (int waited = 0; waited < 30'000 && !condition(); ++waited)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  return condition();
}

}  // namespace

TEST_CASE("a task that others wait for goes before those of its user, even if they fill the queue") {
  FairQueue queue({.waiting_per_user = 1});
  bool has_run = false;
  CHECK(queue.push("a", nothing));
  CHECK(queue.push(
      "a", [&] { has_run = true; }, FairQueue::Order::kFirst));
  queue.pop()->task();
  CHECK(has_run);
}

TEST_CASE("users take turns, however many tasks one user queues") {
  FairQueue queue({.running_per_user = 100});
  for (int i = 0; i < 4; ++i) CHECK(queue.push("a", nothing));
  CHECK(queue.push("b", nothing));
  CHECK(queue.push("c", nothing));
  CHECK(queue.push("b", nothing));
  CHECK(order(queue) == "abcabaa");
}

TEST_CASE("a free thread goes to a user who has none") {
  FairQueue queue({.running_per_user = 2});
  for (const char* user : {"a", "a", "b", "b"}) queue.push(user, nothing);
  CHECK(queue.pop()->user == "a");
  CHECK(queue.pop()->user == "b");
  queue.done("b");
  CHECK(order(queue) == "ba");
}

TEST_CASE("a user at the limit of running tasks is skipped") {
  FairQueue queue({.running_per_user = 1});
  for (int i = 0; i < 3; ++i) queue.push("a", nothing);
  queue.push("b", nothing);
  CHECK(order(queue) == "ab");
  CHECK_FALSE(queue.has_work());
  queue.done("b");
  CHECK_FALSE(queue.has_work());
  queue.done("a");
  CHECK(queue.has_work());
  CHECK(order(queue) == "a");
}

TEST_CASE("the ServiceAccounts of all namespaces together cannot fill a queue or take all places") {
  FairQueue queue({.waiting = 8});
  UserPlaces places(8, 2);
  std::vector<UserPlaces::Place> taken;
  for (int i = 0; i < 8; ++i) {
    const std::string payer = "system:serviceaccount:" + std::to_string(i);
    CHECK(queue.push(payer, nothing) == (i < 6));
    CHECK((taken.emplace_back(places.take(payer)) != nullptr) == (i < 6));
  }
  CHECK(queue.push("system:kube-controller-manager", nothing));
  CHECK(places.take("admin") != nullptr);
}

TEST_CASE("the queue has a limit per user and a total limit") {
  FairQueue queue({.waiting = 5, .waiting_per_user = 3, .running_per_user = 10});
  for (int i = 0; i < 3; ++i) CHECK(queue.push("a", nothing));
  CHECK_FALSE(queue.push("a", nothing));
  CHECK(queue.push("b", nothing));
  CHECK(queue.push("c", nothing));
  CHECK_FALSE(queue.push("d", nothing));
  queue.pop();
  CHECK(queue.push("d", nothing));
}

TEST_CASE("long work of one user leaves threads to others and to the system") {
  WorkerPool pool(2);
  std::atomic<bool> release{false};
  std::atomic<int> stuck{0}, done{0};
  const auto wait = [&] {
    ++stuck;
    while (!release) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  };
  for (int i = 0; i < 10; ++i) REQUIRE(pool.submit(Lane::kOrdinary, "greedy", wait));
  REQUIRE(pool.submit(Lane::kOrdinary, "other", [&] { ++done; }));
  CHECK(eventually([&] { return done == 1; }));
  REQUIRE(pool.submit(Lane::kOrdinary, "second", wait));
  CHECK(eventually([&] { return stuck == 2; }));  // two threads are blocked
  REQUIRE(pool.submit(Lane::kSystem, "node", [&] { ++done; }));
  CHECK(eventually([&] { return done == 2; }));
  release = true;
  CHECK(eventually([&] { return stuck == 11; }));
}

TEST_CASE("the identities of one tenant or node cannot occupy all threads") {
  const int identities = GENERATE(2, 3);
  std::atomic<bool> release{false};
  std::atomic<int> stuck{0}, done{0};
  WorkerPool pool(4);
  for (int i = 0; i < 5 * identities; ++i) {
    pool.submit(Lane::kOrdinary, std::to_string(i % identities), [&] {
      ++stuck;
      while (!release) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    });
  }
  CHECK(eventually([&] { return stuck >= 4; }));
  for (int i = 0; i < 3; ++i) pool.submit(Lane::kOrdinary, "other", [&] { ++done; });
  CHECK(eventually([&] { return done == 3; }));
  CHECK(stuck <= 5);
  release = true;
}

TEST_CASE("a task that throws does not end its thread") {
  WorkerPool pool(1);
  std::atomic<int> done{0};
  for (int i = 0; i < 3; ++i) {
    pool.submit(Lane::kOrdinary, "a", [] { throw std::length_error("too long"); });
    pool.submit(Lane::kOrdinary, "a", [&] { ++done; });
  }
  CHECK(eventually([&] { return done == 3; }));
}
