#include "libs/store/backup/restore.h"

#include <algorithm>
#include <filesystem>
#include <limits>
#include <optional>

#include "libs/common/base/clock.h"
#include "libs/common/files/owner.h"
#include "libs/common/files/remove_tree.h"
#include "libs/store/backup/restored_state.h"
#include "libs/store/engine/engine.h"
#include "libs/store/membership/identity.h"
#include "libs/store/membership/replace.h"
#include "libs/store/replica/format.h"

namespace coxswain::store {
namespace {

std::string parent_of(const std::string& dir) {
  const std::string parent = std::filesystem::path(dir).parent_path().string();
  return parent.empty() ? "." : parent;
}

Result<void> remove_file_or_folder(Env& env, const std::string& path) {
  std::error_code ignored;
  const auto seen = std::filesystem::symlink_status(path, ignored);
  return std::filesystem::is_directory(seen) ? remove_tree(path) : env.remove(path);
}

// Returns the identity of the restored member, or none for a store without a group. Each restore of the same
// file creates a different group.
Result<std::optional<Identity>> plan_new_identity(const RestoreOptions& options) {
  if (options.bump_revision <= 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "--bump-revision must be 1 or more: revisions continue above those of the snapshot");
  if (options.members.empty()) {
    if (options.member_id == 1 && options.cluster_id.empty()) return std::optional<Identity>();
    return make_error(ErrorCode::kInvalidArgument,
                      "a member of a group needs the list of all its members: --initial-cluster");
  }
  if (options.members.size() > 1 && options.cluster_id.empty()) {
    return make_error(
        ErrorCode::kInvalidArgument,
        "all members of the new group need the same new cluster id. Choose one, for example with "
        "uuidgen, and add the same --cluster-id ID to this command on every machine");
  }
  GroupStoreOptions group;
  group.member_id = options.member_id;
  group.members = options.members;
  group.cluster_id = options.cluster_id.empty() ? make_uuid(system_random()) : options.cluster_id;
  COX_ASSIGN_OR_RETURN(Identity identity, plan_identity(group, system_random().next() | 1));
  identity.instead_of = options.instead_of;
  return std::optional<Identity>(std::move(identity));
}

bool is_of_a_store(const std::string& name) {
  constexpr std::string_view kNames[] = {"LOCK",   "FORMAT",   "FORMAT.new",  "MEMBER",      "MEMBER.new",
                                         "raft",   "state",    "state.copy",  "state.adopt", "ID",
                                         "ID.new", "RESTORED", "RESTORED.new"};
  return std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

// Refuses a directory that could contain a user's data.
Result<void> check_free(Env& env, const std::string& dir) {
  const auto names = env.list(dir);
  if (!names.ok())
    return names.error().code == ErrorCode::kNotFound ? Result<void>() : Result<void>(names.error());
  if (names->empty()) return {};
  return make_error(
      ErrorCode::kAlreadyExists,
      dir + " has a store already; restore into another directory, or move this one away first");
}

}  // namespace

struct Restore::Work {
  explicit Work(RestoreOptions o)
      : options(std::move(o)),
        env(options.env != nullptr ? *options.env : posix_env()),
        dir(options.dir + ".restoring"),
        decoder({[this](const SnapshotHeader& header) { return begin(header); },
                 [this](const EntryPtr& entry) { return state->take(*entry); }}) {}

  Result<void> prepare();
  Result<void> begin(const SnapshotHeader& header);
  Result<void> seal();
  void discard();

