// The routes to the pods of other nodes. Packets between pods keep both addresses, so each machine needs a
// route to the machine of every pod.
#pragma once

#include <set>
#include <string>
#include <tuple>

#include "libs/netfilter/address.h"

namespace coxswain::kubelet {

struct Route {
  netfilter::Range pods;
  netfilter::Address machine = 0;
  bool operator==(const Route&) const = default;
  bool operator<(const Route& other) const {
    return std::tie(pods.network, pods.length, machine) <
           std::tie(other.pods.network, other.pods.length, other.machine);
  }
};

// Returns the routes that a kubelet has created. `table` is the text of /proc/net/route.
std::set<Route> own_routes(const std::string& table);

class Routes {
 public:
  // Adds missing routes to the kernel's table, and removes obsolete ones. Call it every few seconds. Routes
  // of other programs stay, and the kernel prefers them.
  void keep(const std::set<Route>& wanted);

 private:
  std::set<Route> refused_;  // routes that the kernel refused; they are logged once
};

}  // namespace coxswain::kubelet
