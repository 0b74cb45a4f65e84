// Each open log takes a thread, and no user may take all of these threads.
#include <climits>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <mutex>
#include <thread>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/base/descriptors.h"
#include "libs/common/pki/identities.h"
#include "libs/common/pki/pki.h"
#include "libs/registry/request/user_places.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;
using namespace coxswain::registry;

namespace {

const std::string kPods = "/api/v1/namespaces/default/pods";

// An api-server that asks for certificates, and a kubelet whose logs never end.
class LogServers {
 public:
  LogServers() {
    std::string pattern = (std::filesystem::temp_directory_path() / "coxswain-log-XXXXXX").string();
    dir_ = mkdtemp(pattern.data());
    const std::int64_t now = system_clock().unix_ms();
    const pki::KeyPair ca = *pki::ensure_ca(dir_, now);
    const auto issue = [&](const std::string& name, const std::string& subject, const std::string& group) {
      pki::CertificateRequest request;
      request.common_name = subject;
      request.organizations = {group};
      request.dns_names = {"n1"};
      request.server = request.client = true;
      return *pki::ensure_certificate(dir_, name, ca, request, now);
    };
    const pki::KeyPair node = issue("node", "system:node:n1", "system:nodes");
    http::ServerOptions kubelet;
    kubelet.tls = {node.certificate_path, node.key_path, ca.certificate_path, true};
    kubelet_ = *http::serve(kubelet, [this](std::shared_ptr<http::Exchange> exchange) {
      if (exchange->request().path.contains("/hostile/"))
        return exchange->respond(
            {500,
             {},
             {http::Chunk::of(R"({"kind":"Status","message":")" + std::string(900'000, 'x') + "\"}")}});
      if (exchange->request().path.contains("/busy/"))
        return exchange->respond({429, {}, {http::Chunk::literal("too many log streams\n")}});
      exchange->begin(200, {});
      exchange->write({http::Chunk::literal("line\n")});
      const std::lock_guard lock(mutex_);
      open_.push_back(std::move(exchange));
    });
    const pki::KeyPair own = issue("client", pki::kKubeletClientUser, pki::kKubeletClientGroup);
    Options options;
    options.kubelet_client.ca_pem_path = ca.certificate_path;
    options.kubelet_client.certificate_pem_path = own.certificate_path;
    options.kubelet_client.key_pem_path = own.key_path;
    options.authorize = false;  // these tests are not about roles
    registry_ = std::make_unique<Registry>(*store_, options);
    REQUIRE(registry_->bootstrap().ok());
    const std::string node_object =
        R"({"metadata":{"name":"n1"},"status":{"addresses":[{"type":"InternalIP","address":"127.0.0.1"}],)"
        R"("daemonEndpoints":{"kubeletEndpoint":{"Port":)" +
        std::to_string(kubelet_->port()) + "}}}}";
    REQUIRE(registry_->call("POST", "/api/v1/nodes", node_object).code == 201);
    add_pod("p", "]");
  }
  ~LogServers() {
    registry_.reset();
    kubelet_->shutdown(0);
    open_.clear();
    std::filesystem::remove_all(dir_);
  }

  // Adds a pod with a container `c` and the containers that `more` describes.
  void add_pod(const std::string& name, const std::string& more) {
    const std::string pod = R"({"metadata":{"name":")" + name +
                            R"("},"spec":{"nodeName":"n1","containers":[{"name":"c","image":"i"})" + more +
                            "}}";
    REQUIRE(registry_->call("POST", kPods, pod).code == 201);
  }

  // Waits for the first line, or the refusal.
  std::shared_ptr<LocalExchange> follow(const std::string& user, const std::string& pod = "p") {
    http::Request request = make_request("GET", kPods + "/" + pod + "/log?follow=true");
    request.peer.common_name = user;
    auto exchange = std::make_shared<LocalExchange>(std::move(request));
    registry_->handle(exchange);
    REQUIRE(exchange->wait_body([](const std::string& body) { return !body.empty(); }, 30'000));
    return exchange;
  }

 private:
  std::string dir_;
  std::unique_ptr<store::Store> store_ = std::move(store::open_memory_store().value());
  std::unique_ptr<Registry> registry_;
  std::mutex mutex_;
  std::vector<std::shared_ptr<http::Exchange>> open_;  // guarded by mutex_
  std::unique_ptr<http::Server> kubelet_;
};

}  // namespace

