// Tests that watches which parse objects get a limited part of an I/O thread, shared among users.
#include "libs/registry/read/parse_share.h"

#include <map>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/registry/read/watch_lag.h"

using namespace coxswain::registry;

TEST_CASE("after parsing, a watch pauses for twice the time that it took") {
  struct Row {
    std::int64_t began, ended, next;
  };
  const Row rows[] = {
      {100, 100, 100},  // no time at all: no pause
      {100, 130, 190},  // 30 ms of parsing, then a pause of 60 ms
      {100, 90, 100},   // a clock that goes back adds no waiting time
  };
  for (const Row& row : rows) {
    CAPTURE(row.began, row.ended);
    ParseShares shares;
    shares.parsed("a", row.began, row.ended);
    CHECK(shares.wait_ms("a", 100) == row.next - 100);
    CHECK(shares.wait_ms("a", row.next) == 0);
    CHECK(shares.wait_ms("a", row.next + 1'000) == 0);
  }
  ParseShares shares;
  shares.parsed("a", 0, 100);
  shares.parsed("a", 100, 110);  // the delay from the other watch remains
  CHECK(shares.wait_ms("a", 110) == 190);
}

TEST_CASE("however many watches want to parse, they get a third of the time, and users share it equally") {
  for (const std::int64_t each_ms : {1, 7, 400}) {
    for (const std::vector<std::string>& users :
         {std::vector<std::string>{"a"}, {"a", "b"}, {"a", "b", "c", "d", "e"}}) {
      ParseShares shares;
      std::map<std::string, std::int64_t> parsed;
      std::int64_t now = 0, all = 0;
      while (now < 300'000) {  // every user always has more to parse
        const std::int64_t before = now;
        for (const std::string& user : users) {
          if (shares.wait_ms(user, now) > 0) continue;
          shares.parsed(user, now, now + each_ms);
          now += each_ms;
          parsed[user] += each_ms;
          all += each_ms;
        }
        if (now == before) ++now;
      }
      CAPTURE(each_ms, users.size(), all);
      const auto count = static_cast<std::int64_t>(users.size());
      CHECK(all <= now * 36 / 100 + count * each_ms);
      CHECK(all >= now * 30 / 100 - count * each_ms);
      for (const std::string& user : users) CHECK(parsed[user] >= all / count * 9 / 10 - each_ms);
    }
  }
}

TEST_CASE("a user with very many watches does not hold up other users, nor the daemons of the cluster") {
  ParseShares shares;
  std::int64_t now = 0;
  for (int i = 0; i < 1'000; ++i) {
    now += shares.wait_ms("mallory", now);
    shares.parsed("mallory", now, now + 100);
    now += 100;
    CHECK(shares.wait_ms("alice", now) == 0);
    CHECK(shares.wait_ms("system:kube-controller-manager", now) == 0);
  }
  shares.parsed("alice", now, now + 10);
  CHECK(shares.wait_ms("alice", now + 10) == 50);  // two users
  shares.parsed("system:kube-controller-manager", now, now + 10);
  CHECK(shares.wait_ms("system:kube-controller-manager", now + 10) == 20);  // one daemon
  shares.parsed("system:serviceaccount:mallory:default", now, now + 10);
  CHECK(shares.wait_ms("system:kube-scheduler", now + 10) == 0);
  // A ServiceAccount counts as a user, not as a daemon.
  CHECK(shares.wait_ms("system:serviceaccount:mallory:default", now + 10) == 80);
}

TEST_CASE("a watch is too far behind only if one revision has waited too long") {
  coxswain::registry::WatchLag steady, slow;
  for (std::int64_t second = 0; second < 60; ++second) {
    CAPTURE(second);
    CHECK_FALSE(steady.is_too_long(10 * second, 90 + 10 * second, 1000 * second));
    CHECK(slow.is_too_long(second, 90 + 10 * second, 1000 * second) == (second > 10));
  }
}
