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
  std::string deleted_uid, node;  // only for the log of a deleted pod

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
//
// A request cannot name a run of a container. The kubelet sends the log of the latest run, which the status
// of the pod may not show yet. Such a log lacks the last printed line, so the cursor recognizes it.
class LogCursor {
 public:
  // A rotated log also lacks the last printed line. So after this many requests, any log is accepted.
  static constexpr int kMostDoubts = 10;

  // Call it before each request for the log of `run`. Changes the query so that the log continues at the
  // cursor.
  void resume(LogQuery& query, const std::string& run);
  // Returns the line without its timestamp, or nothing if it was printed before or must be read again later.
  std::optional<std::string_view> take(std::string_view line);
  // Whether the present request seems to bring the log of a later run. End it, and ask again after a pause.
  bool doubts() const { return doubts_; }

 private:
  using Time = std::pair<std::int64_t, std::int64_t>;  // seconds and nanoseconds
  std::optional<Time> newest_;
  std::size_t at_newest_ = 0;  // the number of printed lines with that time
  std::size_t to_skip_ = 0;    // those of them that the present request has not sent yet
  bool is_catching_up_ = false;
  std::string run_, printed_run_;  // of the present request, and of the last printed line
  bool expects_printed_line_ = false, doubts_ = false;
  int doubted_requests_ = 0;  // since the last printed line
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
