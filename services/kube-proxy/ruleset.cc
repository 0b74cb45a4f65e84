#include "services/kube-proxy/ruleset.h"

#include <netinet/in.h>

#include <algorithm>
#include <optional>

#include "services/kube-proxy/shared_rules.h"

namespace coxswain::proxy {
namespace {

using namespace netfilter;

// The limits for an endpoint map that several Services share. A single Service may exceed them.
constexpr std::size_t kEndpointsPerMap = 256, kChoicesPerMap = 256;

// Client, protocol, port of the Service, port of the endpoint.
const std::vector<Part> kClientKey{Part::kAddress, Part::kProtocol, Part::kPort, Part::kPort};

std::string chain_name(const char* kind, const ServicePlan& plan, const PortPlan& port) {
  const char* protocol = port.protocol == IPPROTO_TCP   ? "/tcp/"
                         : port.protocol == IPPROTO_UDP ? "/udp/"
                                                        : "/sctp/";
  return kind + plan.name + protocol + std::to_string(port.port);
}

bool is_external(const ServicePlan& plan, const PortPlan& port) {
  return port.node_port != 0 || !plan.external_ips.empty() || !port.balancer_ips.empty();
}
bool checks_sources(const ServicePlan& plan, const PortPlan& port) {
  return plan.sources && !port.balancer_ips.empty() && !port.anywhere.empty();
}
// All ports of a Service share this chain.
std::string sources_name(const ServicePlan& plan) { return "sources/" + plan.name; }
std::string mask_of(int length) { return key_of(~Address{0} << (32 - length)); }
bool uses_all(const ServicePlan& plan, const PortPlan& port) {
  return !port.anywhere.empty() && (!plan.internal_local || is_external(plan, port));
}
bool uses_here(const ServicePlan& plan, const PortPlan& port) {
  return !port.here.empty() && (plan.internal_local || (plan.external_local && is_external(plan, port)));
}

std::string endpoints_name(std::uint32_t map) { return "endpoints/" + std::to_string(map); }

// All ports of a Service share one map. With a map for each port and endpoint port, a Service of 100 ports
// needed thousands of maps, and the kernel took minutes to walk through them.
std::string clients_name(const char* kind, const ServicePlan& plan) {
  return std::string("clients/") + kind + plan.name;
}

struct Row {
  std::string key;  // the table's number, then the key in it
  std::string chain;
};

std::vector<Row> rows_of(const ServicePlan& plan) {
  std::vector<Row> out;
  const auto add = [&out](Table table, const std::string& key, std::string chain = {}) {
    out.push_back({std::string(1, table) + key, std::move(chain)});
  };
  if (plan.ports.empty()) return out;
  add(kClusterIps, key_of(plan.cluster_ip));
  for (const Address address : plan.neighbours) add(kNeighbours, key_of(address) + key_of(address));
  if (plan.sources) {
    for (const Range& range : *plan.sources)
      add(kAllowedSources, key_of(plan.cluster_ip) + key_of(range.network) + mask_of(range.length));
  }
  for (const PortPlan& port : plan.ports) {
    const std::string cluster_key = key_of(plan.cluster_ip, port.protocol, port.port);
    if (!(plan.internal_local ? port.here : port.anywhere).empty())
      add(kServices, cluster_key, chain_name(plan.internal_local ? "here/" : "all/", plan, port));
    else if (!port.anywhere.empty())  // all endpoints are on other nodes
      add(kUnservedServices, cluster_key, "drop_service");
    const bool served = !port.anywhere.empty();
    const std::string external = served ? chain_name("external/", plan, port) : "reject_service";
    for (const Address address : plan.external_ips)
      add(served ? kExternalServices : kUnservedExternal, key_of(address, port.protocol, port.port),
          external);
    const std::string balanced = checks_sources(plan, port) ? chain_name("balancer/", plan, port) : external;
    for (const Address address : port.balancer_ips) {
      const std::string key = key_of(address, port.protocol, port.port);
      add(kBalancers, key, served ? balanced : "keep_destination");
      if (!served) add(kUnservedBalancers, key, external);
    }
    for (const Address address : port.balancer_nodes) {
      for (const Table table : {kBalancers, kUnservedBalancers})
        add(table, key_of(address, port.protocol, port.port), "leave");
    }
    if (port.node_port == 0) continue;
    const std::string node_key = key_of(port.protocol, port.node_port);
    // A node port without endpoints is refused; it does not fall through to a pod with the same host port.
    add(kNodePorts, node_key, served ? external : "keep_destination");
    if (!served) add(kUnservedNodePorts, node_key, external);
    add(kTakenNodePorts, node_key);
  }
  return out;
}

using Chains = std::vector<std::pair<std::string, std::vector<Rule>>>;

// The rules of one Service; its endpoints are in the map `endpoints`, the first one at `key`.
class ChainWriter {
 public:
  ChainWriter(const ServicePlan& plan, const Range& pods, std::string endpoints, std::uint32_t key)
      : plan_(plan), pods_(pods), endpoints_(std::move(endpoints)) {
    for (const auto& list : plan.lists) {
      first_keys_.push_back(key);
      key += static_cast<std::uint32_t>(list.size());
    }
  }

