// Tokens of ServiceAccounts, from their creation to the deletion of their pod or account.
#include "libs/registry/authentication/account_tokens.h"

#include <unistd.h>

#include <filesystem>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/registry/audit/auditor.h"
#include "libs/registry/authentication/jwt.h"
#include "libs/registry/authentication/signing_keys.h"
#include "libs/registry/test_clock.h"
#include "libs/registry/test_cluster.h"
#include "libs/registry/test_follower_store.h"
#include "libs/store/change_flags.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kAccounts = "/api/v1/namespaces/default/serviceaccounts";
const std::string kPods = "/api/v1/namespaces/default/pods";

struct TokenCluster : Cluster {
  Registry users;
  explicit TokenCluster(const Options& options = {}) : Cluster(options), users(*store, options) {
    REQUIRE(users.bootstrap().ok());
  }

  std::string token(const std::string& spec, const std::string& account = "robot") {
    return json("POST", kAccounts + "/" + account + "/token", 201, R"({"spec":)" + spec + "}")
        .get_string_path({"status", "token"});
  }
  int ask(const std::string& token, const std::string& method = "GET", const std::string& target = "/apis",
          const http::PeerIdentity& peer = {}, const std::string& body = {}) {
    http::Request request = make_request(method, target, body);
    if (!token.empty()) request.headers.emplace_back("Authorization", "Bearer " + token);
    request.peer = peer;
    auto exchange = std::make_shared<LocalExchange>(std::move(request));
    users.handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange->status();
  }
};

}  // namespace

TEST_CASE("a token is valid as long as its ServiceAccount and its pod exist") {
  TokenCluster cluster;
  cluster.json("POST", kAccounts, 201, R"({"metadata":{"name":"robot"}})");
  cluster.json(
      "POST", kPods, 201,
      R"({"metadata":{"name":"p"},"spec":{"serviceAccountName":"robot","containers":[{"name":"c","image":"i"}]}})");
  const std::string free = cluster.token("{}");
  const std::string bound =
      cluster.token(R"({"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"p"}})");
  const std::string foreign = cluster.token(R"({"audiences":["vault"]})");
  CHECK(cluster.ask(free) == 200);
  CHECK(cluster.ask(bound) == 200);
  CHECK(cluster.ask(foreign) == 401);  // the token has another audience
  CHECK(cluster.ask(free, "GET", kPods) == 403);
  CHECK(cluster.ask("") == 401);
  CHECK(cluster.ask("a.b.c") == 401);
  std::string forged = free;
  forged[free.size() / 2] ^= 1;
  CHECK(cluster.ask(forged) == 401);

  json::Value review = cluster.json("POST", "/apis/authentication.k8s.io/v1/tokenreviews", 201,
                                    R"({"spec":{"token":")" + foreign + R"(","audiences":["vault","x"]}})");
  for (const char* varying : {"uid", "extra"}) review["status"]["user"].erase(varying);
  CHECK(
      json::write(*review.find("status")) ==
      R"({"authenticated":true,"user":{"username":"system:serviceaccount:default:robot","groups":)"
      R"(["system:serviceaccounts","system:serviceaccounts:default","system:authenticated"]},"audiences":["vault"]})");

  cluster.json("DELETE", kPods + "/p", 200, R"({"gracePeriodSeconds":0})");
  CHECK(cluster.ask(bound) == 401);
  CHECK(cluster.ask(free) == 200);
  cluster.json("DELETE", kAccounts + "/robot", 200);
  cluster.json("POST", kAccounts, 201, R"({"metadata":{"name":"robot"}})");  // same name, new uid
  CHECK(cluster.ask(free) == 401);
}

