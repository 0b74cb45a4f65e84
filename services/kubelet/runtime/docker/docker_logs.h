// The logs of containers. The kubelet reads Docker's files itself, because the Engine would keep up to 64 MiB
// of lines for each reader that is slow.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/host/log_reader.h"

namespace coxswain::kubelet {

inline constexpr int kDockerLogFiles = 5;  // including the current file

// Parses {"log":"text\n","stream":"stdout","time":"2026-01-02T03:04:05.6Z"}. Pure.
std::optional<LogRecord> parse_docker_log_record(std::string_view line);

// As LogFiles::open_after. A rotation renames `path` to "path.1", that one to "path.2", and so on.
Result<std::deque<OpenLog>> open_docker_logs(const std::string& path, std::int64_t after);

// Thread-safe.
class DockerLogs {
 public:
  explicit DockerLogs(const DockerClient& client) : client_(client) {}

  // As Runtime::logs(). It asks the Engine for the log if the kubelet cannot see Docker's folders, or if
  // an earlier kubelet has let Docker compress the files.
  Result<void> read(const std::string& id, const LogOptions& options,
                    const std::function<bool(std::string_view)>& sink, std::stop_token stop);

 private:
  static constexpr std::size_t kSearchesAtOnce = 2;

  const DockerClient& client_;
  LogTurns chunks_;
  LogTurns searches_{kSearchesAtOnce};  // in the Engine, for the first line of a request
};

}  // namespace coxswain::kubelet
