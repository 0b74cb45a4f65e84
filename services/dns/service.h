// The Service kube-dns, through which pods reach coxswain-dns on their own node.
#pragma once

#include <cstdint>
#include <string>

#include "libs/api/rules/host_ports.h"
#include "libs/client/api_client.h"

namespace coxswain::dns {

struct OwnEndpoint {
  std::string node_name;
  std::string node_ip;
  std::uint16_t port = api::kDnsPort;
  std::string cluster_ip = "10.96.0.10";
};

// Creates the Service if it is missing, and reconciles this node's EndpointSlice.
api::ApiResult<void> keep_service(client::ApiClient& api, const OwnEndpoint& own);

}  // namespace coxswain::dns
