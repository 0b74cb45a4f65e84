// Tests members over real connections: admission, refusals and their messages, and that a stuck member does
// not delay the others.
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <mutex>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/base/check.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/test_reserved_port.h"
#include "libs/common/files/whole_file.h"
#include "libs/store/engine/rows.h"
#include "libs/store/peer/door.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/state_transfer.h"
#include "libs/store/peer/test_peers.h"
#include "libs/store/peer/tls_transport.h"
#include "libs/store/raft/message_codec.h"

namespace coxswain::store::testing {
namespace {

TEST_CASE("mail arrives in order, in both directions, and goes on after a restart of the other side") {
  Authority authority;
  Peer one(authority, 1);
  const ReservedPort port;
  const auto at_port = [&](PeerOptions& options) { options.port = port.number(); };
  auto two = std::make_unique<Peer>(authority, 2, at_port);
  const PeerAddress at = two->address();
  one.transport->set_peers({{1, one.address()}, {2, at}});
  two->transport->set_peers({{1, one.address()}, {2, at}});
  for (std::uint64_t i = 0; i < 1000; ++i) {
    one.transport->send(heartbeat(1, 2, i));
    two->transport->send(heartbeat(2, 1, i));
  }
  REQUIRE(eventually([&] { return one.mails() == 1000 && two->mails() == 1000; }));
  for (std::uint64_t i = 0; i < 1000; ++i) CHECK(two->mail[i].context == i);
  two.reset();
  two = std::make_unique<Peer>(authority, 2, at_port);
  REQUIRE(eventually([&] {
    one.transport->send(heartbeat(1, 2));  // messages are lost until the connection is back
    return two->mails() > 0;
  }));
  CHECK(one.unreached > 0);
}

TEST_CASE("a message carries its sender's history at the time of sending") {
  for (const std::uint8_t version : {5, 6}) {
    CAPTURE(version);
    Authority authority;
    std::atomic<HistoryMark> history{kNoHistory};
    Peer one(authority, 1, [&](PeerOptions& options) { options.history = [&] { return history.load(); }; });
    Peer two(authority, 2, [&](PeerOptions& options) { options.version = version; });
    one.transport->set_peers({{2, two.address()}});
    for (const HistoryMark mark : {kNoHistory, HistoryMark{8}, HistoryMark{9}}) {
      history = mark;
      const std::size_t before = two.mails();
      one.transport->send(heartbeat(1, 2));
      REQUIRE(eventually([&] { return two.mails() > before; }));
      CHECK(two.mail.back().history == (version == 5 ? kUntoldHistory : mark));
    }
    CHECK(one.unreached == 0);  // the connection was never interrupted
  }
}

TEST_CASE("a stopped member is reported as unreachable, even to members that only received from it") {
  Authority authority;
  Peer listens(authority, 1), sends(authority, 3);
  auto dies = std::make_unique<Peer>(authority, 2);
  dies->transport->set_peers({{1, listens.address()}});
  sends.transport->set_peers({{2, dies->address()}});
  dies->transport->send(heartbeat(2, 1));
  sends.transport->send(heartbeat(3, 2));
  REQUIRE(eventually([&] { return listens.mails() == 1 && dies->mails() == 1; }));
  CHECK(listens.unreached + sends.unreached == 0);
  dies.reset();
  CHECK(eventually([&] { return listens.unreached > 0; }));
  CHECK(eventually([&] {
    sends.transport->send(heartbeat(3, 2));
    return sends.unreached > 0;
  }));
}

TEST_CASE("a state arrives completely, or the sender is told that the transfer failed") {
  Authority authority;
  Peer one(authority, 1), two(authority, 2);
  one.transport->set_peers({{2, two.address()}});
  EngineBatch rows;
  for (int i = 0; i < 5000; ++i)
    rows.push_back(
        {Family::kVersions, "key-" + std::to_string(i), std::string(300, 'v') + std::to_string(i)});
  REQUIRE(one.engine->write(rows).ok());
  one.transport->send_state(state_message(1, 2), one.engine->image().value());
  REQUIRE(eventually([&] { return one.sent == 1; }));
  CHECK(two.states.size() == 1);
  CHECK(two.engine->get(Family::kVersions, "key-4999").value() == rows.back().value);

  two.full = true;
  one.transport->send_state(state_message(1, 2), one.engine->image().value());
  REQUIRE(eventually([&] { return one.lost == 1; }));
  CHECK(eventually([&] { return two.refused("no space left for a state"); }));
  one.transport->send_state(state_message(1, 7), one.engine->image().value());  // no member has this address
  REQUIRE(eventually([&] { return one.lost == 2; }));
}

TEST_CASE("a heartbeat does not wait until a large entry has arrived") {
  Authority authority;
  Peer one(authority, 1), two(authority, 2);
  Relay slow(two.address(), 0, 0);
  one.transport->set_peers({{2, slow.address()}});
  const auto place_of = [&two](const std::function<bool(const raft::Message&)>& wanted) {
    const std::lock_guard lock(two.mutex);
    const auto found = std::find_if(two.mail.begin(), two.mail.end(), wanted);
    return found == two.mail.end() ? -1 : found - two.mail.begin();
  };
  const auto small = [](const raft::Message& m) { return m.kind == raft::MessageKind::kAppend; };
  const auto large = [](const raft::Message& m) { return !m.entries.empty(); };
  const auto urgent = [](const raft::Message& m) { return m.context == 7; };
  raft::Message entries = heartbeat(1, 2);
  entries.kind = raft::MessageKind::kAppend;
  REQUIRE(eventually([&] {  // messages are lost until all connections are up
    one.transport->send(entries);
    return place_of(small) >= 0;
  }));
  slow.slow_down(20);
  entries.entries.push_back(
      {3, 1, raft::EntryKind::kData, std::make_shared<const std::string>(std::string(2u << 20, 'x'))});
  one.transport->send(entries);
  std::this_thread::sleep_for(std::chrono::milliseconds(50));  // lets the large entry's transfer begin
  one.transport->send(heartbeat(1, 2, 7));
  REQUIRE(eventually([&] { return place_of(large) >= 0 && place_of(urgent) >= 0; }));
  CHECK(place_of(urgent) < place_of(large));
}

raft::Message append_of(std::size_t bytes) {
  raft::Message message = heartbeat(1, 2);
  message.kind = raft::MessageKind::kAppend;
  message.entries.push_back(
      {3, 1, raft::EntryKind::kData, std::make_shared<const std::string>(std::string(bytes, 'x'))});
  return message;
}

TEST_CASE("a connection that drops its messages is reopened, even if other connections work") {
  Authority authority;
  Peer one(authority, 1, [](PeerOptions& options) { options.mail_silence_ms = 200; });
  Peer two(authority, 2);
  Relay proxy(two.address(), 0, 0);
  one.transport->set_peers({{2, proxy.address()}});
  const auto entries_arrive = [&] {
    const auto count = [&two] {
      const std::lock_guard lock(two.mutex);
      return std::count_if(two.mail.begin(), two.mail.end(),
                           [](const raft::Message& m) { return m.kind == raft::MessageKind::kAppend; });
    };
    const auto before = count();
    return eventually([&] {  // resends both messages, as a leader does
      one.transport->send(heartbeat(1, 2));
      one.transport->send(append_of(10));
      return count() > before;
    });
  };
  REQUIRE(entries_arrive());
  proxy.swallow_newest();                                      // the connection for entries
  std::this_thread::sleep_for(std::chrono::milliseconds(50));  // lets already forwarded messages arrive
  CHECK(entries_arrive());
  CHECK(one.refused("are sent but do not arrive"));
}

TEST_CASE("a connection is kept while a large entry takes long") {
  Authority authority;
  const auto impatient = [](PeerOptions& options) { options.mail_silence_ms = 400; };
  Peer one(authority, 1, impatient), two(authority, 2);
  Relay slow(two.address(), 0, 0);
  one.transport->set_peers({{2, slow.address()}});
  REQUIRE(eventually([&] {  // messages are lost until all connections are up
    one.transport->send(append_of(10));
    return two.mails() > 0;
  }));
  slow.slow_down(25);
  const std::size_t before = two.mails();
  const int broken = one.unreached;
  // This takes 3 s, but a connection is closed after 2 s without a sign (an acknowledgement).
  one.transport->send(append_of(2u << 20));
  REQUIRE(eventually([&] {
    const std::lock_guard lock(two.mutex);
    return two.mail.size() > before && two.mail.back().entries[0].data->size() > 10;
  }));
  CHECK(one.unreached == broken);
}

TEST_CASE("a member knows whether entries are still being sent to another one") {
  Authority authority;
  Peer one(authority, 1), two(authority, 2);
  Relay slow(two.address(), 0, 0);
  one.transport->set_peers({{2, slow.address()}});
  raft::Message entries = heartbeat(1, 2);
  entries.kind = raft::MessageKind::kAppend;
  entries.entries.push_back(
      {3, 1, raft::EntryKind::kData, std::make_shared<const std::string>(std::string(2u << 20, 'x'))});
  REQUIRE(eventually([&] {  // messages are lost until all connections are up
    one.transport->send(entries);
    return two.mails() > 0;
  }));
  CHECK(eventually([&] { return !one.transport->sends_entries(2); }));
  slow.slow_down(10);
  for (int i = 0; i < 12; ++i) one.transport->send(entries);  // overflows the kernel's socket buffers
  std::this_thread::sleep_for(std::chrono::seconds(1));
  CHECK(one.transport->sends_entries(2));
  slow.slow_down(0);
  CHECK(eventually([&] { return !one.transport->sends_entries(2); }));
}

TEST_CASE("the transfer of a state resumes after its connection broke") {
  constexpr int kRows = 30'000;
  Authority authority;
  Peer one(authority, 1);
  const ReservedPort port;
  const auto at_port = [&](PeerOptions& options) { options.port = port.number(); };
  auto two = std::make_unique<Peer>(authority, 2, at_port);
  const PeerAddress at = two->address();
  EngineBatch rows;
  std::size_t bytes = 0;
  for (int i = 0; i < kRows; ++i) {
    rows.push_back(
        {Family::kVersions, "key-" + std::to_string(100'000 + i), std::string(600, 'v') + std::to_string(i)});
    bytes += rows.back().value->size();
  }
  REQUIRE(one.engine->write(rows).ok());
  SECTION("again and again") {
    Relay relay(at, 6u << 20, 2);
    one.transport->set_peers({{2, relay.address()}});
    one.transport->send_state(state_message(1, 2), one.engine->image().value());
    REQUIRE(eventually([&] { return one.sent + one.lost == 1; }));
    CHECK(one.sent == 1);
    CHECK(two->states.size() == 1);
    int there = 0;
    REQUIRE(two->engine
                ->scan(Family::kVersions, "", [&](std::string_view, std::string_view) { return ++there > 0; })
                .ok());
    CHECK(there == kRows);
    for (const int i : {0, 9'999, kRows - 1})
      CHECK(two->engine->get(Family::kVersions, rows[static_cast<std::size_t>(i)].key).value() ==
            rows[static_cast<std::size_t>(i)].value);
    // Only the buffered data of two connections is sent again, not the whole state.
    CHECK(relay.bytes() < 2 * bytes);
  }
  SECTION("unless the other side has lost what it had") {
    Relay relay(at, 30u << 20, 0);
    one.transport->set_peers({{2, relay.address()}});
    std::thread restart([&] {
      while (relay.bytes() < 2u << 20) std::this_thread::sleep_for(std::chrono::milliseconds(1));
      two.reset();
      two = std::make_unique<Peer>(authority, 2, at_port);
    });
    one.transport->send_state(state_message(1, 2), one.engine->image().value());
    REQUIRE(eventually([&] { return one.sent + one.lost == 1; }));
    restart.join();
    int there = 0;
    REQUIRE(two->engine
                ->scan(Family::kVersions, "", [&](std::string_view, std::string_view) { return ++there > 0; })
                .ok());
    CHECK(there == (one.sent == 1 ? kRows : 0));  // the state arrives completely or not at all
  }
}

EngineBatch many_rows(int count, const std::string& value) {
  EngineBatch rows;
  for (int i = 0; i < count; ++i)
    rows.push_back({Family::kVersions, "key-" + std::to_string(100'000 + i), value + std::string(600, 'v')});
  return rows;
}

TEST_CASE("a state whose answer is lost arrives once") {
  Authority authority;
  Peer one(authority, 1), two(authority, 2);
  REQUIRE(one.engine->write(many_rows(5000, "")).ok());
  Relay relay(two.address(), 3'000'000, 2, true);
  one.transport->set_peers({{2, relay.address()}});
  one.transport->send_state(state_message(1, 2), one.engine->image().value());
  REQUIRE(eventually([&] { return one.sent + one.lost == 1; }));
  CHECK(one.sent == 1);
  CHECK(two.states.size() == 1);
  CHECK(relay.bytes() < 4'000'000);  // received frames were not sent again
}

TEST_CASE("a later leader's state replaces an earlier leader's state, in either order of arrival") {
  // The first transfer takes seconds, so that the second transfer overlaps with it.
  const bool earlier_first = GENERATE(true, false);
  Authority authority;
  Peer earlier(authority, 1, [](PeerOptions& options) { options.state_bytes_per_second = 500'000; });
  Peer later(authority, 3, [&](PeerOptions& options) {
    options.state_bytes_per_second = earlier_first ? 4'000'000 : 500'000;
  });
  Peer two(authority, 2);
  REQUIRE(earlier.engine->write(many_rows(5000, "earlier")).ok());
  REQUIRE(later.engine->write(many_rows(5000, "later")).ok());
  earlier.transport->set_peers({{2, two.address()}});
  later.transport->set_peers({{2, two.address()}});
  raft::Message newer = state_message(3, 2);
  ++newer.term;
  const auto send_earlier = [&] {
    earlier.transport->send_state(state_message(1, 2), earlier.engine->image().value());
  };
  if (earlier_first) send_earlier();
  if (earlier_first) REQUIRE(eventually([&] { return two.copies == 1; }));
  later.transport->send_state(newer, later.engine->image().value());
  if (!earlier_first) REQUIRE(eventually([&] { return two.copies == 1; }));
  if (!earlier_first) send_earlier();
  REQUIRE(eventually([&] { return later.sent + later.lost == 1 && earlier.sent + earlier.lost == 1; }));
  CHECK(later.sent == 1);
  CHECK(earlier.lost == 1);
  REQUIRE(two.states.size() == 1);
  CHECK(two.states[0].from == 3);
  CHECK(two.engine->get(Family::kVersions, "key-104999").value()->substr(0, 5) == "later");
}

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

TEST_CASE("mail goes to the newest process of a member, although an earlier one keeps its connections") {
  Authority authority;
  Peer one(authority, 1, [](PeerOptions& options) { options.life = {70, {1, 5}}; });
  Peer hung(authority, 2, [](PeerOptions& options) { options.life = {77, {1, 10}}; });
  one.transport->set_peers({{2, hung.address()}});
  REQUIRE(eventually([&] {
    one.transport->send(heartbeat(1, 2));
    return hung.mails() > 0;
  }));
  const ReservedPort port;
  Peer fresh(authority, 2, [&](PeerOptions& options) {
    options.life = {77, {2, 11}};
    options.port = port.number();
    options.address = {"127.0.0.1", options.port};
  });
  fresh.transport->set_peers({{1, one.address()}});
  CHECK(eventually([&] {
    one.transport->send(heartbeat(1, 2));
    return fresh.mails() > 0;
  }));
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
    return said.find("was copied from a running member") != std::string::npos;
  }));
  Peer three(authority, 3);
  three.transport->set_peers({{1, first.address()}});
  three.transport->send(heartbeat(3, 1));
  std::this_thread::sleep_for(std::chrono::milliseconds(200));
  CHECK(first.mails() == 0);
}

// A peer that has a valid certificate and violates the protocol.
struct Rogue {
  Rogue(Authority& authority, const PeerAddress& at)
      : tls(load_peer_tls(authority.issue(member_name(2))).value()),
        stream(tls->connect(at.host, at.port, 30'000, 30'000).value()) {}
  void hello(Purpose purpose, MemberId from = 2) {
    REQUIRE(stream->write(frame(encode_hello({purpose, "blue", from, 0, 1, system_clock().unix_ms()}))).ok());
  }
  std::unique_ptr<TlsPeers> tls;
  std::unique_ptr<TlsStream> stream;
};

// Without a limit, OpenSSL would parse all certificates before it verifies the chain.
TEST_CASE("a certificate followed by twenty more is refused, even from a member") {
  Authority authority;
  Peer one(authority, 1);
  const PeerTls shown = authority.issue(member_name(2));
  const std::string issuer = read_file(shown.ca_path).value();
  std::ofstream more(shown.certificate_path, std::ios::app);
  for (int i = 0; i < 20; ++i) more << issuer;
  more.close();
  Peer two(authority, 2, [&](PeerOptions& options) { options.tls = shown; });
  two.transport->set_peers({{1, one.address()}});
  REQUIRE(eventually([&] {
    two.transport->send(heartbeat(2, 1));
    return one.refused("a connection from outside was refused") || one.mails() > 0;
  }));
  CHECK(one.mails() == 0);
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

TEST_CASE("a client that violates the protocol is disconnected, and its messages are ignored") {
  Authority authority;
  Peer one(authority, 1);
  const std::string good = frame(raft::encode_message(heartbeat(2, 1)));
  std::string damaged = good;
  damaged.back() = static_cast<char>(damaged.back() ^ 1);
  const std::vector<std::pair<std::string, std::string>> mail = {
      {frame("GET / HTTP/1.1"), "a message of version 71"},
      {frame(""), "an empty message"},
      {damaged, "a frame was damaged"},
      {std::string("\xff\xff\xff\xff____", 8), "a frame of 4294967295 bytes"},
      {frame(raft::encode_message(heartbeat(3, 1))), "names a sender or receiver"},
      {frame(raft::encode_message(heartbeat(2, 3))), "names a sender or receiver"},
      {frame(raft::encode_message(state_message(2, 1))), "a snapshot came over the connection"},
  };
  for (const auto& [bytes, words] : mail) {
    CAPTURE(words);
    Rogue rogue(authority, one.address());
    rogue.hello(Purpose::kMail);
    REQUIRE(rogue.stream->write(bytes).ok());
    const bool refused = eventually([&] { return one.refused(words); });
    INFO(one.all_refusals());
    REQUIRE(refused);
  }
  const std::string state = frame(raft::encode_message(state_message(2, 1)));
  for (const auto& [bytes, words] : {std::pair<std::string, std::string>{good, "is not a snapshot"},
                                     {state + frame(std::string(1, '\0')), "has no number"},
                                     {state + frame("xx"), "has no number"},
                                     {state + frame("\x07") + frame("xx"), "rows of a state"}}) {
    CAPTURE(words);
    Rogue rogue(authority, one.address());
    rogue.hello(Purpose::kState);
    REQUIRE(rogue.stream->write(bytes).ok());
    const bool refused = eventually([&] { return one.refused(words); });
    INFO(one.all_refusals());
    REQUIRE(refused);
  }
  {
    Rogue newer(authority, one.address());
    const int ours = this_release().peer_version;
    REQUIRE(newer.stream->write(frame("COXPEER" + std::string(1, static_cast<char>(ours + 1)))).ok());
    // The answer names this member's version, with which a real caller would reconnect.
    const std::string answer = read_frame(*newer.stream, 30'000).value();
    CHECK(version_of_answer(answer) == this_release().peer_version);
    CHECK(decode_welcome(answer).error().message.find("it speaks version " + std::to_string(ours + 1) +
                                                      ", this member speaks version " +
                                                      std::to_string(ours)) == 0);
  }
  CHECK(one.mails() == 0);
  CHECK(one.states.empty());
}

// Connects without TLS, from a source address that the members do not use.
int connect_plainly(const PeerAddress& at) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
  COX_CHECK(::bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(at.port);
  // This runs in another thread, which must not use Catch's assertions.
  COX_CHECK(::connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  return fd;
}

// Keeps many connections to a member open. They send nothing, or only the start of a TLS handshake.
class Flood {
 public:
  Flood(PeerAddress at, std::string words) : at_(std::move(at)), words_(std::move(words)) {
    thread_ = std::thread([this] { run(); });
  }
  ~Flood() {
    stopping_ = true;
    thread_.join();
  }
  std::atomic<bool> full{false};

 private:
  static constexpr std::size_t kConnections = 200;
  static bool closed(int fd) {
    char byte;
    return ::recv(fd, &byte, 1, MSG_DONTWAIT | MSG_PEEK) == 0 || (errno != EAGAIN && errno != EWOULDBLOCK);
  }
  void run() {
    std::vector<int> held;
    while (!stopping_) {
      std::erase_if(held, [](int fd) { return closed(fd) && ::close(fd) == 0; });
      while (held.size() < kConnections) {
        held.push_back(connect_plainly(at_));
        (void)::send(held.back(), words_.data(), words_.size(), MSG_NOSIGNAL);
      }
      full = true;
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    for (const int fd : held) ::close(fd);
  }

  const PeerAddress at_;
  const std::string words_;
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

TEST_CASE("strangers that fill the peer port do not keep a member out") {
  Authority authority;
  Peer one(authority, 1, [](PeerOptions& options) { options.io_timeout_ms = 60'000; });
  const std::string words = GENERATE(std::string(), std::string("\x16\x03\x01\x02\x00\x01", 6));
  CAPTURE(words.size());
  Flood flood(one.address(), words);
  REQUIRE(eventually([&] { return flood.full.load(); }));
  Peer two(authority, 2);
  two.transport->set_peers({{1, one.address()}});
  const auto began = std::chrono::steady_clock::now();
  REQUIRE(eventually([&] {
    two.transport->send(heartbeat(2, 1));
    return one.mails() > 0;
  }));
  // The member connected without waiting for the unauthenticated clients to time out.
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(40));
}

TEST_CASE("a stranger has one share of the peer port for all addresses of its IPv6 network") {
  const auto door = Door::open("127.0.0.1", 0, {}).value();
  const auto come_from = [&](const std::string& network) {
    for (int i = 1; i <= 40; ++i) {
      const int fd = ::dup(STDERR_FILENO);
      REQUIRE(fd >= 0);
      door->arrive(fd, network + std::to_string(i));
    }
    return door->silent();
  };
  const std::size_t share = Door::Limits{}.silent_of_address;
  CHECK(come_from("2001:db8::") == share);
  CHECK(come_from("2001:db8:0:1::") == 2 * share);
  CHECK(come_from("10.0.0.") == Door::Limits{}.silent);  // each IPv4 address counts as a separate client
}

TEST_CASE("a client can send only small frames before its hello") {
  Authority authority;
  Peer one(authority, 1);
  const std::unique_ptr<TlsPeers> tls =
      load_peer_tls(authority.issue("system:node:a", {"system:nodes"})).value();
  const auto stream = tls->connect("127.0.0.1", one.address().port, 30'000, 30'000).value();
  const std::string head("\x00\x00\x10\x01\0\0\0\0", 8);  // the header of a frame of 4097 bytes
  REQUIRE(stream->write(head).ok());
  CHECK(eventually([&] { return one.refused("a frame of 4097 bytes, where 4096 are allowed"); }));
}

TEST_CASE("a certificate that was renewed on disk is used for the next connection") {
  Authority authority;
  const PeerTls files = authority.issue(member_name(1));
  Peer one(authority, 1, [&](PeerOptions& options) { options.tls = files; });
  const std::unique_ptr<TlsPeers> other = load_peer_tls(authority.issue(member_name(2))).value();
  const auto who_answers = [&] {
    const auto stream = other->connect("127.0.0.1", one.address().port, 30'000, 30'000);
    return stream.ok() ? (*stream)->common_name() : std::string();
  };
  CHECK(who_answers() == member_name(1));
  const PeerTls renewed = authority.issue(member_name(7));  // another name, so that it can be told apart
  std::filesystem::copy_file(renewed.key_path, files.key_path,
                             std::filesystem::copy_options::overwrite_existing);
  CHECK(who_answers() == member_name(1));  // a partly renewed certificate and key pair is not used
  std::filesystem::copy_file(renewed.certificate_path, files.certificate_path,
                             std::filesystem::copy_options::overwrite_existing);
  CHECK(eventually([&] { return who_answers() == member_name(7); }));
}

TEST_CASE("peers that are stuck delay no other peer, and a stop waits for none of them") {
  Authority authority;
  auto one = std::make_unique<Peer>(authority, 1, [](PeerOptions& options) { options.io_timeout_ms = 1000; });
  Peer three(authority, 3);
  // Member 2 accepts connections and never sends anything.
  const int silent = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(::bind(silent, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  REQUIRE(::listen(silent, 4) == 0);
  socklen_t size = sizeof address;
  ::getsockname(silent, reinterpret_cast<sockaddr*>(&address), &size);
  one->transport->set_peers({{2, {"127.0.0.1", ntohs(address.sin_port)}}, {3, three.address()}});
  for (std::uint64_t i = 0; i < 100; ++i) {
    one->transport->send(heartbeat(1, 2, i));
    one->transport->send(heartbeat(1, 3, i));
  }
  REQUIRE(eventually([&] { return three.mails() == 100; }));
  REQUIRE(eventually([&] { return one->unreached > 0; }));  // the connection attempt has timed out
  // Other clients connect and stay silent, before or after they have authenticated.
  Rogue mute(authority, one->address());
  const int plain = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  address.sin_port = htons(one->address().port);
  REQUIRE(::connect(plain, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  REQUIRE(eventually([&] { return one->refused("does not answer"); }));
  one.reset();
  ::close(plain);
  ::close(silent);
}

TEST_CASE("a port in use and invalid certificate files are named in the error") {
  Authority authority;
  Peer one(authority, 1);
  PeerOptions options;
  options.id = 2;
  options.tls = authority.issue(member_name(2));
  options.port = one.address().port;
  const auto taken = TlsTransport::open(options);
  REQUIRE_FALSE(taken.ok());
  CHECK(taken.error().message.find("127.0.0.1:" + std::to_string(options.port)) != std::string::npos);
  options.port = 0;
  options.tls.key_path = "/nowhere.key";
  const auto keyless = TlsTransport::open(options);
  REQUIRE_FALSE(keyless.ok());
  CHECK(keyless.error().message.find("/nowhere.key") != std::string::npos);
}

TEST_CASE("rows are encoded and decoded, and invalid rows are refused") {
  const EngineBatch rows = {{Family::kMeta, "a", "1"},
                            {Family::kEvents, std::string("\0\1", 2), std::string()},
                            {Family::kVersions, "gone", std::nullopt}};
  const std::string bytes = encode_rows(rows);
  const auto back = decode_rows(bytes).value();
  REQUIRE(back.size() == rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    CHECK(back[i].family == rows[i].family);
    CHECK(back[i].key == rows[i].key);
    CHECK(back[i].value == rows[i].value);
  }
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(decode_rows(bytes.substr(0, size)).ok());
  CHECK_FALSE(decode_rows(bytes + "x").ok());
}

}  // namespace
}  // namespace coxswain::store::testing
