// A group in ordinary life: members come, go, are replaced, and get new releases.
#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>

#include "libs/store/backup/force_alone.h"
#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

TEST_CASE("three members serve through each of them, and introduce themselves", "[open-group]") {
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
  const auto moved = cluster.transfer(other, other);  // asked of a follower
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

TEST_CASE("the log that is kept for others has a bound in bytes", "[open-group]") {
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
    CHECK(open_group_store(joining).error().message.find("cluster id") != std::string::npos);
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
  CHECK(eventually([&] {
    return cluster[leader].stats().not_serving_reason.find("was removed from this cluster") !=
           std::string::npos;
  }));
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
  // This is what it would find after a kill -9, or after a power cut: there is no member left to ask.
  cluster.crash(stays);
  cluster.open(stays, cluster.options(stays, {}));
  CHECK(cluster.get(stays, "one") == "member");
  CHECK(cluster.add(stays, 9)->id == 4);  // an id is never given again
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
  REQUIRE(cluster.remove(asked, removed).ok());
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
  std::this_thread::sleep_for(milliseconds(3 * 300));  // a leader that misses its quorum notices it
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
  // The leader has heard from it a moment ago, and it had all entries then.
  cluster.admin(1).promote_member(2, [](const Result<MemberRecord>&) {});
  cluster.open(2, joining);
  std::this_thread::sleep_for(milliseconds(3 * 300));  // a leader that misses its quorum notices it
  REQUIRE(eventually([&] { return cluster.put(1, "key", "still").ok(); }));
  CHECK_FALSE(cluster.admin(1).status().members.at(1).votes);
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
TEST_CASE("the list of members still says whose place a member has after force-alone", "[open-group]") {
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
  const std::vector<MemberView> members = cluster.admin(4).status().members;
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
  std::this_thread::sleep_for(milliseconds(4 * 300));  // until the leader knows that it is away
  // Member 1 alone would be no majority of the two that are left, so this waits.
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

// Writes more than one message to another member can hold. The last key is "last".
void write_much(Cluster& cluster, std::uint64_t at) {
  for (int i = 0; i < 40; ++i)
    REQUIRE(eventually([&] { return cluster.put(at, "large", std::string(100'000, 'x')).ok(); }));
  REQUIRE(eventually([&] { return cluster.put(at, "last", "value").ok(); }));
}

TEST_CASE("a new member does not take a removal that waits for done", "[open-group]") {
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
  CHECK(cluster.admin(4).status().log_first_index > 1);  // it has never seen the list without the voters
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
    CHECK(first.log_first_index > 1);  // it has never had only a part of the data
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
  const std::vector<GroupMember> wanted = cluster.of_three(1).members;
  CHECK(eventually([&] {  // from here on all members know it
    const GroupStatus status = cluster.admin(2).status();
    return std::all_of(wanted.begin(), wanted.end(), [&](const GroupMember& member) {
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
      return std::any_of(status.members.begin(), status.members.end(),
                         [&](const MemberView& member) { return member.record.id == fresh && member.votes; });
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

  // From here on, members with the older release are refused: those of this group, and new ones.
  cluster.close(3);
  const auto downgraded = open_group_store(options(3, kBefore));
  REQUIRE_FALSE(downgraded.ok());
  CHECK(downgraded.error().message.find("Install the release of the other members here") !=
        std::string::npos);
  cluster.open(3, options(3, this_release()));
  REQUIRE(cluster.add(1, 4).ok());
  GroupStoreOptions joining = cluster.options(4, {1, 2, 3});
  joining.join = true;
  joining.cluster_id = cluster.admin(1).status().cluster_id;
  joining.release = kBefore;
  cluster.open(4, joining);
  CHECK(eventually([&] {
    return cluster[4].stats().not_serving_reason.find("member 4 runs a release that is too old") !=
           std::string::npos;
  }));
  cluster.close(4);
  joining.release = this_release();
  cluster.open(4, joining);
  CHECK(eventually([&] { return cluster.get(4, "key") == "3"; }));
}

// With sanitizers, the originals answer so late that they count as gone.
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
TEST_CASE("copies of the machines do not shut out members that are restarted", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  std::vector<std::unique_ptr<Store>> copies;
  for (std::uint64_t id = 1; id <= 3; ++id) copies.push_back(cluster.start_copy(id));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "later").ok(); }));
  for (std::uint64_t id = 1; id <= 3; ++id) {  // a member that was just started has no connections yet
    cluster.close(id);
    cluster.open(id, cluster.of_three(id));
    REQUIRE(eventually([&] { return cluster.get(id, "key") == "later"; }));
  }
  for (const auto& copy : copies) {
    CHECK(eventually([&] {
      return copy->stats().not_serving_reason.find("a copy of that of a running member") != std::string::npos;
    }));
  }
  for (std::uint64_t id = 1; id <= 3; ++id) CHECK(cluster.get(id, "key") == "later");
  CHECK_FALSE(cluster.told("is an old copy"));
}
#endif

TEST_CASE("a copy whose network comes late asks for its original again", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);  // for the copy, they cannot be reached
  const std::unique_ptr<Store> copy = cluster.start_copy(1);
  const auto says = [&copy](const std::string& words) {
    return eventually([&] { return copy->stats().not_serving_reason.find(words) != std::string::npos; });
  };
  REQUIRE(eventually([&] { return cluster.told("whether another process runs with the same data"); }));
  REQUIRE(says("no leader is known"));
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, cluster.of_three(id));
  REQUIRE(says("a copy of that of a running member"));
  for (std::uint64_t id = 1; id <= 3; ++id) CHECK(cluster.get(id, "key") == "value");
  CHECK_FALSE(cluster.told("is an old copy"));
}

TEST_CASE("disks of machines that hang are used in other machines", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  const int hung[] = {cluster.hang(1), cluster.hang(3)};
  for (const std::uint64_t id : {1, 3}) cluster.open(id, cluster.of_three(id));
  for (std::uint64_t id = 1; id <= 3; ++id)
    CHECK(eventually([&] { return cluster.get(id, "key") == "value"; }));
  for (const int fd : hung) ::close(fd);
  CHECK_FALSE(cluster.told("copy of that of a running member"));
}

struct Listener : Transport::Receiver {
  void receive(raft::Message) override {}
  Result<std::unique_ptr<EngineCopy>> start_copy() override {
    return make_error(ErrorCode::kUnavailable, "none");
  }
  void receive_state(raft::Message, std::unique_ptr<EngineCopy>) override {}
  void unreachable(raft::MemberId) override {}
  void state_sent(raft::MemberId, bool) override {}
};

TEST_CASE("a disk that is lost before the state knows it is noticed, too", "[open-group]") {
  Cluster cluster;
  cluster.open_without(3);
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  {  // Member 3 sends a message, and loses its disk before it can write anything.
    const GroupStoreOptions three = cluster.of_three(3);
    PeerOptions options;
    options.id = 3;
    options.cluster = cluster.admin(1).status().cluster_id;
    options.life = {12345, {1, 1}, this_release().level};
    options.tls = {three.ca_path, three.certificate_path, three.key_path};
    Listener listener;
    const auto transport = TlsTransport::open(std::move(options));
    REQUIRE(transport.ok());
    REQUIRE((*transport)->start(listener).ok());
    std::map<raft::MemberId, PeerAddress> peers;
    for (const GroupMember& member : three.members) {
      const auto port = std::stoul(member.peer_address.substr(member.peer_address.rfind(':') + 1));
      if (member.id != 3) peers[member.id] = {"127.0.0.1", static_cast<std::uint16_t>(port)};
    }
    (*transport)->set_peers(peers);
    raft::Message late;  // of an old term, so it changes nothing
    late.kind = raft::MessageKind::kHeartbeatReply;
    late.from = 3;
    late.term = 1;
    for (late.to = 1; late.to <= 2; ++late.to) {
      REQUIRE(eventually([&] {
        (*transport)->send(late);
        std::string life;
        std::getline(std::ifstream(cluster.dir(late.to) + "/LIFE"), life, '\0');
        return life.find("met 3 12345\n") != std::string::npos;
      }));
    }
    (*transport)->stop();
  }
  for (std::uint64_t id = 1; id <= 2; ++id) cluster.close(id);
  for (std::uint64_t id = 1; id <= 2; ++id) cluster.open(id, cluster.of_three(id));
  cluster.open(3, cluster.of_three(3));
  CHECK(cluster.says(3, "has data of this group"));
  CHECK(cluster.told("had another data directory when it connected for the first time"));
  REQUIRE(eventually([&] { return cluster.get(2, "key") == "value"; }));
}

// It needs no other member to lead, so it must not serve before the others had time to refuse it.
TEST_CASE("an old copy from when the member was alone serves nothing", "[open-group]") {
  Cluster cluster;
  cluster.open(1, cluster.options(1, {}));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "old").ok(); }));
  cluster.close(1);
  std::filesystem::copy(cluster.dir(1), cluster.dir(1) + ".old", std::filesystem::copy_options::recursive);
  GroupStoreOptions flags = cluster.grow_to_three()[1];
  REQUIRE(eventually([&] { return cluster.put(2, "key", "new").ok(); }));
  cluster.close(1);
  cluster.wipe(1);
  std::filesystem::rename(cluster.dir(1) + ".old", cluster.dir(1));
  flags.election_timeout_ms = 4'000;  // it listens for two of them: enough for a slow machine
  cluster.open(1, flags);
  CHECK(!cluster.wait_barrier(1).ok());  // a read waits for this
  CHECK(!cluster.put(1, "key", "lost").ok());
  CHECK(cluster.says(1, "is an old copy"));
}

std::string force_alone_warning(const std::string& dir) {
  const auto forced = ForceAlone::open(dir);
  REQUIRE(forced.ok());
  return (*forced)->warning();
}

TEST_CASE("a copy of a running member that the leader has recognised does not start again", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "old").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  const std::uint64_t leader = cluster.leader(), copied = leader % 3 + 1;
  cluster.keep_copy(copied);
  cluster.close(copied % 3 + 1);  // from now on, the leader needs the answers of the copied member
  REQUIRE(eventually([&] { return cluster.put(leader, "key", "new").ok(); }));
  const std::uint64_t term = cluster.admin(leader).status().term;
  cluster.open(copied % 3 + 1, cluster.of_three(copied % 3 + 1));
  REQUIRE(eventually([&] { return cluster.get(copied % 3 + 1, "key") == "new"; }));
  cluster.put_copy_back(copied);
  cluster.open(copied, cluster.of_three(copied));
  const auto stopped = [&] {
    return cluster[copied].stats().not_serving_reason.find("old copy") != std::string::npos;
  };
  // A new leader knows nothing of the earlier log. That happens on a busy machine only.
  const auto new_term = [&] { return cluster.admin(leader).status().term != term; };
  REQUIRE(eventually([&] { return stopped() || new_term() || cluster.leader() != leader; }));
  if (!stopped()) return;
  cluster.close(copied);
  const auto again = open_group_store(cluster.of_three(copied));
  REQUIRE_FALSE(again.ok());
  CHECK(again.error().message.find("an old copy?") != std::string::npos);
  CHECK_THAT(force_alone_warning(cluster.dir(copied)), Catch::Contains("old copy"));
}

TEST_CASE("a leader that has lost its quorum still recognises a copy of a running member", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(cluster.all_have_said_who_they_are(1));
  cluster.close(3);
  REQUIRE(eventually([&] { return cluster.put(1, "key", "old").ok(); }));
  cluster.keep_copy(2);
  REQUIRE(eventually([&] { return cluster.transfer(1, 1).ok(); }));
  const std::uint64_t term = cluster.admin(1).status().term;
  REQUIRE(eventually([&] { return cluster.put(1, "key", "new").ok(); }));
  cluster.put_copy_back(2);
  REQUIRE(eventually([&] { return cluster.admin(1).status().leader == 0; }));
  if (cluster.admin(1).status().term != term) return;  // on a busy machine, member 2 may have led meanwhile
  cluster.open(2, cluster.of_three(2));
  CHECK(cluster.says(2, "an old copy?"));
}

TEST_CASE("members that have forgotten a term do not use it again", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "old").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  for (std::uint64_t id = 2; id <= 3; ++id) REQUIRE(cluster.get(id, "key") == "old");
  REQUIRE(eventually([&] { return cluster.transfer(1, 1).ok(); }));
  cluster.close(3);
  cluster.keep_copy(2);
  REQUIRE(eventually([&] { return cluster.transfer(2, 2).ok(); }));  // an election that the copy lacks
  REQUIRE(eventually([&] { return cluster.put(1, "only", "value").ok(); }));
  const std::uint64_t forgotten = cluster.admin(1).status().term;
  cluster.close(1);
  cluster.put_copy_back(2);
  REQUIRE(
      eventually([&] { return static_cast<std::uint64_t>(system_clock().unix_ms()) > forgotten + 1000; }));
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_three(id));
  REQUIRE(eventually([&] { return cluster.put(3, "fresh", "value").ok(); }));
  REQUIRE(cluster.admin(3).status().term > forgotten);
  cluster.open(1, cluster.of_three(1));
  CHECK(cluster.says(1, "have forgotten what they acknowledged"));
  CHECK(cluster.has(1, "only"));
  CHECK(cluster.get(3, "fresh") == "value");
}

