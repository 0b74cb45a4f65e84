#include "services/kubelet/runtime/cri/log_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <deque>
#include <filesystem>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet::cri {
namespace {

constexpr std::size_t kMostRecordBytes = 1 << 20;  // runtimes cut lines at 16 KiB
constexpr std::int64_t kLogChunkBytes = 64 << 10;
constexpr std::int64_t kFollowPauseMs = 100;

std::string current_log(const std::string& folder) { return folder + "/" + kCurrentLog; }

std::string full_log(const std::string& folder, std::int64_t number) {
  return current_log(folder) + "." + std::to_string(number);
}

std::vector<std::int64_t> numbers_of_full_logs(const std::string& folder) {
  const std::string prefix = std::string(kCurrentLog) + ".";
  std::vector<std::int64_t> out;
  std::error_code gone;
  for (std::filesystem::directory_iterator file(folder, gone), end; !gone && file != end;
       file.increment(gone)) {
    const std::string name = file->path().filename();
    const auto number = name.starts_with(prefix) ? parse_int64(name.substr(prefix.size())) : std::nullopt;
    if (number) out.push_back(*number);
  }
  std::sort(out.begin(), out.end());
  return out;
}

struct OpenLog {
  std::int64_t number = 0;  // for the current file, the number that it gets at its rotation
  Descriptor file;
  std::int64_t offset = 0;  // the next read position
  std::int64_t size = 0;    // the file size at the last check

  void measure() {
    struct stat now {};
    if (::fstat(file.get(), &now) == 0) size = now.st_size;
  }
  std::string read(std::int64_t from, std::int64_t bytes) const {
    std::string out(static_cast<std::size_t>(bytes), '\0');
    out.resize(
        static_cast<std::size_t>(std::max<ssize_t>(::pread(file.get(), out.data(), out.size(), from), 0)));
    return out;
  }
};

// The files with a higher number than `after`, the oldest first.
Result<std::deque<OpenLog>> open_logs(const std::string& folder, std::int64_t after) {
  while (true) {
    const std::vector<std::int64_t> full = numbers_of_full_logs(folder);
    std::vector<std::int64_t> all = full;
    all.push_back(full.empty() ? 1 : full.back() + 1);
    std::deque<OpenLog> out;
    for (const std::int64_t number : all) {
      if (number <= after) continue;
      const std::string path = number == all.back() ? current_log(folder) : full_log(folder, number);
      Descriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
      if (!file && errno != ENOENT)
        return make_error(ErrorCode::kIo, "cannot read " + path + ": " + std::strerror(errno));
      if (!file) continue;
      out.push_back({number, std::move(file)});
      out.back().measure();
    }
    if (numbers_of_full_logs(folder) == full) return out;  // otherwise a file was renamed meanwhile
  }
}

// Reads backwards, so the cost does not depend on the size of the skipped part.
void skip_to_tail(std::deque<OpenLog>& logs, std::int64_t records) {
  std::int64_t ends = 0;  // newlines seen; the tail begins after number `records` + 1
  for (auto log = logs.rbegin(); log != logs.rend(); ++log) {
    log->offset = log->size;
    while (log->offset > 0 && ends <= records) {
      const std::int64_t from = std::max<std::int64_t>(log->offset - kLogChunkBytes, 0);
      const std::string chunk = log->read(from, log->offset - from);
      std::size_t at = chunk.size();
      while (at > 0 && (chunk[at - 1] != '\n' || ++ends <= records)) --at;
      log->offset = from + static_cast<std::int64_t>(at);
    }
  }
}

class LogReader {
 public:
  LogReader(const LogOptions& options, const std::function<bool(std::string_view)>& sink,
            std::stop_token stop)
      : records_(options),
        sink_(sink),
        stop_(std::move(stop)),
        deadline_ms_(options.timeout_ms > 0 ? system_clock().now_ms() + options.timeout_ms : 0) {}

  bool is_late() const { return deadline_ms_ != 0 && system_clock().now_ms() >= deadline_ms_; }

  // Only the last file stays in `logs`. Returns false if reading must stop.
  bool pass_on(std::deque<OpenLog>& logs) {
    for (; !logs.empty(); logs.pop_front()) {
      for (OpenLog& log = logs.front(); log.offset < log.size;) {
        const std::string chunk = log.read(log.offset, std::min(kLogChunkBytes, log.size - log.offset));
        if (chunk.empty()) break;
        log.offset += static_cast<std::int64_t>(chunk.size());
        const std::string text = records_.feed(chunk);
        if ((!text.empty() && !sink_(text)) || stop_.stop_requested() || is_late()) return false;
      }
      if (logs.size() == 1) break;
      records_.end_file();
    }
    return !is_late();
  }

 private:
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

void LogRecords::take(std::string_view record, std::string& out) {
  std::string_view words[3];  // the time, the stream and the tags
  for (std::string_view& word : words) {
    const std::size_t space = record.find(' ');
    if (space == std::string_view::npos) return;
    word = record.substr(0, space);
    record.remove_prefix(space + 1);
  }
  if (words[1] != "stdout" && words[1] != "stderr") return;
  if (since_unix_s_ > 0) {
    std::int64_t unix_ms = 0;
    if (!parse_rfc3339(std::string(words[0]), &unix_ms) || unix_ms / 1000 < since_unix_s_) return;
    since_unix_s_ = 0;
  }
  bool& in_line = in_line_[words[1] == "stderr"];
  if (timestamps_ && !in_line) out.append(words[0]).append(" ");
  in_line = words[2].starts_with('P');
  out += record;
  if (!in_line) out += '\n';
}

Result<void> read_log(const std::string& folder, const LogOptions& options, const std::function<bool()>& runs,
                      const std::function<bool(std::string_view)>& sink, std::stop_token stop) {
  bool goes_on = options.follow && runs();
  COX_ASSIGN_OR_RETURN(std::deque<OpenLog> logs, open_logs(folder, 0));
  if (options.tail >= 0) skip_to_tail(logs, options.tail);
  LogReader reader(options, sink, stop);
  while (reader.pass_on(logs) && goes_on) {
    goes_on = runs();
    COX_ASSIGN_OR_RETURN(std::deque<OpenLog> newer, open_logs(folder, logs.empty() ? 0 : logs.back().number));
    for (OpenLog& log : newer) logs.push_back(std::move(log));
    // The runtime writes its last records into a file a moment after it has opened the next one.
    if (!sleep_for_ms(kFollowPauseMs, stop)) break;
    for (OpenLog& log : logs) log.measure();
  }
  if (reader.is_late()) return make_error(ErrorCode::kDeadlineExceeded, "the log was not read in time");
  return {};
}

bool rotate_log(const std::string& folder, std::int64_t file_bytes) {
  struct stat file {};
  if (::stat(current_log(folder).c_str(), &file) != 0) return errno == ENOENT;
  if (file.st_size < file_bytes) return false;
  const std::vector<std::int64_t> full = numbers_of_full_logs(folder);
  const std::string next = full_log(folder, full.empty() ? 1 : full.back() + 1);
  if (std::rename(current_log(folder).c_str(), next.c_str()) != 0) return false;
  // A program that writes fast makes larger files, and then fewer of them are kept.
  std::int64_t files = 1, bytes = file.st_size;
  for (auto number = full.rbegin(); number != full.rend(); ++number) {
    const std::string path = full_log(folder, *number);
    if (::stat(path.c_str(), &file) == 0) bytes += file.st_size;
    if (++files >= kLogFiles || bytes > kLogFiles * file_bytes) ::unlink(path.c_str());
  }
  return true;
}

}  // namespace coxswain::kubelet::cri
