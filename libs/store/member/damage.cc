// Handles a member whose state differs from the other members' states, or from the entries that it has
// applied (docs/decisions/0012).
#include <utility>

#include "libs/store/member/member.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {

void Member::compare_states() {
  if (const std::string alarm = check_.new_alarm(applied_.checks); !alarm.empty()) host_.noticed(alarm);
  if (damaged() || raft::planted(raft::Mutant::kDifferenceIgnored)) return;
  const std::optional<raft::Index> check = check_.difference(applied_.checks, options_.raft.id);
  if (!check.has_value()) return;
  set_damage(difference_text(options_.raft.id, *check));
  refuse_next_start(damage_);  // a restart would not help
}

void Member::refuse_next_start(const std::string& reason) {
  EngineBatch batch;
  History::record_refusal(reason, &batch);
  if (options_.engine->write(batch).ok()) (void)options_.engine->flush();
}

// The leader begins a check when something has changed since the last check.
void Member::begin_check() {
  if (!check_.compare_due(options_.clock->now_ms())) return;
  if (!is_leader() || applied_.configuration.members().size() < 2) return;
  const auto& points = applied_.checks.points();
  const bool seen = !points.empty() && points.back().revision == applied_.revision &&
                    points.back().compacted == applied_.compacted &&
                    (points.back().split || !points.back().disputed());
  if (!seen) propose_own(encode_check());
}

void Member::check_replicas(Store::TxnDone done) {
  std::vector<Proposal> batch;
  batch.push_back({encode_check(), std::move(done)});
  propose(std::move(batch));
}

void Member::report_checks() {
  std::vector<Proposal> batch;
  for (const ReplicaCheck::Report& report : check_.unreported(applied_.checks)) {
    const bool late = raft::planted(raft::Mutant::kHashedLate);
    batch.push_back(
        {encode_report(report.check, late ? applied_.digest() : report.state), [](const auto&) {}});
  }
  if (batch.empty() || !number_and_submit(&batch).ok()) return;
  process_ready();
}

// From now on, no read or write uses this state.
void Member::set_damage(std::string reason) {
  host_.noticed(reason);
  set_health(Health::kReadOnly, reason);
  damage_ = std::move(reason);
  damage_tick_ = ticks_;
  hub_->close();
  refuse_proposals(make_error(ErrorCode::kDeadlineExceeded, damage_));
  refuse_reads(make_error(ErrorCode::kUnavailable, damage_));
}

// The other members learn of the damage from the state hash that this member reports. This member's log is
// intact, so it keeps running Raft until the report is in the log or a timeout expires.
void Member::leave_when_marked() {
  if (!damaged() || health_ == Health::kStopped || raft::planted(raft::Mutant::kDamagedServes)) return;
  const std::uint64_t waited = ticks_ - damage_tick_;
  if (waited % static_cast<std::uint64_t>(options_.raft.election_ticks) == 0) check_.report_again();
  report_checks();
  const bool marked = applied_.checks.marked().count(options_.raft.id) > 0;
  if (marked || !check_.has_reports() || waited > static_cast<std::uint64_t>(options_.patience_ticks))
    set_health(Health::kStopped, damage_);
}

// The log is intact, and the member verifies everything else when it restarts. So the corruption is not
// recorded on disk.
void Member::report_corruption(const std::string& what) {
  if (damaged() || health_ == Health::kStopped) return;
  set_damage(what +
             ": check the memory and the disk of this machine, then restart this member, which checks all "
             "data. If no other member has the data, first run `coxctl store snapshot save --local`");
  needs_restart_ = true;
  set_health(Health::kStopped, damage_);
}

void Member::scrub() {
  if (damaged() || !applied_.content.has_value()) return;
  const std::optional<StateHash> found = check_.scrub(state_.snapshot().index, options_.clock->now_ms());
  if (found.has_value() && *found != *applied_.content && !raft::planted(raft::Mutant::kScrubIgnored))
    report_corruption("the data in the memory of this process is corrupt");
}

}  // namespace coxswain::store
