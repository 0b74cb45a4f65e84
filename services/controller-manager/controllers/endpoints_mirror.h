// EndpointSlices for Endpoints that users write by hand, beside a Service without a selector: consumers such
// as kube-proxy read slices only; pure. As Kubernetes' EndpointSlice mirroring (IPv4 here).
#pragma once

#include <vector>

#include "services/controller-manager/controllers/endpoints_plan.h"

namespace coxswain::controllers {

inline constexpr std::string_view kMirroredBy = "endpointslicemirroring-controller.k8s.io";

// The limits for mirroring one object: the first endpoints of a subset, as in Kubernetes, and the first
// subsets, after those with the same ports were put together. Each subset becomes a slice of its own, so a
// list of 3,000 ports would cost as many writes.
inline constexpr std::size_t kMaxMirroredEndpoints = 1000;
inline constexpr std::size_t kMaxMirroredSubsets = 100;

// An address is copied once for each list of ports that it is in. Subsets that repeat each other's ports one
// by one would turn 1,000 addresses into 100,000 endpoints. So an object becomes at most as many endpoints as
// this number times its addresses, or kMaxMirroredEndpoints if that is more.
inline constexpr std::size_t kMaxCopies = 4;

// False for Endpoints that opt out (label endpointslice.kubernetes.io/skip-mirror: "true"), for locks of old
// leader elections, and for those that Coxswain itself writes.
bool wants_mirror(const Endpoints& endpoints);

// `existing` are the slices that mirror these Endpoints already.
SlicePlan plan_mirror(const Endpoints& endpoints, std::vector<EndpointSlice> existing);

}  // namespace coxswain::controllers
