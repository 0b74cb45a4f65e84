#include "services/controller-manager/controllers/endpoints_plan.h"

#include <algorithm>
#include <set>

#include "libs/api/meta/names.h"
#include "libs/api/rules/addresses.h"
#include "libs/api/rules/selector.h"
#include "libs/api/rules/service_of.h"
#include "libs/client/codec.h"
#include "libs/client/event_recorder.h"
#include "libs/controllers/ownership.h"

namespace coxswain::controllers {
namespace {

using api::discovery::v1::Endpoint;
using api::discovery::v1::EndpointPort;

// As in Kubernetes, slices get the labels of their Service, but only if the labels fit in this many bytes,
// because one object can become a hundred slices.
constexpr std::size_t kMaxCopiedLabels = 16 * 1024;

// The ports of a Service. A named target port can have a different number in each pod.
class ServicePorts {
 public:
  using Target = std::pair<std::string, std::string>;  // name and protocol
  using Numbers = std::map<Target, std::int32_t>;

  explicit ServicePorts(const Service& service) : service_(service) {
    for (const auto& port : service.spec.ports) {
      if (is_named(port))
        named_.insert(target_of(port));
      else
        has_numbers_ = true;
    }
  }

  // Returns the pod's numbers for the named target ports.
  Numbers numbers_of(const PodView& pod) const {
    Numbers out;
    for (const auto& port : pod.named_ports) {
      Target target{port.name, port.protocol};
      if (port.port != 0 && named_.contains(target)) out.try_emplace(std::move(target), port.port);
    }
    return out;
  }
  bool are_served_by(const Numbers& numbers) const {
    return has_numbers_ || !numbers.empty() || service_.spec.ports.empty();
  }

  std::vector<EndpointPort> with(const Numbers& numbers) const {
    std::vector<EndpointPort> out;
    for (const auto& port : service_.spec.ports) {
      std::int32_t number =
          port.targetPort.is_int && port.targetPort.int_value != 0 ? port.targetPort.int_value : port.port;
      if (is_named(port)) {
        const auto own = numbers.find(target_of(port));
        if (own == numbers.end()) continue;
        number = own->second;
      }
      EndpointPort endpoint_port;
      endpoint_port.name = port.name;
      endpoint_port.protocol = protocol_of(port);
      endpoint_port.port = number;
      endpoint_port.appProtocol = port.appProtocol;
      out.push_back(std::move(endpoint_port));
    }
    return out;
  }

 private:
  using Port = api::core::v1::ServicePort;
  static bool is_named(const Port& port) {
    return !port.targetPort.is_int && !port.targetPort.string_value.empty();
  }
  static std::string protocol_of(const Port& port) { return port.protocol.empty() ? "TCP" : port.protocol; }
  static Target target_of(const Port& port) { return {port.targetPort.string_value, protocol_of(port)}; }

