// Where a daemon answers /healthz and /metrics.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"
#include "libs/daemon/daemon.h"

namespace coxswain {

using HealthSockets = std::map<std::string, Descriptor>;  // by place, such as "unix:/run/x"

// Binds the unix sockets among `places`, and starts no thread. So a daemon can call it before it gives up the
// right to write their folders. A socket that fails is left out; HealthServer tries it again and reports it.
// A socket that was kept across restart_process() is used again.
HealthSockets bind_health_sockets(const std::string& places);

// Reads the file of --metrics-token-file, or returns "" for an empty path. Call it before the first thread
// starts. The file stays open, because after restart_process() a daemon that has left root could not open it
// again.
Result<std::string> read_metrics_token(const std::string& path);

// When a daemon tells systemd's watchdog that it is alive. coxswain-supervisor makes the same distinction.
enum class Alive {
  kWhileHealthy,    // for the api-server, whose check fails only if a restart helps
  kWhileAnswering,  // for daemons that report problems which a restart does not fix, such as a missing Docker
};

// Serves until it is destroyed. If an address is unavailable (another program has the port), it logs a
// warning and retries every few seconds. The daemon keeps working meanwhile. It also notifies systemd.
class HealthServer {
 public:
  // `places` is a comma-separated list of ADDRESS:PORT and unix:PATH; anything else is an error. Only the
  // daemon's user and root can open the unix socket. A supervisor uses it, because other users can keep a
  // port busy. A port serves /metrics only to clients that send `metrics_token` as a bearer token, and not at
  // all without one (decision 0101).
  static Result<std::unique_ptr<HealthServer>> start(Daemon& daemon, const std::string& places,
                                                     HealthSockets bound = {},
                                                     Alive alive = Alive::kWhileHealthy,
                                                     std::string metrics_token = {});

 private:
  HealthServer(Daemon& daemon, std::string metrics_token)
      : daemon_(daemon), metrics_token_(std::move(metrics_token)) {}
  void try_again(std::stop_token stop);

  Daemon& daemon_;
  const std::string metrics_token_;
  std::vector<std::string> missing_;            // addresses not yet bound; owned by the thread once it runs
  std::vector<std::shared_ptr<void>> serving_;  // also owned by the thread once it runs
  std::jthread watchdog_;
  std::jthread retry_;  // declared last, because it uses the other members
};

// Whether one of the places has a port below 1024, which needs CAP_NET_BIND_SERVICE.
bool has_privileged_port(const std::string& places);

}  // namespace coxswain
