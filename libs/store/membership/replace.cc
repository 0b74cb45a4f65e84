#include "libs/store/membership/replace.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <optional>

#include "libs/common/base/clock.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/owner.h"
#include "libs/common/files/remove_tree.h"
#include "libs/store/membership/identity.h"

namespace coxswain::store {
namespace {

namespace fs = std::filesystem;

bool has_store(Env& env, const std::string& dir) {
  const auto names = env.list(dir);
  if (!names.ok()) return names.error().code != ErrorCode::kNotFound;
  return std::any_of(names->begin(), names->end(), [](const std::string& name) { return name != "LOCK"; });
}

bool is_before(const ReplacedMember& member, std::uint64_t id) {
  return std::ranges::contains(member.before, id);
}

// Returns the ids that the flags of the new member may name, the latest first. These are all members that
// have replaced each other, because the operator may have changed the flags in between.
std::vector<std::uint64_t> flags_of(Env& env, const ReplacedMember& member) {
  std::vector<std::uint64_t> ids = member.before;
  ids.push_back(member.old);
  const auto found = load_identity(env, member.dir);
  if (found.ok() && found->has_value())
    ids.insert(ids.end(), (*found)->instead_of.begin(), (*found)->instead_of.end());
  std::sort(ids.begin(), ids.end(), std::greater<>());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

std::string free_name(const std::string& wanted) {
  std::error_code ignored;
  std::string name = wanted;
  for (int i = 2; fs::exists(name, ignored); ++i) name = wanted + "-" + std::to_string(i);
  return name;
}

Result<void> check_replaced(const std::optional<Identity>& found, const ReplacedMember& member) {
  const auto refuse = [&](const std::string& why) {
    return make_error(ErrorCode::kInvalidArgument, member.dir + " " + why);
  };
  if (!found.has_value()) return refuse("is not the directory of a member; is --data-dir right?");
  if (found->cluster != member.cluster) {
    return refuse("belongs to cluster " + found->cluster + ", but the server belongs to cluster " +
                  member.cluster +
                  "; is --data-dir right? If its api-server was started there with an empty store, move this "
                  "folder away, and run the command again");
  }
  const std::string whose = std::to_string(found->member);
  if (found->member == member.old || is_before(member, found->member)) return {};
  if (!found->instead_of.empty()) {
    return refuse("already belongs to member " + whose + ", in the place of member " +
                  std::to_string(found->instead_of.front()) + "; start its api-server, or replace member " +
                  whose);
  }
  return refuse("is the directory of member " + whose + "; is --data-dir right?");
}

}  // namespace

Result<void> check_state_is_folder(const std::string& dir) {
  const std::string state = dir + "/state";
  std::error_code ignored;
  if (!is_mount_point(state) && !fs::is_symlink(state, ignored)) return {};
  return make_error(
      ErrorCode::kInvalidArgument,
      "a volume is mounted at " + state +
          ", or it is a link, but a member of a group must be able to replace this folder. "
          "Nothing was changed. Unmount the volume, also in /etc/fstab, or replace the link by a "
          "folder. Then copy its files into the folder. The whole of " +
          dir + " may be a volume, and so may its folder raft");
}

Result<void> check_can_be_moved(const std::string& dir) {
  const std::string log = dir + "/raft";  // The log may be on a separate disk.
  if (is_mount_point(log)) {
    return make_error(
        ErrorCode::kInvalidArgument,
        "a volume is mounted at " + log + ", and this command puts another folder in the place of " + dir +
            ": the earlier log would be mounted over the new one. Nothing was changed. Unmount the "
            "volume, also in /etc/fstab, and run the command again (force-alone needs the log: mount "
            "the volume elsewhere, and copy its files into the folder first). To have the log on a volume "
            "again, stop the api-server and move the files of the new log there");
  }
  for (const std::string& path : {dir.substr(0, dir.find_last_not_of('/') + 1), log}) {
    std::error_code ignored;
    if (!fs::is_symlink(path, ignored)) continue;
    return make_error(
        ErrorCode::kInvalidArgument,
        path + " is a link, and this command puts another folder in the place of " + dir +
            ": the new data would not be on the disk that the link points to. Nothing was changed. Remove "
            "the link. For force-alone, copy the target of the link to the same path. Run the command again. "
            "Then move the new folder to that disk, and create the link again");
  }
  if (is_mount_point(dir + "/state")) return check_state_is_folder(dir);
  if (!is_mount_point(dir)) return {};
  return make_error(
      ErrorCode::kInvalidArgument,
      "a volume is mounted at " + dir +
          ", and this command puts another folder there. Nothing was changed. Unmount it and run the "
          "command again (force-alone needs the data: mount the volume elsewhere, and copy its files into "
          "the folder first). Then move the new files in " +
          dir + " into the volume, and mount the volume again");
}

void drop_held_space(Env& env, const std::string& dir) {
  (void)remove_tree(dir + "/reserve.files");
  (void)env.remove(dir + "/reserve");
  // If the adoption of a copied state was interrupted, that copy is the data, and must be kept.
  std::error_code failed;
  if (!fs::exists(dir + "/state.adopt", failed) && !failed) (void)remove_tree(dir + "/state.copy");
}

Result<std::unique_ptr<FileLock>> lock_replaced(Env& env, const ReplacedMember& member) {
  COX_RETURN_IF_ERROR(check_can_be_moved(member.dir));
  if (!has_store(env, member.dir)) return std::unique_ptr<FileLock>();
  const auto found = load_identity(env, member.dir);
  // A damaged file is expected here: it is a reason for a replacement.
  if (found.ok() || found.error().code != ErrorCode::kCorruption) {
    COX_RETURN_IF_ERROR(found);
    COX_RETURN_IF_ERROR(check_replaced(*found, member));
  }
  return env.lock(member.dir + "/LOCK");
}

Result<std::string> replace_directory(Env& env, const ReplacedMember& member, std::uint64_t fresh) {
  drop_held_space(env, member.dir);
  const std::string made = member.dir + ".replacing";
  COX_RETURN_IF_ERROR(remove_tree(made));  // An earlier attempt may have left this directory.
  COX_RETURN_IF_ERROR(env.make_dir(made));
  Identity identity;
  identity.member = fresh;
  identity.cluster = member.cluster;
  identity.data_id = system_random().next() | 1;
  identity.instead_of = flags_of(env, member);
  COX_RETURN_IF_ERROR(save_identity(env, made, identity));
  const std::string parent = fs::path(member.dir).parent_path().string();
  COX_RETURN_IF_ERROR(give_to_owner_of(
      made, has_store(env, member.dir) ? member.dir : parent));  // The api-server may be a non-root user.
  std::string kept;
  if (has_store(env, member.dir)) {
    kept = free_name(member.dir + ".replaced-" + std::to_string(member.old));
    COX_RETURN_IF_ERROR(env.rename(member.dir, kept));
  } else {
    COX_RETURN_IF_ERROR(remove_tree(member.dir));
  }
  COX_RETURN_IF_ERROR(env.rename(made, member.dir));
  COX_RETURN_IF_ERROR(env.sync_dir(parent));
  return kept;
}

}  // namespace coxswain::store
