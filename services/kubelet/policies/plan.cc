#include "services/kubelet/policies/plan.h"

#include <netinet/in.h>

#include <algorithm>
#include <bit>
#include <set>
#include <tuple>
#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::kubelet::policies {
namespace {

using namespace netfilter;

Rule decide(Verdict::Code code, std::string chain = {}) { return {Verdict{code, std::move(chain)}}; }

// Loads the list's number by masking out the packet mark, whose value does not matter. With a constant in the
// look-up key, `nft list ruleset` would print a rule that nft cannot load again.
Rule load_list(std::uint32_t list, int to) {
  return {LoadMark{to}, Bits{to, host_order_32(0), host_order_32(list)}};
}

Rule port_in(Set set, std::uint32_t list, int first) {
  return load_list(list, first) + Rule{LoadProtocol{first + 1},
                                       LoadField{PacketField::kDestinationPort, first + 2},
                                       InSet{name_of(set), 0}};
}

Rule port_below(std::uint8_t protocol, std::uint16_t limit) {
  return protocol_is(protocol) +
         Rule{LoadField{PacketField::kDestinationPort, 0}, Compare{Compare::kLess, 0, big_endian_16(limit)}};
}

Rule peer_in(Direction direction, Set set, std::uint32_t list, int ignored_bits = 0) {
  Rule out{
      LoadField{direction == kIngress ? PacketField::kSourceAddress : PacketField::kDestinationAddress, 0}};
  const auto mask = static_cast<Address>(~std::uint64_t{0} << ignored_bits);
  if (ignored_bits != 0) out.push_back(Bits{0, big_endian_32(mask), big_endian_32(0)});
  return out + load_list(list, 1) + Rule{InSet{name_of(set), 0}};
}

constexpr auto is_older_policy = [](const auto& a, const auto& b) {
  return std::tie(a->created, a->metadata.name) < std::tie(b->created, b->metadata.name);
};

class Planner {
 public:
  Planner(const PlanInput& input, const Cluster& cluster) : input_(input), cluster_(cluster) {}

  Plan run() {
    for (const PolicyPointer& policy : input_.policies) add_policy(policy);
    for (const Direction direction : kDirections) add_pods(direction);
    std::sort(out_.elements.begin(), out_.elements.end());
    out_.elements.erase(std::unique(out_.elements.begin(), out_.elements.end()), out_.elements.end());
    for (auto& [name, rules] : chains_) out_.chains[name] = std::move(rules);
    return std::move(out_);
  }

 private:
  struct Isolation {
    bool isolated = false;
    std::vector<std::size_t> policies;  // indices into chains_
  };

  bool fits() const {
    return work_ <= kMostWork && steps_ <= kMostSteps && out_.elements.size() + jumps_ <= kMostEntries;
  }
  bool afford(std::size_t work) {
    work_ += work;
    return fits();
  }
  bool matches(const api::LabelSelector& selector, const api::Labels& labels) {
    return afford(1 + selector.requirements().size()) && selector.matches(labels);
  }
  std::uint32_t new_list() { return std::uint32_t{input_.number} << 16 | ++lists_; }

  // Identical rules share a list. The flag is true if the list is new, and then the caller must fill it.
  std::pair<std::uint32_t, bool> shared_list(const std::string& text) {
    afford(1 + text.size() / 16);
    const auto [entry, is_new] = shared_.try_emplace(text);
    if (is_new) entry->second = new_list();
    return {entry->second, is_new};
  }

  // If the work budget runs out before the selector is checked, the pod is isolated.
  void add_policy(const PolicyPointer& policy) {
    std::vector<std::size_t> selected;
    for (std::size_t i = 0; i < input_.pods.size(); ++i) {
      const Endpoint& pod = *input_.pods[i];
      const bool is_selected = pod.known && matches(policy->selected, pod.labels);
      if (is_selected) selected.push_back(i);
      if (!is_selected && pod.known && fits()) continue;
      for (const Direction direction : kDirections)
        pods_[direction][i].isolated |= policy->isolates[direction];
    }
    if (policy->unread || !fits() || (!selected.empty() && !add_allowances(*policy, selected)))
      out_.too_large.push_back(policy);
  }

