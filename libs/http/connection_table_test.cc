#include "libs/http/connection_table.h"

#include <string>
#include <catch2/catch.hpp>

using namespace coxswain::http;

TEST_CASE("in a flood, silent connections displace each other") {
  ConnectionTable table(8);
  for (ConnectionId id = 1; id <= 4; ++id) CHECK(table.arrive(id, "10.0.0.1") == 0);
  CHECK(table.arrive(5, "10.0.0.2") == 0);
  CHECK(table.identify(5, {"node"}) == 0);
  CHECK(table.arrive(6, "10.0.0.3") == 0);  // the only unauthenticated client from this address
  for (ConnectionId id = 7; id <= 8; ++id) CHECK(table.arrive(id, "10.0.0.1") == 0);
  CHECK(table.arrive(9, "10.0.0.1") == 1);  // the busiest address loses its oldest connection
  CHECK(table.arrive(10, "10.0.0.1") == 2);
  table.heard_from(3);
  CHECK(table.arrive(11, "10.0.0.4") == 4);
  CHECK(table.arrive(12, "10.0.0.5") == 7);
  CHECK(table.size() == 8);
}

TEST_CASE("among addresses with equally many connections, the longest idle one is closed") {
  ConnectionTable table(3);
  CHECK(table.arrive(1, "b") == 0);
  CHECK(table.arrive(2, "c") == 0);
  CHECK(table.arrive(3, "a") == 0);
  CHECK(table.arrive(4, "d") == 1);
  table.heard_from(2);
  CHECK(table.arrive(5, "e") == 3);
}

TEST_CASE("authenticated clients leave a slot for new connections, and users share the rest") {
  ConnectionTable table(5);
  for (ConnectionId id = 1; id <= 4; ++id) {
    CHECK(table.arrive(id, "a") == 0);
    CHECK(table.identify(id, {"greedy"}) == 0);
  }
  CHECK(table.arrive(5, "a") == 0);
  CHECK(table.identify(5, {"greedy"}) == 5);  // this user gets no more slots
  CHECK(table.arrive(6, "a") == 0);
  CHECK(table.identify(6, {"admin"}) == 1);  // another user still gets a slot
  CHECK(table.arrive(7, "a") == 0);
  CHECK(table.arrive(8, "b") == 7);  // unauthenticated clients share one slot
  CHECK(table.identify(8, {"admin"}) == 2);
  CHECK(table.arrive(9, "a") == 0);
  CHECK(table.identify(9, {"admin"}) == 9);  // refused: both users already have two slots
  table.leave(3);
  CHECK(table.arrive(10, "a") == 0);
  CHECK(table.identify(10, {"greedy"}) == 0);
  CHECK(table.size() == 4);
}

TEST_CASE("one connection slot is enough for one client at a time") {
  ConnectionTable table(1);
  CHECK(table.arrive(1, "a") == 0);
  CHECK(table.identify(1, {"x"}) == 0);
  CHECK(table.arrive(2, "a") == 2);
  table.leave(1);
  CHECK(table.arrive(3, "a") == 0);
}

TEST_CASE("users cannot displace the connections of nodes or the control plane") {
  ConnectionTable table(17);  // 16 slots for authenticated clients; each rank is guaranteed 2
  ConnectionId last = 0;
  const auto connect = [&](const Payer& payer) {
    REQUIRE(table.arrive(++last, "a") == 0);
    return table.identify(last, payer);
  };
  for (int i = 1; i <= 16; ++i) CHECK(connect({"user" + std::to_string(i)}) == 0);
  CHECK(connect({"late"}) == 17);
  CHECK(connect({"admin", Rank::kControlPlane}) == 1);
  CHECK(connect({"admin", Rank::kControlPlane}) == 2);
  CHECK(connect({"admin", Rank::kControlPlane}) == 20);  // no priority beyond the rank's 2 slots
  CHECK(connect({"node", Rank::kNode}) == 3);
  CHECK(connect({"node", Rank::kNode}) == 4);
  CHECK(connect({"late"}) == 23);  // refused: the two larger payers hold only reserved slots
  CHECK(table.size() == 16);
}

TEST_CASE("a connection that changes its payer holds only one slot") {
  ConnectionTable table(3);
  for (ConnectionId id = 1; id <= 2; ++id) {
    CHECK(table.arrive(id, "a") == 0);
    CHECK(table.identify(id, {"x"}) == 0);
  }
  CHECK(table.identify(1, {"y"}) == 0);
  CHECK(table.identify(2, {"a", Rank::kStranger}) == 0);
  CHECK(table.size() == 2);
  CHECK(table.arrive(3, "b") == 0);
  CHECK(table.arrive(4, "c") == 2);
}
