// kubelet: runs the pods that are assigned to this node. This file chooses the container runtime.
#include <unistd.h>

#include <filesystem>
#include <iostream>
#include <thread>

#include "libs/client/daemon_flags.h"
#include "libs/client/informer.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/flags/command_line.h"
#include "libs/common/log/log.h"
#include "libs/common/metrics/metrics.h"
#include "libs/common/pki/authorities.h"
#include "libs/common/pki/identities.h"
#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/node/claims.h"
#include "services/kubelet/node/kernel_limits.h"
#include "services/kubelet/node/new_containers.h"
#include "services/kubelet/node/node_agent.h"
#include "services/kubelet/node/other_nodes.h"
#include "services/kubelet/node/pod_api_client.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/pods/start_pods.h"
#include "services/kubelet/policies/enforcer.h"
#include "services/kubelet/runtime/cri/cri_bridge.h"
#include "services/kubelet/runtime/cri/cri_runtime.h"
#include "services/kubelet/runtime/docker/docker_bridge.h"
#include "services/kubelet/runtime/docker/docker_runtime.h"
#include "services/kubelet/server/server.h"
#include "services/kubelet/volumes/root_folder.h"

namespace coxswain::kubelet {
namespace {

// Containers get their capabilities from the runtime, so this list does not limit them.
Capabilities needed_capabilities() {
  return {
      CAP_CHOWN,             // the owners of files in volumes
      CAP_FOWNER,            // their modes, and their removal from sticky folders
      CAP_FSETID,            // the setgid bit for fsGroup
      CAP_KILL,              // signals to the processes of containers
      CAP_NET_ADMIN,         // nftables, routes and bridges
      CAP_NET_BIND_SERVICE,  // host ports below 1024
      CAP_NET_RAW,           // iptables with the legacy back end
      CAP_SYS_ADMIN,         // mounts, and entering the namespaces of pods
      CAP_SYS_CHROOT,        // entering a mount namespace
      CAP_SYS_MODULE,        // modprobe br_netfilter
      CAP_SYS_PTRACE,        // /proc and the descriptors of containers
      CAP_SYS_RESOURCE,      // OOM scores, and the rlimits of containers
  };
}

struct Flags {
  client::DaemonFlags server;
  DaemonOptions daemon{
      .name = "kubelet", .healthz_bind_address = "127.0.0.1:10248", .capabilities = needed_capabilities()};
  std::string node_name, node_ip = "127.0.0.1", root_dir = "/var/lib/coxswain/kubelet";
  std::string docker_socket = "/var/run/docker.sock", cluster_cidr = "10.244.0.0/16",
              cluster_domain = "cluster.local";
  std::vector<std::string> cluster_dns;
  std::string runtime_endpoint, cni_conf_dir = "/etc/cni/net.d";
  bool allow_hidden_sandboxes = false;
  std::string cert, key, client_ca, address = "0.0.0.0";
  std::string eviction_hard = kDefaultEvictionHard, resolv_conf = "/etc/resolv.conf";
  std::vector<std::uint16_t> reserved_ports{api::kDaemonPorts.begin(), api::kDaemonPorts.end()};
  std::vector<std::string> allowed_sysctls;
  int port = 10250, max_pods = 110;
  std::uint16_t dns_port = api::kDnsPort;
};

PodManagerOptions pod_options(const Flags& flags, const Machine& machine) {
  PodManagerOptions out;
  out.node_name = flags.node_name;
  out.host_ip = flags.node_ip;
  out.node = machine.capacity;
  // node_options() reports a mistake in this flag.
  out.allocatable =
      allocatable(machine, parse_eviction_hard(flags.eviction_hard).value_or({}), flags.max_pods);
  out.node.allocatable = out.allocatable;
  out.reserved_ports = {flags.reserved_ports.begin(), flags.reserved_ports.end()};
  out.allowed_sysctls = flags.allowed_sysctls;
  out.dns = {flags.cluster_dns, flags.cluster_domain, read_file(flags.resolv_conf).value_or("")};
  return out;
}

Result<NodeAgentOptions> node_options(const Flags& flags, const std::string& root, int port) {
  NodeAgentOptions out;
  out.node_name = flags.node_name;
  out.node_ip = flags.node_ip;
  out.root_dir = root;
  out.port = port;
  out.max_pods = flags.max_pods;
  COX_ASSIGN_OR_RETURN(out.eviction_hard, parse_eviction_hard(flags.eviction_hard));
  return out;
}

ServerSettings server_settings(const Flags& flags, client::ApiClient& api) {
  ServerSettings out;
  out.node_name = flags.node_name;
  out.address = flags.address;
  out.port = static_cast<std::uint16_t>(flags.port);
  out.tls = {flags.cert, flags.key, flags.client_ca, true};
  // Logs and commands wait for a review, even if an earlier permission then takes the place of its answer.
  // Only their reviews have a short deadline, because a timeout makes the kubelet change its api-server.
  const auto impatient =
      std::make_shared<client::ApiClient>(api.transport(), client::ApiClient::Options{.timeout_ms = 5'000});
  out.create_review = [&api, impatient](std::string_view kind, json::Value spec) -> Result<json::Value> {
    const client::ResourceInfo tokens{"authentication.k8s.io", "v1", "TokenReview", "tokenreviews", false};
    const client::ResourceInfo access{"authorization.k8s.io", "v1", "SubjectAccessReview",
                                      "subjectaccessreviews", false};
    client::ApiClient& reviewer = spec.get_string("user") == pki::kKubeletClientUser ? *impatient : api;
    auto review = reviewer.create_json(kind == tokens.kind ? tokens : access, "",
                                       json::Value::object({{"spec", std::move(spec)}}));
    if (!review.ok()) return make_error(ErrorCode::kUnavailable, review.error().message);
    return *std::move(review);
  };
  return out;
}

std::optional<std::set<Route>> known_routes(const Flags& flags, const client::Informer<NodePlace>& nodes) {
  if (!nodes.synced()) return std::nullopt;
  return routes_from(flags.node_name, flags.cluster_cidr, nodes.lister().list());
}

client::ReflectorOptions own_pods(const Flags& flags) {
  client::ReflectorOptions out;
  out.backoff_max_ms = 1000;  // a single watch is cheap, so reconnect quickly
  out.field_selector = "spec.nodeName=" + flags.node_name;
  return out;
}

policies::EnforcerOptions policy_options(const Flags& flags) {
  return {flags.node_name, flags.cluster_dns, flags.dns_port};
}

std::string owner_of(const Flags& flags, const std::string& root) { return flags.node_name + "@" + root; }

Result<std::unique_ptr<Runtime>> chosen_runtime(const Flags& flags, const std::string& root) {
  if (flags.runtime_endpoint.empty()) return make_docker_runtime(flags.docker_socket, owner_of(flags, root));
  return make_cri_runtime(
      flags.runtime_endpoint, owner_of(flags, root), root + "/" + kRuntimeFiles,
      flags.allow_hidden_sandboxes ? HiddenSandboxes::kAllowed : HiddenSandboxes::kRefused);
}

Result<std::unique_ptr<Bridge>> chosen_bridge(const Flags& flags, const std::string& root) {
  if (flags.runtime_endpoint.empty()) return make_docker_bridge(flags.docker_socket, owner_of(flags, root));
  return make_cri_bridge(flags.runtime_endpoint, flags.cni_conf_dir);
}

Result<void> run(const Flags& flags, Daemon& daemon) {
  COX_ASSIGN_OR_RETURN(const std::string root, open_root(flags.root_dir));
  COX_ASSIGN_OR_RETURN(const Descriptor root_is_ours, take_root(root, flags.node_name));
  COX_ASSIGN_OR_RETURN(auto client, client::ApiClient::from_kubeconfig(
                                        flags.server.kubeconfig, std::string("kubelet/") + kVersion,
                                        {.servers = flags.server.api_servers}));
  COX_ASSIGN_OR_RETURN(const auto runtime, chosen_runtime(flags, root));
  COX_ASSIGN_OR_RETURN(const auto bridge, chosen_bridge(flags, root));
  const std::stop_token stop = daemon.stop_token();
  share_kernel_limits();
  const Machine machine = read_machine(root);
  PodManagerOptions options = pod_options(flags, machine);
  VolumeManager volumes(root, static_cast<std::size_t>(machine.capacity.memory_bytes / 16));
  COX_RETURN_IF_ERROR(volumes.close_to_others());
  client::Informer<NodePlace> nodes(*client);
  PodNetwork network(*bridge, {flags.cluster_cidr, options.reserved_ports, options.dns.node_resolv_conf,
                               [&] { return known_routes(flags, nodes); }, mtu_for_pods(options.host_ip)});
  client::Informer<v1::Pod> informer(*client, own_pods(flags));
  COX_ASSIGN_OR_RETURN(const auto enforcer,
                       policies::Enforcer::make(*client, *runtime, informer, policy_options(flags)));
  options.prepare = [&](const ObservedContainer& sandbox) -> Result<void> {
    COX_RETURN_IF_ERROR(prepare_sandbox(sandbox, *runtime, machine.capacity, network));
    return enforcer->admit(sandbox);
  };
  options.limit = [&](const ObservedContainer& running) { limit_memory(running, *runtime); };
  NodeAgent* node_agent = nullptr;  // set before the pods start
  options.shortages = [&] { return node_agent->shortages(); };
  PodManager* manager = nullptr;
  PodApiClient cluster(*client, flags.node_name,
                       [&](const std::string& ns) { manager->references_changed(ns); });
  PodManager pods(*runtime, cluster, volumes, options);
  manager = &pods;

  COX_ASSIGN_OR_RETURN(auto server, serve_kubelet(server_settings(flags, *client), pods, *runtime));

  COX_ASSIGN_OR_RETURN(const NodeAgentOptions node, node_options(flags, root, server->port()));
  NodeAgent agent(
      *client, *runtime, network, node, [&] { return pods.runtime_ok(); },
      [&](bool ready, const std::string& why) { pods.set_network_ready(ready, why); });
  node_agent = &agent;
  agent.start();
  const auto runtime_check = daemon.add_health_check(
      "runtime", [&] { return pods.runtime_ok() ? "" : "the container runtime does not answer"; });

  informer.add_handler([&](const client::Change<v1::Pod>& change) {
    if (change.type == client::ChangeType::kDeleted) return pods.pod_gone(change.object->metadata.uid);
    const auto& old = change.old_object;
    if (old && old->metadata.uid != change.object->metadata.uid) pods.pod_gone(old->metadata.uid);
    pods.set_pod(change.object);
  });
  cluster.start();
  LocalVolumes local_volumes(*client, volumes, flags.node_name);
  local_volumes.start();
  nodes.start();
  informer.start();
  enforcer->start();
  const auto synced = [&] { return informer.synced() && cluster.services_synced() && enforcer->synced(); };
  if (start_pods(*runtime, pods, synced, stop)) {
    log_info("kubelet ready", {{"node", flags.node_name}, {"port", std::to_string(server->port())}});
  }
  const std::jthread limits([&] { keep_limits(pods, machine.capacity, stop); });
  wait_for_stop(stop);
  server->stop();
  informer.stop();
  agent.stop();
  nodes.stop();
  cluster.stop();
  pods.stop();
  return {};
}

// Keeps certificate_days_left up to date. `coxctl node join` puts the node's other certificates beside the
// serving certificate. They are listed by name, because that folder also has temporary certificates.
void report_certificates(const Flags& flags, const std::stop_token& stop) {
  constexpr std::int64_t kDayMs = 24LL * 3600 * 1000;
  std::vector<std::filesystem::path> files = {flags.cert, flags.client_ca};
  for (const char* name : {"ca.crt", "kubelet.crt", "kube-proxy.crt", "coxswain-dns.crt"})
    files.push_back(files.front().parent_path() / name);
  do {
    for (const std::filesystem::path& file : files) {
      if (const Result<std::int64_t> end_ms = pki::certificate_end_unix_ms(file); end_ms.ok())
        metrics::set_certificate_days_left(file.stem(), (*end_ms - system_clock().unix_ms()) / kDayMs);
    }
  } while (sleep_for_ms(60'000, stop));
}

void add_runtime_flags(CommandLine& line, Flags& flags) {
  line.add_option("--docker-socket", flags.docker_socket, "Docker Engine's unix socket")
      .capture_default_str();
  line.add_option("--container-runtime-endpoint", flags.runtime_endpoint,
                  "Socket of a CRI runtime, which is then used instead of Docker: "
                  "unix:///run/containerd/containerd.sock");
  line.add_flag("--allow-hidden-sandboxes", flags.allow_hidden_sandboxes,
                "Run pods even if the kubelet cannot see their CRI sandbox's process. Such pods can forge "
                "addresses, and lack some limits (docs/operations.md)");
  line.add_option("--cni-conf-dir", flags.cni_conf_dir,
                  "Folder from which the CRI runtime reads its CNI configuration, which the kubelet writes")
      .capture_default_str();
}

int main_with(int argc, char** argv) {
  Flags flags;
  char host[256] = {};
  ::gethostname(host, sizeof host - 1);
  flags.node_name = to_lower(host);
  CommandLine line("Runs the pods that are assigned to this node.", "kubelet");
  client::add_daemon_flags(line, flags.server, flags.daemon);
  line.add_option("--node-name", flags.node_name, "Name of the Node object").capture_default_str();
  line.add_option("--node-ip", flags.node_ip, "InternalIP address of the Node").capture_default_str();
  line.add_option("--root-dir", flags.root_dir, "Where volumes and pod files live").capture_default_str();
  add_runtime_flags(line, flags);
  line.add_option("--address", flags.address, "Address to serve on").capture_default_str();
  line.add_option("--port", flags.port, "Port of the HTTPS server").capture_default_str();
  line.add_option("--tls-cert-file", flags.cert, "Serving certificate");
  line.add_option("--tls-private-key-file", flags.key, "Private key of the serving certificate");
  line.add_option("--client-ca-file", flags.client_ca, "CA of the clients that may connect");
  line.add_option("--cluster-cidr", flags.cluster_cidr,
                  "Range of all pod addresses. Traffic to this range is not masqueraded")
      .capture_default_str();
  line.add_option("--cluster-dns", flags.cluster_dns, "Cluster DNS addresses; default: the node's resolvers")
      .delimiter(',');
  line.add_option("--cluster-dns-port", flags.dns_port,
                  "Port of coxswain-dns on this node, for NetworkPolicies")
      .capture_default_str();
  line.add_option("--resolv-conf", flags.resolv_conf, "File with the DNS servers of the node, for pods")
      .capture_default_str();
  line.add_option("--cluster-domain", flags.cluster_domain, "DNS domain of the cluster")
      .capture_default_str();
  line.add_option("--max-pods", flags.max_pods, "Maximum number of pods on this node").capture_default_str();
  line.add_option("--eviction-hard", flags.eviction_hard,
                  "SIGNAL<AMOUNT,...: eviction thresholds. Below one of them, the node rejects new pods and "
                  "evicts large ones; "
                  "empty: no limit")
      .capture_default_str();
  line.add_option(
          "--reserved-ports", flags.reserved_ports,
          "PORT,PORT,...: ports that no pod may have as a hostPort, because the cluster's own daemons "
          "use them")
      .delimiter(',')
      .capture_default_str();
  line.add_option("--allowed-unsafe-sysctls", flags.allowed_sysctls,
                  "NAME,NAME,...: sysctls that pods may set in addition to the safe ones; a trailing * "
                  "matches a prefix, as in kernel.msg*")
      .delimiter(',');
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  if (flags.server.kubeconfig.empty() || flags.cert.empty() || flags.key.empty() || flags.client_ca.empty()) {
    std::cerr
        << "kubelet: --kubeconfig, --tls-cert-file, --tls-private-key-file and --client-ca-file are needed; "
           "`api-server issue-node NAME` makes them\n";
    return 1;
  }
  if (pki::is_serving_ca(read_file(flags.client_ca).value_or(""))) {
    std::cerr
        << "kubelet: --client-ca-file is the CA of the servers: use pki/client-ca.crt of an api-server\n";
    return 1;
  }
  return run_daemon(flags.daemon, [&](Daemon& daemon) {
    const std::jthread certificates([&](const std::stop_token& stop) { report_certificates(flags, stop); });
    return run(flags, daemon);
  });
}

}  // namespace
}  // namespace coxswain::kubelet

int main(int argc, char** argv) { return coxswain::kubelet::main_with(argc, argv); }