  // Adds all that the policy allows, or nothing.
  bool add_allowances(const Policy& policy, const std::vector<std::size_t>& selected) {
    const auto [elements, chains, steps, jumps, lists] =
        std::tuple(out_.elements.size(), chains_.size(), steps_, jumps_, lists_);
    std::vector<std::pair<Direction, std::size_t>> added;
    for (const Direction direction : kDirections) {
      std::vector<Rule> rules;
      for (const Allowance& allowance : policy.allows[direction])
        if (afford(1)) add_allowance(direction, allowance, rules);
      if (rules.empty()) continue;
      added.emplace_back(direction, chains_.size());
      chains_.emplace_back(chain_of(policy, direction), std::move(rules));
      steps_ += 1;
      jumps_ += selected.size();
    }
    if (fits()) {
      for (const auto& [direction, chain] : added)
        for (const std::size_t pod : selected) pods_[direction][pod].policies.push_back(chain);
      return true;
    }
    work_ += shared_.size() + 16 * (steps_ - steps);  // discarded work counts, too
    out_.elements.resize(elements);
    chains_.resize(chains);
    std::tie(steps_, jumps_, lists_) = std::tuple(steps, jumps, lists);
    std::erase_if(shared_, [this](const auto& entry) { return (entry.second & 0xffff) > lists_; });
    return false;
  }

  // The kernel limits chain names to 255 bytes, and a policy name alone can have 253.
  std::string chain_of(const Policy& policy, Direction direction) const {
    constexpr std::size_t kLongest = 150;
    const std::string& name = policy.metadata.name;
    return "ns/" + input_.ns + (direction == kIngress ? "/ingress/" : "/egress/") + name.substr(0, kLongest) +
           (name.size() > kLongest ? "/" + std::to_string(chains_.size()) : "");
  }

  // Each peer match jumps to the port rules, and the kernel follows every jump when it validates the table.
  void add_allowance(Direction direction, const Allowance& allowance, std::vector<Rule>& rules) {
    if (direction == kEgress) add_name_server(allowance, rules);
    std::vector<Rule> peers = block_matches(direction, allowance.addresses);
    if (allowance.any_peer) peers.emplace_back();
    if (!allowance.pods.empty()) peers.push_back(peer_in(direction, Set::kPods, pod_list(allowance)));
    if (peers.empty()) return;
    Rule next = decide(Verdict::kAccept);
    steps_ += peers.size();
    if (!allowance.any_port) {
      const std::uint32_t list = new_list();
      chains_.emplace_back("ns/" + input_.ns + "/ports/" + std::to_string(list & 0xffff),
                           port_rules(direction, allowance, list));
      next = decide(Verdict::kJump, chains_.back().first);
      steps_ += peers.size() * chains_.back().second.size();
    }
    for (const Rule& peer : peers) rules.push_back(peer + next);
  }

  bool includes(const PodPeer& peer, const std::string& name, const Cluster::Namespace& ns) {
    return peer.namespaces ? ns.object && matches(*peer.namespaces, ns.object->labels) : name == input_.ns;
  }

  std::uint32_t pod_list(const Allowance& allowance) {
    const auto [list, is_new] = shared_list("pods " + allowance.pods_text);
    if (!is_new) return list;
    std::set<Address> found;
    const auto& all = cluster_.namespaces;
    for (const PodPeer& peer : allowance.pods) {
      auto [ns, end] = peer.namespaces ? std::pair(all.begin(), all.end()) : all.equal_range(input_.ns);
      for (; afford(1) && ns != end; ++ns) {
        if (!includes(peer, ns->first, ns->second)) continue;
        for (const EndpointPointer& pod : ns->second.pods)
          if (matches(peer.pods, pod->labels)) found.insert(pod->address);
      }
    }
    for (const Address address : found) out_.elements.push_back({Set::kPods, address, list});
    return list;
  }

