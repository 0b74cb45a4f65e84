// The untyped parts: errors, paging, election, event correlation.
#include <catch2/catch.hpp>

#include <algorithm>
#include <atomic>
#include <semaphore>
#include <thread>

#include "api/types/core_v1.h"
#include "libs/client/event_correlator.h"
#include "libs/client/event_recorder.h"
#include "libs/client/failover.h"
#include "libs/client/fake_transport.h"
#include "libs/client/leader_elector.h"
#include "libs/common/base/sleep.h"

namespace coxswain::client {
namespace {

using api::core::v1::Pod;

TEST_CASE("paths") {
  REQUIRE(resource_of<Pod>().path("a b", "p", "status") == "/api/v1/namespaces/a%20b/pods/p/status");
  const ResourceInfo leases{"coordination.k8s.io", "v1", "Lease", "leases", true};
  REQUIRE(leases.path("") == "/apis/coordination.k8s.io/v1/leases");
  REQUIRE(leases.api_version() == "coordination.k8s.io/v1");
  REQUIRE(split_key("ns/name").name == "name");
  REQUIRE(split_key("name").ns.empty());
}

TEST_CASE("a very long name in a URL does not make a server count as failed") {
  const http::ClientRequest request{.target = "/" + std::string(100'000, 'a')};
  const auto outcome = http::make_client({.base_url = "http://127.0.0.1:1"}).value()->send(request);
  REQUIRE_FALSE(outcome.ok());
  CHECK(judge(request, outcome).server == Judgement::Server::kGood);
}

TEST_CASE("a message that is cut inside a character is sent as valid JSON") {
  const auto echo = std::make_shared<FakeTransport>(
      [](const http::ClientRequest& request) { return answer_of(200, request.body); });
  ApiClient client(echo, {});
  const auto sent = client.patch_json(resource_of<Pod>(), "a", "b", PatchType::kMerge,
                                      json::Value::object({{"message", "é\xc3"}}), "status");
  REQUIRE(sent.ok());
  CHECK(sent->get_string("message") == "é\uFFFD");
}

TEST_CASE("only raw() asks for managedFields, and only raw() returns them if the server sends them anyway") {
  const auto server = std::make_shared<FakeTransport>([](const http::ClientRequest&) {
    return answer_of(200, R"({"metadata":{"managedFields":[{"manager":"a"}]}})");
  });
  ApiClient client(server, {});
  const ResourceInfo pods = resource_of<Pod>();
  const json::Value empty = json::Value::object();
  for (const auto& answer : {client.get_json(pods, "a", "b"), client.create_json(pods, "a", empty),
                             client.update_json(pods, "a", "b", empty),
                             client.patch_json(pods, "a", "b", PatchType::kMerge, empty)})
    CHECK(answer->find_path({"metadata", "managedFields"}) == nullptr);
  REQUIRE(client.list_page(pods, "a", {}).ok());
  for (const http::ClientRequest& request : server->requests())
    CHECK(http::find_header(request.headers, "Accept") == "application/json;drop=metadata.managedFields");
  CHECK(client.raw("GET", "/")->find_path({"metadata", "managedFields"}) != nullptr);
  CHECK(http::find_header(server->requests().back().headers, "Accept") == "application/json");
}

TEST_CASE("errors are told apart") {
  struct Row {
    Result<http::ClientResponse> answer;
    int code;
    bool (*predicate)(const Status&);
  };
  const std::vector<Row> rows = {
      {make_error(ErrorCode::kUnavailable, "refused"), 503, is_connection_error},
      {make_error(ErrorCode::kDeadlineExceeded, "slow"), 504, is_connection_error},
      {make_error(ErrorCode::kInvalidArgument, "not sent"), 400,
       [](const Status& status) { return !is_connection_error(status); }},
      {answer_of(404, R"({"reason":"NotFound","message":"m"})"), 404, is_not_found},
      {answer_of(409, R"({"reason":"Conflict"})"), 409, is_conflict},
      {answer_of(409, R"({"reason":"AlreadyExists"})"), 409, is_already_exists},
      {answer_of(410, R"({"reason":"Expired"})"), 410, is_expired},
      {answer_of(504, R"({"reason":"Timeout","details":{"causes":[{"reason":"ResourceVersionTooLarge"}]}})"),
       504, is_version_too_large},
      {answer_of(403, R"({"reason":"Forbidden","details":{"causes":[{"reason":"NamespaceTerminating"}]}})"),
       403, is_namespace_terminating},
  };
  for (const auto& row : rows) {
    ApiClient client(std::make_shared<FakeTransport>([&](const auto&) { return row.answer; }), {});
    const auto pod = client.get<Pod>("a", "b");
    REQUIRE_FALSE(pod.ok());
    CHECK(pod.error().code == row.code);
    CHECK(row.predicate(pod.error()));
  }
  ApiClient html(std::make_shared<FakeTransport>([](const auto&) { return answer_of(503, "<html>"); }), {});
  const auto answer = html.get<Pod>("a", "b");
  CHECK(answer.error().code == 503);
  CHECK_FALSE(is_connection_error(answer.error()));
}

TEST_CASE("list reads all pages, and create sets apiVersion and kind") {
  auto transport = std::make_shared<FakeTransport>([](const http::ClientRequest& r) {
    if (r.method == "POST") return answer_of(201, r.body);
    if (r.target.contains("continue=t1")) {
      return answer_of(200, R"({"metadata":{"resourceVersion":"7"},"items":[{"metadata":{"name":"b"}}]})");
    }
    return answer_of(
        200, R"({"metadata":{"resourceVersion":"7","continue":"t1"},"items":[{"metadata":{"name":"a"}}]})");
  });
  ApiClient client(transport, {});
  const auto pods = client.list<Pod>("ns", {.label_selector = "app=web,tier in (a)"});
  REQUIRE(pods.ok());
  REQUIRE(pods->size() == 2);
  REQUIRE((*pods)[1].metadata.name == "b");
  REQUIRE(transport->requests()[1].target.contains("labelSelector=app%3Dweb%2Ctier%20in%20%28a%29"));
  Pod pod;
  pod.metadata.name = "x";
  pod.metadata.namespace_ = "ns";
  REQUIRE(client.create(pod)->metadata.name == "x");
  const auto body = json::parse(transport->requests().back().body);
  REQUIRE(body->get_string("kind") == "Pod");
  REQUIRE(body->get_string("apiVersion") == "v1");
}

// A one-object server with optimistic concurrency.
struct LeaseServer {
  std::mutex mutex;
  json::Value lease;
  int version = 0;
  bool down = false;
  Result<http::ClientResponse> operator()(const http::ClientRequest& r) {
    std::lock_guard lock(mutex);
    if (down) return make_error(ErrorCode::kUnavailable, "down");
    if (r.method == "GET") {
      if (lease.is_null()) return answer_of(404, R"({"reason":"NotFound"})");
      return answer_of(200, json::write(lease));
    }
    auto body = std::move(json::parse(r.body).value());
    if (r.method == "POST" && !lease.is_null()) return answer_of(409, R"({"reason":"AlreadyExists"})");
    if (r.method == "PUT" &&
        body.get_string_path({"metadata", "resourceVersion"}) != std::to_string(version)) {
      return answer_of(409, R"({"reason":"Conflict"})");
    }
    body["metadata"].set("resourceVersion", std::to_string(++version));
    lease = body;
    return answer_of(200, json::write(lease));
  }
};

TEST_CASE("election: a candidate takes over only after the lease has expired on its own clock") {
  LeaseServer server;
  ApiClient client(std::make_shared<FakeTransport>([&](const auto& r) { return server(r); }), {});
  ManualClock clock_a, clock_b(5'000);  // wall clocks far apart do not matter
  LeaderElector a(client, {.name = "l", .identity = "a"}, clock_a);
  LeaderElector b(client, {.name = "l", .identity = "b"}, clock_b);
  REQUIRE(a.try_acquire_or_renew());
  REQUIRE_FALSE(b.try_acquire_or_renew());
  clock_b.advance_ms(9'000);
  clock_a.advance_ms(9'000);
  clock_a.advance_ms(1);
  REQUIRE(a.try_acquire_or_renew());  // the renewal restarts the wait of b
  REQUIRE_FALSE(b.try_acquire_or_renew());
  clock_b.advance_ms(9'999);
  REQUIRE_FALSE(b.try_acquire_or_renew());
  clock_b.advance_ms(1);
  REQUIRE(b.try_acquire_or_renew());
  REQUIRE(server.lease.find("spec")->get_int("leaseTransitions") == 1);
  REQUIRE_FALSE(a.try_acquire_or_renew());
  b.release();
  REQUIRE(a.try_acquire_or_renew());  // a released lease can be taken at once
}

TEST_CASE("election: run releases on stop and reports loss") {
  LeaseServer server;
  ApiClient client(std::make_shared<FakeTransport>([&](const auto& r) { return server(r); }), {});
  const LeaderElectionOptions options{.name = "l",
                                      .identity = "a",
                                      .lease_duration_ms = 3000,
                                      .renew_deadline_ms = 1000,
                                      .retry_period_ms = 10};
  std::stop_source stop;
  LeaderElector elector(client, options);
  REQUIRE(elector.run(stop.get_token(), [&](std::stop_token) { stop.request_stop(); }));
  REQUIRE(server.lease.find("spec")->get_string("holderIdentity").empty());
  std::stop_source never;
  REQUIRE_FALSE(elector.run(never.get_token(), [&](std::stop_token lead) {
    {
      std::lock_guard lock(server.mutex);
      server.down = true;
    }
    while (!lead.stop_requested()) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }));
}

// A candidate with its own thread and its own connection to the server, which a test can cut.
struct Candidate {
  Candidate(LeaseServer& server, std::string name, std::atomic<int>& leaders)
      : client(std::make_shared<FakeTransport>([&, this](const auto& r) -> Result<http::ClientResponse> {
                 if (cut) return make_error(ErrorCode::kUnavailable, "cut off");
                 const std::int64_t asked_ms = system_clock().now_ms();
                 auto answer = server(r);
                 if (r.method == "PUT" && answer.ok() && answer->status == 200) renewed_ms = asked_ms;
                 return answer;
               }),
               {}),
        options{.name = "l",
                .identity = std::move(name),
                .lease_duration_ms = 3000,
                .renew_deadline_ms = 2000,
                .retry_period_ms = 20},
        thread([this, &leaders](std::stop_token stop) {
          kept = LeaderElector(client, options).run(stop, [&](std::stop_token lead) {
            most_leaders = ++leaders;
            leads = true;
            while (!lead.stop_requested()) sleep_for_ms(1, {});
            --leaders;
            leads = false;
          });
          ended = true;
        }) {}

  std::atomic<bool> cut{false}, leads{false}, kept{false}, ended{false};
  std::atomic<int> most_leaders{0};
  std::atomic<std::int64_t> renewed_ms{0};
  ApiClient client;
  const LeaderElectionOptions options;
  std::jthread thread;
};

TEST_CASE("election: one of two candidates leads, and the other takes over when the leader is cut off") {
  LeaseServer server;
  std::atomic<int> leaders{0};
  const auto eventually = [](const auto& done) {
    for (int i = 0; i < 20'000 && !done(); ++i) sleep_for_ms(2, {});
    return done();
  };
  const auto spec = [&] {
    const std::lock_guard lock(server.mutex);
    return *server.lease.find("spec");
  };
  Candidate a(server, "a", leaders);
  REQUIRE(eventually([&] { return a.leads.load(); }));
  Candidate b(server, "b", leaders);
  sleep_for_ms(3500, {});  // longer than the lease: only a's renewals keep b out
  CHECK(a.leads);
  CHECK_FALSE(b.leads);
  CHECK(spec().get_int("leaseTransitions") == 0);
  const std::string acquired = spec().get_string("acquireTime");

  a.cut = true;
  const std::int64_t silent_ms = a.renewed_ms;
  REQUIRE(eventually([&] { return b.leads.load(); }));
  CHECK(system_clock().now_ms() - silent_ms >= b.options.lease_duration_ms);
  CHECK(b.most_leaders == 1);  // a had stopped before b began...
  REQUIRE(eventually([&] { return a.ended.load(); }));
  CHECK_FALSE(a.kept);  // ...and knows that it must not go on
  CHECK(spec().get_string("holderIdentity") == "b");
  CHECK(spec().get_int("leaseTransitions") == 1);
  CHECK(spec().get_string("acquireTime") > acquired);

  a.cut = false;
  Candidate again(server, "a", leaders);
  sleep_for_ms(3500, {});
  CHECK(b.leads);
  CHECK_FALSE(again.leads);
  CHECK(spec().get_int("leaseTransitions") == 1);
  b.thread.request_stop();
  REQUIRE(eventually([&] { return again.leads && b.ended; }));
  CHECK(b.kept);  // b released the lease instead of losing it
  CHECK(spec().get_int("leaseTransitions") == 2);
}

// The expected numbers follow from the three rules in event_correlator.h, not from runs.
TEST_CASE("events: repeats raise the count, similar events are combined, floods are dropped but counted") {
  using Action = EventCorrelator::Decision::Action;
  const std::int64_t start = 1'700'000'000'000;
  EventCorrelator correlator;
  EventRecord event{{"v1", "Pod", "ns", "p", "u", "", ""}, EventType::kWarning, "BackOff", "restarting"};

  SECTION("normal events do not hide a warning") {
    for (int i = 0; i < 30; ++i)
      correlator.decide({event.object, EventType::kNormal, "Pulled", "done"}, start);
    CHECK(correlator.decide(event, start).action == Action::kCreate);
  }
  SECTION("a burst of 25, then one every 5 minutes; the count goes on") {
    std::int64_t now = start;
    const auto first = correlator.decide(event, now);
    CHECK(first.action == Action::kCreate);
    CHECK(first.count == 1);
    for (int i = 2; i <= 25; ++i) {
      const auto again = correlator.decide(event, ++now);
      CHECK(again.action == Action::kBump);
      CHECK(again.name == first.name);
      CHECK(again.count == i);
      CHECK(again.first_unix_ms == start);
    }
    for (int i = 26; i <= 30; ++i) CHECK(correlator.decide(event, ++now).action == Action::kDrop);
    // After 300 s the bucket has exactly one new token.
    const auto later = correlator.decide(event, now += 300'000);
    CHECK(later.action == Action::kBump);
    CHECK(later.count == 31);
    CHECK(correlator.decide(event, ++now).action == Action::kDrop);
  }
  SECTION("the bucket is the object's and the component's, whatever the reason") {
    for (int i = 0; i < 25; ++i) correlator.decide(event, start, "kubelet");
    event.reason = "Other";
    CHECK(correlator.decide(event, start, "kubelet").action == Action::kDrop);
    CHECK(correlator.decide(event, start, "scheduler").action == Action::kCreate);
    event.object.uid = "another";
    CHECK(correlator.decide(event, start, "kubelet").action == Action::kCreate);
  }
  SECTION("nine messages stand alone, from the tenth on they are one event") {
    std::string combined_name;
    for (int i = 1; i <= 20; ++i) {
      event.message = "number " + std::to_string(i);
      const auto d = correlator.decide(event, start + i);
      const bool combined = d.message.starts_with("(combined from similar events): number ");
      CHECK(combined == (i >= 10));
      CHECK(d.action == (i <= 10 ? Action::kCreate : Action::kBump));
      CHECK(d.count == (i <= 10 ? 1 : i - 9));
      if (i == 10) combined_name = d.name;
      if (i > 10) CHECK(d.name == combined_name);
    }
    // 10 quiet minutes end the series.
    event.message = "new";
    CHECK(correlator.decide(event, start + 20 + 600'001).message == "new");
  }
  SECTION("messages that repeat are no new kinds") {
    for (int i = 0; i < 24; ++i) {
      event.message = "number " + std::to_string(i % 8);
      CHECK(correlator.decide(event, start + i).message == event.message);
    }
  }
}

TEST_CASE("events: an event that expired on the server is created again with its count") {
  std::mutex mutex;
  std::vector<json::Value> created;
  int patches = 0, refused = 0;
  ApiClient client(
      std::make_shared<FakeTransport>([&](const http::ClientRequest& r) -> Result<http::ClientResponse> {
        std::lock_guard lock(mutex);
        if (r.method == "PATCH") {
          ++patches;
          return answer_of(404, R"({"reason":"NotFound"})");
        }
        if (refused++ == 0) return make_error(ErrorCode::kUnavailable, "connection refused");
        created.push_back(std::move(json::parse(r.body).value()));
        return answer_of(201, r.body);
      }),
      {});
  {
    EventRecorder events(client, "tester", "host");
    const EventRecord event{{"v1", "Pod", "ns", "p", "u", "", ""}, EventType::kNormal, "Pulled", "done"};
    events.record(event);
    events.record(event);
    for (int i = 0; i < 6000; ++i) {
      {
        std::lock_guard lock(mutex);
        if (created.size() == 2) break;
      }
      sleep_for_ms(10, {});
    }
  }
  REQUIRE(created.size() == 2);  // the first creation succeeded despite a refused connection
  CHECK(patches == 1);
  CHECK(created[0].get_int("count") == 1);
  CHECK(created[1].get_int("count") == 2);
  CHECK(created[1].get_string_path({"metadata", "name"}) == created[0].get_string_path({"metadata", "name"}));
  CHECK(created[1].get_string_path({"source", "component"}) == "tester");
}

TEST_CASE("events: a namespace with many events does not delay other namespaces") {
  std::mutex mutex;
  std::vector<std::string> created;  // the pods that got an event
  std::binary_semaphore recorded{0};
  ApiClient client(std::make_shared<FakeTransport>([&](const http::ClientRequest& r) {
                     std::unique_lock lock(mutex);
                     if (created.empty()) {
                       lock.unlock();
                       recorded.acquire();
                       lock.lock();
                     }
                     created.push_back(json::parse(r.body)->get_string_path({"involvedObject", "name"}));
                     return answer_of(201, r.body);
                   }),
                   {});
  {
    EventRecorder events(client, "tester");
    const auto record = [&](const std::string& ns, const std::string& pod) {
      events.record({{"v1", "Pod", ns, pod, pod, "", ""}, EventType::kNormal, "Pulled", "done"});
    };
    for (int i = 0; i < 2'000; ++i) record("many", std::to_string(i));
    record("few", "a");
    record("few", "b");
    recorded.release();
  }
  REQUIRE(created.size() >= 6);
  created.resize(6);
  CHECK(std::count(created.begin(), created.end(), "a") == 1);
  CHECK(std::count(created.begin(), created.end(), "b") == 1);
}

TEST_CASE("election: a candidate that waits takes the lease when it ends, not at the next retry") {
  LeaseServer server;
  ApiClient client(std::make_shared<FakeTransport>([&](const auto& r) { return server(r); }), {});
  LeaderElector dead(client, {.name = "l", .identity = "dead", .lease_duration_ms = 2'000});
  REQUIRE(dead.try_acquire_or_renew());
  const std::int64_t since_ms = system_clock().now_ms();
  std::stop_source stop;
  std::int64_t took_ms = 0;
  LeaderElector next(
      client, {.name = "l", .identity = "next", .lease_duration_ms = 2'000, .retry_period_ms = 3'600'000});
  REQUIRE(next.run(stop.get_token(), [&](std::stop_token) {
    took_ms = system_clock().now_ms() - since_ms;
    stop.request_stop();
  }));
  CHECK(took_ms >= 2'000);
  CHECK(took_ms < 60'000);
}

TEST_CASE("election: times from the command line") {
  const auto defaults = leader_election_options("l", {});
  REQUIRE(defaults.ok());
  CHECK(defaults->name == "l");
  CHECK(defaults->lease_duration_ms == LeaderElectionOptions().lease_duration_ms);
  CHECK(defaults->renew_deadline_ms == LeaderElectionOptions().renew_deadline_ms);
  CHECK(defaults->retry_period_ms == LeaderElectionOptions().retry_period_ms);
  // A candidate sees the last renewal one retry period late, waits for the lease to expire, and makes two
  // calls.
  CHECK(3 * defaults->retry_period_ms + defaults->lease_duration_ms <= 15'000);
  CHECK(leader_election_options("l", {true, "15s", "10s", "2s"}).ok());  // upstream's defaults
  struct Row {
    LeaderElectionFlags flags;
    const char* flag;
  };
  for (const Row& row :
       std::vector<Row>{{{true, "10", "6s", "1s"}, "--leader-elect-lease-duration"},
                        {{true, "1500ms", "600ms", "100ms"}, "--leader-elect-lease-duration"},
                        {{true, "0s", "6s", "1s"}, "--leader-elect-lease-duration"},
                        {{true, "10s", "-6s", "1s"}, "--leader-elect-renew-deadline"},
                        {{true, "10s", "7s", "1500ms"}, "--leader-elect-renew-deadline"},
                        {{true, "10s", "1s", "1s"}, "--leader-elect-renew-deadline"},
                        {{true, "10s", "6s", "often"}, "--leader-elect-retry-period"},
                        {{true, "10s", "6s", "0ms"}, "--leader-elect-retry-period"}}) {
    const auto refused = leader_election_options("l", row.flags);
    INFO(row.flags.lease_duration << " " << row.flags.renew_deadline << " " << row.flags.retry_period);
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.error().code == ErrorCode::kInvalidArgument);
    CHECK(refused.error().message.contains(row.flag));
  }
}

TEST_CASE("election: a leader keeps its lease at a slow server, and gives it up in time at a silent one") {
  LeaseServer server;
  ManualClock clock;
  const LeaderElectionOptions options{.name = "l", .identity = "a"};
  int writes = 0;
  std::int64_t written_ms = 0;
  const auto answer = [&](const http::ClientRequest& request) -> Result<http::ClientResponse> {
    const std::int64_t asked_ms = clock.now_ms();
    const std::int64_t takes_ms = writes == 0 ? 0 : writes < 5 ? 2'000 : 3'600'000;
    clock.advance_ms(std::min(takes_ms, request.timeout_ms));
    if (takes_ms > request.timeout_ms) return make_error(ErrorCode::kDeadlineExceeded, "no answer");
    if (request.method != "GET") {
      ++writes;
      written_ms = asked_ms;
    }
    return server(request);
  };
  ApiClient client(std::make_shared<FakeTransport>(answer), {});
  const auto lead = [](std::stop_token leading) { sleep_for_ms(3'600'000, std::move(leading)); };
  CHECK_FALSE(LeaderElector(client, options, clock).run({}, lead));
  CHECK(writes == 5);
  CHECK(clock.now_ms() - written_ms <= options.lease_duration_ms - options.retry_period_ms);
}

TEST_CASE("election: a leader keeps its lease when one call hangs") {
  LeaseServer server;
  ManualClock clock;
  int calls = 0, writes = 0;
  const auto answer = [&](const http::ClientRequest& request) -> Result<http::ClientResponse> {
    if (++calls == 4 || writes == 2) {  // the write of the first renewal, and all calls after the next one
      clock.advance_ms(request.timeout_ms);
      return make_error(ErrorCode::kDeadlineExceeded, "no answer");
    }
    writes += request.method != "GET";
    return server(request);
  };
  ApiClient client(std::make_shared<FakeTransport>(answer), {});
  const auto lead = [](std::stop_token leading) { sleep_for_ms(3'600'000, std::move(leading)); };
  CHECK_FALSE(LeaderElector(client, {.name = "l", .identity = "a"}, clock).run({}, lead));
  CHECK(writes == 2);
}

TEST_CASE("election: a process that has restarted in place is the same candidate") {
  ApiClient client(std::make_shared<FakeTransport>([](const auto&) { return answer_of(500, "{}"); }), {});
  CHECK(LeaderElector(client, {.name = "l"}).identity() == LeaderElector(client, {.name = "l"}).identity());
}

}  // namespace
}  // namespace coxswain::client
