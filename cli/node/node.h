// The commands of `coxctl node`, with which a machine joins a cluster and leaves it (decision 0031).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/session.h"

namespace coxswain::cli {

struct NodeOptions {
  std::string data_dir = "/var/lib/coxswain-node";
  std::string server;  // "https://HOST:PORT"
  std::string ttl = "1h";
  std::int64_t nodes = 1;
  std::string output;
  std::string ca_hash;
  std::string token_file = "-";
  std::string name, ip;
  std::string docker_socket = "/var/run/docker.sock";
  std::vector<std::string> kubelet_flags, proxy_flags, dns_flags;  // "max-pods=50"
  std::int64_t timeout_s = 120;
  bool boot = false, credentials_only = false, forever = false, purge = false;
};

Result<void> print_join_line(const GlobalOptions& global, const NodeOptions& options);
Result<void> join_cluster(NodeOptions options);
Result<void> renew_node(const NodeOptions& options);
Result<void> leave_cluster(const NodeOptions& options);

}  // namespace coxswain::cli