  const RestoreOptions options;
  Env& env;
  const std::string dir;  // the temporary directory
  std::optional<Identity> identity;
  SnapshotDecoder decoder;
  std::unique_ptr<FileLock> lock, name_lock;
  std::optional<RestoredState> state;  // set when the header has been read
  bool ours = false;                   // this restore has created `dir`
};

// Removes the leftovers of an earlier restore, unless that restore is still running.
Result<void> Restore::Work::prepare() {
  COX_ASSIGN_OR_RETURN(identity, plan_new_identity(options));
  COX_RETURN_IF_ERROR(check_can_be_moved(options.dir));
  COX_RETURN_IF_ERROR(check_free(env, options.dir));
  COX_RETURN_IF_ERROR(env.make_dir(dir));
  const std::string lock_path = dir + "/LOCK";
  auto locked = env.lock(lock_path);
  if (!locked.ok()) {
    if (locked.error().code != ErrorCode::kUnavailable) return std::move(locked).error();
    return make_error(ErrorCode::kUnavailable,
                      "another restore into " + options.dir + " is running; wait for it");
  }
  lock = *std::move(locked);
  auto free = env.lock(lock_beside(options.dir));
  if (!free.ok()) {
    if (free.error().code != ErrorCode::kUnavailable) return std::move(free).error();
    return make_error(ErrorCode::kUnavailable,
                      "the api-server that used " + options.dir +
                          " still runs, and would damage what is restored there: stop it first");
  }
  name_lock = *std::move(free);
  COX_RETURN_IF_ERROR(give_to_owner_of(lock_beside(options.dir), parent_of(options.dir)));
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> left, env.list(dir));
  for (const std::string& name : left) {
    if (is_of_a_store(name)) continue;
    return make_error(
        ErrorCode::kAlreadyExists,
        dir + " has " + name + ", which does not come from an earlier restore; move it away first");
  }
  ours = true;
  for (const std::string& name : left)
    if (name != "LOCK") COX_RETURN_IF_ERROR(remove_file_or_folder(env, dir + "/" + name));
  return {};
}

Result<void> Restore::Work::begin(const SnapshotHeader& header) {
  if (header.revision > std::numeric_limits<Revision>::max() - options.bump_revision)
    return make_error(ErrorCode::kInvalidArgument, "the revision cannot be bumped by that much");
  COX_RETURN_IF_ERROR(check_format(env, dir));
  COX_ASSIGN_OR_RETURN(std::shared_ptr<Engine> engine, open_rocksdb_engine(dir + "/state"));
  state.emplace(std::move(engine), header.revision);
  return {};
}

// Completes the state and the log, syncs everything, and then gives the directory its final name.
Result<void> Restore::Work::seal() {
  RestoredGroup group;
  if (!identity.has_value())
    group.voters = {1};
  else
    for (const InitialMember& voter : identity->voters) group.voters.push_back(voter.id);
  group.removed = options.removed;
  group.bump_revision = options.bump_revision;
  group.random = make_uuid(system_random());
  group.unix_ms = system_clock().unix_ms();
  COX_RETURN_IF_ERROR(state->finish(group, {&env, log_dir(dir)}));
  COX_RETURN_IF_ERROR(tie_log_to_store(env, dir));
  if (group.voters.size() > 1) COX_RETURN_IF_ERROR(note_restored_group(env, dir));
  if (identity.has_value()) COX_RETURN_IF_ERROR(save_identity(env, dir, *identity));
  COX_RETURN_IF_ERROR(give_to_owner_of(dir, parent_of(options.dir)));  // the api-server may not run as root
  COX_RETURN_IF_ERROR(env.sync_dir(dir));
  COX_RETURN_IF_ERROR(
      check_free(env, options.dir));  // best effort: rename() also refuses a non-empty directory
  COX_RETURN_IF_ERROR(env.rename(dir, options.dir));
  ours = false;
  return env.sync_dir(parent_of(options.dir));
}

void Restore::Work::discard() {
  state.reset();
  if (ours) (void)remove_tree(dir);  // the next attempt removes any leftovers
}

Restore::Restore(std::unique_ptr<Work> work) : work_(std::move(work)) {}

Restore::~Restore() { work_->discard(); }

Result<std::unique_ptr<Restore>> Restore::open(RestoreOptions options) {
  while (options.dir.size() > 1 && options.dir.back() == '/') options.dir.pop_back();
  std::unique_ptr<Restore> restore(new Restore(std::make_unique<Work>(std::move(options))));
  COX_RETURN_IF_ERROR(restore->work_->prepare());
  return restore;
}

Result<void> Restore::feed(std::string_view bytes) { return work_->decoder.feed(bytes); }

Result<Restored> Restore::finish() {
  COX_ASSIGN_OR_RETURN(SnapshotSummary summary, work_->decoder.finish());
  COX_RETURN_IF_ERROR(work_->seal());
  return Restored{std::move(summary), work_->state->revision(), work_->state->dropped(),
                  work_->identity.has_value() ? work_->identity->cluster : std::string()};
}

}  // namespace coxswain::store
