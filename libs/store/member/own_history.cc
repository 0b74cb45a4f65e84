// Tracks the history that a member's data belongs to (group_history.h).
#include <algorithm>
#include <utility>

#include "libs/store/member/member.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::size_t kReadBytes = 4u << 20;

}  // namespace

bool Member::read_unapplied(const std::function<void(const std::vector<raft::Entry>&)>& take) const {
  for (raft::Index next = applied_.index + 1, last = log_->last_index(); next <= last;) {
    const std::vector<raft::Entry> entries = log_->entries(next, last + 1, kReadBytes);
    if (entries.empty()) return false;
    take(entries);
    next += entries.size();
  }
  return true;
}

// Returns the last entry that `other` has confirmed according to this member's records, or 0. The log does
// not change while elections fail, so the result of reading it is cached.
raft::Index Member::confirmed_by(raft::MemberId other) {
  const State::Snapshot state = state_.snapshot();
  const MemberList list = read_members(state);
  const MemberRecord* record = list.find(other);
  if (record == nullptr || record->data_id == 0 || planted(raft::Mutant::kRecordNotSent)) return 0;
  const std::pair last{log_->last_index(), log_->term(log_->last_index()).value_or(0)};
  if (last != confirmed_read_to_ && !planted(raft::Mutant::kUnappliedRecordIgnored)) {
    logged_confirmed_.clear();
    const bool all =
        read_unapplied([this](const auto& entries) { add_confirmed(entries, logged_confirmed_); });
    confirmed_read_to_ = all ? last : decltype(last)();
  }
  return std::max(read_confirmed(state.index)[record->data_id], logged_confirmed_[record->data_id]);
}

// Reads the history from the state, or from the later entries of the log, because a crash may have made this
// member forget which entries are committed.
Result<void> Member::read_own_history() {
  own_history_.applied(state_.snapshot().index);
  raft::Index next = applied_.index + 1;
  while (options_.new_history != 0 && !is_settled(own_history_.mark()) && next <= log_->last_index()) {
    const auto entries = log_->entries(next, log_->last_index() + 1, kReadBytes);
    if (entries.empty()) return make_error(ErrorCode::kIo, "the log cannot be read");
    own_history_.stored(entries);
    next += entries.size();
  }
  note_own_history();
  return {};
}

void Member::note_own_history() {
  const HistoryMark mark = own_history_.mark();
  if (std::exchange(told_history_, mark) != mark) host_.history_changed(mark);
}

void Member::await_history(HistoryMark history) {
  if (std::exchange(awaited_history_, history) != history) raft_->yield(history != kUntoldHistory);
}

void Member::send(raft::Message message) {
  message.history = own_history_.mark();
  if (message.kind == raft::MessageKind::kVote || message.kind == raft::MessageKind::kPreVote)
    message.hint = confirmed_by(message.to);  // A receiver that lacks this entry stops instead of voting.
  host_.send(std::move(message));
}

bool Member::take(raft::Message* message) const {
  const bool empty = raft_->last_index() == 0;
  const HistoryMark own = empty ? awaited_history_ : own_history_.mark();
  const HistoryVerdict verdict = judge(own, raft_->term(), *message);
  if (verdict == HistoryVerdict::kTake) return true;
  if (verdict == HistoryVerdict::kIgnore || empty) return false;
  message->index = message->log_term = 0;  // Treat the candidate's log as empty, so that the vote is refused.
  return true;
}

// A new leader appends the history id once it knows that the log has none. Afterwards it appends the writes
// that have waited for the id. Returns true if the Raft core has more to do.
bool Member::begin_own_history() {
  if (!is_leader()) {
    early_.clear();  // these writes are sent again, to the next leader
    return false;
  }
  if (!awaits_own_history()) {
    if (early_.empty()) return false;
    (void)log_commands(std::exchange(early_, {}));  // refused commands are sent again
    return true;
  }
  if (applied_.term != raft_->term() || began_history_term_ == raft_->term()) return false;
  std::vector<raft::Payload> payloads;
  if (std::optional<raft::Payload> raise = raise_of_revisions()) payloads.push_back(*std::move(raise));
  payloads.push_back(std::make_shared<const std::string>(encode_txn(begin_history(options_.new_history))));
  std::size_t bytes = 0;
  for (const raft::Payload& payload : payloads) bytes += payload->size();
  if (!log_outcome(log_->reserve(RaftLog::bytes_for(payloads.size(), bytes))).ok()) return false;
  if (raft_->propose(std::move(payloads)) != raft::Outcome::kAccepted) return false;
  raised_term_ = began_history_term_ = raft_->term();
  return true;
}

}  // namespace coxswain::store
