#include "libs/api/rules/routed.h"

#include <algorithm>
#include <string_view>

namespace coxswain::api {
namespace {

constexpr std::string_view kRoutingKeys[] = {
    "kubernetes.io/service-name",
    "service.kubernetes.io/headless",
    "service.kubernetes.io/service-proxy-name",
    "service.beta.kubernetes.io/load-balancer-source-ranges",
};

void keep_routing_keys(meta::v1::ObjectMeta& metadata) {
  const auto is_other = [](const auto& entry) { return std::ranges::count(kRoutingKeys, entry.first) == 0; };
  std::erase_if(metadata.labels, is_other);
  std::erase_if(metadata.annotations, is_other);
  // clear() would not free the memory of the vectors.
  metadata.ownerReferences = decltype(metadata.ownerReferences)();
  metadata.finalizers = decltype(metadata.finalizers)();
}

}  // namespace

void from_json(const json::Value& value, RoutedService& service) {
  core::v1::from_json(value, static_cast<core::v1::Service&>(service));
  keep_routing_keys(service.metadata);
  service.spec.selector.clear();
}

void from_json(const json::Value& value, RoutedSlice& slice) {
  discovery::v1::from_json(value, static_cast<discovery::v1::EndpointSlice&>(slice));
  keep_routing_keys(slice.metadata);
}

}  // namespace coxswain::api
