// One attempt of a probe or hook: HTTP, TCP, gRPC or a command in the container.
#include <algorithm>
#include <iterator>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/version.h"
#include "libs/grpc/call.h"
#include "libs/grpc/protobuf.h"
#include "libs/http/client.h"
#include "libs/http/connect.h"
#include "services/kubelet/core/env.h"
#include "services/kubelet/core/http_probe.h"
#include "services/kubelet/pods/prober.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kMostCommandBytes = 32 << 10;  // runtimes keep commands for minutes after their end
constexpr std::size_t kArgumentBytes = 48;           // the runtime's overhead per argument

constexpr std::size_t kMostBodyBytes = 10 * 1024;  // the rest of a response body is not read
constexpr int kMostRedirects = 10;
constexpr std::uint64_t kServing = 1;  // a value of grpc.health.v1.HealthCheckResponse.ServingStatus

// The User-Agent, in the format of Kubernetes' kubelet.
std::string agent_of(const char* name) { return std::string(name) + "/" + std::string(kKubernetesRelease); }

ProbeOutcome tcp_connect(const v1::TCPSocketAction& action, const v1::Container& container,
                         const std::string& ip, std::int64_t timeout_ms, const std::stop_token& stop) {
  v1::HTTPGetAction place;  // host and port are validated as for an HTTP probe
  place.host = action.host;
  place.port = action.port;
  const auto probe = http_probe(place, container, ip);
  if (!probe.ok()) return {false, probe.error().message, !container_port(action.port, container).ok()};
  const auto connected = http::try_connect(probe->server(), timeout_ms, stop);
  if (connected.ok()) return {true, ""};
  return {false,
          "dial tcp " + probe->host + ":" + std::to_string(probe->port) + ": " + connected.error().message};
}

struct HttpOutcome {
  int status = 0;  // 0: there was no answer, and `problem` says why
  std::string problem;
};

HttpOutcome get_once(const HttpProbe& probe, const std::string& user_agent, std::int64_t timeout_ms,
                     std::string* location, const std::stop_token& stop) {
  http::ClientOptions options;
  options.base_url = probe.server();
  options.insecure_skip_verify = true;  // as documented for probes: the certificate is not checked
  options.user_agent = user_agent;
  options.connect_timeout_ms = timeout_ms;
  auto client = http::make_client(options);
  if (!client.ok()) return {0, client.error().message};
  http::ClientRequest request;
  request.target = probe.target;
  request.headers = probe.headers;
  request.headers.emplace_back("Connection", "close");
  request.timeout_ms = timeout_ms;
  std::size_t bytes = 0;
  int status = 0;
  const auto on_headers = [&](int code, const http::Headers& headers) {
    status = code;
    *location = http::find_header(headers, "Location");
  };
  const auto enough = [&](std::string_view data) { return (bytes += data.size()) <= kMostBodyBytes; };
  const auto answer = (*client)->stream(request, on_headers, enough, stop);
  if (answer.ok() || (status != 0 && answer.error().code == ErrorCode::kResourceExhausted))
    return {status, ""};
  return {0, "Get \"" + options.base_url + request.target + "\": " + answer.error().message};
}

// Follows redirects within the host.
HttpOutcome get(const v1::HTTPGetAction& action, const v1::Container& container, const std::string& ip,
                const std::string& user_agent, std::int64_t timeout_ms, const std::stop_token& stop) {
  auto probe = http_probe(action, container, ip);
  if (!probe.ok()) return {0, probe.error().message};
  const std::int64_t end = system_clock().now_ms() + timeout_ms;
  for (int hop = 0;; ++hop) {
    std::string location;
    const std::int64_t left = std::max<std::int64_t>(1, end - system_clock().now_ms());
    HttpOutcome out = get_once(*probe, user_agent, left, &location, stop);
    const bool redirects = out.status > 300 && out.status < 309 && out.status != 304 && !location.empty();
    const auto next = redirects ? redirected(*probe, location) : std::nullopt;
    if (!next) return out;
    if (hop == kMostRedirects) return {0, "stopped after 10 redirects"};
    probe = *next;
  }
}

// Formats a duration of whole seconds as Go does.
std::string duration(std::int64_t seconds) {
  std::string out = std::to_string(seconds % 60) + "s";
  if (seconds >= 60) out = std::to_string(seconds / 60 % 60) + "m" + out;
  if (seconds >= 3600) out = std::to_string(seconds / 3600) + "h" + out;
  return out;
}

const char* code_name(int code) {
  static constexpr const char* kNames[] = {
      "OK",       "Canceled",       "Unknown",          "InvalidArgument",   "DeadlineExceeded",
      "NotFound", "AlreadyExists",  "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
      "Aborted",  "OutOfRange",     "Unimplemented",    "Internal",          "Unavailable",
      "DataLoss", "Unauthenticated"};
  return code >= 0 && code < static_cast<int>(std::size(kNames)) ? kNames[code] : "Unknown";
}

std::string health_name(std::uint64_t status) {
  static constexpr const char* kNames[] = {"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"};
  return status < std::size(kNames) ? kNames[status] : std::to_string(status);
}

}  // namespace

