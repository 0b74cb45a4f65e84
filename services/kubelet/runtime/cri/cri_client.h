// Calls a container runtime over gRPC on its unix socket. Each call has a connection of its own, so none can
// hold up another one. Thread-safe.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>

#include "libs/common/base/result.h"
#include "services/kubelet/runtime/cri/answers.h"
#include "services/kubelet/runtime/cri/message.h"

namespace coxswain::kubelet::cri {

struct CallLimits {
  std::int64_t timeout_ms = 120'000;
  std::size_t most_bytes = 16 << 20;  // the size limit of the answer, which matches containerd's
  std::stop_token stop{};
};
inline constexpr std::int64_t kQuestionMs = 10'000;  // the timeout of read-only calls

// Errors: kUnavailable when the runtime cannot be reached, kNotFound, kInvalidArgument, kUnimplemented,
// kResourceExhausted, kDeadlineExceeded, kCancelled, and kIo for all others.
class Client {
 public:
  // `endpoint`: "unix:///run/containerd/containerd.sock", or only the path. Does not connect yet.
  static Result<Client> make(const std::string& endpoint);

  Result<std::string> runtime(const char* method, const Writer& request, const CallLimits& limits = {}) const;
  Result<std::string> images(const char* method, const Writer& request, const CallLimits& limits = {}) const;
  // Only containerd has these two services.
  Result<std::string> snapshots(const char* method, const Writer& request) const;
  Result<std::string> image_names(const char* method, const Writer& request) const;
  Result<Settings> settings() const;
  const std::string& socket() const { return socket_; }

 private:
  explicit Client(std::string socket) : socket_(std::move(socket)) {}
  Result<std::string> call(const std::string& path, const Writer& request, const CallLimits& limits) const;

  std::string socket_;
};

inline constexpr const char* kContainerdNamespace = "k8s.io";  // containerd's namespace for CRI objects
inline constexpr const char* kOverlaySnapshotter = "overlayfs";

template <typename T>
bool failed_with(const Result<T>& result, ErrorCode code) {
  return !result.ok() && result.error().code == code;
}

}  // namespace coxswain::kubelet::cri
