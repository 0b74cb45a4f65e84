#include "libs/registry/system/service_addresses.h"

#include <algorithm>
#include <map>
#include <set>

#include "libs/api/meta/names.h"
#include "libs/api/rules/service_cidr.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::registry {
namespace {

constexpr const char* kPortProtocols[] = {"TCP", "UDP", "SCTP"};

bool uses_cluster_ip(const std::string& type) { return type != "ExternalName"; }
bool uses_node_ports(const json::Value& spec) {
  const std::string type = spec.get_string("type", "ClusterIP");
  return type == "NodePort" || type == "LoadBalancer";
}
// Whether ports without a node port get one. With allocateLoadBalancerNodePorts: false, a load balancer has
// only the node ports that its spec names.
bool wants_node_ports(const json::Value& spec) {
  return spec.get_string("type") == "NodePort" || spec.get_bool("allocateLoadBalancerNodePorts", true);
}

std::string cluster_ip_claim(const std::string& ip) { return std::string(kClusterIpClaim) + ip; }
std::string node_port_claim(const std::string& protocol, std::int64_t port) {
  return "nodeport/" + protocol + "/" + std::to_string(port);
}

// Returns the claims for a Service's cluster IP and node ports. `service` may be null.
std::set<std::string> claims_of(const json::Value* service) {
  std::vector<std::string> claims;
  if (service != nullptr) service_claims(*service, claims);
  return {claims.begin(), claims.end()};
}

// Whether one of the claims is for this number, for any protocol: a port may change its protocol, and keeps
// its number then.
bool has_port(const std::set<std::string>& claims, std::int64_t number) {
  const auto is_claimed = [&](const char* protocol) {
    return claims.count(node_port_claim(protocol, number)) != 0;
  };
  return std::ranges::any_of(kPortProtocols, is_claimed);
}

// Returns the offset at which the search for a free value starts. The offsets are spread out, so that
// concurrent creations rarely conflict. They are derived from the object instead of being random, so that the
// function stays pure.
std::uint32_t start_of(const json::Value& service, std::uint32_t span) {
  return span == 0 ? 0 : fnv1a_32(service.get_string_path({"metadata", "uid"})) % span;
}

void refuse(Causes& out, std::string field, const std::string& value, const std::string& why) {
  out.push_back({"FieldValueInvalid", "Invalid value: " + value + ": " + why, std::move(field)});
}

// The lower band is left for addresses that users choose (KEP-3070): min(max(16, size/16), 256).
std::uint32_t reserved_band(std::uint32_t size) {
  if (size < 32) return 0;
  return std::min<std::uint32_t>(std::max<std::uint32_t>(16, size / 16), 256);
}

// A quick search tries only a few addresses. Returns "" if no address was found.
std::string pick_in_range(const Ipv4Range& range, const json::Value& service, const ClaimTaken& taken,
                          bool is_quick) {
  constexpr std::uint32_t kQuickTries = 256;
  const std::uint32_t usable = range.size() - 2;  // excludes the network and broadcast addresses
  const std::uint32_t band = reserved_band(usable);
  const std::uint32_t span = usable - band;
  const std::uint32_t start = start_of(service, span);
  const auto free_in = [&](std::uint32_t first, std::uint32_t count, std::uint32_t from) -> std::string {
    for (std::uint32_t i = 0; i < count && (!is_quick || i < kQuickTries); ++i) {
      const std::string ip = ipv4_text(range.network + 1 + first + (from + i) % count);
      if (!taken(cluster_ip_claim(ip))) return ip;
    }
    return {};
  };
  std::string ip = free_in(band, span, start);
  if (ip.empty() && band > 0 && !is_quick) ip = free_in(0, band, 0);
  return ip;
}

// All ranges get a quick search first, so that a full range does not slow down each new Service.
std::string pick_cluster_ip(const std::vector<Ipv4Range>& ranges, const json::Value& service,
                            const ClaimTaken& taken) {
  for (const bool is_quick : {true, false}) {
    for (const Ipv4Range& range : ranges) {
      if (std::string ip = pick_in_range(range, service, taken, is_quick); !ip.empty()) return ip;
    }
  }
  return {};
}

void drop_cluster_ip(json::Value& spec) {
  for (const char* key : {"clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"}) spec.erase(key);
}

// Rejects IP family settings that a single-stack cluster cannot provide.
void check_families(const json::Value& spec, Causes& out) {
  std::size_t index = 0;
  for (const json::Value& family : json::list_at(spec, "ipFamilies")) {
    const std::string at = "spec.ipFamilies[" + std::to_string(index++) + "]";
    if (family == json::Value("IPv6")) refuse(out, at, "\"IPv6\"", "not configured on this cluster");
  }
  if (spec.get_string("ipFamilyPolicy") == "RequireDualStack") {
    refuse(out, "spec.ipFamilyPolicy", "\"RequireDualStack\"",
           "this cluster is not configured for dual-stack services");
  }
}

// A headless Service without a selector needs no address of the cluster, so it may have both families, and
// has them by default.
void complete_families(const json::Value* old, bool may_have_both, json::Value& spec, Causes& out) {
  std::string policy = spec.get_string("ipFamilyPolicy");
  if (policy.empty() && old != nullptr) policy = old->get_string_path({"spec", "ipFamilyPolicy"});
  if (policy.empty()) policy = may_have_both ? "RequireDualStack" : "SingleStack";
  json::Array families = json::list_at(spec, "ipFamilies");
  const auto refuse_policy = [&](const char* why) {
    refuse(out, "spec.ipFamilyPolicy", json::write(policy), why);
  };
  if (may_have_both && policy != "SingleStack" && old != nullptr && families.size() == 1 &&
      json::list_at_path(*old, {"spec", "ipFamilies"}).size() == 2)
    refuse_policy("must be 'SingleStack' to release the secondary IP family");
  if (families.empty()) families.emplace_back("IPv4");
  if (policy == "SingleStack" || (policy == "PreferDualStack" && !may_have_both)) {
    if (old != nullptr && families == json::list_at_path(*old, {"spec", "ipFamilies"})) families.resize(1);
  } else if (may_have_both && families.size() == 1) {
    families.emplace_back(families.front() == json::Value("IPv4") ? "IPv6" : "IPv4");
  }
  if (policy == "SingleStack" && families.size() == 2)
    refuse_policy("must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified");
  spec.set("ipFamilies", std::move(families));
  // An empty string stays, and validation refuses it.
  if (spec.find("ipFamilyPolicy") == nullptr) spec.set("ipFamilyPolicy", policy);
}

std::string first_ip(const json::Value& spec) {
  const json::Array& ips = json::list_at(spec, "clusterIPs");
  return ips.empty() || !ips.front().is_string() ? std::string() : ips.front().as_string();
}

// clusterIP and clusterIPs[0] are two names for one value. The field that the user changed wins.
std::string wanted_ip(const json::Value* old, const json::Value& spec, Causes& out) {
  const std::string single = spec.get_string("clusterIP");
  const std::string listed = first_ip(spec);
  const json::Array& all = json::list_at(spec, "clusterIPs");
  if (old == nullptr && single.empty() && !all.empty())
    refuse(out, "spec.clusterIPs", "[\"" + listed + "\"]", "must be empty when `clusterIP` is not specified");
  // Validation sees only the list that the allocation writes.
  for (std::size_t i = 0; i < all.size() && !out.full(); ++i) {
    if (!all[i].is_string() || all[i] == json::Value("None")) continue;
    for (const std::string& why : api::check_ip(all[i].as_string()))
      refuse(out, "spec.clusterIPs[" + std::to_string(i) + "]", json::write_start(all[i], 256), why);
  }
  if (single.empty() || listed.empty() || single == listed) return single.empty() ? listed : single;
  if (old == nullptr) {
    refuse(out, "spec.clusterIPs", "[\"" + listed + "\"]", "first value must match `clusterIP`");
    return single;
  }
  return single == old->get_string_path({"spec", "clusterIP"}) ? listed : single;
}

// Pods reach the API at the first address of the range. It stays reserved even while the Service `kubernetes`
// is missing.
bool is_kept_for_api(const Context& context, const json::Value& service, const std::string& claim) {
  const std::optional<Ipv4Range> range = parse_service_range(context.settings->service_cluster_ip_range);
  return range && claim == cluster_ip_claim(ipv4_text(range->network + 1)) &&
         !(service.get_string_path({"metadata", "namespace"}) == "default" &&
           service.get_string_path({"metadata", "name"}) == "kubernetes");
}

// The address of the cluster DNS is always reserved for a Service in kube-system that requests it.
bool is_kept_for_dns(const Context& context, const json::Value& service, const std::string& claim) {
  const std::string ip = name_server_address(*context.settings);
  const json::Value* spec = service.find("spec");
  return claim == cluster_ip_claim(ip) &&
         !(service.get_string_path({"metadata", "namespace"}) == "kube-system" && spec != nullptr &&
           (spec->get_string("clusterIP") == ip || first_ip(*spec) == ip));
}

void allocate_cluster_ip(const Context& context, const json::Value* old, json::Value& service,
                         const ClaimTaken& taken, Causes& out) {
  json::Value& spec = service["spec"];
  if (!uses_cluster_ip(spec.get_string("type", "ClusterIP"))) {
    // Drops an address that is left over from the previous type, or that an earlier release accepted. A newly
    // requested address stays, so that validation rejects it.
    const std::string asked = spec.get_string("clusterIP");
    const bool was_there =
        old != nullptr && (uses_cluster_ip(old->get_string_path({"spec", "type"})) ||
                           (!asked.empty() && asked == old->get_string_path({"spec", "clusterIP"})));
    if (was_there) drop_cluster_ip(spec);
    return;
  }
  std::string ip = wanted_ip(old, spec, out);
  // If the old type uses no cluster IP, the old clusterIP may be any unvalidated string.
  const bool had_ip = old != nullptr && uses_cluster_ip(old->get_string_path({"spec", "type"}));
  const std::string old_ip = had_ip ? old->get_string_path({"spec", "clusterIP"}) : "";
  if (ip.empty() && !old_ip.empty()) ip = old_ip;
  const bool may_have_both = ip == "None" && spec.find("selector") == nullptr;
  complete_families(had_ip ? old : nullptr, may_have_both, spec, out);
  if (!may_have_both && out.empty()) check_families(spec, out);
  if (!out.empty()) return;
  const std::vector<Ipv4Range> ranges = cluster_ip_ranges(context);
  if (ip.empty()) {
    ip = pick_cluster_ip(ranges, service, taken);
    if (ip.empty()) {
      return refuse(out, "spec.clusterIPs", "[]",
                    "failed to allocate IP: range is full; create a ServiceCIDR to add addresses");
    }
  } else if (ip != "None" && ip != old_ip) {
    const std::optional<std::uint32_t> parsed = parse_ipv4(ip);
    const std::string shown = "[\"" + ip + "\"]";
    if (!parsed) {
      out.push_back({"FieldValueInvalid",
                     "Invalid value: \"" + ip + "\": must be a valid IP address, (e.g. 10.9.8.7)",
                     "spec.clusterIPs[0]"});
      return;
    }
    // The first and the last address of a range are not used.
    if (std::ranges::none_of(ranges, [&](const Ipv4Range& range) {
          return range.contains(*parsed - 1) && range.contains(*parsed + 1);
        })) {
      return refuse(out, "spec.clusterIPs", shown,
                    "failed to allocate IP " + ip + ": the provided IP (" + ip +
                        ") is not in the valid range. The range of valid IPs is " +
                        context.settings->service_cluster_ip_range +
                        (ranges.size() > 1 ? " or another ServiceCIDR" : ""));
    }
    if (taken(cluster_ip_claim(ip)) && claims_of(old).count(cluster_ip_claim(ip)) == 0) {
      return refuse(out, "spec.clusterIPs", shown,
                    "failed to allocate IP " + ip + ": provided IP is already allocated");
    }
  }
  spec.set("clusterIP", ip);
  spec.set("clusterIPs", json::Value::array({ip}));
}

constexpr std::int64_t kKeptPorts = 256;
constexpr std::int64_t kKeptForNamespace = 32;

// Returns the first reserved port. It is past the end of the range if the range is too small to reserve any.
std::int64_t first_kept_port(const ClusterSettings& settings) {
  const bool small = settings.node_port_last - settings.node_port_first < 4 * kKeptPorts;
  return settings.node_port_last + 1 - (small ? 0 : kKeptPorts);
}

std::string not_in_range(std::int64_t first, std::int64_t count) {
  return "provided port is not in the valid range. The range of valid ports is " + std::to_string(first) +
         "-" + std::to_string(first + count - 1);
}

// Allocates node ports to one Service. Each protocol's search resumes where it stopped: a port that was in
// use counts as used for the rest of the request.
class NodePorts {
 public:
  NodePorts(const Context& context, const json::Value* old, const json::Value& service,
            const ClaimTaken& taken)
      : first_(context.settings->node_port_first),
        kept_(first_kept_port(*context.settings)),
        count_(context.settings->node_port_last - first_ + 1),
        start_(start_of(service, static_cast<std::uint32_t>(count_))),
        taken_(taken),
        owned_(claims_of(old)) {}

