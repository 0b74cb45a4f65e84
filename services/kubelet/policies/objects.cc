#include "services/kubelet/policies/objects.h"

#include <netinet/in.h>

#include <algorithm>
#include <iterator>

#include "libs/api/rules/cidr.h"
#include "libs/api/rules/pod_address.h"
#include "libs/api/rules/resources.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::kubelet::policies {
namespace {

Metadata metadata_in(const json::Value& object) {
  const auto text = [&](std::string_view member) { return object.get_string_path({"metadata", member}); };
  return {text("namespace"), text("name"), text("uid"), text("resourceVersion")};
}

api::Labels labels_in(const json::Value& object) {
  api::Labels out;
  const json::Value* labels = object.find_path({"metadata", "labels"});
  if (labels == nullptr || !labels->is_object()) return out;
  for (const json::Member& label : labels->as_object())
    if (label.second.is_string()) out[label.first] = label.second.as_string();
  return out;
}

std::optional<Port> checked_port(std::string_view protocol, std::int64_t number) {
  const int code = protocol == "TCP" || protocol.empty() ? IPPROTO_TCP
                   : protocol == "UDP"                   ? IPPROTO_UDP
                   : protocol == "SCTP"                  ? IPPROTO_SCTP
                                                         : 0;
  if (code == 0 || number < 0 || number > 65535) return std::nullopt;
  return port_of(static_cast<std::uint8_t>(code), static_cast<std::uint16_t>(number));
}

Spans merged(Spans spans) {
  std::sort(spans.begin(), spans.end());
  Spans out;
  for (const Span& span : spans) {
    if (!out.empty() && span.first <= std::uint64_t{out.back().last} + 1)
      out.back().last = std::max(out.back().last, span.last);
    else
      out.push_back(span);
  }
  return out;
}

// IPv6 ranges are ignored, because pods have no IPv6 addresses.
std::optional<Span> span_of_cidr(const json::Value* text) {
  const auto cidr = text != nullptr && text->is_string() ? api::parse_cidr(text->as_string()) : std::nullopt;
  if (!cidr || cidr->is_ipv6) return std::nullopt;
  Address address = 0;
  for (std::size_t i = 0; i < 4; ++i) address = address << 8 | cidr->bytes[i];
  const auto rest = static_cast<Address>((std::uint64_t{1} << (32 - cidr->length)) - 1);
  return Span{address & ~rest, address | rest};
}

void read_block(const json::Value& block, Spans& out) {
  const auto whole = span_of_cidr(block.find("cidr"));
  if (!whole) return;
  Spans holes;
  for (const json::Value& except : json::list_at(block, "except")) {
    const auto hole = span_of_cidr(&except);
    if (!hole) return;
    holes.push_back(*hole);
  }
  std::uint64_t next = whole->first;
  for (const Span& hole : merged(std::move(holes))) {
    if (hole.first > whole->last) break;
    if (next < hole.first) out.push_back({static_cast<Address>(next), hole.first - 1});
    next = std::max(next, std::uint64_t{hole.last} + 1);
  }
  if (next <= whole->last) out.push_back({static_cast<Address>(next), whole->last});
}

void read_peer(const json::Value& peer, Allowance& out) {
  if (const json::Value* block = json::object_at(peer, "ipBlock")) return read_block(*block, out.addresses);
  const json::Value* namespaces = json::object_at(peer, "namespaceSelector");
  const json::Value* pods = json::object_at(peer, "podSelector");
  if (namespaces == nullptr && pods == nullptr) return;
  PodPeer found;
  if (namespaces != nullptr) {
    auto selector = api::LabelSelector::from_json(*namespaces);
    if (!selector.ok()) return;
    found.namespaces = *std::move(selector);
  }
  if (pods != nullptr) {
    auto selector = api::LabelSelector::from_json(*pods);
    if (!selector.ok()) return;
    found.pods = *std::move(selector);
  }
  if (found.namespaces) out.pods_text += "[" + found.namespaces->to_string() + "]";
  out.pods_text += "{" + found.pods.to_string() + "}";
  out.pods.push_back(std::move(found));
}

void read_port(const json::Value& entry, Allowance& out) {
  const std::string protocol = entry.get_string("protocol");
  const json::Value* port = entry.find("port");
  if (port != nullptr && port->is_string())
    return out.port_names.push_back(api::named_port_key(port->as_string(), protocol));
  const bool all = port == nullptr || port->is_null();
  const std::int64_t number = all ? 0 : entry.get_int("port", -1);
  const auto first = checked_port(protocol, number);
  const auto last = checked_port(protocol, all ? 65535 : entry.get_int("endPort", number));
  if (first && last && *first <= *last) out.ports.push_back({*first, *last});
}

Allowance read_allowance(const json::Value& rule, std::string_view peers) {
  Allowance out;
  out.any_peer = json::list_at(rule, peers).empty();
  out.any_port = json::list_at(rule, "ports").empty();
  for (const json::Value& peer : json::list_at(rule, peers)) read_peer(peer, out);
  for (const json::Value& port : json::list_at(rule, "ports")) read_port(port, out);
  out.addresses = merged(std::move(out.addresses));
  out.ports = merged(std::move(out.ports));
  return out;
}

}  // namespace

