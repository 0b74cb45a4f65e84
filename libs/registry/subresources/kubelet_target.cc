#include "libs/registry/subresources/kubelet_target.h"

#include "libs/api/rules/addresses.h"
#include "libs/common/base/host_port.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/system/service_addresses.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kDefaultPort = 10250;

bool on_loopback(const std::string& address) {
  const std::optional<api::AddressTraits> traits = api::address_traits(address);
  return traits && traits->loopback;
}

// Returns why no kubelet can be at this address, or an empty string.
std::string why_not_there(const std::string& address, std::int64_t port, const ServerPlace& self) {
  const std::optional<api::AddressTraits> traits = api::address_traits(address);
  if (!traits) {
    if (!api::check_host(address).empty() || api::looks_like_number(address))
      return "is neither an IP address nor a DNS name";
    return {};  // a DNS name is safe, because the server must present the node's certificate
  }
  if (traits->unspecified || traits->reserved) return "is not the address of a host";
  if (traits->link_local) return "is a link-local address";
  if (traits->multicast) return "is a multicast address";
  // A cluster on one machine without a network has everything on loopback, the api-server included.
  if (traits->loopback && !on_loopback(self.address)) return "is a loopback address";
  const std::string ip = api::canonical_ip(address);
  const std::optional<std::uint32_t> v4 = parse_ipv4(ip);
  for (const std::string& range : self.service_ranges) {
    const std::optional<Ipv4Range> services = parse_service_range(range);
    if (services && v4 && services->contains(*v4)) return "is in the range of Services";
  }
  if (port == self.port && (ip == api::canonical_ip(self.address) || traits->loopback))
    return "is the api-server's own address";
  return {};
}

}  // namespace

api::ApiResult<http::ClientOptions> kubelet_client_of(const json::Value& node, const ServerPlace& self,
                                                      http::ClientOptions client) {
  const std::string name = node.get_string_path({"metadata", "name"});
  std::int64_t port = 0;
  if (const json::Value* endpoint = node.find_path({"status", "daemonEndpoints", "kubeletEndpoint"}))
    port = endpoint->get_int("Port");
  if (port == 0) port = kDefaultPort;
  if (port < 1 || port > 65535)
    return api::internal_error("node " + name + " names " + std::to_string(port) + " as its kubelet's port");
  const json::Value* status = node.find("status");
  static const json::Value none;
  std::string refused;
  for (const char* type : {"InternalIP", "ExternalIP", "InternalDNS", "Hostname"}) {
    for (const json::Value& item : list_at(status == nullptr ? none : *status, "addresses")) {
      const std::string address = item.get_string("address");
      if (item.get_string("type") != type || address.empty()) continue;
      const std::string why = why_not_there(address, port, self);
      if (!why.empty()) {
        if (refused.empty()) refused = ": its " + std::string(type) + " " + json::write(address) + " " + why;
        continue;
      }
      // The certificate is checked for the node's name, whatever its address is today.
      client.base_url = "https://" + join_host_port(name, port);
      client.connect_to = join_host_port(address, port);
      client.server_common_name = pki::kNodeUserPrefix + name;
      client.server_organization = pki::kNodesGroup;
      return client;
    }
  }
  if (refused.empty()) return api::internal_error("node " + name + " has no address yet");
  return api::internal_error("node " + name + " has no usable address for its kubelet" + refused);
}

}  // namespace coxswain::registry
