#include "libs/controllers/builder.h"

#include <atomic>
#include <catch2/catch.hpp>

#include "libs/client/api_client.h"
#include "libs/client/fake_transport.h"
#include "libs/common/base/sleep.h"
#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {
namespace {

struct Counts {
  client::InformerSet& informers;
  std::atomic<int> listings{0}, reconciliations{0};
};

struct Counter {
  explicit Counter(Counts& counts_in) : counts(counts_in) {}
  ReconcileResult reconcile(const std::string& key) {
    counts.reconciliations += key == "ns/pod-dependent" ? 1 : 0;
    return Requeue::none();
  }
  std::vector<std::string> dependents_of(const std::string& pod) const {
    ++counts.listings;
    return {pod + "-dependent"};
  }
  Counts& counts;
};

std::string key_of_pod(const client::Change<PodView>& change) { return client::key_of(*change.object); }

TEST_CASE("many changes of one object list the objects that it concerns only once") {
  const auto list = [](const http::ClientRequest&) {
    return client::answer_of(200, R"({"metadata":{"resourceVersion":"1"},"items":[]})");
  };
  const auto watch = [](const http::ClientRequest&, const http::Client::OnData& data, std::stop_token stop) {
    for (int version = 2; version < 100; ++version)
      data(R"({"type":"MODIFIED","object":{"metadata":{"namespace":"ns","name":"pod","resourceVersion":")" +
           std::to_string(version) + "\"}}}\n");
    while (sleep_for_ms(1'000, stop)) {
    }
    return client::answer_of(200, "");
  };
  client::ApiClient client(std::make_shared<client::FakeTransport>(list, watch), {});
  client::InformerSet informers(client);
  Counts counts{informers};
  const auto loop = build_controller<Counter>(counts, {.name = "test"})
                        .watches_for_many<PodView>(key_of_pod, &Counter::dependents_of)
                        .loop();
  std::atomic<int> changes{0};
  informers.get<PodView>().add_handler([&](const client::Change<PodView>&) { ++changes; });
  informers.start();
  for (int i = 0; i < 12'000 && changes < 98; ++i) sleep_for_ms(5, {});
  CHECK(counts.listings == 0);  // the shared threads have listed nothing
  sleep_for_ms(100, {});        // a subject waits for further changes before it is due
  loop->start();
  for (int i = 0; i < 12'000 && counts.reconciliations == 0; ++i) sleep_for_ms(5, {});
  informers.stop();
  loop->stop();
  CHECK(counts.listings == 1);
  CHECK(counts.reconciliations == 1);
}

}  // namespace
}  // namespace coxswain::controllers
