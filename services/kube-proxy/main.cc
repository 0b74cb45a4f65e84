// kube-proxy: Service routing on one node. Flags are parsed here and nowhere else.
#include <atomic>
#include <cstdio>
#include <string>

#include "libs/client/api_client.h"
#include "libs/client/confined.h"
#include "libs/client/daemon_flags.h"
#include "libs/client/event_recorder.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/flags/command_line.h"
#include "libs/common/log/log.h"
#include "libs/controllers/controller.h"
#include "services/kube-proxy/changes.h"
#include "services/kube-proxy/health_ports.h"
#include "services/kube-proxy/proxy.h"

namespace {

using namespace coxswain;

constexpr std::int64_t kCoalesceMs = 20;  // a burst of changes becomes one transaction
constexpr std::int64_t kRetryMs = 2'000;
constexpr std::int64_t kVerifyMs = 5'000;  // how soon flushed rules are restored
const char* const kSyncKey = "sync";

struct Options {
  client::DaemonFlags server;
  proxy::ClusterOptions cluster;
  bool cleanup = false;
  // A healthCheckNodePort is below 1024 if the range of node ports allows it.
  DaemonOptions daemon{.name = "kube-proxy",
                       .healthz_bind_address = "127.0.0.1:10256",
                       .capabilities = {CAP_NET_ADMIN, CAP_NET_BIND_SERVICE}};
};

// Packets between pods and Services are forwarded by this machine. With CAP_NET_ADMIN, any user may
// write the settings in /proc/sys/net.
void enable_forwarding() {
  if (!write_setting("/proc/sys/net/ipv4/ip_forward", "1").ok())
    log_warning("cannot set net.ipv4.ip_forward=1: traffic from pods may not be forwarded");
}

int cleanup() {
  if (const auto removed = proxy::remove_table(); !removed.ok()) {
    std::fprintf(stderr, "kube-proxy: %s\n", removed.error().message.c_str());
    return 1;
  }
  std::printf("removed nftables table ip %s\n", proxy::kTable);
  return 0;
}

void report(proxy::Proxy& proxy, client::EventRecorder& events) {
  for (const proxy::Complaint& complaint : proxy.take_complaints()) {
    const auto& metadata = complaint.service->metadata;
    log_warning("a part of a Service is not routed",
                {{"service", metadata.namespace_ + "/" + metadata.name}, {"reason", complaint.message}});
    events.warning(*complaint.service, "NotRouted", complaint.message);
  }
}

Result<void> run(const Options& options, Daemon& daemon) {
  COX_ASSIGN_OR_RETURN(auto api, client::ApiClient::from_kubeconfig(options.server.kubeconfig, "kube-proxy",
                                                                    {.servers = options.server.api_servers}));
  COX_ASSIGN_OR_RETURN(auto dataplane, proxy::make_nft_dataplane());
  // Fail at startup, and not in every retry, if this process may not change nftables.
  COX_RETURN_IF_ERROR(dataplane->commit({netfilter::AddTable{}}));
  proxy::Proxy proxy(*dataplane);
  proxy::HealthPorts health_ports;
  client::EventRecorder events(*api, "kube-proxy", options.cluster.node_name);
  client::InformerSet informers(*api);
  proxy::ClusterChanges changes(options.cluster, informers);
  std::atomic<bool> healthy{false};
  const auto rules_check = daemon.add_health_check("rules", [&healthy] {
    return healthy.load() ? std::string() : std::string("the rules are not in place yet");
  });

  Controller controller({.name = "kube-proxy"}, [&](const std::string&) -> ReconcileResult {
    const auto changed = changes.take();
    const auto synced = proxy.sync(changes.settings(), changed, system_clock().now_ms());
    report(proxy, events);
    healthy.store(synced.ok());
    health_ports.set(proxy.plans(), synced.ok());
    if (synced.ok()) return Requeue::after(proxy.next_sync_in_ms().value_or(kVerifyMs));
    log_error("cannot apply the rules",
              {{"error", synced.error().message}, {"retry_ms", std::to_string(kRetryMs)}});
    return Requeue::after(kRetryMs);
  });
  changes.watch([&controller] { controller.enqueue_after(kSyncKey, kCoalesceMs); });

  enable_forwarding();
  informers.start();
  // The rules of an earlier run stay until the informers have synced, so that Services keep working.
  if (!informers.wait_for_sync(daemon.stop_token())) return {};
  controller.enqueue(kSyncKey);
  controller.start();
  log_info("running", {{"node", options.cluster.node_name}});
  wait_for_stop(daemon.stop_token());
  controller.stop();
  informers.stop();
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  CommandLine line("kube-proxy routes Service traffic on a node with nftables");
  client::add_daemon_flags(line, options.server, options.daemon);
  line.add_option("--node-name", options.cluster.node_name, "This node's name");
  line.add_option("--cluster-cidr", options.cluster.cluster_cidr,
                  "Range of all pod addresses. Connections from elsewhere to a ClusterIP get the address of "
                  "the node as their source")
      .capture_default_str();
  line.add_option("--service-cluster-ip-range", options.cluster.service_range,
                  "Range of all ClusterIPs: the value of the api-server's flag with this name. Packets to "
                  "addresses in it that belong to no Service are dropped")
      .capture_default_str();
  line.add_option("--reserved-ports", options.cluster.reserved_ports,
                  "PORT,PORT,...: ports that no Service may have on its externalIPs, because the cluster's "
                  "own daemons use them")
      .delimiter(',')
      .capture_default_str();
  line.add_option("--client-cidrs", options.cluster.client_cidrs,
                  "NETWORK,NETWORK,...: networks, like 192.168.0.0/16, that may reach pods and ClusterIPs "
                  "directly, besides pods and nodes. Other clients need a node port. 'none' allows only pods "
                  "and nodes (default: all networks)")
      .delimiter(',');
  line.add_flag("--cleanup", options.cleanup, "Remove the nftables table and exit");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  if (options.cleanup) return cleanup();
  if (options.server.kubeconfig.empty() || options.cluster.node_name.empty()) {
    std::fprintf(stderr, "kube-proxy: --kubeconfig and --node-name are needed; see --help\n");
    return 1;
  }
  if (!proxy::client_networks(options.cluster.client_cidrs)) {
    std::fprintf(stderr, "kube-proxy: --client-cidrs takes none, or IPv4 networks like 192.168.0.0/16\n");
    return 1;
  }
  return client::run_confined_daemon(options.daemon, options.server.kubeconfig,
                                     [&](Daemon& daemon) { return run(options, daemon); });
}
