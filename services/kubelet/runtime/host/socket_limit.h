// With cgroup v1, the buffers of sockets do not count toward a container's memory limit. Unread datagrams
// could fill the node's `net.ipv4.udp_mem`, and then no pod would receive any. The limit
// `memory.kmem.tcp.limit_in_bytes` covers UDP too, but only for sockets that are opened after it was first
// set in the container's own cgroup. runc never sets it.
//
// These functions do nothing with cgroup v2, which needs no such limit.
#pragma once

#include <string>

namespace coxswain::kubelet {

// Creates the container's cgroup with a small limit, before the runtime starts the container. Does nothing
// where systemd manages the cgroups.
void prepare_socket_limit(const std::string& id);
// The runtime removes the cgroup only if it has tried to start the container.
void remove_socket_limit(const std::string& id);

// Lets the sockets of a running container take as much as its memory limit. The kernel refuses a limit that
// they already exceed, so call it regularly.
void update_socket_limit(const std::string& id);

}  // namespace coxswain::kubelet
