#include "libs/registry/audit/shares.h"

#include <catch2/catch.hpp>

TEST_CASE("each user has a share of an audit file, and so have all nodes and all ServiceAccounts") {
  coxswain::registry::AuditShares shares(32'000);
  const auto take_all = [&](const std::string& user, std::int64_t hour) {
    int bytes = 0;
    while (shares.take(user, 300, hour * 3'600'000)) bytes += 300;
    return bytes;
  };
  CHECK(shares.take("alice", 900, 0, /*is_frequent=*/true));
  CHECK_FALSE(shares.take("alice", 900, 0, /*is_frequent=*/true));
  CHECK(take_all("alice", 0) == 900);
  for (const std::string group : {"system:node:", "system:serviceaccount:"}) {
    int bytes = 0;
    for (int i = 0; i < 2'000; ++i) bytes += take_all(group + std::to_string(i), 0);
    CHECK(bytes == 7'800);
  }
  CHECK(take_all("bob", 0) == 900);
  CHECK(take_all("alice", 2) == 300);
  CHECK(take_all("alice", 100) == 900);
}
