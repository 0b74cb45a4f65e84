#include "libs/store/backup/stopped_store.h"

#include "libs/common/base/clock.h"
#include "libs/common/files/whole_file.h"
#include "libs/store/backup/snapshot_file.h"
#include "libs/store/engine/rocksdb.h"
#include "libs/store/env/ballast.h"
#include "libs/store/membership/starts.h"
#include "libs/store/note.h"
#include "libs/store/replica/format.h"

namespace coxswain::store {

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
  const Result<std::string> life_text = read_file(dir + "/LIFE");
  if (!life_text.ok()) return "";  // earlier releases did not write this file
  const Result<OwnLife> life = decode_life(*life_text);
  if (!life.ok()) return dir + "/LIFE is damaged, so an old copy cannot be recognised";
  if (life->refused_by != 0)
    return "member " + std::to_string(life->refused_by) + " has refused this directory as an old copy";
  const Result<StartCounts> log = decode_starts(read_file(log_dir(dir) + "/STARTS").value_or(""));
  if ((log.ok() ? log->self : 0) >= life->log_starts) return "";
  return log_dir(dir) + " is an old copy of the log, or has lost its file STARTS";
}

}  // namespace coxswain::store
