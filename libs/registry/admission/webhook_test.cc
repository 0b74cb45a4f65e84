// tests/integration/test_webhooks.py checks the reviews that webhooks receive for each kind of request.
#include "libs/registry/admission/webhook.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <condition_variable>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/pki/pki.h"
#include "libs/registry/admission/test_admission.h"
#include "libs/registry/test_cluster.h"
#include "libs/registry/write/quota_pipeline.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";

// A webhook that keeps its requests until the test answers them.
class HeldWebhook {
 public:
  HeldWebhook() {
    std::string pattern = (std::filesystem::temp_directory_path() / "coxswain-webhook-XXXXXX").string();
    dir_ = mkdtemp(pattern.data());
    const std::int64_t now = system_clock().unix_ms();
    const pki::KeyPair ca = *pki::ensure_ca(dir_, now);
    const pki::KeyPair own = *pki::ensure_certificate(
        dir_, "webhook", ca, {.common_name = "webhook", .ip_addresses = {"127.0.0.1"}, .server = true}, now);
    std::ifstream file(ca.certificate_path);
    ca_bundle_ = base64_encode(std::string(std::istreambuf_iterator<char>(file), {}));
    http::ServerOptions options;
    options.tls = {own.certificate_path, own.key_path, ca.certificate_path, false};
    server_ = *http::serve(options, [this](std::shared_ptr<http::Exchange> exchange) {
      const std::lock_guard lock(mutex_);
      held_.push_back(std::move(exchange));
      arrived_.notify_all();
    });
  }
  ~HeldWebhook() {
    server_->shutdown(0);
    held_.clear();
    std::filesystem::remove_all(dir_);
  }

  // Registers `count` validating webhooks for ConfigMaps, with the failurePolicy Ignore. Port 0 means this
  // server's port.
  void configure(Cluster& cluster, int count, int port = 0) const {
    json::Value configuration = parsed(R"({"metadata":{"name":"c"}})");
    for (int i = 0; i < count; ++i) {
      json::Value webhook = parsed(
          R"({"sideEffects":"None","admissionReviewVersions":["v1beta1"],"failurePolicy":"Ignore","timeoutSeconds":30,)"
          R"("rules":[{"operations":["*"],"apiGroups":[""],"apiVersions":["v1"],"resources":["configmaps"]}]})");
      webhook.set("name", "w" + std::to_string(i) + ".example.com");
      webhook["clientConfig"].set("url",
                                  "https://127.0.0.1:" + std::to_string(port != 0 ? port : server_->port()));
      webhook["clientConfig"].set("caBundle", ca_bundle_);
      configuration["webhooks"].push_back(std::move(webhook));
    }
    cluster.json("POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", 201,
                 json::write(configuration));
  }

  std::shared_ptr<http::Exchange> request(std::size_t number) {
    std::unique_lock lock(mutex_);
    arrived_.wait(lock, [&] { return held_.size() > number; });
    return held_[number];
  }
  void answer(std::size_t number, const std::string& response) {
    request(number)->respond({200, {}, {http::Chunk::of(R"({"response":)" + response + "}")}});
  }

 private:
  std::string dir_, ca_bundle_;
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::vector<std::shared_ptr<http::Exchange>> held_;  // guarded by mutex_
  std::unique_ptr<http::Server> server_;
};

std::shared_ptr<LocalExchange> begin_creation(Cluster& cluster) {
  auto exchange =
      std::make_shared<LocalExchange>(make_request("POST", kMaps, R"({"metadata":{"name":"m"}})"));
  cluster.registry->handle(exchange);
  return exchange;
}

}  // namespace

TEST_CASE("the answers of webhooks are checked") {
  struct Row {
    bool is_mutating;
    const char* version;
    const char* response;
    const char* outcome;  // a substring of the expected outcome
  };
  const Row rows[] = {
      {false, "v1", R"({"uid":"u","allowed":true})", "allowed with 0"},
      {false, "v1", "null", "webhook response was absent"},
      {false, "v1", R"({"uid":"x","allowed":true})", R"(expected response.uid="u", got "x")"},
      {false, "v1beta1", R"({"allowed":true})", "allowed with 0"},
      {false, "v1", R"({"uid":"u"})", R"(400 admission webhook "w" denied the request without explanation)"},
      {false, "v1", R"({"uid":"u","allowed":"true"})", "response.allowed must be of the type boolean"},
      {false, "v1", R"({"uid":"u","status":{"code":403,"message":"no"}})",
       R"(403 admission webhook "w" denied the request: no)"},
      {false, "v1", R"({"uid":"u","status":{"code":200,"reason":"Why"}})",
       R"(400 admission webhook "w" denied the request: Why)"},
      {false, "v1", R"({"uid":"u","status":{"code":4294967699}})", "400 admission"},
      {false, "v1", R"({"uid":"u","allowed":true,"patch":"W3t9XQ=="})", "may not return response.patch"},
      {true, "v1", R"({"uid":"u","allowed":true,"patch":"W3t9XQ=="})", "but not response.patchType"},
      {true, "v1", R"({"uid":"u","allowed":true,"patchType":"JSONPatch"})", "but not response.patch"},
      {true, "v1", R"({"uid":"u","allowed":true,"patch":"W3t9XQ==","patchType":"x"})",
       "unsupported patch type"},
      {true, "v1", R"({"uid":"u","allowed":true,"patch":"W3t9XQ==","patchType":"JSONPatch"})",
       "allowed with 1"},
      {true, "v1beta1", R"({"allowed":true,"patch":"W3t9XQ=="})", "allowed with 1"},
      {true, "v1beta1", R"({"allowed":true,"patch":"bnVsbA=="})", "allowed with 0"},
      {true, "v1beta1", R"({"allowed":true,"patch":"e30="})", "undecodable patch"},
      {true, "v1beta1", R"({"allowed":true,"patch":"!"})", "undecodable patch"},
  };
  const json::Value configuration, settings = parsed(R"({"name":"w"})");
  for (const Row& row : rows) {
    const json::Value review =
        parsed(std::string(R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":)") +
               row.response + "}");
    const Result<WebhookVerdict> verdict =
        read_verdict({configuration, settings, row.is_mutating}, row.version, "u", review);
    const std::string outcome = !verdict.ok() ? verdict.error().message
                                : verdict->denial
                                    ? std::to_string(verdict->denial->code) + " " + verdict->denial->message
                                    : "allowed with " + std::to_string(verdict->patch.size());
    INFO(row.response << " -> " << outcome);
    CHECK(outcome.contains(row.outcome));
  }
}

