// The proxy's nftables table as a value. It computes the commands that change the current table to match a
// new plan. Pure.
//
// shared_rules.cc describes the path of a packet. Each Service adds rows to a few shared maps, and chains
// with names like "all/NAMESPACE/NAME/tcp/80". A name cannot contain a slash, so no two Services ever have
// the same chain.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/netfilter/transaction.h"
#include "services/kube-proxy/plan.h"

namespace coxswain::proxy {

inline constexpr const char* kTable = "coxswain";  // an IPv4 table

// Commands, and the Service that each one belongs to.
struct Changes {
  netfilter::Transaction commands;
  // For each Service: the index after its last command, and its name.
  std::vector<std::pair<std::size_t, std::string>> ends;
  // Returns the name of the command's Service, or "" if it belongs to none.
  std::string owner_of(std::size_t command) const;
};

class Ruleset {
 public:
  using PlanPtr = std::shared_ptr<const ServicePlan>;

  // The entries of the session affinity maps (see client_maps()), by map name.
  using Clients = std::map<std::string, std::vector<netfilter::AddElement>>;

  // Appends the commands that replace the table with a table without Services. Call it first, and whenever
  // the kernel's table is unknown. New affinity maps are filled from `clients`.
  void reset(const ProxySettings& settings, Clients clients, Changes& out);
  // Updates the rules of one Service to match `plan`; a plan without ports removes them.
  void set(PlanPtr plan, Changes& out);
  // Says which addresses belong to nodes; there are none after a reset().
  void set_nodes(const std::set<Address>& nodes, Changes& out);
  void set_containers(const std::vector<DockerNetwork>& containers,
                      Changes& out);  // ProxySettings::containers
  // Deletes unused objects, in the second call after their last use. The delay is needed because packets
  // in flight still use them, and kernels before 6.2 release references late. Call it at most once a
  // second.
  void collect(Changes& out);

  const std::map<std::string, PlanPtr>& plans() const { return plans_; }

 private:
  // Sorts older Services first. When several Services want the same key, the first one gets it.
  struct ByAge {
    bool operator()(const ServicePlan* a, const ServicePlan* b) const {
      return std::tie(a->created_ms, a->name) < std::tie(b->created_ms, b->name);
    }
  };
  using Claimants =
      std::map<const ServicePlan*, std::string, ByAge>;  // the value is the claimant's target chain
  // The position of a Service's endpoints: one of the maps `endpoints/N`, and the first key in it. When the
  // kernel adds a rule that uses a map, it checks all elements, and when it adds an element, it checks all
  // such rules. So a single map for all endpoints would take quadratic time.
  struct EndpointRange {
    std::uint32_t map = 0, first = 0;
    std::size_t count = 0;
  };
  struct Unused {
    std::set<std::string> chains, sets;
    std::vector<EndpointRange> places;
  };

  EndpointRange add_endpoints(const ServicePlan& plan, netfilter::Transaction& out);
  void change_chains(const ServicePlan& old_plan, const ServicePlan& plan, const EndpointRange& place,
                     netfilter::Transaction& out);
  void change_rows(const ServicePlan& old_plan, const ServicePlan& plan, netfilter::Transaction& out);
  bool exists(std::set<std::string> Unused::*kind, const std::string& name,
              const std::set<std::string>& in_use);

  std::map<std::string, PlanPtr> plans_;
  ProxySettings settings_;
  std::set<Address> nodes_;
  Clients clients_;                                     // clients for maps that do not exist yet
  TextMap<EndpointRange> places_;                       // by Service
  TextMap<Claimants> claims_;                           // by set and key
  std::map<std::uint32_t, std::size_t> endpoint_maps_;  // the element count of each existing map
  std::uint32_t last_map_ = 0, next_key_ = 0;
  std::size_t last_map_choices_ = 0;
  Unused young_, old_;
};

// The number of choices for which the Service has rules. Each of these rules uses its map of endpoints.
std::size_t choices_in(const ServicePlan& plan);

// client_maps() returns the names of the session affinity maps, which remember the endpoint of each client. A
// ClientMap says which endpoints of a port (`anywhere` or `here`) such a map chooses from.
using ClientMap = std::vector<Choice> PortPlan::*;
std::map<std::string, ClientMap> client_maps(const ServicePlan& plan);

}  // namespace coxswain::proxy
