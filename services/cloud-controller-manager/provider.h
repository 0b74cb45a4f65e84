// The interface of a load balancer provider: a cloud, or the nodes of the cluster. A new provider is a class
// of this type, and a name for --cloud-provider in main.cc.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/types/core_v1.h"
#include "libs/common/base/ipv4.h"
#include "libs/common/base/result.h"

namespace coxswain::cloud {

using api::core::v1::LoadBalancerIngress;
using api::core::v1::Service;
using ServicePtr = std::shared_ptr<const Service>;

// A Service that wants a load balancer of this provider.
struct Wish {
  ServicePtr service;
  std::set<std::string> nodes_with_endpoints;  // set only if externalTrafficPolicy is Local
};

struct Node {
  std::string name;
  Ipv4Address address = 0;
  bool balances = false;        // load balancers may send traffic to this node
  std::int64_t created_ms = 0;  // the only field that a node cannot choose itself
};

struct Cluster {
  std::vector<Wish> wishes;  // the oldest first
  std::vector<Node> nodes;
  std::vector<ServicePtr> outward;  // all Services with a load balancer of any class, or with externalIPs
  std::set<int> ingress_ports;      // TCP ports on which a node serves Ingresses
};

struct BalancerAssignment {
  std::vector<LoadBalancerIngress> addresses;  // the addresses to write into the Service's status
  std::string problem;                         // tells the user what was refused, and how to fix it
};

// Only one thread calls a provider. Both functions are called again and again with the same objects, even
// after a crash.
class Provider {
 public:
  virtual ~Provider() = default;
  // Services with this loadBalancerClass belong to this provider, like those without a class.
  virtual std::string_view class_name() const = 0;
  // Creates or updates the load balancers, and returns one BalancerAssignment for each Service in `wishes`.
  // It receives all Services together, because they may compete for the same addresses.
  virtual std::vector<BalancerAssignment> ensure(const Cluster& cluster) = 0;
  // The Service keeps its finalizer until this has succeeded.
  virtual Result<void> remove(const Service& service) = 0;
};

}  // namespace coxswain::cloud
