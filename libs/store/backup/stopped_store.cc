#include "libs/store/backup/stopped_store.h"

#include <algorithm>
#include <filesystem>

#include "libs/common/base/clock.h"
#include "libs/common/files/owner.h"
#include "libs/common/files/whole_file.h"
#include "libs/store/backup/salvage.h"
#include "libs/store/backup/snapshot_file.h"
#include "libs/store/backup/survivor.h"
#include "libs/store/engine/manifest.h"
#include "libs/store/engine/rocksdb.h"
#include "libs/store/env/ballast.h"
#include "libs/store/log/remains.h"
#include "libs/store/member/member.h"
#include "libs/store/membership/starts.h"
#include "libs/store/note.h"
#include "libs/store/replica/format.h"

namespace coxswain::store {
namespace {

// Blocks that the disk cannot read become bytes that are neither a record nor unused space.
Result<std::string> read_around_errors(Env& env, const std::string& path) {
  constexpr std::uint64_t kBlockBytes = 4096;
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, env.open(path, false));
  COX_ASSIGN_OR_RETURN(const std::uint64_t size, file->size());
  std::string bytes;
  for (std::uint64_t at = 0; at < size; at += kBlockBytes) {
    const std::uint64_t length = std::min(kBlockBytes, size - at);
    bytes += file->read_at(at, length).value_or("");
    bytes.resize(at + length, '\xff');
  }
  return bytes;
}

Result<void> read_remains(Env& env, const std::string& dir, LogRemains* remains) {
  Result<std::vector<std::string>> names = env.list(log_dir(dir));
  if (!names.ok()) return names.error().code == ErrorCode::kNotFound ? Result<void>() : names.error();
  std::erase_if(*names, [](const std::string& name) { return !name.ends_with(".wal"); });
  if (names->empty()) return {};
  COX_RETURN_IF_ERROR(check_log_is_own(env, dir));
  std::ranges::sort(*names);
  for (const std::string& name : *names) {
    COX_ASSIGN_OR_RETURN(const std::string bytes, read_around_errors(env, log_dir(dir) + "/" + name));
    remains->take_file(bytes);
  }
  return {};
}

Result<Applied> load_stopped_state(const std::string& dir, State* state, std::vector<std::string>* doubts) {
  COX_ASSIGN_OR_RETURN(std::shared_ptr<Engine> engine, open_stopped_engine(dir));
  const History history(std::move(engine));
  COX_ASSIGN_OR_RETURN(Applied applied, load_unless_damaged(history, state));
  COX_ASSIGN_OR_RETURN(std::string old_copy, history.refusal());
  if (!old_copy.empty()) doubts->push_back(std::move(old_copy));
  return applied;
}

void add_doubts_of_log(const LogRemains& remains, std::vector<std::string>* doubts) {
  if (remains.last_named() > remains.last())
    doubts->push_back("entries " + std::to_string(remains.last() + 1) + " to " +
                      std::to_string(remains.last_named()) +
                      " are left out, because the log is damaged before or among them");
  if (remains.last_named() < remains.last())
    doubts->emplace_back("the log is missing or ends before the state, so it may have had later entries");
  if (remains.end_is_lost())
    doubts->emplace_back(
        "the end of the log is damaged or missing, or a crash has interrupted its last write");
}

struct Rescued {
  State state;
  Applied applied;
  std::vector<std::string> doubts;
  bool complete = true;  // the state that the log was applied to
};

// Applies the readable entries of the log that follow the state.
Result<void> apply_log(const std::string& dir, Rescued* out) {
  LogRemains remains(out->applied.index, out->applied.term);
  COX_RETURN_IF_ERROR(read_remains(posix_env(), dir, &remains));
  add_doubts_of_log(remains, &out->doubts);
  if (!out->complete) return replay_over_gaps(remains.entries(), &out->state, &out->applied);
  return Member::replay(remains.entries(), &out->state, &out->applied);
}

// Tries the other ways to read the state, and keeps the result that reaches furthest in the log.
Result<void> salvage_more(const std::string& dir, std::unique_ptr<Rescued>& best) {
  const std::string state = dir + "/state";
  std::vector ways = {std::pair(&salvage_state, state), std::pair(&salvage_tables, state),
                      std::pair(&salvage_tables, uncut_state(state))};
  // A copy with this marker was verified, but has not replaced the state yet (engine/adoption.h).
  if (std::error_code ignored; std::filesystem::exists(state + ".adopt", ignored))
    ways.emplace_back(&salvage_state, state + ".copy");
  for (const auto& [salvage, folder] : ways) {
    if (best->doubts.empty()) break;
    auto next = std::make_unique<Rescued>();
    const Result<Salvaged> salvaged = salvage(folder, &next->state);
    if (!salvaged.ok()) continue;
    next->applied = salvaged->applied;
    next->complete = salvaged->complete;
    if (!next->complete)
      next->doubts.emplace_back(
          "parts of the state cannot be read, so some objects may be missing, have an earlier "
          "version, or exist although they were deleted");
    if (!salvaged->old_copy.empty()) next->doubts.push_back(salvaged->old_copy);
    COX_RETURN_IF_ERROR(apply_log(dir, next.get()));
    if (std::pair(next->applied.index, next->complete) > std::pair(best->applied.index, best->complete))
      best = std::move(next);
  }
  return {};
}

// Returns the identity for the header of the snapshot.
Identity identify(Env& env, const std::string& dir, const Applied& applied,
                  std::vector<std::string>* doubts) {
  const Result<std::optional<Identity>> found = load_identity(env, dir);
  Identity alone;
  alone.member = 1;
  const Identity identity = found.value_or(std::nullopt).value_or(alone);
  // This also holds for the only voter: the directory may be a copy from before its group grew.
  if (!found.ok() || found->has_value() || applied.configuration.members().size() > 1)
    doubts->emplace_back("this is one member of a group, and another one may have later writes");
  return identity;
}

}  // namespace