  // A Service keeps its node ports when the cluster's port range changes.
  bool may_have(const std::string& protocol, std::int64_t number) const {
    return (number >= first_ && number < first_ + count_) ||
           owned_.count(node_port_claim(protocol, number)) != 0;
  }

  std::string why_not_in_range() const { return not_in_range(first_, count_); }
  // Why a port that the user has chosen cannot be taken.
  std::string why_not(std::int64_t number) const {
    const std::string taken = "provided port is already allocated";
    if (number < kept_) return taken;
    return taken + ", or this namespace has " + std::to_string(kKeptForNamespace) +
           " of the node ports from " + std::to_string(kept_) +
           " on, and may not have more of them: choose a lower one";
  }

  // Returns false if another Service, or an earlier port of this Service, has the number.
  bool take(const std::string& protocol, std::int64_t number) {
    const std::string claim = node_port_claim(protocol, number);
    if (mine_.count(claim) != 0 || (owned_.count(claim) == 0 && taken_(claim))) return false;
    mine_.insert(claim);
    return true;
  }
  // Allocates a node port that is in neither the old nor the new Service, because another port or the health
  // check may keep an old number. Returns 0 if the range is full.
  std::int64_t take_any(const std::string& protocol) {
    std::int64_t& tried = tried_[protocol];
    while (tried < count_) {
      const std::int64_t candidate = first_ + (start_ + tried++) % count_;
      if (!has_port(owned_, candidate) && !has_port(mine_, candidate) && take(protocol, candidate))
        return candidate;
    }
    return 0;
  }

