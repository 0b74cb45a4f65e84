#include "services/dns/service.h"

#include <utility>

#include "api/types/core_v1.h"
#include "api/types/discovery_v1.h"
#include "libs/common/json/members.h"

namespace coxswain::dns {
namespace {

constexpr const char* kNamespace = "kube-system";
constexpr const char* kService = "kube-dns";

json::Value port(const char* name, const char* protocol, std::int64_t number) {
  return json::Value::object({{"name", name}, {"protocol", protocol}, {"port", number}});
}

json::Value service_of(const OwnEndpoint& own) {
  using json::Value;
  Value ports = Value::array({port("dns", "UDP", 53), port("dns-tcp", "TCP", 53)});
  return Value::object(
      {{"metadata", Value::object({{"name", kService},
                                   {"labels", Value::object({{"k8s-app", kService},
                                                             {"kubernetes.io/name", "CoreDNS"},
                                                             {"kubernetes.io/cluster-service", "true"}})}})},
       // The Service has no selector: each coxswain-dns adds itself as an endpoint. Pods query the
       // coxswain-dns on their own node.
       {"spec", Value::object({{"clusterIP", own.cluster_ip},
                               {"internalTrafficPolicy", "Local"},
                               {"ports", std::move(ports)}})}});
}

json::Value slice_of(const OwnEndpoint& own) {
  using json::Value;
  const Value endpoint = Value::object({{"addresses", Value::array({own.node_ip})},
                                        {"nodeName", own.node_name},
                                        {"conditions", Value::object({{"ready", true}})}});
  return Value::object(
      {{"metadata", Value::object({{"name", std::string(kService) + "-" + own.node_name},
                                   {"labels", Value::object({{"kubernetes.io/service-name", kService},
                                                             {"endpointslice.kubernetes.io/managed-by",
                                                              "coxswain-dns"}})}})},
       {"addressType", "IPv4"},
       {"endpoints", Value::array({endpoint})},
       {"ports", Value::array({port("dns", "UDP", own.port), port("dns-tcp", "TCP", own.port)})}});
}

}  // namespace

api::ApiResult<void> keep_service(client::ApiClient& api, const OwnEndpoint& own) {
  const client::ResourceInfo services = client::resource_of<api::core::v1::Service>();
  if (const auto known = api.get_json(services, kNamespace, kService); !known.ok()) {
    if (!client::is_not_found(known.error())) return known.error();
    const auto made = api.create_json(services, kNamespace, service_of(own));
    if (!made.ok() && !client::is_already_exists(made.error())) return made.error();
  }
  const client::ResourceInfo slices = client::resource_of<api::discovery::v1::EndpointSlice>();
  const json::Value wanted = slice_of(own);
  const std::string name = wanted.get_string_path({"metadata", "name"});
  const auto known = api.get_json(slices, kNamespace, name);
  if (!known.ok() && !client::is_not_found(known.error())) return known.error();
  const auto is_right = [&](const char* list) {
    return json::list_at(*known, list) == json::list_at(wanted, list);
  };
  if (known.ok() && is_right("endpoints") && is_right("ports")) return {};
  const auto written = known.ok() ? api.update_json(slices, kNamespace, name, wanted)
                                  : api.create_json(slices, kNamespace, wanted);
  return written.ok() ? api::ApiResult<void>() : written.error();
}

}  // namespace coxswain::dns
