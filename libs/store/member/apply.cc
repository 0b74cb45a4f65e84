// Applies committed entries to the state, in order, or replaces the state by a snapshot from another member.
#include <algorithm>
#include <utility>

#include "libs/common/base/check.h"
#include "libs/store/member/member.h"
#include "libs/store/member/term_starts.h"
#include "libs/store/mvcc/descent.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {

Result<void> Member::apply(const raft::Ready& ready) {
  Hub::Wakes wakes;
  Proposals::Answers answers;
  const Result<void> known = apply_entries(ready.committed, &answers, &wakes);
  if (!known.ok()) (void)stop(known.error());
  if (!ready.committed.empty()) write_state();
  compare_states();
  for (const raft::ReadState& read : ready.reads) reads_.confirm(read.context, read.index);
  for (auto& [done, result] : answers) {
    if (damaged()) result = make_error(ErrorCode::kDeadlineExceeded, damage_);
    done(std::move(result));
  }
  for (const auto& wake : wakes) wake();
  for (const ReadDone& done : reads_.take_served(applied_.index)) done({});
  return known;
}

// Returns an error if this release does not know the next command. This member must then stop.
Result<void> Member::apply_entries(const std::vector<raft::Entry>& entries, Proposals::Answers* answers,
                                   Hub::Wakes* wakes) {
  for (const raft::Entry& entry : entries) {
    record_term_start(applied_.term, entry, &writer_.rows());
    COX_ASSIGN_OR_RETURN(Planned planned, plan_entry(entry, options_.level, state_, &applied_));
    State::Plan& plan = planned.plan;
    if (entry.kind == raft::EntryKind::kData && entry.data != nullptr && !planned.repeated) {
      hub_->publish(plan, &state_, wakes);
      record_planned(planned, &writer_.rows());
      for (const EventPtr& event : plan.events)
        if (event->previous != nullptr) upkeep_.add_old_version(bytes_in_memory(*event->previous));
      if (planned.type == Command::Type::kRaise) restored_ = 0;
    }
    check_.applied(plan);
    if (planned.type == Command::Type::kCheck && !planned.repeated)
      check_.check_applied(applied_.index, applied_.digest());
    host_.applied(entry, plan);
    if (writer_.rows().size() >= kReplayRows) write_state();
    COX_RETURN_IF_ERROR(follow_own_rows(plan));
    if (!planned.origin.has_value()) continue;
    logged_.applied(*planned.origin);
    if (!planned.repeated) proposals_.applied({*planned.origin, entry.data}, &plan.result, answers);
  }
  return {};
}

// Reacts to changes of the store's internal keys.
Result<void> Member::follow_own_rows(const State::Plan& plan) {
  for (const EventPtr& event : plan.events) {
    if (event->entry->key == kHistoryKey) own_history_.applied(state_.snapshot().index);
    if (event->entry->key == kLevelKey) level_ = group_level(state_.snapshot().index, options_.first_level);
  }
  note_own_history();
  return level_ > options_.level ? newer_level_error(level_, options_.level) : Result<void>();
}

// Works out what an entry does to `state`, without changing it, and advances `applied` to the entry.
Result<Member::Planned> Member::plan_entry(const raft::Entry& entry, Level known, const State& state,
                                           Applied* applied) {
  COX_CHECK(entry.index == applied->index + 1);
  Planned out;
  if (entry.kind == raft::EntryKind::kConfiguration) {
    COX_ASSIGN_OR_RETURN(applied->configuration, raft::decode_configuration(*entry.data));
    applied->checks.members_changed(applied->configuration);
  } else if (entry.data != nullptr) {  // A new leader's first entry has no data.
    COX_ASSIGN_OR_RETURN(Command command, decode_command(*entry.data, known));
    out.origin = command.origin;
    out.repeated = command.origin.has_value() && !applied->sessions.admit(*command.origin) &&
                   !raft::planted(raft::Mutant::kCommandTwice);
    if (!out.repeated) {
      out.type = command.type;
      if (out.type == Command::Type::kCheck)
        applied->checks.begin(entry.index, applied->revision, applied->compacted);
      if (out.type == Command::Type::kReport)
        applied->checks.report(command.check, command.origin->member, command.hash, applied->configuration);
      out.plan = state.plan(std::move(command));
      for (const StateHash& change : out.plan.changes)
        if (applied->content.has_value()) *applied->content += change;
    }
    if (!out.plan.events.empty() || out.type == Command::Type::kRaise)
      applied->revision = out.plan.result.revision;
    applied->compacted = std::max(applied->compacted, out.plan.compact_to);
  }
  applied->index = entry.index;
  applied->term = entry.term;
  return out;
}

void Member::record_planned(const Planned& planned, EngineBatch* batch) {
  History::record(planned.plan.events, batch);
  if (planned.type == Command::Type::kRaise) History::record_restored(0, batch);
}

// When a write to the engine fails, rebuild_engine() repeats it from the log.
void Member::write_state() {
  const Result<bool> written = writer_.write(applied_);
  if (!written.ok()) return engine_failed("the state cannot be stored", written.error());
  if (*written) hub_->trim();
}

