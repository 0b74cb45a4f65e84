#include "libs/registry/system/sieve_upkeep.h"

#include <chrono>
#include <thread>

#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

TEST_CASE("a prepared index leaves no work to the first selector, and hides no object") {
  Cluster cluster;
  const std::string maps = "/api/v1/namespaces/default/configmaps";
  const std::string prefix = "/registry/core/configmaps/default/";
  // Like the objects after a restart, these have no attachment.
  const auto put = [&](int number, const std::string& label) {
    const std::string value = R"({"metadata":{"labels":{")" + label + R"(":"x"}}})";
    REQUIRE(
        cluster.store->txn_wait({.ops = {{.key = prefix + std::to_string(number), .value = value}}}).ok());
  };
  for (int i = 100; i < 700; ++i) put(i, i == 300 ? "rare" : "app");
  const auto prepare = [&](std::int64_t least_objects, int leaves) {
    return prepare_sieves(*cluster.store, *Catalogue::built_in(), least_objects,
                          [&] { return leaves-- > 0; });
  };
  CHECK(prepare(1000, 0));
  CHECK_FALSE(prepare(500, 2));
  CHECK(prepare(500, 100));
  CHECK(prepare(500, 0));
  CHECK((*cluster.store->get(prefix + "400"))->attachment() == nullptr);

  const auto selected = [&](const std::string& selector) {
    return cluster.json("GET", maps + "?labelSelector=" + selector, 200)["items"].as_array().size();
  };
  CHECK(selected("rare%3Dx") == 1);
  CHECK(selected("!app") == 1);
  const auto by_field = [&](const std::string& selector) {
    return cluster.json("GET", "/api/v1/configmaps?fieldSelector=" + selector, 200)["items"]
        .as_array()
        .size();
  };
  CHECK(by_field("metadata.name%3D150") == 1);
  CHECK(by_field("metadata.name%3Dnone") == 0);
  CHECK(by_field("metadata.namespace!%3Ddefault") + 600 <=
        static_cast<std::size_t>(cluster.store->count("/registry/core/configmaps/")));
  CHECK((*cluster.store->get(prefix + "400"))->attachment() == nullptr);  // the lists have skipped it
  put(500, "rare");
  CHECK_FALSE(prepare(500, 0));
  CHECK(prepare(500, 1));
  CHECK(selected("rare") == 2);
  CHECK(selected("!app") == 2);
  CHECK(by_field("metadata.namespace!%3Dother") >= 600);
}

TEST_CASE("large kinds that were stored before the start are prepared without any request") {
  Cluster cluster;
  for (int first = 0; first < 4'000; first += 50) {
    store::Txn txn;
    for (int i = first; i < first + 50; ++i)
      txn.ops.push_back({.key = "/registry/core/configmaps/default/" + std::to_string(i), .value = "{}"});
    REQUIRE(cluster.store->txn_wait(std::move(txn)).ok());
  }
  const auto is_prepared = [&] {
    return prepare_sieves(*cluster.store, *Catalogue::built_in(), 4'000, [] { return false; });
  };
  CHECK_FALSE(is_prepared());
  const std::jthread upkeep([&](const std::stop_token& stop) {
    keep_sieves_prepared(*cluster.store, cluster.registry->catalogue(), stop);
  });
  for (int i = 0; i < 6'000 && !is_prepared(); ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  CHECK(is_prepared());
}

}  // namespace
}  // namespace coxswain::registry
