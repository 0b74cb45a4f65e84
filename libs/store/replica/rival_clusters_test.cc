// Tests which of two clusters stops when they meet.
#include <algorithm>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

TEST_CASE("restoring a backup on a removed machine does not stop the last member", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  for (std::uint64_t id = 2; id <= 3; ++id) {
    REQUIRE(cluster.remove(1, id).ok());
    cluster.close(id);
  }
  cluster.restore(2, 100, /*alone=*/true);  // more objects than member 1 has
  cluster.open(2, cluster.of_restored(2));  // its flags still name member 1
  REQUIRE(eventually([&] { return !cluster[1].stats().alarm.empty(); }));
  std::this_thread::sleep_for(milliseconds(300));  // member 1 decides at its next tick
  CHECK_FALSE(cluster.told("began alone"));
  CHECK(cluster.put(1, "key", "still").ok());
}

TEST_CASE("restoring a backup on a learner's machine does not stop the only voter", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.add(1, 2).ok());
  cluster.restore(2, 100, /*alone=*/true);
  cluster.open(2, cluster.of_restored(2));
  REQUIRE(eventually([&] { return !cluster[1].stats().alarm.empty(); }));
  std::this_thread::sleep_for(milliseconds(300));  // member 1 decides at its next tick
  CHECK_FALSE(cluster.told("began alone"));
  CHECK(cluster.put(1, "key", "still").ok());
}

TEST_CASE("two clusters that began with the same members do not merge", "[open-group]") {
  Cluster cluster;
  cluster.open_without(3);
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 2; ++id) cluster.close(id);
  cluster.wipe(2);
  cluster.open_without(1);
  REQUIRE(eventually([&] { return cluster.put(3, "new", "value").ok(); }));
  for (int i = 0; i < 20; ++i)
    REQUIRE(eventually([&] { return cluster.put(3, "new-" + std::to_string(i), "value").ok(); }));
  cluster.open(1, cluster.of_three(1));
  CHECK(cluster.says(3, "member 3 and member 1 have the data of two clusters"));
  CHECK(cluster.says(1, "the data of two clusters"));
  CHECK_FALSE(cluster.put(3, "new", "other").ok());
  CHECK_FALSE(cluster.put(1, "key", "other").ok());
  CHECK(cluster.has(1, "key"));
  CHECK_FALSE(cluster.has(1, "new-1"));
  CHECK(cluster.has(3, "new-19"));
  CHECK_FALSE(cluster.has(3, "key"));
}

TEST_CASE("a third member that is started with a wrong list does not stop the two others", "[open-group]") {
  Cluster cluster;
  cluster.open_without(3);
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  cluster.open(3, cluster.options(3, {}));
  CHECK(cluster.says(3, "has data of another cluster"));
  // The other members connect to the third member several times a second.
  std::this_thread::sleep_for(milliseconds(1000));
  for (std::uint64_t id = 1; id <= 2; ++id) {
    CHECK(eventually([&] { return cluster.put(id, "key", "still").ok(); }));
    CHECK(eventually([&] { return cluster[id].stats().serving; }));
  }
}

TEST_CASE("an empty cluster does not stop a member that was alone and has data", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  for (int i = 0; i < 20; ++i)
    REQUIRE(eventually([&] { return cluster.put(1, "key-" + std::to_string(i), "value").ok(); }));
  cluster.close(1);
  cluster.open_without(1);
  REQUIRE(eventually([&] { return cluster.put(2, "new", "value").ok(); }));
  cluster.open(1, cluster.options(1, {}));
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.says(id, "the data of two clusters"));
  CHECK(eventually([&] { return cluster.put(1, "key-0", "still").ok(); }));
  CHECK_FALSE(cluster.put(2, "new", "other").ok());
}

TEST_CASE("an empty cluster of members that were removed stops when the data is back", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  for (std::uint64_t id = 2; id <= 3; ++id) {
    REQUIRE(cluster.remove(1, id).ok());
    cluster.close(id);
    cluster.wipe(id);
  }
  cluster.close(1);
  cluster.open_without(1);
  REQUIRE(eventually([&] { return cluster.put(2, "new", "value").ok(); }));
  const auto watcher = cluster[2].watch("", 0).value();
  cluster.open(1, cluster.of_three(1));
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.says(id, "the data of two clusters"));
  // Clients that accept data of any age must not conclude that their objects are gone.
  CHECK(eventually([&] { return !watcher->poll(10).ok(); }));
  CHECK_FALSE(cluster[2].watch("", 0).ok());
  CHECK_FALSE(cluster[2].range({}).ok());
  CHECK(cluster[2].get("key").error().code == ErrorCode::kUnavailable);
  CHECK_FALSE(cluster.put(2, "new", "other").ok());
  CHECK(cluster.get(1, "key") == "value");
  CHECK(eventually([&] { return cluster.put(1, "key", "still").ok(); }));
}

TEST_CASE("old copies of removed members form no cluster beside the surviving cluster", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "old").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  const bool started_again = GENERATE(true, false);
  for (std::uint64_t id = 2; id <= 3; ++id) {
    if (started_again) cluster.close(id);
    cluster.keep_copy(id);
    if (started_again) cluster.open(id, cluster.of_three(id));
    REQUIRE(cluster.get(id, "key") == "old");
  }
  for (std::uint64_t id = 2; id <= 3; ++id) {
    REQUIRE(cluster.remove(1, id).ok());
    cluster.put_copy_back(id);
  }
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_three(id));
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.says(id, "neither votes nor serves"));
  CHECK_FALSE(cluster.put(2, "key", "other").ok());
}

TEST_CASE("an empty cluster stops when the replacement of a first member has data", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(2, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(2));
  const GroupStoreOptions flags = cluster.of_three(1);
  cluster.close(1);
  cluster.wipe(1);
  const std::uint64_t fresh = cluster.replace(2, 1);
  cluster.open(1, cluster.restarted(flags));
  REQUIRE(eventually([&] {
    const GroupStatus status = cluster.admin(2).status();
    return std::any_of(status.members.begin(), status.members.end(),
                       [&](const MemberStatus& member) { return member.record.id == fresh && member.votes; });
  }));
  REQUIRE(cluster.get(1, "key") == "value");
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.wipe(id);

  SECTION("which comes later") {
    cluster.open_without(1);
    REQUIRE(eventually([&] { return cluster.put(2, "new", "value").ok(); }));
    cluster.open(1, cluster.restarted(flags));
  }
  SECTION("which is there") {
    cluster.open(1, cluster.restarted(flags));
    for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_three(id));
  }
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.says(id, "data of"));
  CHECK_FALSE(cluster.put(2, "new", "other").ok());
  CHECK(cluster.has(1, "key"));
}

TEST_CASE("an empty cluster stops when a first member has data of another cluster id", "[open-group]") {
  Cluster cluster;
  cluster.open_without(1);
  REQUIRE(eventually([&] { return cluster.put(2, "new", "value").ok(); }));
  cluster.restore(1, 10);  // `coxctl store member force-alone` has the same effect
  cluster.open(1, cluster.of_restored(1));
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.says(id, "the data of two clusters"));
  CHECK_FALSE(cluster.put(2, "new", "other").ok());
  CHECK(cluster.has(1, "key-110"));
}

}  // namespace coxswain::store::testing
