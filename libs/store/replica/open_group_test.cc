// Tests the normal operation of a group: members are added, removed, replaced and upgraded.
#include <algorithm>
#include <atomic>
#include <filesystem>

#include "libs/store/backup/force_alone.h"
#include "libs/store/backup/rescue.h"
#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

TEST_CASE("all three members serve requests and introduce themselves", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  for (std::uint64_t id = 1; id <= 3; ++id)
    REQUIRE(
        eventually([&] { return cluster.put(id, "key-" + std::to_string(id), std::to_string(id)).ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id)
    for (std::uint64_t key = 1; key <= 3; ++key)
      CHECK(cluster.get(id, "key-" + std::to_string(key)) == std::to_string(key));
  for (std::uint64_t id = 1; id <= 3; ++id) {
    CHECK(eventually([&] {
      const GroupStatus status = cluster.admin(id).status();
      return status.members.size() == 3 && status.members[2].record.client_url == "https://127.0.0.1:6445" &&
             status.members[0].record.data_id != 0 && status.member == id && status.stats.serving;
    }));
  }
}

TEST_CASE("the leader is killed or leaves, and the others continue", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  const std::uint64_t first = cluster.leader();
  const std::uint64_t other = first % 3 + 1;
  REQUIRE(eventually([&] { return cluster.admin(other).status().leader == first; }));
  const auto moved = cluster.transfer(other, other);  // the request goes to a follower
  INFO((moved.ok() ? std::string() : moved.error().message));
  REQUIRE(moved.ok());
  CHECK(*moved == other);
  CHECK(cluster.transfer(other, 9).error().code == ErrorCode::kNotFound);
  cluster.close(other);
  const std::uint64_t third = 6 - first - other;
  REQUIRE(eventually([&] { return cluster.put(third, "after", "the leader left").ok(); }));
  CHECK(cluster.get(first, "after") == "the leader left");
}

TEST_CASE("single-member groups that begin at the same address get different cluster ids", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  const std::string first = cluster.admin(1).status().cluster_id;
  cluster.close(1);
  cluster.open(1, cluster.options(1, {}));
  CHECK(cluster.admin(1).status().cluster_id == first);
  cluster.close(1);
  cluster.wipe(1);
  cluster.open(1, cluster.options(1, {}));
  CHECK(cluster.admin(1).status().cluster_id != first);
}

TEST_CASE("the log that is kept for lagging members has a size limit", "[open-group]") {
  Cluster cluster;
  GroupStoreOptions options = cluster.options(1, {});
  options.local.log_segment_bytes = 64u << 10;
  options.local.checkpoint_log_bytes = 128u << 10;
  options.local.keep_log_bytes = 1u << 20;
  cluster.open(1, options);
  for (int i = 0; i < 8; ++i) {
    for (int k = 0; k < 64; ++k)
      REQUIRE(eventually([&] { return cluster.put(1, "key", std::string(16u << 10, 'v')).ok(); }));
    CHECK(eventually([&] { return cluster.admin(1).status().log_bytes < 2 << 20; }));
  }
}

TEST_CASE("a group of one grows to three and shrinks again", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  REQUIRE(eventually([&] { return cluster.put(1, "before", "alone").ok(); }));
  const std::string id = cluster.admin(1).status().cluster_id;
  for (std::uint64_t next = 2; next <= 3; ++next) {
    const auto added = cluster.add(1, next);
    REQUIRE(added.ok());
    REQUIRE(added->id == next);
    CHECK(cluster.add(1, next).error().code == ErrorCode::kConflict);  // the same address
    GroupStoreOptions joining =
        cluster.options(next, next == 2 ? std::vector<std::uint64_t>{1} : std::vector<std::uint64_t>{1, 2});
    joining.join = true;
    CHECK(open_group_store(joining).error().message.contains("cluster id"));
    joining.cluster_id = id;
    cluster.open(next, joining);
    CHECK(eventually([&] { return cluster.promote(1, next).ok(); }));
    CHECK(cluster.get(next, "before") == "alone");
  }
  CHECK(cluster.admin(3).status().members.size() == 3);
  REQUIRE(eventually([&] { return cluster.put(3, "three", "members").ok(); }));

  // The leader can be removed as well, and is told why the others refuse it.
  const std::uint64_t leader = cluster.leader();
  const std::uint64_t stays = leader % 3 + 1;
  REQUIRE(cluster.remove(stays, leader).ok());
  CHECK(eventually(
      [&] { return cluster[leader].stats().not_serving_reason.contains("was removed from this cluster"); }));
  CHECK(eventually([&] { return cluster.told("removed: member " + std::to_string(leader)); }));
  CHECK(cluster.promote(stays, leader).error().code == ErrorCode::kConflict);
  REQUIRE(eventually([&] { return cluster.put(stays, "two", "members").ok(); }));
  cluster.close(leader);
  const std::uint64_t last = 6 - leader - stays;
  const auto removed = cluster.remove(stays, last);
  INFO((removed.ok() ? "" : removed.error().message));
  REQUIRE(removed.ok());
  cluster.close(last);
  REQUIRE(eventually([&] { return cluster.put(stays, "one", "member").ok(); }));
  CHECK(cluster.remove(stays, stays).error().code == ErrorCode::kConflict);
  // The last member must recover from a kill -9 or a power cut without help from other members.
  cluster.crash(stays);
  cluster.open(stays, cluster.options(stays, {}));
  CHECK(cluster.get(stays, "one") == "member");
  CHECK(cluster.add(stays, 9)->id == 4);  // an id is never reused
}

TEST_CASE("a removal is answered by the leader, and by the removed member itself", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(cluster.all_have_said_who_they_are(1));
  const std::uint64_t leader = cluster.leader(), follower = leader % 3 + 1, third = 6 - leader - follower;
  std::uint64_t asked = leader, removed = third;
  SECTION("the leader is asked") {}
  SECTION("the removed member is asked") { asked = third; }
  SECTION("the leader is asked to remove itself") { removed = leader; }
  const auto answer = cluster.remove(asked, removed);
  CAPTURE(leader, asked, removed);
  INFO((answer.ok() ? "" : answer.error().message));
  REQUIRE(answer.ok());
  for (const std::uint64_t id : {leader, follower, third}) {
    if (id != removed)
      CHECK(eventually([&] { return !cluster.admin(id).status().members.at(removed - 1).in_group; }));
  }
  CHECK(eventually([&] { return cluster.told("removed: member " + std::to_string(removed)); }));
}

TEST_CASE("a member that was never started gets no vote", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.add(1, 2).ok());
  cluster.admin(1).promote_member(2, [](const Result<MemberRecord>&) {});
  // A leader without a quorum would step down within this time.
  std::this_thread::sleep_for(milliseconds(3 * 300));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "still").ok(); }));
  CHECK_FALSE(cluster.admin(1).status().members.at(1).votes);
  GroupStoreOptions joining = cluster.options(2, {1});
  joining.join = true;
  joining.cluster_id = cluster.admin(1).status().cluster_id;
  cluster.open(2, joining);
  CHECK(eventually([&] { return cluster.admin(1).status().members.at(1).votes; }));
  CHECK(cluster.get(2, "key") == "still");
}

