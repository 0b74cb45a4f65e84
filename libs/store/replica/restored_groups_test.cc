// Tests that the members of different restores never become one group.
#include <atomic>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

namespace {

// Restores a group of three, and waits until all its members know the directories of each other.
void restore_three(Cluster& cluster) {
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.restore(id, 10);
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, cluster.of_restored(id));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id) REQUIRE(cluster.all_have_said_who_they_are(id));
}

}  // namespace

TEST_CASE("a group is restored a second time, one member after the other", "[open-group]") {
  Cluster cluster;
  restore_three(cluster);
  for (std::uint64_t id = 1; id <= 3; ++id) {
    cluster.restore(id, 10);  // the cluster id is the same, and the other members still run
    cluster.open(id, cluster.of_restored(id));
    std::this_thread::sleep_for(milliseconds(500));
  }
  for (std::uint64_t id = 1; id <= 3; ++id) {
    const bool writes = eventually([&] { return cluster.put(id, "key", "again").ok(); });
    INFO("member " << id << " says: " << cluster[id].stats().not_serving_reason);
    CHECK(writes);
    CHECK(cluster.has(id, "key-110"));
  }
}

TEST_CASE("a restored member does not record members of an earlier restore that only connect to it",
          "[open-group]") {
  std::atomic<bool> refused[4] = {};
  Cluster cluster;
  restore_three(cluster);
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
  for (std::uint64_t id = 2; id <= 3; ++id) {
    GroupStoreOptions unreachable = cluster.of_restored(id);
    unreachable.listen_address = "127.0.0.2";  // member 1 never learns that the others refuse it
    unreachable.local.on_event = [&refused, id](const std::string& text) {
      if (text.contains("member 1 had another data directory")) refused[id] = true;
    };
    cluster.open(id, unreachable);
  }
  cluster.restore(1, 10);
  cluster.open(1, cluster.of_restored(1));
  REQUIRE(eventually([&] { return refused[2] && refused[3]; }));
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.restore(id, 10);
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_restored(id));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "again").ok(); }));
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.get(id, "key") == "again");
}

TEST_CASE("a member of an earlier restore that comes back does not stop the later group", "[open-group]") {
  Cluster cluster;
  restore_three(cluster);
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.restore(id, 10);
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_restored(id));
  for (std::uint64_t id = 2; id <= 3; ++id)
    REQUIRE(eventually([&] { return cluster.put(id, "second", "value").ok(); }));
  cluster.open(1, cluster.of_restored(1));
  REQUIRE(eventually([&] {
    return cluster.told("member 2 had another data directory") &&
           cluster.told("member 3 had another data directory");
  }));
  std::this_thread::sleep_for(milliseconds(300));  // members 2 and 3 decide at their next tick
  REQUIRE_FALSE(cluster.told("neither votes nor serves"));
  for (std::uint64_t id = 2; id <= 3; ++id)
    CHECK(eventually([&] { return cluster.put(id, "second", "still").ok(); }));
  CHECK(eventually([&] { return !cluster[1].stats().alarm.empty(); }));
  CHECK(cluster.has(1, "key"));
  CHECK_FALSE(cluster.has(1, "second"));
}

TEST_CASE("a member that is restored beside its running group neither votes nor serves", "[open-group]") {
  Cluster cluster;
  restore_three(cluster);
  cluster.restore(1, 10);
  cluster.open(1, cluster.of_restored(1));
  CHECK(cluster.says(1, "knows another data directory of member 1"));
  CHECK(cluster.get(2, "key") == "value");
}

TEST_CASE("a member of an earlier restore of the same snapshot stops, and keeps its writes", "[open-group]") {
  Cluster cluster;
  const auto restore_and_write = [&cluster](std::uint64_t first, const std::string& key) {
    for (const std::uint64_t id : {first, first + 1}) cluster.restore(id, 10);
    for (const std::uint64_t id : {first, first + 1}) cluster.open(id, cluster.of_restored(id));
    for (int i = 0; i < 3; ++i) REQUIRE(eventually([&] { return cluster.put(first, key, "value").ok(); }));
  };
  restore_and_write(1, "first");
  cluster.close(1);
  restore_and_write(2, "second");
  cluster.open(1, cluster.of_restored(1));
  CHECK(eventually([&] {
    (void)cluster.transfer(3, 3);  // member 1 refuses the new directory of member 2
    return cluster.told("member 1 has committed writes that member 3, the leader, does not have");
  }));
  CHECK(cluster.has(1, "first"));
  CHECK(cluster.has(3, "second"));
}

TEST_CASE("restores of one snapshot with different members do not become one group", "[open-group]") {
  Cluster cluster;
  cluster.restore(1, 10, /*alone=*/true);
  GroupStoreOptions alone = cluster.options(1, {});
  alone.cluster_id = "second";
  cluster.open(1, alone);
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  cluster.restore(2, 10);
  cluster.open(2, cluster.of_restored(2));
  CHECK(cluster.says(2, "has the data of another cluster"));
  CHECK(cluster.get(1, "key") == "value");
}

TEST_CASE("a member that is restored alone a second time reports the group of its first restore",
          "[open-group]") {
  Cluster cluster;
  GroupStoreOptions alone = cluster.options(1, {}), joining = cluster.options(2, {1});
  alone.cluster_id = joining.cluster_id = "second";
  joining.join = true;
  cluster.restore(1, 10, /*alone=*/true);
  cluster.open(1, alone);
  REQUIRE(cluster.add(1, 2).ok());
  cluster.open(2, joining);
  REQUIRE(eventually([&] { return cluster.promote(1, 2).ok(); }));
  cluster.restore(1, 10, /*alone=*/true);
  cluster.open(1, alone);
  CHECK(eventually([&] { return !cluster[1].stats().alarm.empty(); }));
}

TEST_CASE("members that were restored from different snapshots do not become one group", "[open-group]") {
  Cluster cluster;
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.restore(id, 10 * static_cast<int>(id));
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, cluster.of_restored(id));
  for (std::uint64_t id = 1; id <= 3; ++id) CHECK(cluster.says(id, "restored from another snapshot"));
  CHECK_FALSE(cluster.put(1, "key", "value").ok());
  cluster.restore(2, 10);  // the same snapshot as member 1, so these two are a majority
  cluster.open(2, cluster.of_restored(2));
  REQUIRE(eventually([&] { return cluster.put(2, "key", "value").ok(); }));
  CHECK(cluster.get(1, "key") == "value");
  CHECK(cluster.says(3, "restored from another snapshot"));
  CHECK(cluster.has(3, "key-130"));
  CHECK_FALSE(cluster.has(3, "key"));
}

}  // namespace coxswain::store::testing
