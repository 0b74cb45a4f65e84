// Raft as a deterministic state machine. It takes messages, ticks and proposals, and returns the resulting
// work as a Ready. It uses no clock and does no I/O, so the same calls in the same order give the same
// results. Only one thread may use it at a time.
//
// The caller's loop, for each Ready (one at a time):
//   1. send `messages`; they need not wait for the disk
//   2. when `must_sync`: store `snapshot`, then `hard_state`, then `entries` (what was stored from
//      entries[0].index on is replaced), then `change`, durably. A crash may leave any prefix of that
//   3. send `after_persist`
//   4. apply `committed` in order; answer `reads` as soon as their index is applied
//   5. advance(ready)
// A configuration entry takes effect in advance(). A member that stores "applied up to" must store the
// configuration of the last such entry with it, and give both back after a restart.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "libs/store/raft/log.h"
#include "libs/store/raft/progress.h"

namespace coxswain::store::raft {

struct Options {
  MemberId id = kNoMember;
  int election_ticks = 10;        // the minimum election time-out
  int election_spread_ticks = 0;  // the range of the random addition to the time-out; 0: election_ticks
  int heartbeat_ticks = 1;
  std::uint64_t seed = 0;  // the random seed for election time-outs and terms
  Term term_spread = 0;    // an election skips a random number of terms below this; see next_term()
  FlowLimits flow;
  std::size_t max_message_bytes = 1u << 20;
  std::size_t max_apply_bytes = 8u << 20;          // the limit on committed entries per Ready
  std::size_t max_uncommitted_bytes = 256u << 20;  // the limit on this leader's uncommitted proposals
  std::size_t max_waiting_reads = 4096;
  // Enables the rule in Raft::note_commit(). Mutation tests disable it, because it would hide planted bugs.
  bool heeds_commits = true;
};

// The state with which the member starts.
struct Start {
  HardState hard_state;
  Index applied = 0;
  Configuration configuration;  // the configuration at `applied`
};

struct Ready {
  std::optional<HardState> hard_state;
  std::vector<Entry> entries;
  // The commit index to store before a committed change of members is applied, because a removed member
  // cannot report the commit to the other members later. 0: there is no such change.
  Index change = 0;
  std::optional<Snapshot> snapshot;
  std::vector<Message> messages;
  std::vector<Message> after_persist;
  std::vector<Entry> committed;
  std::vector<ReadState> reads;
  bool must_sync = false;
};

enum class Role : std::uint8_t { kFollower, kPreCandidate, kCandidate, kLeader };
enum class Outcome : std::uint8_t {
  kAccepted,
  kNotLeader,   // leader() may name the leader
  kBusy,        // a bound is reached, or leadership is being handed over: retry
  kNotAllowed,  // Another change is in flight, or the target of a transfer is not a voter.
};

class Raft {
 public:
  // `stored` must outlive this object.
  Raft(Options options, const LogReader& stored, Start start);

  void tick();
  void step(Message message);

  // Appends all payloads or none. The entries get the indexes last_index() - n + 1 to last_index(), and the
  // present term. They are committed when `committed` has these entries. If it has an entry of another term
  // at such an index, they were replaced.
  Outcome propose(std::vector<Payload> payloads);
  // `target` must come from plan_change() with the current configuration().
  Outcome propose_configuration(const Configuration& target);
  // A ReadState with this context may follow. If none does, ask again with a new context. The caller chooses
  // the contexts.
  Outcome read_index(std::uint64_t context);
  Outcome transfer_leadership(MemberId to);
  void campaign();        // starts an election without waiting for the time-out
  void abstain(bool on);  // the member follows, but neither votes nor leads
  void yield(bool on);    // the member votes, but does not lead
  // Elections that this member starts have at least this term. See next_term(). `chance` is mixed into the
  // random part of the term.
  void set_term_floor(Term floor, std::uint64_t chance = 0) {
    term_floor_ = floor;
    term_chance_ = chance;
  }

  // Reports from the member. report_unreachable(): the connection with `id` broke or cannot be established.
  // If `id` is the leader, a follower need not wait for a whole election time-out (on_lost_leader()).
  void report_unreachable(MemberId id);
  void report_snapshot(MemberId id, bool arrived);

  bool has_ready() const;
  Ready ready();
  void advance(const Ready& ready);