TEST_CASE("tokens expire a minute after their pod or ServiceAccount is deleted, despite finalizers") {
  TestClock clock;
  Options options;
  options.clock = &clock;
  TokenCluster cluster(options);
  cluster.json("POST", kAccounts, 201, R"({"metadata":{"name":"robot","finalizers":["a.b/c"]}})");
  cluster.json("POST", kPods, 201,
               R"({"metadata":{"name":"p","finalizers":["a.b/c"]},"spec":{"nodeName":"n1",)"
               R"("serviceAccountName":"robot","containers":[{"name":"c","image":"i"}]}})");
  const std::string free = cluster.token("{}");
  const std::string bound = cluster.token(R"({"boundObjectRef":{"kind":"Pod","name":"p"}})");
  cluster.json("DELETE", kPods + "/p", 200, R"({"gracePeriodSeconds":100})");
  clock.advance_ms(159'000);
  CHECK(cluster.ask(bound) == 200);
  clock.advance_ms(2'000);
  CHECK(cluster.ask(bound) == 401);
  cluster.json("DELETE", kAccounts + "/robot", 200);
  CHECK(cluster.ask(free) == 200);
  clock.advance_ms(61'000);
  CHECK(cluster.ask(free) == 401);
}

TEST_CASE("the use of a pod's extended token after its first hour is counted and recorded") {
  TestClock clock;
  AuditSettings audit;
  audit.policy.rules.push_back({.decision = {.level = AuditLevel::kMetadata}});
  audit.file.path = std::filesystem::temp_directory_path() / ("coxswain-stale-" + std::to_string(::getpid()));
  Options options;
  options.clock = &clock;
  options.auditor = std::make_shared<Auditor>(audit);
  TokenCluster cluster(options);
  cluster.json("POST", kPods, 201,
               R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}})");
  const std::string bound = R"(,"boundObjectRef":{"kind":"Pod","name":"p"}})";
  const std::string extended = cluster.token(R"({"expirationSeconds":3607)" + bound, "default");
  const std::string long_lived = cluster.token(R"({"expirationSeconds":9000)" + bound, "default");
  const auto recorded = [&] {
    options.auditor->flush();
    std::string text = read_file(audit.file.path).value();
    std::filesystem::remove(audit.file.path);
    return text;
  };
  const std::string note =
      R"("authentication.k8s.io/stale-token":"subject: system:serviceaccount:default:default, )"
      R"(seconds after warning threshold: 5")";
  clock.advance_ms(3'607'000);
  CHECK(cluster.ask(extended) == 200);
  clock.advance_ms(5'000);
  CHECK(cluster.ask(long_lived) == 200);
  CHECK(!recorded().contains("stale-token"));
  CHECK(cluster.ask(extended) == 200);
  CHECK(recorded().contains(note));
  const std::string metrics = cluster.users.call("GET", "/metrics").body;
  CHECK(metrics.contains("\nserviceaccount_valid_tokens_total 1\n"));
  CHECK(metrics.contains("\nserviceaccount_stale_tokens_total 1\n"));
  cluster.json("POST", "/apis/authentication.k8s.io/v1/tokenreviews", 201,
               R"({"spec":{"token":")" + extended + "\"}}");
  CHECK(recorded().contains(note));
}

TEST_CASE("a TokenReview returns the token's matching audiences, and accepts at most 100") {
  TokenCluster cluster;
  cluster.json("POST", kAccounts, 201, R"({"metadata":{"name":"robot"}})");
  const std::string token = cluster.token(R"({"audiences":["vault","a1"]})");
  const auto review = [&](std::vector<std::string> audiences, std::size_t count, int code) {
    while (audiences.size() < count) audiences.push_back("b" + std::to_string(audiences.size()));
    json::Value list = json::Value::array();
    for (const std::string& audience : audiences) list.push_back(audience);
    return cluster.json("POST", "/apis/authentication.k8s.io/v1/tokenreviews", code,
                        R"({"spec":{"token":")" + token + R"(","audiences":)" + json::write(list) + "}}");
  };
  const auto meant = [&](const std::vector<std::string>& audiences, std::size_t count) {
    const json::Value answer = review(audiences, count, 201);
    const json::Value* found = answer.find_path({"status", "audiences"});
    return found == nullptr ? std::string() : json::write(*found);
  };
  CHECK(meant({"a1", "x", "vault"}, 100) == R"(["a1","vault"])");
  CHECK(meant({"vault"}, 1) == R"(["vault"])");
  CHECK(meant({"x"}, 100).empty());
  CHECK(meant({}, 0).empty());  // the cluster's API is not an audience of the token

  const json::Value refused = review({"vault"}, 101, 422);
  const json::Value& cause = refused.find_path({"details", "causes"})->as_array().at(0);
  CHECK(cause.get_string("field") == "spec.audiences");
  CHECK(cause.get_string("reason") == "FieldValueTooMany");
}