// When a RocksDB compaction hits a bad block, the next write or flush reports it.
void Member::engine_failed(const std::string& what, const Error& error) {
  if (error.code == ErrorCode::kCorruption) host_.state_unreadable(error);
  set_health(Health::kReadOnly, what + ": " + error.message);
}

// ---- a copy of the state ----

std::optional<raft::Snapshot> Member::snapshot() const {
  const bool stored = writer_.index() == applied_.index && !writer_.behind();
  if (damaged() || !(stored || needs_repair_)) return std::nullopt;
  return raft::Snapshot{applied_.index, applied_.term, applied_.configuration};
}

// Makes the copy durable, then reads it from this disk.
Result<Applied> Member::read_incoming(const raft::Snapshot& snapshot, State* state, Revision* restored) {
  EngineBatch mark;
  History::record_copied(true, &mark);
  COX_RETURN_IF_ERROR(incoming_->write(mark));
  Engine& rows = incoming_->rows();
  COX_RETURN_IF_ERROR(rows.flush());
  COX_ASSIGN_OR_RETURN(*restored, History({std::shared_ptr<void>(), &rows}).restored());
  COX_ASSIGN_OR_RETURN(Applied applied, History({std::shared_ptr<void>(), &rows}).load(state));
  if (applied.index != snapshot.index || applied.term != snapshot.term)
    return make_error(ErrorCode::kCorruption, "its data and its Raft message name different log entries");
  const Level level = group_level(state->snapshot().index, options_.first_level);
  if (level > options_.level) return newer_level_error(level, options_.level);
  return applied;
}

// Installs a snapshot: verifies it, replaces the state, then restarts the log after the snapshot's index.
// After a crash between the last two steps, a marker in the state shows that the log may not match it.
Result<void> Member::adopt(const raft::Snapshot& snapshot) {
  COX_CHECK(incoming_ != nullptr);
  COX_RETURN_IF_ERROR(log_outcome(log_->reserve(RaftLog::bytes_for(1, 0))));
  if (writer_.flushing())  // The running flush would be mistaken for a flush of the new state.
    return make_error(ErrorCode::kUnavailable, "a checkpoint is running");
  State state;
  Revision restored = 0;
  Result<Applied> loaded = read_incoming(snapshot, &state, &restored);
  if (!loaded.ok()) {
    if (loaded.error().code == ErrorCode::kInvalidArgument)  // The copy is from a newer release.
      return make_error(ErrorCode::kDeadlineExceeded, stop(loaded.error()));
    host_.noticed("the state that another member sent is not used, and this member keeps its own: " +
                  loaded.error().message);
    if (raft::planted(raft::Mutant::kBadCopyAdopted)) (void)options_.engine->adopt(std::move(incoming_));
    return loaded.error();
  }
  // The copy must include everything that this member has applied, unless this member has no data. Comparing
  // terms detects a divergence even if later writes have hidden it. The data is compared too, because the
  // sender may run an earlier release, or the other members may have forgotten a term and used it again.
  COX_ASSIGN_OR_RETURN(const bool lacks, lacks_entry(incoming_->rows(), applied_.index, applied_.term));
  const bool descends = !(lacks && applied_.revision > 0) &&
                        loaded->sessions.may_descend(applied_.sessions) &&
                        may_descend(state.snapshot(), state_.snapshot());
  if (!descends && !raft::planted(raft::Mutant::kSnapshotOverNewerState))
    return make_error(ErrorCode::kDeadlineExceeded, stop(forgetful_group_error()));
  history_->set_whole(false);
  if (raft::planted(raft::Mutant::kLogBeforeCopiedState)) (void)log_->restart(snapshot.index, snapshot.term);
  const Result<void> adopted = options_.engine->adopt(std::move(incoming_));
  if (!adopted.ok()) {
    writer_.set_behind();
    set_health(Health::kReadOnly, "the state of another member cannot be stored: " + adopted.error().message);
    return adopted;
  }
  applied_ = *std::move(loaded);
  writer_.start(applied_.index, /*copied=*/true);
  needs_repair_ = false;
  if (!raft::planted(raft::Mutant::kHistoryBeforeItsState)) history_->set_oldest(applied_.swept);
  check_.restart();
  restored_ = restored;
  if (raft::planted(raft::Mutant::kHistoryBeforeItsState)) history_->set_whole(true);
  hub_->replace_state(&state_, std::move(state));
  level_ = group_level(state_.snapshot().index, options_.first_level);
  own_history_ = {};
  own_history_.applied(state_.snapshot().index);
  note_own_history();
  // Readers of the history check their revision against the compacted revisions of the state and the hub. So
  // the new history becomes readable only after the state and the hub are both updated.
  hub_->restart(applied_.revision, applied_.compacted, [this] { history_->set_whole(true); });
  host_.installed(applied_);
  for (auto& [done, error] : proposals_.copied(applied_.sessions)) done(std::move(error));
  const Result<void> begun = log_->restart(snapshot.index, snapshot.term);
  if (begun.ok()) return {};
  // The log does not match the new state. The member repairs the log when it restarts.
  return make_error(ErrorCode::kIo, stop(begun.error()));
}

}  // namespace coxswain::store
