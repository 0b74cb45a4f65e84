// Publishes an IPAddress for each pod, from which the nodes learn the peers of NetworkPolicies
// (libs/api/rules/pod_address.h).
#include <algorithm>
#include <atomic>
#include <iterator>
#include <optional>
#include <tuple>

#include "libs/api/rules/pod_address.h"
#include "libs/common/base/ipv4.h"
#include "libs/common/base/strings.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/deletion.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

// Every node keeps all of these objects in its memory, where even the shortest label takes 100 bytes.
constexpr std::size_t kMostPublishedLabelBytes = 16 << 10, kMostPublishedLabels = 256,
                      kMostPublishedPorts = 256;

const client::ReflectorOptions kNamesOfPolicies{.metadata_only = true};

struct PolicyName {
  static constexpr std::string_view kGroup = "networking.k8s.io";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "NetworkPolicy";
  static constexpr std::string_view kPlural = "networkpolicies";
  static constexpr bool kNamespaced = true;

  MetaView metadata;
};

void from_json(const json::Value& value, PolicyName& policy) { read_metadata(value, policy.metadata); }

struct PublishedAddress {
  static constexpr std::string_view kGroup = "networking.k8s.io";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "IPAddress";
  static constexpr std::string_view kPlural = "ipaddresses";
  static constexpr bool kNamespaced = false;

  MetaView metadata;
  std::string pod;                   // the pod's key
  std::optional<std::string> ports;  // nullopt: another client has written the object
};

void from_json(const json::Value& value, PublishedAddress& address) {
  read_metadata(value, address.metadata);
  address.pod = client::object_key(value.get_string_path({"spec", "parentRef", "namespace"}),
                                   value.get_string_path({"spec", "parentRef", "name"}));
  const json::Value* ports = value.find_path({"metadata", "annotations", api::kNamedPortsAnnotation});
  if (ports != nullptr && ports->is_string()) address.ports = ports->as_string();
}

// An index function. A finished pod has released its address.
std::vector<std::string> address_in_use(const PodView& pod) {
  if (pod.finished()) return {};
  for (const std::string& ip : pod.ips)
    if (const auto address = parse_ipv4(ip)) return {ipv4_text(*address)};
  return {};
}

// An index function.
std::vector<std::string> pod_range_of(const api::core::v1::Node& node) { return {node.spec.podCIDR}; }

std::string published_ports(const PodView& pod) {
  std::vector<std::string> out;
  for (const PodPort& port : pod.named_ports) {
    if (out.size() == kMostPublishedPorts) break;
    out.push_back(api::named_port_key(port.name, port.protocol) + "=" + std::to_string(port.port));
  }
  return join(out, ",");
}

// Labels are published completely or not at all. With only some of its labels, the pod could match selectors
// that should exclude it.
bool labels_can_be_published(const PodView& pod) {
  std::size_t bytes = 0;
  for (const auto& [key, value] : pod.metadata.labels) bytes += key.size() + value.size();
  return bytes <= kMostPublishedLabelBytes && pod.metadata.labels.size() <= kMostPublishedLabels;
}

json::Value address_object(const std::string& address, const PodView& pod, const PublishedAddress* known) {
  using json::Value;
  Value labels = Value::object();
  for (const auto& [key, value] : pod.metadata.labels) labels.set(key, value);
  Value metadata =
      Value::object({{"name", address},
                     {"labels", std::move(labels)},
                     {"annotations", Value::object({{api::kNamedPortsAnnotation, published_ports(pod)}})}});
  if (known != nullptr) metadata.set("resourceVersion", known->metadata.resourceVersion);
  const Value parent = Value::object(
      {{"resource", "pods"}, {"namespace", pod.metadata.namespace_}, {"name", pod.metadata.name}});
  return Value::object({{"metadata", std::move(metadata)}, {"spec", Value::object({{"parentRef", parent}})}});
}

class PodAddresses {
 public:
  using Node = api::core::v1::Node;

  explicit PodAddresses(Context& context)
      : client_(context.client),
        cluster_(Ipv4Range::parse(context.settings.cluster_cidr)),
        usual_length_(context.settings.node_cidr_mask_size),
        pods_(context.informers.get<PodView>().lister()),
        nodes_(context.informers.get<Node>().lister()),
        addresses_(context.informers.get<PublishedAddress>().lister()) {}