 private:
  const std::int64_t first_;
  const std::int64_t kept_;  // the first reserved port
  const std::int64_t count_;
  const std::int64_t start_;
  const ClaimTaken& taken_;
  const std::set<std::string> owned_;  // the Service's claims before this write
  std::set<std::string> mine_;         // the Service's claims after this write
  std::map<std::string, std::int64_t> tried_;
};

void allocate_node_port(json::Value& port, std::int64_t number, const std::string& field, NodePorts& range,
                        Causes& out) {
  const std::string protocol = port.get_string("protocol", "TCP");
  if (number == 0) {
    number = range.take_any(protocol);
    if (number == 0) return refuse(out, field, "0", "failed to allocate a nodePort: range is full");
  } else if (!range.may_have(protocol, number)) {
    return refuse(out, field, std::to_string(number), range.why_not_in_range());
  } else if (!range.take(protocol, number)) {
    return refuse(out, field, std::to_string(number), range.why_not(number));
  }
  port.set("nodePort", number);
}

// A port that omits its node port keeps the node port of the old port with the same name, unless another port
// now uses it. External clients depend on that number.
void keep_node_ports(const json::Array& before, json::Array& ports) {
  std::map<std::string, std::int64_t> numbers;  // by the name of the port
  for (const json::Value& port : before) numbers.emplace(port.get_string("name"), port.get_int("nodePort"));
  const auto claim = [](const json::Value& port, std::int64_t number) {
    return node_port_claim(port.get_string("protocol", "TCP"), number);
  };
  std::set<std::string> used;
  for (const json::Value& port : ports) used.insert(claim(port, port.get_int("nodePort")));
  for (json::Value& port : ports) {
    const auto known = numbers.find(port.get_string("name"));
    if (port.get_int("nodePort") != 0 || known == numbers.end() || known->second == 0) continue;
    if (used.insert(claim(port, known->second)).second) port.set("nodePort", known->second);
  }
}

// The new type has no node ports. Numbers that the Service did not have before are refused by the validation.
void release_node_ports(const json::Array& before, json::Array& ports) {
  std::set<std::int64_t> numbers;
  for (const json::Value& port : before) numbers.insert(port.get_int("nodePort"));
  for (json::Value& port : ports) {
    if (numbers.contains(port.get_int("nodePort"))) port.erase("nodePort");
  }
}

// The protocol is not validated yet, so it can be any string. Searching for a free node port for each
// distinct string could take hours.
bool has_known_protocol(const json::Value& port) {
  return std::ranges::count(kPortProtocols, port.get_string("protocol", "TCP")) != 0;
}

void allocate_node_ports(const Context& context, const json::Value* old, json::Value& service,
                         const ClaimTaken& taken, Causes& out) {
  json::Value& spec = service["spec"];
  json::Value* ports = spec.find("ports");
  if (ports == nullptr || !ports->is_array()) return;
  const json::Value* old_spec = old == nullptr ? nullptr : old->find("spec");
  const json::Value* before = old_spec == nullptr ? nullptr : old_spec->find("ports");
  const bool had = before != nullptr && before->is_array() && uses_node_ports(*old_spec);
  if (!uses_node_ports(spec)) {
    if (had) release_node_ports(before->as_array(), ports->as_array());
    return;
  }
  if (had && wants_node_ports(spec)) keep_node_ports(before->as_array(), ports->as_array());
  NodePorts range(context, old, service, taken);
  std::map<std::int64_t, std::int64_t> numbers;  // maps each port to its node port
  // Explicit node ports are taken first, before free ones are allocated for the other ports.
  for (const bool has_number : {true, false}) {
    std::size_t index = 0;
    for (json::Value& port : ports->as_array()) {
      const std::string field = "spec.ports[" + std::to_string(index++) + "].nodePort";
      const std::int64_t number = port.get_int("nodePort");
      if ((number != 0) != has_number || (!has_number && !wants_node_ports(spec))) continue;
      if (!has_known_protocol(port)) continue;
      // Ports that differ only in their protocol share a node port, such as DNS over TCP and UDP.
      const auto same = numbers.find(port.get_int("port"));
      if (!has_number && same != numbers.end() &&
          range.take(port.get_string("protocol", "TCP"), same->second))
        port.set("nodePort", same->second);
      else
        allocate_node_port(port, number, field, range, out);
      numbers.emplace(port.get_int("port"), port.get_int("nodePort"));
    }
  }
}

bool needs_health_check(const json::Value& spec) {
  return spec.get_string("type") == "LoadBalancer" && spec.get_string("externalTrafficPolicy") == "Local";
}

void allocate_health_check(const Context& context, const json::Value* old, json::Value& service,
                           const ClaimTaken& taken, Causes& out) {
  json::Value& spec = service["spec"];
  const json::Value* old_spec = old == nullptr ? nullptr : old->find("spec");
  const std::int64_t before = old_spec == nullptr ? 0 : old_spec->get_int("healthCheckNodePort");
  std::int64_t number = spec.get_int("healthCheckNodePort");
  if (!needs_health_check(spec)) {
    // The old health check port is no longer needed.
    if (number != 0 && number == before) spec.erase("healthCheckNodePort");
    return;
  }
  if (number == 0) number = before;
  const std::int64_t first = context.settings->node_port_first;
  const std::int64_t count = context.settings->node_port_last - first + 1;
  const std::set<std::string> mine = claims_of(&service);
  const std::set<std::string> owned = claims_of(old);
  const auto busy = [&](std::int64_t candidate) {
    const std::string claim = node_port_claim("TCP", candidate);
    return (number == 0 && has_port(mine, candidate)) || (taken(claim) && owned.count(claim) == 0);
  };
  const std::string field = "spec.healthCheckNodePort";
  const bool is_new = number != 0 && number != before;
  // The port must be in the node port range. Otherwise the Service could later turn it into a node port, and
  // take over the port of a host process on all nodes.
  if (is_new && (number < first || number >= first + count))
    return refuse(out, field, std::to_string(number), not_in_range(first, count));
  if (is_new && busy(number))
    return refuse(out, field, std::to_string(number), "provided port is already allocated");
  const std::uint32_t start = start_of(service, static_cast<std::uint32_t>(count));
  for (std::int64_t i = 0; i < count && number == 0; ++i) {
    const std::int64_t candidate = first + (start + i) % count;
    if (!busy(candidate)) number = candidate;
  }
  spec.set("healthCheckNodePort", number);
}

}  // namespace

