// Tests which members are admitted, and the messages with which others are refused.
#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/test_peers.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store::testing {

TEST_CASE("strangers are refused with a helpful message") {
  Authority authority, others;
  Peer one(authority, 1);
  struct Row {
    std::function<void(PeerOptions&)> change;
    MemberId claims;
    std::string here;   // the message on member 1
    std::string there;  // the message on the refused peer
  };
  ManualClock ahead(system_clock().unix_ms() + 3 * 3'600'000 + 125'000);
  ManualClock behind(system_clock().unix_ms() - 26 * 3'600'000 + 30'000);
  const std::vector<Row> rows = {
      {[&](PeerOptions& options) { options.clock = &ahead; }, 2,
       "the clock of member 2 is 3 h 2 min ahead of that of member 1",
       "the clock of member 2 is 3 h 2 min ahead of that of member 1: synchronize both clocks"},
      {[&](PeerOptions& options) { options.clock = &behind; }, 2,
       "the clock of member 2 is 25 h 59 min behind",
       "the clock of member 2 is 25 h 59 min behind that of member 1"},
      {[](PeerOptions& options) { options.cluster = "red"; }, 2,
       "it belongs to cluster red, this is a member of cluster blue", "it belongs to cluster red"},
      {[&](PeerOptions& options) { options.tls = authority.issue(member_name(3)); }, 2,
       "its certificate is not that of member 2", "its certificate is not that of member 2"},
      {[&](PeerOptions& options) { options.tls = authority.issue(member_name(2), {"system:masters"}); }, 2,
       "stranger: the connection of system:store-member:2 was ended",
       "its certificate is not that of member 2"},
      {[&](PeerOptions& options) { options.tls = others.issue(member_name(2)); }, 2,
       "stranger: a connection from outside was refused", ""},
  };
  for (const Row& row : rows) {
    CAPTURE(row.here);
    Peer stranger(authority, row.claims, row.change);
    stranger.transport->set_peers({{1, one.address()}});
    REQUIRE(eventually([&] {
      stranger.transport->send(heartbeat(row.claims, 1));
      return one.refused(row.here);
    }));
    if (!row.there.empty()) REQUIRE(eventually([&] { return stranger.refused(row.there); }));
  }
  // Member 2 looks for member 3 at the address of member 1.
  Peer two(authority, 2), three(authority, 3);
  two.transport->set_peers({{3, one.address()}});
  REQUIRE(eventually([&] {
    two.transport->send(heartbeat(2, 3));
    return two.refused("that is system:store-member:1");
  }));
  CHECK(one.mails() == 0);
}

TEST_CASE("a member reports that its data differs, even to a caller that expects another member") {
  Authority authority;
  Peer four(authority, 4, [](PeerOptions& options) { options.history = [] { return HistoryMark{9}; }; });
  std::atomic<bool> other_data{false};
  Peer two(authority, 2, [&](PeerOptions& options) {
    options.history = [] { return HistoryMark{13}; };
    options.on_answer = [&](MemberId id, const Result<void>& outcome) {
      if (id == 1 && !outcome.ok() && outcome.error().code == kOtherHistory) other_data = true;
    };
  });
  two.transport->set_peers({{1, four.address()}});  // member 4 has replaced member 1
  CHECK(eventually([&] { return other_data.load(); }));
  CHECK(four.mails() == 0);
}

TEST_CASE("a process answers a check for a copy, even before it connects to other members") {
  Authority authority;
  const DataLife original{77, {0, 10}}, copy{77, {0, 11}};
  Peer first(authority, 1, [&](PeerOptions& options) {
    options.life = original;
    options.address = {"127.0.0.1", 1};  // the member cannot reach itself, so it waits
    options.own_patience_ms = 60'000;
  });
  std::mutex mutex;
  std::string said;
  Peer second(authority, 1, [&](PeerOptions& options) {
    options.life = copy;
    options.address = first.address();
    options.own_patience_ms = 60'000;
    options.on_silence = [&](const std::string& why, bool) {
      const std::lock_guard lock(mutex);
      said = why;
    };
  });
  CHECK(eventually([&] {
    const std::lock_guard lock(mutex);
    return said.contains("was copied from a running member");
  }));
  Peer three(authority, 3);
  three.transport->set_peers({{1, first.address()}});
  three.transport->send(heartbeat(3, 1));
  std::this_thread::sleep_for(std::chrono::milliseconds(200));
  CHECK(first.mails() == 0);
}

TEST_CASE("an old copy is refused as such, also when its clock is wrong") {
  Authority authority;
  Peer one(authority, 1, [](PeerOptions& options) {
    options.admit = [](MemberId, const DataLife&, Contact) -> Result<void> {
      return make_error(kOldCopy, "an old copy");
    };
  });
  ManualClock behind(system_clock().unix_ms() - 2 * 3'600'000);
  Peer two(authority, 2, [&](PeerOptions& options) { options.clock = &behind; });
  two.transport->set_peers({{1, one.address()}});
  CHECK(eventually([&] {
    two.transport->send(heartbeat(2, 1));
    return two.refused("an old copy");
  }));
}

TEST_CASE("a wrong clock keeps out a new member, but not the messages that expose an old copy") {
  const HistoryMark theirs = GENERATE(as<HistoryMark>(), kNoHistory, 9);
  const bool has_taken_part = GENERATE(false, true);
  CAPTURE(theirs, has_taken_part);
  Authority authority;
  ManualClock behind(system_clock().unix_ms() - 2 * 3'600'000);
  Peer one(authority, 1, [&](PeerOptions& options) {
    options.clock = &behind;
    options.has_taken_part = [=] { return has_taken_part; };
  });
  Peer two(authority, 2, [&](PeerOptions& options) { options.history = [=] { return theirs; }; });
  two.transport->set_peers({{1, one.address()}});
  const bool connects = has_taken_part && is_settled(theirs);
  CHECK(eventually([&] {
    two.transport->send(heartbeat(2, 1));
    return connects ? one.mails() > 0 : two.refused("the clock of member 2");
  }));
  CHECK(one.refused("warning: the clock of member 2") == connects);
}

TEST_CASE("a small clock skew is tolerated") {
  constexpr std::int64_t kNow = 1'700'000'000'000;
  const auto fits = [](std::int64_t theirs) {
    return check_clock({Purpose::kMail, "blue", 2, 7, 1, theirs}, kNow).ok();
  };
  for (const std::int64_t gap_ms : {std::int64_t{0}, kMaxClockGapMs, -kMaxClockGapMs})
    CHECK(fits(kNow + gap_ms));
  for (const std::int64_t gap_ms : {kMaxClockGapMs + 1, -kMaxClockGapMs - 1})
    CHECK_FALSE(fits(kNow + gap_ms));
  CHECK_FALSE(fits(0));
}

}  // namespace coxswain::store::testing
