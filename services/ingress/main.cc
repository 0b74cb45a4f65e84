// coxswain-ingress: serves Ingresses on one node. Flags are parsed here and nowhere else.
#include <string>
#include <vector>

#include "libs/client/confined.h"
#include "libs/client/daemon_flags.h"
#include "libs/client/event_recorder.h"
#include "libs/common/log/log.h"
#include "services/ingress/controller.h"

namespace {

using namespace coxswain;

constexpr const char* kName = "coxswain-ingress";

struct Options {
  client::DaemonFlags server;
  ingress::Settings settings;
  std::string cluster_cidr = "10.244.0.0/16";
  std::vector<std::uint16_t> reserved_ports{api::kDaemonPorts.begin(), api::kDaemonPorts.end()};
  int most_connections = 4096;
  DaemonOptions daemon{
      .name = kName, .healthz_bind_address = "127.0.0.1:10253", .capabilities = {CAP_NET_BIND_SERVICE}};
};

Result<void> run(const Options& options, Daemon& daemon) {
  ingress::Settings settings = options.settings;
  settings.guard.pods = Ipv4Range::parse(options.cluster_cidr);
  settings.guard.reserved_ports = {options.reserved_ports.begin(), options.reserved_ports.end()};
  if (settings.guard.pods.length == 0)
    return make_error(ErrorCode::kInvalidArgument, "--cluster-cidr takes an IPv4 network like 10.244.0.0/16");
  COX_ASSIGN_OR_RETURN(const auto api,
                       client::ApiClient::from_kubeconfig(options.server.kubeconfig, kName,
                                                          {.servers = options.server.api_servers}));
  COX_ASSIGN_OR_RETURN(const auto server,
                       ingress::Server::make(static_cast<std::size_t>(options.most_connections)));
  client::EventRecorder events(*api, kName, settings.node_name);
  client::InformerSet informers(*api);
  ingress::Context context{{*api, informers, events, system_clock()}, settings, *server};
  const auto controller = ingress::make_controller(context);
  informers.start();
  if (informers.wait_for_sync(daemon.stop_token())) {
    controller->start();
    log_info("running", {{"node", settings.node_name}});
    server->run(daemon.stop_token());
    controller->stop();
  }
  informers.stop();
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  CommandLine line("coxswain-ingress passes HTTP requests on to the Services that Ingresses name");
  client::add_daemon_flags(line, options.server, options.daemon);
  line.get_option("--kubeconfig").required();
  line.add_option("--node-name", options.settings.node_name, "This node's name").required();
  line.add_option("--http-port", options.settings.ports[ingress::kHttp],
                  "Port for HTTP. It is open while there is an Ingress")
      .positive()
      .capture_default_str();
  line.add_option("--https-port", options.settings.ports[ingress::kHttps],
                  "Port for HTTPS. It is open while an Ingress has spec.tls")
      .positive()
      .capture_default_str();
  line.add_option("--max-connections", options.most_connections, "Maximum number of open client connections")
      .positive()
      .capture_default_str();
  line.add_option("--cluster-cidr", options.cluster_cidr, "Range of all pod addresses").capture_default_str();
  line.add_option("--reserved-ports", options.reserved_ports,
                  "PORT,PORT,...: backend ports that are refused unless the endpoint is a pod. Port 22 is "
                  "always reserved")
      .delimiter(',')
      .capture_default_str();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  return client::run_confined_daemon(options.daemon, options.server.kubeconfig,
                                     [&](Daemon& daemon) { return run(options, daemon); });
}