TEST_CASE("force-alone gives a member without its log no empty one", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  cluster.close(1);
  std::filesystem::remove_all(cluster.dir(1) + "/state");  // as if it had never been flushed
  std::filesystem::rename(cluster.dir(1) + "/raft", cluster.dir(1) + ".unmounted");
  const auto forced = ForceAlone::open(cluster.dir(1));
  REQUIRE_FALSE(forced.ok());
  CHECK(forced.error().message.find("has no log") != std::string::npos);
  CHECK_FALSE(open_group_store(cluster.of_three(1)).ok());
}

TEST_CASE("a lost, old or wrong data directory is refused", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(eventually([&] {
    const GroupStatus status = cluster.admin(1).status();
    return std::all_of(status.members.begin(), status.members.end(),
                       [](const MemberView& member) { return member.record.data_id != 0; });
  }));

  SECTION("wiped") {
    cluster.close(3);
    cluster.wipe(3);
    cluster.open(3, cluster.options(3, {1, 2}));
    CHECK(eventually([&] { return cluster.told("had another data directory"); }));
    CHECK(eventually([&] { return !cluster[3].stats().serving; }));
    REQUIRE(eventually([&] { return cluster.put(2, "key", "still").ok(); }));
  }
  SECTION("wiped, and so is another one") {
    for (std::uint64_t id = 2; id <= 3; ++id) {
      cluster.close(id);
      cluster.wipe(id);
    }
    for (std::uint64_t id = 2; id <= 3; ++id)
      cluster.open(id, cluster.options(id, id == 2 ? std::vector<std::uint64_t>{1, 3}
                                                   : std::vector<std::uint64_t>{1, 2}));
    for (std::uint64_t id = 2; id <= 3; ++id) {
      CHECK(eventually([&] {
        return cluster[id].stats().not_serving_reason.find("has data of this group") != std::string::npos;
      }));
    }
    CHECK(!cluster.put(2, "key", "of an empty cluster").ok());  // after far more than an election time-out
    CHECK(cluster.admin(3).status().leader == 0);
  }
  SECTION("an old copy") {
    cluster.close(3);
    std::filesystem::copy(cluster.dir(3), cluster.dir(3) + ".old", std::filesystem::copy_options::recursive);
    cluster.open(3, cluster.options(3, {1, 2}));
    for (int i = 0; i < 20; ++i)
      REQUIRE(eventually([&] { return cluster.put(1, "key", std::to_string(i)).ok(); }));
    REQUIRE(cluster.get(3, "key") == "19");
    cluster.close(3);
    cluster.wipe(3);
    std::filesystem::rename(cluster.dir(3) + ".old", cluster.dir(3));
    cluster.open(3, cluster.options(3, {1, 2}));
    CHECK(eventually(
        [&] { return cluster[3].stats().not_serving_reason.find("is an old copy") != std::string::npos; }));
    CHECK(eventually([&] { return cluster.put(1, "key", "of the others").ok(); }));
    cluster.close(1);
    cluster.close(2);
    for (int i = 0; i < 2; ++i) {  // the copy knows it by itself now
      cluster.close(3);
      cluster.open(3, cluster.options(3, {1, 2}));
      CHECK(eventually(
          [&] { return cluster[3].stats().not_serving_reason.find("is an old copy") != std::string::npos; }));
    }
  }
  SECTION("without its log") {
    cluster.close(3);
    const auto move = [&](const std::string& from, const std::string& to) {
      for (const char* part : {"/raft", "/state"})
        std::filesystem::rename(cluster.dir(3) + from + part, cluster.dir(3) + to + part);
    };
    std::filesystem::create_directory(cluster.dir(3) + "/moved");
    move("", "/moved");
    const auto opened = open_group_store(cluster.options(3, {1, 2}));
    REQUIRE(!opened.ok());
    CHECK(opened.error().message.find("this store had one") != std::string::npos);
    CHECK(opened.error().message.find("coxctl store member replace 3") != std::string::npos);
    move("/moved", "");
    cluster.open(3, cluster.options(3, {1, 2}));  // its volume is mounted again
    CHECK(eventually([&] { return cluster.get(3, "key") == "value"; }));
  }
  SECTION("an old copy of its log alone") {
    cluster.close(3);
    cluster.keep_copy(3, "/raft");
    cluster.open(3, cluster.of_three(3));
    cluster.put_copy_back(3, "/raft");
    const auto opened = open_group_store(cluster.of_three(3));
    REQUIRE(!opened.ok());
    CHECK(opened.error().message.find("is an old copy of the log") != std::string::npos);
    CHECK_THAT(force_alone_warning(cluster.dir(3)), Catch::Contains("is an old copy of the log"));
    cluster.close(2);
    CHECK(force_alone_warning(cluster.dir(2)).empty());
  }
  SECTION("a copy of its log from a release that did not count starts there") {
    cluster.close(3);
    const std::string file = cluster.dir(3) + "/raft/STARTS", aside = cluster.dir(3) + ".starts";
    std::filesystem::rename(file, aside);
    const auto opened = open_group_store(cluster.of_three(3));
    REQUIRE(!opened.ok());
    CHECK(opened.error().message.find("raft/STARTS is missing") != std::string::npos);
    std::filesystem::rename(aside, file);
    cluster.open(3, cluster.of_three(3));
    CHECK(cluster.get(3, "key") == "value");
  }
  SECTION("without the file MEMBER") {
    cluster.close(1);
    const std::string dir = cluster.dir(1), also = GENERATE("/MEMBER", "/LIFE", "/STARTS");
    CAPTURE(also);
    std::filesystem::rename(dir + "/MEMBER", dir + ".member");
    std::filesystem::remove(dir + also);
    const auto refused = [](const Result<std::unique_ptr<Store>>& opened) {
      return !opened.ok() && opened.error().message.find("MEMBER is missing") != std::string::npos;
    };
    REQUIRE(refused(open_group_store(cluster.of_three(1))));
    CHECK(refused(open_group_store(cluster.options(1, {}))));
    CHECK(refused(open_local_store(cluster.of_three(1).local)));
    CHECK_FALSE(std::filesystem::exists(dir + "/MEMBER"));
  }
  SECTION("with a state that cannot be replaced by a copy") {
    cluster.close(3);
    const std::string state = cluster.dir(3) + "/state", elsewhere = cluster.dir(3) + ".state";
    std::filesystem::rename(state, elsewhere);
    std::filesystem::create_directory_symlink(elsewhere, state);
    const auto opened = open_group_store(cluster.of_three(3));
    REQUIRE(!opened.ok());
    CHECK(opened.error().message.find("or it is a link") != std::string::npos);
  }
  SECTION("another member's") {
    cluster.close(3);
    GroupStoreOptions wrong = cluster.options(2, {1, 3});
    wrong.local.dir = cluster.dir(3);
    CHECK(open_group_store(wrong).error().message.find("of member 3, not of member 2") != std::string::npos);
  }
  SECTION("another cluster's") {
    cluster.close(3);
    GroupStoreOptions wrong = cluster.options(3, {1, 2});
    wrong.cluster_id = "other";
    CHECK(open_group_store(wrong).error().message.find("a member of cluster other") != std::string::npos);
    CHECK(open_local_store(wrong.local).error().message.find("member 3 of a group") != std::string::npos);
  }
  SECTION("in use") {
    CHECK(open_group_store(cluster.options(3, {1, 2})).error().code == ErrorCode::kUnavailable);
  }
  SECTION("of a member that was alone") {
    cluster.close(3);
    cluster.wipe(3);
    LocalStoreOptions alone;
    alone.dir = cluster.dir(3);
    REQUIRE(open_local_store(alone).ok());
    CHECK(open_group_store(cluster.options(3, {1, 2})).error().message.find("was alone") !=
          std::string::npos);
  }
}

}  // namespace coxswain::store::testing
