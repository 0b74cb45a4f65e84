// Three real replicas (threads, RocksDB, fsyncs) on a network in memory. The simulation covers the possible
// orders of faults. These tests check that real threads, disks and clocks behave in the same way.
#include <algorithm>
#include <atomic>
#include <future>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/store/conformance/group_store.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/env/fault_env.h"

namespace coxswain::store::testing {
namespace {

Result<void> barrier(Store& store) {
  std::promise<Result<void>> promise;
  store.barrier([&](Result<void> outcome) { promise.set_value(std::move(outcome)); });
  return promise.get_future().get();
}

std::string content(Store& store) {
  while (!barrier(store).ok()) {
  }
  return show(store.range({}).value().entries);
}

void must_put(Store& store, const std::string& key, const std::string& value) {
  for (;;) {  // a write that is lost with its leader is tried again
    const auto done = store.txn_wait({{}, {put(key, value)}});
    if (done.ok()) return;
    REQUIRE(
        (done.error().code == ErrorCode::kDeadlineExceeded || done.error().code == ErrorCode::kUnavailable));
  }
}

// Writes through a member other than `gone`.
void must_put_without(GroupStore& group, int gone, const std::string& key, const std::string& value) {
  for (int at = 0;; at = (at + 1) % 3) {
    if (at == gone) continue;
    if (group.member(at).txn_wait({{}, {put(key, value)}}).ok()) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
}

// Waits until the leader's log is truncated past index `has`, so that a member at that index needs a state
// transfer. The truncation follows a flush, which can be slow on a busy disk.
bool soon_forgets(GroupStore& group, std::uint64_t has) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (group.log_first(group.leader()) <= has + 1) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return true;
}

TEST_CASE("any two of three members keep serving, and the third catches up") {
  const TempDir dir;
  GroupOptions options;
  options.tls = GENERATE(false, true);
  const auto group = open_group(dir.path(), options);
  for (int round = 0; round < 3; ++round) {
    CAPTURE(round);
    const int gone = round == 1 ? (group->leader() + 1) % 3 : group->leader();
    group->stop(gone);
    for (int i = 0; i < 20; ++i) must_put(*group, "k" + std::to_string(i), std::to_string(round));
    group->restart(gone);
    CHECK(group->get("k7").value()->value == std::to_string(round));
  }
  const std::string all = content(group->member(0));
  CHECK(content(group->member(1)) == all);
  CHECK(content(group->member(2)) == all);
}

TEST_CASE("lost Raft messages are sent again") {
  const TempDir dir;
  const auto group = open_group(dir.path(), {});
  group->set_loss(0.2);
  for (int i = 0; i < 30; ++i) must_put(*group, "k" + std::to_string(i % 7), std::to_string(i));
  CHECK(group->get("k1").value()->value == "29");
  group->set_loss(0);
  const std::string all = content(group->member(0));
  CHECK(content(group->member(1)) == all);
  CHECK(content(group->member(2)) == all);
}

TEST_CASE("a leader without a quorum acknowledges no write and serves no linearizable read") {
  const TempDir dir;
  const auto group = open_group(dir.path(), {});
  must_put(*group, "k", "before");
  const int old = group->leader();
  group->cut_off(old, true);
  const auto outcome = group->member(old).txn_wait({{}, {put("k", "alone")}});
  REQUIRE_FALSE(outcome.ok());
  const Result<void> fresh = barrier(group->member(old));
  REQUIRE_FALSE(fresh.ok());
  CHECK(fresh.error().code == ErrorCode::kUnavailable);
  CHECK(group->member(old).get("k").value()->value == "before");  // reads without a barrier still work
  must_put_without(*group, old, "k", "after");
  group->cut_off(old, false);
  while (!barrier(group->member(old)).ok()) {
  }
  CHECK(group->member(old).get("k").value()->value == "after");
}

TEST_CASE("a member that is behind the leader's log gets the state, and its watches continue") {
  const TempDir dir;
  GroupOptions options;
  options.log_segment_bytes = 16 << 10;
  options.checkpoint_log_bytes = 8 << 10;
  options.limits.retention_ms = 0;
  const auto group = open_group(dir.path(), options);
  must_put(*group, "first", "1");
  const int behind = (group->leader() + 1) % 3;
  while (!barrier(group->member(behind)).ok()) {
  }
  const Revision seen = group->member(behind).revision();
  const auto watcher = group->member(behind).watch("", seen).value();
  auto woken = std::make_shared<std::atomic<bool>>(false);
  watcher->arm([woken] { *woken = true; });
  group->cut_off(behind, true);
  for (int i = 0; i < 200; ++i)
    must_put_without(*group, behind, "k" + std::to_string(i % 50), std::string(1000, 'x'));
  must_put_without(*group, behind, "last", "2");
  REQUIRE(soon_forgets(*group, group->applied(behind)));
  group->cut_off(behind, false);
  while (!barrier(group->member(behind)).ok()) {
  }
  const auto last = group->member(behind).get("last");
  REQUIRE(last.ok());
  Revision progress = 0;
  const auto events = drain(watcher.get(), 20, &progress).value();
  REQUIRE_FALSE(events.empty());
  Revision expected = seen;
  for (const auto& event : events) REQUIRE(event->revision == ++expected);  // no duplicates and no gaps
  CHECK(progress >= (*last)->mod_revision);
  CHECK(*woken);
  CHECK(content(group->member(behind)) == content(group->member(group->leader())));
  group->stop(behind);
  group->restart(behind);
  CHECK(content(group->member(behind)) == content(group->member(group->leader())));
}

TEST_CASE("a state is transferred over a real connection") {
  const TempDir dir;
  GroupOptions options;
  options.tls = true;
  options.log_segment_bytes = 16 << 10;
  options.checkpoint_log_bytes = 8 << 10;
  const auto group = open_group(dir.path(), options);
  must_put(*group, "first", "1");
  const int behind = (group->leader() + 1) % 3;
  while (!barrier(group->member(behind)).ok()) {
  }
  const std::uint64_t had = group->applied(behind);
  group->stop(behind);
  for (int i = 0; i < 200; ++i)
    must_put_without(*group, behind, "k" + std::to_string(i % 50), std::string(1000, 'x'));
  REQUIRE(soon_forgets(*group, had));
  group->restart(behind);
  CHECK(content(group->member(behind)) == content(group->member(group->leader())));
}

// Returns how long a read that arrived without a leader still waited after a leader was elected.
std::int64_t waited_on_ms(GroupStore& group) {
  Clock& clock = system_clock();
  const int old = group.leader();
  Store& other = group.member((old + 1) % 3);
  const StoreAdmin* const admin = admin_of(other);
  const std::uint64_t before = admin->status().leader;
  group.cut_off(old, true);
  std::promise<std::int64_t> answered;
  other.barrier([&](const Result<void>& outcome) {
    REQUIRE(outcome.ok());
    answered.set_value(clock.now_ms());
  });
  std::uint64_t leader = before;
  while (leader == before || leader == 0) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
    leader = admin->status().leader;
  }
  const std::int64_t known_ms = clock.now_ms();
  const std::int64_t waited_ms = answered.get_future().get() - known_ms;
  group.cut_off(old, false);
  while (!barrier(group.member(old)).ok()) {
  }
  return waited_ms;
}

TEST_CASE("a read that waits for a leader goes on as soon as there is one") {
  const TempDir dir;
  GroupOptions options;
  options.tick_ms = 100;  // a read is retried every second
  options.patience_ticks = 600;
  const auto group = open_group(dir.path(), options);
  must_put(*group, "k", "v");
  std::vector<std::int64_t> waited_ms;
  for (int round = 0; round < 7; ++round) waited_ms.push_back(waited_on_ms(*group));
  std::sort(waited_ms.begin(), waited_ms.end());
  CAPTURE(waited_ms);
  // Checks five of seven reads. If reads were only retried periodically, more than half of them would take
  // longer.
  CHECK(waited_ms[4] <= 400);
}

TEST_CASE("a leader whose disk is full hands over to a member that can write") {
  const TempDir dir;
  std::vector<std::unique_ptr<FaultEnv>> disks;
  GroupOptions options;
  for (std::uint64_t i = 0; i < 3; ++i) {
    disks.push_back(std::make_unique<FaultEnv>(i));
    options.logs.push_back(disks.back().get());
  }
  const auto group = open_group(dir.path(), options);
  must_put(*group, "k", "before");
  const int full = group->leader();
  disks[static_cast<std::size_t>(full)]->set_space(0);
  Store& other = group->member((full + 1) % 3);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  int written = 0;
  while (written < 200 && std::chrono::steady_clock::now() < deadline)
    written += other.txn_wait({{}, {put("k", std::string(1000, 'x'))}}).ok() ? 1 : 0;
  CHECK(written == 200);  // more writes than fit into the last log segment
  CHECK(group->leader() != full);
  disks[static_cast<std::size_t>(full)]->set_space(std::nullopt);
  CHECK(content(group->member(full)) == content(other));
}

// Whether the store soon reports this value of `serving`, which load balancers use.
bool comes_to(Store& store, bool serving) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (store.stats().serving != serving && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return store.stats().serving == serving;
}

TEST_CASE("a member that can receive but not send reports that it does not serve") {
  const TempDir dir;
  const auto group = open_group(dir.path(), {});
  const int leader = group->leader(), other = (leader + 1) % 3;
  REQUIRE(comes_to(group->member(other), true));
  group->mute(other, true);
  CHECK(comes_to(group->member(other), false));
  CHECK(group->member(other).stats().not_serving_reason.contains("reads fail"));
  CHECK(group->member(leader).stats().serving);
  group->mute(other, false);
  CHECK(comes_to(group->member(other), true));
}

TEST_CASE("a follower whose disk is full soon refuses reads with the reason") {
  const TempDir dir;
  std::vector<std::unique_ptr<FaultEnv>> disks;
  GroupOptions options;
  options.patience_ticks = 3000;           // a read without any answer fails after 60 s
  options.checkpoint_log_bytes = 1 << 20;  // the follower gets log entries, not state transfers
  for (std::uint64_t i = 0; i < 3; ++i) {
    disks.push_back(std::make_unique<FaultEnv>(i));
    options.logs.push_back(disks.back().get());
  }
  const auto group = open_group(dir.path(), options);
  const int full = (group->leader() + 1) % 3;
  disks[static_cast<std::size_t>(full)]->set_space(0);
  // Writes more than fits into the open log segment and the spare segments.
  for (int i = 0; i < 400; ++i) must_put_without(*group, full, "k", std::string(1000, 'x'));
  const auto began = std::chrono::steady_clock::now();
  const Result<void> fresh = barrier(group->member(full));
  REQUIRE_FALSE(fresh.ok());
  CHECK(fresh.error().code == ErrorCode::kUnavailable);
  CHECK(fresh.error().message.contains("space"));
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(40));
  CHECK(comes_to(group->member(full), false));
  disks[static_cast<std::size_t>(full)]->set_space(std::nullopt);
  CHECK(comes_to(group->member(full), true));
  CHECK(content(group->member(full)) == content(group->member(group->leader())));
}

