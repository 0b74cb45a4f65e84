// Tests the steps before a request's handler: authentication, routing, body limits and the choice of a
// thread.
#include <future>
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/request/chain.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/payer.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;
using namespace coxswain::registry;

namespace {

constexpr std::size_t kNoLimit = static_cast<std::size_t>(-1);

// These tests are not about roles.
Options without_roles() {
  Options options;
  options.authorize = false;
  return options;
}

// A registry that requires client certificates, unlike Cluster.
struct Guarded {
  std::unique_ptr<store::Store> store = std::move(store::open_memory_store().value());
  Registry registry{*store, without_roles()};
  Guarded() { REQUIRE(registry.bootstrap().ok()); }

  http::GateDecision ask(const std::string& user, const std::string& method, const std::string& target,
                         const http::Headers& headers = {}) {
    http::Request head = make_request(method, target);
    head.headers = headers;
    head.peer.common_name = user;
    return registry.gate(head);
  }
};

struct Asked {
  const char* user;
  const char* method;
  const char* target;
  int refused;           // the HTTP status, or 0 if the request is accepted
  std::size_t body = 0;  // the body limit of an accepted request
  http::Headers headers = {};
};

const Asked kAsked[] = {
    {"", "POST", "/api/v1/namespaces/default/configmaps", 401},
    {"", "GET", "/api/v1/secrets", 401},
    {"", "GET", "/metrics", 401},
    {"", "GET", "/healthz/../api/v1/secrets", 0, 1024},  // an unknown health check, which gets 404 later
    {"", "GET", "/store/v1/status", 401},
    {"", "GET", "/version", 0, 1024},
    {"", "GET", "/readyz?verbose", 0, 1024},
    {"node", "POST", "/api/v1/namespaces/default/configmaps", 0, kNoLimit},
    {"node", "PATCH", "/api/v1/namespaces/default/configmaps/a", 0, kNoLimit},
    {"node", "GET", "/api/v1/namespaces/default/configmaps/a", 0, 64 * 1024},
    {"node", "DELETE", "/api/v1/namespaces/default/configmaps/a", 0, 64 * 1024},
    {"node", "POST", "/store/v1/members", 403},  // requires the group system:masters
    {"kube-apiserver-kubelet-client", "GET", "/api/v1/pods", 403},
    {"kube-apiserver-kubelet-client", "GET", "/version", 0, 64 * 1024},
    {"node", "POST", "/api/v1/namespaces/default/nothings", 404},
    {"node", "PUT", "/api/v1/namespaces/default/events/a%C3%A9", 0, kNoLimit},
    // A name with invalid UTF-8 passes the gate, and gets 404 later.
    {"node", "PUT", "/api/v1/namespaces/default/events/a%FFb", 0, 64 * 1024},
    {"node", "PUT", "/api/v1/namespaces/default/events/a\xff", 0, 64 * 1024},
    {"node", "POST", "/api/v1/namespaces/default/configmaps/a", 405},
    {"node", "POST", "/api/v1/namespaces/default/configmaps?dryRun=Some", 422},
    {"node", "GET", "/api/v1/pods", 406, 0, {{"Accept", "text/html"}}},
    {"node", "GET", "/api/v1/pods", 403, 0, {{"Impersonate-User", "bob"}}},
    {"node", "GET", "/api/v1/pods", 403, 0, {{"impersonate-group", "system:masters"}}},
    {"node", "GET", "/version", 403, 0, {{"IMPERSONATE-EXTRA-scopes", "x"}}},
    {"node", "GET", "/api/v1/pods", 0, 64 * 1024, {{"X-Remote-User", "bob"}}},
    // Any web page can make a browser send these requests, with its user's client certificate.
    {"node", "POST", "/api/v1/namespaces/default/pods", 403, 0, {{"Origin", "https://evil.example"}}},
    {"node", "POST", "/api/v1/namespaces/default/pods", 403, 0, {{"Origin", "null"}}},
    {"node", "POST", "/store/v1/members", 403, 0, {{"Origin", "https://evil.example"}}},
    {"node",
     "POST",
     "/api/v1/namespaces/default/pods/p/eviction",
     403,
     0,
     {{"Origin", "https://evil.example"}, {"Content-Type", "Text/Plain; charset=utf-8"}}},
    {"node", "POST", "/api/v1/nodes", 403, 0, {{"Origin", "null"}, {"Content-Type", "text/ping"}}},
    {"node",
     "POST",
     "/api/v1/nodes",
     403,
     0,
     {{"Origin", "http://localhost"}, {"User-Agent", "Mozilla/5.0"}}},
    {"node", "GET", "/api/v1/nodes/a", 403, 0, {{"Sec-Fetch-Site", "cross-site"}}},
    {"admin", "GET", "/api/v1/nodes/a/proxy/b", 403, 0, {{"Sec-Fetch-Site", "cross-site"}}},
    {"admin",
     "GET",
     "/api/v1/secrets",
     403,
     0,
     {{"Origin", "https://evil.example"}, {"Upgrade", "websocket"}, {"Connection", "Upgrade"}}},
    // A link may lead to the console, a sandboxed page loads its images, and a gateway has its own rules.
    {"node", "GET", "/console/", 0, 64 * 1024, {{"Sec-Fetch-Site", "cross-site"}}},
    {"admin", "GET", "/api/v1/namespaces/a/pods/b/proxy/c", 0, 64 * 1024, {{"Sec-Fetch-Site", "cross-site"}}},
    {"node", "GET", "/api", 0, 64 * 1024, {{"Sec-Fetch-Site", "same-site"}, {"X-Forwarded-For", "a"}}},
    // Browsers send these requests only with a CORS permission, which the server never gives. Proxies may
    // send them.
    {"node",
     "POST",
     "/api/v1/namespaces/default/pods",
     0,
     kNoLimit,
     {{"Origin", "https://app.example"}, {"Content-Type", "application/json"}}},
    {"node", "POST", "/api/v1/namespaces/default/pods", 0, kNoLimit, {{"Origin", "http://localhost:8001"}}},
    {"node",
     "POST",
     "/api/v1/namespaces/default/pods",
     0,
     kNoLimit,
     {{"Origin", "https://api.example:6443"}, {"Host", "api.example:6443"}}},
    {"", "GET", "/api/v1/pods", 401, 0, {{"Impersonate-User", "kubernetes-admin"}}},
    {"system:apiserver", "GET", "/api/v1/pods", 403},  // the user name of internal requests
};

struct Cost {
  const char* method;
  const char* target;
  std::size_t body;
  std::size_t at_least;
  std::size_t at_most;
  http::Headers headers = {};
};

}  // namespace

