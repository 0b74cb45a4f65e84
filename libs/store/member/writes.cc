// The requests that callers of a member wait for: writes that go to the leader's log, and read barriers.
#include <algorithm>
#include <iterator>
#include <utility>

#include "libs/store/member/dependencies.h"
#include "libs/store/member/member.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {

void Member::propose(std::vector<Proposal> batch) {
  Result<void> taken = accept(batch);
  if (taken.ok()) taken = number_and_submit(&batch);
  if (taken.ok()) return process_ready();
  for (Proposal& proposal : batch) proposal.done(taken.error());
}

Result<void> Member::accept(const std::vector<Proposal>& batch) {
  if (damaged()) return make_error(ErrorCode::kUnavailable, damage_);
  if (health_ == Health::kReadOnly) recover_space();
  if (health_ != Health::kServing) {
    return make_error(health_ == Health::kStopped ? ErrorCode::kUnavailable : ErrorCode::kResourceExhausted,
                      reason_);
  }
  if (sole_voter() && abstains_)
    return make_error(ErrorCode::kUnavailable,
                      "this member neither votes nor serves: /readyz?verbose says why");
  if (sole_voter() && !lead_alone()) return make_error(ErrorCode::kResourceExhausted, reason_);
  if (proposals_.size() + batch.size() > kMostPending)
    return make_error(ErrorCode::kResourceExhausted, "too many writes are waiting; retry later");
  return {};
}

// A member whose release does not know a command would have to stop when it applies it.
void Member::refuse_above_level(std::vector<Proposal>* batch) const {
  if (raft::planted(raft::Mutant::kCommandAboveLevel)) return;
  std::erase_if(*batch, [this](const Proposal& proposal) {
    if (level_of(proposal.command) <= level_) return false;
    proposal.done(make_error(ErrorCode::kUnavailable,
                             "some members run a release that does not support this command: install the "
                             "same release on all of them "
                             "(coxctl store status shows which one is behind)"));
    return true;
  });
}

// After an error, nothing was sent.
Result<void> Member::number_and_submit(std::vector<Proposal>* batch) {
  refuse_above_level(batch);
  // In a group, the next leader may log a command at another index. Unresolved dependencies make their
  // transactions fail.
  const bool is_applied_next = sole_voter() && is_leader() && !awaits_own_history() && restored_ == 0 &&
                               raft_->last_index() == applied_.index && proposals_.size() == 0;
  if (is_applied_next) resolve_dependencies(state_, batch);
  std::vector<NumberedCommand> commands = proposals_.number(*batch);
  COX_RETURN_IF_ERROR(log_or_forward(commands));
#ifdef COXSWAIN_MUTANTS
  if (raft::planted(raft::Mutant::kAckWhenForwarded) && !is_leader() && raft_->leader() != raft::kNoMember) {
    TxnResult believed{true, applied_.revision + 1, {make_entry("", "", 0, 0, 0)}, 0, nullptr};
    for (Proposal& proposal : *batch) std::exchange(proposal.done, [](const auto&) {})(believed);
  }
#endif
  proposals_.wait(std::move(commands), std::move(*batch), ticks_);
  return {};
}

// After an error, nothing was sent. Without a leader, the commands wait for resend(). A group's first leader
// also holds them back; see begin_own_history().
Result<void> Member::log_or_forward(std::vector<NumberedCommand> commands) {
  if (is_leader() && awaits_own_history()) {
    if (early_.size() < kMostPending) std::move(commands.begin(), commands.end(), std::back_inserter(early_));
    return {};
  }
  if (is_leader()) return log_commands(std::move(commands));
  if (raft_->leader() != raft::kNoMember) forward(commands);
  return {};
}

Result<void> Member::log_commands(std::vector<NumberedCommand> commands) {
  if (!sole_voter()) {
    logged_.begin_term(raft_->term());
    std::erase_if(commands,
                  [this](const NumberedCommand& command) { return logged_.contains(command.origin); });
  }
  if (commands.empty()) return {};
  std::size_t bytes = 0;
  std::vector<raft::Payload> payloads;
  if (std::optional<raft::Payload> raise = raise_of_revisions()) payloads.push_back(*std::move(raise));
  for (const NumberedCommand& command : commands) {
    bytes += command.bytes->size();
    payloads.push_back(command.bytes);
  }
  refused_bytes_ = RaftLog::bytes_for(payloads.size(), bytes + 16);
  COX_RETURN_IF_ERROR(log_outcome(log_->reserve(refused_bytes_)));
  if (raft_->propose(std::move(payloads)) != raft::Outcome::kAccepted)
    return make_error(ErrorCode::kResourceExhausted, "too many writes are waiting; retry later");
  raised_term_ = raft_->term();
  if (sole_voter()) return {};
  for (const NumberedCommand& command : commands) logged_.add(command.origin);
  return {};
}