TEST_CASE("a member that is off does not keep the others from taking new data") {
  const TempDir dir;
  const auto group = open_group(dir.path(), {});
  const int lost = (group->leader() + 1) % 3, other = (group->leader() + 2) % 3;
  // The member's last report says that its disk is full.
  must_put(*group, "coxswain/room/" + std::to_string(lost + 1), "3 store");
  const auto taken = [&](const std::string& key) {
    return group->member(other).txn_wait({{}, {put(key, "data")}}).ok();
  };
  for (int i = 0; i < 500; ++i) {  // the store reads the free-space reports only periodically
    const auto done = group->member(other).txn_wait({{}, {put("first-" + std::to_string(i), "data")}});
    if (!done.ok() && done.error().code == ErrorCode::kResourceExhausted) break;
  }
  for (int i = 0; i < 100; ++i) {  // the full member's row counts as long as that member answers
    CHECK_FALSE(taken("early-" + std::to_string(i)));
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  group->stop(lost);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  bool written = false;
  for (int i = 0; !written && std::chrono::steady_clock::now() < deadline; ++i)
    written = taken("new-" + std::to_string(i));
  CHECK(written);
}

TEST_CASE("leadership goes to a member that answers") {
  const TempDir dir;
  const auto group = open_group(dir.path(), {});
  must_put(*group, "k", "v");
  const int leader = group->leader();
  for (int i = 0; i < 3; ++i)
    while (!barrier(group->member(i)).ok()) {
    }
  // This follower has all entries, and the highest id among the followers.
  const int off = leader == 2 ? 1 : 2;
  group->stop(off);
  // Give the leader time to notice that the follower is down.
  std::this_thread::sleep_for(std::chrono::milliseconds(1000));
  Result<std::uint64_t> moved = make_error(ErrorCode::kUnavailable, "not tried");
  int from = 0;
  for (int tries = 0; tries < 3 && !moved.ok(); ++tries) {  // On a slow machine, the leader may notice later.
    from = group->leader();                                 // the leader may have changed meanwhile
    std::promise<Result<std::uint64_t>> promise;
    admin_of(group->member(from))->transfer_leader(0, [&](Result<std::uint64_t> outcome) {
      promise.set_value(std::move(outcome));
    });
    moved = promise.get_future().get();
  }
  INFO((moved.ok() ? "" : moved.error().message));
  REQUIRE(moved.ok());
  CHECK(static_cast<int>(*moved) - 1 == 3 - from - off);
}

TEST_CASE("reads on any member see all previously acknowledged writes, across leader changes") {
  const TempDir dir;
  const auto group = open_group(dir.path(), {});
  must_put(*group, "n", "0");
  std::atomic<int> acknowledged{0};
  std::atomic<bool> stop{false};
  std::atomic<int> stale{0};
  std::vector<std::thread> readers;
  for (int r = 0; r < 3; ++r) {
    readers.emplace_back([&, r] {
      while (!stop) {
        const int at_least = acknowledged;
        if (!barrier(group->member(r)).ok()) continue;
        if (std::stoi(std::string(group->member(r).get("n").value()->value)) < at_least) ++stale;
      }
    });
  }
  for (int i = 1; i <= 60; ++i) {
    if (i % 20 == 0) {
      const int old = group->leader();
      group->cut_off(old, true);
      must_put_without(*group, old, "other", "x");
      group->cut_off(old, false);
    }
    must_put(*group, "n", std::to_string(i));
    acknowledged = i;
  }
  stop = true;
  for (auto& reader : readers) reader.join();
  CHECK(stale == 0);
}

}  // namespace
}  // namespace coxswain::store::testing
