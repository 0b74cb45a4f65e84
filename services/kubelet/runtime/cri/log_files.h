// The logs of containers. The runtime appends records like "2026-01-02T03:04:05.6Z stdout F text" to the file
// kCurrentLog in the folder of a container; P instead of F marks a partial line. The kubelet renames that
// file when it is full, to "log.1", "log.2" and so on, and reads all of them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "services/kubelet/runtime/host/log_reader.h"

namespace coxswain::kubelet::cri {

inline constexpr const char* kCurrentLog = "log";
inline constexpr std::int64_t kLogFileBytes = 10 << 20;
inline constexpr std::int64_t kLogFiles = 5;  // including the current file

std::optional<LogRecord> parse_log_record(std::string_view line);  // pure

// As Runtime::logs(). `runs` returns whether the container may still write.
Result<void> read_log(LogTurns& turns, const std::string& pod_namespace, const std::string& folder,
                      const LogOptions& options, const std::function<bool()>& runs,
                      const std::function<bool(std::string_view)>& sink, std::stop_token stop);

// Renames the current file if it is full, and deletes the oldest ones. Returns true if there is no current
// file, so the runtime has to open a new one.
bool rotate_log(const std::string& folder, std::int64_t file_bytes = kLogFileBytes);

}  // namespace coxswain::kubelet::cri