TEST_CASE("a member that has lost its disk gets no vote", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.add(1, 2).ok());
  GroupStoreOptions joining = cluster.options(2, {1});
  joining.join = true;
  joining.cluster_id = cluster.admin(1).status().cluster_id;
  cluster.open(2, joining);
  REQUIRE(cluster.all_have_said_who_they_are(1));
  REQUIRE(cluster.get(2, "key") == "value");
  cluster.close(2);
  cluster.wipe(2);
  // The leader heard from member 2 a moment ago, when that member still had all entries.
  cluster.admin(1).promote_member(2, [](const Result<MemberRecord>&) {});
  cluster.open(2, joining);
  // A leader without a quorum would step down within this time.
  std::this_thread::sleep_for(milliseconds(3 * 300));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "still").ok(); }));
  CHECK_FALSE(cluster.admin(1).status().members.at(1).votes);
}

TEST_CASE("the rescue of a member warns that others may have later writes", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
  std::filesystem::remove_all(cluster.dir(1) + "/state");  // as if the state had never been flushed
  const auto rescued = rescue_store({cluster.dir(1)}, [](std::string_view) { return Result<void>(); });
  REQUIRE(rescued.ok());
  CHECK_FALSE(rescued->has_gaps);
  REQUIRE(rescued->warnings.size() == 1);
  CHECK_THAT(rescued->warnings.front(), Catch::Contains("one member of a group"));
}

TEST_CASE("no id is given again after force-alone", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
  {
    const auto forced = ForceAlone::open(cluster.dir(1));
    REQUIRE(forced.ok());
    REQUIRE((*forced)->finish().ok());
  }
  cluster.open(1, cluster.of_three(1));
  CHECK(cluster.get(1, "key") == "value");
  CHECK(cluster.add(1, 9)->id == 4);
}