std::optional<Ipv4Range> parse_service_range(std::string_view cidr) {
  const Ipv4Range range = Ipv4Range::parse(cidr);
  if (!api::is_usable_service_range(range)) return std::nullopt;
  return range;
}

std::vector<Ipv4Range> cluster_ip_ranges(const Context& context) {
  std::vector<Ipv4Range> ranges;
  const auto add = [&ranges](const std::string& text) {
    const std::optional<Ipv4Range> range = parse_service_range(text);
    const auto covers = [&](const Ipv4Range& other) {
      return other.length <= range->length && other.contains(range->network);
    };
    if (range && std::ranges::none_of(ranges, covers)) ranges.push_back(*range);
  };
  add(context.settings->service_cluster_ip_range);
  std::ranges::for_each(context.service_cidrs, add);
  return ranges;
}

Result<Ipv4Range> service_range(const ClusterSettings& settings) {
  const std::string& text = settings.service_cluster_ip_range;
  if (const std::optional<Ipv4Range> range = parse_service_range(text)) return *range;
  return make_error(
      ErrorCode::kInvalidArgument,
      "--service-cluster-ip-range must be an IPv4 range like 10.96.0.0/16, not \"" + text + "\"");
}

std::string name_server_address(const ClusterSettings& settings) {
  const std::optional<Ipv4Range> range = parse_service_range(settings.service_cluster_ip_range);
  return range ? ipv4_text(range->network + 10) : "";
}

