// Handles the operator's requests to a replica (libs/store/admin.h), including the leader's part in them.
#include <algorithm>
#include <iterator>

#include "libs/common/base/check.h"
#include "libs/store/membership/levels.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store {
namespace {

constexpr int kAttempts = 8;  // attempts of a change that conflicts with other changes
constexpr std::int64_t kPatienceMs = 10'000;
// The request for a leadership transfer can be lost, and the leader gives up after one election time-out.
// Writes wait during each attempt, so there are only a few attempts.
constexpr std::int64_t kRepeatHandOverMs = 3'500;

Error alone_error() {
  return make_error(ErrorCode::kConflict,
                    "this api-server is alone and does not listen for others; restart it with --member-id 1 "
                    "--initial-cluster 1=HOST:PORT, then it can have more members");
}

}  // namespace

// ---- any thread ----

GroupStatus Replica::status() const {
  GroupStatus status;
  status.stats = stats();
  status.cluster_id = cluster_id_;
  status.member = self_.id;
  status.state_bytes = engine_->disk_bytes();
  const State::Snapshot now = state_.snapshot();
  const MemberList list = read_members(now);
  const Group group = this->group();
  const Levels levels =
      read_levels(now, group.members, first_level_, roster_ == nullptr ? MetLevels() : roster_->met_levels());
  status.level = levels.group.level;
  status.leader = group.leader;
  status.term = group.term;
  status.last_index = group.last;
  status.committed_index = group.committed;
  status.applied_index = group.applied;
  status.applied_term = group.applied_term;
  status.log_first_index = group.log_first;
  status.log_bytes = status.stats.disk_bytes - status.state_bytes;
  Checks checks;
  {
    const std::lock_guard lock(mutex_);
    checks = checks_;
  }
  const Checks::Point check = checks.points().empty() ? Checks::Point() : checks.points().back();
  status.check_index = check.index;
  status.check_revision = check.revision;
  if (check.agreed.has_value()) status.agreed_hash = to_string(*check.agreed);
  std::vector<MemberRecord> records = list.records;
  for (const raft::MemberId id : group.members.members()) {
    if (list.find(id) != nullptr) continue;
    MemberRecord record;
    record.id = id;
    record.role = group.members.is_voter(id) ? MemberRole::kVoter : MemberRole::kLearner;
    if (id == self_.id) record = self_;
    records.push_back(std::move(record));
  }
  std::sort(records.begin(), records.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  for (MemberRecord& record : records) {
    MemberStatus view;
    view.in_group = group.members.contains(record.id);
    view.votes = group.members.is_voter(record.id);
    const auto match = group.match.find(record.id);
    view.match_known = match != group.match.end();
    if (view.match_known) view.match = match->second;
    const auto hash = check.reports.find(record.id);
    if (hash != check.reports.end()) view.hash = to_string(hash->second);
    view.differs = checks.marked().count(record.id) > 0;
    if (const auto known = levels.members.find(record.id); known != levels.members.end())
      view.level = known->second.level;
    view.record = std::move(record);
    status.members.push_back(std::move(view));
  }
  return status;
}

void Replica::check_states(CheckDone done) {
  enqueue({encode_check(), [done = std::move(done)](const Result<TxnResult>& result) {
             done(result.ok() ? Result<void>() : Result<void>(result.error()));
           }});
}

void Replica::add_member(std::string name, std::string peer_address, MemberDone done) {
  change_member([name = std::move(name), peer_address = std::move(peer_address)](
                    const MemberList& list,
                    const raft::Configuration& now) { return plan_add(list, now, name, peer_address); },
                kAttempts, std::move(done));
}

void Replica::promote_member(std::uint64_t id, MemberDone done) {
  change_member(
      [id](const MemberList& list, const raft::Configuration& now) { return plan_promote(list, now, id); },
      kAttempts, std::move(done));
}

void Replica::remove_member(std::uint64_t id, MemberDone done) {
  change_member(
      [id](const MemberList& list, const raft::Configuration& now) { return plan_remove(list, now, id); },
      kAttempts, std::move(done));
}

void Replica::replace_member(std::uint64_t id, MemberDone done) {
  // The new member cannot join before it is started. So the request waits only until the old one has left.
  auto fresh = std::make_shared<MemberRecord>();
  change_member(
      [id, fresh](const MemberList& list, const raft::Configuration& now) -> Result<MemberChange> {
        COX_ASSIGN_OR_RETURN(Replacement replacement, plan_replace(list, now, id));
        *fresh = std::move(replacement.change.record);
        return MemberChange{std::move(replacement.removed), std::move(replacement.change.txn)};
      },
      kAttempts,
      [fresh, done = std::move(done)](Result<MemberRecord> removed) {
        if (!removed.ok()) return done(std::move(removed));
        done(std::move(*fresh));
      });
}

// Plans the change on the current list, and retries when another request has changed the list in between.
void Replica::change_member(MemberPlan plan, int attempts, MemberDone done) {
  if (transport_ == nullptr) return done(alone_error());
  barrier(
      [this, plan = std::move(plan), attempts, done = std::move(done)](const Result<void>& fresh) mutable {
        if (!fresh.ok()) return done(fresh.error());
        Result<MemberChange> change = plan(read_members(state_.snapshot()), group().members);
        if (!change.ok()) return done(std::move(change).error());
        if (change->txn.ops.empty()) return await_member(std::move(change->record), std::move(done));
        txn(std::move(change->txn), [this, plan = std::move(plan), attempts, done = std::move(done),
                                     record = std::move(change->record)](Result<TxnResult> result) mutable {
          if (!result.ok()) return done(std::move(result).error());
          if (result->succeeded) return await_member(std::move(record), std::move(done));
          if (attempts > 1) return change_member(std::move(plan), attempts - 1, std::move(done));
          done(make_error(ErrorCode::kConflict, "another change of members is in progress; try again"));
        });
      });
}

void Replica::await_member(MemberRecord record, MemberDone done) {
  const std::lock_guard lock(mutex_);
  member_waits_.push_back({std::move(record), std::move(done), clock_.now_ms() + kPatienceMs});
  arrived_.notify_one();
}

void Replica::transfer_leader(std::uint64_t id, LeaderDone done) {
  if (transport_ == nullptr) return done(alone_error());
  Error refusal;
  {
    const std::lock_guard lock(mutex_);
    if (id != 0 && !group_.members.contains(id)) {
      refusal = make_error(ErrorCode::kNotFound, "there is no member " + std::to_string(id));
    } else if (id != 0 && !group_.members.is_voter(id)) {
      refusal =
          make_error(ErrorCode::kConflict, "member " + std::to_string(id) + " has no vote; promote it first");
    } else if (group_.members.voters.size() < 2) {
      refusal = make_error(ErrorCode::kConflict, "no other member has a vote");
    } else if (group_.leader == raft::kNoMember) {
      refusal = make_error(ErrorCode::kUnavailable, "the group has no leader at the moment");
    } else {
      mail_.hand_over = id;
      const std::int64_t now_ms = clock_.now_ms();
      leader_waits_.push_back(
          {id, group_.leader, std::move(done), now_ms + kPatienceMs, now_ms + kRepeatHandOverMs});
      arrived_.notify_one();
      return;
    }
  }
  done(std::move(refusal));
}

// mutex_ held.
std::string Replica::why_no_leader() const {
  std::string why = "no leader is known: a majority of the members must be up and reach each other";
  if (!abstains_.empty()) return abstains_;
  if (group_.members.voters.empty())
    why = "this member is configured to join cluster " + cluster_id_ +
          " (--initial-cluster-state existing), and no leader has sent it data yet. If this cluster is new, "
          "stop its api-servers, delete the folder store and the file STORE in their data directories, and "
          "start them without --initial-cluster-state and --cluster-id";
  const std::string refusal = roster_ == nullptr ? std::string() : roster_->refusal();
  return refusal.empty() ? why : why + " (" + refusal + ")";
}

// ---- the replica's thread ----

// Answers a membership change once a majority of the new voters knows that it is committed
// (member/changes.cc).
void Replica::answer_members() {
  std::vector<MemberWait> waits, later;
  {
    const std::lock_guard lock(mutex_);
    waits.swap(member_waits_);
  }
  if (waits.empty()) return;
  for (MemberWait& wait : waits) {
    const raft::Configuration& group = member_.raft().configuration();
    if (wait.settled == 0 && is_settled(wait.record, group)) wait.settled = member_.applied().index;
    // A removed member gets no more log entries, so it cannot confirm the change with a write. Its own
    // removal may never reach its log. It then learns of the removal when the others refuse it.
    const bool is_own_removal = wait.record.id == self_.id && wait.record.role == MemberRole::kRemoved;
    const bool removal_is_known = care_ != nullptr && care_->removal_is_known();
    const bool known = (is_own_removal && removal_is_known) ||
                       (wait.settled != 0 && (group.contains(self_.id) ? member_.confirm_changes(wait.settled)
                                                                       : removal_is_known));
    if (known) {
      wait.done(std::move(wait.record));
    } else if (clock_.now_ms() >= wait.until_ms) {
      wait.done(
          make_error(ErrorCode::kDeadlineExceeded,
                     "the change was accepted and cannot be cancelled, but it has to wait: a new voter must "
                     "first have copied the log, and a majority of the members must be reachable and up to "
                     "date. Keep a member that is being removed, and its data, until this command succeeds"));
    } else {
      later.push_back(std::move(wait));
    }
  }
  const std::lock_guard lock(mutex_);
  std::move(later.begin(), later.end(), std::back_inserter(member_waits_));
}

void Replica::answer_leaders() {
  std::vector<std::pair<LeaderDone, Result<std::uint64_t>>> leaders;
  {
    const std::lock_guard lock(mutex_);
    const std::int64_t now_ms = clock_.now_ms();
    std::erase_if(leader_waits_, [&](LeaderWait& wait) {
      const bool done = wait.id != 0 ? group_.leader == wait.id
                                     : group_.leader != raft::kNoMember && group_.leader != wait.before;
      if (done) {
        leaders.emplace_back(std::move(wait.done), group_.leader);
      } else if (now_ms >= wait.until_ms) {
        leaders.emplace_back(
            std::move(wait.done),
            make_error(ErrorCode::kDeadlineExceeded,
                       "the new leader did not take over in time; look at the members' status"));
      } else {
        if (now_ms >= wait.repeat_at_ms) {
          mail_.hand_over = wait.id;
          wait.repeat_at_ms = now_ms + kRepeatHandOverMs;
        }
        return false;
      }
      return true;
    });
  }
  for (auto& [done, result] : leaders) done(std::move(result));
}

void Replica::refuse_admin() {
  std::vector<MemberWait> members;
  std::vector<LeaderWait> leaders;
  {
    const std::lock_guard lock(mutex_);
    members.swap(member_waits_);
    leaders.swap(leader_waits_);
  }
  const Error closing = make_error(ErrorCode::kDeadlineExceeded, "the store is closing");
  for (MemberWait& wait : members) wait.done(closing);
  for (LeaderWait& wait : leaders) wait.done(closing);
}

}  // namespace coxswain::store