// `coxctl store member replace` needs these records when the disk of the member is lost.
TEST_CASE("after force-alone, the member list still shows which member the survivor replaced",
          "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  REQUIRE(eventually([&] { return cluster.transfer(1, 1).ok(); }));
  cluster.close(2);
  REQUIRE(cluster.replace(1, 2) == 4);
  const GroupStoreOptions flags = cluster.restarted(cluster.of_three(2));
  cluster.open(4, flags);
  REQUIRE(cluster.get(4, "key") == "value");
  for (const std::uint64_t id : {1, 3, 4}) cluster.close(id);
  {
    const auto forced = ForceAlone::open(cluster.dir(2));
    REQUIRE(forced.ok());
    REQUIRE((*forced)->finish().ok());
  }
  cluster.open(4, flags);
  REQUIRE(cluster.get(4, "key") == "value");
  const std::vector<MemberStatus> members = cluster.admin(4).status().members;
  REQUIRE(members.size() == 2);
  CHECK(members[0].record.id == 2);
  CHECK(members[0].record.role == MemberRole::kRemoved);
  CHECK(members[0].record.peer_address == flags.members.back().peer_address);
}

TEST_CASE("a member votes until its removal takes effect", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  cluster.connect_as_stranger(2);
  cluster.close(3);
  std::this_thread::sleep_for(milliseconds(4 * 300));  // lets the leader notice that the member is down
  // The removal waits, because member 1 alone is not a majority of the two remaining members.
  cluster.admin(1).remove_member(2, [](const Result<MemberRecord>&) {});
  REQUIRE(eventually(
      [&] { return cluster.admin(2).status().members.at(1).record.role == MemberRole::kRemoved; }));
  cluster.close(1);
  REQUIRE(eventually([&] { return cluster.admin(2).status().leader == 0; }));
  std::this_thread::sleep_for(milliseconds(300));
  CHECK_FALSE(cluster.told("removed: member 2"));
  cluster.open(1, cluster.of_three(1));
  CHECK(eventually([&] { return cluster.get(1, "key") == "value"; }));
  cluster.open(3, cluster.of_three(3));
  CHECK(eventually([&] { return cluster.told("removed: member 2"); }));
  REQUIRE(eventually([&] { return cluster.put(3, "key", "of two").ok(); }));
}

