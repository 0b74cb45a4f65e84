#include "libs/store/membership/member_care.h"

#include <algorithm>
#include <utility>

#include "libs/store/membership/advice.h"
#include "libs/store/membership/confirmed.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kIntroduceMs = 1000;
// How long a removed member waits for the others to learn of its removal.
constexpr std::int64_t kLeaveMs = 10'000;
constexpr std::int64_t kKeepUpMs = 1000;  // how far a member may lag, and still count for a change

// The leader may close the connection before the removed member learns that it has left. That member must
// then work out which voters remain: the other voters in its Raft configuration, and the voters in the list
// of members.
bool remaining_voters_know_removal(const Standing& standing, raft::MemberId self, raft::Configuration known,
                                   const std::vector<MemberRecord>& records) {
  if (has_left(self, known)) return majority_knows_removal(standing, known);
  std::erase(known.voters, self);
  std::erase(known.outgoing, self);
  raft::Configuration wanted;
  for (const MemberRecord& record : records)
    if (record.role == MemberRole::kVoter) wanted.voters.push_back(record.id);
  return was_removed(standing) && majority_knows_removal(standing, known) &&
         majority_knows_removal(standing, wanted);
}

}  // namespace

void MemberCare::start() {
  started_ms_ = options_.clock->now_ms();
  record_at_ms_ = started_ms_ + options_.record_ms;
  tell_members();
  consider_voting();
}

void MemberCare::before_tick() {
  consider_voting();
  remind_members();  // Reminders must precede this member's vote requests.
}

void MemberCare::after_tick() {
  tell_members();
  member_.set_met_levels(roster_.met_levels());
  notice_removal();
  introduce_self();
  if (member_.raft().role() != raft::Role::kLeader) return;
  record_confirmed();
  lead_members();
}

// Until a leader reports what is committed, the log may have newer member records than the state.
void MemberCare::read_introductions() {
  const raft::Index applied = member_.applied().index, last = member_.log().last_index();
  const std::tuple unapplied{applied, last, member_.log().term(last).value_or(0)};
  const bool led = member_.raft().leader() != raft::kNoMember;
  if (unapplied == introductions_read_ || (led && !introductions_found_)) return;
  std::vector<MemberRecord> found;
  const bool all = member_.read_unapplied([&found](const auto& entries) {
    for (MemberRecord& record : introductions(entries)) found.push_back(std::move(record));
  });
  if (!all) return;  // The log is read again at the next tick.
  introductions_read_ = unapplied;
  introductions_found_ = !found.empty();
  roster_.set_introductions(std::move(found));
}

void MemberCare::consider_voting() {
  read_introductions();
  const raft::Raft& raft = member_.raft();
  roster_.forget_old_claims(options_.clock->now_ms(), started_ms_);
  const Standing standing = roster_.standing();
  Beginner beginner{options_.self.id, strangers_of(options_.founders, list_->records),
                    raft.last_index() == 0};
  beginner.waited =
      options_.founding_ms > 0 && options_.clock->now_ms() - started_ms_ >= options_.founding_ms;
  const State::Snapshot state = member_.state().snapshot();
  beginner.began_empty = began_empty(state.index);
  beginner.began_with_own_data = began_with_own_data(state.index);
  beginner.runs_after_restore = runs_after_restore(state);
  beginner.objects = static_cast<std::uint64_t>(state.index.size());
  roster_.set_objects(beginner.objects);
  roster_.set_just_restored(is_just_restored(state));
  if (!beginner.strangers.empty() && (beginner.empty || beginner.began_empty))
    beginner.strangers.merge(heirs_of_founders(standing, list_->records));
  beginner.alone =
      raft.configuration().voters == std::vector{options_.self.id} && !raft.configuration().joint();
  beginner.has_had_others = std::any_of(list_->records.begin(), list_->records.end(),
                                        [this](const MemberRecord& r) { return r.id != options_.self.id; });
  roster_.set_yields(began_alone(beginner));
  // The only voter still leads while it checks whether it is a copy, so why_not_to_vote() does not report
  // that check.
  if (std::exchange(silence_, standing.silence) != standing.silence && beginner.alone && !silence_.empty())
    notice("this member refuses connections with other members: " + silence_);
  std::string why = why_not_to_vote(standing, beginner);
  // A member that joins gets its vote only after it has data. If it is asked to vote while it is empty, it
  // has lost that data, or has the flags of another member. It has no initial members to wait for, so it
  // waits for a leader.
  const bool joins = beginner.empty && raft.configuration().voters.empty();
  member_.abstain(joins || !why.empty());
  // A member that is empty, or has not spoken with the others yet, has not begun to serve.
  why_not_to_read_ = beginner.empty || (!standing.silence.empty() && !standing.is_copy) ? "" : why;
  // A member on an old copy of its directory never catches up, so it refuses even reads that accept stale
  // data.
  if (why_not_to_read_.empty() && raft.has_lost_entries())
    why_not_to_read_ = "this member has stopped: " + std::string(kOldCopyRefusal);
  const DataElsewhere data = data_elsewhere(standing, beginner);
  member_.await_history(data.history);
  if (why.empty()) why = data.why_not_to_lead;
  if (why_not_to_lead_ == why) return;
  why_not_to_lead_ = std::move(why);
  if (!why_not_to_lead_.empty()) notice(why_not_to_lead_);
}

