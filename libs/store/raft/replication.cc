// Log replication (§3.5, §10.2): pipelined appends with flow control, fast back-off, commitment, snapshots.
#include <algorithm>

#include "libs/common/base/check.h"
#include "libs/store/raft/mutants.h"
#include "libs/store/raft/raft.h"

namespace coxswain::store::raft {

// ---- the leader ----

void Raft::append(std::vector<Entry> entries) {
  Index index = log_.last();
  for (Entry& entry : entries) {
    entry.term = term_;
    entry.index = ++index;
    uncommitted_bytes_ += payload_bytes(entry);
  }
  log_.append(std::move(entries));
}

Outcome Raft::propose(std::vector<Payload> payloads) {
  if (role_ != Role::kLeader) return Outcome::kNotLeader;
  if (transferee_ != kNoMember) return Outcome::kBusy;
  std::size_t bytes = 0;
  for (const Payload& payload : payloads) bytes += payload == nullptr ? 0 : payload->size();
  if (uncommitted_bytes_ > 0 && uncommitted_bytes_ + bytes > options_.max_uncommitted_bytes)
    return Outcome::kBusy;
  std::vector<Entry> entries(payloads.size());
  for (std::size_t i = 0; i < payloads.size(); ++i) entries[i].data = std::move(payloads[i]);
  if (entries.empty()) return Outcome::kAccepted;
  append(std::move(entries));
  broadcast_append();
  return Outcome::kAccepted;
}

void Raft::broadcast_append() {
  for (auto& [id, progress] : progress_)
    if (send_append(id, true)) fill(id);
}

// Sends as many entries as the window allows.
void Raft::fill(MemberId to) {
  while (send_append(to, false)) {
  }
}

bool Raft::send_append(MemberId to, bool even_if_empty) {
  const auto it = progress_.find(to);
  if (it == progress_.end() || it->second.paused()) return false;
  Progress& progress = it->second;
  // The log does not say with which members the group began. A member that was added later would apply its
  // first entries without a configuration, or with a wrong one. A snapshot has the right one.
  if (progress.next() == 1 && log_.has_applied_change() && !planted(Mutant::kNewMemberReplaysLog))
    return send_snapshot(to, &progress);
  const std::optional<Term> before = log_.term(progress.next() - 1);
  std::vector<Entry> entries;
  if (before.has_value() && progress.next() <= log_.last()) {
    entries = log_.entries(progress.next(), log_.last() + 1, options_.max_message_bytes);
    if (entries.empty()) return send_snapshot(to, &progress);
  }
  if (!before.has_value()) return send_snapshot(to, &progress);
  if (entries.empty() && !even_if_empty) return false;
  Message m;
  m.kind = MessageKind::kAppend;
  m.to = to;
  m.index = progress.next() - 1;
  m.log_term = *before;
  m.commit = log_.committed();
  std::size_t bytes = 0;
  for (const Entry& entry : entries) bytes += payload_bytes(entry);
  progress.sent(entries.empty() ? 0 : entries.back().index, bytes);
  m.entries = std::move(entries);
  send(std::move(m));
  return true;
}

bool Raft::send_snapshot(MemberId to, Progress* progress) {
  if (!progress->recently_active()) return false;  // the member does not answer
  std::optional<Snapshot> snapshot = log_.newest_snapshot();
  if (!snapshot.has_value()) return false;
  progress->become_snapshot(snapshot->index);
  Message m;
  m.kind = MessageKind::kSnapshot;
  m.to = to;
  m.snapshot = std::move(snapshot);
  send(std::move(m));
  return true;
}

void Raft::broadcast_heartbeat() {
  for (auto& [id, progress] : progress_) send_heartbeat(id, last_read_context());
}

void Raft::send_heartbeat(MemberId to, std::uint64_t context) {
  // A heartbeat commits only entries that the follower is known to have, because it may have lost the end of
  // its log.
  Message m;
  m.kind = MessageKind::kHeartbeat;
  m.to = to;
  m.context = context;
  // The follower verifies the term of the committed entry, because it may run on an old copy of its disk. So
  // a heartbeat cannot commit an entry that was truncated from the leader's log. A follower that is so far
  // behind gets a snapshot anyway.
  const Index commit = std::min(progress_.at(to).match(), log_.committed());
  if (const std::optional<Term> term = log_.term(commit)) {
    m.commit = m.index = commit;
    m.log_term = *term;
  }
  if (planted(Mutant::kHeartbeatCommitsUnmatched)) m.commit = log_.committed();
  send(std::move(m));
}

// §3.6.2: only entries of the leader's own term are committed by counting replicas. Earlier entries are
// committed with them.
bool Raft::maybe_commit() {
  const auto reached = [this](MemberId id) -> Index {
    if (id == options_.id) return log_.durable();
    const auto it = progress_.find(id);
    return it == progress_.end() ? 0 : it->second.match();
  };
  Index index = quorum_value(configuration_, reached);
  if (planted(Mutant::kLearnerCounted)) {
    Configuration counted = configuration_;
    for (const MemberId id : configuration_.learners) counted.voters.push_back(id);
    std::vector<Index> all;
    for (const MemberId id : counted.voters) all.push_back(reached(id));
    std::sort(all.begin(), all.end(), std::greater<>());
    index = all[configuration_.voters.size() / 2];
  }
  if (index <= log_.committed()) return false;
  if (!log_.matches(index, term_) && !planted(Mutant::kCommitOlderTermByCounting)) return false;
  log_.commit_to(index);
  start_postponed_reads();
  return true;
}

void Raft::handle_append_reply(const Message& m) {
  const auto it = progress_.find(m.from);
  if (it == progress_.end()) return;
  Progress& progress = it->second;
  progress.heard_of();
  if (m.reject) {
    Index hint = m.hint;
    // Skip the leader's entries whose terms are newer than the follower's term at the hint. This takes one
    // step per term, not per entry.
    if (m.log_term > 0) hint = log_.last_not_after(m.hint, m.log_term);
    if (!progress.retreat(m.index, hint)) return;
    if (progress.state() == Progress::State::kReplicate) progress.become_probe();
    send_append(m.from, true);
    return;
  }
  const bool was_paused = progress.paused();
  const bool news = progress.update(m.index);
  if (progress.state() == Progress::State::kProbe) {
    if (news || m.index == progress.match()) progress.become_replicate();
  } else if (progress.state() == Progress::State::kSnapshot && progress.match() + 1 >= log_.first()) {
    progress.become_replicate();  // The follower can continue from the log, with or without the snapshot.
  }
  if (news && maybe_commit()) {
    broadcast_append();
  } else if (was_paused) {
    send_append(m.from, true);
  }
  fill(m.from);
  if (progress.state() == Progress::State::kReplicate && progress.next() > log_.last()) progress.caught_up();
  if (m.from == transferee_ && progress.match() == log_.last()) {
    Message now;
    now.kind = MessageKind::kTimeoutNow;
    now.to = m.from;
    send(std::move(now));
  }
}

void Raft::handle_heartbeat_reply(const Message& m) {
  const auto it = progress_.find(m.from);
  if (it == progress_.end()) return;
  Progress& progress = it->second;
  progress.heard_of();
  // Entries that are still in flight must not be resent with each heartbeat and each read.
  if (!m.overtakes_entries) {
    progress.resume();
    // This detects lost appends: the follower refuses an empty append, and the back-off finds where to
    // continue.
    if (progress.match() < log_.last()) send_append(m.from, true);
  }
  if (m.context != 0) acknowledge_read(m.from, m.context);
}

void Raft::report_unreachable(MemberId id) {
  if (role_ == Role::kFollower && id == leader_) return on_lost_leader();
  const auto it = progress_.find(id);
  if (it == progress_.end()) return;
  it->second.connection_broke();
  if (it->second.state() == Progress::State::kReplicate) it->second.become_probe();
}

// Clients keep writing while a snapshot is in flight. If the log after the snapshot were deleted by the time
// it arrives, the follower would need another snapshot, again and again.
Index Raft::needed_by_others() const {
  Index needed = log_.last();
  for (const auto& [id, progress] : progress_)
    needed = std::min(needed, progress.needs_log_from().value_or(needed));
  return needed;
}

void Raft::report_snapshot(MemberId id, bool arrived) {
  const auto it = progress_.find(id);
  if (it == progress_.end() || it->second.state() != Progress::State::kSnapshot) return;
  if (!arrived) it->second.become_snapshot(0);
  it->second.become_probe();
  it->second.sent(0, 0);  // Pause until the follower answers.
}

// ---- the follower ----

// Every leader has all committed entries (§3.6.3), unless members have lost entries that they acknowledged.
bool Raft::contradicts_committed(const Message& m) const {
  if (planted(Mutant::kForgetfulGroupFollowed)) return false;
  if (m.snapshot.has_value()) return log_.contradicts(m.snapshot->index, m.snapshot->term);
  if (log_.contradicts(m.index, m.log_term)) return true;
  return std::any_of(m.entries.begin(), m.entries.end(),
                     [this](const Entry& entry) { return log_.contradicts(entry.index, entry.term); });
}

void Raft::handle_append(const Message& m) {
  Message reply;
  reply.kind = MessageKind::kAppendReply;
  reply.to = m.from;
  reply.index = m.index;
  if (m.index < log_.committed() && !planted(Mutant::kAppendCutsMatching)) {
    // The append is late, or the leader does not know yet how long this log is. The reply acknowledges only
    // entries that were compared.
    reply.index = std::min<Index>(log_.committed(), m.index + m.entries.size());
  } else if (log_.matches(m.index, m.log_term) ||
             (planted(Mutant::kAppendWithoutMatch) && m.index <= log_.last())) {
    reply.index = log_.merge(m.index, m.entries);
    log_.commit_to(std::min(m.commit, reply.index));
  } else {
    reply.reject = true;
    reply.hint = log_.last_not_after(std::min(m.index, log_.last()), m.log_term);
    reply.log_term = log_.term(reply.hint).value_or(0);
  }
  send(std::move(reply));
}

void Raft::handle_heartbeat(const Message& m) {
  // This member has acknowledged the entry at the commit index. If that entry is missing or differs, this
  // member has lost entries.
  const bool differs = m.index > log_.committed() && !log_.matches(m.index, m.log_term);
  if ((m.commit > log_.last() || differs) && !planted(Mutant::kHeartbeatCommitsUnmatched)) {
    has_lost_entries_ = true;
    return;
  }
  // A heartbeat from an earlier release lacks the term of the committed entry. In that case, only an entry of
  // the leader's own term is known to match the leader's log.
  if (log_.matches(m.commit, m.index == m.commit ? m.log_term : m.term)) log_.commit_to(m.commit);
  if (planted(Mutant::kHeartbeatCommitsUnmatched)) log_.commit_to(std::min(m.commit, log_.last()));
  Message reply;
  reply.kind = MessageKind::kHeartbeatReply;
  reply.to = m.from;
  reply.context = m.context;
  send(std::move(reply));
}

void Raft::handle_snapshot(const Message& m) {
  Message reply;
  reply.kind = MessageKind::kAppendReply;
  reply.to = m.from;
  const Snapshot& snapshot = *m.snapshot;
  const bool older = snapshot.index <= log_.committed() && !planted(Mutant::kSnapshotOverNewerState);
  if (!older && log_.matches(snapshot.index, snapshot.term) && !planted(Mutant::kSnapshotOverNewerState)) {
    log_.commit_to(snapshot.index);  // the log has all entries of the snapshot
  } else if (!older) {
    log_.restore(snapshot);
    configuration_ = snapshot.configuration;
  }
  reply.index = snapshot.index;  // committed entries after the snapshot were not compared
  send(std::move(reply));
}

}  // namespace coxswain::store::raft
