// Reads the ranges that ServiceCIDRs add to --service-cluster-ip-range.
#pragma once

#include "libs/registry/request/core.h"

namespace coxswain::registry {

struct ServiceCidrs {
  std::vector<std::string> all;
  std::vector<std::string> ready;  // new Services may get addresses from these ranges
};

inline constexpr const char* kServiceCidrPrefix = "/registry/networking.k8s.io/servicecidrs/";
// Only so many ServiceCIDRs count, because each write of a Service reads them.
inline constexpr std::size_t kMostServiceCidrs = 256;

api::ApiResult<ServiceCidrs> read_service_cidrs(Core& core);

}  // namespace coxswain::registry