TEST_CASE("the gate decides with the headers alone") {
  Guarded server;
  for (const Asked& row : kAsked) {
    INFO(row.user << " " << row.method << " " << row.target);
    const http::GateDecision verdict = server.ask(row.user, row.method, row.target, row.headers);
    CHECK((verdict.refusal ? verdict.refusal->status : 0) == row.refused);
    if (!verdict.refusal) CHECK(verdict.max_body_bytes == row.body);
  }
}

// Otherwise a user could bypass the per-user limits by inventing names.
TEST_CASE("impersonated users and ServiceAccounts have no share of their own") {
  Guarded server;
  Core core(*server.store, without_roles());
  core.bootstrapped = true;
  http::Request head = make_request("GET", "/api/v1/namespaces/default/configmaps");
  head.peer.common_name = "system:serviceaccount:shop:web";
  Call account(core);
  REQUIRE(pass_head(account, head).ok());
  CHECK(account.payer == "system:serviceaccount:shop");

  head.peer = {.common_name = "admin", .organizations = {"system:masters"}};
  head.headers.emplace_back("Impersonate-User", "jane");
  Call impersonated(core);
  REQUIRE(pass_head(impersonated, head).ok());
  CHECK(impersonated.user.name == "jane");
  CHECK(impersonated.payer == "admin");
}