  Chains run() {
    bool needs_sources = false;
    for (const PortPlan& port : plan_.ports) {
      if (uses_all(plan_, port)) add_choice("all/", port, port.anywhere);
      if (uses_here(plan_, port)) add_choice("here/", port, port.here);
      if (is_external(plan_, port) && !port.anywhere.empty())
        out_.emplace_back(chain_name("external/", plan_, port), external_rules(port));
      if (!checks_sources(plan_, port)) continue;
      needs_sources = true;
      out_.emplace_back(chain_name("balancer/", plan_, port),
                        std::vector{jump(sources_name(plan_)), go_to(chain_name("external/", plan_, port))});
    }
    if (needs_sources) out_.emplace_back(sources_name(plan_), source_rules());
    return std::move(out_);
  }

 private:
  // Returns one rule per prefix length, not per range, because in every transaction the kernel revalidates
  // these rules for each port that jumps to them.
  std::vector<Rule> source_rules() const {
    std::set<int> lengths;
    for (const Range& range : *plan_.sources) lengths.insert(range.length);
    std::vector<Rule> out;
    for (const int length : lengths) {
      out.push_back({LoadValue{key_of(plan_.cluster_ip), 0}, LoadField{PacketField::kSourceAddress, 1},
                     Bits{1, mask_of(length), key_of(Address{0})}, LoadValue{mask_of(length), 2},
                     InSet{kTables[kAllowedSources].name, 0}, Verdict{Verdict::kReturn, ""}});
    }
    out.push_back(Rule{Verdict{Verdict::kDrop, ""}});
    return out;
  }

  std::vector<Rule> external_rules(const PortPlan& port) const {
    const Rule to_all = go_to(chain_name("all/", plan_, port));
    if (!plan_.external_local)
      return {set_mark(kMasquerade) + to_all};  // answers must come back through this node
    // The Local policy preserves the source address of external clients. Pods and the node itself are
    // internal clients: they reach every endpoint, as through the ClusterIP.
    std::vector<Rule> out;
    if (pods_.length != 0) out.push_back(address_in(PacketField::kSourceAddress, pods_) + to_all);
    out.push_back(address_is_local(PacketField::kSourceAddress) + set_mark(kMasquerade) + to_all);
    // Without a local endpoint the packet is dropped, so that the load balancer tries another node.
    out.push_back(port.here.empty() ? Rule{Verdict{Verdict::kDrop, ""}}
                                    : go_to(chain_name("here/", plan_, port)));
    return out;
  }

