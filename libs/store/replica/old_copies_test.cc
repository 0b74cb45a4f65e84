// Tests a group whose members forget what they have done, or have wrong clocks.
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <string>

#include <catch2/catch.hpp>

#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

namespace {

struct Listener : Transport::Receiver {
  void receive(raft::Message) override {}
  Result<std::unique_ptr<EngineCopy>> start_copy() override {
    return make_error(ErrorCode::kUnavailable, "none");
  }
  void receive_state(raft::Message, std::unique_ptr<EngineCopy>) override {}
  void unreachable(raft::MemberId) override {}
  void state_sent(raft::MemberId, bool) override {}
};

}  // namespace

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
        return life.contains("met 3 12345\n");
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
  const auto stopped = [&] { return cluster[copied].stats().not_serving_reason.contains("old copy"); };
  // A new leader cannot recognise the copy, because it never saw the member's earlier log. The leader changes
  // only on a busy machine.
  const auto new_term = [&] { return cluster.admin(leader).status().term != term; };
  REQUIRE(eventually([&] { return stopped() || new_term() || cluster.leader() != leader; }));
  if (!stopped()) return;
  cluster.close(copied);
  const auto again = open_group_store(cluster.of_three(copied));
  REQUIRE_FALSE(again.ok());
  CHECK(again.error().message.contains("an old copy?"));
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

}  // namespace coxswain::store::testing
