// Translates the NetworkPolicies of one namespace into the packet rules for its pods on this node. Pure.
//
// A verdict map sends the packets of an isolated pod's address to a chain, which jumps to the chain of each
// policy that selects the pod, and then drops the packet. A rule of a policy looks up the peer in a list, and
// jumps to a chain that looks up the port. So the size grows with the sum of peers and ports, not their
// product, and adding or removing a pod changes only set elements.
//
// All lists are in a few sets, whose keys have the number of the list. The kernel searches sets by their
// names one after the other, so a set for each list would let one namespace slow down all changes.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "libs/netfilter/rule.h"
#include "services/kubelet/policies/objects.h"

namespace coxswain::kubelet::policies {

// The limits for one namespace on one node.
inline constexpr std::size_t kMostSteps = 4096;      // rules that a packet can pass
inline constexpr std::size_t kMostEntries = 65'536;  // elements of sets, and jumps to policies
inline constexpr std::size_t kMostWork = 2'000'000;  // comparisons of labels and the like, for one plan
inline constexpr std::size_t kMostBytes = 4 << 20;   // the JSON size of the namespace's policies

using EndpointPointer = std::shared_ptr<const Endpoint>;
using PolicyPointer = std::shared_ptr<const Policy>;

// coxswain-dns runs directly on the node. Policies treat it like the DNS pod of other clusters: it is in
// kube-system, has the label k8s-app=kube-dns, and has the ports `dns` and `dns-tcp` with the number 53.
inline constexpr const char* kNameServerNamespace = "kube-system";
struct NameServer {
  std::vector<Address> addresses;  // an ipBlock with one of these addresses matches coxswain-dns
  std::uint16_t port = 0;          // the port on which coxswain-dns really listens
};

struct Cluster {
  struct Namespace {
    std::shared_ptr<const NamespaceLabels> object;  // null: not known yet, so no selector matches it
    std::vector<EndpointPointer> pods;              // the namespace's pods on all nodes
  };
  std::map<std::string, Namespace> namespaces;
  NameServer name_server;
};

enum class Set : std::uint8_t { kIngress, kEgress, kItself, kPods, kNamedPorts, kBlocks, kPorts };
const char* name_of(Set set);

struct Element {
  Set set;
  Address address = 0;     // unused in kPorts
  std::uint32_t list = 0;  // in kIngress and kEgress, the number of the target chain
  Port port = 0;           // used only in kPorts and kNamedPorts
  auto operator<=>(const Element&) const = default;
};

struct Plan {
  std::map<std::string, std::vector<netfilter::Rule>> chains;
  std::vector<Element> elements;  // sorted; empty if no pod is isolated
  // These policies exceed the limits above, so they isolate their pods and allow nothing. Older policies come
  // first.
  std::vector<PolicyPointer> too_large;
};

// Parses the oldest policies of a namespace, up to kMostBytes, and marks the others as unread. Unchanged
// policies are reused from `before`, the previous result.
std::vector<PolicyPointer> read_policies(std::vector<std::shared_ptr<const StoredPolicy>> stored,
                                         const std::vector<PolicyPointer>& before);

struct PlanInput {
  std::string ns;
  std::uint16_t number = 0;  // unique among the namespaces on this node
  std::vector<PolicyPointer> policies;
  std::vector<EndpointPointer> pods;  // the namespace's pods on this node
};
Plan make_plan(PlanInput input, const Cluster& cluster);

std::string chain_of_pods(const std::string& ns, std::uint32_t list);

}  // namespace coxswain::kubelet::policies