  // Picks an endpoint at random. With session affinity, a known client gets its previous endpoint.
  void add_choice(const char* kind, const PortPlan& port, const std::vector<Choice>& choices) {
    std::vector<Rule> rules;
    if (plan_.affinity_s != 0) {
      const std::string map = clients_name(kind, plan_);
      std::set<std::uint16_t> ports;
      for (const Choice& choice : choices) {
        if (!ports.insert(choice.port).second) continue;
        rules.push_back(protocol_is(port.protocol) + load_client(port, choice) +
                        Rule{LookUp{map, 0, kEndpoint}} + remember_and_go(map));
      }
      add_picks(port, choices, map, rules);
    }
    add_picks(port, choices, "", rules);  // this also covers a full affinity map
    out_.emplace_back(chain_name(kind, plan_, port), std::move(rules));
  }

  // Adds one rule per endpoint list. Each rule takes its share of the connections that the earlier rules have
  // left. `clients` names the affinity map that records the choice, or is "".
  void add_picks(const PortPlan& port, const std::vector<Choice>& choices, const std::string& clients,
                 std::vector<Rule>& rules) const {
    // Forged addresses can fill the affinity map. A hash of the address then keeps a client at its endpoint.
    const bool by_hash = plan_.affinity_s != 0 && clients.empty();
    const auto pick = [by_hash](std::uint32_t count, std::uint32_t first, int to) {
      return by_hash ? kLoadSource + Rule{Hash{0, 1, count, to, first}}
                     : Rule{NumberGenerator{count, first, to}};
    };
    std::size_t rest = 0;
    for (const Choice& choice : choices) rest += plan_.lists[choice.list].size();
    for (const Choice& choice : choices) {
      const auto count = static_cast<std::uint32_t>(plan_.lists[choice.list].size());
      Rule rule;
      if (rest > count) {
        rule = pick(static_cast<std::uint32_t>(rest), 0, 0) +
               Rule{ToNetworkOrder{0}, Compare{Compare::kLess, 0, big_endian_32(count)}};
      }
      rest -= count;
      rule = std::move(rule) + protocol_is(port.protocol);
      if (!clients.empty()) rule = std::move(rule) + load_client(port, choice);
      rule = std::move(rule) + pick(count, first_keys_[choice.list], kEndpoint) +
             Rule{LookUp{endpoints_, kEndpoint, kEndpoint}};
      if (!clients.empty())
        rule = std::move(rule) + remember_and_go(clients);
      else
        rule = std::move(rule) + Rule{LoadValue{big_endian_16(choice.port), kEndpointPort},
                                      TranslateDestination{kEndpoint, kEndpointPort}};
      rules.push_back(std::move(rule));
    }
  }

  // Registers: the key of a client (kClientKey) takes 0 to 3, its last part is the endpoint's port.
  static constexpr int kEndpointPort = 3, kEndpoint = 4;

  static Rule load_client(const PortPlan& port, const Choice& choice) {
    return kLoadSource + Rule{LoadProtocol{1}, LoadValue{big_endian_16(port.port), 2},
                              LoadValue{big_endian_16(choice.port), kEndpointPort}};
  }

  Rule remember_and_go(const std::string& map) const {
    return {SetPriority{kEndpoint}, LoadPriority{kEndpoint},
            Remember{map, 0, kEndpoint, plan_.affinity_s * std::uint64_t{1000}},
            TranslateDestination{kEndpoint, kEndpointPort}};
  }

