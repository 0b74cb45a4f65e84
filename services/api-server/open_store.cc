#include "services/api-server/open_store.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>

#include "libs/common/log/log.h"
#include "libs/registry/authentication/signing_keys.h"
#include "libs/registry/sealing/key_file.h"
#include "libs/registry/sealing/kms.h"
#include "libs/registry/sealing/sealed_store.h"
#include "libs/store/etcd/open.h"
#include "libs/store/note.h"
#include "services/api-server/store_note.h"

namespace coxswain::apiserver {
namespace {

Result<store::LocalStoreOptions> local_options(const ServerOptions& options) {
  store::LocalStoreOptions local;
  local.dir = options.data_dir + "/store";
  local.limits = store_limits(options);
  if (options.store_log_segment_bytes != 0) local.log_segment_bytes = options.store_log_segment_bytes;
  if (options.store_checkpoint_log_bytes != 0)
    local.checkpoint_log_bytes = options.store_checkpoint_log_bytes;
  if (options.store_keep_entries != 0) local.keep_entries = options.store_keep_entries;
  COX_ASSIGN_OR_RETURN(const store::Note note, store::read_note(local.dir));
  local.noted_revision = note.revision;
  const store::NotedEntry entry = note.entry_of(store::data_id_of(local.dir));
  local.noted_index = entry.index;
  local.noted_term = entry.term;
  local.on_event = [](const std::string& text) { log_warning("store: " + text); };
  return local;
}

Result<std::unique_ptr<store::Store>> open_group(const ServerOptions& options,
                                                 const ServerCertificates& certificates,
                                                 const std::string& advertise_address) {
  if (options.member_id == 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "--initial-cluster needs --member-id, the id of this api-server in that list");
  if (options.port == 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "a member of a replicated store needs a fixed port: set --secure-port");
  store::GroupStoreOptions group;
  COX_ASSIGN_OR_RETURN(group.local, local_options(options));
  group.member_id = options.member_id;
  group.name = options.member_name.empty() ? host_name() + "-" + std::to_string(options.member_id)
                                           : options.member_name;
  COX_ASSIGN_OR_RETURN(group.members, store::parse_initial_cluster(options.initial_cluster));
  COX_RETURN_IF_ERROR(store::follow_replacement(&group));
  group.join = options.initial_cluster_state == "existing";
  group.cluster_id = options.cluster_id;
  group.client_url = "https://" + advertise_address + ":" + std::to_string(options.port);
  group.listen_address = options.peer_bind_address;
  group.ca_path = certificates.authorities.peer.certificate_path;
  group.certificate_path = certificates.store_member.certificate_path;
  group.key_path = certificates.store_member.key_path;
  group.election_timeout_ms = options.election_timeout_ms;
  group.on_removed = [](const std::string& why) {
    log_error(why);
    kill(getpid(), SIGTERM);  // shuts down gracefully: this server cannot serve any more
  };
  COX_RETURN_IF_ERROR(check_store_is_there(options));
  group.founding_timeout_ms = options.initial_cluster_timeout_seconds * 1000;
  auto store = store::open_group_store(std::move(group));
  if (store.ok()) note_store(options, **store);
  return store;
}

bool is_etcd(const ServerOptions& options) { return options.store_backend.rfind("etcd", 0) == 0; }

Result<std::unique_ptr<store::Store>> open_etcd(const ServerOptions& options) {
  if (!options.initial_cluster.empty())
    return make_error(ErrorCode::kInvalidArgument,
                      "--initial-cluster requires the built-in store, not --store=etcd://");
  COX_ASSIGN_OR_RETURN(store::EtcdStoreOptions etcd, store::parse_etcd_target(options.store_backend));
  if (!options.etcd_prefix.empty()) etcd.prefix = options.etcd_prefix;
  etcd.ca_path = options.etcd_ca_path;
  etcd.certificate_path = options.etcd_certificate_path;
  etcd.key_path = options.etcd_key_path;
  etcd.limits = store_limits(options);
  etcd.on_change = [](const std::string& what) { log_warning("store: " + what); };
  return store::open_etcd_store(std::move(etcd));
}

}  // namespace

Result<std::uint64_t> store_member_id(const ServerOptions& options) {
  if (options.initial_cluster.empty()) return std::uint64_t{0};
  store::GroupStoreOptions group;
  COX_ASSIGN_OR_RETURN(group.local, local_options(options));
  group.member_id = options.member_id;
  COX_RETURN_IF_ERROR(store::follow_replacement(&group));
  return group.member_id;
}

bool may_share_store(const ServerOptions& options) {
  return is_etcd(options) || !options.initial_cluster.empty();
}

Result<std::unique_ptr<store::Store>> open_store(const ServerOptions& options,
                                                 const FutureCertificates& certificates,
                                                 const std::string& advertise_address) {
  if (is_etcd(options)) return open_etcd(options);
  if (!(options.etcd_prefix + options.etcd_ca_path + options.etcd_certificate_path + options.etcd_key_path)
           .empty())
    return make_error(ErrorCode::kInvalidArgument, "the --etcd-* flags require --store=etcd://HOST:PORT,...");
  if (options.store_backend == "memory") {
    store::MemoryStoreOptions memory;
    memory.limits = store_limits(options);
    return store::open_memory_store(memory);
  }
  if (options.store_backend != "local")
    return make_error(
        ErrorCode::kInvalidArgument,
        "--store must be local, memory or etcd://HOST:PORT,..., not \"" + options.store_backend + "\"");
  if (!options.initial_cluster.empty()) {
    COX_RETURN_IF_ERROR(certificates.get());
    return open_group(options, *certificates.get(), advertise_address);
  }
  if (options.member_id != 0)
    return make_error(ErrorCode::kInvalidArgument, "--member-id requires --initial-cluster");
  COX_RETURN_IF_ERROR(check_store_is_there(options));
  COX_ASSIGN_OR_RETURN(store::LocalStoreOptions local, local_options(options));
  auto store = store::open_local_store(std::move(local));
  if (store.ok()) note_store(options, **store);
  return store;
}

std::unique_ptr<store::Store> with_sealing(std::unique_ptr<store::Store> store, const ServerOptions& options,
                                           const ServerCertificates& certificates, const std::string& server,
                                           std::vector<std::string> prefixes) {
  namespace sealing = registry::sealing;
  auto masters = options.secrets_key_file.empty()
                     ? sealing::open_key_file(options.data_dir + "/pki/secrets.key",
                                              certificates.authorities.serving.key_path)
                     : sealing::open_key_file(options.secrets_key_file, "");
  if (!options.kms_endpoint.empty()) {
    const grpc::CallRequest plugin{
        .timeout_ms = 3'000, .unix_socket = options.kms_endpoint.substr(std::string_view("unix://").size())};
    masters = sealing::open_kms({plugin, options.kms_decrypt_only}, std::move(masters), *store);
  }
  sealing::SealingOptions settings{.prefixes = std::move(prefixes)};
  settings.prefixes.emplace_back(registry::kSigningKeyRow);
  if (may_share_store(options)) settings.server = server;
  settings.kms_key_is_lost = options.kms_key_is_lost;
  settings.admin = store::admin_of(*store);
  return std::make_unique<sealing::SealedStore>(std::move(store), std::move(masters), std::move(settings));
}

}  // namespace coxswain::apiserver
