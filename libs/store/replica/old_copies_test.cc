// Tests a group whose data directories and machines are copied, rolled back or lost.
#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>

#include "libs/store/backup/force_alone.h"
#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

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
      return copy->stats().not_serving_reason.find("was copied from a running member") != std::string::npos;
    }));
  }
  for (std::uint64_t id = 1; id <= 3; ++id) CHECK(cluster.get(id, "key") == "later");
  CHECK_FALSE(cluster.told("is an old copy"));
}
#endif

TEST_CASE("a copied machine whose network comes up late checks for its original again", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  // To the copy, this looks like a missing network.
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.close(id);
  const std::unique_ptr<Store> copy = cluster.start_copy(1);
  const auto says = [&copy](const std::string& words) {
    return eventually([&] { return copy->stats().not_serving_reason.find(words) != std::string::npos; });
  };
  REQUIRE(eventually([&] { return cluster.told("whether another process runs with the same data"); }));
  REQUIRE(says("no leader is known"));
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.open(id, cluster.of_three(id));
  REQUIRE(says("was copied from a running member"));
  for (std::uint64_t id = 1; id <= 3; ++id) CHECK(cluster.get(id, "key") == "value");
  CHECK_FALSE(cluster.told("is an old copy"));
}

TEST_CASE("the disks of hung machines can be used in other machines", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  REQUIRE(cluster.all_have_said_who_they_are(1));
  const int hung[] = {cluster.hang(1), cluster.hang(3)};
  for (const std::uint64_t id : {1, 3}) cluster.open(id, cluster.of_three(id));
  for (std::uint64_t id = 1; id <= 3; ++id)
    CHECK(eventually([&] { return cluster.get(id, "key") == "value"; }));
  for (const int fd : hung) ::close(fd);
  CHECK_FALSE(cluster.told("was copied from a running member"));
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

TEST_CASE("a lost disk is detected even before the state has recorded its data directory", "[open-group]") {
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
    for (const InitialMember& member : three.members) {
      const auto port = std::stoul(member.peer_address.substr(member.peer_address.rfind(':') + 1));
      if (member.id != 3) peers[member.id] = {"127.0.0.1", static_cast<std::uint16_t>(port)};
    }
    (*transport)->set_peers(peers);
    raft::Message late;  // the message has an old term, so it changes nothing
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

// Such a copy can elect itself, so it must not serve before the other members have had time to refuse it.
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
  // The member listens for two election time-outs, which is enough on a slow machine.
  flags.election_timeout_ms = 4'000;
  cluster.open(1, flags);
  CHECK(!cluster.wait_barrier(1).ok());  // linearizable reads wait for this barrier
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
  // A new leader cannot recognise the copy, because it never saw the member's earlier log. The leader changes
  // only on a busy machine.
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
  CHECK(eventually([&] { return !cluster[2].range({}).ok(); }));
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
  REQUIRE(eventually([&] { return raft::term_at(system_clock().unix_ms()) > forgotten; }));
  for (std::uint64_t id = 2; id <= 3; ++id) cluster.open(id, cluster.of_three(id));
  REQUIRE(eventually([&] { return cluster.put(3, "fresh", "value").ok(); }));
  REQUIRE(cluster.admin(3).status().term > forgotten);
  cluster.open(1, cluster.of_three(1));
  CHECK(cluster.says(1, "have forgotten what they acknowledged"));
  CHECK(cluster.has(1, "only"));
  CHECK(cluster.get(3, "fresh") == "value");
}

TEST_CASE("a member whose clock is far ahead takes part, and can lead", "[open-group]") {
  constexpr std::int64_t kDayMs = 24 * 3'600'000;
  struct Ahead : Clock {
    std::int64_t now_ms() const override { return system_clock().now_ms(); }
    std::int64_t unix_ms() const override { return system_clock().unix_ms() + kDayMs; }
  } ahead;
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(3, "key", "old").ok(); }));
  REQUIRE(eventually([&] { return cluster.transfer(1, 1).ok(); }));
  cluster.close(3);
  GroupStoreOptions flags = cluster.of_three(3);
  flags.local.clock = &ahead;
  cluster.open(3, flags);
  REQUIRE(eventually([&] { return cluster.put(3, "key", "new").ok(); }));
  REQUIRE(eventually([&] { return cluster.transfer(3, 3).ok(); }));
  REQUIRE(eventually([&] { return cluster.put(1, "key", "newer").ok(); }));
  // Member 2 can lead although its clock is behind the term.
  REQUIRE(eventually([&] { return cluster.transfer(2, 2).ok(); }));
  CHECK(cluster.get(2, "key") == "newer");
}

TEST_CASE("force-alone does not create an empty log for a member that has lost its log", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  cluster.close(1);
  std::filesystem::remove_all(cluster.dir(1) + "/state");  // as if the state had never been flushed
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
                       [](const MemberStatus& member) { return member.record.data_id != 0; });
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
    // This write comes long after an election time-out.
    CHECK(!cluster.put(2, "key", "of an empty cluster").ok());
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
    for (int i = 0; i < 2; ++i) {  // the old copy now knows its status without the other members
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