void service_claims(const json::Value& service, std::vector<std::string>& out) {
  const json::Value* spec = service.find("spec");
  if (spec == nullptr) return;
  const std::string ip = spec->get_string("clusterIP");
  if (!ip.empty() && ip != "None" && uses_cluster_ip(spec->get_string("type", "ClusterIP"))) {
    out.push_back(cluster_ip_claim(ip));
  }
  if (const std::int64_t check = spec->get_int("healthCheckNodePort"); check != 0)
    out.push_back(node_port_claim("TCP", check));
  if (!uses_node_ports(*spec)) return;
  std::set<std::string> known(out.begin(), out.end());
  for (const json::Value& port : json::list_at(*spec, "ports")) {
    const std::int64_t number = port.get_int("nodePort");
    if (number == 0) continue;
    std::string claim = node_port_claim(port.get_string("protocol", "TCP"), number);
    if (known.insert(claim).second) out.push_back(std::move(claim));
  }
}

json::Value ip_address_of_claim(const std::string& claim, std::string_view ns, std::string_view name) {
  if (!claim.starts_with(kClusterIpClaim)) return nullptr;
  json::Value address = json::Value::object({{"kind", "IPAddress"}, {"apiVersion", "networking.k8s.io/v1"}});
  address["metadata"].set("name", claim.substr(kClusterIpClaim.size()));
  address["metadata"].set("labels", json::Value::object({{"ipaddress.kubernetes.io/ip-family", "IPv4"},
                                                         {kAddressManagerLabel, kAddressManager}}));
  address["spec"].set("parentRef",
                      json::Value::object({{"resource", "services"}, {"namespace", ns}, {"name", name}}));
  return address;
}