TEST_CASE("a foreign web page does not use the shares of the browser's user") {
  Guarded server;
  Core core(*server.store, without_roles());
  core.bootstrapped = true;
  http::Request head = make_request("GET", "/api/v1/namespaces/default/pods/p/proxy/");
  head.peer.common_name = "admin";
  head.headers.emplace_back("Sec-Fetch-Site", "cross-site");
  Call call(core);
  REQUIRE(pass_head(call, head).ok());
  CHECK(call.payer != "admin");

  // A program must not get a second share with a header that the server accepts.
  head = make_request("PATCH", "/api/v1/namespaces/default/configmaps/a");
  head.peer.common_name = "admin";
  head.headers.emplace_back("Origin", "https://app.example");
  Call write(core);
  REQUIRE(pass_head(write, head).ok());
  CHECK(write.payer == "admin");
}

TEST_CASE("the HTTP server learns the payer of a request, and its rank") {
  using http::Rank;
  struct Row {
    http::PeerIdentity peer;
    const char* payer;
    Rank rank;
    http::Headers headers = {};
  };
  const Row rows[] = {
      {{"", {"system:masters"}}, "", Rank::kUser},  // a client without a user name is unauthenticated
      {{"jane", {"system:nodes"}}, "jane", Rank::kUser},
      {{"system:serviceaccount:shop:web", {}}, "system:serviceaccount:shop", Rank::kUser},
      {{"system:node:a", {"system:nodes"}}, "system:node:a", Rank::kNode},
      {{"system:kube-proxy", {}}, "system:kube-proxy", Rank::kNode},
      {{"system:kube-proxy", {"coxswain:on:a"}}, "system:kube-proxy coxswain:on:a", Rank::kNode},
      {{"system:coxswain-dns", {"coxswain:on:b"}}, "system:coxswain-dns coxswain:on:b", Rank::kNode},
      {{"system:kube-scheduler", {}}, "system:kube-scheduler", Rank::kControlPlane},
      {{"system:kube-controller-manager", {}}, "system:kube-controller-manager", Rank::kControlPlane},
      {{"admin", {"system:masters"}}, "admin", Rank::kControlPlane, {{"Impersonate-User", "jane"}}},
  };
  Guarded server;
  for (const Row& row : rows) {
    INFO(row.peer.common_name);
    http::Request head = make_request("GET", "/version");
    head.peer = row.peer;
    head.headers = row.headers;
    CHECK(payer_of_request(head).name == row.peer.common_name);
    REQUIRE_FALSE(server.registry.gate(head).refusal);
    CHECK(payer_of_request(head).name == row.payer);
    CHECK(payer_of_request(head).rank == row.rank);
  }
}

TEST_CASE("a large body is not read if the user's worker queue is full") {
  Guarded server;
  Core core(*server.store, without_roles());
  core.bootstrapped = true;
  std::promise<void> go_on;
  const std::shared_future<void> wait = go_on.get_future().share();
  const auto code = [&](const std::string& user, const char* length) {
    http::Request head = make_request("POST", "/api/v1/namespaces/default/configmaps");
    head.headers.emplace_back("Content-Length", length);
    head.peer.common_name = user;
    Call call(core);
    const api::ApiResult<void> passed = pass_head(call, head);
    return passed.ok() ? 0 : passed.error().code;
  };
  // Each worker frees one queue slot when it takes its task.
  int refusal = 0;
  for (int attempt = 0; attempt < 100 && refusal == 0; ++attempt) {
    while (core.workers.submit(Lane::kOrdinary, "busy", [wait] { wait.get(); })) {
    }
    refusal = code("busy", "2000000");
  }
  CHECK(refusal == 429);
  CHECK(code("busy", "2000") == 0);  // a small body needs no worker
  CHECK(code("other", "2000000") == 0);
  go_on.set_value();
}

TEST_CASE("the handler reuses the gate's decision") {
  Guarded server;
  http::Request head = make_request("GET", "/api/v1/namespaces/default");
  head.peer.common_name = "alice";
  REQUIRE_FALSE(server.registry.gate(head).refusal);
  head.peer.common_name.clear();
  const auto exchange = std::make_shared<LocalExchange>(std::move(head));
  server.registry.handle(exchange);
  REQUIRE(exchange->wait_done());
  CHECK(exchange->status() == 200);
}

