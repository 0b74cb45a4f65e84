// The network of this node's pods: a bridge, addresses behind it, and the packet rules around it.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"
#include "services/kubelet/network/forwarding.h"
#include "services/kubelet/network/held_ports.h"
#include "services/kubelet/network/mtu.h"
#include "services/kubelet/network/pod_ports.h"
#include "services/kubelet/network/routes.h"
#include "services/kubelet/runtime/containers.h"

namespace coxswain::kubelet {

struct BridgeSpec {
  std::string name;
  std::string subnet;  // "10.244.0.0/24"
  std::string gateway;
  int mtu = kEthernetMtu;
};

// Creates the bridge, connects sandboxes to it and gives them their addresses. A container runtime does this
// in its own way.
class Bridge {
 public:
  virtual ~Bridge() = default;
  // Succeeds if the bridge exists already. A bridge with other addresses is replaced.
  virtual Result<void> make(const BridgeSpec& spec) = 0;
  // Adds exceptions to the runtime's packet rules, which might otherwise drop traffic to or from pods.
  // `cluster_cidr`: the addresses of the pods of all nodes.
  virtual void accept_traffic(const std::string& name, const std::string& cluster_cidr) = 0;
  // Whether the runtime has a socket for each host port, as Docker has.
  virtual bool holds_host_ports() const { return true; }
  // Whether a sandbox still has this address. It is asked only if the sandbox's process is not visible.
  virtual bool has_address(const std::string& /*sandbox_id*/, const std::string& /*ip*/) const {
    return false;
  }
};

struct PodNetworkOptions {
  std::string cluster_cidr;              // addresses of all pods: no masquerade towards them
  std::set<std::uint16_t> daemon_ports;  // the TCP ports of the cluster's daemons
  std::string resolv_conf;               // the text of the node's file
  // The routes to the pods of other nodes; nullopt: not known yet.
  std::function<std::optional<std::set<Route>>()> routes = {};
  int mtu = kEthernetMtu;
};

// The host ports of a sandbox.
HostPorts host_ports_of(const ObservedContainer& sandbox);

class PodNetwork {
 public:
  // Immediately protects the pods that are already running, if the kernel supports it.
  PodNetwork(Bridge& bridge, PodNetworkOptions options);

  // Creates the network for the node's podCIDR. Repeat it until it succeeds.
  Result<void> set_up(const std::string& pod_cidr);
  // Restores the bridge, routes and packet rules that another program removed. Call it every few seconds,
  // from the thread that calls set_up().
  void keep();
  // Binds a running sandbox to its addresses, before programs of its pod start. Thread-safe.
  Result<void> connect(const ObservedContainer& sandbox);

 private:
  struct Published {
    Descriptor process;  // the sandbox's process, if it is visible
    std::string ip;
    HostPorts ports;
  };
  void keep_bridge();
  void publish(const ObservedContainer& sandbox);
  Result<void> update_host_ports();

  Bridge& bridge_;
  const PodNetworkOptions options_;
  std::mutex mutex_;
  std::optional<Forwarding> forwarding_;        // guarded by mutex_
  std::map<std::string, Published> published_;  // by the id of the sandbox; guarded by mutex_
  HeldPorts held_ports_;                        // guarded by mutex_
  std::unique_ptr<PodPorts> ports_;             // null: the kernel cannot protect pods from each other
  std::atomic<bool> sees_sandboxes_ = false;    // the process of some sandbox has been found
  int kept_ = 0;
  std::optional<BridgeSpec> spec_;
  bool seen_bridge_ = false;
  Routes routes_;
  std::jthread room_keeper_;  // last, because it uses the members above
};

}  // namespace coxswain::kubelet
