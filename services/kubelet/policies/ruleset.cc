#include "services/kubelet/policies/ruleset.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "services/kubelet/network/forwarding.h"

namespace coxswain::kubelet::policies {
namespace {

using namespace netfilter;

std::string key_in_kernel(const Element& element) {
  const std::string address = key_of(element.address), list = host_order_32(element.list);
  const std::string port = key_of(protocol_of(element.port), number_of(element.port));
  switch (element.set) {
    case Set::kIngress:
    case Set::kEgress:
      return address;
    case Set::kItself:
      return address + address;
    case Set::kPods:
    case Set::kBlocks:
      return address + list;
    case Set::kNamedPorts:
      return address + list + port;
    case Set::kPorts:
      return list + port;
  }
  return {};
}

void add_shared_sets(Transaction& out) {
  const auto add = [&out](Set set, std::vector<Part> key, std::vector<Part> value = {}) {
    out.push_back(AddSet{name_of(set), std::move(key), std::move(value)});
  };
  add(Set::kIngress, {Part::kAddress}, {Part::kVerdict});
  add(Set::kEgress, {Part::kAddress}, {Part::kVerdict});
  add(Set::kItself, {Part::kAddress, Part::kAddress});
  add(Set::kPods, {Part::kAddress, Part::kNumber});
  add(Set::kBlocks, {Part::kAddress, Part::kNumber});
  add(Set::kNamedPorts, {Part::kAddress, Part::kNumber, Part::kProtocol, Part::kPort});
  add(Set::kPorts, {Part::kNumber, Part::kProtocol, Part::kPort});
}

// The policy rules identify the receiver by the destination address. But the bridge delivers broadcasts and
// multicasts to all pods, and a packet for an outside address to any pod that the sender uses as its router.
void drop_without_receiver(const Range& pods, const std::string& chain, Transaction& out) {
  std::string bridge = kBridge;
  bridge.resize(16);  // the kernel compares 16 bytes of an interface name
  const Rule drop{LoadOutputInterface{0}, Compare{Compare::kEqual, 0, bridge}, Verdict{Verdict::kDrop, ""}};
  out.push_back(AddRule{chain, address_in(PacketField::kDestinationAddress, pods, false) + drop});
  for (const Range& all : {Range{pods.network, 32}, Range{pods.network + pods.size() - 1, 32}})
    out.push_back(AddRule{chain, address_in(PacketField::kDestinationAddress, all) + drop});
}

// The hooks run after the DNAT for Services, and before masquerading. A packet must pass each of them. The
// node's own packets, such as probes, bypass them.
void add_policy_hooks(const Range& pods, Transaction& out) {
  // kube-proxy rejects connections to Services without endpoints at priority 0.
  constexpr int kAfterRejects = 10;
  // Matches a pod that reaches itself through a Service. Without the check for DNAT, a pod could send such a
  // packet to the hardware address of any other pod.
  const Rule to_itself = destination_is_translated() + Rule{LoadField{PacketField::kSourceAddress, 0},
                                                            LoadField{PacketField::kDestinationAddress, 1},
                                                            InSet{name_of(Set::kItself), 0}};
  const auto add = [&](const std::string& chain, Hook::Where where, Set map) {
    const bool is_ingress = map == Set::kIngress;
    const PacketField pod = is_ingress ? PacketField::kDestinationAddress : PacketField::kSourceAddress;
    out.push_back(AddChain{chain, Hook{where, Hook::kFilter, kAfterRejects + is_ingress}});
    if (is_ingress) drop_without_receiver(pods, chain, out);
    const std::string unknown = "new_" + chain;  // answers and later packets pass at once
    out.push_back(AddChain{unknown, {}});
    out.push_back(AddRule{chain, connection_is_unknown() + Rule{Verdict{Verdict::kGoto, unknown}}});
    out.push_back(AddRule{unknown, to_itself + Rule{Verdict{Verdict::kAccept, ""}}});
    out.push_back(AddRule{unknown, Rule{LoadField{pod, 0}, FollowMap{name_of(map), 0}}});
  };
  add("from_pods", Hook::kForward, Set::kEgress);
  add("from_pods_to_node", Hook::kInput, Set::kEgress);
  add("to_pods", Hook::kForward, Set::kIngress);
  // The bridge creates the conntrack entry of a broadcast before the hooks above. Other pods could then send
  // data to the isolated sender, in ICMP errors about that broadcast.
  out.push_back(AddChain{"broadcasts", Hook{Hook::kPrerouting, Hook::kFilter, kAfterRejects}});
  out.push_back(AddRule{"broadcasts", frame_is_for_many() + Rule{LoadField{PacketField::kSourceAddress, 0},
                                                                 FollowMap{name_of(Set::kEgress), 0}}});
}

std::vector<Element> only_in(const Plan& plan, const Plan& other) {
  std::vector<Element> out;
  std::ranges::set_difference(plan.elements, other.elements, std::back_inserter(out));
  return out;
}

// A chain must exist before anything refers to it, and can be deleted only when nothing does.
void add_difference(const std::string& ns, const Plan& before, const Plan& now, Transaction& out) {
  const auto has_same = [](const Plan& plan, const auto& chain) {
    const auto found = plan.chains.find(chain.first);
    return found != plan.chains.end() && found->second == chain.second;
  };
  for (const Element& gone : only_in(before, now))
    out.push_back(DeleteElement{name_of(gone.set), key_in_kernel(gone)});
  for (const auto& chain : before.chains)
    if (!has_same(now, chain)) out.push_back(FlushChain{chain.first});
  for (const auto& chain : now.chains)
    if (!before.chains.contains(chain.first)) out.push_back(AddChain{chain.first, {}});
  for (const auto& chain : now.chains) {
    if (has_same(before, chain)) continue;
    for (const Rule& rule : chain.second) out.push_back(AddRule{chain.first, rule});
  }
  for (const Element& added : only_in(now, before)) {
    const bool leads = added.set == Set::kIngress || added.set == Set::kEgress;
    out.push_back(
        AddElement{name_of(added.set), key_in_kernel(added), "", leads ? chain_of_pods(ns, added.list) : ""});
  }
  for (const auto& chain : before.chains)
    if (!now.chains.contains(chain.first)) out.push_back(DeleteChain{chain.first});
}

}  // namespace

std::uint16_t Ruleset::number_for(const std::string& ns) const {
  if (const auto found = namespaces_.find(ns); found != namespaces_.end()) return found->second.number;
  std::set<std::uint16_t> taken;
  for (const auto& [name, installed] : namespaces_) taken.insert(installed.number);
  std::uint16_t out = 0;
  while (taken.contains(out)) ++out;
  return out;
}

Transaction Ruleset::set(const std::string& ns, std::uint16_t number, Plan plan) {
  const bool was_empty = empty();
  Transaction out;
  if (!was_empty) add_difference(ns, namespaces_[ns].plan, plan, out);
  plan.too_large.clear();
  if (plan.elements.empty())
    namespaces_.erase(ns);
  else
    namespaces_[ns] = {number, std::move(plan)};
  return was_empty == empty() ? out : whole();
}

Transaction Ruleset::withdraw(Address address) {
  Transaction out;
  for (auto& [ns, installed] : namespaces_) {
    std::erase_if(installed.plan.elements, [&](const Element& element) {
      if (element.address != address || element.set == Set::kBlocks || element.set == Set::kPorts)
        return false;
      out.push_back(DeleteElement{name_of(element.set), key_in_kernel(element)});
      return true;
    });
  }
  return out;
}

// One transaction, so no packet passes between the old rules and the new ones.
Transaction Ruleset::whole() const {
  Transaction out{AddTable{}, DeleteTable{}};
  if (empty()) return out;
  out.push_back(AddTable{});
  add_shared_sets(out);
  add_policy_hooks(pods_, out);
  for (const auto& [ns, installed] : namespaces_) add_difference(ns, {}, installed.plan, out);
  return out;
}

std::vector<std::string> Ruleset::namespaces() const {
  std::vector<std::string> out;
  for (const auto& [ns, installed] : namespaces_) out.push_back(ns);
  return out;
}

}  // namespace coxswain::kubelet::policies
