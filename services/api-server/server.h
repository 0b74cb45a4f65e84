// The api-server as a whole: store, registry, HTTP edge, housekeeping.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "libs/common/base/result.h"
#include "libs/registry/system/bootstrap.h"
#include "libs/store/open.h"
#include "services/api-server/access.h"
#include "services/api-server/audit.h"

namespace coxswain::apiserver {

struct ServerOptions {
  std::vector<std::pair<std::string, std::string>> flags;  // for /flagz
  std::string data_dir = "/var/lib/coxswain";
  std::string bind_address = "0.0.0.0";
  std::uint16_t port = 6443;      // 0: any free port
  std::string advertise_address;  // empty: the address of the default route
  std::string service_cluster_ip_range = "10.96.0.0/16";
  std::string service_node_port_range = "30000-32767";
  std::string store_backend = "local";  // "local", "memory" or "etcd://HOST:PORT,..."
  std::int64_t compaction_interval_s = 300;
  std::int64_t history_max_hours = 168, history_max_mib = 1024;  // 0: no history is kept
  std::int64_t event_ttl_s = 3600;
  std::string port_file;  // when set, the port is written there once ready
  int io_threads = 2;
  bool disable_http2 = false;
  std::string healthz_bind_address;    // "unix:/run/x" (libs/daemon/health.h); empty: only the HTTPS port
  std::string control_plane_endpoint;  // HOST[:PORT] of a load balancer for several api-servers; empty: none
  std::vector<std::string> proxy_protocol_from;  // the addresses and ranges of load balancers
  std::uint16_t shared_port = 0;                 // a port that all api-servers on this machine share; 0: none

  std::string secrets_key_file;   // empty: pki/secrets.key, which is created if it is missing
  std::string kms_endpoint;       // unix:///PATH; empty: no KMS plugin
  std::string encrypt_resources;  // RESOURCE[.GROUP],...
  bool kms_decrypt_only = false, kms_key_is_lost = false;
  AuditOptions audit;
  AccessOptions access;
  int max_requests_inflight = 400, max_mutating_requests_inflight = 200;

  // Settings for an external etcd (libs/store/etcd/open.h).
  std::string etcd_prefix;  // empty: the store's default
  std::string etcd_ca_path;
  std::string etcd_certificate_path;
  std::string etcd_key_path;

  // Settings for a member of a group (docs/store.md). Without initial_cluster, this api-server runs alone.
  std::string initial_cluster;  // ID=HOST:PORT,...
  std::uint64_t member_id = 0;
  std::string member_name;                           // empty: this host's name and the id
  std::string initial_cluster_state = "new";         // "new" or "existing"
  std::int64_t initial_cluster_timeout_seconds = 0;  // see GroupStoreOptions::founding_timeout_ms
  std::string cluster_id;
  std::string peer_bind_address;  // empty: the host of this member's address in initial_cluster
  std::int64_t election_timeout_ms = 1000;

  // How much of its log the local store keeps; 0: the store's default (libs/store/open.h).
  std::uint64_t store_log_segment_bytes = 0;
  std::uint64_t store_checkpoint_log_bytes = 0;
  std::uint64_t store_keep_entries = 0;

  // The limits above which the store refuses new data. 0: they follow from the size of the machine's memory
  // and disk (libs/store/open.h).
  std::uint64_t store_memory_quota_bytes = 0;
  std::uint64_t store_disk_quota_bytes = 0;
};

// Returns the store's limits from these options.
inline store::StoreLimits store_limits(const ServerOptions& options) {
  store::StoreLimits limits;
  limits.retention_ms = options.compaction_interval_s * 1000;
  limits.max_data_bytes = options.store_memory_quota_bytes;
  limits.max_disk_bytes = options.store_disk_quota_bytes;
  limits.vital_keys = registry::vital_keys();
  return limits;
}

// Serves until `wait_for_stop` returns; errors are start-up failures.
Result<void> run(const ServerOptions& options, const std::function<void()>& wait_for_stop);

// Creates only the CA, certificates and kubeconfigs of a cluster: for api-servers that are to share the CA.
Result<void> issue_cluster(const ServerOptions& options);

// Creates only the certificates of one more node.
Result<void> issue_node(const ServerOptions& options, const std::string& name, std::vector<std::string> ips);

}  // namespace coxswain::apiserver