  // The addresses are divided into prefixes, with one list and one look-up for each length.
  std::vector<Rule> block_matches(Direction direction, const Spans& addresses) {
    std::map<int, std::uint32_t> lists;  // by the number of host bits
    for (const Span& span : addresses) {
      for (std::uint64_t first = span.first; first <= span.last;) {
        if (!afford(1)) return {};
        const int room = static_cast<int>(std::bit_width(span.last - first + 1)) - 1;
        const int bits = std::min(std::countr_zero(first), room);
        std::uint32_t& list = lists[bits];
        if (list == 0) list = new_list();
        out_.elements.push_back({Set::kBlocks, static_cast<Address>(first), list});
        first += std::uint64_t{1} << bits;
      }
    }
    std::vector<Rule> out;
    for (const auto& [bits, list] : lists) out.push_back(peer_in(direction, Set::kBlocks, list, bits));
    return out;
  }

  std::vector<Rule> port_rules(Direction direction, const Allowance& allowance, std::uint32_t list) {
    const Rule accept = decide(Verdict::kAccept);
    std::vector<Rule> out;
    if (!allowance.port_names.empty()) {
      out.push_back(Rule{LoadField{PacketField::kDestinationAddress, 0}} +
                    port_in(Set::kNamedPorts, named_list(direction, allowance.port_names), 1) + accept);
    }
    if (std::ranges::any_of(allowance.ports, [](const Span& span) { return span.first == span.last; }))
      out.push_back(port_in(Set::kPorts, list, 0) + accept);
    // The ranges come last, in ascending order, so a port below the current range matches no later range.
    for (const auto& [first, last] : allowance.ports) {
      if (!afford(1) || out.size() > kMostSteps) break;
      if (first == last) {
        out_.elements.push_back({Set::kPorts, 0, list, first});
        continue;
      }
      const std::uint8_t protocol = protocol_of(first);
      if (number_of(first) > 0)
        out.push_back(port_below(protocol, number_of(first)) + decide(Verdict::kReturn));
      out.push_back(
          (number_of(last) == 65535 ? protocol_is(protocol) : port_below(protocol, number_of(last + 1))) +
          accept);
    }
    return out;
  }

  // A port name is resolved in the pod that receives the packet.
  std::uint32_t named_list(Direction direction, const std::vector<std::string>& names) {
    const auto shared = shared_list((direction == kIngress ? "own " : "all ") + join(names, ","));
    const auto add = [&](const std::vector<EndpointPointer>& pods) {
      for (const EndpointPointer& pod : pods) {
        for (const std::string& name : names) {
          if (!afford(1)) return;
          if (const auto port = pod->named_ports.find(name); port != pod->named_ports.end())
            out_.elements.push_back({Set::kNamedPorts, pod->address, shared.first, port->second});
        }
      }
    };
    if (shared.second && direction == kIngress) add(input_.pods);
    if (shared.second && direction == kEgress)
      for (const auto& [name, ns] : cluster_.namespaces) add(ns.pods);
    return shared.first;
  }

  bool means_name_server(const Allowance& allowance) {
    static const api::Labels labels{{"k8s-app", "kube-dns"}};
    const auto in_block = [&](Address address) { return contains(allowance.addresses, address); };
    if (allowance.any_peer || std::ranges::any_of(cluster_.name_server.addresses, in_block)) return true;
    const auto ns = cluster_.namespaces.find(kNameServerNamespace);
    return ns != cluster_.namespaces.end() && std::ranges::any_of(allowance.pods, [&](const PodPeer& peer) {
             return includes(peer, ns->first, ns->second) && matches(peer.pods, labels);
           });
  }

