// Plans EndpointSlices for the hand-written Endpoints of a Service without a selector, because consumers such
// as kube-proxy read only slices. This is Kubernetes' EndpointSlice mirroring, for IPv4 only. Pure.
#pragma once

#include <vector>

#include "services/controller-manager/controllers/endpoints_plan.h"

namespace coxswain::controllers {

inline constexpr std::string_view kMirroredBy = "endpointslicemirroring-controller.k8s.io";

// Only the first endpoints of a subset are mirrored, as in Kubernetes. The number of subsets is limited too,
// after subsets with the same ports are merged: each subset becomes a slice, so 3,000 ports could cost 3,000
// writes.
inline constexpr std::size_t kMaxMirroredEndpoints = 1000;
inline constexpr std::size_t kMaxMirroredSubsets = 100;

// An address is copied once for each port list that it belongs to, so overlapping subsets could turn 1,000
// addresses into 100,000 endpoints. An object therefore yields at most max(kMaxCopies * addresses,
// kMaxMirroredEndpoints) endpoints.
inline constexpr std::size_t kMaxCopies = 4;

// False for Endpoints that opt out (label endpointslice.kubernetes.io/skip-mirror: "true"), for locks of old
// leader elections, and for those that Coxswain itself writes.
bool wants_mirror(const Endpoints& endpoints);

// `existing` are the slices that mirror these Endpoints already.
SlicePlan plan_mirror(const Endpoints& endpoints, std::vector<EndpointSlice> existing);

}  // namespace coxswain::controllers
