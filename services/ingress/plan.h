// Builds the routing table from Ingresses and the objects that they refer to. Pure.
//
// A host belongs to one namespace, the first one that has named it. The age of an Ingress cannot tell which
// one that was, because a user can add any host to an old Ingress. So the owners are recorded (decision
// 0032).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "api/types/discovery_v1.h"
#include "api/types/networking_v1.h"
#include "libs/api/rules/host_ports.h"
#include "libs/common/base/own_addresses.h"
#include "libs/common/base/result.h"
#include "services/ingress/table.h"

namespace coxswain::ingress {

using api::networking::v1::Ingress;
using IngressPtr = std::shared_ptr<const Ingress>;
// Namespaces by host, as the data of a ConfigMap: "_.example.com" is a wildcard, and "_" stands for all
// hosts.
using Owners = std::map<std::string, std::string>;

// The proxy connects from the node itself, and so bypasses every firewall. These fields say what it must not
// reach.
struct Guard {
  Ipv4Range pods;
  // On these ports and on port 22, the proxy connects only to endpoints that are pods.
  std::set<std::uint16_t> reserved_ports = api::kDaemonPorts;
  std::set<Endpoint> proxies;  // forwarding to these would cause a loop
  // The node's addresses in Docker's networks. The other addresses there belong to containers outside of the
  // cluster.
  std::vector<InterfaceAddress> docker_bridges;
};

struct Objects {
  std::vector<IngressPtr> ingresses;  // the Ingresses that this controller serves
  Owners owners;
  // The keys are "namespace/name".
  std::function<std::shared_ptr<const api::core::v1::Service>(const std::string& key)> service;
  std::function<std::vector<std::shared_ptr<const api::discovery::v1::EndpointSlice>>(const std::string& key)>
      slices;
  std::function<Result<CertificatePtr>(const std::string& key)> certificate;
};

struct Report {
  IngressPtr ingress;
  bool served = false;                // the Ingress's namespace owns at least one of the Ingress's hosts
  std::vector<std::string> problems;  // a few messages for the user
};

struct Plan {
  Table table;
  Owners owners;
  std::vector<Report> reports;
};

Plan make_plan(const Objects& objects, const Guard& guard);

}  // namespace coxswain::ingress
