// Probes against real sockets of this machine.
#include "services/kubelet/pods/prober.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <chrono>
#include <thread>

#include "libs/common/base/clock.h"
#include "libs/common/base/test_reserved_port.h"
#include "libs/common/files/descriptor.h"
#include "libs/grpc/protobuf.h"
#include "libs/grpc/test_server.h"
#include "services/kubelet/pods/hook_listener.h"
#include "services/kubelet/runtime/fake_runtime.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

v1::GRPCAction check(int port, const std::string& service = "") {
  v1::GRPCAction out;
  out.port = port;
  if (!service.empty()) out.service = service;
  return out;
}

std::shared_ptr<v1::Pod> ready_when(const v1::Probe& probe) {
  auto pod = std::make_shared<v1::Pod>();
  v1::Container container;
  container.name = "c";
  container.readinessProbe = probe;
  pod->spec.containers = {container};
  return pod;
}

// A command in the container "costly" keeps the calling thread busy until it is stopped, or its time is up.
struct BusyRuntime : FakeRuntime {
  using FakeRuntime::exec;
  using FakeRuntime::FakeRuntime;
  Result<ExecResult> exec(const std::string& id, const std::vector<std::string>&, std::int64_t timeout_ms,
                          std::stop_token stop) override {
    ++(id == "costly" ? costly : cheap);
    const std::int64_t end_ms = system_clock().now_ms() + timeout_ms;
    while (id == "costly" && !stop.stop_requested() && system_clock().now_ms() < end_ms) continue;
    return ExecResult{0, ""};
  }
  std::atomic<int> costly{0}, cheap{0};
};

}  // namespace

