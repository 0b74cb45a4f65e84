#include "libs/registry/flow/seats.h"

#include <deque>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/registry/flow/defaults.h"
#include "libs/registry/flow/schema.h"
#include "libs/registry/request/priority.h"

namespace coxswain::registry {
namespace {

using enum Seats::Outcome;

struct Hall {
  explicit Hall(const std::map<std::string, LevelLimits>& limits) { seats.configure(limits); }
  Seats::Outcome enter(const char* level, const char* flow, bool has_own_seat = false) {
    requests.emplace_back().has_own_seat = has_own_seat;
    return seats.enter(requests.back(), level, flow);
  }
  bool passes_seat(std::size_t from, std::size_t to) {
    return seats.leave(requests[from]) == Seats::Started{&requests[to]};
  }

  Seats seats;
  std::deque<Seats::Request> requests;
};

TEST_CASE("a request for a collection takes seats for the objects that it may have to read") {
  const struct {
    const char* verb;
    std::int64_t objects;
    decltype(http::Request::query) query;
    std::int64_t seats;
  } rows[] = {
      {"list", 999, {}, 1},
      {"list", 1'000, {}, 2},
      {"list", 1'000'000, {}, 10},
      {"list", 5'000, {{"limit", "500"}}, 1},
      {"list", 5'000, {{"limit", "9000"}}, 6},
      {"list", 5'000, {{"limit", "-1"}}, 6},
      {"list", 5'000, {{"limit", "1"}, {"labelSelector", "a"}}, 6},
      {"list", 5'000, {{"limit", "1"}, {"fieldSelector", "metadata.name!=a"}}, 6},
      {"list", 5'000, {{"fieldSelector", "metadata.name=a"}}, 1},
      {"deletecollection", 5'000, {}, 6},
  };
  for (const auto& row : rows) {
    RequestInfo info;
    info.verb = row.verb;
    http::Request request;
    request.query = row.query;
    INFO("row " << &row - rows);
    CHECK(seats_for(objects_to_read(info, request, row.objects)) == row.seats);
  }
}

TEST_CASE("seats: the default levels get the same seats as in Kubernetes") {
  std::string seen;
  for (const auto& [name, limits] : divide_seats(default_priority_levels(), 600))
    seen += std::to_string(limits.nominal) + "/" + std::to_string(limits.lendable) + " ";
  CHECK(seen == "13/0 0/0 49/25 25/0 98/25 74/24 98/49 245/221 ");
}

TEST_CASE("seats: a free seat goes to the flow that has the fewest") {
  Hall hall({{"a", {.nominal = 2, .waiting = 3, .waiting_in_flow = 2}}});
  for (const Seats::Outcome wanted : {kRuns, kRuns, kWaits, kWaits, kRefused})
    CHECK(hall.enter("a", "flood") == wanted);
  CHECK(hall.enter("a", "quiet") == kWaits);
  CHECK(hall.enter("a", "late") == kRefused);
  CHECK(hall.passes_seat(0, 5));
  CHECK(hall.passes_seat(5, 2));
  CHECK(hall.enter("a", "user", true) == kRuns);
  CHECK(hall.enter("a", "user", true) == kWaits);
  CHECK(hall.passes_seat(7, 8));
}

TEST_CASE("seats: a level lends idle seats, and gets them back at once") {
  Hall hall({{"a", {.nominal = 1, .borrowable = 9, .waiting = 9, .waiting_in_flow = 9}},
             {"b", {.nominal = 2, .lendable = 1}}});
  for (const Seats::Outcome wanted : {kRuns, kRuns, kWaits}) CHECK(hall.enter("a", "") == wanted);
  for (const Seats::Outcome wanted : {kRuns, kRuns, kRefused}) CHECK(hall.enter("b", "") == wanted);
  CHECK(hall.seats.leave(hall.requests[0]).empty());
  CHECK(hall.passes_seat(3, 2));
}

TEST_CASE("seats: no request or seat is lost in random histories") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    const auto random = seeded_random(seed);
    const auto below = [&](std::uint64_t bound) { return static_cast<std::int64_t>(random->below(bound)); };
    const auto any_name = [&] { return std::to_string(below(3)); };
    Seats seats;
    std::vector<Seats::Request> requests(40);
    for (int step = 0; step < 500; ++step) {
      if (step % 50 == 0)
        seats.configure(
            {{any_name(), {below(6), 0, below(4), 20, 8}}, {any_name(), {4, below(5), below(4), 20, 8}}});
      Seats::Request& request = requests[random->below(requests.size())];
      seats.leave(request);
      request.seats = 1 + below(4);
      request.has_own_seat = below(4) == 0;
      seats.enter(request, any_name(), any_name());
    }
    for (std::size_t round = 0; round < requests.size(); ++round)
      for (Seats::Request& request : requests)
        if (!request.is_waiting()) seats.leave(request);
    for (const auto& [name, level] : seats.levels())
      REQUIRE((level.used == 0 && level.waiting == 0 && level.flows.empty() && level.queue.empty()));
  }
}

TEST_CASE("the default FlowSchemas sort requests as in Kubernetes") {
  const UserInfo node{"n", {"system:nodes"}}, jane{"jane", {"system:authenticated"}};
  const Access lease{.verb = "update", .group = "coordination.k8s.io", .resource = "leases", .ns = "a"};
  const std::tuple<UserInfo, Access, const char*> rows[] = {
      {node, lease, "node-high"},
      {node, {.verb = "patch", .resource = "nodes", .subresource = "status"}, "node-high"},
      {node, {.verb = "list", .group = lease.group, .resource = "leases"}, "system"},
      {{"system:serviceaccount:kube-system:a", {}}, lease, "leader-election"},
      {{"system:serviceaccount:kube-system2:a", {"system:serviceaccounts"}}, lease, "workload-low"},
      {jane, {.verb = "get", .path = "/readyz/etcd"}, "exempt"},
      {jane, {.verb = "get", .path = "/readyzz"}, "global-default"}};
  for (const auto& [user, access, wanted] : rows) {
    std::string level;
    for (const json::Value& object : default_flow_schemas())
      if (const FlowSchema schema(object); level.empty() && schema.matches(user, access))
        level = schema.level;
    CHECK(level == wanted);
  }
}

}  // namespace
}  // namespace coxswain::registry
