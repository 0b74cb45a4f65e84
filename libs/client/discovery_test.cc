#include "libs/client/discovery.h"

#include <catch2/catch.hpp>

#include "libs/client/fake_transport.h"

namespace coxswain::client {
namespace {

constexpr const char* kCore = R"({"items":[{"versions":[{"version":"v1","freshness":"Current","resources":[
  {"resource":"pods","responseKind":{"kind":"Pod"},"scope":"Namespaced","verbs":["get","list","watch","delete"]},
  {"resource":"componentstatuses","responseKind":{"kind":"ComponentStatus"},"verbs":["get","list"]}]}]}]})";

ApiResult<ServedKinds> ask(const std::string& groups) {
  ApiClient client(std::make_shared<FakeTransport>([&](const http::ClientRequest& request) {
                     return answer_of(200, request.target == "/api" ? kCore : groups);
                   }),
                   {});
  return discover_deletable(client);
}

TEST_CASE("objects are deleted in the best version that their kind has") {
  const auto kinds = ask(R"({"items":[{"metadata":{"name":"x.io"},"versions":[
    {"version":"v2","resources":[{"resource":"ants","responseKind":{"kind":"Ant"},"scope":"Cluster",
                                  "verbs":["delete","get","list","watch"]}]},
    {"version":"v1","resources":[{"resource":"ants","responseKind":{"kind":"Ant"},"scope":"Cluster",
                                  "verbs":["delete","get","list","watch"]},
                                 {"resource":"bees","responseKind":{"kind":"Bee"},"scope":"Cluster",
                                  "verbs":["delete","get","list","watch"]}]}]}]})");
  REQUIRE(kinds.ok());
  REQUIRE(kinds->kinds.size() == 3);
  CHECK(kinds->kinds.front().info().path("a") == "/api/v1/namespaces/a/pods");
  CHECK(kinds->kinds.at(1).info().path("a") == "/apis/x.io/v2/ants");
  CHECK(kinds->kinds.at(2).info().path("a") == "/apis/x.io/v1/bees");
}

TEST_CASE("discovery of deletable kinds names the versions that are missing") {
  const auto kinds = ask(
      R"({"items":[{"metadata":{"name":"metrics.k8s.io"},"versions":[{"version":"v1beta1","freshness":"Stale"}]}]})");
  REQUIRE(kinds.ok());
  CHECK(kinds->unknown == std::vector<std::string>{"metrics.k8s.io/v1beta1"});
}

TEST_CASE("a server that cannot list its kinds gives an error, not an empty list") {
  CHECK_FALSE(ask(R"({"kind":"APIGroupList","groups":[{"name":"apps"}]})").ok());
  CHECK(ask(R"({"items":[]})").ok());
}

}  // namespace
}  // namespace coxswain::client
