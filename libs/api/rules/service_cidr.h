// The kind ServiceCIDR, for the views of its informers.
#pragma once

#include <string_view>

#include "libs/common/base/ipv4.h"
#include "libs/common/json/members.h"

namespace coxswain::api {

struct ServiceCidrKind {
  static constexpr std::string_view kGroup = "networking.k8s.io";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "ServiceCIDR";
  static constexpr std::string_view kPlural = "servicecidrs";
  static constexpr bool kNamespaced = false;
};

// The api-servers publish --service-cluster-ip-range under this name.
inline constexpr std::string_view kDefaultServiceCidr = "kubernetes";

// Whether Services can get addresses from this range.
inline bool is_usable_service_range(const Ipv4Range& range) {
  return range.length >= 8 && range.length <= 30;
}

// Returns an empty range if the ServiceCIDR has no usable one.
inline Ipv4Range usable_range_of(const json::Value& service_cidr) {
  for (const json::Value& text : json::list_at_path(service_cidr, {"spec", "cidrs"})) {
    const Ipv4Range range = Ipv4Range::parse(text.is_string() ? text.as_string() : "");
    if (is_usable_service_range(range)) return range;
  }
  return {};
}

}  // namespace coxswain::api
