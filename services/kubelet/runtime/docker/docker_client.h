// A client for a Docker Engine on its unix socket, API v1.41 (Docker 20.10 and newer), or the oldest version
// after it that the Engine accepts. Thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"
#include "libs/http/client.h"
#include "libs/http/tunnel.h"

namespace coxswain::kubelet {

class DockerClient {
 public:
  static constexpr int kVersion = 41;
  static constexpr std::int64_t kCallTimeoutMs = 120'000;  // a busy disk makes create and start slow
  static constexpr std::size_t kMostAnswerBytes = 512 << 20;

  // Does not connect yet.
  static Result<DockerClient> make(const std::string& socket_path);

  // `path` without the version. The errors are the Engine's: kNotFound, kConflict, kInvalidArgument;
  // kUnavailable, with advice for the user, if the Engine does not answer; kResourceExhausted if the answer
  // has more than `most_bytes`.
  Result<json::Value> call(const std::string& method, const std::string& path,
                           const json::Value* body = nullptr, std::int64_t timeout_ms = kCallTimeoutMs,
                           std::size_t most_bytes = kMostAnswerBytes) const;
  // Like call(), but discards the response body.
  Result<void> order(const std::string& method, const std::string& path,
                     std::int64_t timeout_ms = kCallTimeoutMs) const;
  // `request.target` omits the API version.
  Result<void> stream(http::ClientRequest request, const std::function<bool(std::string_view)>& sink,
                      std::stop_token stop = {}) const;
  // Opens a bidirectional stream. `request.target` omits the API version.
  Result<std::unique_ptr<http::Tunnel>> open(http::ClientRequest request, std::stop_token stop = {}) const;
  // Like stream(), for a request that open() takes. The Engine reads the end of the input at once.
  Result<void> run_without_input(http::ClientRequest request,
                                 const std::function<bool(std::string_view)>& sink,
                                 std::stop_token stop) const;

 private:
  using Send = std::function<Result<http::ClientResponse>(const http::ClientRequest& request)>;

  DockerClient(std::unique_ptr<http::Client> client, std::string socket)
      : client_(std::move(client)), socket_(std::move(socket)) {}
  // Puts the version in front of the target.
  Result<http::ClientResponse> ask(http::ClientRequest request, const Send& send) const;
  int wanted_version() const;
  Error unreachable(Error error) const;

  std::unique_ptr<http::Client> client_;
  std::string socket_;
  std::unique_ptr<std::atomic<int>> version_ = std::make_unique<std::atomic<int>>(kVersion);  // minor version
};

}  // namespace coxswain::kubelet