// Writes more data than fits into one Raft message. The last key is "last".
void write_much(Cluster& cluster, std::uint64_t at) {
  for (int i = 0; i < 40; ++i)
    REQUIRE(eventually([&] { return cluster.put(at, "large", std::string(100'000, 'x')).ok(); }));
  REQUIRE(eventually([&] { return cluster.put(at, "last", "value").ok(); }));
}

TEST_CASE("a new member does not treat a pending removal as complete", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(cluster.all_have_said_who_they_are(1));
  cluster.close(3);
  REQUIRE(eventually([&] { return cluster.transfer(1, 2).ok(); }));
  write_much(cluster, 1);
  cluster.admin(1).remove_member(2, [](const Result<MemberRecord>&) {});
  REQUIRE(eventually(
      [&] { return cluster.admin(2).status().members.at(1).record.role == MemberRole::kRemoved; }));
  write_much(cluster, 1);
  REQUIRE(cluster.add(1, 4).ok());
  GroupStoreOptions joining = cluster.options(4, {1, 2, 3});
  joining.join = true;
  joining.cluster_id = cluster.admin(1).status().cluster_id;
  cluster.open(4, joining);
  REQUIRE(eventually([&] { return cluster.has(4, "coxswain/members/4") || cluster.told("removed: "); }));
  REQUIRE_FALSE(cluster.told("removed: "));
  CHECK(cluster.get(4, "last") == "value");
  // Member 4 began with a state transfer, so it never saw the member list without the voters.
  CHECK(cluster.admin(4).status().log_first_index > 1);
}

TEST_CASE("new members with the flags of first members never take themselves for voters", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  write_much(cluster, 1);
  for (std::uint64_t id = 2; id <= 3; ++id) {
    REQUIRE(cluster.add(1, id).ok());
    GroupStoreOptions flags = cluster.of_three(id);
    flags.cluster_id = cluster.admin(1).status().cluster_id;
    cluster.open(id, flags);
    GroupStatus first;
    REQUIRE(eventually([&] { return (first = cluster.admin(id).status()).applied_index > 0; }));
    CHECK(first.log_first_index > 1);  // the member began with a complete state, not a partial log
    CHECK_FALSE(first.members.at(id - 1).votes);
    CHECK(cluster.get(id, "last") == "value");
  }
}

TEST_CASE("members find each other when their machines have new addresses", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  SECTION("all of them") {
    for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
    for (std::uint64_t id = 1; id <= 3; ++id) cluster.move(id);
    cluster.open_three();
  }
  SECTION("all of them, and one took the place of another one") {
    cluster.close(2);
    cluster.wipe(2);
    cluster.replace(1, 2);
    cluster.open(2, cluster.restarted(cluster.of_three(2)));
    REQUIRE(eventually([&] { return cluster.get(2, "key") == "value"; }));
    for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
    for (std::uint64_t id = 1; id <= 3; ++id) cluster.move(id);
    for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, cluster.restarted(cluster.of_three(id)));
    for (std::uint64_t id = 1; id <= 3; ++id)
      CHECK(eventually([&] { return cluster.get(id, "key") == "value"; }));
    return;
  }
  SECTION("one, and the others are started with its new address") {
    cluster.close(3);
    cluster.move(3);
    cluster.open(3, cluster.of_three(3));
    for (std::uint64_t id = 1; id <= 2; ++id) {
      cluster.close(id);
      cluster.open(id, cluster.of_three(id));
      REQUIRE(eventually([&] { return cluster.get(id, "key") == "value"; }));
    }
  }
  for (std::uint64_t id = 1; id <= 3; ++id)
    CHECK(eventually([&] { return cluster.get(id, "key") == "value"; }));
  const std::vector<InitialMember> wanted = cluster.of_three(1).members;
  CHECK(eventually([&] {  // the new addresses reach the member list
    const GroupStatus status = cluster.admin(2).status();
    return std::all_of(wanted.begin(), wanted.end(), [&](const InitialMember& member) {
      return status.members.at(member.id - 1).record.peer_address == member.peer_address;
    });
  }));
}

TEST_CASE("all members are replaced, one after the other, and keep their flags", "[open-group]") {
  Cluster cluster;
  std::map<std::uint64_t, GroupStoreOptions> flags;
  SECTION("of a group that began with three") {
    cluster.open_three();
    for (std::uint64_t id = 1; id <= 3; ++id) flags[id] = cluster.of_three(id);
  }
  SECTION("of a group that grew") { flags = cluster.grow_to_three(); }
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id) REQUIRE(cluster.all_have_said_who_they_are(id));
  for (std::uint64_t machine = 1; machine <= 3; ++machine) {
    const std::uint64_t other = machine % 3 + 1;
    cluster.close(machine);
    cluster.wipe(machine);
    REQUIRE(eventually([&] { return cluster.put(other, "key", "value").ok(); }));
    const std::uint64_t fresh = cluster.replace(other, machine);
    cluster.open(machine, cluster.restarted(flags[machine]));
    INFO("member " << fresh << " in the place of member " << machine);
    REQUIRE(eventually([&] {
      const GroupStatus status = cluster.admin(other).status();
      return std::any_of(status.members.begin(), status.members.end(), [&](const MemberStatus& member) {
        return member.record.id == fresh && member.votes;
      });
    }));
    CHECK(cluster.get(machine, "key") == "value");
  }
}

TEST_CASE("a new release is installed on one member after the other", "[open-group]") {
  constexpr Release kBefore{1, 3};
  Cluster cluster;
  const auto options = [&](std::uint64_t id, const Release& release) {
    std::vector<std::uint64_t> others = {1, 2, 3};
    std::erase(others, id);
    GroupStoreOptions out = cluster.options(id, others);
    out.release = release;
    return out;
  };
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, options(id, kBefore));
  for (std::uint64_t id = 1; id <= 3; ++id) {
    REQUIRE(eventually([&] { return cluster.put(id, "key", std::to_string(id)).ok(); }));
    CHECK(cluster.admin(id).status().level == 1);
    cluster.close(id);
    cluster.open(id, options(id, this_release()));
    CHECK(eventually([&] { return cluster.get(id, "key") == std::to_string(id); }));
  }
  for (std::uint64_t id = 1; id <= 3; ++id)
    CHECK(eventually([&] { return cluster.admin(id).status().level == this_release().level; }));

  CHECK(cluster.has(1, "coxswain/history"));

  // From here on, both existing and new members with the older release are refused.
  cluster.close(3);
  const auto downgraded = open_group_store(options(3, kBefore));
  REQUIRE_FALSE(downgraded.ok());
  CHECK(downgraded.error().message.contains("Install the release of the other members here"));
  cluster.open(3, options(3, this_release()));
  REQUIRE(cluster.add(1, 4).ok());
  GroupStoreOptions joining = cluster.options(4, {1, 2, 3});
  joining.join = true;
  joining.cluster_id = cluster.admin(1).status().cluster_id;
  joining.release = kBefore;
  cluster.open(4, joining);
  CHECK(eventually([&] {
    return cluster[4].stats().not_serving_reason.contains("member 4 runs a release that is too old");
  }));
  cluster.close(4);
  joining.release = this_release();
  cluster.open(4, joining);
  CHECK(eventually([&] { return cluster.get(4, "key") == "3"; }));
}

}  // namespace coxswain::store::testing
