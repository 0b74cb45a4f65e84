// Tests which clients the kubelet's HTTPS server answers.
#include "services/kubelet/server/server.h"

#include <catch2/catch.hpp>

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <filesystem>
#include <thread>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/pki.h"
#include "libs/http/client.h"
#include "libs/http/spdy.h"
#include "libs/http/tunnel.h"
#include "services/kubelet/pods/fake_pod_api.h"
#include "services/kubelet/runtime/fake_runtime.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

constexpr const char* kApiServer = "kube-apiserver-kubelet-client";

Result<json::Value> allow_api_server(std::string_view, const json::Value& spec) {
  return json::Value::object(
      {{"status", json::Value::object({{"allowed", spec.get_string("user") == kApiServer}})}});
}

// A kubelet's server, and clients with certificates of the same cluster.
struct Served {
  explicit Served(FakeRuntime& runtime, CreateReview review = allow_api_server)
      : pods(runtime, cluster, volumes, {}) {
    std::signal(SIGPIPE, SIG_IGN);  // clients may disconnect during a write
    auto pod = std::make_shared<v1::Pod>();
    pod->metadata.name = "db";
    pod->metadata.namespace_ = "default";
    pod->metadata.uid = "uid-1";
    pods.set_pod(pod);
    const pki::KeyPair node = certificate("system:node:n1", "system:nodes");
    ServerSettings settings;
    settings.address = "127.0.0.1";
    settings.port = 0;
    settings.tls = {node.certificate_path, node.key_path, ca.certificate_path, true};
    settings.create_review = std::move(review);
    server = serve_kubelet(settings, pods, runtime).value();
    REQUIRE(pods.start().ok());
  }
  ~Served() {
    server->stop();
    std::filesystem::remove_all(dir);
  }

  pki::KeyPair certificate(const std::string& user, const std::string& group) const {
    pki::CertificateRequest request;
    request.common_name = user;
    request.organizations = {group};
    request.ip_addresses = {"127.0.0.1"};
    request.server = request.client = true;
    return pki::ensure_certificate(dir, "c" + std::to_string(fnv1a_64(user + group)), ca, request, now)
        .value();
  }
  std::unique_ptr<http::Client> client(const std::string& user, const std::string& group) const {
    return http::make_client(options_of(user, group)).value();
  }
  http::ClientOptions options_of(const std::string& user, const std::string& group) const {
    const pki::KeyPair mine = certificate(user, group);
    http::ClientOptions options;
    options.base_url = "https://127.0.0.1:" + std::to_string(server->port());
    options.ca_pem_path = ca.certificate_path;
    options.certificate_pem_path = mine.certificate_path;
    options.key_pem_path = mine.key_path;
    return options;
  }

  static std::string make_dir() {
    std::string dir = (std::filesystem::temp_directory_path() / "coxswain-server-XXXXXX").string();
    REQUIRE(::mkdtemp(dir.data()) != nullptr);
    return dir;
  }
  const std::string dir = make_dir();
  const std::int64_t now = system_clock().unix_ms();
  const pki::KeyPair ca = pki::ensure_ca(dir, now).value();
  FakePodApi cluster;
  VolumeManager volumes{dir};
  PodManager pods;
  std::unique_ptr<KubeletServer> server;
};

http::ClientRequest get(const std::string& target) {
  http::ClientRequest request;
  request.target = target;
  return request;
}

void start_container(FakeRuntime& runtime, const PodManager& pods) {
  SandboxSpec sandbox;
  sandbox.pod_uid = "uid-1";
  ContainerSpec container;
  container.pod_uid = "uid-1";
  container.name = "c";
  container.image = "app:1";
  container.command = {"sleep", "1000"};
  runtime.add_image("app:1");
  container.sandbox_id = runtime.run_sandbox(sandbox).value();
  REQUIRE(runtime.start(runtime.create(container).value()).ok());
  for (int i = 0; i < 12'000 && !pods.log_container("default", "db", "c", false).ok(); ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
}

}  // namespace