// Updates the roster and the connections from the state.
void MemberCare::tell_members() {
  const State::Snapshot now = member_.state().snapshot();
  const raft::Configuration& configuration = member_.raft().configuration();
  // `list_` is unset on the first call, so the level is not logged at every startup.
  if (roster_.set_level(member_.level()) && list_.has_value())
    notice("this group has level " + std::to_string(member_.level()) +
           " now: members whose release does not support this level are refused");
  const bool changed = !list_.has_value() || list_->version != members_version(now);
  if (changed) list_ = read_members(now);
  if (!changed && told_ == configuration) return;
  told_ = configuration;
  std::vector<MemberRecord> records = list_->records;
  for (MemberRecord& record : records) {
    // The vote of a removed member may be needed until that member has left the configuration.
    if (record.role == MemberRole::kRemoved && !has_left(record.id, configuration))
      record.role = MemberRole::kVoter;
  }
  roster_.update(records);
  options_.on_members(roster_.records());
}

// A removed member's vote may be needed until it has left the configuration. It may never learn from a leader
// that it has left. In that case the other members tell it when it connects to them. If the removed member
// learns of the change first, it stays and tells the other members, because they may lose their leader before
// they know. Members that already know refuse its message.
void MemberCare::notice_removal() {
  const MemberRecord* own = list_->find(options_.self.id);
  if (own == nullptr || own->role != MemberRole::kRemoved || removal_is_known_) return;
  const raft::Raft& raft = member_.raft();
  const Standing standing = roster_.standing();
  const std::int64_t now_ms = options_.clock->now_ms();
  const std::string why = "member " + std::to_string(options_.self.id) +
                          " was removed from this cluster. To use its machine again, " + kMoveStoreAway +
                          ", and add it as a new member (coxctl store member add)";
  if (!leave_at_ms_.has_value()) {
    const bool refused = raft.leader() == raft::kNoMember && was_removed(standing);
    if (!refused && !has_left(options_.self.id, raft.configuration())) return;
    leave_at_ms_ = now_ms + kLeaveMs;
    roster_.set_refusal(why);
  }
  removal_is_known_ =
      remaining_voters_know_removal(standing, options_.self.id, raft.configuration(), list_->records);
  // Members confirm the removal by refusing a message. So this member keeps sending to them, even after one
  // has confirmed it.
  if (!removal_is_known_ && now_ms < *leave_at_ms_) {
    for (const raft::MemberId id : raft.configuration().voters)
      if (id != options_.self.id) member_.send_commit_index(id);
    return;
  }
  if (!std::exchange(removed_, true) && options_.on_removed) options_.on_removed(why);
}

