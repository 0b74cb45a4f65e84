#include "libs/store/membership/replace.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>

#include "libs/common/files/mounts.h"
#include "libs/common/files/own_mounts.h"
#include "libs/store/membership/identity.h"

using namespace coxswain;         // NOLINT: a test
using namespace coxswain::store;  // NOLINT

namespace fs = std::filesystem;

TEST_CASE("the new directory of a member: files on a volume mounted in the old directory are not deleted") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  std::string home = (fs::temp_directory_path() / "coxswain-replace-XXXXXX").string();
  REQUIRE(::mkdtemp(home.data()) != nullptr);
  const std::string disk = home + "/disk";
  fs::create_directory(disk);
  std::ofstream(disk + "/file") << "kept";
  const ReplacedMember member{home + "/store", "a cluster", 7};
  // The mount point is a leftover of an earlier attempt, or the member's directory itself.
  const std::string left = GENERATE(".replacing/raft", "");
  INFO(left);
  const std::string point = member.dir + left;
  fs::create_directories(point);
  REQUIRE(::mount(disk.c_str(), point.c_str(), nullptr, MS_BIND, nullptr) == 0);
  // A directory with only LOCK counts as empty.
  if (left.empty()) fs::rename(disk + "/file", disk + "/LOCK");
  CHECK_FALSE(replace_directory(posix_env(), member, 8).ok());
  CHECK(fs::exists(disk + (left.empty() ? "/LOCK" : "/file")));

  REQUIRE(unmount(point));
  const auto replaced = replace_directory(posix_env(), member, 8);
  REQUIRE(replaced.ok());
  CHECK(replaced->empty());
  CHECK(fs::exists(member.dir));
  fs::remove_all(home);
}

TEST_CASE("a directory is not moved while a volume is mounted at it, its log or its state") {
  if (!own_mounts()) {
    WARN("SKIPPED: this process may not mount anything");
    return;
  }
  std::string home = (fs::temp_directory_path() / "coxswain-replace-XXXXXX").string();
  REQUIRE(::mkdtemp(home.data()) != nullptr);
  const std::string dir = home + "/store", disk = home + "/disk";
  for (const char* part : {"/raft", "/state"}) fs::create_directories(dir + part);
  fs::create_directory(disk);
  for (const std::string& point : {dir, dir + "/raft", dir + "/state"}) {
    INFO(point);
    CHECK(check_can_be_moved(dir).ok());
    REQUIRE(::mount(disk.c_str(), point.c_str(), nullptr, MS_BIND, nullptr) == 0);
    const Result<void> refused = check_can_be_moved(dir);
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.error().message.contains("mounted at " + point));
    CHECK(refused.error().message.contains("copy its files into the folder"));  // the advice for force-alone
    REQUIRE(unmount(point));
  }
  fs::remove_all(home);
}

TEST_CASE("a member that is replaced again and again is started with the flags of any of them") {
  std::string home = (fs::temp_directory_path() / "coxswain-replace-XXXXXX").string();
  REQUIRE(::mkdtemp(home.data()) != nullptr);
  Env& env = posix_env();
  const std::string dir = home + "/store";
  const auto started_with = [&](std::uint64_t flags) {
    GroupStoreOptions options;
    options.local.dir = dir;
    options.member_id = flags;
    options.members = {{1, "h1:1"}, {flags, "h2:1"}, {3, "h3:1"}};
    REQUIRE(follow_replacement(&options).ok());
    CHECK(options.members[1].id == options.member_id);
    return options.member_id;
  };
  const auto replace = [&](const ReplacedMember& member, std::uint64_t fresh) {
    const auto lock = lock_replaced(env, member);
    INFO((lock.ok() ? std::string() : lock.error().message));
    REQUIRE(lock.ok());
    REQUIRE(replace_directory(env, member, fresh).ok());
  };
  replace({dir, "blue", 2, {}}, 4);
  CHECK(started_with(2) == 4);
  SECTION("its disk is lost again") { fs::remove_all(dir); }
  SECTION("and its api-server was started with an empty disk in between") {
    fs::remove_all(dir);
    fs::create_directory(dir);
    REQUIRE(save_identity(env, dir, {2, "blue", 77, {}, {{2, "h2:1"}}}).ok());
    CHECK_FALSE(lock_replaced(env, {dir, "blue", 4, {}}).ok());
    CHECK_FALSE(lock_replaced(env, {dir, "blue", 4, {9}}).ok());
  }
  SECTION("it is damaged") {}
  replace({dir, "blue", 4, {2}}, 5);
  CHECK(started_with(2) == 5);
  CHECK(started_with(4) == 5);  // The operator has changed the flags.
  CHECK(started_with(5) == 5);
  CHECK(started_with(3) == 3);       // Another member's id is refused later, when the store is opened.
  replace({dir, "blue", 5, {}}, 6);  // The old directory also records the earlier ids.
  CHECK(started_with(2) == 6);
  fs::remove_all(home);
}
