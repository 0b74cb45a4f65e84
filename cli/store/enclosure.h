// Runs daemons in a network namespace that has only a loopback interface, so they can reach nothing outside.
#pragma once

#include <sys/types.h>

#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "cli/streams/sockets.h"

namespace coxswain::cli {

class Enclosure {
 public:
  // Moves this process into the namespace. It must have only one thread. Connections that `outside` accepts
  // are passed on to the same port of 127.0.0.1 inside.
  static Result<std::unique_ptr<Enclosure>> enter(streams::Listening outside);
  // Kills the daemons, and waits for them. They also end if this process is killed.
  ~Enclosure();

  // Runs `command`, whose first word is a path. Its output goes to the file `log`.
  Result<void> start(const std::vector<std::string>& command, const std::string& log);
  // Fails with the end of the log if a daemon has ended.
  Result<void> check_daemons();

 private:
  Enclosure() = default;

  pid_t guard_ = 0;  // leads the process group of the daemons, and kills it when `lifeline_` is closed
  Descriptor lifeline_;
  std::map<pid_t, std::string> logs_;
  std::jthread acceptor_;
};

}  // namespace coxswain::cli