TEST_CASE("server: only the api-server's certificate is authorized") {
  SharedManualClock clock;
  FakeRuntime runtime(clock);
  const Served served(runtime);
  struct Row {
    const char *user, *group;
    int status;
  };
  for (const Row& row :
       {Row{kApiServer, "system:masters", 200}, Row{kApiServer, "kubeadm:cluster-admins", 200},
        Row{"system:node:n1", "system:nodes", 403}}) {
    CAPTURE(row.user, row.group);
    const auto client = served.client(row.user, row.group);
    for (const char* path : {"/pods", "/containerLogs/default/db/c", "/healthz", "/nothing"}) {
      const http::ClientResponse answer = client->send(get(path)).value();
      CAPTURE(path, answer.body);
      CHECK((answer.status == 403) == (row.status == 403));
      CHECK((answer.body.contains("db") && row.status == 403) == false);
    }
  }
}

TEST_CASE("server: a failed review allows nothing, and the client does not learn the cause") {
  SharedManualClock clock;
  FakeRuntime runtime(clock);
  const Served served(runtime, [](std::string_view, const json::Value&) -> Result<json::Value> {
    return make_error(ErrorCode::kUnavailable, "10.0.0.1 does not answer");
  });
  const auto answer = served.client(kApiServer, "system:masters")->send(get("/pods")).value();
  CHECK(answer.status >= 500);
  CHECK(answer.body == "the api-server could not check this request's permissions; try again\n");
}

TEST_CASE("server: a log that cannot be read to its end does not look complete") {
  struct BrokenLogs : FakeRuntime {
    using FakeRuntime::FakeRuntime;
    Result<void> logs(const std::string&, const LogOptions&,
                      const std::function<bool(std::string_view)>& sink, std::stop_token) override {
      if (!text.empty()) sink(text);
      return make_error(ErrorCode::kIo, "the disk is gone");
    }
    std::string text;
  };
  SharedManualClock clock;
  BrokenLogs runtime(clock);
  const Served served(runtime);
  start_container(runtime, served.pods);
  const auto client = served.client(kApiServer, "system:masters");
  const auto at_once = client->send(get("/containerLogs/default/db/c"));
  REQUIRE(at_once.ok());
  CHECK(at_once->status == 500);
  CHECK(at_once->body == "cannot read the logs: the disk is gone\n");
  const auto followed = client->send(get("/containerLogs/default/db/c?follow=true"));
  REQUIRE(followed.ok());
  CHECK(followed->body == at_once->body);
  runtime.text = "line\n";
  CHECK_FALSE(client->send(get("/containerLogs/default/db/c")).ok());
}

