// Tests a group whose machines are copied, or whose disks move to other machines.
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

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
    CHECK(eventually(
        [&] { return copy->stats().not_serving_reason.contains("was copied from a running member"); }));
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
    return eventually([&] { return copy->stats().not_serving_reason.contains(words); });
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

}  // namespace coxswain::store::testing