void MemberCare::introduce_self() {
  const raft::Raft& raft = member_.raft();
  if (raft.leader() == raft::kNoMember || options_.clock->now_ms() < introduce_at_ms_) return;
  Txn txn = plan_introduce(*list_, raft.configuration(), options_.self);
  // A copy of the only voter must not write its record. It would overwrite the original's address, which the
  // copy check needs after a restart.
  if (txn.ops.empty() || !options_.may_introduce()) return;
  introduce_at_ms_ = options_.clock->now_ms() + kIntroduceMs;
  // After a conflict with another member's write, this member retries at once. Until the others know its data
  // directory, they cannot notice if it loses that directory.
  options_.write(std::move(txn), [this](const Result<TxnResult>& result) {
    if (result.ok() && !result->succeeded) introduce_at_ms_ = options_.clock->now_ms();
  });
}

// A member detects that it runs on an old copy of its disk when a heartbeat names an entry that it has
// acknowledged but lacks. But the leader may lose its quorum while that member is down. So the former leader
// keeps telling the members what they have acknowledged, until there is a new leader.
void MemberCare::remind_members() {
  const raft::Raft& raft = member_.raft();
  if (raft.leader() == raft::kNoMember) {
    for (const auto& [id, index] : confirmed_) member_.remind(id, index);
    return;
  }
  confirmed_.clear();
  for (const auto& [id, progress] : raft.progress())
    confirmed_[id] = std::min(progress.match(), raft.committed());
}

void MemberCare::record_confirmed() {
  const std::int64_t now_ms = options_.clock->now_ms();
  if (now_ms < record_at_ms_) return;
  std::map<raft::MemberId, raft::Index> seen;
  for (const auto& [id, progress] : member_.raft().progress())
    seen[id] = std::min(progress.match(), member_.raft().committed());
  seen[options_.self.id] = std::min(member_.log().last_index(), member_.applied().index);
  const State::Snapshot state = member_.state().snapshot();
  Txn txn = plan_confirmed(read_confirmed(state.index), *list_, seen);
  if (txn.ops.empty()) return;
  // If this member loses leadership, it forwards the write to the next leader. The comparison keeps the write
  // from overwriting that leader's newer record.
  const EntryPtr before = state.index.find(kConfirmedKey);
  txn.compares = {{std::string(kConfirmedKey), before != nullptr ? before->mod_revision : 0}};
  record_at_ms_ = now_ms + options_.record_ms;
  options_.write(std::move(txn), [](const Result<TxnResult>&) {});  // A failed write is planned again later.
}

// While clients write, a healthy follower may never have the newest entry. So it counts as caught up if it
// reaches a fixed entry within a time limit.
void MemberCare::renew_goal() {
  const std::int64_t now_ms = options_.clock->now_ms();
  const Applied& applied = member_.applied();
  if (goal_.term != applied.term || goal_.list != list_->version || now_ms >= goal_.until_ms)
    goal_ = {applied.index, applied.term, list_->version, now_ms + kKeepUpMs};
}

bool MemberCare::keeps_up(raft::MemberId id) const {
  if (id == options_.self.id) return true;
  const auto it = member_.raft().progress().find(id);
  // At first, a new leader assumes that every member is active. Only an acknowledgement proves it. An
  // acknowledgement may also come from a process that has ended since, whose successor may have lost the
  // data.
  if (it == member_.raft().progress().end() || it->second.match() == 0) return false;
  const raft::Progress& progress = it->second;
  return progress.match() >= goal_.index && progress.recently_active() && !progress.cut_off() &&
         !roster_.refuses(id);
}

void MemberCare::lead_members() {
  const raft::Raft& raft = member_.raft();
  renew_goal();
  const auto change =
      next_change(*list_, raft.configuration(), [this](raft::MemberId id) { return keeps_up(id); });
  if (!change.has_value()) return;
  if (change->kind == raft::Change::Kind::kRemove && change->id == options_.self.id)
    return member_.hand_over();
  const auto target = plan_configuration(raft.configuration(), *change);
  if (!target.ok()) return;
  options_.before_change();
  (void)member_.change_members(*target);
}

}  // namespace coxswain::store
