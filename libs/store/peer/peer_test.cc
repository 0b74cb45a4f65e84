// Tests the mail between members over real connections.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/base/test_reserved_port.h"
#include "libs/store/peer/test_peers.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store::testing {

namespace {

raft::Message append_of(std::size_t bytes) {
  raft::Message message = heartbeat(1, 2);
  message.kind = raft::MessageKind::kAppend;
  message.entries.push_back(
      {3, 1, raft::EntryKind::kData, std::make_shared<const std::string>(std::string(bytes, 'x'))});
  return message;
}

}  // namespace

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

}  // namespace coxswain::store::testing
