// Cluster IPs and node ports of Services: claims and their allocation. Pure; plugged into the Service
// strategy (`claims`, `allocate`, and `prepare_update` for what a changed type releases).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/result.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Parses --service-cluster-ip-range. Returns nullopt unless it is an IPv4 range that is usable for cluster
// IPs.
std::optional<Ipv4Range> parse_service_range(std::string_view cidr);
// The range of cluster IPs. kInvalidArgument: --service-cluster-ip-range is not an IPv4 range.
Result<Ipv4Range> service_range(const ClusterSettings& settings);
// Returns the tenth address of that range, or "" if the range is invalid. Pods send their DNS queries there,
// as in kubeadm clusters.
std::string name_server_address(const ClusterSettings& settings);

// Appends the Service's claims, such as "clusterip/10.96.0.10" and "nodeport/TCP/30080".
void service_claims(const json::Value& service, std::vector<std::string>& out);

inline constexpr std::string_view kClusterIpClaim = "clusterip/";
inline constexpr const char* kAddressManagerLabel = "ipaddress.kubernetes.io/managed-by";
inline constexpr const char* kAddressManager = "ipallocator.k8s.io";

// Returns the IPAddress for a claim of the Service `ns`/`name`, or null if the claim is not a cluster IP.
json::Value ip_address_of_claim(const std::string& claim, std::string_view ns, std::string_view name);

// Decides which free claims for node ports a Service may take. A number belongs to one Service, for all
// protocols. The last numbers of the range are reserved, and each namespace gets only a few of them. So no
// user can take all ports. Each request has its own instance.
class NodePortShare {
 public:
  // Returns the "namespace/name" of the object that holds a claim, or "" if the claim is free.
  using Owner = std::function<std::string(const std::string& claim)>;
  NodePortShare(const ClusterSettings& settings, std::string ns, std::string name, Owner owner);
  // Returns true if the Service may not have this free port. Otherwise the port is counted as used.
  bool denies(const std::string& claim);
  // Two writes that count at the same time would both find room. So a write that has taken reserved ports
  // must change the key of guard_claim(), on the condition that it has not changed since before the count.
  bool has_taken_reserved() const { return has_taken_reserved_; }
  static std::string guard_claim(const std::string& ns) { return "nodeport-share/" + ns; }

 private:
  std::set<std::int64_t> reserved_ports_of_namespace() const;

  const std::int64_t first_, last_;  // the reserved ports
  const std::string ns_, name_;
  const Owner owner_;
  std::optional<std::set<std::int64_t>> used_;  // the reserved ports that the namespace has
  bool has_taken_reserved_ = false;
};

// The ranges from which new Services get addresses. The default range comes first. A range inside of an
// earlier one adds no addresses, and is left out.
std::vector<Ipv4Range> cluster_ip_ranges(const Context& context);

// Sets clusterIP, clusterIPs, ipFamilies, ipFamilyPolicy and nodePort. An update keeps the old values of
// omitted fields, and clears the fields that the new type does not use. Causes use Kubernetes' wording
// ("provided IP is already allocated").
void allocate_service_addresses(const Context& context, const json::Value* old, json::Value& service,
                                const ClaimTaken& taken, Causes& out);

}  // namespace coxswain::registry
