#include "libs/store/replica/format.h"

#include <algorithm>
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/store/env/small_file.h"
#include "libs/store/log/raft_log.h"
#include "libs/store/log/record.h"
#include "libs/store/mvcc/history.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::size_t kUpgradeBytes = 4u << 20;  // the batch size for converting the log
constexpr std::string_view kFormatPrefix = "coxswain store ";
constexpr std::size_t kMostFormerClusters = 16;
constexpr std::size_t kLongestNote = kMostFormerClusters * 256;  // The file FORMER has one line per cluster.

Result<void> write_note(Env& env, const std::string& dir, const std::string& name, const std::string& line) {
  return replace_small_file(env, dir, name, line + "\n");
}

// Returns an empty text if there is no such file.
Result<std::string> read_note(Env& env, const std::string& dir, const std::string& name) {
  COX_ASSIGN_OR_RETURN(const auto text, read_small_file(env, dir + "/" + name, kLongestNote));
  return std::string(trim(text.value_or("")));
}

Result<void> write_format(Env& env, const std::string& dir) {
  return write_note(env, dir, "FORMAT", std::string(kFormatPrefix) + std::to_string(kFormat));
}

std::string old_log_dir(const std::string& dir) { return dir + "/log"; }

Result<void> remove_files(Env& env, const std::string& dir) {
  const auto names = env.list(dir);
  if (!names.ok())
    return names.error().code == ErrorCode::kNotFound ? Result<void>() : Result<void>(names.error());
  for (const std::string& name : *names) COX_RETURN_IF_ERROR(env.remove(dir + "/" + name));
  return names->empty() ? Result<void>() : env.sync_dir(dir);
}

// Format 1 had a log without terms. Its entries are copied to a new log, with term 1. FORMAT says which of
// the two logs is valid, so the conversion can be repeated or continued after a crash at any step.
Result<void> upgrade_log(Env& env, const std::string& root, std::size_t segment_bytes,
                         const std::shared_ptr<Engine>& engine) {
  COX_ASSIGN_OR_RETURN(const Applied applied, History(engine).applied());
  const std::string dir = log_dir(root);
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> before, env.list(old_log_dir(root)));
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> after, env.list(dir));
  if (before.empty() && (applied.index > 0 || !after.empty())) {
    return make_error(ErrorCode::kCorruption,
                      root +
                          "/FORMAT says 1, but there is no log of that format; nothing "
                          "was changed. Restore a backup of the whole directory, including the file FORMAT");
  }
  COX_RETURN_IF_ERROR(remove_files(env, dir));  // removes the leftovers of an earlier attempt
  auto log = RaftLog::open({&env, dir, segment_bytes, 0},
                           {applied.index, applied.term, raft::HardState{1, 0, applied.index}});
  if (!log.ok()) return std::move(log).error();
  std::vector<raft::Entry> group;
  std::size_t bytes = 0;
  const auto write_group = [&]() -> Result<void> {
    COX_RETURN_IF_ERROR((*log)->reserve(RaftLog::bytes_for(group.size(), bytes)));
    COX_RETURN_IF_ERROR((*log)->append(std::nullopt, group));
    (*log)->forget(group.back().index);
    group.clear();
    bytes = 0;
    return (*log)->sync();
  };
  auto old = Wal::open(
      env, {old_log_dir(root), segment_bytes, applied.index == 0},
      [&](std::uint64_t index, std::string_view payload) -> Result<void> {
        if (index <= applied.index) return {};
        if (index != (*log)->last_index() + group.size() + 1)
          return make_error(ErrorCode::kCorruption, root + ": entries of the log are missing");
        group.push_back({1, index, raft::EntryKind::kData, std::make_shared<const std::string>(payload)});
        bytes += payload.size();
        return bytes < kUpgradeBytes ? Result<void>() : write_group();
      });
  if (!old.ok()) return std::move(old).error();
  if ((*old)->last_number() < applied.index)
    return make_error(ErrorCode::kCorruption, root + ": entries of the log are missing");
  if (!group.empty()) COX_RETURN_IF_ERROR(write_group());
  return write_format(env, root);
}

constexpr std::size_t kHalfUuid = 18;

bool is_uuid(const std::string& id) {
  return id.size() == 2 * kHalfUuid && id.find_first_not_of("0123456789abcdef-") == std::string::npos;
}

}  // namespace

std::string lock_beside(const std::string& dir) {
  return dir.substr(0, dir.find_last_not_of('/') + 1) + ".lock";
}

std::string log_dir(const std::string& dir) { return dir + "/raft"; }

Result<std::int64_t> check_format(Env& env, const std::string& dir) {
  auto file = env.open(dir + "/FORMAT", false);
  if (!file.ok()) {
    if (file.error().code != ErrorCode::kNotFound) return std::move(file).error();
    COX_ASSIGN_OR_RETURN(const std::vector<std::string> names, env.list(dir));
    for (const std::string& name : names) {
      if (name == "log" || name == "raft" || name == "state") {
        return make_error(ErrorCode::kCorruption, dir + " has data but no FORMAT file");
      }
    }
    COX_RETURN_IF_ERROR(write_format(env, dir));
    return kFormat;
  }
  COX_ASSIGN_OR_RETURN(const std::string text, (*file)->read_at(0, 64));
  const bool ours = text.compare(0, kFormatPrefix.size(), kFormatPrefix) == 0;
  const auto number =
      ours ? parse_int64(trim(std::string_view(text).substr(kFormatPrefix.size()))) : std::nullopt;
  if (!number.has_value() || *number < 1)
    return make_error(ErrorCode::kCorruption, dir + "/FORMAT cannot be read");
  if (*number > kFormat) {
    return make_error(ErrorCode::kInvalidArgument,
                      dir + " was written by a newer release (format " + std::to_string(*number) +
                          ", this one knows " + std::to_string(kFormat) +
                          "); run that release. If no newer release has ever run here, its file FORMAT is "
                          "damaged: correct the number in it");
  }
  return *number;
}

