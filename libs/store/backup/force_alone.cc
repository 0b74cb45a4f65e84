#include "libs/store/backup/force_alone.h"

#include <fcntl.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "libs/common/base/clock.h"
#include "libs/common/files/owner.h"
#include "libs/store/backup/stopped_store.h"
#include "libs/store/backup/survivor.h"
#include "libs/store/env/ballast.h"
#include "libs/store/log/raft_log.h"
#include "libs/store/member/member.h"
#include "libs/store/membership/levels.h"
#include "libs/store/membership/members.h"
#include "libs/store/membership/replace.h"
#include "libs/store/membership/starts.h"
#include "libs/store/replica/format.h"

namespace coxswain::store {
namespace {

// Returns an unused name beside the old directory.
std::string free_name_beside(const std::string& dir) {
  const std::string wanted = dir + ".before-force-alone";
  std::string name = wanted;
  std::error_code ignored;
  for (int i = 2; std::filesystem::exists(name, ignored); ++i) name = wanted + "-" + std::to_string(i);
  return name;
}

// Swaps atomically. An api-server that found no store in between would begin with an empty one.
Result<void> swap_directories(const std::string& a, const std::string& b) {
  if (::renameat2(AT_FDCWD, a.c_str(), AT_FDCWD, b.c_str(), RENAME_EXCHANGE) != 0) {
    const std::string reason = std::strerror(errno);
    return make_error(ErrorCode::kIo,
                      "the new store is in " + b + ", but this file system cannot exchange it with " + a +
                          " in one step (" + reason +
                          "). Move the old one away, then the new one to its place, before you "
                          "start the api-server");
  }
  const std::string parent = std::filesystem::path(a).parent_path().string();
  return posix_env().sync_dir(parent.empty() ? "." : parent);
}

}  // namespace

Result<std::unique_ptr<ForceAlone>> ForceAlone::open(std::string dir) {
  while (dir.size() > 1 && dir.back() == '/') dir.pop_back();
  COX_RETURN_IF_ERROR(check_can_be_moved(dir));
  COX_ASSIGN_OR_RETURN(std::optional<Identity> identity, load_identity(posix_env(), dir));
  if (!identity.has_value()) {
    return make_error(
        ErrorCode::kInvalidArgument,
        dir +
            " has no file MEMBER: check --data-dir. A single api-server does not need force-alone. If this "
            "member of a group has lost the file, run `coxctl store snapshot rescue`");
  }
  std::unique_ptr<ForceAlone> alone(new ForceAlone(std::move(dir), *std::move(identity)));
  const Result<void> read = alone->read();
  // Restore file ownership even after a failure: RocksDB has created files, and the api-server may not run as
  // root.
  COX_RETURN_IF_ERROR(give_to_owner_of(alone->dir_, alone->dir_));
  if (!read.ok() && (read.error().code == ErrorCode::kCorruption || read.error().code == ErrorCode::kIo)) {
    return make_error(
        read.error().code,
        read.error().message +
            ". If no other member has the data, `coxctl store snapshot rescue` saves what can be read here");
  }
  COX_RETURN_IF_ERROR(read);
  return alone;
}

Result<void> ForceAlone::read() {
  Env& env = posix_env();
  COX_ASSIGN_OR_RETURN(lock_, env.lock(dir_ + "/LOCK"));
  COX_ASSIGN_OR_RETURN(const std::int64_t format, check_format(env, dir_));
  OwnLife life;
  life.has_log = true;  // a missing log is an error, because recovery needs it
  COX_RETURN_IF_ERROR(check_log_is_there(env, dir_, life));
  COX_RETURN_IF_ERROR(check_log_is_own(env, dir_));
  COX_ASSIGN_OR_RETURN(const std::shared_ptr<Engine> engine, open_stopped_engine(dir_));
  const RaftLog::Options options{&env, log_dir(dir_)};
  COX_RETURN_IF_ERROR(prepare_log(env, dir_, format, options.segment_bytes, engine));
  COX_ASSIGN_OR_RETURN(const Survivor survivor, read_survivor(engine, options, &state_));
  applied_ = survivor.applied;
  COX_ASSIGN_OR_RETURN(warning_, History(engine).refusal());
  if (warning_.empty()) warning_ = why_old_copy(dir_, applied_.revision);
  if (warning_.empty() && survivor.has_unreadable_end)
    warning_ = "the end of the log is damaged, or a crash has interrupted its last write";
  const State::Snapshot now = state_.snapshot();
  const Level level = group_level(now.index, kFirstLevel);
  if (level > this_release().level) return newer_level_error(level, this_release().level);
  records_ = read_members(now).records;
  keys_ = now.index.size();
  if (now.revision > 0) return {};
  return make_error(ErrorCode::kInvalidArgument, dir_ + " has no data with which a cluster could continue");
}

std::vector<MemberRecord> ForceAlone::others() const {
  std::vector<MemberRecord> out;
  for (const MemberRecord& record : records_)
    if (record.id != identity_.member && record.role != MemberRole::kRemoved) out.push_back(record);
  return out;
}

Result<std::string> ForceAlone::own_address() const {
  for (const MemberRecord& record : records_)
    if (record.id == identity_.member && !record.peer_address.empty()) return record.peer_address;
  for (const InitialMember& voter : identity_.voters)
    if (voter.id == identity_.member) return voter.peer_address;
  return make_error(ErrorCode::kCorruption, dir_ + " does not say where member " +
                                                std::to_string(identity_.member) +
                                                " can be reached by other members");
}

Result<Restored> ForceAlone::write(const std::string& to) const {
  drop_held_space(posix_env(), dir_);
  RestoreOptions options;
  options.dir = to;
  options.member_id = identity_.member;
  options.instead_of = identity_.instead_of;  // the api-server keeps its old flags
  COX_ASSIGN_OR_RETURN(std::string address, own_address());
  options.removed = removed_beside_survivor(identity_.member, address, identity_.instead_of, records_,
                                            applied_.configuration);
  options.members = {{options.member_id, std::move(address)}};
  options.cluster_id = make_uuid(system_random());
  COX_ASSIGN_OR_RETURN(const auto restore, Restore::open(std::move(options)));
  const auto feed = [&restore](std::string_view bytes) { return restore->feed(bytes); };
  COX_RETURN_IF_ERROR(encode_state(identity_, applied_, state_, feed));
  return restore->finish();
}

Result<ForcedAlone> ForceAlone::finish() {
  ForcedAlone out;
  out.kept = free_name_beside(dir_);
  COX_ASSIGN_OR_RETURN(out.restored, write(out.kept));
  OwnHistory history;
  history.applied(state_.snapshot().index);
  // Keep the clusters that earlier runs of force-alone abandoned, because their members may also return.
  COX_ASSIGN_OR_RETURN(std::vector<std::string> former, read_former_clusters(posix_env(), dir_));
  former.insert(former.begin(), former_cluster_text(identity_.cluster, history.mark()));
  COX_RETURN_IF_ERROR(note_former_clusters(posix_env(), out.kept, former));
  COX_RETURN_IF_ERROR(give_to_owner_of(out.kept, dir_));
  COX_RETURN_IF_ERROR(swap_directories(dir_, out.kept));
  return out;
}

}  // namespace coxswain::store
