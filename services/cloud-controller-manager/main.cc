// cloud-controller-manager: gives Services their load balancers. Flags are parsed here and nowhere else.
#include <cstdio>
#include <string>
#include <vector>

#include "libs/client/confined.h"
#include "libs/client/connect.h"
#include "libs/client/daemon_flags.h"
#include "libs/client/elected.h"
#include "libs/client/event_recorder.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "services/cloud-controller-manager/balancers.h"
#include "services/cloud-controller-manager/node_provider.h"

namespace {

using namespace coxswain;

constexpr const char* kName = "cloud-controller-manager";

struct Options {
  client::DaemonFlags server;
  client::LeaderElectionFlags election;
  std::string provider = "nodes";
  std::vector<std::uint16_t> reserved_ports{api::kDaemonPorts.begin(), api::kDaemonPorts.end()};
  std::string node_ports = "30000-32767";
  std::string service_range = "10.96.0.0/16";
  DaemonOptions daemon{.name = kName, .healthz_bind_address = "127.0.0.1:10258"};
};

Result<std::unique_ptr<cloud::Provider>> make_provider(const Options& options) {
  if (options.provider != "nodes")
    return make_error(ErrorCode::kInvalidArgument,
                      "there is no provider \"" + options.provider + "\": use --cloud-provider nodes");
  const std::vector<std::string> ends = split(options.node_ports, '-');
  if (ends.size() != 2 || !parse_int64(ends[0]) || !parse_int64(ends[1]))
    return make_error(ErrorCode::kInvalidArgument,
                      "--service-node-port-range takes a range like 30000-32767");
  const Ipv4Range cluster_ips = Ipv4Range::parse(options.service_range);
  if (cluster_ips.length == 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "--service-cluster-ip-range takes an IPv4 network like 10.96.0.0/16");
  return cloud::make_node_provider({{options.reserved_ports.begin(), options.reserved_ports.end()},
                                    *parse_int64(ends[0]),
                                    *parse_int64(ends[1]),
                                    cluster_ips});
}

Result<void> run(const Options& options, Daemon& daemon) {
  COX_ASSIGN_OR_RETURN(const auto provider, make_provider(options));
  COX_ASSIGN_OR_RETURN(const auto api, client::connect_multiplexed(options.server.kubeconfig, kName,
                                                                   {.servers = options.server.api_servers}));
  return client::run_elected(daemon, *api, kName, options.election, [&](const std::stop_token& stop) {
    client::EventRecorder events(*api, "service-controller");
    client::InformerSet informers(*api);
    cloud::Context context{{*api, informers, events, system_clock()}, *provider};
    const auto balancers = cloud::make_balancers(context);
    informers.start();
    if (informers.wait_for_sync(stop)) {
      balancers->start();
      log_info("running", {{"provider", options.provider}});
      wait_for_stop(stop);
      balancers->stop();
    }
    informers.stop();
  });
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  CommandLine line("cloud-controller-manager gives addresses to Services of the type LoadBalancer");
  client::add_daemon_flags(line, options.server, options.daemon);
  line.get_option("--kubeconfig").required();
  line.add_option("--cloud-provider", options.provider,
                  "Load balancer provider. \"nodes\" opens ports on the nodes' addresses")
      .capture_default_str();
  line.add_option("--reserved-ports", options.reserved_ports,
                  "PORT,PORT,...: ports of the nodes that load balancers may not use, in addition to 22")
      .delimiter(',')
      .capture_default_str();
  line.add_option(
          "--service-node-port-range", options.node_ports,
          "The range of node ports, as given to the api-server. Load balancers cannot use these ports")
      .capture_default_str();
  line.add_option(
          "--service-cluster-ip-range", options.service_range,
          "The range of cluster IPs, as given to the api-server. Load balancers cannot use these addresses")
      .capture_default_str();
  client::add_leader_election_flags(line, options.election);
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  return client::run_confined_daemon(options.daemon, options.server.kubeconfig,
                                     [&](Daemon& daemon) { return run(options, daemon); });
}
