#include "services/api-server/server.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <future>
#include <thread>

#include <arpa/inet.h>
#include <malloc.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "libs/api/meta/status.h"
#include "libs/common/base/descriptors.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "libs/common/memory/fast_allocation.h"
#include "libs/common/memory/trim_schedule.h"
#include "libs/daemon/daemon.h"
#include "libs/daemon/health.h"
#include "libs/http/front.h"
#include "libs/http/server.h"
#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/history/history.h"
#include "libs/registry/registry.h"
#include "libs/registry/request/backend_descriptors.h"
#include "libs/registry/request/payer.h"
#include "libs/registry/sealing/sealed_prefixes.h"
#include "libs/registry/system/service_addresses.h"
#include "libs/registry/system/sieve_upkeep.h"
#include "libs/store/env/env.h"
#include "libs/store/open.h"
#include "services/api-server/certificate_renewal.h"
#include "services/api-server/certificates.h"
#include "services/api-server/open_store.h"
#include "services/api-server/store_note.h"

namespace coxswain::apiserver {
namespace {

// Returns the source address of the default route. It connects a UDP socket, which sends no packet.
std::string default_address() {
  const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return "127.0.0.1";
  sockaddr_in peer{};
  peer.sin_family = AF_INET;
  peer.sin_port = htons(53);
  inet_pton(AF_INET, "192.0.2.1", &peer.sin_addr);  // TEST-NET-1, RFC 5737
  std::string text = "127.0.0.1";
  sockaddr_in own{};
  socklen_t length = sizeof(own);
  if (connect(fd, reinterpret_cast<sockaddr*>(&peer), sizeof(peer)) == 0 &&
      getsockname(fd, reinterpret_cast<sockaddr*>(&own), &length) == 0) {
    char buffer[INET_ADDRSTRLEN] = {};
    if (inet_ntop(AF_INET, &own.sin_addr, buffer, sizeof(buffer)) != nullptr) text = buffer;
  }
  close(fd);
  return text;
}

std::string advertised(const ServerOptions& options) {
  if (!options.advertise_address.empty()) return options.advertise_address;
  // A server that is bound to one address is reachable only at that address.
  const bool one_address = parse_ipv4(options.bind_address).value_or(0) != 0;
  return one_address ? options.bind_address : default_address();
}

Result<registry::ClusterSettings> cluster_settings(const ServerOptions& options) {
  registry::ClusterSettings settings;
  settings.service_cluster_ip_range = options.service_cluster_ip_range;
  COX_RETURN_IF_ERROR(registry::service_range(settings));
  const std::vector<std::string> ends = split(options.service_node_port_range, '-');
  const auto first = ends.size() == 2 ? parse_uint64(ends[0]) : std::nullopt;
  const auto last = ends.size() == 2 ? parse_uint64(ends[1]) : std::nullopt;
  if (!first || !last || *first < 1 || *last > 65535 || *first > *last) {
    return make_error(ErrorCode::kInvalidArgument,
                      "--service-node-port-range must look like 30000-32767, not \"" +
                          options.service_node_port_range + "\"");
  }
  settings.node_port_first = static_cast<std::int32_t>(*first);
  settings.node_port_last = static_cast<std::int32_t>(*last);
  return settings;
}

void expire_events(registry::Registry& registry, std::int64_t event_ttl_ms, const std::stop_token& stop) {
  const std::int64_t every_ms = std::clamp<std::int64_t>(event_ttl_ms / 4, 100, 60'000);
  while (sleep_for_ms(every_ms, stop)) {
    const int removed = registry.expire_events();
    if (removed > 0) log_debug("events expired", {{"count", std::to_string(removed)}});
  }
}

void return_free_memory(const std::stop_token& stop) {
  memory::TrimSchedule schedule;
  const auto ms_of = [](const timeval& time) { return time.tv_sec * 1000 + time.tv_usec / 1000; };
  while (sleep_for_ms(memory::TrimSchedule::kTickMs, stop)) {
    rusage used{};
    getrusage(RUSAGE_SELF, &used);
    if (schedule.is_due(ms_of(used.ru_utime) + ms_of(used.ru_stime), used.ru_minflt)) malloc_trim(0);
  }
}

Result<void> start(const ServerOptions& options, registry::Registry& registry, const std::string& advertise,
                   http::Server& server, std::stop_token stop) {
  const std::uint16_t port = server.port();
  COX_RETURN_IF_ERROR(registry.bootstrap(std::move(stop)));
  if (options.shared_port != 0)
    COX_RETURN_IF_ERROR(server.share(options.shared_port));  // only now can the server handle requests
  if (!options.port_file.empty()) {
    COX_RETURN_IF_ERROR(write_file_atomic(options.port_file, std::to_string(port) + "\n", 0644));
  }
  log_info("ready", {{"address", advertise + ":" + std::to_string(port)},
                     {"kubeconfig", options.data_dir + "/kubeconfig/admin.conf"}});
  return {};
}

// Starts the server while another thread waits for a stop, because a store without a quorum may block
// forever.
Result<void> start_and_wait(const ServerOptions& options, registry::Registry& registry,
                            const std::string& advertise, http::Server& server,
                            const std::function<void()>& wait_for_stop) {
  // The health endpoint has its own server, so a flood of HTTPS connections does not delay health checks.
  Daemon daemon;
  const auto check = daemon.add_health_check("livez", [&registry] {
    const registry::Registry::Answer answer = registry.call("GET", "/livez");
    return answer.code == 200 ? std::string() : answer.body;
  });
  COX_ASSIGN_OR_RETURN(const auto health, HealthServer::start(daemon, options.healthz_bind_address));
  Result<void> started;
  {
    std::jthread starter([&](std::stop_token stop) {
      started = start(options, registry, advertise, server, stop);
      if (!started.ok() && !stop.stop_requested()) kill(getpid(), SIGTERM);  // ends wait_for_stop
    });
    const std::jthread expiry(
        [&](const std::stop_token& stop) { expire_events(registry, options.event_ttl_s * 1000, stop); });
    const std::jthread trimmer(return_free_memory);
    wait_for_stop();
    log_info("stopping");
  }
  if (!started.ok() && started.error().code == ErrorCode::kCancelled) return {};
  return started;
}

Result<CertificateOptions> certificate_options(const ServerOptions& options, const std::string& advertise) {
  CertificateOptions out;
  out.data_dir = options.data_dir;
  out.advertise_address = advertise;
  out.port = options.shared_port != 0 ? options.shared_port : options.port;
  out.several_servers = may_share_store(options);
  COX_ASSIGN_OR_RETURN(out.member_id, store_member_id(options));
  if (const auto range = registry::parse_service_range(options.service_cluster_ip_range)) {
    out.service_ip = ipv4_text(range->network + 1);
  }
  if (!options.control_plane_endpoint.empty()) {
    COX_ASSIGN_OR_RETURN(out.endpoint,
                         parse_control_plane_endpoint(options.control_plane_endpoint, out.port));
  }
  return out;
}

// For answers that no audit event records, because the registry has not made them.
void add_audit_id(http::Headers& headers) { headers.emplace_back("Audit-Id", make_uuid(system_random())); }

Result<http::FrontOptions> front_options(const ServerOptions& options) {
  Result<http::ProxySources> sources = http::ProxySources::parse(options.proxy_protocol_from);
  if (!sources.ok())
    return make_error(sources.error().code, "--proxy-protocol-from: " + sources.error().message);
  return http::FrontOptions{registry::payer_of_request,
                            options.disable_http2 ? http::Protocols::kHttp1 : http::Protocols::kHttp1AndHttp2,
                            *std::move(sources), add_audit_id};
}

// Until `gate` has a registry, requests get 503.
Result<std::unique_ptr<http::Server>> listen(const ServerOptions& options,
                                             const ServerCertificates& certificates,
                                             const std::atomic<registry::Registry*>& gate) {
  http::ServerOptions edge;
  edge.address = options.bind_address;
  edge.port = options.port;
  edge.io_threads = options.io_threads;
  edge.handshake_threads = std::min(options.io_threads, 4);  // all nodes reconnect after a restart
  const std::size_t limit = raise_descriptor_limit();
  edge.max_connections = std::min(
      edge.max_connections, descriptors_for_connections(limit) - registry::descriptors_for_backends(limit));
  edge.tls = {certificates.serving.certificate_path, certificates.serving.key_path,
              certificates.authorities.client.certificate_path, false,
              certificates.authorities.serving.certificate_path};
  edge.on_own_error = [&gate](int status) {
    if (registry::Registry* ready = gate.load(std::memory_order_acquire)) ready->note_transport_error(status);
  };
  COX_ASSIGN_OR_RETURN(http::FrontOptions front, front_options(options));
  return http::serve_front(
      edge,
      [&gate](std::shared_ptr<http::Exchange> exchange) {
        gate.load(std::memory_order_acquire)->handle(std::move(exchange));
      },
      [&gate](http::Request& head) -> http::GateDecision {
        registry::Registry* ready = gate.load(std::memory_order_acquire);
        if (ready != nullptr) return ready->gate(head);
        const json::Value status = api::service_unavailable("the server is starting", 1).to_json();
        http::Headers headers{{"Content-Type", "application/json"}, {"Retry-After", "1"}};
        add_audit_id(headers);
        return {http::Response{503, std::move(headers), {http::Chunk::of(json::write(status))}}};
      },
      std::move(front));
}

Result<registry::FrontProxy> front_proxy_of(const ServerCertificates& certificates) {
  registry::FrontProxy out;
  out.certificate_path = certificates.front_proxy.certificate_path;
  out.key_path = certificates.front_proxy.key_path;
  COX_ASSIGN_OR_RETURN(out.ca_pem, read_file(certificates.authorities.front_proxy.certificate_path));
  COX_ASSIGN_OR_RETURN(out.client_ca_pem, read_file(certificates.authorities.client.certificate_path));
  COX_ASSIGN_OR_RETURN(out.serving_ca_pem, read_file(certificates.authorities.serving.certificate_path));
  return out;
}

http::ClientOptions kubelet_client_of(const ServerCertificates& certificates) {
  http::ClientOptions client;
  client.ca_pem_path = certificates.authorities.serving.certificate_path;
  client.certificate_pem_path = certificates.kubelet_client.certificate_path;
  client.key_pem_path = certificates.kubelet_client.key_path;
  return client;
}

std::unique_ptr<registry::History> open_history(const ServerOptions& options, store::Store& store) {
  return registry::History::open(
      store, {options.data_dir + "/history", options.history_max_hours * 3'600'000,
              static_cast<std::uint64_t>(options.history_max_mib) << 20, may_share_store(options)});
}

Result<void> complete_options(registry::Options& registry_options, const ServerOptions& options,
                              const ServerCertificates& certificates, store::Store& store) {
  COX_ASSIGN_OR_RETURN(registry_options.auditor,
                       open_audit_log(options.audit, options.data_dir, certificates));
  registry_options.seats = options.max_requests_inflight + options.max_mutating_requests_inflight;
  registry_options.event_ttl_ms = options.event_ttl_s * 1000;
  registry_options.several_servers = may_share_store(options);
  registry_options.store_admin = store::admin_of(store);
  registry_options.kubelet_client = kubelet_client_of(certificates);
  return {};
}

// `issue-cluster` writes this file, and the api-server deletes it when it next starts.
constexpr const char* kNewClusterFile = "/NEW-CLUSTER";

// A member without data may have lost its disk. It can learn of the loss from the other members, but only if
// it has their CA, and if its flags make it wait for them.
Result<void> check_empty_member(const ServerOptions& options) {
  const auto has = [&](const char* file) { return ::access((options.data_dir + file).c_str(), F_OK) == 0; };
  const bool is_member = !options.initial_cluster.empty() && !options.store_backend.starts_with("etcd");
  if (!is_member || has("/store/FORMAT")) return {};
  const auto refuse = [&](const char* why) {
    return make_error(ErrorCode::kInvalidArgument,
                      options.data_dir + why +
                          ". If this member has lost its disk, it needs the folder pki of another member, "
                          "and `coxctl store member replace`. For a new cluster, first run "
                          "`api-server issue-cluster --data-dir " +
                          options.data_dir + "`");
  };
  if (!has("/pki/ca.crt")) return refuse(" has neither a store nor the CA of the cluster");
  const bool waits_for_others =
      std::ranges::count(options.initial_cluster, '=') != 1 || options.initial_cluster_state != "new";
  // `member replace` writes the file MEMBER. If the file STORE exists without a store, open_store() reports
  // that error.
  if (waits_for_others || has(kNewClusterFile) || has("/store/MEMBER") || has("/STORE")) return {};
  return refuse(" has no store, and --initial-cluster names no other member that could have the data");
}

// Requests that wait for a slow webhook fail before their connections are closed. So their clients and the
// audit log learn that nothing was written.
void stop_serving(registry::Registry& registry, http::Server& server) {
  constexpr std::int64_t kGraceMs = 5'000, kWebhookGraceMs = 4'000;
  registry.begin_shutdown();
  {
    const std::jthread canceller([&registry](const std::stop_token& stop) {
      if (sleep_for_ms(kWebhookGraceMs, stop)) registry.cancel_webhook_calls();
    });
    server.shutdown(kGraceMs);
  }
  registry.end_shutdown();
}

}  // namespace

Result<void> issue_cluster(const ServerOptions& options) {
  COX_RETURN_IF_ERROR(cluster_settings(options));
  COX_ASSIGN_OR_RETURN(const CertificateOptions certificates,
                       certificate_options(options, advertised(options)));
  COX_RETURN_IF_ERROR(ensure_server_certificates(certificates));
  COX_RETURN_IF_ERROR(ensure_users(certificates));
  if (::access((options.data_dir + "/store/FORMAT").c_str(), F_OK) == 0) return {};
  return write_file_atomic(options.data_dir + kNewClusterFile,
                           "The next start may begin a new cluster here.\n", 0600);
}

Result<void> issue_node(const ServerOptions& options, const std::string& name, std::vector<std::string> ips) {
  COX_ASSIGN_OR_RETURN(const CertificateOptions certificates,
                       certificate_options(options, advertised(options)));
  return ensure_node_certificates(certificates, name, ips);
}

Result<void> run(const ServerOptions& options, const std::function<void()>& wait_for_stop) {
  raise_descriptor_limit();
  memory::use_fast_allocation();
  registry::Options registry_options{.flags = options.flags};
  COX_ASSIGN_OR_RETURN(registry_options.settings, cluster_settings(options));
  COX_RETURN_IF_ERROR(configure_access(options.access, registry_options));
  if (!options.kms_endpoint.empty() && !options.kms_endpoint.starts_with("unix:///"))
    return make_error(ErrorCode::kInvalidArgument, "--kms-endpoint must look like unix:///run/kms.sock");
  COX_ASSIGN_OR_RETURN(const auto sealed,
                       registry::sealing::prefixes_of_resources(options.encrypt_resources));
  const std::string advertise = advertised(options);
  COX_RETURN_IF_ERROR(make_data_dir(options.data_dir));
  COX_ASSIGN_OR_RETURN(const auto lock, store::posix_env().lock(options.data_dir + "/LOCK"));
  COX_ASSIGN_OR_RETURN(const CertificateOptions wanted, certificate_options(options, advertise));
  COX_RETURN_IF_ERROR(check_empty_member(options));
  // The certificates take as long as opening a small store, so other threads prepare them.
  const FutureCertificates issuing = std::async(std::launch::async, ensure_server_certificates, wanted);
  std::future<Result<PreparedUsers>> preparing =
      std::async(std::launch::async, [issuing, wanted]() -> Result<PreparedUsers> {
        COX_RETURN_IF_ERROR(issuing.get());
        return prepare_users(wanted, issuing.get()->authorities);
      });
  COX_ASSIGN_OR_RETURN(std::unique_ptr<store::Store> store, open_store(options, issuing, advertise));
  COX_ASSIGN_OR_RETURN(const ServerCertificates certificates, issuing.get());
  ::unlink((options.data_dir + kNewClusterFile).c_str());

  COX_RETURN_IF_ERROR(complete_options(registry_options, options, certificates, *store));
  registry_options.advertise_address = advertise;
  COX_ASSIGN_OR_RETURN(const registry::FrontProxy front_proxy, front_proxy_of(certificates));

  // The kernel may choose the port, and objects and kubeconfigs must contain the real port. So the server
  // listens first, and `gate` holds requests off until the registry exists.
  std::unique_ptr<registry::Registry> registry;
  std::atomic<registry::Registry*> gate{nullptr};
  COX_ASSIGN_OR_RETURN(std::unique_ptr<http::Server> server, listen(options, certificates, gate));
  registry_options.advertise_port = server->port();
  // Kubeconfigs must not point to this server until it has opened its store and its port.
  ServerOptions real = options;
  real.port = server->port();
  COX_ASSIGN_OR_RETURN(const CertificateOptions users, certificate_options(real, advertise));
  std::future<Result<void>> publishing = std::async(std::launch::async, [&] {
    const Result<PreparedUsers> prepared = preparing.get();
    // A failure is retried, because opening the store may have freed disk space.
    return prepared.ok() && real.port == options.port ? publish_users(users, *prepared) : ensure_users(users);
  });
  store = with_sealing(std::move(store), options, certificates, advertise + ":" + std::to_string(real.port),
                       sealed);
  const auto history = open_history(options, *store);
  registry = std::make_unique<registry::Registry>(*store, registry_options);
  registry->set_front_proxy(front_proxy);
  COX_RETURN_IF_ERROR(publishing.get());
  gate.store(registry.get(), std::memory_order_release);
  const std::jthread renewal([&](const std::stop_token& stop) { renew_certificates(wanted, users, stop); });
  std::jthread notes([&](const std::stop_token& stop) {
    note_revisions(options, *store, registry_options.store_admin, stop);
  });
  std::jthread sieves([&](const std::stop_token& stop) {
    registry::keep_sieves_prepared(*store, registry->catalogue(), stop);
  });
  const Result<void> started = start_and_wait(options, *registry, advertise, *server, wait_for_stop);
  stop_serving(*registry, *server);
  sieves = {};
  if (history != nullptr) history->stop();
  notes = {};     // stopping the thread records the last revision
  store.reset();  // completes pending requests, so the registry and the server must still exist
  server.reset();
  registry.reset();
  return started;
}

}  // namespace coxswain::apiserver