TEST_CASE("the cost of a request is estimated from the stored objects and the request") {
  Cluster cluster;
  const std::string big(40'000, 'x');
  cluster.json("POST", "/api/v1/namespaces/default/configmaps", 201,
               R"({"metadata":{"name":"big"},"data":{"a":")" + big + "\"}}");
  cluster.json("POST", "/api/v1/namespaces/default/pods", 201,
               R"({"metadata":{"name":"big"},"spec":{"containers":[{"name":"c","image":"i","args":[")" + big +
                   "\"]}]}}");
  store::Txn many;
  for (int i = 0; i < 1'001; ++i)
    many.ops.push_back({store::Op::Type::kPut, "/registry/core/secrets/default/" + std::to_string(i), "{}"});
  REQUIRE(cluster.store->txn_wait(std::move(many)).ok());
  const std::string maps = "/api/v1/namespaces/default/configmaps";
  const http::Headers table = {{"Accept", "application/json;as=Table;v=v1;g=meta.k8s.io"}};
  const std::string next_page =
      "/api/v1/configmaps?limit=5&continue=" + make_continue_token(3, "/registry/core/configmaps/a");
  const Cost rows[] = {
      {"GET", "/api/v1/namespaces/default/configmaps/big", 0, 0, 0},
      {"GET", "/api/v1/namespaces/default/configmaps/big", 0, 40'000, 41'000, table},
      {"GET", "/api/v1/namespaces/default/pods/big/log", 0, 40'000, 43'000},
      {"GET", "/api/v1/namespaces/default/pods/big/exec", 0, 40'000, 43'000},
      {"GET", "/api/v1/namespaces/default/pods/big/attach", 0, 40'000, 43'000},
      {"GET", "/api/v1/namespaces/default/pods/big/portforward", 0, 40'000, 43'000},
      {"GET", "/api/v1/configmaps", 0, 0, 0},
      {"GET", "/api/v1/configmaps", 0, kNoLimit, kNoLimit, table},
      {"GET", "/api/v1/configmaps?labelSelector=a%3Db", 0, kNoLimit, kNoLimit},
      {"GET", "/api/v1/configmaps?limit=5&resourceVersion=0", 0, 0, 0},
      {"GET", "/api/v1/configmaps?resourceVersion=3", 0, 0, 0},
      {"GET", "/api/v1/configmaps?resourceVersion=3&watch=1", 0, 0, 0},
      {"GET", "/api/v1/configmaps?limit=5&resourceVersion=3", 0, kNoLimit, kNoLimit},
      {"GET", "/api/v1/configmaps?resourceVersion=3&resourceVersionMatch=Exact", 0, kNoLimit, kNoLimit},
      {"GET", next_page.c_str(), 0, kNoLimit, kNoLimit},
      {"GET", "/api/v1/secrets", 0, kNoLimit, kNoLimit},
      {"GET", "/api/v1/namespaces/default/secrets?limit=1001", 0, kNoLimit, kNoLimit},
      {"GET", "/api/v1/namespaces/default/secrets?limit=1000", 0, 0, 0},
      {"GET", "/api/v1/namespaces/other/secrets", 0, 0, 0},
      {"GET", "/api/v1/secrets?watch=1", 0, 0, 0},
      {"GET", "/api/v1/namespaces/default/configmaps?fieldSelector=metadata.name%3Dbig&watch=1", 0, 40'000,
       41'000},
      {"GET", "/api/v1/namespaces/default/configmaps?fieldSelector=metadata.name%3Dother", 0, 0, 0},
      {"GET", "/api/v1/configmaps?fieldSelector=metadata.name%3Dbig", 0, kNoLimit, kNoLimit},
      {"POST", "/api/v1/namespaces/default/configmaps", 500, 500, 500},
      {"POST",
       "/api/v1/namespaces/default/configmaps",
       500,
       kNoLimit,
       kNoLimit,
       {{"Content-Encoding", "gzip"}}},
      {"PATCH", "/api/v1/namespaces/default/configmaps/big", 20, 40'000, 41'000},
      {"DELETE", "/api/v1/namespaces/default/configmaps/big", 0, 40'000, 41'000},
      {"DELETE", "/api/v1/namespaces/default/configmaps", 0, kNoLimit, kNoLimit},
      {"POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", 100, kNoLimit, kNoLimit},
  };
  Options options;
  options.authenticate = false;
  Core core(*cluster.store, options);
  core.bootstrapped = true;
  for (const Cost& row : rows) {
    INFO(row.method << " " << row.target);
    http::Request request = make_request(row.method, row.target, std::string(row.body, ' '));
    for (const http::Header& header : row.headers) request.headers.push_back(header);
    Call call(core);
    REQUIRE(pass_head(call, request).ok());
    call.exchange = std::make_shared<LocalExchange>(std::move(request));
    CHECK(bytes_to_parse(call) >= row.at_least);
    CHECK(bytes_to_parse(call) <= row.at_most);
  }
}

// Sends a request with a token that is valid for 10 s, and lets it wait for the only worker. Each admission
// takes `admission_ms`. Returns the status of the response.
int status_after_waiting(http::Request request, std::int64_t wait_ms, std::int64_t admission_ms = 0) {
  Guarded server;
  static ManualClock clock;  // a plugin is a plain function
  static std::int64_t each_admission_ms;
  each_admission_ms = admission_ms;
  Options options = without_roles();
  options.clock = &clock;
  options.workers = 1;
  options.admission.push_back({.name = "", .validate = [](AdmissionView& view, const Operation&) {
                                 if (view.is_on_worker()) clock.advance_ms(each_admission_ms);
                                 if (!view.is_on_worker()) view.continue_on_worker();
                                 return std::string();
                               }});
  json::Value secret = json::Value::object({{"type", "bootstrap.kubernetes.io/token"}});
  secret["data"] =
      json::Value::object({{"token-id", base64_encode("abcdef")},
                           {"token-secret", base64_encode("0123456789abcdef")},
                           {"usage-bootstrap-authentication", base64_encode("true")},
                           {"expiration", base64_encode(format_rfc3339(clock.unix_ms() + 10'000))}});
  const std::string key = "/registry/core/secrets/kube-system/bootstrap-token-abcdef";
  REQUIRE(server.store->txn_wait({{}, {{store::Op::Type::kPut, key, json::write(secret)}}}).ok());
  Core core(*server.store, options);
  core.bootstrapped = true;
  std::promise<void> go_on;
  core.workers.submit(Lane::kOrdinary, "other", [wait = go_on.get_future().share()] { wait.wait(); });
  request.headers.emplace_back("Authorization", "Bearer abcdef.0123456789abcdef");
  const auto exchange = std::make_shared<LocalExchange>(std::move(request));
  const auto call = std::make_shared<Call>(core);
  CHECK(pass_head(*call, exchange->request()).ok());
  call->exchange = exchange;
  pass_body(call);
  clock.advance_ms(wait_ms);
  go_on.set_value();
  CHECK(exchange->wait_done());
  core.workers.stop();
  return exchange->status();
}

// Writes are dry runs, which are answered without the store's thread. That thread outlives the Core.
TEST_CASE("a request that has waited for a worker needs a credential that is still valid") {
  const std::string maps = "/api/v1/namespaces/default/configmaps?dryRun=All",
                    body = R"({"metadata":{"name":"a"}})";
  const std::pair<http::Request, int> cases[] = {
      {make_request("POST", maps, body), 201},  // an I/O thread parses it, and its write moves to a worker
      {make_request("POST", maps, body + std::string(100'000, ' ')), 201},
      {make_request("POST", "/api/v1/namespaces/default/serviceaccounts/missing/token", "{}"), 404}};
  for (const auto& [request, status] : cases) {
    CAPTURE(request.path, request.body.size());
    CHECK(status_after_waiting(request, 2'000) == status);
    CHECK(status_after_waiting(request, 20'000) == 401);
  }
}

TEST_CASE("the deletion of a collection ends with the credential") {
  const http::Request request =
      make_request("DELETE", "/apis/rbac.authorization.k8s.io/v1/clusterroles?dryRun=All&limit=3", "");
  CHECK(status_after_waiting(request, 0, 2'000) == 200);
  CHECK(status_after_waiting(request, 0, 20'000) == 401);
}

TEST_CASE("leases, node status and administrators have a lane of their own") {
  Guarded server;
  Core core(*server.store, without_roles());
  core.bootstrapped = true;
  const auto lane = [&](const std::string& method, const std::string& target, std::size_t body,
                        const std::string& group, const http::Headers& headers = {}) {
    http::Request request = make_request(method, target, std::string(body, ' '));
    for (const http::Header& header : headers) request.headers.push_back(header);
    request.peer = {"somebody", {group}};
    const auto call = std::make_shared<Call>(core);
    REQUIRE(pass_head(*call, request).ok());
    call->exchange = std::make_shared<LocalExchange>(std::move(request));
    take_turn(call, [](const CallPtr&) {});
    return lane_of(*call);
  };
  const std::string lease = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/a";
  CHECK(lane("PUT", lease, 500, "system:nodes") == Lane::kSystem);
  for (const char* method : {"GET", "DELETE"})
    CHECK(lane(method, "/apis/coordination.k8s.io/v1/namespaces/a/leases", 0, "users") == Lane::kOrdinary);
  CHECK(lane("PUT", lease, 2'000'000, "system:nodes") == Lane::kOrdinary);
  const http::Headers packed = {{"Content-Encoding", "gzip"}};
  CHECK(lane("PUT", lease, 500, "system:nodes", packed) == Lane::kOrdinary);
  CHECK(lane("PUT", lease, 500, "system:masters", packed) == Lane::kOrdinary);
  CHECK(lane("PATCH", "/api/v1/nodes/a/status", 20'000, "system:nodes") == Lane::kSystem);
  CHECK(lane("PATCH", "/api/v1/nodes/a", 20'000, "system:nodes") == Lane::kOrdinary);
  CHECK(lane("GET", "/api/v1/pods", 0, "system:masters") == Lane::kSystem);
  const std::string large =
      R"({"kind":"Node","apiVersion":"v1","metadata":{"name":"b"},"x":")" + std::string(300'000, 'x') + "\"}";
  REQUIRE(server.store->txn_wait({{}, {{store::Op::Type::kPut, "/registry/core/nodes/b", large}}}).ok());
  CHECK(lane("PATCH", "/api/v1/nodes/b/status", 30, "system:nodes") == Lane::kOrdinary);
}

TEST_CASE("a user whose small request took long is remembered for a while") {
  SlowUsers slow;
  CHECK_FALSE(slow.contains("a", 1'000));
  slow.add("a", SlowUsers::kSlowUs, 1'000);
  CHECK(slow.contains("a", 1'000));
  CHECK_FALSE(slow.contains("b", 1'000));
  CHECK(slow.contains("a", 1'099));
  CHECK_FALSE(slow.contains("a", 1'100));
  // A slower request marks its user as slow for longer, and a later, shorter penalty does not reduce that
  // time.
  slow.add("a", 2'000'000, 2'000);
  slow.add("b", SlowUsers::kSlowUs, 2'000);
  slow.add("a", SlowUsers::kSlowUs, 3'000);
  CHECK(slow.contains("a", 2'000 + SlowUsers::kMemoryMs - 1));
  CHECK_FALSE(slow.contains("a", 2'000 + SlowUsers::kMemoryMs));
  // Requests below the threshold add up if they arrive within a short time.
  constexpr std::int64_t kEachUs = 2'000, kEnough = SlowUsers::kMostUs / kEachUs;
  for (int i = 1; i < kEnough; ++i) slow.add("many", kEachUs, 20'000);
  CHECK_FALSE(slow.contains("many", 20'000));
  slow.add("many", kEachUs, 20'000);
  CHECK(slow.contains("many", 20'000));
  for (int i = 0; i < 3 * kEnough; ++i) slow.add("steady", kEachUs, 20'000 + 20 * i);
  CHECK_FALSE(slow.contains("steady", 20'000 + 60 * kEnough));
}
