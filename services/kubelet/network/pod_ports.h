// The ports of the pods' bridge. A pod may send with its own addresses only, even in ARP. So the node and
// other pods never see a forged one, and the tables of the bridge and of conntrack cannot be filled with
// them.
//
// The rules are in the nftables table `bridge coxswain-kubelet`, which sees frames before the bridge learns
// from them. The table stays while the kubelet restarts. Ports that belong to no pod are unrestricted, so
// containers that a user has connected to the network work as with any Docker network.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/netfilter/links.h"
#include "libs/netfilter/nftables.h"

namespace coxswain::kubelet {

// Keyed by interface index.
using PodAddresses = std::map<std::uint32_t, netfilter::Neighbour>;

// Pure. These functions build the whole table, and the entry for one pod.
netfilter::Transaction pod_port_rules(const PodAddresses& pods);
netfilter::Transaction add_pod_port(std::uint32_t interface, const netfilter::Neighbour& pod);
netfilter::Transaction remove_pod_port(std::uint32_t interface, const netfilter::Neighbour& pod);
// Pure. The rules inside a pod's network namespace: the pod may look up only possible neighbours, and cannot
// reach Docker's DNS server. `uses_docker_dns`: the node has no other DNS server, so pods may query Docker's
// over UDP. `own_rules`: the pod may have its own packet rules, which need connection tracking.
netfilter::Transaction rules_inside(const netfilter::Range& pods, bool uses_docker_dns, bool own_rules);

class PodPorts {
 public:
  // Takes over the pods that an earlier kubelet has recorded.
  static Result<std::unique_ptr<PodPorts>> open(std::string bridge, bool uses_docker_dns = false);

  // Call it before any program of the pod starts. `process` is any process in the pod's network namespace.
  // The addresses are like "02:42:0a:f4:00:05" and "10.244.0.5/24". kNotFound: the process, or its port, is
  // not here.
  Result<void> bind(pid_t process, const std::string& hardware_address, const std::string& address,
                    bool own_rules = false);
  // Forgets the ports that are gone, and restores the rules when another program removed them. Call it every
  // few seconds.
  Result<void> keep();

 private:
  PodPorts(std::string bridge, bool uses_docker_dns, netfilter::Table table, netfilter::Links links)
      : bridge_(std::move(bridge)),
        uses_docker_dns_(uses_docker_dns),
        table_(std::move(table)),
        links_(std::move(links)) {}
  void adopt();
  Result<std::uint32_t> find_port(std::uint32_t bridge, pid_t process);
  Result<void> pin(std::uint32_t bridge, std::uint32_t port, const netfilter::Neighbour& pod);
  void prepare_bridge(std::uint32_t bridge);
  void forget(const std::vector<netfilter::Address>& gone);

  const std::string bridge_;
  const bool uses_docker_dns_;
  std::mutex mutex_;  // guards everything below
  netfilter::Table table_;
  netfilter::Links links_;
  PodAddresses pods_;
  std::uint32_t prepared_ = 0;  // the interface index of the configured bridge
};

}  // namespace coxswain::kubelet
