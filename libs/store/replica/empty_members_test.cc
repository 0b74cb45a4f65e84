// Tests that members with lost disks do not begin an empty cluster while another member has the data.
#include <filesystem>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/store/env/env.h"
#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

namespace {

// A disk on which a member begins to load its data only when `go` is ready.
struct HeldEnv : Env {
  Result<std::unique_ptr<File>> open(const std::string& path, bool create) override {
    if (path.ends_with("/FORMAT")) go.wait();
    return real.open(path, create);
  }
  Result<std::vector<std::string>> list(const std::string& dir) override { return real.list(dir); }
  Result<void> make_dir(const std::string& dir) override { return real.make_dir(dir); }
  Result<void> remove(const std::string& path) override { return real.remove(path); }
  Result<void> rename(const std::string& from, const std::string& to) override {
    return real.rename(from, to);
  }
  Result<void> sync_dir(const std::string& dir) override { return real.sync_dir(dir); }
  Result<std::unique_ptr<File>> open_dir(const std::string& dir) override { return real.open_dir(dir); }
  Result<DiskSpace> space(const std::string& dir) override { return real.space(dir); }
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override { return real.lock(path); }

  Env& real = posix_env();
  std::shared_future<void> go;
};

}  // namespace

TEST_CASE("a first member that has lost its disk starts no cluster beside the members that it added",
          "[open-group]") {
  Cluster cluster;
  const GroupStoreOptions flags = cluster.grow_to_three()[1];  // these flags name no other member
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  cluster.close(1);
  cluster.wipe(1);
  cluster.open(1, flags);
  CHECK(cluster.says(1, "has data of another cluster"));
  CHECK_FALSE(cluster.put(1, "key", "other").ok());
  CHECK(cluster.get(2, "key") == "value");
}

TEST_CASE("the group recognises a first member that has lost its disk, regardless of its ids",
          "[open-group]") {
  Cluster cluster;
  GroupStoreOptions flags = cluster.grow_to_three()[1];
  for (int i = 0; i < 20; ++i)
    REQUIRE(eventually([&] { return cluster.put(2, "key-" + std::to_string(i), "value").ok(); }));
  cluster.close(1);
  cluster.wipe(1);
  SECTION("its flags have the id of the cluster") { flags.cluster_id = cluster.admin(2).status().cluster_id; }
  SECTION("the others look for the member that has replaced it") {
    cluster.replace(2, 1);
    cluster.wipe(1);
  }
  cluster.open(1, flags);
  CHECK(cluster.says(1, "has data of another cluster"));
  CHECK_FALSE(cluster.put(1, "key-0", "other").ok());
  CHECK(cluster.get(2, "key-0") == "value");
}

TEST_CASE("a first member that has lost its disk does not vote for a member that has never met it",
          "[open-group]") {
  Cluster cluster;
  cluster.open_without(3);
  REQUIRE(eventually([&] { return cluster.put(1, "old", "value").ok(); }));
  cluster.close(2);
  cluster.open(3, cluster.of_three(3), milliseconds(1));
  REQUIRE(eventually([&] { return cluster.put(1, "new", "value").ok(); }));
  for (const std::uint64_t id : {1, 3}) cluster.close(id);
  cluster.wipe(3);
  for (std::uint64_t id = 2; id <= 3; ++id) {
    GroupStoreOptions flags = cluster.of_three(id);
    flags.election_timeout_ms = 100;
    cluster.open(id, flags);
  }
  std::this_thread::sleep_for(milliseconds(2500));  // earlier releases waited for 15 election time-outs
  REQUIRE(cluster.admin(2).status().leader == 0);
  CHECK(cluster.says(3, "member 3 has an empty data directory, and waits for member 1:"));
  cluster.close(2);
  for (std::uint64_t id = 1; id <= 2; ++id) cluster.open(id, cluster.of_three(id));
  CHECK(cluster.get(2, "new") == "value");
}

