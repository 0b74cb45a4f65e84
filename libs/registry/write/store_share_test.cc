#include "libs/common/base/sleep.h"
#include "libs/registry/test_cluster.h"
#include "libs/store/health.h"

namespace coxswain::registry {
namespace {

constexpr std::uint64_t kQuotaBytes = 8 << 20;

struct SmallStore : Cluster {
  SmallStore() {
    registry.reset();
    store = store::open_memory_store({.limits = {.max_data_bytes = kQuotaBytes}}).value();
    restart({.authorize = false});
    for (const std::string name : {"greedy", "modest"})
      json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":")" + name + R"("}})");
  }

  std::shared_ptr<LocalExchange> as_tenant(const std::string& method, const std::string& path,
                                           const std::string& body = {}) {
    return send(method, "/api/v1/namespaces/" + path, body,
                method == "PATCH" ? "application/merge-patch+json" : "application/json",
                {{"Impersonate-User", "tenant"}});
  }

  // Creates objects of two kinds in turn. Returns the first refusal.
  std::shared_ptr<LocalExchange> fill(const std::string& ns) {
    for (int i = 0;; ++i) {
      const auto answer = as_tenant("POST", ns + (i % 2 == 0 ? "/configmaps" : "/secrets"),
                                    object_with("o" + std::to_string(i), 40'000));
      if (answer->status() != 201) return answer;
    }
  }

  static std::string object_with(const std::string& name, std::size_t bytes) {
    return R"({"metadata":{"name":")" + name + R"(","finalizers":["example.com/a"]},"data":{"a":")" +
           std::string(bytes, 'A') + R"("}})";
  }
  double used_part() const { return static_cast<double>(store::health_of(*store).data_bytes) / kQuotaBytes; }
};

