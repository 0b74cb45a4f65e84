// Starts the daemons that have a file in a folder, and restarts each one that stops. The supervisor itself
// can be killed, or replaced by a newer one, at any time: the daemons continue to run, and the next
// supervisor takes them over.
//
//   DIR/wanted/NAME       what shall run (plan.h). Others write it; a daemon without this file is stopped
//   DIR/NAME.pid          the daemon's PID
//   DIR/NAME.state        lines of KEY=VALUE: pid, started and boot (process.h), phase, failures, restarts
//   DIR/NAME.started      DIR/wanted/NAME as it was when the daemon was started
//   DIR/NAME.failure      when and how the daemon failed the last time, and what its log says about it
//   DIR/supervisor.state  the supervisor's own process
//
// The files of a daemon are removed when it has been stopped.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "libs/common/base/result.h"
#include "services/supervisor/plan.h"
#include "services/supervisor/process.h"
#include "services/supervisor/sockets.h"

namespace coxswain::supervisor {

class Supervisor {
 public:
  // Fails when another supervisor already manages this folder. From then on, SIGTERM and SIGINT are blocked
  // until run() handles them.
  static Result<Supervisor> open(const std::string& dir);
  // Returns after SIGTERM or SIGINT. The daemons keep running.
  void run();

 private:
  struct Daemon {
    std::optional<Wanted> wanted;
    std::string started_with;
    Life life;
    std::optional<Process> process;
    std::int64_t log_size = 0;  // the log's size when the daemon was started
    std::optional<Process> check;
    std::int64_t check_since_ms = 0;  // when the running check, or the last one, was started
  };

  explicit Supervisor(std::string dir) : dir_(std::move(dir)) {}
  std::string path(const std::string& name, const char* kind) const { return dir_ + "/" + name + "." + kind; }
  void adopt_running();
  void read_wanted();
  void look_at(const std::string& name, Daemon& daemon);
  bool act(const std::string& name, Daemon& daemon);
  void start(const std::string& name, Daemon& daemon);
  void ended(const std::string& name, Daemon& daemon);
  void check(Daemon& daemon);
  void forget(const std::string& name);
  bool write_state(const std::string& name, const Daemon& daemon) const;
  void wait();

  std::string dir_;
  Descriptor lock_, signals_, changes_;
  Sockets sockets_;
  std::map<std::string, Daemon> daemons_;
};

}  // namespace coxswain::supervisor
