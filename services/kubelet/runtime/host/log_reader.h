// Reads the log files of a container. Each line of a file is a record, whose format depends on the runtime.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"
#include "services/kubelet/runtime/host/log_turns.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

struct LogRecord {
  std::string time;  // RFC 3339
  bool is_stderr = false;
  std::string text;  // ends with a newline, unless the line goes on in a later record
};
using ParseLogRecord = std::optional<LogRecord> (*)(std::string_view line);

// Turns records into the text that the program has written. Pure. Damaged records are left out.
class LogRecords {
 public:
  LogRecords(ParseLogRecord parse, const LogOptions& options)
      : parse_(parse), timestamps_(options.timestamps), since_unix_s_(options.since_unix_s) {}
  std::string feed(std::string_view bytes);
  // Call it before passing the bytes of the next file.
  void end_file() {
    record_.clear();
    too_long_ = false;
  }

 private:
  void take(std::string_view line, std::string& out);

  const ParseLogRecord parse_;
  const bool timestamps_;
  std::int64_t since_unix_s_;  // reset to 0 at the first record that is new enough
  std::string record_;         // the incomplete record
  bool too_long_ = false;
  // Whether the output ends inside a line. With a flag for each stream, a container could begin a line
  // without a timestamp, and print one itself.
  bool in_line_ = false;
};

struct OpenLog {
  std::int64_t id = 0;  // identifies the file, even after a rotation; never 0
  Descriptor file;
  std::int64_t offset = 0;  // the next read position
  std::int64_t size = 0;    // the file size at the last check
};

struct LogFiles {
  ParseLogRecord parse = nullptr;
  // Opens the files that are newer than the one with this id, or all files for 0. The oldest comes first.
  std::function<Result<std::deque<OpenLog>>(std::int64_t id)> open_after;
  std::function<bool()> runs;  // whether the container may still write
  LogTurns& turns;
  std::string pod_namespace;
};

// As Runtime::logs(). A stalled client holds only open files and one chunk. Each chunk is
// processed in a turn of its own, and a reader that waits for its client or for new lines has no turn.
Result<void> read_log_files(const LogFiles& files, const LogOptions& options,
                            const std::function<bool(std::string_view)>& sink, std::stop_token stop);

}  // namespace coxswain::kubelet