bool contains(const Spans& spans, std::uint32_t value) {
  const auto found = std::ranges::lower_bound(spans, value, {}, &Span::last);
  return found != spans.end() && found->first <= value;
}

// The api-server has filled in `policyTypes`.
void from_json(const json::Value& value, StoredPolicy& policy) {
  policy.metadata = metadata_in(value);
  policy.created = value.get_string_path({"metadata", "creationTimestamp"});
  const json::Value* spec = json::object_at(value, "spec");
  if (spec == nullptr) return;
  for (const json::Value& type : json::list_at(*spec, "policyTypes")) {
    if (type == json::Value("Ingress")) policy.isolates[kIngress] = true;
    if (type == json::Value("Egress")) policy.isolates[kEgress] = true;
  }
  policy.spec = json::write(*spec);
  policy.spec.shrink_to_fit();
}

Policy unread_policy(const StoredPolicy& stored) {
  return {{}, stored.metadata, stored.created, {}, stored.isolates, {}, true};
}

Policy read_policy(const StoredPolicy& stored) {
  Policy policy = unread_policy(stored);
  policy.unread = false;
  const Result<json::Value> spec = json::parse(stored.spec);
  if (!spec.ok()) return policy;
  if (const json::Value* pods = json::object_at(*spec, "podSelector")) {
    auto selector = api::LabelSelector::from_json(*pods);
    if (!selector.ok()) return policy;  // the policy then isolates all pods
    policy.selected = *std::move(selector);
  }
  for (const Direction direction : kDirections) {
    if (!policy.isolates[direction]) continue;
    std::vector<Allowance>& allows = policy.allows[direction];
    for (const json::Value& rule : json::list_at(*spec, direction == kIngress ? "ingress" : "egress")) {
      allows.push_back(read_allowance(rule, direction == kIngress ? "from" : "to"));
      if (!allows.back().any_peer || !allows.back().any_port) continue;
      // This rule allows everything, so the other rules are dropped. A long list of `{}` would take fifty
      // times its size in memory.
      allows.erase(allows.begin(), allows.end() - 1);
      break;
    }
  }
  return policy;
}

void from_json(const json::Value& value, Endpoint& endpoint) {
  endpoint.metadata = metadata_in(value);
  const auto address = parse_ipv4(endpoint.metadata.name);
  const json::Value* ports = value.find_path({"metadata", "annotations", api::kNamedPortsAnnotation});
  if (!address || ports == nullptr || !ports->is_string()) return;
  endpoint.address = *address;
  endpoint.ns = value.get_string_path({"spec", "parentRef", "namespace"});
  endpoint.known = true;
  endpoint.labels = labels_in(value);
  for (const std::string& entry : split(ports->as_string(), ',')) {
    const std::vector<std::string> parts = split(entry, '=');
    if (parts.size() != 2) continue;
    const std::string protocol = parts[0].substr(parts[0].find('/') + 1);
    if (const auto port = checked_port(protocol, parse_int64(parts[1]).value_or(-1)))
      endpoint.named_ports.emplace(parts[0], *port);
  }
}

// When two containers use one name, the first one counts, as for Services.
Endpoint endpoint_of(const api::core::v1::Pod& pod, Address address) {
  const auto& meta = pod.metadata;
  Endpoint out{{meta.namespace_, meta.name, meta.uid, meta.resourceVersion},
               address,
               meta.namespace_,
               true,
               meta.labels,
               {}};
  const auto add = [&out](const api::core::v1::Container& container) {
    for (const auto& each : container.ports) {
      const auto port = checked_port(each.protocol, each.containerPort);
      if (port && !each.name.empty())
        out.named_ports.emplace(api::named_port_key(each.name, each.protocol), *port);
    }
  };
  for (const auto& container : pod.spec.containers) add(container);
  for (const auto& container : pod.spec.initContainers)
    if (api::is_sidecar(container)) add(container);
  return out;
}

void from_json(const json::Value& value, NamespaceLabels& ns) {
  ns.metadata = metadata_in(value);
  ns.labels = labels_in(value);
}

}  // namespace coxswain::kubelet::policies