  MemberId id() const { return options_.id; }
  Role role() const { return role_; }
  Term term() const { return term_; }
  MemberId leader() const { return leader_; }
  Index last_index() const { return log_.last(); }
  Index committed() const { return log_.committed(); }
  Index applied() const { return log_.applied(); }
  const Configuration& configuration() const { return configuration_; }
  const std::map<MemberId, Progress>& progress() const { return progress_; }  // leader only
  const Log& log() const { return log_; }
  Index needed_by_others() const;  // leader only: followers that take a snapshot need the log from here
  // Whether the log lacks entries that this member has acknowledged. If so, the member must stop.
  bool has_lost_entries() const { return has_lost_entries_; }
  // Whether the leader's log contradicts entries that this member knows to be committed. If so, other members
  // have lost acknowledged entries. This member must neither acknowledge nor replace any entry.
  bool group_forgot() const { return group_forgot_; }

 private:
  struct PendingRead {
    std::uint64_t context = 0;
    MemberId from = kNoMember;  // the member that asked, and its context
    std::uint64_t from_context = 0;
    Index index = 0;
    std::set<MemberId> acks;
  };

  // raft.cc
  void become_follower(Term term, MemberId leader);
  void become_leader();
  void reset(Term term);
  void send(Message message);
  HardState hard_state() const;
  bool identity_changed() const { return term_ != persisted_.term || vote_ != persisted_.vote; }
  bool step_term(const Message& message);
  void step_leader(const Message& message);
  void step_candidate(const Message& message);
  void step_follower(const Message& message);
  std::uint64_t random();

  // election.cc
  Term next_term();
  void start_election(Role role, bool transfer);
  bool promotable() const;
  void handle_vote(const Message& message);
  void handle_vote_reply(const Message& message);
  void retry_election_soon();
  void on_lost_leader();
  void attach_commit(Message* message) const;
  void learn_commit(const Message& message);
  void note_commit(const Message& message);
  bool leads_alone() const;
  bool alone_lacks_commit(const Message& message) const;
  bool refuse_old_sole_voter(const Message& message);
  bool lacks_commit(Index last, Term last_term) const;
  void watch_commits();
  void check_quorum();

  // replication.cc
  void append(std::vector<Entry> entries);
  void broadcast_append();
  bool send_append(MemberId to, bool even_if_empty);
  bool send_snapshot(MemberId to, Progress* progress);
  void send_heartbeat(MemberId to, std::uint64_t context);
  void broadcast_heartbeat();
  void fill(MemberId to);
  bool maybe_commit();
  bool contradicts_committed(const Message& message) const;
  void handle_append(const Message& message);
  void handle_append_reply(const Message& message);
  void handle_heartbeat(const Message& message);
  void handle_heartbeat_reply(const Message& message);
  void handle_snapshot(const Message& message);

  // reads.cc
  bool committed_in_own_term() const;
  void start_read(MemberId from, std::uint64_t context);
  void answer_read(const PendingRead& read);
  void acknowledge_read(MemberId from, std::uint64_t context);
  void start_postponed_reads();
  std::uint64_t last_read_context() const { return reads_.empty() ? 0 : reads_.back().context; }

  // membership.cc
  void switch_configuration(const Configuration& next);
  void leave_joint_when_applied();
  void sync_progress();

  const Options options_;
  Log log_;
  Configuration configuration_;

  Term term_ = 0;
  Term term_floor_ = 0;
  std::uint64_t term_chance_ = 0;
  MemberId vote_ = kNoMember;
  MemberId leader_ = kNoMember;
  Role role_ = Role::kFollower;
  HardState offered_;    // the hard state in the last Ready
  HardState persisted_;  // the hard state that is known to be durable
  std::uint64_t random_;

  int election_elapsed_ = 0;
  int heartbeat_elapsed_ = 0;
  int election_timeout_ = 0;
  std::map<MemberId, bool> votes_;  // the answers that this member got as a candidate
  bool has_lost_entries_ = false;
  bool group_forgot_ = false;
  bool abstains_ = false;
  bool yields_ = false;
  std::pair<Term, Index> heard_commit_;  // the latest committed entry that another member has reported
  int heard_commit_ticks_ = 0;           // the ticks until heard_commit_ expires
  int first_ticks_ = 0;                  // ticks counted until watch_commits() asks for peers' commit indexes

  // Used only by the leader.
  std::map<MemberId, Progress> progress_;  // the progress of all other members
  MemberId transferee_ = kNoMember;
  Index term_start_ = 0;      // the leader's first entry in this term
  Index pending_change_ = 0;  // No new change is allowed until this index is applied.
  std::size_t uncommitted_bytes_ = 0;
  std::deque<PendingRead> reads_;  // reads that wait for a quorum, oldest first
  std::vector<std::pair<MemberId, std::uint64_t>>
      postponed_reads_;  // reads that wait for the first commit in this term
  std::uint64_t read_round_ = 0;

  // These are handed out with the next Ready.
  std::vector<Message> messages_;
  std::vector<ReadState> read_states_;
};

}  // namespace coxswain::store::raft
