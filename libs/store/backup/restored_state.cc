#include "libs/store/backup/restored_state.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "libs/store/membership/group_history.h"
#include "libs/store/membership/levels.h"
#include "libs/store/membership/members.h"
#include "libs/store/mvcc/history.h"
#include "libs/store/mvcc/index.h"

namespace coxswain::store {
namespace {

constexpr std::string_view kKeysOfOldGroup = "coxswain/";
constexpr std::size_t kRestoredBatchBytes = 1u << 20;
// The restored data is in no log entry, so the log begins as if it had been truncated. The leader therefore
// sends a new member a copy of the state, never just the later entries.
constexpr raft::Index kRestoredIndex = 1;
constexpr raft::Term kRestoredTerm = 1;

// Raft treats entries with the same index and term as equal. A snapshot may be restored a second time on most
// machines of a group, and a member of the first restore may come back later. So the first term of a restored
// group is derived from the time: that member then sees that the leader's log differs, and stops.
raft::Term term_after_restore(const RestoredGroup& group) {
  if (group.voters.size() == 1) return kRestoredTerm;
  return std::max(kRestoredTerm, raft::term_at(group.unix_ms));
}

}  // namespace

// The keys that finish() adds need a revision, even when the snapshot is empty.
RestoredState::RestoredState(std::shared_ptr<Engine> engine, Revision snapshot)
    : engine_(std::move(engine)), revision_(std::max<Revision>(snapshot, 1)) {}

Result<void> RestoredState::take(const Entry& entry) {
  if (!has_prefix(entry.key, kKeysOfOldGroup)) return add(entry);
  ++dropped_;
  return {};
}

Result<void> RestoredState::add(const Entry& entry) {
  content_ += hash_entry(entry);
  batch_bytes_ += entry.key.size() + entry.value.size();
  batch_.push_back(History::version_row(entry));
  return batch_bytes_ < kRestoredBatchBytes ? Result<void>() : write();
}

Result<void> RestoredState::write() {
  COX_RETURN_IF_ERROR(engine_->write(batch_));
  batch_.clear();
  batch_bytes_ = 0;
  return {};
}

Result<void> RestoredState::finish(const RestoredGroup& group, const RaftLog::Options& log) {
  Applied applied;
  applied.configuration.voters = group.voters;
  // Groups with different members have different histories, even if they begin with the same data.
  StateHash beginning = content_;  // before the store's own rows are added
  beginning += hash_bytes(raft::encode_configuration(applied.configuration));
  // A single member need not agree with others, so each of its restores begins another history.
  if (group.voters.size() == 1) beginning += hash_bytes(group.random);
  COX_RETURN_IF_ERROR(add(*restored_history(beginning, revision_)));
  COX_RETURN_IF_ERROR(add(*restored_level(revision_)));
  for (const MemberRecord& record : group.removed)
    COX_RETURN_IF_ERROR(add(*removed_member(record, revision_)));
  applied.index = kRestoredIndex;
  applied.term = kRestoredTerm;
  applied.revision = applied.compacted = applied.swept = revision_;
  applied.content = content_;
  History::record_applied(applied, &batch_);
  History::record_restored(group.bump_revision, &batch_);
  COX_RETURN_IF_ERROR(write());
  COX_RETURN_IF_ERROR(engine_->flush());
  engine_.reset();
  COX_RETURN_IF_ERROR(log.env->make_dir(log.dir));
  const raft::HardState state{term_after_restore(group), raft::kNoMember, kRestoredIndex};
  if (auto opened = RaftLog::open(log, {kRestoredIndex, kRestoredTerm, state}); !opened.ok())
    return std::move(opened).error();
  return log.env->sync_dir(log.dir);
}

}  // namespace coxswain::store
