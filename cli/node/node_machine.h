// The machine of a node: its data directory, its Docker, its supervisor and its systemd unit.
#pragma once

#include <functional>
#include <string>

#include "cli/node/node_plan.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::cli {

// `leave` removes nothing from a folder without this file. The file contains the path of Docker's socket.
inline constexpr const char* kNodeMarker = "/.coxswain-node";

// Calls `done` until it returns true. Returns false after a timeout.
bool wait_until(std::int64_t seconds, const std::function<bool()>& done);

// The body of a successful answer over a unix socket. kNotFound: 404.
Result<std::string> ask_socket(const std::string& socket, const char* method, const std::string& target,
                               std::int64_t timeout_ms = 30'000);

bool can_listen_at(const std::string& ip, std::uint16_t port);
bool a_kubelet_runs();  // true if the kubelet's port is in use

std::string node_resolv_conf();           // the path of the file with the DNS servers for pods
Result<NodeMachine> find_node_machine();  // fails when a program is missing

// Creates the folder, or checks that it belongs to a node and that no other user can change it. The folder is
// locked against another join or leave while the descriptor is open.
Result<Descriptor> take_node_dir(const std::string& data_dir);

bool supervisor_runs(const std::string& data_dir);
// Does nothing if the supervisor is already running.
Result<void> start_supervisor(const std::string& programs, const std::string& data_dir);
Result<void> stop_supervisor(const std::string& data_dir);

Result<void> install_node_unit(const std::string& programs, const std::string& data_dir);
// Removes the systemd unit only if it belongs to `data_dir`.
void remove_node_unit(const std::string& data_dir);

}  // namespace coxswain::cli