ProbeOutcome http_get(const v1::HTTPGetAction& action, const v1::Container& container, const std::string& ip,
                      std::int64_t timeout_ms, std::stop_token stop) {
  const HttpOutcome got = get(action, container, ip, agent_of("kube-probe"), timeout_ms, stop);
  if (got.status == 0) return {false, got.problem, !container_port(action.port, container).ok()};
  if (got.status >= 200 && got.status < 400) return {true, ""};
  return {false, "HTTP probe failed with statuscode: " + std::to_string(got.status)};
}

ProbeOutcome grpc_check(const v1::GRPCAction& action, const std::string& ip, std::int64_t timeout_ms,
                        std::stop_token stop) {
  grpc::CallRequest request;
  request.address = ip;
  request.port = action.port;
  request.path = "/grpc.health.v1.Health/Check";
  request.user_agent = agent_of("kube-probe");
  request.timeout_ms = timeout_ms;
  request.max_message_bytes = kMostBodyBytes;  // a real answer has two bytes
  if (action.service && !action.service->empty()) grpc::put_field(&request.message, 1, *action.service);
  const grpc::CallAnswer answer = grpc::call_once(request, stop);
  const std::string where = "\"" + ip + ":" + std::to_string(action.port) + "\"",
                    time = duration(timeout_ms / 1000);
  const std::string& why = answer.end.message;
  if (!answer.connected)
    return {false, "timeout: failed to connect service " + where + " within " + time + ": " + why};
  switch (answer.end.code) {
    case grpc::kGrpcOk:
      break;
    case grpc::kGrpcUnimplemented:
      return {
          false,
          "error: this server does not implement the grpc health protocol (grpc.health.v1.Health): " + why};
    case grpc::kGrpcDeadlineExceeded:
      return {false, "timeout: health rpc did not complete within " + time};
    default:
      return {false, std::string("error: health rpc probe failed: rpc error: code = ") +
                         code_name(answer.end.code) + " desc = " + why};
  }
  std::uint64_t status = 0;
  grpc::FieldReader fields(answer.message);
  while (fields.next())
    if (fields.field() == 1) status = fields.number();
  if (fields.ok() && status == kServing) return {true, ""};
  return {false, "service unhealthy (responded with \"" + health_name(fields.ok() ? status : 0) + "\")"};
}

v1::Probe expanded_probe(v1::Probe probe, const v1::Container& container) {
  if (!probe.exec) return probe;
  Environment environment;
  for (const v1::EnvVar& variable : container.env) environment.set(variable.name, variable.value);
  std::size_t bytes = 0;
  for (std::string& word : probe.exec->command) {
    // An overlong command is truncated, but stays long enough for run_probe_action() to refuse it.
    const Result<std::string> expanded = expand(word, environment);
    word = expanded.ok() ? expanded->substr(0, kMostCommandBytes) : std::string(kMostCommandBytes, ' ');
    if ((bytes += word.size()) >= kMostCommandBytes) break;
  }
  return probe;
}

ProbeOutcome run_probe_action(Runtime& runtime, const std::string& container_id,
                              const v1::Container& container, const v1::Probe& probe, const std::string& ip,
                              std::stop_token stop) {
  const std::int64_t timeout_ms = std::max<std::int64_t>(1, probe.timeoutSeconds) * 1000;
  if (probe.httpGet) return http_get(*probe.httpGet, container, ip, timeout_ms, stop);
  if (probe.tcpSocket) return tcp_connect(*probe.tcpSocket, container, ip, timeout_ms, stop);
  if (probe.exec) {
    std::size_t bytes = 0;
    for (const auto& word : probe.exec->command) bytes += word.size() + kArgumentBytes;
    if (bytes > kMostCommandBytes)
      return {
          false,
          "the command has more than " + std::to_string(kMostCommandBytes >> 10) +
              " KiB, or hundreds of arguments: put a long script into a ConfigMap, and mount it as a volume"};
    auto ran = runtime.exec(container_id, probe.exec->command, timeout_ms, stop);
    if (!ran.ok()) {
      const bool late = ran.error().code == ErrorCode::kDeadlineExceeded;
      return {
          false,
          late ? "command timed out after " + std::to_string(timeout_ms / 1000) + "s" : ran.error().message,
          ran.error().code == ErrorCode::kUnavailable};
    }
    return {ran->exit_code == 0, ran->output};
  }
  if (probe.grpc) return grpc_check(*probe.grpc, ip, timeout_ms, stop);
  return {true, ""};
}

ProbeOutcome run_hook(Runtime& runtime, const std::string& container_id, const v1::Container& container,
                      const v1::LifecycleHandler& hook, const std::string& ip, std::int64_t timeout_ms,
                      std::stop_token stop) {
  if (hook.sleep) {
    sleep_for_ms(std::clamp<std::int64_t>(hook.sleep->seconds, 0, timeout_ms / 1000) * 1000, stop);
    return {true, ""};
  }
  if (hook.httpGet) {
    const HttpOutcome got = get(*hook.httpGet, container, ip, agent_of("kube-lifecycle"), timeout_ms, stop);
    return {got.status != 0, got.problem};
  }
  v1::Probe probe;
  probe.exec = hook.exec;
  probe.tcpSocket = hook.tcpSocket;
  probe.timeoutSeconds = static_cast<std::int32_t>(std::max<std::int64_t>(1, timeout_ms / 1000));
  return run_probe_action(runtime, container_id, container, probe, ip, stop);
}

}  // namespace coxswain::kubelet
