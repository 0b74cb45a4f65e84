// The maintenance that a member does between writes: it checks for free disk space, flushes the engine,
// shortens the log, compacts old revisions and deletes their rows. upkeep.h decides when.
#include <algorithm>
#include <utility>

#include "libs/common/base/check.h"
#include "libs/store/member/member.h"
#include "libs/store/member/term_starts.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::size_t kReplayBytes = 4u << 20;
constexpr std::size_t kSweepEvents = 500;  // events per upkeep() call, which takes a few milliseconds

}  // namespace

void Member::upkeep() {
  if (health_ == Health::kStopped) return refuse_all();
  shorten_log();
  if (health_ == Health::kReadOnly && !damaged()) recover_space();
  if (log_->lacks_spares() && upkeep_.spare_segments_due(options_.clock->now_ms())) log_->keep_spares();
  expire_caches();
  checkpoint();
  scrub();
  if (health_ != Health::kServing || damaged()) return;
  raise_revisions();
  care_for_level();
  report_checks();
  begin_check();
  compact();
  sweep();
}

bool Member::busy() const {
  if (health_ == Health::kStopped) return false;
  if (deleting_up_to_) return true;
  return health_ == Health::kServing && !damaged() && applied_.swept < applied_.compacted &&
         !writer_.behind() && !needs_repair_;
}

void Member::recover_space() {
  if (!upkeep_.space_check_due(options_.clock->now_ms())) return;
  if (writer_.behind() && !rebuild_engine().ok()) return;
  if (const Result<void> room = log_->reserve(refused_bytes_); !room.ok()) {
    if (room.error().code != ErrorCode::kResourceExhausted) stop(room.error());
    writer_.flush_at(0);  // After a flush the log can be truncated, which may free enough space.
    return;
  }
  if (sole_voter() && !lead_alone()) return;
  // The election also writes to the engine, which may have failed again.
  if (!damaged() && !writer_.behind()) set_health(Health::kServing, "");
}

// Returns the first command after a restore, which raises the store's revision. No revision may be used
// twice, even if the same snapshot was restored before. So the new revision is the Unix time in microseconds,
// which grows faster than any store writes. If a clock was ahead earlier, the snapshot's revision may already
// exceed that time. In that case the increase includes the time since 2026, so that a later restore of the
// same snapshot still gets greater revisions.
std::optional<raft::Payload> Member::raise_of_revisions() {
  constexpr Revision kFirstTime = 1'767'225'600'000'000;  // 2026: no store is older
  constexpr Revision kThreeYears = 100'000'000'000'000;
  if (restored_ == 0 || raised_term_ == raft_->term()) return std::nullopt;
  const Revision time = options_.clock->unix_ms() * 1000;
  const bool repeats = raft::planted(raft::Mutant::kRestoreRepeatsRevisions);
  if (repeats) return std::make_shared<const std::string>(encode_raise(applied_.revision + restored_));
  // A clock that shows a year before 2026 is wrong, but it still advances, so it can tell restores apart.
  const Revision elapsed = time >= kFirstTime ? time - kFirstTime : time % kThreeYears;
  const Revision to = time > applied_.revision ? time : applied_.revision + restored_ + elapsed;
  // The new revision must also exceed the one recorded in the file STORE (note.h). Add the elapsed time here
  // too, so that two restores that find the same recorded revision get different revisions.
  constexpr Revision kNotNotedYet = 10'000'000;  // covers the writes since the revision was noted
  const Revision noted = options_.noted_revision;
  return std::make_shared<const std::string>(encode_raise(to > noted ? to : noted + kNotNotedYet + elapsed));
}

// log_commands() puts the `raise` command before the first write. This function logs it without a write, so
// that old watches learn of the restore at once.
void Member::raise_revisions() {
  if (restored_ == 0 || !is_leader() || raised_term_ == raft_->term()) return;
  propose_own(encode_compact(0));
}

void Member::propose_own(std::string command) {
  std::vector<Proposal> batch;
  batch.push_back({std::move(command), [](const Result<TxnResult>&) {}});
  propose(std::move(batch));
}

// Reports the level of this release, and raises the group's level when all members support a higher one.
void Member::care_for_level() {
  if (raft_->leader() == raft::kNoMember) return;
  if (!upkeep_.level_check_due(ticks_, options_.raft.election_ticks)) return;
  const Levels levels =
      read_levels(state_.snapshot(), applied_.configuration, options_.first_level, met_levels_);
  const bool leads = is_leader();
  Txn txn = plan_levels(levels, options_.raft.id, options_.level, leads);
  if (txn.ops.empty()) return;
  propose_own(encode_txn(txn));
}

