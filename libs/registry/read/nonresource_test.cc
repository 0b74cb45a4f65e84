// Tests aggregated and legacy discovery.
#include <algorithm>
#include <catch2/catch.hpp>

#include "libs/registry/test_cluster.h"
#include "libs/registry/test_follower_store.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kAggregated = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

}  // namespace

TEST_CASE("discovery is aggregated if the client asks for that, and legacy otherwise") {
  struct Row {
    std::string accept;
    const char* path;
    const char* kind;
    std::string type;
  };
  const std::string json = "application/json";
  const Row rows[] = {
      {kAggregated, "/api", "APIGroupDiscoveryList", kAggregated},
      {kAggregated, "/apis", "APIGroupDiscoveryList", kAggregated},
      // kubectl's Accept header lists the newest form first and the legacy form last.
      {kAggregated + ",application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList," + json,
       "/apis", "APIGroupDiscoveryList", kAggregated},
      {"application/json;as=APIGroupDiscoveryList;v=v2;g=apidiscovery.k8s.io", "/apis",
       "APIGroupDiscoveryList", kAggregated},
      {json, "/api", "APIVersions", json},
      {json, "/apis", "APIGroupList", json},
      {"", "/apis", "APIGroupList", json},
      {"*/*", "/api", "APIVersions", json},
      // An unsupported version.
      {"application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList," + json, "/apis",
       "APIGroupList", json},
      {kAggregated + "," + json, "/apis/apps", "APIGroup", json},
      {kAggregated + "," + json, "/apis/apps/v1", "APIResourceList", json},
      {kAggregated + "," + json, "/api/v1", "APIResourceList", json},
  };
  Cluster cluster;
  for (const Row& row : rows) {
    INFO(row.path << " " << row.accept);
    const auto answer = cluster.send("GET", row.path, "", "", {{"Accept", row.accept}});
    REQUIRE(answer->status() == 200);
    CHECK(http::find_header(answer->headers(), "Content-Type") == row.type);
    CHECK(http::find_header(answer->headers(), "Vary") == "Accept");
    const auto document = json::parse(answer->body());
    REQUIRE(document.ok());
    CHECK(document->get_string("kind") == row.kind);
  }
}

TEST_CASE("both forms of discovery list the same groups") {
  Cluster cluster;
  std::vector<std::string> legacy;
  const json::Value groups = cluster.json("GET", "/apis", 200);
  for (const json::Value& group : groups.find("groups")->as_array())
    legacy.push_back(group.get_string("name"));
  const auto answer = cluster.send("GET", "/apis", "", "", {{"Accept", kAggregated}});
  const auto document = json::parse(answer->body());
  REQUIRE(document.ok());
  std::vector<std::string> aggregated;
  for (const json::Value& group : document->find("items")->as_array())
    aggregated.push_back(group.get_string_path({"metadata", "name"}));
  CHECK(std::ranges::contains(legacy, "apps"));
  CHECK(aggregated == legacy);
}

TEST_CASE("a document is not sent again if the client has its ETag") {
  Cluster cluster;
  const auto first = cluster.send("GET", "/apis", "", "", {{"Accept", kAggregated}});
  const std::string etag(http::find_header(first->headers(), "ETag"));
  REQUIRE_FALSE(etag.empty());
  const auto again = cluster.send("GET", "/apis", "", "", {{"Accept", kAggregated}, {"If-None-Match", etag}});
  CHECK(again->status() == 304);
  CHECK(again->body().empty());
  // The other form of discovery has a different ETag.
  CHECK(cluster.send("GET", "/apis", "", "", {{"If-None-Match", etag}})->status() == 200);
}

TEST_CASE("a server without a quorum is live but not ready, and tells authenticated users why") {
  Cluster cluster;
  FollowerStore store(*cluster.store);
  Registry registry(store, Options{});
  const auto ask = [&](const std::string& target, const std::string& user) {
    http::Request request = make_request("GET", target);
    request.peer.common_name = user;
    auto exchange = std::make_shared<LocalExchange>(std::move(request));
    registry.handle(exchange);
    return std::pair(exchange->status(), exchange->body());
  };
  const auto has = [](const std::string& body, const std::string& text) { return body.contains(text); };
  CHECK(ask("/readyz/store", "") == std::pair(200, std::string("ok")));
  store.set_not_serving("member 1 knows of no leader");
  for (const char* target : {"/readyz", "/readyz?verbose", "/readyz/store"}) {
    INFO(target);
    const auto [code, body] = ask(target, "kubernetes-admin");
    CHECK(code == 500);
    CHECK(has(body, "[-]store failed: member 1 knows of no leader\n"));
    const auto [anonymous_code, anonymous] = ask(target, "");
    CHECK(anonymous_code == 500);
    CHECK(has(anonymous, "[-]store failed: reason withheld\n"));
    CHECK_FALSE(has(anonymous, "member 1"));
  }
  CHECK(ask("/livez", "").first == 200);
  CHECK(has(ask("/healthz", "").second, "[-]etcd failed: reason withheld\n"));
  CHECK_FALSE(has(ask("/livez?verbose", "").second, "store"));
  CHECK(ask("/livez/store", "").first == 404);
  store.set_not_serving("");
  CHECK(ask("/readyz/store", "") == std::pair(200, std::string("ok")));
  // Only a restart can fix this, so /livez must fail.
  store.set_needs_restart("the log failed");
  CHECK(ask("/livez", "").first == 500);
  CHECK(has(ask("/livez?verbose", "kubernetes-admin").second, "[-]restart failed: the log failed\n"));
  store.set_needs_restart("");
  CHECK(ask("/livez", "").first == 200);
}