TEST_CASE("prober: gRPC health checks as upstream does them") {
  // What each service answers: its serving status, or gRPC's error.
  grpc::TestServer server(
      [](const std::string& path, const std::string& message) -> grpc::TestServer::Answer {
        if (path != "/grpc.health.v1.Health/Check") return {12, "unknown path " + path};
        grpc::FieldReader request(message);
        std::string service, status;
        while (request.next())
          if (request.field() == 1) service = request.bytes();
        if (service == "absent") return {5, "unknown service"};
        if (service == "old") return {12, "unknown service grpc.health.v1.Health"};
        if (service == "slow") return {0, "", true};
        grpc::put_field(&status, 1, std::int64_t{service == "down" ? 2 : 1});
        if (service == "long") grpc::put_field(&status, 2, std::string(11'000, 'x'));
        return {0, status};
      });
  CHECK(grpc_check(check(server.port()), "127.0.0.1", 20'000).success);
  CHECK(grpc_check(check(server.port(), "web"), "127.0.0.1", 20'000).success);
  const auto why = [&](const std::string& service, std::int64_t timeout_ms = 20'000) {
    const ProbeOutcome outcome = grpc_check(check(server.port(), service), "127.0.0.1", timeout_ms);
    CHECK_FALSE(outcome.success);
    return outcome.message;
  };
  CHECK_THAT(why("long"), Catch::Contains("health rpc probe failed"));
  CHECK(why("down") == "service unhealthy (responded with \"NOT_SERVING\")");
  CHECK(why("absent") == "error: health rpc probe failed: rpc error: code = NotFound desc = unknown service");
  CHECK(why("old") ==
        "error: this server does not implement the grpc health protocol (grpc.health.v1.Health): "
        "unknown service grpc.health.v1.Health");
  CHECK(why("slow", 3'000) == "timeout: health rpc did not complete within 3s");
  const ReservedPort closed;
  const std::string where = "127.0.0.1:" + std::to_string(closed.number());
  CHECK(grpc_check(check(closed.number()), "127.0.0.1", 1'000)
            .message.rfind("timeout: failed to connect service \"" + where + "\" within 1s", 0) == 0);
}

TEST_CASE("prober: pods whose probes get no answer do not delay the probes of others") {
  HookListener silent(true), open(false);  // `silent` never answers; `open` accepts TCP connections
  SharedManualClock clock;
  FakeRuntime runtime(clock);
  std::atomic<int> ready{0};
  Prober prober(
      runtime,
      [&](const std::string& uid, const std::string&, const ProbeVerdict& verdict) {
        if (uid == "victim" && verdict.ready) ++ready;
      },
      [](const auto&, const auto&, const auto&, const auto&) {});
  prober.start(8);
  v1::Probe hang;
  hang.httpGet = v1::HTTPGetAction{};
  hang.httpGet->port = api::IntOrString::of(std::stoi(silent.port()));
  hang.timeoutSeconds = 86'400;
  const std::int64_t now = system_clock().unix_ms();
  for (int i = 0; i < 40; ++i) {
    const std::string name = "hostile" + std::to_string(i);
    prober.add(name, name, ready_when(hang), "c", "127.0.0.1", now, false, false);
  }
  std::this_thread::sleep_for(std::chrono::milliseconds(200));
  v1::Probe quick;
  quick.tcpSocket = v1::TCPSocketAction{};
  quick.tcpSocket->port = api::IntOrString::of(std::stoi(open.port()));
  prober.add("victim", "victim", ready_when(quick), "c", "127.0.0.1", now, false, false);
  for (int i = 0; i < 12'000 && ready == 0; ++i) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  CHECK(ready > 0);
  const auto began = std::chrono::steady_clock::now();
  prober.stop();  // does not wait for the hanging probes
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(30));
}

TEST_CASE("prober: a stopping container gets readiness probes, but no liveness probes") {
  auto server = std::make_unique<HookListener>(false);
  SharedManualClock clock;
  FakeRuntime runtime(clock);
  std::atomic<bool> ready{false}, restarts{false};
  Prober prober(
      runtime,
      [&](const std::string&, const std::string&, const ProbeVerdict& verdict) {
        ready = verdict.ready;
        restarts = restarts || verdict.must_restart;
      },
      [](const auto&, const auto&, const auto&, const auto&) {});
  prober.start(8);
  v1::Probe probe;
  probe.tcpSocket.emplace().port = api::IntOrString::of(std::stoi(server->port()));
  probe.periodSeconds = probe.failureThreshold = probe.successThreshold = 1;
  const auto pod = ready_when(probe);
  pod->spec.containers[0].livenessProbe = probe;
  prober.add("pod", "id", pod, "c", "127.0.0.1", system_clock().unix_ms(), false, false);
  const auto becomes = [&](bool wanted) {
    for (int i = 0; i < 12'000 && ready != wanted; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    return ready == wanted;
  };
  REQUIRE(becomes(true));
  prober.keep_readiness("id");
  server.reset();
  CHECK(becomes(false));
  std::this_thread::sleep_for(std::chrono::milliseconds(1'200));  // longer than one probe period
  CHECK_FALSE(restarts);
}

TEST_CASE("prober: the host of a TCP probe is an address or a name") {
  FakeRuntime runtime(system_clock());
  const HookListener server(false);
  v1::Probe probe;
  auto& tcp = probe.tcpSocket.emplace();
  tcp.port = api::IntOrString::of(std::stoi(server.port()));
  const auto ask = [&](const std::string& host, const std::string& ip = "127.0.0.2") {
    tcp.host = host;
    return run_probe_action(runtime, "c", {}, probe, ip, {});
  };
  CHECK(ask("127.0.0.1").success);
  CHECK(ask("localhost").success);
  CHECK(ask("", "127.0.0.1").success);
  CHECK(ask("").message == "dial tcp 127.0.0.2:" + server.port() + ": Connection refused");
  CHECK(ask("::1").message.starts_with("dial tcp ::1:" + server.port() + ": "));  // "::1" is a valid host
  CHECK(ask("127.0.0.1/x@y").message == "the host is neither an address nor a name");
  CHECK_FALSE(ask("no.such.name.invalid").success);
}

TEST_CASE("prober: an endless chunk extension counts as the body of the answer") {
  FakeRuntime runtime(system_clock());
  const ReservedPort port;
  REQUIRE(::listen(port.descriptor(), 1) == 0);
  const std::jthread server([&port] {
    const Descriptor client(::accept(port.descriptor(), nullptr, nullptr));
    std::string text = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;";
    while (::send(client.get(), text.data(), text.size(), MSG_NOSIGNAL) > 0) text.assign(4'096, 'x');
  });
  v1::Probe probe;
  probe.timeoutSeconds = 10;
  probe.httpGet.emplace().port = api::IntOrString::of(port.number());
  const ProbeOutcome outcome = run_probe_action(runtime, "c", {}, probe, "127.0.0.1", {});
  INFO(outcome.message);
  CHECK(outcome.success);
}

// A runtime may keep the commands that it has run for minutes.
TEST_CASE("prober: the size of a command is limited") {
  FakeRuntime runtime(system_clock());
  v1::Probe probe;
  const auto message = [&](std::size_t bytes) {
    probe.exec.emplace().command = {"sh", "-c", std::string(bytes, 'x')};
    return run_probe_action(runtime, "absent", {}, probe, "", {}).message;
  };
  CHECK(message(32'000) == "No such container: absent");
  CHECK(message(33'000).contains("more than 32 KiB"));
  probe.exec->command.assign(1'000, "");
  CHECK_THAT(run_probe_action(runtime, "absent", {}, probe, "", {}).message,
             Catch::Contains("hundreds of arguments"));
  CHECK(runtime.calls("exec").size() == 1);
}

TEST_CASE("prober: a probe that cannot be run does not make a container unready") {
  SharedManualClock clock;
  FakeRuntime runtime(clock);
  runtime.set_reachable(false);
  std::atomic<int> unready{0}, failures{0};
  Prober prober(
      runtime,
      [&](const auto&, const auto&, const ProbeVerdict& verdict) { unready += verdict.ready ? 0 : 1; },
      [&](const auto&...) { ++failures; });
  v1::Probe probe;
  probe.exec.emplace().command = {"true"};
  probe.failureThreshold = 1;
  prober.start(1);
  prober.add("uid", "id", ready_when(probe), "c", "127.0.0.1", 0, true, true);
  for (int i = 0; i < 6'000 && failures == 0; ++i) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  prober.stop();
  CHECK(failures > 0);
  CHECK(unready == 0);
}

TEST_CASE("prober: a pod's probes get a twentieth of a core, and ordinary probes never wait") {
  ProbeBudget budget;
  std::int64_t costly_ms = 0;
  for (std::int64_t now_ms = 0; now_ms < 100'000; now_ms += 100) {
    budget.forget_repaid(now_ms);
    REQUIRE(budget.delay_ms("ordinary", now_ms) == 0);
    budget.charge("ordinary", 4'000, now_ms);
    if (budget.delay_ms("costly", now_ms) > 0) continue;
    budget.charge("costly", 100'000, now_ms);
    costly_ms += 100;
  }
  CHECK(costly_ms == 5'300);
}

TEST_CASE("prober: a costly answer is cut off, and delays only its own pod, also after a restart") {
  BusyRuntime runtime(system_clock());
  std::atomic<bool> cut_off{false};
  Prober prober(
      runtime, [](const auto&...) {},
      [&](const auto&, const auto&, const auto&, const std::string& message) {
        cut_off = message.contains("CPU time");
      });
  const auto wait_until = [](const auto& holds) {
    for (int i = 0; i < 6'000 && !holds(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(5));
    return holds();
  };
  v1::Probe probe;
  probe.exec.emplace().command = {"true"};
  probe.periodSeconds = 1;
  probe.timeoutSeconds = 60;
  prober.start(8);
  prober.add("hostile", "costly", ready_when(probe), "c", "", 0, false, true);
  REQUIRE(wait_until([&] { return cut_off.load(); }));
  prober.remove("costly");
  prober.add("hostile", "costly", ready_when(probe), "c", "", 0, false, true);
  prober.add("other", "cheap", ready_when(probe), "c", "", 0, false, true);
  CHECK(wait_until([&] { return runtime.cheap >= 2; }));
  CHECK(runtime.costly == 1);
}