// Opens the engine at its last flush, and applies the later entries of the log again. Meanwhile the state in
// memory serves reads.
Result<void> Member::rebuild_engine() {
  // The completion of a running flush would be mistaken for a flush of the replayed entries.
  if (writer_.flushing()) return make_error(ErrorCode::kUnavailable, "a checkpoint is running");
  if (!raft::planted(raft::Mutant::kHistoryWhileRebuilt)) history_->set_whole(false);
  State state;
  const Result<void> reopened = options_.engine->reopen();
  Result<Applied> loaded = reopened.ok() ? history_->load(&state) : Result<Applied>(reopened.error());
  if (!loaded.ok()) host_.state_unreadable(loaded.error());
  COX_ASSIGN_OR_RETURN(Applied applied, std::move(loaded));
  // An engine that was never flushed has no configuration.
  if (applied.configuration.voters.empty()) applied.configuration = options_.initial;
  COX_ASSIGN_OR_RETURN(const bool copied, history_->copied());
  if (applied.index > applied_.index) {  // the engine adopted a copy, although it reported an error
    const Error newer = make_error(ErrorCode::kIo, "the state is newer than the log");
    stop(newer);
    return newer;
  }
  if (applied.index + 1 < log_->first_index()) {
    const Error older = make_error(ErrorCode::kCorruption, "the state has lost its last flush");
    host_.state_unreadable(older);
    return older;
  }
  EngineBatch batch;
  const auto store = [&]() -> Result<void> {
    History::record_applied(applied, &batch);
    COX_RETURN_IF_ERROR(options_.engine->write(batch));
    batch.clear();
    return {};
  };
  while (applied.index < applied_.index) {
    const auto entries = log_->entries(applied.index + 1, applied_.index + 1, kReplayBytes);
    if (entries.empty()) return make_error(ErrorCode::kIo, "the log cannot be read");
    for (const raft::Entry& entry : entries) {
      record_term_start(applied.term, entry, &batch);
      COX_ASSIGN_OR_RETURN(const Planned planned, plan_entry(entry, options_.level, state, &applied));
      if (!planned.repeated) state.commit(planned.plan);
      record_planned(planned, &batch);
      if (batch.size() >= kReplayRows) COX_RETURN_IF_ERROR(store());
    }
  }
  COX_RETURN_IF_ERROR(store());
  COX_CHECK(applied.index == applied_.index && applied.revision == applied_.revision);
  if (applied.content != applied_.content)
    report_corruption("replaying the log gives a state that differs from the one in memory");
  applied_.swept = applied.swept;
  history_->set_oldest(applied_.swept);
  writer_.start(applied.index, copied);
  history_->set_whole(true);
  hub_->trim();
  return {};
}

Result<void> Member::replay(const raft::LogReader& log, raft::Index to, State* state, Applied* applied) {
  while (applied->index < to) {
    const auto entries = log.entries(applied->index + 1, to + 1, kReplayBytes);
    if (entries.empty()) return make_error(ErrorCode::kIo, "the log cannot be read");
    COX_RETURN_IF_ERROR(replay(entries, state, applied));
  }
  return {};
}

Result<void> Member::replay(const std::vector<raft::Entry>& entries, State* state, Applied* applied) {
  for (const raft::Entry& entry : entries) {
    COX_ASSIGN_OR_RETURN(const Planned planned, plan_entry(entry, this_release().level, *state, applied));
    if (!planned.repeated) state->commit(planned.plan);
  }
  return {};
}

void Member::compact() {
  const Revision by_age =
      upkeep_.compaction_by_age(applied_.revision, applied_.compacted, options_.clock->now_ms());
  if (by_age != 0 && is_leader()) propose_own(encode_compact(by_age));
  if (raft_->leader() == raft::kNoMember) return;
  const Revision by_size = upkeep_.compaction_by_size(applied_.revision, applied_.compacted, is_leader(),
                                                      options_.clock->now_ms());
  if (by_size != 0) propose_own(encode_compact(by_size));
}

void Member::sweep() {
  if (applied_.swept >= applied_.compacted || writer_.behind() || needs_repair_) return;
  const auto reached = history_->sweep(applied_.swept, applied_.compacted, kSweepEvents, &writer_.rows());
  if (!reached.ok()) {
    writer_.rows().clear();
    host_.state_unreadable(reached.error());
    set_health(Health::kReadOnly, "the state cannot be read: " + reached.error().message);
    return;
  }
  applied_.swept = *reached;
  write_state();
}

