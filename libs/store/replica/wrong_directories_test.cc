// Tests that a member does not run on a lost, old or wrong data directory.
#include <algorithm>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/store/backup/force_alone.h"
#include "libs/store/replica/test_group.h"

namespace coxswain::store::testing {

TEST_CASE("force-alone does not create an empty log for a member that has lost its log", "[open-group]") {
  Cluster cluster;
  cluster.open_three();
  REQUIRE(eventually([&] { return cluster.put(1, "key", "value").ok(); }));
  cluster.close(1);
  std::filesystem::remove_all(cluster.dir(1) + "/state");  // as if the state had never been flushed
  std::filesystem::rename(cluster.dir(1) + "/raft", cluster.dir(1) + ".unmounted");
  const auto forced = ForceAlone::open(cluster.dir(1));
  REQUIRE_FALSE(forced.ok());
  CHECK(forced.error().message.contains("has no log"));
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
      CHECK(eventually(
          [&] { return cluster[id].stats().not_serving_reason.contains("has data of this group"); }));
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
    CHECK(eventually([&] { return cluster[3].stats().not_serving_reason.contains("is an old copy"); }));
    CHECK(eventually([&] { return cluster.put(1, "key", "of the others").ok(); }));
    cluster.close(1);
    cluster.close(2);
    for (int i = 0; i < 2; ++i) {  // the old copy now knows its status without the other members
      cluster.close(3);
      cluster.open(3, cluster.options(3, {1, 2}));
      CHECK(eventually([&] { return cluster[3].stats().not_serving_reason.contains("is an old copy"); }));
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
    CHECK(opened.error().message.contains("this store had one"));
    CHECK(opened.error().message.contains("coxctl store member replace 3"));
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
    CHECK(opened.error().message.contains("is an old copy of the log"));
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
    CHECK(opened.error().message.contains("raft/STARTS is missing"));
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
      return !opened.ok() && opened.error().message.contains("MEMBER is missing");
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
    CHECK(opened.error().message.contains("or it is a link"));
  }
  SECTION("another member's") {
    cluster.close(3);
    GroupStoreOptions wrong = cluster.options(2, {1, 3});
    wrong.local.dir = cluster.dir(3);
    CHECK(open_group_store(wrong).error().message.contains("of member 3, not of member 2"));
  }
  SECTION("another cluster's") {
    cluster.close(3);
    GroupStoreOptions wrong = cluster.options(3, {1, 2});
    wrong.cluster_id = "other";
    CHECK(open_group_store(wrong).error().message.contains("a member of cluster other"));
    CHECK(open_local_store(wrong.local).error().message.contains("member 3 of a group"));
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
    CHECK(open_group_store(cluster.options(3, {1, 2})).error().message.contains("was alone"));
  }
}

}  // namespace coxswain::store::testing