  const Service& service_;
  std::set<Target> named_;
  bool has_numbers_ = false;
};

std::string port_key(const std::vector<EndpointPort>& ports) {
  std::vector<std::string> parts;
  for (const auto& port : ports) parts.push_back(json::write(to_json(port)));
  std::sort(parts.begin(), parts.end());
  std::string out;
  for (const auto& part : parts) out += part;
  return out;
}

// Returns the pod's first address that is valid in an IPv4 slice, or "". A hostNetwork pod has its node's
// addresses.
std::string address_of(const PodView& pod) {
  const auto fits = [](const std::string& ip) {
    const auto traits = api::address_traits(ip);
    return api::is_ipv4(ip) && traits && !traits->unspecified && !traits->loopback && !traits->link_local &&
           !traits->link_local_multicast;
  };
  const auto found = std::find_if(pod.ips.begin(), pod.ips.end(), fits);
  return found == pod.ips.end() ? "" : *found;
}

// Tells kube-proxy which clients should prefer the endpoint. Each trafficDistribution prefers the same zone.
void add_hints(const Service& service, Endpoint& endpoint) {
  if (!service.spec.trafficDistribution) return;
  api::discovery::v1::EndpointHints hints;
  if (endpoint.zone) hints.forZones.emplace_back().name = *endpoint.zone;
  if (endpoint.nodeName && service.spec.trafficDistribution == "PreferSameNode")
    hints.forNodes.emplace_back().name = *endpoint.nodeName;
  if (!hints.forZones.empty() || !hints.forNodes.empty()) endpoint.hints = std::move(hints);
}

Endpoint endpoint_of(const Service& service, const PodView& pod,
                     const std::map<std::string, std::string>& zones) {
  Endpoint endpoint;
  endpoint.addresses = {address_of(pod)};
  const bool open = service.spec.publishNotReadyAddresses;
  endpoint.conditions.ready = open || (pod.ready && !pod.metadata.deleting);
  endpoint.conditions.serving = pod.ready;
  endpoint.conditions.terminating = pod.metadata.deleting;
  if (!pod.hostname.empty() && pod.subdomain == service.metadata.name) endpoint.hostname = pod.hostname;
  if (!pod.node.empty()) {
    endpoint.nodeName = pod.node;
    if (const auto zone = zones.find(pod.node); zone != zones.end() && !zone->second.empty())
      endpoint.zone = zone->second;
  }
  if (*endpoint.conditions.ready) add_hints(service, endpoint);
  api::core::v1::ObjectReference target;
  target.kind = "Pod";
  target.namespace_ = pod.metadata.namespace_;
  target.name = pod.metadata.name;
  target.uid = pod.metadata.uid;
  endpoint.targetRef = target;
  return endpoint;
}

api::Labels slice_labels(const Service& service) {
  api::Labels labels = copied_labels(service.metadata.labels);
  labels[api::kServiceNameLabel] = service.metadata.name;
  labels["endpointslice.kubernetes.io/managed-by"] = kManagedBy;
  labels.erase("service.kubernetes.io/headless");
  if (service.spec.clusterIP == "None") labels["service.kubernetes.io/headless"] = "";
  return labels;
}

EndpointSlice new_slice(const Service& service, const std::vector<EndpointPort>& ports) {
  EndpointSlice slice;
  slice.metadata.generateName = service.metadata.name + "-";
  slice.metadata.namespace_ = service.metadata.namespace_;
  slice.metadata.labels = slice_labels(service);
  slice.metadata.ownerReferences = {owner_reference(client::ref_to(service))};
  slice.addressType = "IPv4";
  slice.ports = ports;
  return slice;
}

// The key that identifies an endpoint across rounds.
std::string identity(const Endpoint& endpoint) {
  return (endpoint.targetRef ? endpoint.targetRef->uid : std::string()) + "|" +
         (endpoint.addresses.empty() ? std::string() : endpoint.addresses.front());
}

struct Draft {
  EndpointSlice slice;
  bool changed = false;
  std::string ports;  // the cached port_key(), which is compared many times
};

// Fills one group's endpoints into the slices that carry its ports already, then into new ones.
void place(const Service& service, const EndpointGroup& group, std::vector<Draft*> drafts, SlicePlan& plan) {
  std::map<std::string, const Endpoint*> wanted;
  for (const auto& endpoint : group.endpoints) wanted.emplace(identity(endpoint), &endpoint);
  for (Draft* draft : drafts) {
    std::vector<Endpoint> kept;
    for (const auto& endpoint : draft->slice.endpoints) {
      const auto it = wanted.find(identity(endpoint));
      if (it == wanted.end()) {
        draft->changed = true;
        continue;
      }
      if (!(to_json(*it->second) == to_json(endpoint))) draft->changed = true;
      kept.push_back(*it->second);
      wanted.erase(it);
    }
    draft->slice.endpoints = std::move(kept);
  }
  std::vector<const Endpoint*> rest;
  for (const auto& endpoint : group.endpoints) {
    if (wanted.count(identity(endpoint))) rest.push_back(&endpoint);
  }
  std::size_t next = 0;
  // Fill the slices that change anyway first, then the fullest ones, so that few slices change and few stay
  // half empty.
  std::stable_sort(drafts.begin(), drafts.end(), [](const Draft* a, const Draft* b) {
    if (a->changed != b->changed) return a->changed;
    return a->slice.endpoints.size() > b->slice.endpoints.size();
  });
  for (Draft* draft : drafts) {
    while (next < rest.size() && draft->slice.endpoints.size() < kMaxEndpointsPerSlice) {
      draft->slice.endpoints.push_back(*rest[next++]);
      draft->changed = true;
    }
  }
  while (next < rest.size()) {
    EndpointSlice slice = new_slice(service, group.ports);
    while (next < rest.size() && slice.endpoints.size() < kMaxEndpointsPerSlice)
      slice.endpoints.push_back(*rest[next++]);
    plan.create.push_back(std::move(slice));
  }
}

}  // namespace

api::Labels copied_labels(const api::Labels& labels) {
  constexpr std::size_t kMostCopied = 256;  // the api-server refuses an object with more than 2,000
  std::size_t bytes = 0;
  for (const auto& [key, value] : labels) bytes += key.size() + value.size();
  if (bytes <= kMaxCopiedLabels && labels.size() <= kMostCopied) return labels;
  api::Labels routing;
  for (const char* key :
       {"service.kubernetes.io/service-proxy-name", "endpointslice.kubernetes.io/skip-mirror"}) {
    if (const auto label = labels.find(key); label != labels.end()) routing[key] = label->second;
  }
  return routing;
}

bool has_address(const PodView* pod, const Endpoint& endpoint) {
  return pod != nullptr && !pod->finished() && endpoint.addresses.size() == 1 &&
         endpoint.addresses.front() == address_of(*pod);
}

std::vector<EndpointGroup> group_endpoints(const Service& service, const std::vector<PodPointer>& pods,
                                           const std::map<std::string, std::string>& zones,
                                           std::size_t* left_out) {
  const ServicePorts ports(service);
  std::map<ServicePorts::Numbers, std::vector<PodPointer>> by_numbers;
  for (const auto& pod : pods) {
    if (pod->finished() || address_of(*pod).empty()) continue;
    ServicePorts::Numbers numbers = ports.numbers_of(*pod);
    if (ports.are_served_by(numbers)) by_numbers[std::move(numbers)].push_back(pod);
  }
  std::vector<EndpointGroup> out;
  std::size_t listed = 0;
  for (const auto& [numbers, same] : by_numbers) {
    if (!out.empty() && listed + service.spec.ports.size() > kMaxListedPorts) {
      if (left_out != nullptr) *left_out += same.size();
      continue;
    }
    EndpointGroup& group = out.emplace_back();
    group.ports = ports.with(numbers);
    listed += group.ports.size();
    for (const PodPointer& pod : same) group.endpoints.push_back(endpoint_of(service, *pod, zones));
    std::sort(group.endpoints.begin(), group.endpoints.end(),
              [](const Endpoint& a, const Endpoint& b) { return identity(a) < identity(b); });
  }
  return out;
}

SlicePlan plan_slices(const Service& service, const std::vector<EndpointGroup>& groups,
                      const std::vector<EndpointSlice>& existing) {
  SlicePlan plan;
  std::vector<Draft> drafts;
  const api::Labels labels = slice_labels(service);
  for (const auto& slice : existing) {
    if (slice.addressType != "IPv4" || slice.metadata.deletionTimestamp) continue;
    drafts.push_back({slice, slice.metadata.labels != labels, port_key(slice.ports)});
    drafts.back().slice.metadata.labels = labels;
  }
  std::map<std::string, std::vector<Draft*>> by_ports;
  for (auto& draft : drafts) by_ports[draft.ports].push_back(&draft);
  std::set<std::string> used;
  for (const auto& group : groups) {
    const std::string key = port_key(group.ports);
    used.insert(key);
    const auto matching = by_ports.find(key);
    place(service, group, matching == by_ports.end() ? std::vector<Draft*>{} : matching->second, plan);
  }
  // Empty slices are deleted, but one slice is kept to show that the Service was reconciled.
  std::size_t kept = plan.create.size();
  for (auto& draft : drafts) {
    const bool orphaned = used.count(draft.ports) == 0;
    if (orphaned && !draft.slice.endpoints.empty()) {
      draft.slice.endpoints.clear();
      draft.changed = true;
    }
    if (!draft.slice.endpoints.empty()) ++kept;
  }
  for (auto& draft : drafts) {
    if (draft.slice.endpoints.empty()) {
      if (kept > 0) {
        plan.remove.push_back(draft.slice.metadata.name);
        continue;
      }
      ++kept;
    }
    if (draft.changed) plan.update.push_back(std::move(draft.slice));
  }
  if (kept == 0) plan.create.push_back(new_slice(service, {}));
  return plan;
}

std::vector<api::core::v1::EndpointSubset> plan_subsets(const Service& service,
                                                        const std::vector<EndpointGroup>& groups) {
  std::vector<api::core::v1::EndpointSubset> out;
  for (const auto& group : groups) {
    api::core::v1::EndpointSubset subset;
    for (const auto& endpoint : group.endpoints) {
      if (endpoint.conditions.terminating.value_or(false) && !service.spec.publishNotReadyAddresses) continue;
      api::core::v1::EndpointAddress address;
      address.ip = endpoint.addresses.front();
      address.hostname = endpoint.hostname.value_or("");
      address.nodeName = endpoint.nodeName;
      address.targetRef = endpoint.targetRef;
      (endpoint.conditions.ready.value_or(false) ? subset.addresses : subset.notReadyAddresses)
          .push_back(address);
    }
    if (subset.addresses.empty() && subset.notReadyAddresses.empty()) continue;
    for (const auto& port : group.ports) {
      api::core::v1::EndpointPort out_port;
      out_port.name = port.name.value_or("");
      out_port.port = port.port.value_or(0);
      out_port.protocol = port.protocol.value_or("TCP");
      out_port.appProtocol = port.appProtocol;
      subset.ports.push_back(std::move(out_port));
    }
    out.push_back(std::move(subset));
  }
  return out;
}

}  // namespace coxswain::controllers
