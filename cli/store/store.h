// `coxctl store ...`: manages the built-in store over /store/v1 (docs/store-api.md), and its snapshots.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "cli/session.h"

namespace coxswain::cli {

struct StoreOptions {
  std::string output;  // "", json, yaml
  std::string name;    // the name of the new member
  std::string peer_address;
  std::uint64_t member = 0;   // id; 0: not given
  std::int64_t revision = 0;  // 0: now
  std::string file;           // a snapshot
  std::string at;             // save the objects of this revision, age or time
  bool partial = false;       // with `at`: leave out the objects whose values the history has lost
  std::string backup;         // an earlier snapshot, for a rescue
  bool local = false;         // save the data of the member that is asked, without a quorum
  std::string data_dir;       // the --data-dir of the api-server
  std::uint64_t member_id = 1;
  std::string initial_cluster;
  std::string cluster_id;
  std::int64_t bump_revision = 1'000'000'000;
  bool yes = false;  // the user has confirmed the loss of data
};

int run_store_status(const GlobalOptions& global, const StoreOptions& options);
int run_member_list(const GlobalOptions& global, const StoreOptions& options);
int run_member_add(const GlobalOptions& global, const StoreOptions& options);
int run_member_promote(const GlobalOptions& global, const StoreOptions& options);
int run_member_replace(const GlobalOptions& global, const StoreOptions& options);
int run_member_remove(const GlobalOptions& global, const StoreOptions& options);
int run_member_force_alone(const StoreOptions& options);  // asks no server
int run_transfer_leader(const GlobalOptions& global, const StoreOptions& options);
int run_store_compact(const GlobalOptions& global, const StoreOptions& options);
int run_store_hash(const GlobalOptions& global, const StoreOptions& options);

// These are in keys.cc.
int run_keys_status(const GlobalOptions& global, const StoreOptions& options);
int run_keys_rotate(const GlobalOptions& global, const StoreOptions& options);
int run_keys_reset(const GlobalOptions& global, const StoreOptions& options);

// These are in snapshots.cc. Only save needs a server.
int run_snapshot_save(const GlobalOptions& global, const StoreOptions& options);
int run_snapshot_rescue(const StoreOptions& options);
int run_snapshot_verify(const StoreOptions& options);
int run_snapshot_restore(const StoreOptions& options);

using TakeBytes = std::function<Result<void>(std::string_view)>;
// Reads a file piece by piece.
Result<void> read_pieces(const std::string& path, const TakeBytes& take);
// Reads the snapshot that `at` and `local` choose from the server. Prints any error, and returns the exit
// code.
int download_snapshot(const Session& session, const StoreOptions& options, const TakeBytes& take);

// `store snapshot save`, which is also `cluster snapshot`. It is in commands/store.cc.
struct Command;
Command snapshot_save_command(std::string name);
Command cluster_clone_command();  // clone.cc

// Like fail(), and prints what to do next.
int fail_store(const api::Status& status);

}  // namespace coxswain::cli
