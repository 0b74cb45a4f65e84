// pods/portforward: connects a client to ports of a pod, as `kubectl port-forward` does.
#include "libs/registry/subresources/kubelet_tunnel.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {
namespace {

void handle(const CallPtr& call) { open_kubelet_tunnel(call, "/portForward", false, {{"ports", "port"}}); }

}  // namespace

Subresource pods_portforward() {
  return {.resource = "pods",
          .name = "portforward",
          .verbs = {{"create", handle}, {"get", handle}},
          .body = {"", "v1", "PodPortForwardOptions"},
          .leaves_http = true};
}

}  // namespace coxswain::registry
