#include "services/kube-proxy/proxy.h"

#include <netinet/in.h>

#include <algorithm>
#include <tuple>

#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"

namespace coxswain::proxy {
namespace {

constexpr std::int64_t kVerifyMs = 4'500;   // how soon externally removed rules are restored
constexpr std::int64_t kCollectMs = 1'000;  // the minimum time before unused objects are deleted
// The limit for one transaction, which then briefly uses about 100 MB of memory.
constexpr std::size_t kMaxCommands = 500'000;
constexpr std::size_t kHuge = 10'000;  // a Service with more ports and endpoints counts as huge
// The kernel blocks a CPU for a whole transaction, and the rules of Services with many choices are slow.
constexpr std::size_t kManyChoices = 100, kMostSlowChoices = 4'000;
constexpr std::size_t kShareOfNamespace = 4'000;  // ports and endpoints in one call of sync()
constexpr std::size_t kMostClients = 200'000;     // session affinity clients copied to a new table
constexpr int kMaxAttempts = 10;

using Destination = std::pair<Address, std::uint16_t>;

// Calls visit(destination, port plan) for each destination that routes to a Service port; address 0 stands
// for a node port.
template <typename Visit>
void each_destination(const ServicePlan& plan, Visit&& visit) {
  for (const PortPlan& port : plan.ports) {
    visit(Destination{plan.cluster_ip, port.port}, port);
    for (const Address address : plan.external_ips) visit(Destination{address, port.port}, port);
    for (const Address address : port.balancer_ips) visit(Destination{address, port.port}, port);
    if (port.node_port != 0) visit(Destination{0, port.node_port}, port);
  }
}

template <typename Visit>
void each_udp_destination(const ServicePlan& plan, Visit&& visit) {
  each_destination(plan, [&](const Destination& where, const PortPlan& port) {
    if (port.protocol == IPPROTO_UDP) visit(where, port);
  });
}

std::string_view namespace_of(std::string_view service) { return service.substr(0, service.find('/')); }

bool has_udp(const ServicePlan& plan) {
  return std::any_of(plan.ports.begin(), plan.ports.end(),
                     [](const auto& port) { return port.protocol == IPPROTO_UDP; });
}

bool leads_to(const ServicePlan& plan, const PortPlan& port, const netfilter::Flow& flow) {
  if (std::ranges::binary_search(plan.keep_flows, flow.answers) &&
      port.udp_targets.contains(flow.answers_port))
    return true;
  for (const auto* choices : {&port.anywhere, &port.here}) {
    for (const Choice& choice : *choices) {
      const auto& list = plan.lists[choice.list];
      if (choice.port == flow.answers_port && std::ranges::binary_search(list, flow.answers)) return true;
    }
  }
  return false;
}

// Returns a predicate for clients whose endpoint is no longer in the plan for that Service port.
std::function<bool(const AffinityEntry&)> stale_clients(const ServicePlan& plan, ClientMap choices) {
  using Way = std::tuple<std::uint8_t, std::uint16_t, std::uint16_t>;  // protocol, port, endpoint's port
  std::map<Way, std::vector<const std::vector<Address>*>> ways;
  for (const PortPlan& port : plan.ports) {
    for (const Choice& choice : port.*choices)
      ways[{port.protocol, port.port, choice.port}].push_back(&plan.lists[choice.list]);
  }
  return [ways = std::move(ways)](const AffinityEntry& client) {
    const auto way = ways.find({client.protocol, client.port, client.endpoint_port});
    return way == ways.end() || std::none_of(way->second.begin(), way->second.end(), [&](const auto* list) {
             return std::binary_search(list->begin(), list->end(), client.endpoint);
           });
  };
}

std::size_t size_of(const ServicePlan& plan) {
  std::size_t out = plan.ports.size() + (plan.sources ? plan.sources->size() : 0);
  for (const auto& list : plan.lists) out += list.size();
  return out;
}

}  // namespace

Result<void> Proxy::sync(const ProxySettings& settings, const std::vector<ServiceInput>& changed,
                         std::int64_t now_ms) {
  const bool plan_all = settings != settings_;
  // Too many rules depend on these values, so a change rebuilds the table.
  if (settings.pods != settings_.pods || settings.services != settings_.services) standing_ = false;
  settings_ = settings;
  for (const ServiceInput& input : changed) {
    Known& known = services_[input.name];
    known.input = input;
    if (!plan_all) replan(known);
  }
  if (plan_all) {
    for (auto& [name, known] : services_) replan(known);
  }
  if (standing_)
    verify(now_ms);
  else
    verified_ms_ = now_ms;
  COX_RETURN_IF_ERROR(apply());
  std::erase_if(services_, [this](const auto& entry) {
    return !entry.second.input.service && !before_.contains(entry.first);
  });
  collect(now_ms);
  forget_udp(now_ms);
  forget_clients();
  return {};
}

void Proxy::replan(Known& known) {
  ServicePlan plan;
  if (known.input.service) plan = plan_service(*known.input.service, known.input.slices, settings_);
  plan.name = known.input.name;
  if (known.plan && *known.plan == plan) return;
  const bool news = !plan.left_out.empty() && (!known.plan || known.plan->left_out != plan.left_out);
  if (news) complaints_.push_back({known.input.service, "left out: " + join(plan.left_out, "; ")});
  if (before_.try_emplace(known.input.name, known.plan).second) known.turn = ++last_turn_;
  known.plan = std::make_shared<const ServicePlan>(std::move(plan));
  known.refused = false;
}

// Returns the oldest changed Services of each namespace, until they exceed kShareOfNamespace. Also returns
// any Service whose old destination moves to another namespace now; otherwise its pods would receive that
// namespace's traffic.
std::vector<std::string> Proxy::next_changes() const {
  std::map<std::uint64_t, const std::string*> by_turn;
  for (const auto& [name, old_plan] : before_) by_turn.emplace(services_.at(name).turn, &name);
  std::map<std::string_view, std::size_t> taken;  // by namespace
  std::vector<std::string> out, waiting;
  for (const auto& [turn, name] : by_turn) {
    std::size_t& sum = taken[namespace_of(*name)];
    (sum < kShareOfNamespace ? out : waiting).push_back(*name);
    const PlanPtr& old_plan = before_.at(*name);
    sum += std::max(size_of(*services_.at(*name).plan), old_plan ? size_of(*old_plan) : 0);
  }
  if (waiting.empty()) return out;
  std::map<Destination, std::set<std::string_view>> wanted;  // the namespaces that want each destination
  for (const std::string& name : out) {
    const ServicePlan& plan = *services_.at(name).plan;
    each_destination(plan, [&](const Destination& where, const PortPlan&) {
      wanted[where].insert(namespace_of(plan.name));
    });
  }
  for (const std::string& name : waiting) {
    const PlanPtr& old_plan = before_.at(name);
    if (!old_plan) continue;
    bool is_in_the_way = false;
    each_destination(*old_plan, [&](const Destination& where, const PortPlan&) {
      const auto by = wanted.find(where);
      is_in_the_way =
          is_in_the_way || (by != wanted.end() && by->second.size() > by->second.count(namespace_of(name)));
    });
    if (is_in_the_way) out.push_back(name);
  }
  return out;
}

Result<void> Proxy::apply() {
  if (standing_) {
    const std::vector<std::string> names = next_changes();
    std::vector<PlanPtr> plans;
    for (const std::string& name : names) plans.push_back(services_.at(name).plan);
    Changes changes;
    ruleset_.set_nodes(settings_.nodes, changes);
    ruleset_.set_containers(settings_.containers, changes);
    const auto done = set_all(std::move(plans), changes);
    if (done.ok()) {
      for (const std::string& name : names) note_applied(name);
      return {};
    }
    log_warning("nftables rejected a change: replacing the whole table", {{"error", done.error().message}});
    leave_out_refused(changes, done.error());
    standing_ = false;
  }
  COX_RETURN_IF_ERROR(rebuild());
  while (!before_.empty()) note_applied(std::string(before_.begin()->first));
  return {};
}

// Records which UDP flows and session affinity entries may be stale after this Service's plan has changed.
void Proxy::note_applied(const std::string& name) {
  const PlanPtr old_plan = before_.extract(name).mapped();
  if (has_udp(*services_.at(name).plan) || (old_plan && has_udp(*old_plan)))
    dumps_.request(std::string(namespace_of(name)));
  // The affinity maps of the new plan are checked, because that plan may reuse a map that was filled before
  // the old plan was applied.
  for (const auto& [map, choices] : client_maps(*services_.at(name).plan)) clients_to_forget_[map] = name;
  if (!old_plan) return;
  each_udp_destination(*old_plan, [&](const Destination& where, const PortPlan&) { old_udp_.insert(where); });
}

Result<void, netfilter::Failure> Proxy::commit(const Changes& changes) {
  if (changes.commands.empty()) return {};
  return dataplane_.commit(changes.commands);
}

// Applies small Services first, and each huge one separately, so that it does not delay the others. After a
// failure, `changes` holds the refused transaction.
Result<void, netfilter::Failure> Proxy::set_all(std::vector<PlanPtr> plans, Changes& changes) {
  std::stable_sort(plans.begin(), plans.end(),
                   [](const PlanPtr& a, const PlanPtr& b) { return size_of(*a) < size_of(*b); });
  std::size_t slow_choices = 0;
  for (const PlanPtr& plan : plans) {
    if (changes.commands.size() > kMaxCommands || size_of(*plan) > kHuge || slow_choices > kMostSlowChoices) {
      if (auto done = commit(changes); !done.ok()) return done;
      changes = {};
      slow_choices = 0;
    }
    if (const std::size_t choices = choices_in(*plan); choices > kManyChoices) slow_choices += choices;
    ruleset_.set(plan, changes);
  }
  return commit(changes);
}

// Reads the affinity clients from the table that is about to be replaced, which may be an earlier
// kube-proxy's.
Ruleset::Clients Proxy::remembered_clients() {
  Ruleset::Clients out;
  std::size_t sum = 0;
  for (const auto& [name, known] : services_) {
    for (const auto& [map, choices] : client_maps(*known.plan)) {
      if (sum > kMostClients) return out;
      auto clients = dataplane_.remembered(map, stale_clients(*known.plan, choices));
      sum += clients.size();
      if (!clients.empty()) out[map] = std::move(clients);
    }
  }
  return out;
}

Result<void> Proxy::rebuild() {
  const Ruleset::Clients clients = remembered_clients();
  for (int attempt = 0; attempt < kMaxAttempts; ++attempt) {
    std::vector<PlanPtr> plans;
    for (const auto& [name, known] : services_) {
      if (!known.refused && !known.plan->ports.empty()) plans.push_back(known.plan);
    }
    Changes changes;
    ruleset_.reset(settings_, clients, changes);
    ruleset_.set_nodes(settings_.nodes, changes);
    const auto done = set_all(std::move(plans), changes);
    standing_ = done.ok();
    if (standing_) return {};
    if (!leave_out_refused(changes, done.error())) return Error(done.error());
  }
  return make_error(ErrorCode::kInternal, "nftables refuses the rules of too many Services");
}

// Returns false if none of the refused commands belongs to a Service.
bool Proxy::leave_out_refused(const Changes& changes, const netfilter::Failure& failure) {
  bool any = false;
  for (const std::size_t command : failure.refused) {
    const auto found = services_.find(changes.owner_of(command));
    if (found == services_.end()) continue;
    any = true;
    if (std::exchange(found->second.refused, true) || !found->second.input.service) continue;
    complaints_.push_back({found->second.input.service, "not routed on this node: nftables refuses to " +
                                                            netfilter::to_string(changes.commands[command])});
  }
  return any;
}

void Proxy::verify(std::int64_t now_ms) {
  if (now_ms - verified_ms_ < kVerifyMs) return;
  verified_ms_ = now_ms;
  const auto intact = dataplane_.intact();
  if (!intact.ok() || *intact) return;  // after an error, check again next time
  log_warning("another program removed rules of Services: restoring them", {});
  standing_ = false;
}

void Proxy::collect(std::int64_t now_ms) {
  if (now_ms - collected_ms_ < kCollectMs) return;
  collected_ms_ = now_ms;
  Changes changes;
  ruleset_.collect(changes);
  const auto done = commit(changes);
  if (done.ok()) return;
  log_warning("cannot delete rules that are not used any more: replacing the whole table",
              {{"error", done.error().message}});
  standing_ = false;  // the next sync() replaces the table
}

// A UDP flow keeps its first destination, even if that endpoint is gone or the Service had no rule when the
// flow began.
void Proxy::forget_udp(std::int64_t now_ms) {
  dump_in_ms_ = dumps_.wait_ms(now_ms);
  if (dump_in_ms_ != 0) return;
  dump_in_ms_.reset();  // after a failure, the next regular sync() tries again
  std::map<Destination, std::pair<const ServicePlan*, const PortPlan*>> known;
  for (const auto& named : ruleset_.plans()) {
    const ServicePlan* plan = named.second.get();
    each_udp_destination(*plan, [&](const Destination& where, const PortPlan& port) {
      known.try_emplace(where, plan, &port);
    });
  }
  const auto is_stale = [&](const Destination& where, const netfilter::Flow& flow) {
    const auto found = known.find(where);
    if (found == known.end()) return old_udp_.contains(where);
    return !leads_to(*found->second.first, *found->second.second, flow);
  };
  const auto done = dataplane_.forget_udp([&](const netfilter::Flow& flow) {
    const Destination service{flow.destination, flow.port}, node_port{0, flow.port};
    const bool is_node_port = settings_.nodes.contains(flow.destination) && known.contains(node_port);
    if (!is_node_port && (known.contains(service) || old_udp_.contains(service)))
      return is_stale(service, flow);
    // A node port may be reached by any address of this machine. An untranslated flow to such an address
    // began before the port had a rule.
    const bool is_to_machine = settings_.own.contains(flow.destination) && known.contains(node_port);
    return (is_to_machine || flow.destination != flow.answers) && is_stale(node_port, flow);
  });
  if (!done.ok())
    return log_warning("cannot check conntrack for stale UDP flows", {{"error", done.error().message}});
  dumps_.note_dump(now_ms);
  old_udp_.clear();
}

void Proxy::forget_clients() {
  std::erase_if(clients_to_forget_, [&](const auto& entry) {
    const auto& [map, service] = entry;
    const auto plan = ruleset_.plans().find(service);
    if (plan == ruleset_.plans().end()) return true;
    const auto maps = client_maps(*plan->second);
    const auto found = maps.find(map);
    if (found == maps.end()) return true;
    const auto done = dataplane_.forget_clients(map, stale_clients(*plan->second, found->second));
    if (!done.ok())
      log_warning("clients may still be routed to an old endpoint",
                  {{"map", map}, {"error", done.error().message}});
    return done.ok();
  });
}

}  // namespace coxswain::proxy
