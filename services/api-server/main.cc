// api-server: flags, signals, exit codes. The server itself is server.h.
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>

#include "libs/common/base/crash.h"
#include "libs/common/base/signals.h"
#include "libs/common/base/version.h"
#include "libs/common/flags/command_line.h"
#include "libs/common/log/log.h"
#include "libs/daemon/capabilities.h"
#include "libs/registry/console/serve.h"
#include "services/api-server/server.h"

namespace {

// Pods may keep the store's disk so busy that Leases are renewed too late. So this takes the lowest priority
// of the real-time I/O class, unless the operator has chosen a class. It needs root. Later threads inherit
// it.
void prefer_own_disk_requests() {
  // The kernel's header for these numbers is not valid C++.
  constexpr int kOfProcess = 1, kClassShift = 13, kRealTime = 1, kLowest = 7;
  if (::geteuid() != 0 || ::syscall(SYS_ioprio_get, kOfProcess, 0) >> kClassShift != 0) return;
  ::syscall(SYS_ioprio_set, kOfProcess, 0, kRealTime << kClassShift | kLowest);
}

void use_and_drop_privileges(const coxswain::apiserver::ServerOptions& options) {
  if (options.store_backend == "local") prefer_own_disk_requests();
  // The port may be 443. CAP_FOWNER lets root make the data directory of another user private.
  coxswain::keep_only_capabilities({CAP_NET_BIND_SERVICE, CAP_FOWNER});
}

void add_console_option(coxswain::CommandLine& line, std::string& flag) {
  line.add_option("--console", flag,
                  "Who may load the web console at /console/. With public, users can sign in with a token")
      .one_of({"authenticated", "public", "off"})
      .capture_default_str();
}

void choose_console_audience(const std::string& flag) {
  using enum coxswain::registry::ConsoleAudience;
  coxswain::registry::set_console_audience(flag == "off"      ? kNone
                                           : flag == "public" ? kEveryone
                                                              : kAuthenticated);
}

void add_store_options(coxswain::CommandLine& line, coxswain::apiserver::ServerOptions& options) {
  line.add_option("--store,--store-backend", options.store_backend,
                  "local (durable), memory (tests), or an external etcd: etcd://HOST:PORT,HOST:PORT,...")
      .capture_default_str();
  line.add_option("--secrets-key-file", options.secrets_key_file,
                  "File with the master keys that encrypt Secrets, the same for all api-servers (default: "
                  "pki/secrets.key in --data-dir, which is created at first startup)");
  line.add_option("--encrypt-resources", options.encrypt_resources,
                  "Resources to encrypt like Secrets, such as configmaps,widgets.example.com. This applies "
                  "to the whole cluster, and cannot be undone");
  line.add_option("--kms-endpoint", options.kms_endpoint,
                  "unix:///PATH of a KMS v2 plugin that holds the master key. An existing cluster begins to "
                  "use it at `coxctl store keys rotate`");
  line.add_flag("--kms-decrypt-only", options.kms_decrypt_only,
                "Make the next rotation go back from the KMS plugin to the key file");
  line.add_flag(
      "--kms-key-is-lost", options.kms_key_is_lost,
      "Without --kms-endpoint, allow `coxctl store keys reset` to delete the Secrets that need the KMS");
  line.add_option("--etcd-prefix", options.etcd_prefix, "Prefix of all keys in etcd (default: /coxswain)");
  line.add_option("--etcd-cafile", options.etcd_ca_path,
                  "CA that signed the certificates of etcd; turns on TLS");
  line.add_option("--etcd-certfile", options.etcd_certificate_path, "Client certificate for etcd");
  line.add_option("--etcd-keyfile", options.etcd_key_path, "Private key of --etcd-certfile");
}

void add_group_options(coxswain::CommandLine& line, coxswain::apiserver::ServerOptions& options) {
  line.add_option("--initial-cluster", options.initial_cluster,
                  "All members of the store's group as ID=HOST:PORT,... (default: this api-server is alone)");
  line.add_option("--member-id", options.member_id, "The id of this api-server in --initial-cluster");
  line.add_option("--member-name", options.member_name,
                  "Name of this member in tables and messages (default: host name and id)");
  line.add_option("--initial-cluster-state", options.initial_cluster_state,
                  "new: all members start the group together; existing: this one joins a running group (see "
                  "`coxctl store member add`)")
      .one_of({"new", "existing"})
      .capture_default_str();
  line.add_option(
          "--initial-cluster-timeout-seconds", options.initial_cluster_timeout_seconds,
          "Seconds to wait for all members. After that, a majority of empty members creates a new cluster, "
          "even if a missing member has data. Secrets are not encrypted until all members have run. Use it "
          "for the first start only (default: wait for all)")
      .range(0, 86'400);
  line.add_option("--cluster-id", options.cluster_id,
                  "Id of the group; required with --initial-cluster-state existing");
  line.add_option("--peer-bind-address", options.peer_bind_address,
                  "Address to listen on for other members (default: this member's own in --initial-cluster)");
  line.add_option("--election-timeout-ms", options.election_timeout_ms,
                  "A member that hears nothing from the leader for this time starts an election; the same "
                  "for all members")
      .range(100, 60'000)
      .capture_default_str();
}

void add_cluster_options(coxswain::CommandLine& line, coxswain::apiserver::ServerOptions& options) {
  line.add_option("--service-cluster-ip-range", options.service_cluster_ip_range, "Cluster IPs of Services")
      .capture_default_str();
  line.add_option("--service-node-port-range", options.service_node_port_range, "Ports of NodePort Services")
      .capture_default_str();
  line.add_option("--max-requests-inflight", options.max_requests_inflight,
                  "Seats for concurrent requests, which the priority levels share")
      .range(1, 1'000'000)
      .capture_default_str();
  line.add_option("--max-mutating-requests-inflight", options.max_mutating_requests_inflight,
                  "Added to --max-requests-inflight, as in Kubernetes")
      .range(0, 1'000'000)
      .capture_default_str();
  coxswain::apiserver::add_access_options(line, options.access);
}

void add_balancer_options(coxswain::CommandLine& line, coxswain::apiserver::ServerOptions& options) {
  line.add_option("--control-plane-endpoint", options.control_plane_endpoint,
                  "HOST[:PORT] of a load balancer in front of several api-servers. Kubeconfigs contain it, "
                  "and the certificate is valid for it");
  line.add_option("--proxy-protocol-from", options.proxy_protocol_from,
                  "IP addresses or ranges of load balancers, separated by commas. Their connections must "
                  "begin with version 2 of the PROXY protocol, which names the real client")
      .delimiter(',');
}

void add_audit_options(coxswain::CommandLine& line, coxswain::apiserver::AuditOptions& options) {
  line.add_option("--audit-policy-file", options.policy_file,
                  "Policy (audit.k8s.io/v1) that says which requests are recorded (default: changes, reads "
                  "of Secrets, and connections to pods)");
  line.add_option("--audit-log-path", options.log_path,
                  "File for audit events, or - for standard output (default: audit/audit.log in --data-dir)");
  line.add_option("--audit-log-maxsize", options.max_mib, "Size in MiB at which the audit log is rotated")
      .range(1, 1 << 20)
      .capture_default_str();
  line.add_option("--audit-log-maxbackup", options.backups, "Number of rotated audit logs that are kept")
      .range(1, 1000)
      .capture_default_str();
  line.add_option("--audit-log-maxage", options.max_age_days,
                  "Days after which a rotated audit log is deleted (default: only their number is limited)")
      .range(0, 36'500);
  line.add_option("--audit-webhook-config-file", options.webhook_config_file,
                  "Kubeconfig of a server that also gets the audit events");
}

void add_history_options(coxswain::CommandLine& line, coxswain::apiserver::ServerOptions& options) {
  line.add_option("--history-retention-seconds", options.compaction_interval_s,
                  "How long lists and watches can use old revisions. They are compacted earlier if they use "
                  "more than 1/16 of the disk")
      .capture_default_str();
  line.add_option("--history-max-hours", options.history_max_hours,
                  "How long changes are kept for `coxctl history`; 0 turns that off, and deletes them")
      .range(0, 87'600)
      .capture_default_str();
  line.add_option("--history-max-mib", options.history_max_mib,
                  "Disk space for these changes, in the folder history of --data-dir; 0 turns them off, too")
      .range(0, 16'384)
      .capture_default_str();
}

void add_quota_options(coxswain::CommandLine& line, coxswain::apiserver::ServerOptions& options) {
  line.add_option("--store-memory-quota-bytes", options.store_memory_quota_bytes,
                  "Refuse new data when the store's objects take this much memory (default: a third of the "
                  "machine's or the cgroup's memory)");
  line.add_option("--store-disk-quota-bytes", options.store_disk_quota_bytes,
                  "Refuse new data before the store's files take more than this (default: when the free "
                  "space is less than twice the size of the data)");
}

void add_log_options(coxswain::CommandLine& line, coxswain::apiserver::ServerOptions& options) {
  const auto add = [&line](const char* name, std::uint64_t& value, std::uint64_t least, const char* what) {
    line.add_option(name, value, what).range(least, std::uint64_t{1} << 30);
  };
  add("--store-log-segment-bytes", options.store_log_segment_bytes, 4 << 10,
      "Size of each file of the store's log (default 16 MiB)");
  add("--store-checkpoint-log-bytes", options.store_checkpoint_log_bytes, 4 << 10,
      "Flush the state and shorten the log when it has grown by this much (default 32 MiB)");
  add("--store-keep-entries", options.store_keep_entries, 1,
      "Log entries kept for members that fall behind; a member that is further behind gets the whole state "
      "(default 20000)");
}

}  // namespace

int main(int argc, char** argv) {
  coxswain::install_crash_report("api-server");
  coxswain::apiserver::ServerOptions options;
  std::string log_level = "info", console = "authenticated";
  std::string node_name;
  std::vector<std::string> node_ips;
  coxswain::CommandLine line("The Coxswain API server: the cluster's REST API and its store.");
  line.set_version(std::string("api-server ") + coxswain::kVersion + " (Kubernetes API v" +
                   std::string(coxswain::kKubernetesRelease) + ")");
  line.add_option("--data-dir", options.data_dir, "Where the store, certificates and kubeconfigs live")
      .capture_default_str();
  line.add_option("--bind-address", options.bind_address, "Address to listen on").capture_default_str();
  line.add_option("--secure-port", options.port, "HTTPS port; 0: any free one").capture_default_str();
  line.add_option("--advertise-address", options.advertise_address,
                  "IP address at which nodes and pods reach this server (default: --bind-address, or that of "
                  "the default route)");
  add_balancer_options(line, options);
  add_cluster_options(line, options);
  add_store_options(line, options);
  add_history_options(line, options);
  line.add_option("--event-ttl-seconds", options.event_ttl_s, "How long events are kept")
      .positive()
      .capture_default_str();
  line.add_option("--io-threads", options.io_threads, "Threads that serve connections").capture_default_str();
  line.add_option("--healthz-bind-address", options.healthz_bind_address,
                  "unix:PATH of a socket for /healthz that only root can open, for supervisors");
  line.add_flag("--disable-http2-serving", options.disable_http2, "Offer only HTTP/1.1 to clients");
  line.add_option("--port-file", options.port_file, "Write the port here once ready (for --secure-port 0)");
  line.add_option("--shared-port", options.shared_port,
                  "One more HTTPS port, which kubeconfigs contain. One api-server of this machine serves it; "
                  "when that one stops, another one takes over");
  add_console_option(line, console);
  add_group_options(line, options);
  add_log_options(line, options);
  add_quota_options(line, options);
  add_audit_options(line, options.audit);
  line.add_option("--log-level", log_level, "debug, info, warning or error").capture_default_str();
  const coxswain::CommandLine cluster = line.add_subcommand(
      "issue-cluster",
      "Create the CA, certificates and kubeconfigs in --data-dir, for api-servers that share them");
  coxswain::CommandLine issue =
      line.add_subcommand("issue-node", "Create the certificates and the kubeconfig of one more node");
  issue.add_option("name", node_name, "The node's name").required();
  issue.add_option("--ip", node_ips, "Addresses of the node");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  options.flags = line.values();
  coxswain::LogLevel level;
  if (!coxswain::parse_log_level(log_level, &level)) {
    std::fprintf(stderr, "api-server: --log-level must be debug, info, warning or error\n");
    return 1;
  }
  coxswain::set_log_level(level);
  choose_console_audience(console);
  ::umask(077);  // RocksDB creates its folders and its lock with the widest modes
  use_and_drop_privileges(options);
  const sigset_t signals = coxswain::block_stop_signals();
  const auto act = [&] {
    if (cluster.parsed()) return coxswain::apiserver::issue_cluster(options);
    if (issue.parsed()) return coxswain::apiserver::issue_node(options, node_name, node_ips);
    return coxswain::apiserver::run(options, [&signals] {
      int signal = 0;
      sigwait(&signals, &signal);
    });
  };
  const coxswain::Result<void> result = act();
  if (result.ok()) return 0;
  std::fprintf(stderr, "api-server: %s\n", result.error().message.c_str());
  return 1;
}
