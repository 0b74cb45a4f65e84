#include "services/scheduler/awaited_changes.h"

#include <catch2/catch.hpp>

using namespace coxswain::scheduler;

namespace {

constexpr unsigned kOne = 1, kTwo = 2, kFour = 4;

std::string compared(AwaitedChanges& changes, unsigned events, std::int64_t now_ms) {
  std::string out;
  changes.for_each(events, now_ms, [&](const std::string& key) { out += key + " "; });
  return out;
}

}  // namespace

TEST_CASE("a change is compared with the pods that wait for its kind") {
  AwaitedChanges changes;
  changes.insert(kOne, "a", "a/1");
  changes.insert(kOne | kTwo, "b", "b/1");
  changes.insert(kFour, "b", "b/2");
  CHECK(compared(changes, kOne, 0) == "a/1 b/1 ");
  CHECK(compared(changes, kTwo | kFour, 0) == "b/1 b/2 ");
  changes.erase(kOne | kTwo, "b", "b/1");
  CHECK(compared(changes, kOne | kTwo, 0) == "a/1 ");
  CHECK(changes.next_due_ms() == -1);
}

TEST_CASE("comparisons are rate-limited for a namespace with thousands of waiting pods") {
  constexpr std::int64_t kPods = 1'000;
  AwaitedChanges changes;
  for (int i = 0; i < kPods; ++i) changes.insert(kOne, "many", "many/" + std::to_string(i));
  changes.insert(kFour, "many", "many/four");
  changes.insert(kOne, "few", "few/1");
  std::int64_t of_many = 0, of_few = 0;
  for (std::int64_t now_ms = 0; now_ms < 5'000; ++now_ms) {  // a change each millisecond
    changes.for_each(kOne, now_ms, [&](const std::string& key) { ++(key == "few/1" ? of_few : of_many); });
  }
  CHECK(of_few == 5'000);
  CHECK(of_many >= 100 * kPods);
  CHECK(of_many <= 120 * kPods);  // the factor would be 5,000 without the limit

  // All skipped pods are retried, and then comparisons resume.
  const std::int64_t due_ms = changes.next_due_ms();
  CHECK(due_ms < 200 + AwaitedChanges::kRetryMs);
  CHECK(changes.take_due(due_ms - 1).empty());
  CHECK(changes.take_due(due_ms).size() == kPods);
  CHECK(changes.next_due_ms() == -1);
  CHECK(compared(changes, kFour, due_ms) == "many/four ");
}
