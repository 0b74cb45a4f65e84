// Two api-servers on one store: each must see the writes that the other has acknowledged.
#include "libs/registry/request/freshness.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/registry/request/test_timed_exchange.h"
#include "libs/registry/test_cluster.h"
#include "libs/registry/test_follower_store.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kIn = "/api/v1/namespaces/default";
const std::string kMaps = kIn + "/configmaps";
const std::string kDeployments = "/apis/apps/v1/namespaces/default/deployments";
const std::string kPodBody = R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}})";
const std::string kDeploymentBody =
    R"({"metadata":{"name":"d"},"spec":{"replicas":1,"selector":{"matchLabels":{"a":"b"}},"template":{)"
    R"("metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})";

std::string map_with(const std::string& name, const std::string& value) {
  return R"({"metadata":{"name":")" + name + R"("},"data":{"k":")" + value + R"("}})";
}

// Writes go to `ahead`. `behind` is a second api-server, whose store member has not applied them.
struct TwoServers {
  Cluster ahead;
  std::unique_ptr<FollowerStore> follower;
  std::unique_ptr<Registry> behind;

  TwoServers() {
    ahead.json("POST", kMaps, 201, map_with("m", "stale"));
    ahead.json("POST", kMaps, 201, map_with("old", "stale"));
    follower = std::make_unique<FollowerStore>(*ahead.store);
    Options options;
    options.authenticate = false;
    behind = std::make_unique<Registry>(*follower, options);
    REQUIRE(behind->bootstrap().ok());
    follower->fall_behind();
  }
  template <typename E = LocalExchange>
  std::shared_ptr<E> ask(const std::string& method, const std::string& target, const std::string& body = {},
                         const std::string& type = "application/json") {
    auto exchange = std::make_shared<E>(make_request(method, target, body, type));
    behind->handle(exchange);
    return exchange;
  }
};

struct Row {
  const char* what;
  std::string method;
  std::string target;
  std::string body;
  int code;
  std::string shows;  // part of the answer that only the latest state can give
  std::string type = "application/json";
};

// The requests that are sent to `behind` after `prepare` has run on `ahead`.
std::vector<Row> rows() {
  const std::string merge = "application/merge-patch+json";
  return {
      {"get", "GET", kMaps + "/m", "", 200, "\"fresh\""},
      {"get of a new object", "GET", kMaps + "/new", "", 200, "\"fresh\""},
      {"list", "GET", kMaps, "", 200, "\"new\""},
      {"list of all namespaces", "GET", "/api/v1/configmaps?limit=500", "", 200, "\"new\""},
      {"list by name", "GET", kMaps + "?fieldSelector=metadata.name%3Dnew", "", 200, "\"fresh\""},
      {"create", "POST", "/api/v1/namespaces/made/configmaps", map_with("x", "1"), 201, "\"x\""},
      {"create what is there", "POST", kMaps, map_with("new", "1"), 409, "AlreadyExists"},
      {"dry run", "POST", kMaps + "?dryRun=All", map_with("new", "1"), 409, "AlreadyExists"},
      {"update", "PUT", kMaps + "/new", map_with("new", "again"), 200, "\"again\""},
      {"update without a change", "PUT", kMaps + "/m", map_with("m", "stale"), 200, "\"stale\""},
      {"patch", "PATCH", kMaps + "/new", R"({"data":{"more":"1"}})", 200, "\"fresh\"", merge},
      {"delete", "DELETE", kMaps + "/new", "", 200, "Success"},
      {"delete what is gone", "DELETE", kMaps + "/old", "", 404, "NotFound"},
      {"delete collection", "DELETE", kMaps, "", 200, "\"new\""},
      {"status", "GET", kIn + "/pods/p/status", "", 200, "\"p\""},
      {"status patch", "PATCH", kIn + "/pods/p/status", R"({"status":{"phase":"Running"}})", 200,
       "\"Running\"", merge},
      {"scale", "GET", kDeployments + "/d/scale", "", 200, "\"replicas\":1"},
      {"scale patch", "PATCH", kDeployments + "/d/scale", R"({"spec":{"replicas":3}})", 200, "\"replicas\":3",
       merge},
      {"binding", "POST", kIn + "/pods/p/binding",
       R"({"metadata":{"name":"p"},"target":{"kind":"Node","name":"n"}})", 201, "Success"},
      {"eviction", "POST", kIn + "/pods/p/eviction", R"({"metadata":{"name":"p"}})", 201, "Success"},
      {"finalize", "PUT", "/api/v1/namespaces/made/finalize", R"({"metadata":{"name":"made"},"spec":{}})",
       200, "\"made\""},
      {"log", "GET", kIn + "/pods/p/log", "", 204, ""},
  };
}

