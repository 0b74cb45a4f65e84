#include "cli/node/node.h"

#include <filesystem>

#include "cli/command.h"

namespace coxswain::cli {
namespace {

using SharedNodeOptions = std::shared_ptr<NodeOptions>;

// A command that works on this machine, without a kubeconfig.
template <typename Run>
Command on_this_machine(const SharedNodeOptions& o, Command command, Run run) {
  command.arguments.push_back({"--data-dir",
                               &o->data_dir,
                               "Where the node keeps its keys, logs and volumes",
                               {.show_default = true, .offer = Offer::kFiles}});
  command.connects = false;
  command.run = [o, run](const GlobalOptions&) {
    // The path must be canonical: the daemons have another working directory, and the kubelet marks its
    // containers with the path after resolving symlinks.
    std::error_code error;
    std::string dir = std::filesystem::weakly_canonical(std::filesystem::absolute(o->data_dir, error), error);
    while (dir.ends_with('/')) dir.pop_back();
    if (dir.empty())
      return fail_usage("cannot use --data-dir " + o->data_dir + ": use sudo, or another folder");
    o->data_dir = dir;
    o->docker_socket = std::filesystem::absolute(o->docker_socket, error);
    const Result<void> done = run(*o);
    return done.ok() ? 0 : fail(done.error());
  };
  return command;
}

Command node_token_command(const SharedNodeOptions& o) {
  return {.name = "token",
          .summary = "Create a token, and print the join command for other machines",
          .examples = "Example:\n  coxctl node token --ttl 10m --nodes 3",
          .arguments =
              {{"--ttl", &o->ttl, "How long the token is valid", {.show_default = true}},
               {"--nodes", &o->nodes, "How many machines can join with the token", {.show_default = true}},
               {"--server", &o->server,
                "https://HOST:PORT at which new nodes reach the api-server; its certificate must be valid "
                "for HOST"},
               {"-o,--output",
                &o->output,
                "Output format for scripts: `-o words` prints only the token, the server URL and the CA hash",
                {.one_of = {"words"}}}},
          .run = [o](const GlobalOptions& global) {
            const Result<void> done = print_join_line(global, *o);
            return done.ok() ? 0 : fail(done.error());
          }};
}

Command node_join_command(const SharedNodeOptions& o) {
  const Rules each{.one_value = true};
  return {
      .name = "join",
      .summary = "Make this machine a node of a cluster",
      .examples =
          "`coxctl node token` on the control plane prints the whole command. Run it again to change flags, "
          "after an upgrade, or when the machine has a new address. Running it again needs no token.",
      .arguments = {
          {"server", &o->server, "https://HOST:PORT of the api-server", {.required = true}},
          {"--ca-cert-hash",
           &o->ca_hash,
           "sha256:HEX of the public key of the cluster's CA",
           {.required = true}},
          {"--token-file",
           &o->token_file,
           "File with the token (default: standard input)",
           {.offer = Offer::kFiles}},
          {"--node-name", &o->name, "Name of the node (default: the host name)"},
          {"--node-ip", &o->ip,
           "IP address of this node (default: the address from which it reaches the api-server)"},
          {"--docker-socket", &o->docker_socket, "Docker Engine's unix socket", {.show_default = true}},
          {"--boot", &o->boot, "Start the node after each reboot, with the systemd unit coxswain-node"},
          {"--kubelet-arg", &o->kubelet_flags, "A flag for the kubelet, like max-pods=50", each},
          {"--kube-proxy-arg", &o->proxy_flags, "A flag for kube-proxy", each},
          {"--dns-arg", &o->dns_flags, "A flag for coxswain-dns", each},
          {"--credentials-only", &o->credentials_only, "Get the certificates, and start nothing"},
          {"--timeout-seconds",
           &o->timeout_s,
           "How long to wait for each certificate, and for the node to become ready",
           {.positive = true, .show_default = true}}}};
}

}  // namespace

Command node_command() {
  auto o = std::make_shared<NodeOptions>();
  Command renew{.name = "renew",
                .summary = "Renew the certificates of this node that are older than 30 days",
                .examples = "A node does this by itself, unless it has joined with --credentials-only.",
                .arguments = {{"--forever", &o->forever, "Keep running, and check every hour"}}};
  Command leave{.name = "leave",
                .summary = "Stop this node, and remove its pods and credentials",
                .examples = "Move its pods to other nodes first: kubectl drain NODE --ignore-daemonsets",
                .arguments = {{"--purge", &o->purge, "Also delete the data of its PersistentVolumes"}}};
  return {.name = "node",
          .summary = "Add machines to a cluster, and remove them",
          .examples =
              "Examples:\n"
              "  coxctl node token       # on the control plane: prints the command for a new machine\n"
              "  sudo coxctl node leave  # on a node",
          .commands = {node_token_command(o), on_this_machine(o, node_join_command(o), join_cluster),
                       on_this_machine(o, std::move(renew), renew_node),
                       on_this_machine(o, std::move(leave), leave_cluster)}};
}

}  // namespace coxswain::cli