Result<void> check_log_is_there(Env& env, const std::string& dir, const OwnLife& life) {
  if (!life.has_log || raft::planted(raft::Mutant::kMissingLogAccepted)) return {};
  const auto names = env.list(log_dir(dir));
  if (!names.ok() && names.error().code != ErrorCode::kNotFound) return names.error();
  for (const std::string& name : names.value_or(std::vector<std::string>())) {
    if (!name.ends_with(".wal")) continue;
    // If the first segment lacks a complete header, the log would assume that a crash interrupted its
    // creation, and would start empty.
    COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, env.open(log_dir(dir) + "/" + name, false));
    COX_ASSIGN_OR_RETURN(const std::string header, file->read_at(0, kSegmentHeaderBytes));
    if (header.size() == kSegmentHeaderBytes && header.find_first_not_of('\0') != std::string::npos)
      return {};
  }
  return make_error(ErrorCode::kCorruption,
                    log_dir(dir) +
                        " has no log, but this store had one, perhaps with the only copy of acknowledged "
                        "writes: mount the volume or bring the files back, if you can");
}

Result<void> check_log_is_own(Env& env, const std::string& dir) {
  COX_ASSIGN_OR_RETURN(const std::string own, read_store_id(env, dir));
  if (own.empty()) return {};
  const std::string log = log_dir(dir);
  COX_ASSIGN_OR_RETURN(const std::string there, read_note(env, log, "ID"));
  if (there == own) return {};
  return make_error(
      ErrorCode::kInvalidArgument,
      log + " is not the log of this store: its file ID " +
          (there.empty() ? "is missing" : "differs from " + dir + "/ID") +
          ". Nothing was changed. If a volume with an earlier log is mounted there, for "
          "example after a restore, unmount it, also in /etc/fstab: the right log may be below "
          "it. If you have moved the log, move all of its files. Only if you are sure that this "
          "is the right log, delete " +
          dir + "/ID");
}

// The log gets the id first, because a store with an id refuses a log without one.
Result<void> tie_log_to_store(Env& env, const std::string& dir) {
  COX_ASSIGN_OR_RETURN(const std::string own, read_store_id(env, dir));
  if (!own.empty()) return {};
  COX_ASSIGN_OR_RETURN(const std::string there, read_note(env, log_dir(dir), "ID"));
  const std::string id = there.empty() ? make_uuid(system_random()) : there;
  COX_RETURN_IF_ERROR(write_note(env, log_dir(dir), "ID", id));
  return write_note(env, dir, "ID", id);
}

Result<std::string> read_store_id(Env& env, const std::string& dir) { return read_note(env, dir, "ID"); }

std::string cluster_id_of_store(const std::string& store_id, std::string random_uuid) {
  if (is_uuid(store_id)) random_uuid.replace(0, kHalfUuid, store_id, 0, kHalfUuid);
  return random_uuid;
}

bool began_with_same_store(const std::string& cluster, const std::string& other_cluster) {
  return is_uuid(cluster) && is_uuid(other_cluster) &&
         other_cluster.starts_with(cluster.substr(0, kHalfUuid));
}

Result<void> note_restored_group(Env& env, const std::string& dir) {
  return write_note(env, dir, "RESTORED", "The first members of this group began with a snapshot.");
}

Result<bool> is_of_restored_group(Env& env, const std::string& dir) {
  COX_ASSIGN_OR_RETURN(const std::string note, read_note(env, dir, "RESTORED"));
  return !note.empty();
}

std::string former_cluster_text(const std::string& cluster, HistoryMark history) {
  return cluster + " " + std::to_string(history_number(history));
}

Result<void> note_former_clusters(Env& env, const std::string& dir, const std::vector<std::string>& texts) {
  std::string lines;
  for (std::size_t i = 0; i < texts.size() && i < kMostFormerClusters; ++i)
    lines += (i == 0 ? "" : "\n") + texts[i];
  return write_note(env, dir, "FORMER", lines);
}

Result<std::vector<std::string>> read_former_clusters(Env& env, const std::string& dir) {
  COX_ASSIGN_OR_RETURN(const std::string lines, read_note(env, dir, "FORMER"));
  std::vector<std::string> texts;
  for (const std::string_view line : split(lines, '\n'))
    if (!line.empty()) texts.emplace_back(line);
  return texts;
}

Result<void> prepare_log(Env& env, const std::string& dir, std::int64_t format, std::size_t log_segment_bytes,
                         const std::shared_ptr<Engine>& engine) {
  COX_RETURN_IF_ERROR(env.make_dir(log_dir(dir)));
  COX_RETURN_IF_ERROR(env.sync_dir(dir));
  if (format == 1) {
    COX_RETURN_IF_ERROR(env.make_dir(old_log_dir(dir)));  // the directory may be missing after a crash
    COX_RETURN_IF_ERROR(upgrade_log(env, dir, log_segment_bytes, engine));
  } else if (format < kFormat) {
    COX_RETURN_IF_ERROR(write_format(env, dir));  // only the allowed commands differ between these formats
  }
  return remove_files(env, old_log_dir(dir));  // removes the leftovers of an upgrade
}

}  // namespace coxswain::store