TEST_CASE("nodes get tokens for their own pods only") {
  TokenCluster cluster;
  const auto add_pod = [&](const std::string& name, const std::string& node) {
    cluster.json("POST", kPods, 201,
                 R"({"metadata":{"name":")" + name + R"("},"spec":{"nodeName":")" + node +
                     R"(","containers":[{"name":"c","image":"i"}]}})");
  };
  add_pod("mine", "n1");
  add_pod("other", "n2");
  const auto ask = [&](const std::string& reference) {
    return cluster.ask("", "POST", kAccounts + "/default/token", {"system:node:n1", {"system:nodes"}},
                       R"({"spec":{)" + reference + "}}");
  };
  const std::string to = R"("boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":)";
  CHECK(ask(to + R"("mine"})") == 201);
  CHECK(ask(to + R"("other"})") == 403);
  CHECK(ask(to + R"("missing"})") == 403);
  CHECK(ask("") == 403);
}

TEST_CASE("tokens expire, and all api-servers have the same key") {
  TokenCluster cluster;
  cluster.json("GET", "/openid/v1/jwks", 200);  // creates the key
  AccountTokens one(*cluster.store), other(*cluster.store);
  TokenClaims claims;
  claims.ns = "default";
  claims.account = "a";
  claims.expires_s = 100;
  const std::string token = one.issue(claims).value();
  CHECK(other.verify(token, 99) != nullptr);
  CHECK(other.verify(token, 100) == nullptr);
  CHECK(other.verify(token, 99) != nullptr);
  CHECK(json::write(*one.public_keys()) == json::write(*other.public_keys()));
}

TEST_CASE("a new cluster creates an RSA key when it needs one, and an old cluster keeps its type of key") {
  const bool is_old = GENERATE(false, true);
  TokenCluster cluster;
  const std::string row(kSigningKeyRow);
  REQUIRE_FALSE(cluster.store->get(row).ok());
  if (is_old) {
    const std::string pem = pki::TokenKey::make_pem(pki::TokenKey::Type::kElliptic).value();
    REQUIRE(cluster.store->txn_wait({{}, {{store::Op::Type::kPut, row, pem}}}).ok());
  }
  const std::string first = cluster.token("{}", "default");
  REQUIRE(cluster.store->txn_wait({{}, {{store::Op::Type::kDelete, row, {}}}}).ok());  // as a reset does
  const JwtKeys published = JwtKeys::parse(cluster.json("GET", "/openid/v1/jwks", 200)).value();
  for (const std::string& token : {first, cluster.token("{}", "default")}) {
    CHECK(Jwt::parse(token).value().algorithm == (is_old ? "ES256" : "RS256"));
    CHECK(published.have_signed(Jwt::parse(token).value()));
    CHECK(cluster.ask(token) == 200);
  }
}

TEST_CASE("no thread writes the signing key after stop()") {
  struct RefusingStore : FollowerStore {
    using FollowerStore::FollowerStore;
    void txn(store::Txn, TxnDone done) override {
      ++writes;
      done(make_error(ErrorCode::kUnavailable, "no leader"));
    }
    std::atomic<int> writes = 0;
  };
  Cluster cluster;
  RefusingStore refusing(*cluster.store);
  {
    AccountTokens tokens(refusing);
    REQUIRE(tokens.complete_key());
    tokens.stop();
    CHECK(refusing.writes == 1);
    tokens.complete_key();
  }
  CHECK(refusing.writes == 1);
}

TEST_CASE("a cached token reads its objects again only after one of them has changed") {
  struct CountingStore : FollowerStore, store::ChangeFlags {
    explicit CountingStore(store::Store& leader) : FollowerStore(leader), below(leader) {}
    Result<store::EntryPtr> get(std::string_view key, store::Revision revision) const override {
      ++reads;
      return below.get(key, revision);
    }
    store::ChangeFlag change_flag(std::string_view key) override { return store::change_flag_of(below, key); }
    store::Store& below;
    mutable int reads = 0;
  };
  TokenCluster cluster;
  cluster.json("POST", "/api/v1/nodes", 201, R"({"metadata":{"name":"n"}})");
  cluster.json("POST", "/api/v1/nodes", 201, R"({"metadata":{"name":"n2"}})");
  const std::string token =
      cluster.token(R"({"audiences":["vault"],"boundObjectRef":{"kind":"Node","name":"n"}})", "default");
  CountingStore counting(*cluster.store);
  AccountTokens tokens(counting);
  const std::int64_t now_ms = system_clock().unix_ms();
  const auto reads = [&] {
    CHECK(tokens.user_of(token, "vault", now_ms).has_value());
    return std::exchange(counting.reads, 0);
  };
  CHECK(reads() > 0);
  cluster.json("DELETE", "/api/v1/nodes/n2", 200);
  CHECK(reads() == 0);
  cluster.json("PUT", "/api/v1/nodes/n", 200, R"({"metadata":{"name":"n","labels":{"a":"b"}}})");
  CHECK(reads() == 2);
  CHECK(reads() == 0);
  CHECK_FALSE(tokens.user_of(token, std::nullopt, now_ms).has_value());
  CHECK_FALSE(tokens.user_of(token, "vault", now_ms + 3'600'000).has_value());
  cluster.json("DELETE", "/api/v1/nodes/n", 200);
  CHECK_FALSE(tokens.user_of(token, "vault", now_ms).has_value());
}

