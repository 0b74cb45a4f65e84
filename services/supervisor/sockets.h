// The ports of the daemons. The supervisor opens them and passes them on (libs/common/base/passed_sockets.h),
// so that no other process on the machine can take a port while its daemon restarts. Clients that connect
// meanwhile wait in the backlog.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "services/supervisor/process.h"

namespace coxswain::supervisor {

// Addresses have the form "0.0.0.0:6443". Several daemons may share an address.
class Sockets {
 public:
  // Returns the sockets to pass to a daemon. An address that cannot be opened is left out: the daemon then
  // tries it itself, and reports the error.
  std::vector<int> open(const std::vector<std::string>& addresses);
  // Takes back the sockets that an earlier supervisor passed to a daemon that is still running.
  void take_back(const Process& daemon, const std::vector<std::string>& addresses);
  // Closes the sockets of all other addresses.
  void keep(const std::set<std::string>& addresses);

 private:
  std::map<std::string, Descriptor> sockets_;  // by address
};

}  // namespace coxswain::supervisor
