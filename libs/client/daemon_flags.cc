#include "libs/client/daemon_flags.h"

#include "libs/common/base/version.h"

namespace coxswain::client {

void add_daemon_flags(CommandLine& line, DaemonFlags& flags, DaemonOptions& options) {
  line.set_version(options.name + " " + kVersion);
  line.add_option(
      "--kubeconfig", flags.kubeconfig,
      "Kubeconfig with the address and the CA of the api-server, and the certificate of this daemon");
  line.add_option("--api-servers", flags.api_servers,
                  "URL,URL,...: the api-servers in the order in which they are tried, instead of the one in "
                  "the kubeconfig")
      .delimiter(',');
  line.add_option("--healthz-bind-address", options.healthz_bind_address,
                  "Where /healthz and /metrics are served: ADDRESS:PORT and unix:PATH, separated by commas; "
                  "empty: nowhere")
      .capture_default_str();
  line.add_option("--metrics-token-file", options.metrics_token_file,
                  "File with the bearer token that clients of /metrics must send to a port (default: only "
                  "the unix socket serves /metrics)");
  line.add_option("--log-level", options.log_level, "debug, info, warning or error").capture_default_str();
}

}  // namespace coxswain::client
