#include "libs/client/pods.h"

#include <catch2/catch.hpp>

#include "libs/client/api_client.h"
#include "libs/client/fake_transport.h"

namespace coxswain::client {
namespace {

TEST_CASE("a pod is evicted with a condition that says why, and without it only if that is allowed") {
  struct Row {
    int status_answer;
    bool needs_condition;
    std::vector<std::string> methods;
    int code;  // 0: the pod is deleted
  };
  const std::vector<Row> rows = {
      {200, true, {"PATCH", "DELETE"}, 0}, {200, false, {"PATCH", "DELETE"}, 0}, {403, true, {"PATCH"}, 403},
      {413, true, {"PATCH", "DELETE"}, 0}, {413, false, {"PATCH", "DELETE"}, 0},
  };
  for (const Row& row : rows) {
    auto transport = std::make_shared<FakeTransport>([&](const http::ClientRequest& request) {
      return answer_of(request.method == "PATCH" ? row.status_answer : 200, "{}");
    });
    ApiClient client(transport, {});
    const auto evicted = evict(client, ref_to_pod("a", "web", "u1"),
                               {.reason = "Test", .message = "m", .needs_condition = row.needs_condition}, 0);
    CHECK((evicted.ok() ? 0 : evicted.error().code) == row.code);
    std::vector<std::string> methods;
    for (const http::ClientRequest& request : transport->requests()) {
      methods.push_back(request.method);
      // The uid protects a newer pod with the same name.
      CHECK(request.body.contains("\"u1\""));
    }
    CHECK(methods == row.methods);
    CHECK(transport->requests()[0].target == "/api/v1/namespaces/a/pods/web/status");
    CHECK(transport->requests()[0].body.contains("DisruptionTarget"));
  }
}

}  // namespace
}  // namespace coxswain::client
