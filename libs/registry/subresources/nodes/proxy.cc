// nodes/proxy: forwards a request to a node's kubelet, or to another port of the node. The api-server
// presents its client certificate only to the kubelet, after verifying the node's certificate.
#include "libs/registry/subresources/pod_on_node.h"
#include "libs/registry/subresources/proxy_target.h"

namespace coxswain::registry {
namespace {

api::ApiResult<http::ClientOptions> find_server(const Call& call, const ProxyName& named) {
  COX_ASSIGN_OR_RETURN(http::ClientOptions kubelet, find_kubelet(call.core, named.name));
  const std::size_t colon = kubelet.connect_to.rfind(':');
  if (named.port.empty() || named.port == kubelet.connect_to.substr(colon + 1)) return kubelet;
  std::string host = kubelet.connect_to.substr(0, colon);
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  return client_of_address(call, named.scheme, host, named.port);
}

void handle(const CallPtr& call) { relay_to(call, find_server); }

}  // namespace

Subresource nodes_proxy() { return proxy_of("nodes", "NodeProxyOptions", handle); }

}  // namespace coxswain::registry
