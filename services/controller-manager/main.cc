#include "libs/client/confined.h"
#include "libs/common/base/strings.h"
#include "libs/common/flags/command_line.h"
#include "services/controller-manager/manager.h"

int main(int argc, char** argv) {
  coxswain::DaemonOptions daemon_options{.name = "controller-manager",
                                         .healthz_bind_address = "127.0.0.1:10257"};
  coxswain::controllers::ManagerOptions options;

  coxswain::CommandLine line(
      "Runs the control loops that bring a cluster to the state its objects describe.");
  coxswain::client::add_daemon_flags(line, options.server, daemon_options);
  line.get_option("--kubeconfig").required();
  line.add_option("--cluster-cidr", options.settings.cluster_cidr, "Range of pod addresses")
      .capture_default_str();
  line.add_option("--node-cidr-mask-size", options.settings.node_cidr_mask_size,
                  "Prefix length of the pod range of each node")
      .capture_default_str();
  const auto seconds = [](std::int64_t ms) { return std::to_string(ms / 1000) + "s"; };
  std::string grace = seconds(options.settings.node_monitor_grace_ms);
  std::string period = seconds(options.settings.node_monitor_period_ms);
  line.add_option("--node-monitor-grace-period", grace,
                  "How long a node may send no status before it is NotReady")
      .capture_default_str();
  line.add_option("--node-monitor-period", period, "How often the status of nodes is checked")
      .capture_default_str();
  std::string delay = seconds(options.settings.namespace_deletion_delay_ms);
  line.add_option("--namespace-deletion-delay", delay, "How long a deleted namespace keeps its objects")
      .capture_default_str();
  line.add_option("--terminated-pod-gc-threshold", options.settings.terminated_pod_threshold,
                  "How many finished pods are kept; 0 keeps all")
      .capture_default_str();
  line.add_option("--cluster-signing-cert-file", options.settings.signing_certificate_file,
                  "Certificate of the CA that signs approved CertificateSigningRequests");
  line.add_option("--cluster-signing-key-file", options.settings.signing_key_file,
                  "Key of that CA: pki/signing.key of an api-server, or pki/ca.key if there is no such file");
  coxswain::client::add_leader_election_flags(line, options.election);
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;

  std::string bad;
  const auto duration = [&bad](const std::string& name, const std::string& text) -> std::int64_t {
    const auto ms = coxswain::parse_duration_ms(text);
    if (!ms) bad = name + " must be a duration like 50s, got \"" + text + "\"";
    return ms.value_or(0);
  };
  options.settings.node_monitor_grace_ms = duration("--node-monitor-grace-period", grace);
  options.settings.node_monitor_period_ms = duration("--node-monitor-period", period);
  options.settings.namespace_deletion_delay_ms = duration("--namespace-deletion-delay", delay);
  const auto body = [&](coxswain::Daemon& daemon) -> coxswain::Result<void> {
    if (!bad.empty()) return coxswain::make_error(coxswain::ErrorCode::kInvalidArgument, bad);
    return coxswain::controllers::run_manager(daemon, options);
  };
  return coxswain::client::run_confined_daemon(
      daemon_options, options.server.kubeconfig, body,
      {&options.settings.signing_certificate_file, &options.settings.signing_key_file});
}