  const ServicePlan& plan_;
  const Range& pods_;
  const std::string endpoints_;  // the name of the endpoint map
  std::vector<std::uint32_t> first_keys_;
  Chains out_;
};

std::set<std::string> chain_names(const ServicePlan& plan) {
  std::set<std::string> out;
  for (const PortPlan& port : plan.ports) {
    if (uses_all(plan, port)) out.insert(chain_name("all/", plan, port));
    if (uses_here(plan, port)) out.insert(chain_name("here/", plan, port));
    if (is_external(plan, port) && !port.anywhere.empty()) out.insert(chain_name("external/", plan, port));
    if (checks_sources(plan, port)) out.insert({chain_name("balancer/", plan, port), sources_name(plan)});
  }
  return out;
}

std::size_t endpoints_in(const ServicePlan& plan) {
  std::size_t out = 0;
  for (const auto& list : plan.lists) out += list.size();
  return out;
}

}  // namespace

std::size_t choices_in(const ServicePlan& plan) {
  std::size_t out = 0;
  for (const PortPlan& port : plan.ports)
    out += (uses_all(plan, port) ? port.anywhere.size() : 0) + (uses_here(plan, port) ? port.here.size() : 0);
  return out;
}

std::map<std::string, ClientMap> client_maps(const ServicePlan& plan) {
  std::map<std::string, ClientMap> out;
  if (plan.affinity_s == 0) return out;
  for (const PortPlan& port : plan.ports) {
    if (uses_all(plan, port)) out.emplace(clients_name("all/", plan), &PortPlan::anywhere);
    if (uses_here(plan, port)) out.emplace(clients_name("here/", plan), &PortPlan::here);
  }
  return out;
}

std::string Changes::owner_of(std::size_t command) const {
  const auto found = std::upper_bound(ends.begin(), ends.end(), command,
                                      [](std::size_t wanted, const auto& end) { return wanted < end.first; });
  return found == ends.end() ? "" : found->second;
}

void Ruleset::reset(const ProxySettings& settings, Clients clients, Changes& out) {
  *this = {};
  settings_ = settings;
  clients_ = std::move(clients);
  // The table is added first, so that deleting it cannot fail. One transaction does all three steps, so no
  // packet passes in between.
  out.commands = {AddTable{}, DeleteTable{}, AddTable{}};
  add_shared_rules(settings, out.commands);
  out.ends = {{out.commands.size(), ""}};
}

void Ruleset::set_nodes(const std::set<Address>& nodes, Changes& out) {
  const std::string& set = kTables[kNodes].name;
  for (const Address address : nodes_) {
    if (!nodes.contains(address)) out.commands.push_back(DeleteElement{set, key_of(address)});
  }
  for (const Address address : nodes) {
    if (!nodes_.contains(address)) out.commands.push_back(AddElement{set, key_of(address), "", ""});
  }
  nodes_ = nodes;
  out.ends.emplace_back(out.commands.size(), "");
}

void Ruleset::set_containers(const std::vector<DockerNetwork>& containers, Changes& out) {
  if (containers == settings_.containers) return;
  settings_.containers = containers;
  for (const char* chain : {"cluster_ip_services", "from_outside", "strangers", "forged_containers"})
    out.commands.push_back(FlushChain{chain});
  add_clients(settings_, out.commands);
  drop_forged_containers(settings_, out.commands);
  out.ends.emplace_back(out.commands.size(), "");
}

void Ruleset::set(PlanPtr plan, Changes& out) {
  static const auto kNothing = std::make_shared<const ServicePlan>();
  const auto found = plans_.find(plan->name);
  const PlanPtr old_plan = found == plans_.end() ? kNothing : found->second;
  const EndpointRange place = add_endpoints(*plan, out.commands);
  change_chains(*old_plan, *plan, place, out.commands);
  change_rows(*old_plan, *plan, out.commands);
  out.ends.emplace_back(out.commands.size(), plan->name);

  if (const auto old_place = places_.find(plan->name); old_place != places_.end()) {
    young_.places.push_back(old_place->second);
    places_.erase(old_place);
  }
  if (place.count > 0) places_[plan->name] = place;
  if (plan->ports.empty())
    plans_.erase(plan->name);
  else
    plans_[plan->name] = std::move(plan);
}

Ruleset::EndpointRange Ruleset::add_endpoints(const ServicePlan& plan, Transaction& out) {
  const std::size_t count = endpoints_in(plan);
  if (count == 0) return {};
  const std::size_t choices = choices_in(plan);
  if (!endpoint_maps_.contains(last_map_) || next_key_ + count > kEndpointsPerMap ||
      last_map_choices_ + choices > kChoicesPerMap) {
    ++last_map_;
    next_key_ = 0;
    last_map_choices_ = 0;
    out.push_back(AddSet{endpoints_name(last_map_), {Part::kNumber}, {Part::kAddress}});
  }
  const EndpointRange place{last_map_, next_key_, count};
  endpoint_maps_[last_map_] += count;
  last_map_choices_ += choices;
  for (const auto& list : plan.lists) {
    for (const Address address : list)
      out.push_back(AddElement{endpoints_name(last_map_), host_order_32(next_key_++), key_of(address), ""});
  }
  return place;
}

// True when the kernel has this chain or set, because it is or was used.
bool Ruleset::exists(std::set<std::string> Unused::*kind, const std::string& name,
                     const std::set<std::string>& in_use) {
  const bool unused = (young_.*kind).erase(name) + (old_.*kind).erase(name) > 0;
  return unused || in_use.contains(name);
}

void Ruleset::change_chains(const ServicePlan& old_plan, const ServicePlan& plan, const EndpointRange& place,
                            Transaction& out) {
  std::set<std::string> old_maps, old_chains = chain_names(old_plan);
  for (const auto& [map, choices] : client_maps(old_plan)) old_maps.insert(map);
  for (const auto& [map, choices] : client_maps(plan)) {
    if (!exists(&Unused::sets, map, old_maps)) {
      out.push_back(AddSet{map, kClientKey, {Part::kAddress}, true});
      if (auto known = clients_.extract(map))
        for (AddElement& client : known.mapped()) out.push_back(std::move(client));
    }
    old_maps.erase(map);
  }
  Chains chains = ChainWriter(plan, settings_.pods, endpoints_name(place.map), place.first).run();
  for (const auto& [chain, rules] : chains) {
    if (exists(&Unused::chains, chain, old_chains))
      out.push_back(FlushChain{chain});
    else
      out.push_back(AddChain{chain, {}});
    old_chains.erase(chain);
  }
  for (auto& [chain, rules] : chains) {
    for (Rule& rule : rules) out.push_back(AddRule{chain, std::move(rule)});
  }
  young_.chains.merge(old_chains);
  young_.sets.merge(old_maps);
}

void Ruleset::change_rows(const ServicePlan& old_plan, const ServicePlan& plan, Transaction& out) {
  const auto winner = [this](const std::string& key) -> std::optional<std::string> {
    const auto found = claims_.find(key);
    if (found == claims_.end() || found->second.empty()) return std::nullopt;
    return found->second.begin()->second;
  };
  std::map<std::string, std::optional<std::string>> before;
  const std::vector<Row> old_rows = rows_of(old_plan);
  std::vector<Row> rows = rows_of(plan);
  for (const auto* list : {&old_rows, &std::as_const(rows)}) {
    for (const Row& row : *list) before.try_emplace(row.key, winner(row.key));
  }
  for (const Row& row : old_rows) claims_[row.key].erase(&old_plan);
  for (Row& row : rows) claims_[row.key].insert_or_assign(&plan, std::move(row.chain));
  for (const auto& [key, old_chain] : before) {
    const std::optional<std::string> chain = winner(key);
    const std::string& set = kTables[static_cast<std::size_t>(key[0])].name;
    if (chain != old_chain) {
      if (old_chain) out.push_back(DeleteElement{set, key.substr(1)});
      if (chain) out.push_back(AddElement{set, key.substr(1), "", *chain});
    }
    if (!chain) claims_.erase(key);
  }
}

void Ruleset::collect(Changes& out) {
  for (const std::string& chain : old_.chains) out.commands.push_back(DeleteChain{chain});
  for (const std::string& set : old_.sets) out.commands.push_back(DeleteSet{set});
  for (const EndpointRange& place : old_.places) {
    const std::string map = endpoints_name(place.map);
    for (std::uint32_t i = 0; i < place.count; ++i)
      out.commands.push_back(DeleteElement{map, host_order_32(place.first + i)});
    if ((endpoint_maps_[place.map] -= place.count) > 0) continue;
    endpoint_maps_.erase(place.map);
    out.commands.push_back(DeleteSet{map});
  }
  for (const std::string& chain : young_.chains) out.commands.push_back(FlushChain{chain});
  old_ = std::exchange(young_, {});
  out.ends.emplace_back(out.commands.size(), "");
}

}  // namespace coxswain::proxy
