// The decisions of `coxctl logs`: what to ask for, which lines are new, and what to say about a container.
// Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "libs/common/json/json.h"

namespace coxswain::cli::streams {

struct LogQuery {
  bool follow = false, previous = false, timestamps = false, skip_backend_check = false;
  std::int64_t tail = -1;  // -1: all lines
  std::int64_t since_seconds = 0, limit_bytes = 0;
  std::string since_time;

  std::string text(const std::string& container) const;  // "?container=app&follow=true"
};

// Divides a log into lines, without their line breaks. Longer lines than kMostBytes are divided, too.
class LogLines {
 public:
  static constexpr std::size_t kMostBytes = 1024 * 1024;
  using OnLine = std::function<void(std::string_view)>;
  void feed(std::string_view bytes, const OnLine& on_line);
  void finish(const OnLine& on_line);  // passes on a last line that has no line break

 private:
  std::string pending_;
};

// The place up to which a log with timestamps was printed. A server can only resume a log at a whole second,
// so the cursor drops the lines that come twice.
class LogCursor {
 public:
  // Call it before each request. Changes the query so that the log continues at the cursor.
  void resume(LogQuery& query);
  // Returns the line without its timestamp, or nothing if it was printed before.
  std::optional<std::string_view> take(std::string_view line);

 private:
  using Time = std::pair<std::int64_t, std::int64_t>;  // seconds and nanoseconds
  std::optional<Time> newest_;
  std::size_t at_newest_ = 0;  // the number of printed lines with that time
  std::size_t to_skip_ = 0;    // those of them that the present request has not sent yet
  bool is_catching_up_ = false;
};

// The latest run of a container, according to the status of its pod.
struct ContainerRun {
  std::string id;  // "": the container has not started yet
  bool is_running = false;
  std::string ending;  // "exited with code 1 (Error)"
  std::string delay;   // "is waiting: ErrImagePull"

  bool operator==(const ContainerRun&) const = default;
};
ContainerRun latest_run(const json::Value& container_status);

}  // namespace coxswain::cli::streams
