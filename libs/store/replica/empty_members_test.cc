// Tests that members with lost disks do not begin an empty cluster while another member has the data, and
// that different histories never mix.
#include <algorithm>
#include <atomic>
#include <filesystem>
#include <future>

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

// Restores a group of three, and waits until all its members know the directories of each other.
void restore_three(Cluster& cluster) {
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.restore(id, 10);
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, cluster.of_restored(id));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id) REQUIRE(cluster.all_have_said_who_they_are(id));
}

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
      if (text.find("member 1 had another data directory") != std::string::npos) refused[id] = true;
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
