#include "services/api-server/open_store.h"

#include <unistd.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "libs/registry/sealing/key_file.h"
#include "libs/registry/sealing/sealed_store.h"
#include "libs/store/etcd/open.h"

namespace coxswain::apiserver {
namespace {

store::LocalStoreOptions local_options(const ServerOptions& options) {
  store::LocalStoreOptions local;
  local.dir = options.data_dir + "/store";
  local.limits = store_limits(options);
  if (options.store_log_segment_bytes != 0) local.log_segment_bytes = options.store_log_segment_bytes;
  if (options.store_checkpoint_log_bytes != 0)
    local.checkpoint_log_bytes = options.store_checkpoint_log_bytes;
  if (options.store_keep_entries != 0) local.keep_entries = options.store_keep_entries;
  local.on_event = [](const std::string& text) { log_warning("store: " + text); };
  return local;
}

// When the disk of the store is not mounted, an api-server would begin an empty cluster, and the nodes would
// delete their pods. So a file beside the folder remembers that there was a store.
std::string store_note(const ServerOptions& options) { return options.data_dir + "/STORE"; }

// The folder below a volume may have an old copy of the store, so the file also remembers the volume.
constexpr std::string_view kVolumeLine = "A volume is mounted at the folder store.";

bool had_volume(const ServerOptions& options) {
  std::ifstream note(store_note(options));
  for (std::string line; std::getline(note, line);)
    if (line == kVolumeLine) return true;
  return false;
}

Result<void> check_store_is_there(const ServerOptions& options) {
  std::error_code ignored;
  const std::string dir = options.data_dir + "/store", note = store_note(options);
  const bool had_store = std::filesystem::exists(note, ignored);
  // `coxctl store member replace` leaves only the file MEMBER.
  const bool has_store =
      std::filesystem::exists(dir + "/FORMAT", ignored) || std::filesystem::exists(dir + "/MEMBER", ignored);
  if (has_store && had_volume(options) && !is_mount_point(dir)) {
    return make_error(ErrorCode::kInvalidArgument,
                      "a volume was mounted at " + dir +
                          ", but now there is none, and the files in that folder may be old. Mount the "
                          "volume. If the store is no longer on a volume, take that out of /etc/fstab, and "
                          "delete " +
                          note);
  }
  if (!had_store || has_store) return {};
  const std::string replace = options.initial_cluster.empty()
                                  ? ""
                                  : "and a majority of the other members runs: coxctl store member replace " +
                                        std::to_string(options.member_id) + " --data-dir " +
                                        options.data_dir + ". Otherwise ";
  return make_error(ErrorCode::kCorruption,
                    dir +
                        " is empty, but this api-server has had a store there. Is its disk mounted? If the "
                        "data is lost, " +
                        replace + "restore a backup (coxctl store snapshot restore), or delete " + note +
                        " to begin with an empty store, for example as a new member");
}

// A failure is only logged, because an api-server must also start on a full disk.
void note_store(const ServerOptions& options) {
  std::error_code ignored;
  const bool new_volume = is_mount_point(options.data_dir + "/store") && !had_volume(options);
  if (std::filesystem::exists(store_note(options), ignored) && !new_volume) return;
  std::string text =
      "This api-server keeps its data in the folder store, beside this file. When that folder is empty,\n"
      "the api-server does not start. To begin with an empty cluster, delete this file, too.\n";
  if (new_volume) text.append(kVolumeLine).append("\n");
  if (const Result<void> written = write_file_atomic(store_note(options), text, 0644); !written.ok())
    log_warning("the next start may not notice a missing store", {{"error", written.error().message}});
}

Result<std::unique_ptr<store::Store>> open_group(const ServerOptions& options,
                                                 const ServerCertificates& certificates,
                                                 const std::string& advertise_address) {
  if (options.member_id == 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "--initial-cluster needs --member-id, the id of this api-server in that list");
  if (options.port == 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "a member needs a port that the others know: set --secure-port");
  store::GroupStoreOptions group;
  group.local = local_options(options);
  group.member_id = options.member_id;
  group.name = options.member_name.empty() ? host_name() + "-" + std::to_string(options.member_id)
                                           : options.member_name;
  COX_ASSIGN_OR_RETURN(group.members, store::parse_initial_cluster(options.initial_cluster));
  COX_RETURN_IF_ERROR(store::follow_replacement(&group));
  group.join = options.initial_cluster_state == "existing";
  group.cluster_id = options.cluster_id;
  group.client_url = "https://" + advertise_address + ":" + std::to_string(options.port);
  group.listen_address = options.peer_bind_address;
  group.ca_path = certificates.ca.certificate_path;
  group.certificate_path = certificates.store_member.certificate_path;
  group.key_path = certificates.store_member.key_path;
  group.election_timeout_ms = options.election_timeout_ms;
  group.on_removed = [](const std::string& why) {
    log_error(why);
    kill(getpid(), SIGTERM);  // an orderly end: it has nothing to serve any more
  };
  COX_RETURN_IF_ERROR(check_store_is_there(options));
  group.founding_timeout_ms = options.initial_cluster_timeout_seconds * 1000;
  auto store = store::open_group_store(std::move(group));
  if (store.ok()) note_store(options);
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
  group.local = local_options(options);
  group.member_id = options.member_id;
  COX_RETURN_IF_ERROR(store::follow_replacement(&group));
  return group.member_id;
}

bool may_share_store(const ServerOptions& options) {
  return is_etcd(options) || !options.initial_cluster.empty();
}

Result<std::unique_ptr<store::Store>> open_store(const ServerOptions& options,
                                                 const ServerCertificates& certificates,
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
  if (!options.initial_cluster.empty()) return open_group(options, certificates, advertise_address);
  if (options.member_id != 0)
    return make_error(ErrorCode::kInvalidArgument, "--member-id requires --initial-cluster");
  COX_RETURN_IF_ERROR(check_store_is_there(options));
  auto store = store::open_local_store(local_options(options));
  if (store.ok()) note_store(options);
  return store;
}

std::unique_ptr<store::Store> with_sealing(std::unique_ptr<store::Store> store, const ServerOptions& options,
                                           const ServerCertificates& certificates,
                                           const std::string& server) {
  namespace sealing = registry::sealing;
  auto masters = options.secrets_key_file.empty()
                     ? sealing::open_key_file(options.data_dir + "/pki/secrets.key", certificates.ca.key_path)
                     : sealing::open_key_file(options.secrets_key_file, "");
  sealing::SealingOptions settings;
  if (may_share_store(options)) settings.server = server;
  settings.admin = store::admin_of(*store);
  return std::make_unique<sealing::SealedStore>(std::move(store), std::move(masters), std::move(settings));
}

}  // namespace coxswain::apiserver
