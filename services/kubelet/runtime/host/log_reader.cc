#include "services/kubelet/runtime/host/log_reader.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <memory>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kMostRecordBytes = 1 << 20;  // runtimes cut lines at 16 KiB
constexpr std::int64_t kLogChunkBytes = 64 << 10;
constexpr std::int64_t kFollowPauseMs = 100;

void measure(std::deque<OpenLog>& logs) {
  for (OpenLog& log : logs) {
    struct stat now {};
    if (::fstat(log.file.get(), &now) == 0) log.size = now.st_size;
  }
}

std::string read_at(const OpenLog& log, std::int64_t from, std::int64_t bytes) {
  std::string out(static_cast<std::size_t>(bytes), '\0');
  out.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::pread(log.file.get(), out.data(), out.size(), from), 0)));
  return out;
}

class LogReader {
 public:
  LogReader(const LogFiles& files, const LogOptions& options,
            const std::function<bool(std::string_view)>& sink, std::stop_token stop)
      : files_(files),
        records_(files.parse, options),
        sink_(sink),
        stop_(std::move(stop)),
        deadline_ms_(options.timeout_ms > 0 ? system_clock().now_ms() + options.timeout_ms : 0) {}

  bool is_late() const { return deadline_ms_ != 0 && system_clock().now_ms() >= deadline_ms_; }

  // Reads backwards, so the cost does not depend on the size of the skipped part. Returns false if reading
  // must stop.
  bool skip_to_tail(std::deque<OpenLog>& logs, std::int64_t records) {
    // Counts newlines from the end. The tail begins after the (records + 1)th newline.
    std::int64_t ends = 0;
    for (auto log = logs.rbegin(); log != logs.rend(); ++log) {
      log->offset = log->size;
      while (log->offset > 0 && ends <= records) {
        const std::int64_t from = std::max<std::int64_t>(log->offset - kLogChunkBytes, 0);
        const std::string chunk = read_at(*log, from, log->offset - from);
        std::size_t at = chunk.size();
        const auto count = [&] {
          while (at > 0 && (chunk[at - 1] != '\n' || ++ends <= records)) --at;
        };
        if (!in_turn(count) || must_stop()) return false;
        log->offset = from + static_cast<std::int64_t>(at);
      }
    }
    return true;
  }

  // Only the last file stays in `logs`. Returns false if reading must stop.
  bool pass_on(std::deque<OpenLog>& logs) {
    for (; !logs.empty(); logs.pop_front()) {
      for (OpenLog& log = logs.front(); log.offset < log.size;) {
        const std::string chunk = read_at(log, log.offset, std::min(kLogChunkBytes, log.size - log.offset));
        if (chunk.empty()) break;
        log.offset += static_cast<std::int64_t>(chunk.size());
        std::string text;
        if (!in_turn([&] { text = records_.feed(chunk); })) return false;
        if ((!text.empty() && !sink_(text)) || must_stop()) return false;
      }
      if (logs.size() == 1) break;
      records_.end_file();
    }
    return !is_late();
  }

 private:
  bool must_stop() const { return stop_.stop_requested() || is_late(); }

  // Returns false if the reader was stopped while it waited.
  bool in_turn(const std::function<void()>& work) {
    if (!files_.turns.enter(files_.pod_namespace, stop_)) return false;
    // The slot is also released if `work` runs out of memory.
    const std::unique_ptr<LogTurns, void (*)(LogTurns*)> slot(&files_.turns,
                                                              [](LogTurns* turns) { turns->leave(); });
    work();
    return true;
  }

  const LogFiles& files_;
  LogRecords records_;
  const std::function<bool(std::string_view)>& sink_;
  const std::stop_token stop_;
  const std::int64_t deadline_ms_;
};

}  // namespace

std::string LogRecords::feed(std::string_view bytes) {
  std::string out;
  while (!bytes.empty()) {
    const std::size_t end = std::min(bytes.find('\n'), bytes.size());
    too_long_ = too_long_ || record_.size() + end > kMostRecordBytes;
    if (!too_long_) record_ += bytes.substr(0, end);
    if (end == bytes.size()) break;
    if (!too_long_) take(record_, out);
    end_file();
    bytes.remove_prefix(end + 1);
  }
  return out;
}

void LogRecords::take(std::string_view line, std::string& out) {
  const std::optional<LogRecord> record = parse_(line);
  if (!record) return;
  if (since_unix_s_ > 0) {
    std::int64_t unix_ms = 0;
    if (!parse_rfc3339(record->time, &unix_ms) || unix_ms / 1000 < since_unix_s_) return;
    since_unix_s_ = 0;
  }
  if (timestamps_ && !in_line_) out.append(record->time).append(" ");
  in_line_ = !record->text.ends_with('\n');
  out += record->text;
}

Result<void> read_log_files(const LogFiles& files, const LogOptions& options,
                            const std::function<bool(std::string_view)>& sink, std::stop_token stop) {
  bool goes_on = options.follow && files.runs();
  COX_ASSIGN_OR_RETURN(std::deque<OpenLog> logs, files.open_after(0));
  measure(logs);
  LogReader reader(files, options, sink, stop);
  const bool is_at_start = options.tail < 0 || reader.skip_to_tail(logs, options.tail);
  while (is_at_start && reader.pass_on(logs) && goes_on) {
    goes_on = files.runs();
    COX_ASSIGN_OR_RETURN(std::deque<OpenLog> newer, files.open_after(logs.empty() ? 0 : logs.back().id));
    for (OpenLog& log : newer) logs.push_back(std::move(log));
    // The runtime writes its last records into a file a moment after it has opened the next one.
    if (!sleep_for_ms(kFollowPauseMs, stop)) break;
    measure(logs);
  }
  if (reader.is_late()) return make_error(ErrorCode::kDeadlineExceeded, "reading the log timed out");
  return {};
}

}  // namespace coxswain::kubelet
