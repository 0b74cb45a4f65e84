// The setup that all daemons share: capabilities, signals, /healthz and /metrics, log level, exit code.
//
//   return run_daemon({.name = "scheduler", .healthz_bind_address = "127.0.0.1:10259"},
//                     [&](Daemon& daemon) { ...; return Result<void>(); });
#pragma once

#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/daemon/capabilities.h"

namespace coxswain {

struct DaemonOptions {
  std::string name;  // the name in messages, such as "scheduler"
  std::string log_level = "info";
  std::string healthz_bind_address;     // "127.0.0.1:10259,unix:/run/x"; "" serves nothing (health.h)
  std::string metrics_token_file = {};  // "": only the unix sockets serve /metrics
  std::int64_t stop_grace_ms = 10'000;  // after a signal, the process exits with 0 within this time
  Capabilities capabilities = {};       // what the daemon's own work needs; the others are dropped
  bool leaves_root = false;             // see leave_root(); client/confined.h sets it
};

// Thread-safe.
class Daemon {
 public:
  // Keeps a health check or metrics callback registered. It must not outlive anything that the callback
  // refers to.
  class [[nodiscard]] Registration {
   public:
    Registration(Daemon& daemon, std::uint64_t id) : daemon_(&daemon), id_(id) {}
    Registration(Registration&& other) noexcept
        : daemon_(std::exchange(other.daemon_, nullptr)), id_(other.id_) {}
    Registration& operator=(Registration&&) = delete;
    ~Registration() {
      if (daemon_ != nullptr) daemon_->remove(id_);
    }

   private:
    Daemon* daemon_;
    std::uint64_t id_;
  };

  // Fires on SIGTERM or SIGINT, or when the daemon itself requests a stop.
  std::stop_token stop_token() const { return stop_.get_token(); }
  void request_stop() { stop_.request_stop(); }
  // While a check returns a text, /healthz answers 500 with that text; "" means healthy.
  Registration add_health_check(std::string name, std::function<std::string()> check);
  // Appends Prometheus text to /metrics. Must not block.
  Registration add_metrics(std::function<void(std::string&)> write);

  std::string health(int* status) const;
  std::string metrics() const;

 private:
  std::stop_source stop_;
  mutable std::mutex mutex_;
  struct Check {
    std::uint64_t id;
    std::string name;
    std::function<std::string()> problem;
  };
  struct Writer {
    std::uint64_t id;
    std::function<void(std::string&)> write;
  };
  void remove(std::uint64_t id);

  std::uint64_t next_id_ = 0;  // mutex_ guards this field and the following fields
  std::vector<Check> checks_;
  std::vector<Writer> metrics_;
};

// Call from main with no other thread running: it blocks SIGTERM and SIGINT for all threads to come and
// ignores SIGPIPE. Returns main's exit code: 0, or 1 after an error, which is printed as one line on stderr.
int run_daemon(const DaemonOptions& options, const std::function<Result<void>(Daemon&)>& body);

// Re-executes this process, with the same arguments and process id. A daemon that has lost its lease uses
// this to stop all work at once and become a candidate again, without a supervisor. Closes every descriptor
// above stderr, except for those of kept_descriptors.h.
[[noreturn]] void restart_process();

// Blocks until a stop is requested.
void wait_for_stop(std::stop_token stop);

}  // namespace coxswain