void Member::expire_caches() {
  const std::optional<Upkeep::Expiry> expiry = upkeep_.cache_expiry(
      applied_.revision, applied_.index, log_->appended_bytes(), options_.clock->now_ms());
  // A member with a faulty disk keeps what it has in memory.
  if (!expiry || health_ != Health::kServing || damaged() || needs_repair_ || writer_.behind()) return;
  hub_->expire(expiry->revision);
  if (writer_.index() == applied_.index) hub_->trim();  // otherwise the next write to the engine does it
  log_->expire_cache(expiry->index);
  if (expiry->flush) writer_.flush_at(0);
}

void Member::checkpoint() {
  if (options_.env == nullptr || !writer_.flush_due(log_->appended_bytes())) return;
  writer_.begin_flush();
  upkeep_.flush_begins(log_->appended_bytes());
  if (raft::planted(raft::Mutant::kTruncatedBeforeFlush)) (void)log_->truncate_prefix(writer_.index());
  writer_.flush_at(log_->appended_bytes() + options_.checkpoint_log_bytes);
  host_.flush_engine();
}

// The log is kept for other members up to a size limit. The limit grows with the state, because more entries
// are written while a member copies a larger state.
raft::Index Member::needed_by_others() const {
  const auto state_bytes = static_cast<std::uint64_t>(options_.engine->disk_bytes());
  const std::uint64_t most = std::max(options_.keep_bytes_for_copy, 2 * state_bytes);
  const bool room = health_ == Health::kServing && log_->disk_bytes() <= most;
  return room ? raft_->needed_by_others() : raft_->last_index();
}

// The last entry that this member need not keep in its log.
raft::Index Member::last_unneeded() const {
  if (needs_room_ && raft::planted(raft::Mutant::kUnflushedLogGivenUp)) return writer_.index();
  const raft::Index durable = writer_.durable_index();
  if (needs_room_) return durable;
  const raft::Index kept = log_->disk_bytes() > options_.keep_log_bytes ? 0 : options_.keep_entries;
  return durable > kept ? std::min(durable - kept, needed_by_others()) : 0;
}

// Deleting gigabytes of log takes seconds, in which this member would send no heartbeat and answer no client.
// So each call deletes only a part, and upkeep() goes on. After an error, the next flush tries again.
void Member::delete_old_segments(raft::Index up_to) {
  const std::size_t most = std::max<std::size_t>(1, options_.log_deletion_bytes / options_.log_segment_bytes);
  const std::uint64_t before = log_->disk_bytes();
  const Result<void> deleted = log_->truncate_prefix(up_to, most);
  if (!deleted.ok() && !deletion_failed_)
    host_.noticed("old files of the log cannot be deleted, so the disk may fill up: " +
                  deleted.error().message);
  deletion_failed_ = !deleted.ok();
  const bool has_more = before - log_->disk_bytes() == most * options_.log_segment_bytes;
  deleting_up_to_ = has_more ? std::optional(up_to) : std::nullopt;
}

void Member::shorten_log() {
  if (deleting_up_to_) return delete_old_segments(*deleting_up_to_);
  if (!needs_room_ || !log_->has_old_segments()) return;
  delete_old_segments(last_unneeded());
  // The next checkpoint may never come: a member that refuses new data, or copies a state, writes little log.
  const bool flush_helps =
      !deleting_up_to_ && log_->has_old_segments() && writer_.durable_index() < writer_.index();
  if (flush_helps && !writer_.flushing()) writer_.flush_at(0);
}

bool Member::retire_log() {
  const Result<void> retired = log_->retire_segments();
  if (retired.ok())
    retired_index_ = log_->last_index();
  else if (retired.error().code != ErrorCode::kResourceExhausted)
    stop(retired.error());
  return retired.ok();
}

bool Member::delete_retired_log() {
  if (!log_->has_retired_segments()) return true;
  // A segment may end with records that are not entries, so only a later entry is certain to be beyond it.
  const raft::Index later = std::max(retired_index_ + 1, log_->first_index());
  if (log_->last_index() < later) {
    if (raft_->leader() != raft::kNoMember) propose_own(encode_compact(0));  // an entry without an effect
  } else if (writer_.durable_index() < later) {
    if (writer_.index() >= later && !writer_.flushing()) flush_soon();
  } else if (needed_by_others() >= later && !deleting_up_to_) {
    delete_old_segments(later);
  }
  return !log_->has_retired_segments();
}

void Member::flushed(Result<void> outcome) {
  const std::uint64_t index = writer_.end_flush();
  if (outcome.ok()) {
    writer_.set_durable(index);
    return delete_old_segments(last_unneeded());
  }
  writer_.set_behind();
  if (health_ == Health::kServing) engine_failed("the state cannot be written", outcome.error());
}

}  // namespace coxswain::store
