// The decisions of `coxctl port-forward`: which pod gets a connection, and at which port. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli::streams {

struct PortPair {
  std::uint16_t local = 0;  // 0: any free port
  std::uint16_t remote = 0;
  bool operator==(const PortPair&) const = default;
};

// Reads "8080:80", "80", ":80", "http" or "8080:http". If `service` is not null, the remote port is one of
// the Service, and the result has its target port in the pod.
Result<PortPair> resolve_ports(const std::string& text, const json::Value& pod, const json::Value* service);

// Chooses the pod for new connections. The one in use stays while it is as good as any other. Null: no pod
// runs.
const json::Value* pod_for_connections(std::vector<json::Value>& pods, const std::string& uid_in_use);

}  // namespace coxswain::cli::streams