TEST_CASE("slots for log streams are shared among users, and are released after use") {
  UserPlaces places(3, 2);
  UserPlaces::Place first = places.take("a");
  const UserPlaces::Place second = places.take("a");
  REQUIRE(first != nullptr);
  REQUIRE(second != nullptr);
  CHECK(places.take("a") == nullptr);
  const UserPlaces::Place other = places.take("b");
  CHECK(other != nullptr);
  CHECK(places.take("c") == nullptr);
  first = nullptr;
  CHECK(places.take("c") != nullptr);
  CHECK(places.take("a") != nullptr);
}

TEST_CASE("slots without a connection leave the descriptors to other tables") {
  UserPlaces waiting(INT_MAX, INT_MAX, UserPlaces::Holds::kNoDescriptor), logs(1, 1);
  std::vector<UserPlaces::Place> places(raise_descriptor_limit() / 8);
  for (UserPlaces::Place& place : places) place = waiting.take("a");
  CHECK(places.back() != nullptr);
  CHECK(logs.take("b") != nullptr);
}

TEST_CASE("a user who follows many logs leaves slots for other users") {
  std::signal(SIGPIPE, SIG_IGN);  // daemons ignore it too, because clients may disconnect
  LogServers servers;
  std::vector<std::shared_ptr<LocalExchange>> logs;
  for (int i = 0; i < 64; ++i) {
    logs.push_back(servers.follow("mallory"));
    REQUIRE(logs.back()->status() == 200);
  }
  const auto refused = servers.follow("mallory");
  CHECK(refused->status() == 429);
  CHECK(http::find_header(refused->headers(), "Retry-After") == "1");
  logs.push_back(servers.follow("alice"));
  CHECK(logs.back()->status() == 200);
  logs.front()->close();
  int status = 429;
  for (int i = 0; i < 3'000 && status == 429; ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    logs.push_back(servers.follow("mallory"));
    status = logs.back()->status();
  }
  CHECK(status == 200);
}

TEST_CASE("a few users who follow many logs leave slots for other users") {
  std::signal(SIGPIPE, SIG_IGN);
  LogServers servers;
  std::vector<std::shared_ptr<LocalExchange>> logs;
  for (int i = 0; i < 5 * 64; ++i) logs.push_back(servers.follow("mallory-" + std::to_string(i % 5)));
  CHECK(logs.back()->status() == 429);
  logs.push_back(servers.follow("alice"));
  CHECK(logs.back()->status() == 200);
}

TEST_CASE("the log of the only container needs no name, also when there are init containers") {
  std::signal(SIGPIPE, SIG_IGN);
  LogServers servers;
  servers.add_pod("one", R"(],"initContainers":[{"name":"i","image":"i"}])");
  servers.add_pod("two", R"(,{"name":"d","image":"i"}],"initContainers":[{"name":"i","image":"i"}])");
  CHECK(servers.follow("alice", "one")->status() == 200);
  const auto refused = servers.follow("alice", "two");
  CHECK(refused->status() == 400);
  CHECK(refused->body().contains("pod two, choose one of: [i c d]"));
}

TEST_CASE("a long error response from a kubelet is truncated") {
  std::signal(SIGPIPE, SIG_IGN);
  LogServers servers;
  servers.add_pod("hostile", "]");
  const auto refused = servers.follow("alice", "hostile");
  CHECK(refused->status() == 500);
  CHECK(refused->body().size() < 40'000);
}

TEST_CASE("a client may try again if the kubelet has no free slot") {
  std::signal(SIGPIPE, SIG_IGN);
  LogServers servers;
  servers.add_pod("busy", "]");
  CHECK(servers.follow("alice", "busy")->status() == 429);
}
