#include "libs/store/membership/group_history.h"

#include <algorithm>
#include <limits>

#include "libs/common/base/strings.h"
#include "libs/store/membership/levels.h"
#include "libs/store/mvcc/command.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

// Returns 0 if `text` is not a history id.
std::uint64_t read_number(std::string_view text) {
  const std::uint64_t number = parse_uint64(text).value_or(0);
  return number > kNoHistory && number % 2 == 0 ? number : 0;
}

std::uint64_t number_in(const raft::Entry& entry) {
  const Result<Command> command = decode_command(*entry.data, std::numeric_limits<Level>::max());
  if (!command.ok() || command->type != Command::Type::kTxn) return 0;
  for (const Op& op : command->txn.ops)
    if (op.key == kHistoryKey) return read_number(op.value);
  return 0;
}

}  // namespace

Txn begin_history(std::uint64_t number) {
  return {{{std::string(kHistoryKey), 0}},
          {{Op::Type::kPut, std::string(kHistoryKey), std::to_string(number), kNoSplice}}};
}

EntryPtr restored_history(const StateHash& content, Revision at) {
  const StateHash all = hash_bytes(to_string(content) + "@" + std::to_string(at));
  return make_entry(kHistoryKey, std::to_string(make_history_number(all.low)), at, at, 1);
}

bool began_empty(const Index& state) {
  const EntryPtr entry = state.find(kHistoryKey);
  return entry != nullptr && entry->create_revision == 1;
}

// Only a restore creates these two keys at the same revision, which is that of the snapshot.
static bool has_restored_history(const Index& state) {
  const EntryPtr history = state.find(kHistoryKey), level = state.find(kLevelKey);
  return history != nullptr && level != nullptr && history->create_revision == level->create_revision;
}

bool began_with_own_data(const Index& state) {
  if (raft::planted(raft::Mutant::kCopyBeforeGroupServes)) return false;
  return state.find(kHistoryKey) != nullptr && !began_empty(state) && !has_restored_history(state);
}

bool runs_after_restore(const State::Snapshot& state) {
  return has_restored_history(state.index) && state.revision > state.index.find(kHistoryKey)->create_revision;
}

bool is_just_restored(const State::Snapshot& state) {
  return has_restored_history(state.index) && !runs_after_restore(state);
}

void OwnHistory::applied(const Index& state) {
  const EntryPtr entry = state.find(kHistoryKey);
  const std::uint64_t number = entry == nullptr ? 0 : read_number(entry->value);
  if (number == 0) return;
  number_ = number;
  settled_ = applied_ = true;
}

void OwnHistory::stored(const std::vector<raft::Entry>& entries) {
  for (const raft::Entry& entry : entries) {
    if (settled_) return;
    follow(entry);
  }
}

void OwnHistory::follow(const raft::Entry& entry) {
  if (entry.index <= at_) {  // This entry replaces the uncommitted entry with the history id.
    at_ = 0;
    number_ = kNoHistory;
  }
  if (entry.kind != raft::EntryKind::kData || entry.data == nullptr) return;
  if (at_ != 0) {
    settled_ = true;
    return;
  }
  const std::uint64_t number = number_in(entry);
  if (number == 0) return;
  number_ = number;
  at_ = entry.index;
  settled_ = raft::planted(raft::Mutant::kHistorySettledEarly);
}

HistoryVerdict judge(HistoryMark own, raft::Term term, const raft::Message& message) {
  const HistoryMark theirs = message.history;
  if (theirs == kUntoldHistory || !is_settled(own) || history_number(own) == history_number(theirs))
    return HistoryVerdict::kTake;
  if (is_settled(theirs)) return HistoryVerdict::kIgnore;
  // This member's history id is committed. So every later leader has it in its log, and so has every
  // candidate whose log is complete. Other members may just be behind, so their answers are accepted.
  if (message.kind == raft::MessageKind::kVote || message.kind == raft::MessageKind::kPreVote)
    return HistoryVerdict::kRefuseVote;
  const bool leads =
      message.kind == raft::MessageKind::kAppend || message.kind == raft::MessageKind::kHeartbeat ||
      message.kind == raft::MessageKind::kSnapshot || message.kind == raft::MessageKind::kTimeoutNow;
  return leads && message.term >= term ? HistoryVerdict::kIgnore : HistoryVerdict::kTake;
}

}  // namespace coxswain::store