TEST_CASE("one namespace cannot fill the store") {
  SmallStore cluster;
  const auto refusal = cluster.fill("greedy");
  REQUIRE(refusal->status() == 403);
  CHECK_THAT(refusal->body(), Catch::Contains("are kept for other namespaces: delete objects"));
  CHECK(cluster.used_part() == Approx(0.76).margin(0.02));

  SECTION("other namespaces and administrators can still create objects") {
    const std::string large = SmallStore::object_with("large", 400'000);
    CHECK(cluster.as_tenant("POST", "modest/configmaps", large)->status() == 201);
    CHECK(cluster.as_tenant("POST", "greedy/configmaps", large)->status() == 403);
    cluster.json("POST", "/api/v1/namespaces/greedy/configmaps", 201, large);
  }
  SECTION("small changes have a larger share, which also leaves room for others") {
    CHECK(
        cluster.as_tenant("PATCH", "greedy/configmaps/o0", SmallStore::object_with("o0", 99'000))->status() ==
        403);
    int status = 200;
    for (std::size_t i = 0; status == 200; ++i) {
      const std::string name = "o" + std::to_string(2 * (i % 50));
      const std::string larger = SmallStore::object_with(name, 44'000 + 4'000 * (i / 50));
      status = cluster.as_tenant("PATCH", "greedy/configmaps/" + name, larger)->status();
    }
    CHECK(status == 403);
    CHECK(cluster.used_part() == Approx(0.88).margin(0.02));
    CHECK(cluster.as_tenant("POST", "modest/configmaps", SmallStore::object_with("a", 9))->status() == 201);
    // The other namespace has used some room, so not even one more byte is allowed.
    CHECK(cluster.as_tenant("POST", "modest/configmaps", SmallStore::object_with("b", 9'000))->status() ==
          201);
    const auto grows_to = [&](std::size_t bytes) {
      return cluster.as_tenant("PATCH", "greedy/configmaps/o98", SmallStore::object_with("o98", bytes))
                 ->status() == 200;
    };
    std::size_t bytes =
        cluster.json("GET", "/api/v1/namespaces/greedy/configmaps/o98", 200)["data"].get_string("a").size();
    CHECK_FALSE(grows_to(++bytes));
    // A deletion makes this object larger, because it has a finalizer.
    CHECK(cluster.as_tenant("DELETE", "greedy/configmaps/o0")->status() == 200);
  }
  SECTION("the removal of a finalizer cannot bring other content") {
    CHECK(
        cluster
            .as_tenant("PATCH", "greedy/configmaps/o0", R"({"metadata":{"finalizers":["a.io/a","a.io/b"]}})")
            ->status() == 200);
    CHECK(cluster.as_tenant("DELETE", "greedy/configmaps/o0")->status() == 200);
    const std::string patch =
        R"({"metadata":{"finalizers":["a.io/a"]},"data":{"a":")" + std::string(900'000, 'A') + R"("}})";
    CHECK(cluster.as_tenant("PATCH", "greedy/configmaps/o0", patch)->status() == 403);
  }
  SECTION("the requests of a transaction count together") {
    std::string requests;
    for (const std::string name : {"a", "b", "c", "d"})
      requests += R"({"method":"POST","path":"/api/v1/namespaces/modest/configmaps","body":)" +
                  SmallStore::object_with(name, 500'000) + "},";
    requests.pop_back();
    CHECK(cluster
              .send("POST", "/transaction/v1", R"({"requests":[)" + requests + "]}", "application/json",
                    {{"Impersonate-User", "tenant"}})
              ->status() == 403);
  }
  SECTION("deletions make room again") {
    for (const std::string path : {"greedy/configmaps/o0", "greedy/configmaps/o2"}) {
      CHECK(cluster.as_tenant("DELETE", path)->status() == 200);
      CHECK(cluster.as_tenant("PATCH", path, R"({"metadata":{"finalizers":null}})")->status() == 200);
    }
    CHECK(cluster.as_tenant("POST", "greedy/configmaps", SmallStore::object_with("new", 40'000))->status() ==
          201);
  }
}

// It has 6 KB of text, and 4,000 values.
std::string dense_account(const std::string& name) {
  std::string list;
  for (int i = 0; i < 2000; ++i) list += "{},";
  return R"({"metadata":{"name":")" + name + R"("},"imagePullSecrets":[)" + list + "{}]}";
}

TEST_CASE("objects with many short values use up the share of their namespace sooner") {
  SmallStore cluster;
  const auto create = [&](const std::string& ns, const std::string& body) {
    return cluster.as_tenant("POST", ns + "/serviceaccounts", body);
  };
  const auto eventually = [](const auto& holds) {
    for (int i = 0; i < 200; ++i, sleep_for_ms(50, {})) {
      if (holds()) return true;
    }
    return false;
  };
  const std::string padded =
      R"({"metadata":{"name":"padded","annotations":{"a":")" + std::string(20'000, 'a') + R"("}}})";
  REQUIRE(create("greedy", padded)->status() == 201);
  // An administrator's writes count, too, and so do those through another api-server. They exceed the share.
  for (int i = 0; i < 60; ++i)
    cluster.json("POST", "/api/v1/namespaces/greedy/serviceaccounts", 201,
                 dense_account("a" + std::to_string(i)));
  int number = 0;
  const auto add_one = [&] {
    return create("greedy", R"({"metadata":{"name":"b)" + std::to_string(++number) + R"("}})");
  };
  REQUIRE(eventually([&] { return add_one()->status() == 403; }));
  CHECK_THAT(add_one()->body(), Catch::Contains("KiB of that for having many short values"));
  CHECK(cluster.used_part() < 0.1);

  CHECK(cluster.as_tenant("POST", "modest/configmaps", SmallStore::object_with("a", 99'000))->status() ==
        201);
  // This update makes the text shorter.
  CHECK(cluster.as_tenant("PUT", "greedy/serviceaccounts/padded", dense_account("padded"))->status() == 403);
  CHECK(cluster.as_tenant("PATCH", "greedy/serviceaccounts/padded", R"({"metadata":{"annotations":null}})")
            ->status() == 200);

  const bool by_deleting = GENERATE(true, false);
  for (int i = 0; i < 30; ++i) {
    const std::string path = "greedy/serviceaccounts/a" + std::to_string(i);
    const auto answer = by_deleting ? cluster.as_tenant("DELETE", path)
                                    : cluster.as_tenant("PATCH", path, R"({"imagePullSecrets":null})");
    CHECK(answer->status() == 200);
  }
  CHECK(eventually([&] { return add_one()->status() == 201; }));
}

TEST_CASE("the surcharges of a transaction count together, and do not delay other namespaces") {
  SmallStore cluster;
  std::string requests;
  for (int i = 0; i < 60; ++i)
    requests += R"({"method":"POST","path":"/api/v1/namespaces/greedy/serviceaccounts","body":)" +
                dense_account("a" + std::to_string(i)) + "},";
  requests.pop_back();
  const auto answer = cluster.send("POST", "/transaction/v1", R"({"requests":[)" + requests + "]}",
                                   "application/json", {{"Impersonate-User", "tenant"}});
  CHECK(answer->status() == 403);
  cluster.fill("modest");
  CHECK(cluster.used_part() == Approx(0.76).margin(0.02));
}

TEST_CASE("a namespace beyond its share cannot turn surcharges into stored bytes") {
  SmallStore cluster;
  REQUIRE(cluster.as_tenant("POST", "greedy/serviceaccounts", dense_account("a"))->status() == 201);
  cluster.fill("greedy");
  const std::string larger =
      R"({"metadata":{"name":"a","annotations":{"a":")" + std::string(150'000, 'a') + R"("}}})";
  CHECK(cluster.as_tenant("PUT", "greedy/serviceaccounts/a", larger)->status() == 403);
}

}  // namespace
}  // namespace coxswain::registry