Result<std::vector<std::string>> rescue_store(const std::string& dir, const SnapshotSink& sink) {
  Env& env = posix_env();
  std::error_code ignored;
  if (!std::filesystem::exists(dir + "/FORMAT", ignored))
    return make_error(ErrorCode::kInvalidArgument, dir + " has no file FORMAT: is --data-dir right?");
  const Result<std::unique_ptr<FileLock>> lock = env.lock(dir + "/LOCK");
  if (!lock.ok() && lock.error().code == ErrorCode::kUnavailable) return lock.error();
  if (!lock.ok())
    return make_error(lock.error().code, lock.error().message +
                                             ": copy the data directory to a disk that "
                                             "can be written, and rescue the copy");
  COX_RETURN_IF_ERROR(check_format(env, dir));
  auto rescued = std::make_unique<Rescued>();
  const Result<Applied> loaded = load_stopped_state(dir, &rescued->state, &rescued->doubts);
  // Also after a failure: RocksDB has made files, and the api-server may not run as root. A damaged
  // file may refuse this, which must not prevent the rescue.
  (void)give_to_owner_of(dir, dir);
  if (!loaded.ok()) {  // a log that still begins with its first entry needs no state
    rescued = std::make_unique<Rescued>();
    rescued->doubts.push_back("only the log was used, because " + loaded.error().message);
  }
  rescued->applied = loaded.value_or(Applied());
  COX_RETURN_IF_ERROR(apply_log(dir, rescued.get()));
  COX_RETURN_IF_ERROR(salvage_more(dir, rescued));
  auto& [state, applied, doubts, complete] = *rescued;
  if (applied.revision == 0 && !loaded.ok() && loaded.error().code == ErrorCode::kResourceExhausted) {
    return make_error(loaded.error().code, "the state cannot be opened (" + loaded.error().message +
                                               "): free some space, or copy the data directory to another "
                                               "disk and rescue the copy");
  }
  if (applied.revision == 0) {
    const std::string why = loaded.ok() ? "its state is empty" : loaded.error().message;
    return make_error(ErrorCode::kCorruption,
                      "nothing can be rescued from " + dir +
                          ", so restore a backup. Its log lacks the first entries, and " + why);
  }
  if (std::string why = why_old_copy(dir, applied.revision); !why.empty()) doubts.push_back(std::move(why));
  COX_RETURN_IF_ERROR(encode_state(identify(env, dir, applied, &doubts), applied, state, sink));
  return doubts;
}

Result<std::shared_ptr<Engine>> open_stopped_engine(const std::string& dir) {
  const auto ballast = std::make_shared<BallastEnv>(posix_env(), dir + "/reserve");
  COX_ASSIGN_OR_RETURN(
      std::shared_ptr<Engine> engine,
      open_rocksdb_engine(dir + "/state", [ballast](std::uint64_t bytes) { return ballast->lend(bytes); }));
  return engine;
}

Result<void> encode_state(const Identity& of, const Applied& applied, const State& state,
                          const SnapshotSink& sink) {
  constexpr std::size_t kFrameBytes = 4u << 20;  // the approximate size of a snapshot frame
  SnapshotEncoder encoder;
  SnapshotHeader header;
  header.cluster_id = of.cluster;
  header.member = of.member;
  header.revision = applied.revision;
  header.compacted = applied.compacted;
  header.index = applied.index;
  header.term = applied.term;
  header.created_unix_ms = system_clock().unix_ms();
  Result<void> outcome = sink(encoder.begin(header));
  std::vector<EntryPtr> entries;
  std::size_t bytes = 0;
  const auto send = [&] {
    if (outcome.ok() && !entries.empty()) outcome = sink(encoder.entries(entries));
    entries.clear();
    bytes = 0;
  };
  state.snapshot().index.scan("", [&](const EntryPtr& entry) {
    entries.push_back(entry);
    bytes += entry->key.size() + entry->value.size();
    if (bytes >= kFrameBytes) send();
    return outcome.ok();
  });
  send();
  COX_RETURN_IF_ERROR(outcome);
  return sink(encoder.end());
}

std::string why_old_copy(const std::string& dir, Revision revision) {
  const Result<Note> note = read_note(dir);
  if (!note.ok()) return note_path(dir) + " cannot be read, so this may be an old copy";
  if (const Revision noted = note->revision; revision < noted)
    return "this api-server had reached revision " + std::to_string(noted) + ", as " + note_path(dir) +
           " says";
  const Result<OwnLife> life = decode_life(read_file(dir + "/LIFE").value_or(""));
  if (!life.ok()) return "";
  if (life->refused_by != 0)
    return "member " + std::to_string(life->refused_by) + " has refused this directory as an old copy";
  const Result<StartCounts> log = decode_starts(read_file(log_dir(dir) + "/STARTS").value_or(""));
  if ((log.ok() ? log->self : 0) >= life->log_starts) return "";
  return log_dir(dir) + " is an old copy of the log, or has lost its file STARTS";
}

}  // namespace coxswain::store
