#include "services/kubelet/runtime/docker/docker_logs.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <system_error>
#include <thread>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "services/kubelet/runtime/docker/docker_json.h"
#include "services/kubelet/runtime/docker/inspect.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kAskEngineEveryMs = 30'000;
constexpr std::int64_t kEngineTimeoutMs = 2'000;  // a follower gets no lines while it waits for the Engine
// How long a search in the Engine keeps its slot, with and without `follow`.
constexpr std::int64_t kMostSearchMs = 5'000, kStuckSearchMs = 120'000;

// What a reader needs to know. It does not keep the whole description, because it may stay for days.
struct LogSource {
  std::string id, pod_namespace;
  std::string path;  // "": only the Engine can read the log
  pid_t process = 0;
  bool has_terminal = false;
};

Result<LogSource> find_log_source(const DockerClient& client, const std::string& id) {
  COX_ASSIGN_OR_RETURN(const json::Value state, inspect_container(client, id));
  const ObservedContainer seen = from_docker_inspect(state);
  const std::string path = state.get_string("LogPath");
  const bool is_readable =
      state.get_string_path({"HostConfig", "LogConfig", "Config", "compress"}) != "true" &&
      path.ends_with("-json.log") && ::access(path.substr(0, path.rfind('/')).c_str(), X_OK) == 0;
  return LogSource{id, seen.pod_namespace, is_readable ? path : "", static_cast<pid_t>(seen.process),
                   has_terminal(state)};
}

// Docker leaves out trailing zeros, but Kubernetes always prints nine digits.
std::string with_nine_digits(std::string time) {
  constexpr std::string_view kZeros = ".000000000";
  constexpr std::size_t kWholeSeconds = std::string_view("2026-01-02T03:04:05Z").size();
  if (time.ends_with('Z') && time.size() >= kWholeSeconds && time.size() < kWholeSeconds + kZeros.size())
    time.insert(time.size() - 1, kZeros.substr(time.size() - kWholeSeconds));
  return time;
}

Result<void> ask_engine_for_log(const DockerClient& client, const LogSource& source,
                                const LogOptions& options, const std::function<bool(std::string_view)>& sink,
                                const std::stop_token& stop) {
  StreamDemux demux(source.has_terminal, options.timestamps);
  http::ClientRequest request;
  request.target = "/containers/" + source.id + "/logs?stdout=1&stderr=1";
  if (options.follow) request.target += "&follow=1";
  if (options.timestamps) request.target += "&timestamps=1";
  if (options.tail >= 0) request.target += "&tail=" + std::to_string(options.tail);
  if (options.since_unix_s > 0) request.target += "&since=" + std::to_string(options.since_unix_s);
  request.timeout_ms = options.timeout_ms;
  auto read = client.stream(
      request, [&](std::string_view bytes) { return demux.feed(bytes, sink); }, stop);
  if (!read.ok() && read.error().code == ErrorCode::kCancelled) return {};
  return read;
}

// The Engine reads all lines before a start time, so only a few such searches run at once. A search is over
// when the first bytes arrive, but with `follow` they may never come.
Result<void> search_in_engine(const DockerClient& client, LogTurns& searches, const LogSource& source,
                              const LogOptions& options, const std::function<bool(std::string_view)>& sink,
                              const std::stop_token& stop) {
  constexpr std::int64_t kShortTail = 1'000;  // the Engine searches for the start of a tail, too
  if (options.since_unix_s <= 0 && options.tail <= kShortTail)
    return ask_engine_for_log(client, source, options, sink, stop);
  if (!searches.enter(source.pod_namespace, stop)) return {};
  std::once_flag once;
  const auto found = [&] { std::call_once(once, [&] { searches.leave(); }); };
  std::jthread limit;  // its destructor ends the sleep, and so releases the slot
  try {
    limit = std::jthread([&](const std::stop_token& read) {
      sleep_for_ms(options.follow ? kMostSearchMs : kStuckSearchMs, read);
      found();
    });
  } catch (const std::system_error&) {  // no thread for the time limit, so the slot is released now
    found();
  }
  const auto take = [&](std::string_view bytes) {
    found();
    return sink(bytes);
  };
  return ask_engine_for_log(client, source, options, take, stop);
}

}  // namespace

std::optional<LogRecord> parse_docker_log_record(std::string_view line) {
  const Result<json::Value> record = json::parse(line);
  if (!record.ok() || !record->is_object()) return std::nullopt;
  const std::string stream = record->get_string("stream");
  if (stream != "stdout" && stream != "stderr") return std::nullopt;
  return LogRecord{with_nine_digits(record->get_string("time")), stream == "stderr",
                   record->get_string("log")};
}

// The newest file is opened first. So a rotation in the meantime can show a file twice, but cannot hide one.
Result<std::deque<OpenLog>> open_docker_logs(const std::string& path, std::int64_t after) {
  std::deque<OpenLog> out;
  for (int age = 0; age < kDockerLogFiles; ++age) {
    const std::string name = age == 0 ? path : path + "." + std::to_string(age);
    Descriptor file(::open(name.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    if (!file && errno == ENOENT) continue;
    struct stat about {};
    if (!file || ::fstat(file.get(), &about) != 0)
      return make_error(ErrorCode::kIo, "cannot read " + name + ": " + std::strerror(errno));
    // The caller keeps the file `after` open, so no other file can get its inode.
    const auto inode = static_cast<std::int64_t>(about.st_ino);
    if (inode == after) break;
    if (std::ranges::count(out, inode, &OpenLog::id) == 0) out.push_front({inode, std::move(file)});
  }
  return out;
}

Result<void> DockerLogs::read(const std::string& id, const LogOptions& options,
                              const std::function<bool(std::string_view)>& sink, std::stop_token stop) {
  COX_ASSIGN_OR_RETURN(const LogSource source, find_log_source(client_, id));
  if (source.path.empty()) return search_in_engine(client_, searches_, source, options, sink, stop);
  const auto process_exists = [&] { return source.process > 0 && ::kill(source.process, 0) == 0; };
  std::int64_t ask_at_ms = 0;
  // A follower calls this ten times a second. While the process exists, the Engine is asked only now and
  // then, in case the PID has been reused.
  const auto runs = [&] {
    if (system_clock().now_ms() < ask_at_ms && process_exists()) return true;
    const Result<json::Value> now = inspect_container(client_, id, kEngineTimeoutMs);
    ask_at_ms = system_clock().now_ms() + kAskEngineEveryMs;
    if (now.ok()) return from_docker_inspect(*now).state == RunState::kRunning;
    const ErrorCode code = now.error().code;
    return code == ErrorCode::kDeadlineExceeded || (code != ErrorCode::kNotFound && process_exists());
  };
  const auto open_after = [&](std::int64_t inode) { return open_docker_logs(source.path, inode); };
  return read_log_files({parse_docker_log_record, open_after, runs, chunks_, source.pod_namespace}, options,
                        sink, std::move(stop));
}

}  // namespace coxswain::kubelet