  void add_name_server(const Allowance& allowance, std::vector<Rule>& rules) {
    if (!afford(allowance.pods.size() + allowance.port_names.size()) || !means_name_server(allowance)) return;
    constexpr std::pair<std::uint8_t, const char*> kPorts[] = {{IPPROTO_UDP, "dns/UDP"},
                                                               {IPPROTO_TCP, "dns-tcp/TCP"}};
    for (const auto& [protocol, name] : kPorts) {
      if (!allowance.any_port && !contains(allowance.ports, port_of(protocol, 53)) &&
          std::ranges::count(allowance.port_names, std::string_view(name)) == 0)
        continue;
      rules.push_back(protocol_is(protocol) +
                      Rule{LoadField{PacketField::kDestinationPort, 0},
                           Compare{Compare::kEqual, 0, big_endian_16(cluster_.name_server.port)}} +
                      address_is_local(PacketField::kDestinationAddress) + decide(Verdict::kAccept));
      ++steps_;
    }
  }

  // Pods with the same policies share a chain.
  void add_pods(Direction direction) {
    std::map<std::vector<std::size_t>, std::uint32_t> groups;
    for (const auto& [pod, isolation] : pods_[direction]) {
      if (!isolation.isolated) continue;
      std::uint32_t& list = groups[isolation.policies];
      if (list == 0) {
        list = new_list();
        std::vector<Rule>& rules = out_.chains[chain_of_pods(input_.ns, list)];
        for (const std::size_t chain : isolation.policies)
          rules.push_back(decide(Verdict::kJump, chains_[chain].first));
        rules.push_back(decide(Verdict::kDrop));
      }
      const Address address = input_.pods[pod]->address;
      out_.elements.push_back({direction == kIngress ? Set::kIngress : Set::kEgress, address, list});
      out_.elements.push_back({Set::kItself, address});
    }
  }

  const PlanInput& input_;
  const Cluster& cluster_;
  Plan out_;
  std::vector<std::pair<std::string, std::vector<Rule>>> chains_;  // policy chains and port chains
  std::array<std::map<std::size_t, Isolation>, 2> pods_;           // by Direction, then by index in input_
  std::map<std::string, std::uint32_t> shared_;
  std::uint32_t lists_ = 0;  // steps and pods bound the number of lists, so it fits into 16 bits
  std::size_t work_ = 0, steps_ = 0, jumps_ = 0;
};

}  // namespace

const char* name_of(Set set) {
  constexpr const char* kNames[] = {"ingress_of",  "egress_of", "itself", "pods",
                                    "named_ports", "blocks",    "ports"};
  return kNames[static_cast<int>(set)];
}

// nft cannot parse a name that begins with a digit, and the name of a namespace may begin with one.
std::string chain_of_pods(const std::string& ns, std::uint32_t list) {
  return "ns/" + ns + "/pods/" + std::to_string(list & 0xffff);
}

std::vector<PolicyPointer> read_policies(std::vector<std::shared_ptr<const StoredPolicy>> stored,
                                         const std::vector<PolicyPointer>& before) {
  std::ranges::sort(stored, is_older_policy);
  std::vector<PolicyPointer> out;
  std::size_t bytes = 0;
  for (const auto& policy : stored) {
    bytes += policy->spec.size();
    const bool unread = bytes > kMostBytes;
    const auto known = std::lower_bound(before.begin(), before.end(), policy, is_older_policy);
    if (known != before.end() && (*known)->metadata == policy->metadata && (*known)->unread == unread)
      out.push_back(*known);
    else
      out.push_back(std::make_shared<const Policy>(unread ? unread_policy(*policy) : read_policy(*policy)));
  }
  return out;
}

Plan make_plan(PlanInput input, const Cluster& cluster) {
  if (input.pods.empty()) return {};
  std::ranges::sort(input.policies, is_older_policy);
  return Planner(input, cluster).run();
}

}  // namespace coxswain::kubelet::policies