TEST_CASE("new pods get the files of their ServiceAccount, unless they turn this off") {
  Cluster cluster;
  const auto mounts = [&](const std::string& name, const std::string& spec) {
    const json::Value pod = cluster.json("POST", kPods, 201,
                                         R"({"metadata":{"name":")" + name + R"("},"spec":{)" + spec +
                                             R"("containers":[{"name":"c","image":"i"}]}})");
    return pod.find_path({"spec", "volumes"}) != nullptr;
  };
  CHECK(mounts("a", ""));
  CHECK_FALSE(mounts("b", R"("automountServiceAccountToken":false,)"));
  cluster.json("POST", kAccounts, 201,
               R"({"metadata":{"name":"plain"},"automountServiceAccountToken":false})");
  CHECK_FALSE(mounts("c", R"("serviceAccountName":"plain",)"));
  CHECK(mounts("d", R"("serviceAccountName":"plain","automountServiceAccountToken":true,)"));
}

TEST_CASE("a TokenReview names the token, its pod and its node") {
  TokenCluster cluster;
  const auto make = [&](const std::string& collection, const std::string& object) {
    return cluster.json("POST", collection, 201, object).get_string_path({"metadata", "uid"});
  };
  const std::string account = make(kAccounts, R"({"metadata":{"name":"robot"}})");
  const std::string node = make("/api/v1/nodes", R"({"metadata":{"name":"n"}})");
  const std::string pod = make(kPods, R"({"metadata":{"name":"p"},
    "spec":{"nodeName":"n","serviceAccountName":"robot","containers":[{"name":"c","image":"i"}]}})");
  const auto user_of_new_token = [&] {
    const std::string token =
        cluster.token(R"({"boundObjectRef":{"kind":"Pod","apiVersion":"v1","name":"p"}})");
    return *cluster
                .json("POST", "/apis/authentication.k8s.io/v1/tokenreviews", 201,
                      R"({"spec":{"token":")" + token + "\"}}")
                .find_path({"status", "user"});
  };
  const auto extra = [](const json::Value& user, const std::string& key) {
    const json::Value* values = user.find_path({"extra", "authentication.kubernetes.io/" + key});
    REQUIRE(values != nullptr);
    return values->as_array().at(0).as_string();
  };
  const json::Value user = user_of_new_token();
  CHECK(user.get_string("uid") == account);
  CHECK(extra(user, "pod-name") == "p");
  CHECK(extra(user, "pod-uid") == pod);
  CHECK(extra(user, "node-name") == "n");
  CHECK(extra(user, "node-uid") == node);
  CHECK(extra(user, "credential-id").starts_with("JTI="));
  CHECK(extra(user, "credential-id") != extra(user_of_new_token(), "credential-id"));
}

TEST_CASE("the cache keeps 4096 tokens, and is then emptied") {
  Cluster cluster;
  const std::string pem = pki::TokenKey::make_pem(pki::TokenKey::Type::kElliptic).value();  // signs fast
  REQUIRE(cluster.store->txn_wait({{}, {{store::Op::Type::kPut, std::string(kSigningKeyRow), pem}}}).ok());
  AccountTokens tokens(*cluster.store);
  std::vector<std::string> used;
  const auto remembered_after = [&](int more) {
    while (more-- > 0)
      tokens.verify(used.emplace_back(*tokens.issue({.id = std::to_string(used.size()), .expires_s = 1})), 0);
    return std::ranges::count_if(used, [&](const std::string& token) { return tokens.remembers(token); });
  };
  CHECK(remembered_after(4096) == 4096);
  CHECK(remembered_after(2) == 2);
}
