// Reads the whole state from the disk, for snapshots, for other members and as a check. When that fails, the
// member repairs its state from memory. Also erases old versions from the disk on request.
#include <algorithm>
#include <utility>

#include "libs/store/erasure.h"
#include "libs/store/replica/disk_check.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kDiskRetryMs = 1000;
constexpr std::int64_t kErasureStepMs = 250;
constexpr int kLastRepairs = 3;
constexpr std::chrono::seconds kLastCheckPatience(3);  // supervisors kill a process that is slow to stop

// Spaces the attempts so that they take at most a tenth of the member's time.
std::int64_t next_attempt_ms(std::int64_t began_ms, std::int64_t ended_ms) {
  return ended_ms + std::max(kDiskRetryMs, 9 * (ended_ms - began_ms));
}

}  // namespace

Result<std::unique_ptr<EngineImage>> Replica::image() const {
  if (std::unique_ptr<EngineImage> kept = disk_damage_->image_from_memory()) return kept;
  COX_ASSIGN_OR_RETURN(std::unique_ptr<EngineImage> stored, engine_->image());
  return disk_damage_->watch(std::move(stored));
}

// The image matches the snapshot message, because a member sends its messages before it applies more entries.
void Replica::send_state(raft::Message message) {
  Result<std::unique_ptr<EngineImage>> image = member_.image();
  if (!image.ok()) return state_sent(message.to, false);
  transport_->send_state(std::move(message), disk_damage_->watch(*std::move(image)));
}

void Replica::care_for_disk() {
  check_disk();
  erase_old_versions();
  if (const std::optional<Error> error = history_->take_read_error()) disk_damage_->record(*error);
  const bool log_failed = member_.needs_restart() && member_.damage().empty();
  if (!disk_damage_->found() && !member_.engine_is_behind() && !log_failed) return disk_damage_->drop_kept();
  disk_damage_->keep(member_.applied(), state_.snapshot().index);
  if (!disk_damage_->found()) return;
  member_.report_unreadable_state();
  if (clock_.now_ms() >= repair_at_ms_) repair_disk();
}

// After a log failure, the member keeps checking its state on disk until that state is readable. An earlier
// restart would not help, and would destroy the good copy in memory.
void Replica::check_disk() {
  if (!durable_) return;
  const std::int64_t now_ms = clock_.now_ms();
  if (member_.needs_restart() && !std::exchange(checks_for_restart_, true)) {
    disk_check_.reset();
    disk_check_at_ms_ = now_ms;
  }
  if (disk_check_ == nullptr) {
    if (now_ms >= disk_check_at_ms_) disk_check_ = std::make_unique<DiskCheck>(engine_);
    return;
  }
  const std::optional<Result<void>> outcome = disk_check_->take_outcome();
  if (!outcome.has_value()) return;
  disk_check_.reset();
  const bool readable = outcome->ok() || !disk_damage_->record(outcome->error());
  // The check does not cover the log. So the state is flushed, and a rescue no longer needs the records
  // written so far. sealing/key_keeper.cc relies on this flush, too.
  if (outcome->ok()) member_.flush_soon();
  const bool again = checks_for_restart_ && !readable;
  disk_check_at_ms_ = again ? next_attempt_ms(disk_check_at_ms_, now_ms) : now_ms + DiskCheck::kIntervalMs;
  restart_is_safe_ = checks_for_restart_ && readable;
}

void Replica::repair_disk() {
  const std::int64_t began_ms = clock_.now_ms();
  // After a move, the path may point to another store.
  const bool moved = lock_ != nullptr && !lock_->in_place();
  const Result<void> repaired =
      moved ? make_error(ErrorCode::kIo, "the data directory was moved or deleted") : member_.repair_state();
  (void)history_->take_read_error();  // the error concerns the old files
  repair_at_ms_ = next_attempt_ms(began_ms, clock_.now_ms());
  if (repaired.ok()) disk_damage_->repaired();
  if (repaired.ok() || disk_damage_->repair_failed(repaired.error())) noticed(disk_damage_->alarm());
}

// Waits for the ordinary compaction, so that no watch ends early, and members that lag a little still find
// their entries. After a restart, all steps are repeated.
void Replica::erase_old_versions() {
  if (member_.health() != Health::kServing || !member_.damage().empty() || member_.engine_is_behind() ||
      member_.needs_repair() || engine_->has_copy()) {
    merges_to_erase_ = false;  // the next engine may have the swept rows again
    return;
  }
  const std::int64_t now_ms = clock_.now_ms();
  if (now_ms < erase_at_ms_ || withheld_) return;
  erase_at_ms_ = now_ms + kErasureStepMs;
  Revision revision = 0, compacted = 0;
  const EntryPtr request = state_.find(kErasureKey, &revision, &compacted);
  if (request == nullptr) return;
  Op report{Op::Type::kPut, erased_key(member_.raft().id()), std::to_string(request->mod_revision)};
  const EntryPtr reported = state_.find(report.key, &revision, &compacted);
  if (reported != nullptr && reported->value == report.value) return;
  if (erasing_ != request->mod_revision) {
    if (!member_.retire_log()) return;
    erasing_ = request->mod_revision;
    merges_to_erase_ = false;
  }
  if (member_.applied().swept < erasing_ || !member_.delete_retired_log()) return;
  // A merge keeps the rows that an open image can see, and the image keeps the old files.
  if (keeper_.is_merging() || disk_damage_->watches_images()) return;
  if (durable_ && !std::exchange(merges_to_erase_, true)) return keeper_.start_merge();
  if (member_.raft().leader() != raft::kNoMember)
    submit({{}, {std::move(report)}}, [](const Result<TxnResult>&) {});
}

// Runs after the replica's thread has ended.
void Replica::check_disk_before_exit() {
  disk_check_.reset();
  if (!durable_ || member_.health() == Health::kStopped) return;
  const std::optional<Result<void>> outcome = DiskCheck(engine_).take_outcome(kLastCheckPatience);
  if (!outcome.has_value()) noticed("there was no time to check all files of the state before the exit");
  if (outcome.has_value() && !outcome->ok()) disk_damage_->record(outcome->error());
  // Retry a failed repair, because the good copy in memory is lost when the process exits.
  for (int attempt = 0; attempt < kLastRepairs && disk_damage_->found(); ++attempt) {
    member_.report_unreadable_state();
    repair_disk();
  }
}

}  // namespace coxswain::store
