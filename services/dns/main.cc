// coxswain-dns: the cluster's DNS server on one node. Flags are parsed here and nowhere else.
#include <cstdio>
#include <string>
#include <thread>
#include <vector>

#include "libs/api/rules/routed.h"
#include "libs/client/api_client.h"
#include "libs/client/confined.h"
#include "libs/client/daemon_flags.h"
#include "libs/client/informer.h"
#include "libs/common/base/descriptors.h"
#include "libs/common/base/ipv4.h"
#include "libs/common/base/sleep.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/flags/command_line.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "services/dns/server.h"
#include "services/dns/service.h"

namespace {

using namespace coxswain;

struct Options {
  client::DaemonFlags server;
  dns::OwnEndpoint own;
  std::string resolv_conf = "/etc/resolv.conf";
  std::string domain = "cluster.local";
  std::vector<std::string> client_cidrs;
  DaemonOptions daemon{.name = "coxswain-dns", .healthz_bind_address = "127.0.0.1:10254"};
};

// Pods reach coxswain-dns through its Service. This recreates the Service when a user has deleted it.
void keep_service(client::ApiClient& api, const dns::OwnEndpoint& own, const std::stop_token& stop) {
  constexpr std::int64_t kLookEveryMs = 30'000, kRetryMs = 1'000;
  LogThrottle throttle(kLookEveryMs, system_clock());
  while (!stop.stop_requested()) {
    const api::ApiResult<void> kept = dns::keep_service(api, own);
    if (!kept.ok() && throttle.due())
      log_warning("cannot write the Service kube-dns or its EndpointSlice; trying again",
                  {{"error", kept.error().message}});
    sleep_for_ms(kept.ok() ? kLookEveryMs : kRetryMs, stop);
  }
}

Result<std::unique_ptr<dns::Server>> open_server(const Options& options, const dns::Names& names) {
  std::vector<Ipv4Range> clients;
  for (const std::string& network : options.client_cidrs) clients.push_back(Ipv4Range::parse(network));
  return dns::Server::listen(options.own.node_ip, options.own.port, names,
                             dns::name_servers(read_file(options.resolv_conf).value_or("")), clients);
}

Result<void> run(const Options& options, Daemon& daemon, dns::Names& names, dns::Server& server) {
  COX_ASSIGN_OR_RETURN(auto api, client::ApiClient::from_kubeconfig(options.server.kubeconfig, "coxswain-dns",
                                                                    {.servers = options.server.api_servers}));
  client::InformerSet informers(*api);
  informers.get<api::RoutedService>().add_handler([&names](const client::Change<api::RoutedService>& change) {
    names.set_service(change.object, change.type == client::ChangeType::kDeleted);
  });
  informers.get<api::RoutedSlice>().add_handler([&names](const client::Change<api::RoutedSlice>& change) {
    names.set_slice(change.object, change.type == client::ChangeType::kDeleted);
  });
  informers.start();
  // Wait until all Services are known, or the server would report existing names as missing.
  if (!informers.wait_for_sync(daemon.stop_token())) return {};
  log_info("running", {{"address", options.own.node_ip + ":" + std::to_string(options.own.port)}});
  {
    const std::jthread service([&](const std::stop_token& stop) { keep_service(*api, options.own, stop); });
    server.run(daemon.stop_token());
  }
  informers.stop();
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  CommandLine line(
      "coxswain-dns answers the DNS queries of pods: it resolves the names of Services and forwards all "
      "other queries");
  client::add_daemon_flags(line, options.server, options.daemon);
  line.add_option("--node-name", options.own.node_name, "This node's name");
  line.add_option("--node-ip", options.own.node_ip, "Address of this node to listen on");
  line.add_option("--port", options.own.port, "Port for DNS queries").capture_default_str();
  line.add_option("--cluster-dns", options.own.cluster_ip,
                  "ClusterIP of the Service kube-dns, which kubelets write into pods")
      .capture_default_str();
  line.add_option("--cluster-domain", options.domain, "DNS domain of the cluster").capture_default_str();
  line.add_option("--resolv-conf", options.resolv_conf,
                  "File with the upstream resolvers for all other names")
      .capture_default_str();
  line.add_option("--client-cidrs", options.client_cidrs,
                  "NETWORK,NETWORK,...: answer only this node and clients in these networks, like "
                  "10.244.0.0/16 (default: all clients)")
      .delimiter(',');
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  for (const std::string& network : options.client_cidrs) {
    if (Ipv4Range::parse(network).length != 0) continue;
    std::fprintf(stderr, "coxswain-dns: --client-cidrs takes IPv4 networks like 10.244.0.0/16\n");
    return 1;
  }
  if (options.server.kubeconfig.empty() || options.own.node_name.empty() || options.own.node_ip.empty()) {
    std::fprintf(stderr, "coxswain-dns: --kubeconfig, --node-name and --node-ip are needed; see --help\n");
    return 1;
  }
  // The sockets are opened before the daemon drops its capabilities. Recent kernels demand CAP_NET_ADMIN
  // for the filter of --client-cidrs, and a daemon that all pods can reach should not keep that.
  raise_descriptor_limit();
  dns::Names names(options.domain);
  const auto server = open_server(options, names);
  return client::run_confined_daemon(options.daemon, options.server.kubeconfig,
                                     [&](Daemon& daemon) -> Result<void> {
                                       if (!server.ok()) return server.error();
                                       return run(options, daemon, names, **server);
                                     });
}
