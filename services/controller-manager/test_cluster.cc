#include "services/controller-manager/test_cluster.h"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <vector>

#include "libs/client/api_client.h"
#include "libs/client/event_recorder.h"
#include "libs/client/fake_transport.h"
#include "libs/common/base/sleep.h"
#include "libs/registry/test_cluster.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers.h"

namespace coxswain::controllers {
namespace {

// See TestCluster::hold().
class Gate {
 public:
  void hold(std::string text) {
    const std::lock_guard lock(mutex_);
    held_ = std::move(text);
    changed_.notify_all();
  }
  void pass(const http::ClientRequest& request) {
    std::unique_lock lock(mutex_);
    ++blocked_;
    changed_.wait(lock, [&] { return held_.empty() || !request.target.contains(held_); });
    --blocked_;
  }
  bool is_holding() {
    const std::lock_guard lock(mutex_);
    return blocked_ > 0;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string held_;  // guarded by mutex_; empty: all requests pass
  int blocked_ = 0;   // guarded by mutex_
};

std::shared_ptr<registry::LocalExchange> begin(registry::Registry& registry,
                                               const http::ClientRequest& sent) {
  http::Request request = registry::make_request(sent.method, sent.target);
  request.headers = sent.headers;
  // A controller whose request is missing from default_roles.cc must fail its tests.
  request.headers.push_back({"Impersonate-User", "system:kube-controller-manager"});
  request.body = sent.body;
  auto exchange = std::make_shared<registry::LocalExchange>(std::move(request));
  registry.handle(exchange);
  return exchange;
}
Result<http::ClientResponse> answer(registry::Registry& registry, const http::ClientRequest& request) {
  const auto exchange = begin(registry, request);
  const bool is_done = exchange->wait_done();
  exchange->close();  // the timer of a request that has waited for a seat would keep the exchange alive
  if (!is_done) return make_error(ErrorCode::kDeadlineExceeded, "no answer");
  return http::ClientResponse{exchange->status(), exchange->headers(), exchange->body()};
}
Result<http::ClientResponse> stream(registry::Registry& registry, const http::ClientRequest& request,
                                    const http::Client::OnData& on_data, std::stop_token stop) {
  const auto exchange = begin(registry, request);
  std::size_t seen = 0;
  bool done = false;
  while (!done && !stop.stop_requested()) {
    done = exchange->wait_done(0);
    exchange->wait_body([&](const std::string& body) { return body.size() > seen; }, 10);
    const std::string body = exchange->body();
    if (exchange->status() >= 300) break;
    if (body.size() > seen && !on_data(std::string_view(body).substr(seen))) break;
    seen = body.size();
  }
  exchange->close();
  return http::ClientResponse{exchange->status(), {}, exchange->status() >= 300 ? exchange->body() : ""};
}

}  // namespace

bool eventually(const std::function<bool()>& holds) {
  for (int i = 0; i < 12'000; ++i) {
    if (holds()) return true;
    sleep_for_ms(5, {});
  }
  return false;
}

class TestCluster::Parts {
 public:
  registry::Cluster api;
  std::atomic<std::size_t> answered_bytes{0};
  Gate gate;
  const std::shared_ptr<client::FakeTransport> transport = std::make_shared<client::FakeTransport>(
      [this](const http::ClientRequest& r) {
        gate.pass(r);
        auto answered = answer(*api.registry, r);
        if (answered.ok()) answered_bytes += answered->body.size();
        return answered;
      },
      [this](const http::ClientRequest& r, const http::Client::OnData& on_data, std::stop_token stop) {
        const auto when_open = [&](std::string_view data) {
          gate.pass(r);
          return on_data(data);
        };
        return stream(*api.registry, r, when_open, stop);
      });
  client::ApiClient client{transport, {}};
  client::InformerSet informers{client};
  client::EventRecorder events{client, "test"};
  Settings settings{.namespace_deletion_delay_ms = 0};
  Context context{{client, informers, events, system_clock()}, settings};
  std::vector<std::unique_ptr<Loop>> loops;
};

TestCluster::TestCluster() : parts_(std::make_unique<Parts>()), api{*parts_} {}

TestCluster::~TestCluster() { stop(); }

void TestCluster::stop() {
  release();
  parts_->informers.stop();
  for (auto& loop : parts_->loops) loop->stop();
}

void TestCluster::set_node_grace_ms(std::int64_t ms) { parts_->settings.node_monitor_grace_ms = ms; }

void TestCluster::hold(std::string text) { parts_->gate.hold(std::move(text)); }
bool TestCluster::is_holding() const { return parts_->gate.is_holding(); }
void TestCluster::release() { parts_->gate.hold(""); }

std::size_t TestCluster::requests(std::string_view text) const {
  const std::vector<http::ClientRequest> all = parts_->transport->requests();
  return static_cast<std::size_t>(std::count_if(all.begin(), all.end(), [&](const http::ClientRequest& r) {
    return !r.target.contains("?watch=") && (r.method + " " + r.target).contains(text);
  }));
}

void TestCluster::run(std::string_view controller) {
  for (const NamedController& known : all_controllers()) {
    if (known.name == controller || controller == kAll) parts_->loops.push_back(known.make(parts_->context));
  }
  REQUIRE(!parts_->loops.empty());
  parts_->informers.start();
  REQUIRE(parts_->informers.wait_for_sync({}));
  for (auto& loop : parts_->loops) loop->start();
}

std::size_t TestCluster::answered_bytes() const { return parts_->answered_bytes; }

std::unique_ptr<const TestCluster::Answer> TestCluster::Api::send(const std::string& method,
                                                                  const std::string& target,
                                                                  const std::string& body,
                                                                  const std::string& type) {
  const auto exchange = parts.api.send(method, target, body, type);
  return std::make_unique<const Answer>(exchange->status(), exchange->body());
}

json::Value TestCluster::Api::json(const std::string& method, const std::string& target, int status,
                                   const std::string& body, const std::string& type) {
  return parts.api.json(method, target, status, body, type);
}

}  // namespace coxswain::controllers