TEST_CASE("a member that joins with an empty directory gives no vote", "[open-group]") {
  Cluster cluster;
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.restore(id, 10);
  for (std::uint64_t id = 1; id <= 2; ++id) cluster.open(id, cluster.of_restored(id));
  REQUIRE(eventually([&] { return cluster.put(1, "new", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 2; ++id) cluster.close(id);
  cluster.wipe(2);
  std::filesystem::remove(cluster.dir(3) + "/RESTORED");  // as if an earlier release had restored it
  GroupStoreOptions joining = cluster.of_restored(2);
  joining.join = true;  // the flag that `member add` printed before the restore
  cluster.open(2, joining);
  cluster.open(3, cluster.of_restored(3));          // member 3 has never met member 2, and accepts it
  std::this_thread::sleep_for(milliseconds(1500));  // several elections
  REQUIRE(cluster.admin(3).status().leader == 0);
  CHECK(cluster.says(2, "no leader has sent it data yet"));
  cluster.open(1, cluster.of_restored(1));
  CHECK(cluster.get(3, "new") == "value");
}

TEST_CASE("empty members wait for a member with data that is still starting", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.wipe(id);
  cluster.move(1);
  GroupStoreOptions slow = cluster.of_three(1);
  slow.election_timeout_ms = 60'000;  // member 1 probes its earlier address for 15 election time-outs
  cluster.open(1, slow);
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_three(id));
  for (std::uint64_t id = 2; id <= 3; ++id)
    CHECK(cluster.says(id, "it is still starting, and may have data"));
}

TEST_CASE("empty members wait for a restored member during its first start", "[open-group]") {
  Cluster cluster;
  cluster.restore(1, 10);  // `coxctl store member force-alone` has the same effect
  HeldEnv disk;
  GroupStoreOptions slow = cluster.of_restored(1);
  slow.local.env = &disk;
  std::future<bool> started;
  std::promise<void> go;  // destroyed first, so that a failed test does not wait for the start
  disk.go = go.get_future().share();
  started = std::async(std::launch::async, [&slow] { return open_group_store(slow).ok(); });
  cluster.open(2, cluster.of_three(2));
  CHECK(cluster.says(2, "is still starting"));
  go.set_value();
  CHECK(started.get());
}

TEST_CASE("a restored group takes no empty directory for one of its first members", "[open-group]") {
  Cluster cluster;
  for (const std::uint64_t id : {1u, 3u}) cluster.restore(id, 10);
  for (const std::uint64_t id : {1u, 3u}) cluster.open(id, cluster.of_restored(id));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  GroupStoreOptions flags = cluster.of_restored(2);
  flags.join = GENERATE(false, true);
  cluster.open(2, flags);
  REQUIRE(eventually([&] { return cluster.told("began with a snapshot") || cluster.has(2, "key"); }));
  REQUIRE_FALSE(cluster.has(2, "key"));
  cluster.close(2);
  SECTION("it is restored, too") {
    cluster.restore(2, 10);
    cluster.open(2, flags);
    CHECK(eventually([&] { return cluster.has(2, "key"); }));
  }
  SECTION("it is removed, and a new member is added") {
    REQUIRE(cluster.remove(1, 2).ok());
    REQUIRE(cluster.add(1, 4).ok());
    GroupStoreOptions joining = cluster.options(4, {1, 3});
    joining.cluster_id = flags.cluster_id;
    joining.join = true;
    cluster.open(4, joining);
    CHECK(eventually([&] { return cluster.has(4, "key"); }));
  }
}

// Earlier releases did not write the file RESTORED.
TEST_CASE("empty members let a member that an earlier release has restored become the leader",
          "[open-group]") {
  for (int round = 0; round < 4; ++round) {
    Cluster cluster;
    cluster.restore(1, 10);
    std::filesystem::remove(cluster.dir(1) + "/RESTORED");
    for (std::uint64_t id = 3; id >= 1; --id) cluster.open(id, cluster.of_restored(id));
    CHECK(cluster.leader() == 1);
    REQUIRE(eventually([&] { return cluster.put(3, "key", "value").ok(); }));
    for (std::uint64_t id = 1; id <= 3; ++id) {
      CHECK(cluster.get(id, "key") == "value");
      CHECK(cluster.has(id, "key-110"));
    }
  }
}

TEST_CASE("an empty member does not choose between two histories", "[open-group]") {
  Cluster cluster;
  for (std::uint64_t id = 1; id <= 2; ++id) cluster.restore(id, 10 * static_cast<int>(id));
  for (std::uint64_t id = 1; id <= 2; ++id) std::filesystem::remove(cluster.dir(id) + "/RESTORED");
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, cluster.of_restored(id));
  CHECK(cluster.says(3, "members 1 and 2 have the data of two clusters"));
  CHECK_FALSE(cluster.put(3, "key", "value").ok());
  for (std::uint64_t id = 1; id <= 3; ++id) CHECK(cluster.admin(id).status().leader == 0);
}

TEST_CASE("removed members begin no cluster beside the surviving cluster", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  for (std::uint64_t id = 2; id <= 3; ++id) {
    REQUIRE(cluster.remove(1, id).ok());
    cluster.close(id);
    cluster.wipe(id);
  }
  const milliseconds limit(4500);
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_three(id), limit);
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.says(id, "member 1 refuses it"));
  std::this_thread::sleep_for(limit + milliseconds(1000));  // the limit is only for members that are silent
  for (std::uint64_t id = 2; id <= 3; ++id) CHECK(cluster.admin(id).status().leader == 0);
  REQUIRE(eventually([&] { return cluster.put(1, "key", "still").ok(); }));
}

}  // namespace coxswain::store::testing