NodePortShare::NodePortShare(const ClusterSettings& settings, std::string ns, std::string name, Owner owner)
    : first_(first_kept_port(settings)),
      last_(settings.node_port_last),
      ns_(std::move(ns)),
      name_(std::move(name)),
      owner_(std::move(owner)) {}

bool NodePortShare::denies(const std::string& claim) {
  const std::vector<std::string> parts = split(claim, '/');  // as node_port_claim() makes it
  if (parts.size() != 3 || parts[0] != "nodeport") return false;
  const std::int64_t number = parse_int64(parts[2]).value_or(0);
  for (const char* protocol : kPortProtocols) {
    const std::string owner = owner_(node_port_claim(protocol, number));
    if (!owner.empty() && owner != ns_ + "/" + name_) return true;
  }
  if (number < first_) return false;
  if (!used_) used_ = reserved_ports_of_namespace();
  if (used_->contains(number)) return false;
  if (std::ssize(*used_) >= kKeptForNamespace) return true;
  used_->insert(number);
  has_taken_reserved_ = true;
  return false;
}

std::set<std::int64_t> NodePortShare::reserved_ports_of_namespace() const {
  std::set<std::int64_t> numbers;
  for (std::int64_t number = first_; number <= last_; ++number) {
    for (const char* protocol : kPortProtocols) {
      if (owner_(node_port_claim(protocol, number)).starts_with(ns_ + "/")) numbers.insert(number);
    }
  }
  return numbers;
}

void allocate_service_addresses(const Context& context, const json::Value* old, json::Value& service,
                                const ClaimTaken& taken, Causes& out) {
  const ClaimTaken taken_or_kept = [&](const std::string& claim) {
    return taken(claim) || is_kept_for_api(context, service, claim) ||
           is_kept_for_dns(context, service, claim);
  };
  allocate_cluster_ip(context, old, service, taken_or_kept, out);
  allocate_node_ports(context, old, service, taken, out);
  allocate_health_check(context, old, service, taken, out);
}

}  // namespace coxswain::registry
