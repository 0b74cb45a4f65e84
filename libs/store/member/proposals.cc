#include "libs/store/member/proposals.h"

#include <memory>

#include "libs/store/mvcc/command.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {

std::vector<NumberedCommand> Proposals::number(const std::vector<Proposal>& batch) {
  std::vector<NumberedCommand> commands;
  const std::uint64_t settled = waiting_.empty() ? next_ : waiting_.begin()->first;
  for (const Proposal& proposal : batch) {
    const Origin origin{member_, incarnation_, next_++, settled};
    commands.push_back(
        {origin, std::make_shared<const std::string>(encode_with_origin(origin, proposal.command))});
  }
  return commands;
}

void Proposals::wait(std::vector<NumberedCommand> commands, std::vector<Proposal> batch, std::uint64_t tick) {
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const std::uint64_t number = commands[i].origin.sequence;
    waiting_[number] = {std::move(commands[i]), std::move(batch[i].done), tick, tick};
  }
}

std::vector<NumberedCommand> Proposals::to_resend(std::uint64_t tick, std::uint64_t age) {
  std::vector<NumberedCommand> commands;
  for (auto& [number, waiting] : waiting_) {
    if (tick - waiting.sent_tick < age) continue;
    waiting.sent_tick = tick;
    commands.push_back(waiting.command);
  }
  return commands;
}

void Proposals::applied(const NumberedCommand& command, TxnResult* result, Answers* answers) {
  const Origin& origin = command.origin;
  if (origin.member != member_) return;
  if (origin.incarnation > incarnation_) {
    // An earlier process of this member used a greater incarnation, so the group will apply none of the
    // waiting writes.
    raise_incarnation(origin.incarnation);
    const Error error = make_error(
        ErrorCode::kUnavailable,
        "nothing was written, because the clock of this member was ahead before it restarted; try again");
    for (Answer& answer : refuse(error)) answers->push_back(std::move(answer));
  }
  if (origin.incarnation != incarnation_) return;
  const auto it = waiting_.find(origin.sequence);
  const auto is_own = [&](const raft::Payload& sent) {
    return sent == command.bytes || *sent == *command.bytes;
  };
  if (origin.sequence >= next_ || (it != waiting_.end() && !is_own(it->second.command.bytes))) {
    // This process was rolled back to a memory snapshot, and has forgotten that it used these numbers.
    raise_incarnation(incarnation_);
    const Error error = make_error(ErrorCode::kDeadlineExceeded,
                                   "the result of the write is unknown, because this machine was reverted to "
                                   "a snapshot; read the object before you write again");
    for (Answer& answer : refuse(error)) answers->push_back(std::move(answer));
    return;
  }
  if (it == waiting_.end()) return;
  answers->emplace_back(std::move(it->second.done), std::move(*result));
  waiting_.erase(it);
}

Proposals::Answers Proposals::copied(const Sessions& sessions) {
  const std::uint64_t known = sessions.incarnation(member_);
  // If `overtaken` is true, the sessions no longer show whether the waiting writes were applied.
  const bool set_back = sessions.applied(member_, incarnation_, next_);  // see applied()
  const bool overtaken =
      set_back || (known > incarnation_ && !raft::planted(raft::Mutant::kIncarnationOfCopyIgnored));
  const bool denies = overtaken && raft::planted(raft::Mutant::kCopiedWriteDenied);
  const ErrorCode code = denies ? ErrorCode::kUnavailable : ErrorCode::kDeadlineExceeded;
  Answers answers;
  for (auto it = waiting_.begin(); it != waiting_.end();) {
    if (!overtaken && !sessions.applied(member_, incarnation_, it->first)) {
      ++it;
      continue;
    }
    const char* const why =
        overtaken ? "the result of the write is unknown, because this member has just copied all data from "
                    "another one; "
                    "read the object before you write again"
                  : "the write was probably applied, but its result is not known here; read the object again";
    answers.emplace_back(std::move(it->second.done), make_error(code, why));
    it = waiting_.erase(it);
  }
  if (overtaken) raise_incarnation(known);
  return answers;
}

Proposals::Answers Proposals::expire(std::uint64_t tick, std::uint64_t patience) {
  Answers answers;
  while (!waiting_.empty() && tick - waiting_.begin()->second.since_tick > patience) {
    answers.emplace_back(std::move(waiting_.begin()->second.done),
                         make_error(ErrorCode::kDeadlineExceeded,
                                    "timed out waiting for a quorum; the write may still be committed"));
    waiting_.erase(waiting_.begin());
  }
  return answers;
}

Proposals::Answers Proposals::refuse(const Error& error) {
  Answers answers;
  for (auto& [number, waiting] : std::exchange(waiting_, {}))
    answers.emplace_back(std::move(waiting.done), error);
  return answers;
}

// Adding one is not enough: the previous process may have used that number, and its writes may still be in
// flight.
void Proposals::raise_incarnation(std::uint64_t known) {
  constexpr std::uint64_t kOfProcess = (1u << 20) - 1;
  if (known >= incarnation_) incarnation_ = ((known >> 20) + 1) << 20 | (own_ & kOfProcess);
}

}  // namespace coxswain::store