TEST_CASE("server: threads that outlive their clients cannot take the slots of other namespaces") {
  struct HangingLogs : FakeRuntime {
    using FakeRuntime::FakeRuntime;
    Result<void> logs(const std::string&, const LogOptions&,
                      const std::function<bool(std::string_view)>& sink, std::stop_token) override {
      sink("line\n");
      is_hanging.wait(true);
      return {};
    }
    std::atomic<bool> is_hanging = true;
  };
  SharedManualClock clock;
  HangingLogs runtime(clock);
  const Served served(runtime);
  start_container(runtime, served.pods);
  const auto client = served.client(kApiServer, "system:masters");
  const auto open_and_leave = [&](const std::string& ns) {
    const auto answer =
        client->stream(get("/containerLogs/" + ns + "/db/c"), nullptr, [](auto) { return false; });
    return answer.ok() ? answer->status : 0;
  };
  int opened = 0;
  while (opened < 1'000 && open_and_leave("default") == 200) ++opened;
  CHECK(opened == 256);
  CHECK(open_and_leave("default") == 429);
  CHECK(open_and_leave("other") == 404);
  runtime.is_hanging = false;
  runtime.is_hanging.notify_all();
  for (int i = 0; i < 3'000 && open_and_leave("default") != 200; ++i) sleep_for_ms(10, {});
  CHECK(open_and_leave("default") == 200);
}

TEST_CASE("server: a client uses the streams of a command") {
  SharedManualClock clock;
  FakeRuntime runtime(clock);
  const Served served(runtime);
  start_container(runtime, served.pods);
  const http::ClientOptions api_server = served.options_of(kApiServer, "system:masters");
  const auto open = [&](const std::string& target) {
    http::ClientRequest request = get(target);
    request.headers = {{"Connection", "Upgrade"},
                       {"Upgrade", "websocket"},
                       {"Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="},
                       {"Sec-WebSocket-Version", "13"},
                       {"Sec-WebSocket-Protocol", "v5.channel.k8s.io"}};
    return http::open_tunnel(api_server, request).value();
  };
  const auto read_all = [](http::Tunnel& tunnel) {
    std::string all;
    while (tunnel.read(all) != http::Tunnel::Outcome::kEnd) {
      pollfd wait{tunnel.fd(), POLLIN, 0};
      if (::poll(&wait, 1, 30'000) != 1) return all + " (no end)";
    }
    return all;
  };

  const http::TunnelAnswer cat = open("/exec/default/db/c?command=cat&input=1&output=1");
  REQUIRE(cat.tunnel != nullptr);
  // Masked frames: "hello" for the input, and then its end.
  const std::string sent("\x82\x86\x00\x00\x00\x00\x00hello\x82\x82\x00\x00\x00\x00\xff\x00", 20);
  REQUIRE(cat.tunnel->write(sent).value() == sent.size());
  const std::string echoed = read_all(*cat.tunnel);
  CHECK(echoed.starts_with("\x82\x06\x01hello"));
  CHECK(echoed.contains(R"("status":"Success")"));

  const http::TunnelAnswer failing =
      open("/exec/default/db/c?command=sh&command=-c&command=exit%205&output=1");
  REQUIRE(failing.tunnel != nullptr);
  CHECK(read_all(*failing.tunnel).contains(R"({"reason":"ExitCode","message":"5"})"));

  CHECK(open("/exec/default/db/c?command=cat").response.status == 400);  // no stream is requested
  CHECK(open("/exec/default/other/c?command=cat&output=1").response.status == 404);
  CHECK(open("/portForward/default/db").response.status == 403);  // another protocol
}

TEST_CASE("server: port-forward limits the ids and the number of connections") {
  SharedManualClock clock;
  FakeRuntime runtime(clock);
  Served served(runtime);
  runtime.add_image("app:1");
  auto pod = std::make_shared<v1::Pod>();
  api::from_json(
      *json::parse(R"({"metadata":{"name":"web","namespace":"default","uid":"uid-2"},)"
                   R"("spec":{"containers":[{"name":"c","image":"app:1","command":["sleep","1000"]}]}})"),
      *pod);
  served.pods.set_network_ready(true, "");
  served.pods.set_pod(pod);
  for (int i = 0; i < 6'000 && served.cluster.status("uid-2").phase != "Running"; ++i) ::usleep(5'000);
  std::vector<std::unique_ptr<http::Tunnel>> sessions;
  // Asks for 300 connections in a new session, and returns how many are accepted.
  const auto accepted = [&](const std::string& id) {
    http::ClientRequest request = get("/portForward/default/web");
    request.headers = {{"Connection", "Upgrade"},
                       {"Upgrade", "SPDY/3.1"},
                       {"X-Stream-Protocol-Version", "portforward.k8s.io"}};
    sessions.push_back(
        http::open_tunnel(served.options_of(kApiServer, "system:masters"), request).value().tunnel);
    REQUIRE(sessions.back() != nullptr);
    http::spdy::Session client;
    std::string unsent, answer;
    for (unsigned stream = 1; stream < 600; stream += 2)
      unsent += client.request_stream(
          stream, {{"streamtype", "error"}, {"port", "80"}, {"requestid", id + std::to_string(stream)}});
    while (!unsent.empty()) unsent.erase(0, sessions.back()->write(unsent).value());
    const auto is_reset = [&](unsigned stream) { return answer.contains(http::spdy::reset_frame(stream)); };
    while (!is_reset(599) && sessions.back()->read(answer) != http::Tunnel::Outcome::kEnd) ::usleep(100);
    int count = 0;
    for (unsigned stream = 1; stream < 600; stream += 2) count += !is_reset(stream);
    return count;
  };
  CHECK(accepted(std::string(64, 'x')) == 0);
  for (int session = 0; session < 4; ++session) CHECK(accepted("") == 256);
  CHECK(accepted("") == 8);
}
