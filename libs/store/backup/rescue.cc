#include "libs/store/backup/rescue.h"

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "libs/common/files/owner.h"
#include "libs/store/backup/gap_replay.h"
#include "libs/store/backup/survivor.h"
#include "libs/store/engine/manifest.h"
#include "libs/store/log/remains.h"
#include "libs/store/member/member.h"
#include "libs/store/replica/format.h"

namespace coxswain::store {
namespace {

using Warnings = std::vector<std::string>;

// Replaces unreadable disk blocks with filler bytes that cannot be mistaken for a record or for unused space.
Result<std::string> read_around_errors(const std::string& path) {
  constexpr std::uint64_t kBlockBytes = 4096;
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, posix_env().open(path, false));
  COX_ASSIGN_OR_RETURN(const std::uint64_t size, file->size());
  std::string bytes;
  bytes.reserve(size);
  for (std::uint64_t at = 0; at < size; at += kBlockBytes) {
    const std::uint64_t length = std::min(kBlockBytes, size - at);
    bytes += file->read_at(at, length).value_or("");
    bytes.resize(at + length, '\xff');
  }
  return bytes;
}

// Calls `take` for each file with the given suffix, in the order of their names. Returns their number.
std::size_t read_files(const RescueOptions& options, const std::string& folder, std::string_view suffix,
                       Warnings* warnings, const std::function<void(std::string_view)>& take) {
  const Result<std::vector<std::string>> listed = posix_env().list(folder);
  if (!listed.ok() && listed.error().code != ErrorCode::kNotFound)
    warnings->push_back(listed.error().message);
  std::vector<std::string> names = listed.value_or(std::vector<std::string>());
  std::erase_if(names, [&](const std::string& name) { return !name.ends_with(suffix); });
  std::ranges::sort(names);
  for (const std::string& name : names) {
    options.on_read(folder + "/" + name);
    const Result<std::string> bytes = read_around_errors(folder + "/" + name);
    if (bytes.ok()) take(*bytes);
    if (!bytes.ok()) warnings->push_back(bytes.error().message);
  }
  return names.size();
}

Result<LogRemains> read_log(const RescueOptions& options, const Applied& state, Warnings* warnings) {
  LogRemains log(state.index, state.term);
  if (read_files(options, log_dir(options.dir), ".wal", warnings,
                 [&](std::string_view file) { log.take_file(file); }) > 0) {
    const Result<void> own = check_log_is_own(posix_env(), options.dir);
    if (!own.ok() && own.error().code == ErrorCode::kInvalidArgument) return own.error();
    if (!own.ok()) warnings->push_back("the log may belong to another store: " + own.error().message);
  }
  if (log.last_named() < log.last())
    warnings->emplace_back("the log is missing or ends before the state, so it may have had later entries");
  if (log.end_is_lost())
    warnings->emplace_back(
        "the end of the log is damaged or missing, or a crash has interrupted its last write");
  return log;
}

StateRemains remains_of(const State& state, const Applied& applied, std::string refusal = "") {
  return {state.snapshot().index, applied, applied.revision, 0, std::move(refusal)};
}

// Loads the state in the same way as a starting api-server.
Result<StateRemains> load_stopped_state(const std::string& dir) {
  COX_ASSIGN_OR_RETURN(std::shared_ptr<Engine> engine, open_stopped_engine(dir));
  const History history(std::move(engine));
  State state;
  COX_ASSIGN_OR_RETURN(const Applied applied, load_unless_damaged(history, &state));
  COX_ASSIGN_OR_RETURN(std::string old_copy, history.refusal());
  return remains_of(state, applied, std::move(old_copy));
}

// Reads the tables of all folders that may contain the state, and returns the readable parts of the most
// recent state.
StateRemains read_tables(const RescueOptions& options, Warnings* warnings) {
  const std::string state = options.dir + "/state";
  std::vector folders = {state, uncut_state(state)};
  // A copy with this marker was verified, but has not replaced the state yet (engine/adoption.h).
  if (std::error_code ignored; std::filesystem::exists(state + ".adopt", ignored))
    folders.push_back(state + ".copy");
  const auto rank = [](const StateRemains& of) { return std::tuple(of.revision, of.complete(), of.rows); };
  StateRemains best;
  for (const std::string& folder : folders) {
    StateRemains next;
    read_files(options, folder, ".sst", warnings, [&](std::string_view file) { next.take_table(file); });
    if (rank(next) > rank(best)) best = std::move(next);
  }
  return best;
}

// Applies the log to a complete state, up to the first gap. The result is exact.
Result<StateRemains> advance(const RescueOptions& options, const StateRemains& from) {
  Warnings reported_later;
  COX_ASSIGN_OR_RETURN(const LogRemains log, read_log(options, from.applied, &reported_later));
  State state;
  COX_RETURN_IF_ERROR(replay_over_gaps(from, {}, &state));
  Applied applied = from.applied;
  COX_RETURN_IF_ERROR(Member::replay(log.entries(), &state, &applied));
  return remains_of(state, applied, from.refusal);
}

// Prefers an exact state, unless the damaged tables are more recent. RocksDB can open an old state without an
// error, so the tables are read in any case.
Result<StateRemains> best_state(const RescueOptions& options, const Result<StateRemains>& loaded,
                                Warnings* warnings) {
  StateRemains empty;  // a log that still begins with its first entry needs no state
  empty.applied.content.emplace();
  COX_ASSIGN_OR_RETURN(StateRemains exact, advance(options, loaded.value_or(empty)));
  StateRemains of_tables = read_tables(options, warnings);
  if (of_tables.complete() && of_tables.applied.index > exact.applied.index)
    return advance(options, of_tables);
  if (of_tables.revision > exact.revision) return of_tables;
  if (exact.refusal.empty()) exact.refusal = of_tables.refusal;
  if (!loaded.ok() && !of_tables.complete())
    warnings->push_back("only the log was used, because " + loaded.error().message);
  return exact;
}

void add_warnings_of_gaps(const StateRemains& stored, const LogRemains& log, Warnings* warnings) {
  if (!stored.refusal.empty()) warnings->push_back(stored.refusal);
  if (!stored.complete())
    warnings->emplace_back(
        "parts of the state cannot be read, so objects may be missing or outdated, deleted objects may come "
        "back, and refused writes may appear");
  std::vector<raft::Entry> found = log.readable();
  std::erase_if(found, [&](const raft::Entry& entry) { return entry.index <= stored.applied.index; });
  // If the state has lost its newest metadata, it is unknown which log entries it has applied.
  const bool position_is_lost = stored.revision > stored.applied.revision;
  if (position_is_lost && found.empty()) return;
  const raft::Index first = position_is_lost ? found.front().index : stored.applied.index + 1;
  if (log.last_named() < first) return;
  const raft::Index all = log.last_named() + 1 - first;
  if (found.size() < all) {
    warnings->push_back(std::to_string(all - found.size()) + " of the entries " + std::to_string(first) +
                        " to " + std::to_string(log.last_named()) +
                        " of the log cannot be read; the others were applied");
  } else if (stored.complete()) {
    warnings->push_back("a record of the log before entry " + std::to_string(first) + " cannot be read");
  }
}

// Returns the identity for the header of the snapshot.
Identity identify(Env& env, const std::string& dir, const Applied& applied, Warnings* warnings) {
  const Result<std::optional<Identity>> found = load_identity(env, dir);
  Identity alone;
  alone.member = 1;
  const Identity identity = found.value_or(std::nullopt).value_or(alone);
  // Warn even if this member is the only voter: the directory may be a copy from before other members joined.
  if (!found.ok() || found->has_value() || applied.configuration.members().size() > 1)
    warnings->emplace_back("this is one member of a group, and another one may have later writes");
  return identity;
}

}  // namespace