void Member::forward(const std::vector<NumberedCommand>& commands) {
  raft::Message message;
  std::size_t bytes = 0;
  const auto send_message = [&] {
    message.kind = raft::MessageKind::kForward;
    message.from = options_.raft.id;
    message.to = raft_->leader();
    message.term = raft_->term();
    if (!message.entries.empty()) send(std::exchange(message, {}));
    bytes = 0;
  };
  for (const NumberedCommand& command : commands) {
    const raft::Index index = message.entries.size() + 1;
    message.entries.push_back({raft_->term(), index, raft::EntryKind::kData, command.bytes});
    if ((bytes += command.bytes->size()) >= options_.raft.max_message_bytes) send_message();
  }
  send_message();
}

// Handles commands that another member has forwarded. The sender resends them if they are dropped here.
void Member::take_forwarded(const raft::Message& message) {
  if (!is_leader() || health_ != Health::kServing) return;
  std::vector<NumberedCommand> commands;
  for (const raft::Entry& entry : message.entries) {
    if (entry.data == nullptr || entry.kind != raft::EntryKind::kData) return;
    const bool any = raft::planted(raft::Mutant::kCommandAboveLevel);
    const Result<Command> command = decode_command(*entry.data, any ? options_.level : level_);
    // A command may need a higher level than the group has if its sender's release predates levels, or if
    // this leader has not applied the latest level change yet.
    if (!command.ok() && command.error().code == ErrorCode::kInvalidArgument) continue;
    if (!command.ok() || !command->origin.has_value() || command->origin->member != message.from) return;
    commands.push_back({*command->origin, entry.data});
  }
  (void)log_or_forward(std::move(commands));
}

// Sends the writes again that were sent at least `age` ticks ago.
void Member::resend(std::uint64_t age) {
  if (raft_->leader() == raft::kNoMember || health_ != Health::kServing) return;
  // The writes may still be on their way to the leader. On a slow link, duplicates would keep later writes
  // waiting.
  if (age > 0 && host_.sends_entries(raft_->leader())) return;
  std::vector<NumberedCommand> commands = proposals_.to_resend(ticks_, age);
  if (!commands.empty()) (void)log_or_forward(std::move(commands));
}

void Member::read_barrier(ReadDone done) {
  if (damaged() && !raft::planted(raft::Mutant::kDamagedServes))
    return done(make_error(ErrorCode::kUnavailable, damage_));
  if (health_ == Health::kStopped) return done(make_error(ErrorCode::kUnavailable, reason_));
  (void)raft_->read_index(reads_.add(std::move(done), ticks_));  // without an answer, tick() asks again
  process_ready();
}

void Member::ask_again(std::uint64_t age) {
  if (raft_->leader() == raft::kNoMember) return;
  for (const std::uint64_t context : reads_.to_ask_again(ticks_, age)) (void)raft_->read_index(context);
}

void Member::expire_waiting() {
  const auto patience = static_cast<std::uint64_t>(options_.patience_ticks);
  for (auto& [done, error] : proposals_.expire(ticks_, patience)) done(std::move(error));
  // While the disk is full, the entry that a read waits for cannot be stored here. Another member may have
  // that entry.
  const bool full = health_ == Health::kReadOnly;
  const auto read_patience = full ? static_cast<std::uint64_t>(options_.raft.election_ticks) : patience;
  const Error error = make_error(ErrorCode::kUnavailable, full ? "this member is behind: " + reason_
                                                               : "timed out waiting for a quorum; try again");
  for (const ReadDone& done : reads_.take_expired(ticks_, read_patience)) done(error);
}

void Member::refuse_proposals(const Error& error) {
  early_.clear();
  for (auto& [done, refusal] : proposals_.refuse(error)) done(std::move(refusal));
}

void Member::refuse_reads(const Error& error) {
  for (const ReadDone& done : reads_.take_all()) done(error);
}

void Member::refuse_all() {
  refuse_proposals(make_error(ErrorCode::kDeadlineExceeded, reason_));
  refuse_reads(make_error(ErrorCode::kUnavailable, reason_));
}

}  // namespace coxswain::store