void prepare(Cluster& ahead) {
  ahead.json("PUT", kMaps + "/m", 200, map_with("m", "fresh"));
  ahead.json("POST", kMaps, 201, map_with("new", "fresh"));
  ahead.json("DELETE", kMaps + "/old", 200);
  ahead.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"made"}})");
  ahead.json("POST", kIn + "/pods", 201, kPodBody);
  ahead.json("POST", kDeployments, 201, kDeploymentBody);
}

// Returns the events received so far, such as "ADDED a".
std::vector<std::string> events_of(const LocalExchange& exchange) {
  std::vector<std::string> out;
  for (const std::string& line : split(exchange.body(), '\n')) {
    if (line.empty()) continue;
    const auto event = json::parse(line);
    REQUIRE(event.ok());
    out.push_back(event->get_string("type") + " " + event->get_string_path({"object", "metadata", "name"}));
  }
  return out;
}

json::Value body_of(const LocalExchange& exchange) {
  const auto value = json::parse(exchange.body());
  REQUIRE(value.ok());
  return *value;
}

}  // namespace

TEST_CASE("every verb waits for the writes that another server has acknowledged") {
  for (const Row& row : rows()) {
    INFO(row.what);
    TwoServers servers;
    prepare(servers.ahead);
    const auto exchange = servers.ask(row.method, row.target, row.body, row.type);
    CHECK_FALSE(exchange->wait_done(20));
    CHECK(exchange->status() == 0);
    REQUIRE(servers.follower->waiting() == 1);
    servers.follower->catch_up();
    CHECK(exchange->status() == 0);  // the request does not continue on the store's thread
    REQUIRE(exchange->wait_done());
    INFO(exchange->body());
    CHECK(exchange->status() == row.code);
    CHECK(exchange->body().contains(row.shows));
  }
}

TEST_CASE("without a quorum, every verb gets a retryable error and changes nothing") {
  for (const Row& row : rows()) {
    INFO(row.what);
    TwoServers servers;
    prepare(servers.ahead);
    const store::Revision before = servers.ahead.store->revision();
    const auto exchange = servers.ask(row.method, row.target, row.body, row.type);
    servers.follower->fail_barriers("the store has no leader");
    REQUIRE(exchange->wait_done());
    CHECK(exchange->status() == 503);
    CHECK(http::find_header(exchange->headers(), "Retry-After") == "1");
    const json::Value status = body_of(*exchange);
    CHECK(status.get_string("reason") == "ServiceUnavailable");
    CHECK(status.get_string("message") == "the store has no leader");
    CHECK(status.find_path({"details", "retryAfterSeconds"}) != nullptr);
    CHECK(servers.ahead.store->revision() == before);
  }
}

TEST_CASE("reads that accept stale data or an already applied revision do not wait") {
  TwoServers servers;
  const std::string here = std::to_string(servers.follower->revision());
  prepare(servers.ahead);
  for (const std::string& target :
       {kMaps + "/m?resourceVersion=0", kMaps + "?resourceVersion=0", kMaps + "?resourceVersion=0&limit=1",
        kMaps + "/m?resourceVersion=" + here, kMaps + "?resourceVersion=" + here,
        kMaps + "?resourceVersion=" + here + "&resourceVersionMatch=Exact",
        kMaps + "?resourceVersion=" + here + "&resourceVersionMatch=NotOlderThan"}) {
    INFO(target);
    const auto exchange = servers.ask("GET", target);
    REQUIRE(exchange->wait_done());  // waits only for a worker, not for the other server
    REQUIRE(exchange->status() == 200);
    CHECK(exchange->body().contains("\"stale\""));
  }
  for (const std::string query : {"resourceVersion=0", "resourceVersion=1"}) {
    INFO(query);
    const auto watch = servers.ask(std::string("GET"), kMaps + "?watch=1&" + query);
    CHECK(watch->status() == 200);
    watch->close();
  }
  CHECK(servers.ask("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}")->status() == 201);
  CHECK(servers.follower->waiting() == 0);
}

