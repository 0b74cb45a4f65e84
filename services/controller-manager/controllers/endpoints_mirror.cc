#include "services/controller-manager/controllers/endpoints_mirror.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "libs/api/meta/names.h"
#include "libs/common/base/text_map.h"

namespace coxswain::controllers {
namespace {

using api::core::v1::EndpointAddress;
using api::discovery::v1::Endpoint;
using api::discovery::v1::EndpointPort;

constexpr const char* kManagedByLabel = "endpointslice.kubernetes.io/managed-by";

// Several subsets may have a port in common. Their addresses for that port are merged, as in Kubernetes: an
// address in two subsets is one endpoint, which is not ready if either subset says so. Addresses are
// numbered, so that subsets which repeat each other cost little.
class Subsets {
 public:
  explicit Subsets(const Endpoints& endpoints)
      : skips_pods_(endpoints.metadata.labels.contains(kLegacyManagerLabel)),
        members_(endpoints.subsets.size()) {
    for (std::size_t i = 0; i < endpoints.subsets.size(); ++i) {
      const auto& subset = endpoints.subsets[i];
      for (const EndpointAddress& address : subset.addresses) add(i, address, true);
      for (const EndpointAddress& address : subset.notReadyAddresses) add(i, address, false);
      add_ports(i, subset.ports);
    }
  }

  // Returns one group for each set of ports that appear in the same subsets.
  std::vector<EndpointGroup> groups() const {
    std::map<Indexes, std::vector<EndpointPort>> ports;
    if (!without_ports_.empty()) ports[without_ports_];
    for (const auto& [port, subsets] : ports_) {
      EndpointPort out;
      std::tie(out.name, out.port, out.protocol, out.appProtocol) = port;
      ports[subsets].push_back(std::move(out));
    }
    std::size_t left = std::max(kMaxMirroredEndpoints, kMaxCopies * written_);
    std::vector<EndpointGroup> out;
    for (auto& [subsets, shared] : ports) {
      if (out.size() == kMaxMirroredSubsets || left == 0) break;
      EndpointGroup group{std::move(shared), endpoints_of(subsets, std::min(left, kMaxMirroredEndpoints))};
      left -= group.endpoints.size();
      if (!group.endpoints.empty()) out.push_back(std::move(group));
    }
    return out;
  }

 private:
  using Indexes = std::vector<std::size_t>;
  using Port = std::tuple<std::string, std::int32_t, std::string, std::optional<std::string>>;
  struct Member {
    std::size_t address = 0;
    bool ready = false;
  };

  void add(std::size_t subset, const EndpointAddress& address, bool ready) {
    if (!api::is_ipv4(address.ip)) return;
    if (skips_pods_ && address.targetRef && address.targetRef->kind == "Pod") return;
    ++written_;
    const std::string uid = address.targetRef ? address.targetRef->uid : "";
    const auto [known, is_new] = numbers_.try_emplace(address.ip + "|" + uid, addresses_.size());
    if (is_new) addresses_.push_back(&address);
    members_[subset].push_back({known->second, ready});
  }

  void add_ports(std::size_t subset, const std::vector<api::core::v1::EndpointPort>& ports) {
    if (ports.empty()) without_ports_.push_back(subset);
    for (const auto& port : ports) {
      Indexes& subsets =
          ports_[{port.name, port.port, port.protocol.empty() ? "TCP" : port.protocol, port.appProtocol}];
      if (subsets.empty() || subsets.back() != subset) subsets.push_back(subset);
    }
  }

  std::vector<Endpoint> endpoints_of(const Indexes& subsets, std::size_t most) const {
    enum : char { kAbsent, kReady, kNotReady };
    std::vector<char> states(addresses_.size(), kAbsent);
    Indexes found;
    for (const std::size_t subset : subsets) {
      for (const Member& member : members_[subset]) {
        char& state = states[member.address];
        if (state == kAbsent) found.push_back(member.address);
        if (state != kNotReady) state = member.ready ? kReady : kNotReady;
      }
    }
    std::vector<Endpoint> out;
    for (const char state : {kReady, kNotReady}) {
      for (const std::size_t address : found) {
        if (out.size() == most) return out;
        if (states[address] == state) out.push_back(endpoint_of(*addresses_[address], state == kReady));
      }
    }
    return out;
  }

  static Endpoint endpoint_of(const EndpointAddress& address, bool ready) {
    Endpoint endpoint;
    endpoint.addresses = {address.ip};
    endpoint.conditions.ready = ready;
    endpoint.nodeName = address.nodeName;
    // An address can be copied into a hundred slices, and the API does not limit the size of its targetRef.
    if (const auto& ref = address.targetRef;
        ref && ref->kind.size() + ref->namespace_.size() + ref->name.size() + ref->uid.size() +
                       ref->apiVersion.size() + ref->resourceVersion.size() + ref->fieldPath.size() <=
                   1024)
      endpoint.targetRef = ref;
    if (!address.hostname.empty()) endpoint.hostname = address.hostname;
    return endpoint;
  }

  // After the selector of a Service is removed, its Endpoints keep addresses that will be reassigned to other
  // pods. The Service's own slices serve the pods that remain.
  const bool skips_pods_;
  std::size_t written_ = 0;                        // addresses in all subsets, with repetitions
  std::vector<const EndpointAddress*> addresses_;  // the distinct addresses
  TextMap<std::size_t> numbers_;
  std::vector<std::vector<Member>> members_;  // the addresses of each subset
  std::map<Port, Indexes> ports_;             // the subsets that list each port
  Indexes without_ports_;
};

}  // namespace

bool wants_mirror(const Endpoints& endpoints) {
  const auto& meta = endpoints.metadata;
  const auto skip = meta.labels.find("endpointslice.kubernetes.io/skip-mirror");
  return !meta.deletionTimestamp && (skip == meta.labels.end() || skip->second != "true") &&
         !meta.annotations.contains("control-plane.alpha.kubernetes.io/leader");
}

// Mirrored slices are laid out like those of a Service with a selector. Only their owner and the label that
// says who manages them differ.
SlicePlan plan_mirror(const Endpoints& endpoints, std::vector<EndpointSlice> existing) {
  Service stand_in;
  stand_in.metadata.namespace_ = endpoints.metadata.namespace_;
  stand_in.metadata.name = endpoints.metadata.name;
  stand_in.metadata.labels = endpoints.metadata.labels;
  for (EndpointSlice& slice : existing) slice.metadata.labels[kManagedByLabel] = kManagedBy;
  SlicePlan plan = plan_slices(stand_in, Subsets(endpoints).groups(), existing);
  for (auto* slices : {&plan.create, &plan.update}) {
    for (EndpointSlice& slice : *slices) slice.metadata.labels[kManagedByLabel] = kMirroredBy;
  }
  for (EndpointSlice& slice : plan.create) {
    auto& owner = slice.metadata.ownerReferences.at(0);
    owner.kind = "Endpoints";
    owner.uid = endpoints.metadata.uid;
  }
  return plan;
}

}  // namespace coxswain::controllers
