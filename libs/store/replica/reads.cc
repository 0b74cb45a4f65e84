// Serves reads from the state that this member has applied, on any thread.
#include "libs/store/membership/levels.h"
#include "libs/store/replica/replica.h"
#include "libs/store/watch/recent.h"

namespace coxswain::store {

Result<void> Replica::check_readable() const {
  const bool damaged = damaged_.load(std::memory_order_acquire);
  if (!damaged && !withheld_.load(std::memory_order_acquire)) return {};
  const std::lock_guard lock(mutex_);
  if (!damaged && why_withheld_.empty()) return {};
  return make_error(ErrorCode::kUnavailable, damaged ? reason_ : why_withheld_);
}

Result<EntryPtr> Replica::get(std::string_view key, Revision revision) const {
  COX_RETURN_IF_ERROR(check_readable());
  EntryPtr found;
  COX_ASSIGN_OR_RETURN(const bool recent, get_recent(state_, *hub_, key, revision, &found));
  if (!recent) {
    COX_ASSIGN_OR_RETURN(found, history_->get(key, revision));
    const State::Snapshot now = state_.snapshot();
    COX_RETURN_IF_ERROR(check_revision(revision, now.revision, now.compacted));
  }
  if (found == nullptr) return make_error(ErrorCode::kNotFound, "no such key");
  return found;
}

Result<RangeResult> Replica::range(const RangeRequest& request) const {
  COX_RETURN_IF_ERROR(check_readable());
  RangeResult result;
  COX_ASSIGN_OR_RETURN(const bool recent, range_recent(state_, *hub_, request, &result));
  if (recent) return result;
  const Result<void> read = history_->range(request, &result, kMaxBytesOfPast);
  const State::Snapshot now = state_.snapshot();
  COX_RETURN_IF_ERROR(check_revision(request.revision, now.revision, now.compacted));
  COX_RETURN_IF_ERROR(read);
  return result;
}

std::int64_t Replica::count(std::string_view prefix) const {
  return state_.snapshot().index.count_prefix(prefix);
}

Result<std::unique_ptr<Watcher>> Replica::watch(std::string_view prefix, Revision after) {
  return hub_->watch(prefix, after);
}

Revision Replica::revision() const { return state_.snapshot().revision; }

// mutex_ held.
std::string Replica::why_not_serving() const {
  if (health_ == Health::kStopped || damaged_.load(std::memory_order_acquire)) return reason_;
  if (hangs()) return kDiskHangs;
  if (transport_ == nullptr) return "";
  if (!why_withheld_.empty()) return why_withheld_;
  if (group_.leader == raft::kNoMember) return why_no_leader();
  // A follower that cannot write, for example on a full disk, falls behind and does not serve. A leader that
  // cannot write still serves reads, because then no member can write.
  if (health_ == Health::kReadOnly && group_.role != raft::Role::kLeader) return reason_;
  return no_reads_;
}

Stats Replica::stats() const {
  const State::Snapshot now = state_.snapshot();
  Stats stats;
  stats.revision = now.revision;
  stats.compacted = now.compacted;
  stats.keys = now.index.size();
  stats.watchers = hub_->watchers();
  stats.commits_sequences = group_level(now.index, first_level_) >= level_of(Command::Type::kSequence);
  stats.disk_bytes = engine_->disk_bytes();
  const std::lock_guard lock(mutex_);
  stats.disk_bytes += log_bytes_;
  stats.read_only = health_ != Health::kServing || !room_reason_.empty();
  stats.read_only_reason = health_ != Health::kServing ? reason_ : room_reason_;
  stats.not_serving_reason = why_not_serving();
  stats.serving = stats.not_serving_reason.empty();
  std::string other = checks_.alarm();
  if (other.empty() && roster_ != nullptr) other = roster_->alarm(clock_.now_ms());
  // This alarm takes priority, because coxctl checks it before a removal.
  stats.alarm = disk_damage_->alarm();
  stats.alarm += (stats.alarm.empty() || other.empty() ? "" : "; ") + other;
  return stats;
}

StoreHealth Replica::health() const {
  const std::lock_guard lock(mutex_);
  const bool restart_helps = needs_restart_ && (restart_is_safe_ || !durable_);
  return {state_.data_bytes(), max_data_bytes_, restart_helps ? reason_ : std::string()};
}

std::uint64_t Replica::data_bytes_of(const std::vector<std::string>& prefixes) const {
  const State::Snapshot now = state_.snapshot();
  std::uint64_t bytes = 0;
  for (const std::string& prefix : prefixes) bytes += now.index.bytes_of_prefix(prefix);
  return bytes;
}

}  // namespace coxswain::store
