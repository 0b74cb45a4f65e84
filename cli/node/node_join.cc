// coxctl node join: checks the machine, gets its credentials, and starts its daemons.
#include <netdb.h>
#include <netinet/in.h>
#include <unistd.h>

#include <filesystem>

#include "cli/node/node_credentials.h"
#include "cli/node/node_machine.h"
#include "libs/common/base/file_stamp.h"
#include "libs/common/base/ipv4.h"
#include "libs/common/base/run_program.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

void announce(const std::string& text) {
  say(text + "\n");
  std::fflush(stdout);
}

// The address from which this machine reaches the api-server.
Result<std::string> address_towards(const ServerUrl& server) {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  addrinfo* found = nullptr;
  sockaddr_in own{};
  socklen_t size = sizeof own;
  if (::getaddrinfo(server.host.c_str(), std::to_string(server.port).c_str(), &hints, &found) == 0) {
    const Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    if (::connect(socket.get(), found->ai_addr, found->ai_addrlen) == 0)
      ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size);
    ::freeaddrinfo(found);
  }
  const std::string address = ipv4_text(ntohl(own.sin_addr.s_addr));
  if (address != "0.0.0.0" && !address.starts_with("127.")) return address;
  return make_error(ErrorCode::kUnavailable, "this machine has no IPv4 address from which it reaches " +
                                                 server.host + ": check the network, or use --node-ip");
}

Result<void> check_machine(const NodeOptions& options) {
  const auto refuse = [](std::string why) { return make_error(ErrorCode::kUnavailable, std::move(why)); };
  if (::geteuid() != 0) return refuse("a node needs root for containers and nftables: run this with sudo");
  if (!ask_socket(options.docker_socket, "GET", "/_ping").ok())
    return refuse("cannot reach Docker at " + options.docker_socket +
                  ": install it (apt-get install docker.io), start it, or use --docker-socket");
  if (!can_listen_at(options.ip, 0))
    return refuse(options.ip + " is not an address of this machine: check --node-ip");
  std::error_code unknown;
  if (!std::filesystem::exists(options.data_dir + "/run/wanted/kubelet", unknown) && a_kubelet_runs())
    return refuse(
        "port 10250 is in use, so this machine seems to be a node already: stop that kubelet first, for "
        "example with `./dev down`");
  if (options.boot && run_program({"systemctl", "--version"}) != 0)
    return refuse("--boot needs systemd. Leave it out, and let your init system run: coxswain-supervisor " +
                  options.data_dir + "/run");
  return {};
}

// Returns "" if the daemon is ready.
std::string why_not_running(const NodeDaemon& daemon, const std::string& dir) {
  const std::string state = read_file(dir + "/run/" + daemon.name + ".state").value_or("");
  if (read_file(dir + "/run/" + daemon.name + ".started").value_or("") == daemon.wanted &&
      state.contains("\nphase=up\n") &&
      (daemon.health_socket.empty() || ask_socket(daemon.health_socket, "GET", "/healthz").ok()))
    return {};
  return daemon.name + " is not ready; its log is " + dir + "/logs/" + daemon.name + ".log\n" +
         read_file(dir + "/run/" + daemon.name + ".failure").value_or("");
}

// Returns "" if the node is ready.
std::string why_not_ready(client::ApiClient& api, const NodeOptions& options) {
  const auto node = api.get_json({"", "v1", "Node", "nodes", false}, "", options.name);
  if (!node.ok()) return node.error().message;
  std::string why = "the kubelet has not reported the node's status";
  for (const json::Value& condition : json::list_at_path(*node, {"status", "conditions"})) {
    if (condition.get_string("type") != "Ready") continue;
    if (condition.get_string("status") == "True") return {};
    why = condition.get_string("message");
  }
  return why + "; see " + options.data_dir + "/logs/kubelet.log";
}

Result<void> run_daemons(const NodeOptions& options, const NodeMachine& machine) {
  const std::string& dir = options.data_dir;
  COX_RETURN_IF_ERROR(write_file_atomic(dir + kNodeMarker, options.docker_socket, 0644));
  std::vector<NodeDaemon> daemons = plan_node_daemons(options, machine);
  for (NodeDaemon& daemon : daemons) {
    // The stamp changes with a new release, which makes the supervisor restart the daemon.
    daemon.wanted += "stamp=" + stamp_of_files({daemon.program}) + "\n";
    COX_RETURN_IF_ERROR(write_file_atomic(dir + "/run/wanted/" + daemon.name, daemon.wanted, 0600));
  }
  COX_RETURN_IF_ERROR(start_supervisor(machine.programs, dir));
  if (options.boot) COX_RETURN_IF_ERROR(install_node_unit(machine.programs, dir));
  announce("waiting until the node is ready; its address is " + options.ip);
  COX_ASSIGN_OR_RETURN(const Session session,
                       connect({.kubeconfig = dir + "/kubeconfig/kubelet.conf"}, 5'000));
  std::string why;
  const bool is_ready = wait_until(options.timeout_s, [&] {
    for (const NodeDaemon& daemon : daemons)
      if (why = why_not_running(daemon, dir); !why.empty()) return false;
    why = why_not_ready(*session.api, options);
    return why.empty();
  });
  if (is_ready) return {};
  return make_error(ErrorCode::kDeadlineExceeded,
                    "the node has joined, and its daemons keep trying, but it is not ready: " + why);
}

}  // namespace

Result<void> join_cluster(NodeOptions options) {
  const std::string joined = joined_name(options.data_dir);
  char host[256] = {};
  ::gethostname(host, sizeof host - 1);
  if (options.name.empty()) options.name = joined.empty() ? to_lower(host) : joined;
  COX_RETURN_IF_ERROR(check_join_options(options));
  if (!joined.empty() && joined != options.name)
    return make_error(ErrorCode::kConflict,
                      "this machine has joined as \"" + joined + "\": run `coxctl node leave` first");
  NodeMachine machine;
  if (!options.credentials_only) {
    if (options.ip.empty()) {
      COX_ASSIGN_OR_RETURN(options.ip, address_towards(*parse_server_url(options.server)));
    }
    COX_RETURN_IF_ERROR(check_machine(options));
    COX_ASSIGN_OR_RETURN(machine, find_node_machine());
  }
  COX_ASSIGN_OR_RETURN(const std::string ca_pem, find_pinned_ca(options));
  COX_ASSIGN_OR_RETURN(const Descriptor is_ours, take_node_dir(options.data_dir));
  COX_RETURN_IF_ERROR(ensure_node_credentials(options, ca_pem));
  announce("the credentials of node " + options.name + " are in " + options.data_dir);
  if (options.credentials_only) return {};
  COX_RETURN_IF_ERROR(run_daemons(options, machine));
  announce("node " + options.name + " is ready");
  std::error_code unknown;
  const std::filesystem::space_info disk = std::filesystem::space(options.data_dir, unknown);
  const std::string warning = unknown ? "" : disk_warning(options, disk.available, disk.capacity);
  if (!warning.empty()) announce(warning);
  if (!options.boot) announce("To start the node after a reboot, run this command once with --boot.");
  return {};
}

}  // namespace coxswain::cli