  // The key is an address. After each write, the informer enqueues the key again.
  ReconcileResult reconcile(const std::string& address) {
    const auto known = addresses_.get(address);
    if (known && !known->ports) return Requeue::none();
    const PodPointer pod = needed_ ? holder_of(address) : nullptr;
    // The parent of an IPAddress cannot be changed.
    if (known && (!pod || known->pod != client::key_of(*pod))) {
      const auto removed = remove_if_unchanged(client_, *known);
      if (!removed.ok()) return ignore_not_found(removed.error());
      return Requeue::none();
    }
    if (!pod) return Requeue::none();
    if (known && known->metadata.labels == pod->metadata.labels && known->ports == published_ports(*pod))
      return Requeue::none();
    constexpr client::ResourceInfo kKind = client::resource_of<PublishedAddress>();
    json::Value wanted = address_object(address, *pod, known.get());
    const auto written = known ? client_.update_json(kKind, "", address, std::move(wanted))
                               : client_.create_json(kKind, "", std::move(wanted));
    if (!written.ok() && !client::is_already_exists(written.error())) return written.error();
    return Requeue::none();
  }

  // Publishing begins with the first NetworkPolicy, and goes on until this process ends. Otherwise, creating
  // and deleting one policy would write and delete all addresses each time.
  std::vector<std::string> policy_changed(const PolicyName&) const {
    if (needed_.exchange(true)) return {};
    return addresses_of(pods_.list());
  }

  std::vector<std::string> pod_changed(const PodView& pod) const {
    return needed_ ? address_in_use(pod) : std::vector<std::string>();
  }

  std::vector<std::string> node_changed(const client::Change<Node>& change) const {
    if (!needed_ || (change.old_object && change.old_object->spec.podCIDR == change.object->spec.podCIDR))
      return {};
    std::vector<PodPointer> pods = pods_.by_index(node_of, change.object->metadata.name);
    if (const auto owner = oldest_with_range(change.object->spec.podCIDR);
        owner && owner->metadata.name != change.object->metadata.name)
      std::ranges::copy(pods_.by_index(node_of, owner->metadata.name), std::back_inserter(pods));
    return addresses_of(pods);
  }

 private:
  static std::vector<std::string> addresses_of(const std::vector<PodPointer>& pods) {
    std::vector<std::string> out;
    for (const PodPointer& pod : pods)
      for (std::string& address : address_in_use(*pod)) out.push_back(std::move(address));
    return out;
  }

  std::shared_ptr<const Node> oldest_with_range(const std::string& range) const {
    const auto all = nodes_.by_index(pod_range_of, range);
    const auto found = std::ranges::min_element(all, {}, [](const auto& node) {
      return std::pair(node->metadata.creationTimestamp.unix_ms, node->metadata.name);
    });
    return found == all.end() ? nullptr : *found;
  }

  // A node that registers can claim any pod CIDR. The range must be inside the cluster CIDR, as it must for
  // the kubelets' routes. If ranges overlap, a range that node-ipam could have allocated wins, and then the
  // older Node.
  bool has_address(const Node& node, Ipv4Address address) const {
    const Ipv4Range own = Ipv4Range::parse(node.spec.podCIDR);
    if (!own.contains(address) || !cluster_.contains(address) || own.length < cluster_.length) return false;
    const std::string length = "/" + std::to_string(usual_length_);
    const Ipv4Range usual = Ipv4Range::parse(ipv4_text(address) + length);
    const auto owner = oldest_with_range(ipv4_text(usual.network) + length);
    return !owner || owner->metadata.name == node.metadata.name;
  }

  // A node reports the addresses of its pods, so only addresses in its own pod CIDR are trusted. This also
  // excludes hostNetwork pods. The status of a terminating pod can still show an address that a new pod uses.
  PodPointer holder_of(const std::string& address) const {
    const auto rank = [](const PodView& pod) {
      return std::tuple(!pod.metadata.deleting, pod.ready, pod.bound_ms, pod.metadata.uid);
    };
    PodPointer out;
    for (const PodPointer& pod : pods_.by_index(address_in_use, address)) {
      const auto node = nodes_.get(pod->node);
      if (!node || !has_address(*node, parse_ipv4(address).value_or(0))) continue;
      if (!out || rank(*out) < rank(*pod)) out = pod;
    }
    return out && labels_can_be_published(*out) ? out : nullptr;
  }

  client::ApiClient& client_;
  const Ipv4Range cluster_;
  const int usual_length_;
  const client::Lister<PodView>& pods_;
  const client::Lister<Node>& nodes_;
  const client::Lister<PublishedAddress>& addresses_;
  mutable std::atomic<bool> needed_{false};
};

}  // namespace

std::unique_ptr<Loop> make_pod_addresses(Context& context) {
  return build_controller<PodAddresses>(context, {.name = "pod-addresses", .workers = 2})
      .reconciles<PublishedAddress>()
      .watches<PolicyName>(&PodAddresses::policy_changed, kNamesOfPolicies)
      .watches<PodView>(&PodAddresses::pod_changed)
      .watches<PodAddresses::Node>(&PodAddresses::node_changed)
      .loop();
}

}  // namespace coxswain::controllers