TEST_CASE("a request for a revision from another server is served once that revision is applied") {
  for (const std::string& target : {kMaps + "/new?resourceVersion=", kMaps + "?resourceVersion=",
                                    kMaps + "?resourceVersionMatch=Exact&resourceVersion="}) {
    INFO(target);
    TwoServers servers;
    prepare(servers.ahead);
    const store::Revision told = servers.ahead.store->revision();
    const auto exchange = servers.ask("GET", target + std::to_string(told));
    CHECK(exchange->status() == 0);
    servers.follower->catch_up();
    REQUIRE(exchange->wait_done());
    CHECK(exchange->status() == 200);
    CHECK(exchange->body().contains("\"new\""));
  }
}

TEST_CASE("a request for a future revision times out after 3 s") {
  for (const std::string& target :
       {kMaps + "/m?", kMaps + "?",
        kMaps +
            "?watch=1&allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&"}) {
    INFO(target);
    TwoServers servers;
    const store::Revision current = servers.ahead.store->revision();
    const std::string query = "resourceVersion=" + std::to_string(current + 1);
    const auto in_vain = servers.ask<TimedExchange>("GET", target + query);
    const auto in_time = servers.ask<TimedExchange>("GET", target + query);
    servers.follower->catch_up();
    CHECK_FALSE(in_vain->wait_done(0));
    CHECK_FALSE(in_time->wait_done(0));
    in_vain->advance_ms(2'900);
    in_time->advance_ms(2'900);
    CHECK(in_vain->status() == 0);
    CHECK(in_time->status() == 0);

    in_vain->advance_ms(100);
    CHECK(in_vain->status() == 504);
    CHECK(http::find_header(in_vain->headers(), "Retry-After") == "1");
    const json::Value status = body_of(*in_vain);
    CHECK(status.get_string("reason") == "Timeout");
    CHECK(status.get_string("message") ==
          "Timeout: Too large resource version: " + std::to_string(current + 1) +
              ", current: " + std::to_string(current));
    CHECK(json::write(*status.find("details")) ==
          R"({"causes":[{"reason":"ResourceVersionTooLarge","message":"Too large resource version"}],)"
          R"("retryAfterSeconds":1})");

    servers.ahead.json("PUT", kMaps + "/m", 200, map_with("m", "fresh"));
    servers.follower->apply_up_to(servers.ahead.store->revision());
    in_time->advance_ms(20);
    CHECK(in_time->status() == 200);
    in_time->close();
  }
}

// After a restore on a machine whose clock is behind, revisions are lower than before the restore.
TEST_CASE("a watch from a revision that does not come within 3 s ends with 410") {
  TwoServers servers;
  const std::string target =
      kMaps + "?watch=1&resourceVersion=" + std::to_string(servers.ahead.store->revision() + 1);
  const auto in_vain = servers.ask<TimedExchange>("GET", target);
  const auto in_time = servers.ask<TimedExchange>("GET", target);
  servers.follower->catch_up();
  for (const auto& exchange : {in_vain, in_time}) {
    CHECK_FALSE(exchange->wait_done(0));
    exchange->advance_ms(2'900);
    CHECK(exchange->status() == 0);
  }
  in_vain->advance_ms(100);
  REQUIRE(in_vain->wait_done());
  CHECK(in_vain->status() == 200);
  const json::Value event = body_of(*in_vain);
  CHECK(event.get_string("type") == "ERROR");
  CHECK(event.get_string_path({"object", "reason"}) == "Expired");

  servers.ahead.json("PUT", kMaps + "/m", 200, map_with("m", "fresh"));
  servers.follower->apply_up_to(servers.ahead.store->revision());
  in_time->advance_ms(20);
  CHECK(in_time->status() == 200);
  CHECK_FALSE(in_time->wait_done(0));
  in_time->close();
}

TEST_CASE("any server can serve the next page of a list at the same revision") {
  TwoServers servers;
  prepare(servers.ahead);
  const json::Value first = servers.ahead.json("GET", kMaps + "?limit=1", 200);
  servers.ahead.json("DELETE", kMaps + "/new", 200);  // after the first page was read
  const auto exchange =
      servers.ask("GET", kMaps + "?limit=1&continue=" + first.get_string_path({"metadata", "continue"}));
  CHECK(exchange->status() == 0);
  servers.follower->catch_up();
  REQUIRE(exchange->wait_done());
  CHECK(exchange->status() == 200);
  CHECK(exchange->body().contains("\"new\""));
}

TEST_CASE("a watch without a resourceVersion starts with all acknowledged writes, and repeats none") {
  for (const std::string query : {"", "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"}) {
    INFO(query);
    TwoServers servers;
    prepare(servers.ahead);
    const auto watch = servers.ask("GET", kMaps + "?watch=1" + query);
    CHECK(watch->status() == 0);
    servers.follower->catch_up();
    const auto has = [&](const std::string& text) {
      return watch->wait_body([&](const std::string& body) { return body.contains(text); });
    };
    REQUIRE(has("\"new\""));
    servers.ahead.json("POST", kMaps, 201, map_with("later", "1"));
    REQUIRE(has("\"later\""));
    CHECK(events_of(*watch) == std::vector<std::string>{"ADDED m", "ADDED new", "ADDED later"});
    watch->close();
  }
}

TEST_CASE("the request of a client that disconnects while it waits is dropped") {
  TwoServers servers;
  prepare(servers.ahead);
  const store::Revision before = servers.ahead.store->revision();
  std::weak_ptr<LocalExchange> gone;
  {
    const auto exchange = servers.ask("DELETE", kMaps + "/m");
    gone = exchange;
    exchange->close();
  }
  CHECK_FALSE(gone.expired());  // the store's pending callback still owns the request
  servers.follower->catch_up();
  CHECK(gone.expired());
  std::weak_ptr<TimedExchange> looking;
  {
    const auto exchange = servers.ask<TimedExchange>("GET", kMaps + "?resourceVersion=99999");
    looking = exchange;
    servers.follower->catch_up();
    CHECK_FALSE(exchange->wait_done(0));
    exchange->close();
    exchange->advance_ms(20);
    CHECK(exchange->status() == 0);
  }
  CHECK(looking.expired());
  CHECK(servers.ahead.store->revision() == before);
}

TEST_CASE("a write with an unknown outcome is reported neither as failed nor as safe to retry") {
  struct Silent : FollowerStore {
    using FollowerStore::FollowerStore;
    void txn(store::Txn, TxnDone done) override {
      done(make_error(ErrorCode::kDeadlineExceeded, "it may happen yet"));
    }
    void barrier(BarrierDone done) override { done({}); }
  };
  Cluster cluster;
  Silent silent(*cluster.store);
  Options options;
  options.authenticate = false;
  Registry registry(silent, options);
  REQUIRE(registry.bootstrap().ok());
  const auto exchange = std::make_shared<LocalExchange>(make_request("POST", kMaps, map_with("x", "1")));
  registry.handle(exchange);
  CHECK(exchange->status() == 504);
  CHECK(body_of(*exchange).get_string("reason") == "Timeout");
  CHECK(http::find_header(exchange->headers(), "Retry-After").empty());
}

TEST_CASE("waiting requests get an error when the store is closed") {
  TwoServers servers;
  prepare(servers.ahead);
  const auto read = servers.ask("GET", kMaps + "/m");
  const auto large = servers.ask("POST", kMaps, map_with("large", std::string(300 * 1024, 'x')));
  servers.behind->begin_shutdown();
  servers.behind->end_shutdown();
  servers.follower->fail_barriers("the store is closing");
  REQUIRE((read->wait_done() && large->wait_done()));
  CHECK(read->status() == 503);
  CHECK(large->status() == 503);
  const auto late = servers.ask("POST", kMaps, map_with("large", std::string(300 * 1024, 'x')));
  servers.follower->catch_up();
  REQUIRE(late->wait_done());
  CHECK(late->status() == 429);  // the workers have stopped
}