Result<Rescued> rescue_store(const RescueOptions& options, const SnapshotSink& sink) {
  const std::string& dir = options.dir;
  Env& env = posix_env();
  std::error_code ignored;
  if (!std::filesystem::exists(dir + "/state", ignored) && !std::filesystem::exists(log_dir(dir), ignored))
    return make_error(
        ErrorCode::kInvalidArgument,
        dir +
            " has neither a state nor a log. --data-dir must name the folder that contains `store`. If you "
            "have renamed that folder, copy it to NEW/store and use --data-dir NEW");
  const Result<std::unique_ptr<FileLock>> lock = env.lock(dir + "/LOCK");
  if (!lock.ok() && lock.error().code == ErrorCode::kUnavailable) return lock.error();
  if (!lock.ok())
    return make_error(lock.error().code, lock.error().message +
                                             ": copy the data directory to a disk that "
                                             "can be written, and rescue the copy");
  // A damaged FORMAT file does not stop the rescue, but a newer format does.
  if (const auto format = check_format(env, dir);
      !format.ok() && format.error().code == ErrorCode::kInvalidArgument)
    return format.error();
  options.on_read(dir + "/state");
  const Result<StateRemains> loaded = load_stopped_state(dir);
  // Restore file ownership even after a failure: RocksDB has created files, and the api-server may not run as
  // root. This may fail for a damaged file, which must not prevent the rescue.
  (void)give_to_owner_of(dir, dir);
  Warnings warnings;
  COX_ASSIGN_OR_RETURN(const StateRemains stored, best_state(options, loaded, &warnings));
  COX_ASSIGN_OR_RETURN(const LogRemains log, read_log(options, stored.applied, &warnings));
  add_warnings_of_gaps(stored, log, &warnings);
  const bool has_gaps = !warnings.empty();
  State state;
  COX_ASSIGN_OR_RETURN(
      const Applied applied,
      replay_over_gaps(stored, log.readable(), &state, has_gaps ? options.backup : std::vector<EntryPtr>()));
  if (applied.revision == 0) {
    const std::string why = loaded.ok() ? "its state is empty" : loaded.error().message;
    return make_error(ErrorCode::kCorruption,
                      "nothing can be rescued from " + dir +
                          ", so restore a backup. Its log has no readable writes, and " + why);
  }
  if (std::string why = why_old_copy(dir, applied.revision); !why.empty()) warnings.push_back(std::move(why));
  COX_RETURN_IF_ERROR(encode_state(identify(env, dir, applied, &warnings), applied, state, sink));
  return Rescued{std::move(warnings), has_gaps};
}

}  // namespace coxswain::store
