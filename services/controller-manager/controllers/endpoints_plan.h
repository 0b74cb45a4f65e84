// Computes the endpoints of a Service, and distributes them over EndpointSlices; pure.
#pragma once

#include <string>
#include <vector>

#include "api/types/discovery_v1.h"
#include "libs/api/rules/selector.h"
#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {

using api::core::v1::Endpoints;
using api::core::v1::Service;
using api::discovery::v1::EndpointSlice;

inline constexpr std::size_t kMaxEndpointsPerSlice = 100;
inline constexpr std::string_view kManagedBy = "endpointslice-controller.k8s.io";
// The label of the Endpoints objects that the controller has written.
inline constexpr const char* kLegacyManagerLabel = "endpoints.kubernetes.io/managed-by";

// The endpoints that share one list of ports: pods may name their ports differently.
struct EndpointGroup {
  std::vector<api::discovery::v1::EndpointPort> ports;
  std::vector<api::discovery::v1::Endpoint> endpoints;  // sorted by address
};
// Each group has all ports of the Service, and each pod can form its own group. So this limits the total
// length of the port lists of all groups. The first group is exempt.
inline constexpr std::size_t kMaxListedPorts = 10'000;
// `zones` maps node names to zones. `pods` are the pods that match the selector. `left_out` is increased by
// the number of pods that get no endpoint because of kMaxListedPorts.
std::vector<EndpointGroup> group_endpoints(const Service& service, const std::vector<PodPointer>& pods,
                                           const std::map<std::string, std::string>& zones,
                                           std::size_t* left_out = nullptr);

struct SlicePlan {
  std::vector<EndpointSlice> create;
  std::vector<EndpointSlice> update;  // whole objects, with their resourceVersion
  std::vector<std::string> remove;
};
// Moves as few endpoints between slices as it can: every slice that changes is sent to every node.
SlicePlan plan_slices(const Service& service, const std::vector<EndpointGroup>& groups,
                      const std::vector<EndpointSlice>& existing);

// Returns the subsets of the legacy Endpoints object: ready and unready addresses, without terminating pods.
std::vector<api::core::v1::EndpointSubset> plan_subsets(const Service& service,
                                                        const std::vector<EndpointGroup>& groups);

// Returns the Service labels that slices and Endpoints inherit. If the labels are too many or too long, only
// those that affect routing are inherited.
api::Labels copied_labels(const api::Labels& labels);

// Whether `pod`, which may be null, still has the address of its endpoint.
bool has_address(const PodView* pod, const api::discovery::v1::Endpoint& endpoint);

}  // namespace coxswain::controllers
