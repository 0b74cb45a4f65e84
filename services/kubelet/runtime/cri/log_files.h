// The logs of containers. The runtime appends records like "2026-01-02T03:04:05.6Z stdout F text" to the file
// kCurrentLog in the folder of a container; P in the place of F says that the line goes on. The kubelet
// renames that file when it is full, to "log.1", "log.2" and so on, and reads all of them.
#pragma once

#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet::cri {

inline constexpr const char* kCurrentLog = "log";
inline constexpr std::int64_t kLogFileBytes = 10 << 20;
inline constexpr std::int64_t kLogFiles = 5;  // including the current file

// Turns records into the text that the program has written. Pure. Damaged records are left out.
class LogRecords {
 public:
  explicit LogRecords(const LogOptions& options)
      : timestamps_(options.timestamps), since_unix_s_(options.since_unix_s) {}
  std::string feed(std::string_view bytes);
  // Call it before passing the bytes of the next file.
  void end_file() {
    record_.clear();
    too_long_ = false;
  }

 private:
  void take(std::string_view record, std::string& out);

  const bool timestamps_;
  std::int64_t since_unix_s_;  // reset to 0 at the first record that is new enough
  std::string record_;         // the incomplete record
  bool too_long_ = false;
  bool in_line_[2] = {false, false};  // whether the last record of stdout or stderr was partial (P)
};

// As Runtime::logs(). `runs` returns whether the container may still write.
Result<void> read_log(const std::string& folder, const LogOptions& options, const std::function<bool()>& runs,
                      const std::function<bool(std::string_view)>& sink, std::stop_token stop);

// Renames the current file if it is full, and deletes the oldest ones. Returns true if there is no current
// file, so the runtime has to open a new one.
bool rotate_log(const std::string& folder, std::int64_t file_bytes = kLogFileBytes);

}  // namespace coxswain::kubelet::cri
