// Models the nftables table for NetworkPolicies, and computes minimal updates to it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libs/netfilter/transaction.h"
#include "services/kubelet/policies/plan.h"

namespace coxswain::kubelet::policies {

inline constexpr const char* kTable = "coxswain-policies";

// The table exists only while a pod of this node is isolated. Each transaction assumes that the kernel has
// applied the earlier ones; after a failure, use whole().
class Ruleset {
 public:
  explicit Ruleset(netfilter::Range pods = {}) : pods_(pods) {}  // the addresses of this node's pods

  std::uint16_t number_for(const std::string& ns) const;  // the number for the namespace's next plan
  netfilter::Transaction set(const std::string& ns, std::uint16_t number, Plan plan);
  // Removes the entries that an address has from its previous pod, in all namespaces.
  netfilter::Transaction withdraw(Address address);
  netfilter::Transaction whole() const;  // replaces the kernel's whole table

  bool empty() const { return namespaces_.empty(); }
  bool has(const std::string& ns) const { return namespaces_.contains(ns); }
  std::vector<std::string> namespaces() const;
  const netfilter::Range& pods() const { return pods_; }

 private:
  struct Installed {
    std::uint16_t number = 0;
    Plan plan;
  };

  netfilter::Range pods_;
  std::map<std::string, Installed> namespaces_;
};

}  // namespace coxswain::kubelet::policies
