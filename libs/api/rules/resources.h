// The resource requests of pods and the capacity of nodes, as numbers. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "api/types/core_v1.h"

namespace coxswain::api {

struct Resources {
  std::int64_t cpu_milli = 0;
  std::int64_t memory_bytes = 0;
  std::int64_t ephemeral_bytes = 0;
  std::int64_t pods = 0;
  std::map<std::string, std::int64_t> extended;  // "example.com/gpu"; hugepages too

  void add(const Resources& other);
  void sub(const Resources& other);
};

Resources parse_resources(const std::map<std::string, std::string>& list);
// An init container that runs as long as the pod: a sidecar.
bool is_sidecar(const core::v1::Container& container);
// The total requests of the containers (pod_sum.h), plus the overhead of the pod. The result has pods = 1.
Resources pod_requests(const core::v1::PodSpec& spec);
// The resources that a pod holds on its node. While it is resized, a container counts with the larger one of
// its old and its new requests. Requests that the node can never grant do not count.
Resources held_requests(const core::v1::Pod& pod);
// Like pod_requests(), for the limits of containers; pod-level limits are ignored. A container without a
// limit counts as 0, so check each container, too.
Resources pod_limits(const core::v1::PodSpec& spec);

}  // namespace coxswain::api
