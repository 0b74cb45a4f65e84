#include "services/kubelet/runtime/docker/docker_client.h"

#include <poll.h>

#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "services/kubelet/runtime/docker/docker_json.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kVersionTimeoutMs = 10'000;
// The size limit for the path and the headers together. libcurl does not finish a request where they are very
// long.
constexpr std::size_t kMostHeadBytes = 32 << 10;

// "1.44" -> 44
int minor_version(const std::string& version) {
  return static_cast<int>(parse_int64(version.substr(version.find('.') + 1)).value_or(0));
}

Error to_error(int status, std::string_view body) {
  const std::string message = docker_message(body);
  const ErrorCode code = status == 404   ? ErrorCode::kNotFound
                         : status == 409 ? ErrorCode::kConflict
                         : status == 400 ? ErrorCode::kInvalidArgument
                                         : ErrorCode::kInternal;
  return make_error(code,
                    message.empty() ? "the container runtime answered " + std::to_string(status) : message);
}

http::ClientOptions engine_at(const std::string& socket_path) {
  http::ClientOptions options;
  options.base_url = "http://localhost";
  options.unix_socket = socket_path;
  options.user_agent = "coxswain-kubelet";
  return options;
}

}  // namespace

Result<DockerClient> DockerClient::make(const std::string& socket_path) {
  COX_ASSIGN_OR_RETURN(auto client, http::make_client(engine_at(socket_path)));
  return DockerClient(std::move(client), socket_path);
}

Error DockerClient::unreachable(Error error) const {
  if (error.code != ErrorCode::kUnavailable && error.code != ErrorCode::kIo) return error;
  return make_error(ErrorCode::kUnavailable, "cannot reach the container runtime at " + socket_ +
                                                 ": start dockerd or pass its socket with --docker-socket (" +
                                                 error.message + ")");
}

Result<http::ClientResponse> DockerClient::ask(http::ClientRequest request, const Send& send) const {
  std::size_t head = request.target.size();
  for (const auto& [name, value] : request.headers) head += name.size() + value.size();
  if (head > kMostHeadBytes) {
    return make_error(ErrorCode::kInvalidArgument,
                      "the names and credentials in a request to the container runtime have more than " +
                          std::to_string(kMostHeadBytes >> 10) + " KiB");
  }
  const std::string path = std::move(request.target);
  const auto ask_with = [&](int version) {
    request.target = "/v1." + std::to_string(version) + path;
    return send(request);
  };
  const int version = *version_;
  auto answer = ask_with(version);
  if (!answer.ok() || answer->status != 400) return answer;
  // The API version may be the cause. Docker 29.0 refuses versions before 1.44, and the Engine may have been
  // replaced since the version was chosen.
  const int wanted = wanted_version();
  if (wanted == version) return answer;
  *version_ = wanted;
  return ask_with(wanted);
}

int DockerClient::wanted_version() const {
  http::ClientRequest request;
  request.target = "/version";
  request.timeout_ms = kVersionTimeoutMs;
  const auto answer = client_->send(request);
  const auto body = json::parse(answer.ok() ? answer->body : "");
  return body.ok() ? std::max(kVersion, minor_version(body->get_string("MinAPIVersion"))) : version_->load();
}

Result<json::Value> DockerClient::call(const std::string& method, const std::string& path,
                                       const json::Value* body, std::int64_t timeout_ms,
                                       std::size_t most_bytes) const {
  http::ClientRequest request;
  request.method = method;
  request.target = path;
  request.timeout_ms = timeout_ms;
  request.max_body_bytes = most_bytes;
  if (body) {
    request.headers = {{"Content-Type", "application/json"}};
    request.body = json::write(*body);
  }
  auto answer = ask(std::move(request), [&](const http::ClientRequest& r) { return client_->send(r); });
  if (!answer.ok()) return unreachable(std::move(answer).error());
  if (answer->status >= 400) return to_error(answer->status, answer->body);
  if (answer->body.empty()) return json::Value();
  return json::parse(answer->body);
}

Result<void> DockerClient::order(const std::string& method, const std::string& path,
                                 std::int64_t timeout_ms) const {
  auto answer = call(method, path, nullptr, timeout_ms);
  if (!answer.ok()) return std::move(answer).error();
  return {};
}

Result<void> DockerClient::stream(http::ClientRequest request,
                                  const std::function<bool(std::string_view)>& sink,
                                  std::stop_token stop) const {
  auto read = ask(std::move(request),
                  [&](const http::ClientRequest& r) { return client_->stream(r, {}, sink, stop); });
  if (!read.ok()) return unreachable(std::move(read).error());
  if (read->status >= 300) return to_error(read->status, read->body);
  return {};
}

Result<std::unique_ptr<http::Tunnel>> DockerClient::open(http::ClientRequest request,
                                                         std::stop_token stop) const {
  request.headers.insert(request.headers.end(), {{"Connection", "Upgrade"}, {"Upgrade", "tcp"}});
  std::unique_ptr<http::Tunnel> tunnel;
  auto answer =
      ask(std::move(request), [&](const http::ClientRequest& versioned) -> Result<http::ClientResponse> {
        COX_ASSIGN_OR_RETURN(http::TunnelAnswer opened,
                             http::open_tunnel(engine_at(socket_), versioned, stop));
        tunnel = std::move(opened.tunnel);
        return std::move(opened.response);
      });
  if (!answer.ok()) return unreachable(std::move(answer).error());
  if (tunnel == nullptr) return to_error(answer->status, answer->body);
  return tunnel;
}

Result<void> DockerClient::run_without_input(http::ClientRequest request,
                                             const std::function<bool(std::string_view)>& sink,
                                             std::stop_token stop) const {
  constexpr std::int64_t kStopCheckMs = 200;
  const std::int64_t until_ms = system_clock().now_ms() + request.timeout_ms;
  COX_ASSIGN_OR_RETURN(const auto engine, open(std::move(request), stop));
  engine->end_writing();
  while (!stop.stop_requested()) {
    std::string bytes;
    const http::Tunnel::Outcome outcome = engine->read(bytes);
    if (outcome == http::Tunnel::Outcome::kEnd || (!bytes.empty() && !sink(bytes))) return {};
    const std::int64_t left_ms = until_ms - system_clock().now_ms();
    if (left_ms <= 0) return make_error(ErrorCode::kDeadlineExceeded, "the command did not end in time");
    pollfd wait{engine->fd(), POLLIN, 0};
    if (bytes.empty()) ::poll(&wait, 1, static_cast<int>(std::min(left_ms, kStopCheckMs)));
  }
  return make_error(ErrorCode::kCancelled, "cancelled");
}

}  // namespace coxswain::kubelet