TEST_CASE("validating webhooks are asked at the same time, and one of them can deny") {
  HeldWebhook webhook;
  Cluster cluster;
  webhook.configure(cluster, 2);
  const auto exchange = begin_creation(cluster);
  webhook.request(1);
  webhook.answer(0, R"({"allowed":true})");
  webhook.answer(1, R"({"allowed":false,"status":{"code":409}})");
  REQUIRE(exchange->wait_done());
  CHECK(exchange->status() == 409);
  cluster.json("GET", kMaps + "/m", 404);
}

TEST_CASE("a user with too many open calls of webhooks gets 429, whatever their failure policy is") {
  HeldWebhook webhook;
  Cluster cluster;
  // The kernel accepts connections to this port, but no server answers them.
  const Descriptor silent(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof address;
  REQUIRE(::bind(silent.get(), reinterpret_cast<sockaddr*>(&address), size) == 0);
  REQUIRE(::listen(silent.get(), 1) == 0);
  REQUIRE(::getsockname(silent.get(), reinterpret_cast<sockaddr*>(&address), &size) == 0);
  webhook.configure(cluster, 256, ntohs(address.sin_port));
  const auto first = begin_creation(cluster);
  cluster.json("POST", kMaps, 429, R"({"metadata":{"name":"m"}})");
}

TEST_CASE("a write that still waits for its webhook is not committed when the server stops") {
  HeldWebhook webhook;
  Cluster cluster;
  webhook.configure(cluster, 1);
  const auto exchange = begin_creation(cluster);
  webhook.request(0);
  cluster.registry->begin_shutdown();
  cluster.registry->end_shutdown();
  CHECK_FALSE(cluster.store->get("/registry/core/configmaps/default/m").ok());
}

TEST_CASE("a write does not pause the quota pipeline while it waits for a webhook") {
  HeldWebhook webhook;
  Cluster cluster;
  const std::string quotas = "/api/v1/namespaces/default/resourcequotas",
                    merge = "application/merge-patch+json";
  cluster.json("POST", kMaps, 201, R"({"metadata":{"name":"m"}})");
  cluster.json("POST", quotas, 201, R"({"metadata":{"name":"q"}})");
  cluster.json("PATCH", quotas + "/q/status", 200,
               R"({"status":{"hard":{"configmaps":"1"},"used":{"configmaps":"1"}}})", merge);
  webhook.configure(cluster, 1);
  const auto pipeline = QuotaPipeline::of(*store::pipeline_of(*cluster.store), "default");
  const std::jthread client([&] {
    const auto exchange = std::make_shared<LocalExchange>(make_request("DELETE", kMaps + "/m"));
    cluster.registry->handle(exchange);
    exchange->wait_done();
  });
  webhook.request(0);

  // The ConfigMap changes just before the commit of its deletion, so the webhook is called again.
  std::promise<void> release;
  cluster.store->txn({{}, {{store::Op::Type::kPut, "unrelated", ""}}},
                     [until = release.get_future().share()](const auto&) { until.wait(); });
  while (!cluster.store->get("unrelated").ok()) std::this_thread::yield();
  const std::string key = "/registry/core/configmaps/default/m";
  std::string changed(cluster.store->get(key).value()->value);
  changed.insert(changed.size() - 1, R"(,"data":{"a":"b"})");
  cluster.store->txn({{}, {{store::Op::Type::kPut, key, changed}}}, [](const auto&) {});
  // The large answer moves the write to a worker, where it cannot use the pipeline.
  webhook.answer(0, R"({"allowed":true,"padding":")" + std::string(20'000, 'x') + "\"}");
  while (!pipeline->is_paused()) std::this_thread::yield();
  release.set_value();
  webhook.request(1);
  CHECK_FALSE(pipeline->is_paused());
  webhook.answer(1, R"({"allowed":true})");
}
