// Tests the transfer of a state over real connections.
#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/common/base/test_reserved_port.h"
#include "libs/store/engine/rows.h"
#include "libs/store/peer/test_peers.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store::testing {

namespace {

EngineBatch many_rows(int count, const std::string& value) {
  EngineBatch rows;
  for (int i = 0; i < count; ++i)
    rows.push_back({Family::kVersions, "key-" + std::to_string(100'000 + i), value + std::string(600, 'v')});
  return rows;
}

}  // namespace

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

}  // namespace coxswain::store::testing
