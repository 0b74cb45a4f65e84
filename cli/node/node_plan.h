// Generates the coxswain-supervisor and systemd configuration for a node that has joined. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/node/node.h"

namespace coxswain::cli {

inline constexpr const char* kPodRange = "10.244.0.0/16";

struct ServerUrl {
  std::string host;
  std::uint16_t port = 443;
};
// "https://HOST[:PORT]" with an IPv4 address or a DNS name, and nothing else: it is pasted into commands.
Result<ServerUrl> parse_server_url(std::string_view url);

// Checks all values that become parts of files, certificates and commands.
Result<void> check_join_options(const NodeOptions& options);

// Returns advice if the kubelet's default thresholds would refuse pods on such a disk. Otherwise returns "".
std::string disk_warning(const NodeOptions& options, std::uint64_t free_bytes, std::uint64_t total_bytes);

struct NodeMachine {
  std::string programs;  // the folder of coxctl and the daemons
  std::string resolv_conf;
};

struct NodeDaemon {
  std::string name;
  std::string program;
  std::string health_socket;  // empty: the daemon has no health socket
  std::string wanted;         // see services/supervisor/plan.h
};
std::vector<NodeDaemon> plan_node_daemons(const NodeOptions& options, const NodeMachine& machine);

// The systemd unit that starts the node's daemons after a reboot.
std::string node_unit(const std::string& programs, const std::string& data_dir);

}  // namespace coxswain::cli
