// Elections: pre-vote, votes, leadership transfer, and a leader that checks that it still has a quorum (§3.4,
// §3.10, §6.2, §9.6).
#include <algorithm>

#include "libs/common/base/check.h"
#include "libs/store/raft/mutants.h"
#include "libs/store/raft/raft.h"

namespace coxswain::store::raft {
namespace {

constexpr int kHeardCommitTimeouts = 5;

}  // namespace

bool Raft::promotable() const {
  return configuration_.is_voter(options_.id) && !log_.unstable_snapshot().has_value() && !abstains_ &&
         !yields_;
}

void Raft::campaign() {
  if (role_ != Role::kLeader && promotable()) start_election(Role::kPreCandidate, false);
}

void Raft::abstain(bool on) {
  abstains_ = on;
  if (on && role_ != Role::kFollower) become_follower(term_, kNoMember);
}

void Raft::yield(bool on) {
  yields_ = on;
  if (on && role_ != Role::kFollower) become_follower(term_, kNoMember);
}

// Raft needs increasing terms, not consecutive ones. A majority with an old copy of a disk may have forgotten
// a term. If it used that term again, different entries would count as equal. So the current time is a lower
// bound for the new term. A random part keeps the terms apart when the clock is wrong.
Term Raft::next_term() {
  const Term least = std::max(term_ + 1, term_floor_);
  if (options_.term_spread == 0 || planted(Mutant::kForgottenTermUsedAgain)) return least;
  return least + (random() ^ term_chance_) % options_.term_spread;
}

// A pre-vote always asks for the next term, so a member that is cut off does not raise its term.
void Raft::start_election(Role role, bool transfer) {
  // A member that has not applied a committed change yet could win with a majority of the old configuration.
  if (log_.change_unapplied()) return;
  if (planted(Mutant::kStuckAtHigherTerm)) role = Role::kCandidate;
  const bool pre_vote = role == Role::kPreCandidate;
  reset(pre_vote ? term_ : next_term());
  role_ = role;
  if (!pre_vote) vote_ = options_.id;
  votes_[options_.id] = true;
  Message question;
  question.kind = pre_vote ? MessageKind::kPreVote : MessageKind::kVote;
  question.term = pre_vote ? term_ + 1 : term_;
  question.index = log_.last();
  question.log_term = log_.last_term();
  question.transfer = transfer;
  attach_commit(&question);
  // Pre-votes also go to learners, because a learner may be the only member that knows of a committed change:
  // a former leader that demoted itself and removed the other voters.
  for (const MemberId id : configuration_.members()) {
    if (id == options_.id || (!pre_vote && !configuration_.is_voter(id))) continue;
    question.to = id;
    send(question);
  }
  // Count this member's own vote, which is enough for a single voter. It is durable before anything depends
  // on it.
  Message own;
  own.kind = pre_vote ? MessageKind::kPreVoteReply : MessageKind::kVoteReply;
  own.from = options_.id;
  own.term = question.term;
  handle_vote_reply(own);
}

void Raft::handle_vote(const Message& m) {
  const bool pre_vote = m.kind == MessageKind::kPreVote;
  const bool free = vote_ == m.from || (vote_ == kNoMember && leader_ == kNoMember) ||
                    (pre_vote && m.term > term_) || (planted(Mutant::kVoteTwice) && role_ != Role::kLeader);
  const bool complete = (log_.up_to_date(m.index, m.log_term) && !lacks_commit(m.index, m.log_term)) ||
                        planted(Mutant::kVoteForStaleLog);
  Message reply;
  reply.kind = pre_vote ? MessageKind::kPreVoteReply : MessageKind::kVoteReply;
  reply.to = m.from;
  reply.reject = !(free && complete) || abstains_;
  if (!reply.reject) {
    reply.term = m.term;
    if (!pre_vote) {
      election_elapsed_ = 0;
      vote_ = m.from;
    }
  }
  attach_commit(&reply);
  send(std::move(reply));
}

// A change takes effect when it is applied, so members that do not know that it is committed may wait
// forever. For example, a former voter with a longer log may refuse the only voter of the newest
// configuration. Or a new voter may not know of its promotion, and have a longer log than the candidate. So
// vote requests and replies carry the commit index. A receiver with the same entry has all earlier entries
// too.
void Raft::attach_commit(Message* m) const {
  m->commit = log_.committed();
  m->commit_term = log_.term(m->commit).value_or(0);
}

void Raft::learn_commit(const Message& m) {
  if (m.commit_term > 0 && log_.matches(m.commit, m.commit_term)) log_.commit_to(m.commit);
}

// A candidate that lacks a committed entry cannot win (§3.6.3), unless a voter has forgotten that entry,
// because it runs on an old copy of its disk. So a member that has heard of a committed entry votes for no
// such candidate, and does not lead without that entry. In a healthy group, this only ends elections that
// would be lost anyway. The member that reported the commit repeats it in every election. When that member is
// gone, the restriction soon expires.
void Raft::note_commit(const Message& m) {
  const std::pair heard{m.commit_term, m.commit};
  if (planted(Mutant::kHeardCommitIgnored)) return;
  if (!options_.heeds_commits || m.commit_term == 0 || heard < heard_commit_) return;
  heard_commit_ = heard;
  heard_commit_ticks_ = kHeardCommitTimeouts * options_.election_ticks;
}

bool Raft::lacks_commit(Index last, Term last_term) const {
  return std::pair(last_term, last) < heard_commit_;
}

bool Raft::leads_alone() const {
  return options_.heeds_commits && role_ == Role::kLeader && !configuration_.joint() &&
         configuration_.voters.size() == 1 && configuration_.is_voter(options_.id);
}

// A sole voter asks no other member for a vote, so no election reveals that it runs on an old copy of its
// disk. But every commit needs that voter until it changes the membership. So if another member knows a
// committed entry that the sole voter lacks, the voter has lost that entry.
bool Raft::alone_lacks_commit(const Message& m) const {
  if (!leads_alone() || planted(Mutant::kOldSoleVoterLeads)) return false;
  // Voters that this member has forgotten may have chosen the same term. Earlier releases often do.
  if (is_from_leader(m.kind) && m.term == term_) return true;
  if (m.commit_term == 0 || pending_change_ > log_.applied()) return false;
  if (m.commit < term_start_) return log_.contradicts(m.commit, m.commit_term);
  return m.commit > log_.last() || m.commit_term != term_;
}

// A sole voter that leads from an old copy has no majority behind it. If its log contradicts this member's
// log, this member neither stops nor adopts its term. It replies with its commit index, which stops that
// leader. Returns true if the message is dropped.
bool Raft::refuse_old_sole_voter(const Message& m) {
  if (!is_from_leader(m.kind) || m.hint == 0 || planted(Mutant::kOldSoleVoterFollowed)) return false;
  // Also reply to a leader whose term is over, because the contradicting entries may have been truncated from
  // this log. Otherwise that leader would elect itself again, with a higher term than the group's.
  const bool term_is_over = m.term < term_ || (m.term == term_ && leader_ != kNoMember && leader_ != m.from);
  if (!term_is_over && !log_.contradicts(m.hint, m.term) && !contradicts_committed(m)) return false;
  Message reply;
  reply.kind = MessageKind::kHeartbeatReply;
  reply.to = m.from;
  attach_commit(&reply);
  send(std::move(reply));
  return true;
}

// This member may have just started from an old copy. An election may be over before the slowest answer
// arrives, so a member that finds no leader asks the others for their commit index before its first election.
// The request is a pre-vote for an empty log in the present term, which changes nothing, and which every
// release answers. It is sent only once, because a late answer would count as a refusal in the next
// election.
void Raft::watch_commits() {
  if (heard_commit_ticks_ > 0 && --heard_commit_ticks_ == 0) heard_commit_ = {};
  const int due = options_.election_ticks / 2;
  if (abstains_ || first_ticks_ == due || ++first_ticks_ < due) return;
  if (!options_.heeds_commits || role_ != Role::kFollower || leader_ != kNoMember || term_ == 0) return;
  Message question;
  question.kind = MessageKind::kPreVote;
  attach_commit(&question);
  for (const MemberId id : configuration_.members()) {
    question.to = id;
    if (id != options_.id) send(question);
  }
}

void Raft::handle_vote_reply(const Message& m) {
  const bool about_pre_vote = m.kind == MessageKind::kPreVoteReply;
  if (about_pre_vote != (role_ == Role::kPreCandidate)) return;
  // Ignore a vote from an earlier round.
  if (!m.reject && m.term != (about_pre_vote ? term_ + 1 : term_)) return;
  votes_.emplace(m.from, !m.reject);
  const Vote result = count_votes(configuration_, [this](MemberId id) -> std::optional<bool> {
    const auto it = votes_.find(id);
    return it == votes_.end() ? std::nullopt : std::optional<bool>(it->second);
  });
  if (result == Vote::kPending) {
    if (m.reject && !about_pre_vote) retry_election_soon();
    return;
  }
  if (result == Vote::kLost || lacks_commit(log_.last(), log_.last_term()))
    return become_follower(term_, kNoMember);
  if (about_pre_vote) return start_election(Role::kCandidate, false);
  become_leader();
}

// The vote may be split: some member voted for another candidate, and the rest may be down. So the candidate
// campaigns again after a short random time. It does so only after a rejection, because missing replies may
// simply be slow.
void Raft::retry_election_soon() {
  const int spread = std::max(1, options_.election_ticks * 3 / 10);
  const int moment = 2 + static_cast<int>(random() % static_cast<unsigned>(spread));
  election_timeout_ = std::min(election_timeout_, election_elapsed_ + moment);
}

// The leader's process has most likely died. This member treats the leader as silent: it may vote for others,
// and campaigns after only the random part of its time-out. If the leader is alive, its next message resets
// this, and the members that still hear it refuse the pre-vote (§4.2.3, §9.6), so the term does not change.
void Raft::on_lost_leader() { election_elapsed_ = std::max(election_elapsed_, options_.election_ticks); }

// §6.2: a leader that cannot reach a quorum steps down, so that its clients look elsewhere.
void Raft::check_quorum() {
  if (planted(Mutant::kNoCheckQuorum)) return;
  const Vote alive = count_votes(configuration_, [this](MemberId id) -> std::optional<bool> {
    if (id == options_.id) return true;
    const auto it = progress_.find(id);
    return it != progress_.end() && it->second.recently_active();
  });
  if (alive != Vote::kWon) return become_follower(term_, kNoMember);
  for (auto& [id, progress] : progress_) progress.end_round();
}

Outcome Raft::transfer_leadership(MemberId to) {
  if (role_ != Role::kLeader) return Outcome::kNotLeader;
  if (to == options_.id) return Outcome::kAccepted;
  const auto it = progress_.find(to);
  if (it == progress_.end() || !configuration_.is_voter(to)) return Outcome::kNotAllowed;
  if (transferee_ == to) return Outcome::kAccepted;
  election_elapsed_ = 0;  // the transfer gets one election time-out
  transferee_ = to;
  if (it->second.match() == log_.last()) {
    Message now;
    now.kind = MessageKind::kTimeoutNow;
    now.to = to;
    send(std::move(now));
  } else {
    send_append(to, true);
  }
  return Outcome::kAccepted;
}

}  // namespace coxswain::store::raft
