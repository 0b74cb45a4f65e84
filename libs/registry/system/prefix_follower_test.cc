#include "libs/registry/system/prefix_follower.h"

#include <atomic>
#include <new>
#include <catch2/catch.hpp>

#include "libs/common/base/sleep.h"
#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

TEST_CASE("a PrefixFollower reads again after an exception, an error, a change and a restart") {
  Cluster cluster;
  std::atomic<int> looks{0};
  const auto reaches = [&](int count) {
    for (int i = 0; i < 60'000 && looks < count; ++i) sleep_for_ms(1, {});
    return looks >= count;
  };
  PrefixFollower follower(*cluster.store, "/followed/",
                          [&](const std::stop_token&) -> Result<PrefixFollower::Next> {
                            const int look = ++looks;
                            if (look == 1) throw std::bad_alloc();
                            if (look == 2) return make_error(ErrorCode::kUnavailable, "not now");
                            return PrefixFollower::Next{.latest_ms = 3'600'000};
                          });
  follower.start();
  REQUIRE(reaches(3));
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, "/followed/a", "1"});
  REQUIRE(cluster.store->txn_wait(std::move(txn)).ok());
  REQUIRE(reaches(4));
  follower.stop();
  const int before = looks;
  follower.start();
  CHECK(reaches(before + 1));
}

}  // namespace
}  // namespace coxswain::registry
