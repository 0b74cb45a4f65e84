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

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet::cri {
namespace {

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

// The id of a file is its number. For the current file, it is the number that it gets at its rotation.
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
    }
    if (numbers_of_full_logs(folder) == full) return out;  // otherwise a file was renamed meanwhile
  }
}

}  // namespace

std::optional<LogRecord> parse_log_record(std::string_view line) {
  std::string_view words[3];  // the time, the stream and the tags
  for (std::string_view& word : words) {
    const std::size_t space = line.find(' ');
    if (space == std::string_view::npos) return std::nullopt;
    word = line.substr(0, space);
    line.remove_prefix(space + 1);
  }
  if (words[1] != "stdout" && words[1] != "stderr") return std::nullopt;
  return LogRecord{std::string(words[0]), words[1] == "stderr",
                   std::string(line) + (words[2].starts_with('P') ? "" : "\n")};
}

Result<void> read_log(LogTurns& turns, const std::string& pod_namespace, const std::string& folder,
                      const LogOptions& options, const std::function<bool()>& runs,
                      const std::function<bool(std::string_view)>& sink, std::stop_token stop) {
  const auto open_after = [&](std::int64_t number) { return open_logs(folder, number); };
  return read_log_files({parse_log_record, open_after, runs, turns, pod_namespace}, options, sink,
                        std::move(stop));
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
