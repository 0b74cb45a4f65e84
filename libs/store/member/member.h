// One member of the group. It is driven by calls: it takes writes, messages and ticks, writes its log,
// applies committed entries and answers. It also manages its disk space, compacts old revisions and truncates
// its log. It has no thread, lock or clock, so the simulation runs the same code as a replica (replica.h).
//
// After a failed write or fsync of the log, the member stops until it is restarted. When the disk is full, it
// is read-only until space is freed. Its state can be read in both cases.
//
// Threads: one call at a time, from any thread. All threads may use state(), hub() and history().
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/store/engine/engine.h"
#include "libs/store/env/env.h"
#include "libs/store/log/raft_log.h"
#include "libs/store/member/proposals.h"
#include "libs/store/member/read_barriers.h"
#include "libs/store/member/replica_check.h"
#include "libs/store/member/state_writer.h"
#include "libs/store/member/upkeep.h"
#include "libs/store/membership/confirmed.h"
#include "libs/store/membership/group_history.h"
#include "libs/store/membership/levels.h"
#include "libs/store/mvcc/history.h"
#include "libs/store/mvcc/state.h"
#include "libs/store/open.h"
#include "libs/store/raft/raft.h"
#include "libs/store/release.h"
#include "libs/store/watch/hub.h"

namespace coxswain::store {

enum class Health { kServing, kReadOnly, kStopped };

// Why a member stops, and does not start again, when its log lacks entries that it has acknowledged.
// This text is stored in the state, and force-alone compares it (backup/survivor.cc). Do not change it.
inline constexpr std::string_view kOldCopyRefusal =
    "this data directory lacks entries that it once had (an old copy?); replace this member (coxctl store "
    "member replace)";

struct MemberOptions {
  raft::Options raft;
  raft::Configuration initial;  // the configuration of a member that has no state yet
  StoreLimits limits;
  Clock* clock = nullptr;          // required
  std::shared_ptr<Engine> engine;  // required
  Env* env = nullptr;              // null: there is no log, and nothing is durable
  std::string log_dir;
  std::size_t log_segment_bytes = 16u << 20;
  std::size_t spare_log_segments = 2;  // used when the disk is full or no file can be opened
  bool close_log_segments = true;      // see log/wal.h
  std::size_t log_cache_bytes = 0;     // the size of the entry cache for lagging members
  std::size_t checkpoint_log_bytes = 32u << 20;
  std::size_t log_deletion_bytes = 64u << 20;  // the maximum deleted between two rounds of writes
  // Entries that the state already contains are kept for members that are behind, unless the log is too long.
  raft::Index keep_entries = 0;
  std::uint64_t keep_log_bytes = 256u << 20;
  // The log is kept for a member that copies the state until it reaches this size, or twice the size of the
  // state if that is more.
  std::uint64_t keep_bytes_for_copy = 4ull << 30;
  // A revision that the store had earlier, from a record outside of its directory; 0: there is no record. The
  // only voter does not start with an older state, and a restored state continues above it.
  Revision noted_revision = 0;
  // An entry that this data directory had applied, recorded together with `noted_revision`. No member starts
  // with a log that ends before this entry, or has another entry at its index.
  raft::Index noted_index = 0;
  raft::Term noted_term = 0;
  // Identifies this run of the member's process. Later processes have greater incarnations, and concurrent
  // processes differ in the lowest 20 bits.
  std::uint64_t incarnation = 0;
  // The history id that this member proposes if it becomes the first leader of a new group:
  // make_history_number() of a random number. 0: there are no other members.
  std::uint64_t new_history = 0;
  // Returns fresh random numbers for choosing Raft terms. `raft.seed` is not enough, because a machine
  // restored from a memory snapshot would repeat its sequence.
  std::function<std::uint64_t()> fresh_random;
  Level level = this_release().level;        // the highest level that this release knows
  Level first_level = this_release().level;  // the level of a state that has no stored level
  int patience_ticks = 100;  // after this time without a quorum, writes and reads get an error
  CheckOptions checks;
};

// The interface that a member needs from its driver. The member calls these functions from inside its
// methods, so they must not call back into the member.
class MemberHost {
 public:
  virtual ~MemberHost() = default;
  virtual void send(raft::Message message) = 0;  // Messages may be lost, delayed or duplicated.
  // Whether entries are still being sent to member `to`. Meanwhile, the leader does not send them again.
  virtual bool sends_entries(raft::MemberId to) { return (void)to, false; }
  // Flushes the engine, in any thread, then calls flushed(). There is one flush at a time.
  virtual void flush_engine() = 0;
  virtual void health_changed(Health health, const std::string& reason) = 0;
  // The history of this member's data. Called before any message that depends on it is sent.
  virtual void history_changed(HistoryMark history) { (void)history; }
  virtual void noticed(const std::string& what) { (void)what; }  // Logs one line for the operator.
  // The engine could not be opened or read. If that means damage, call report_unreadable_state() later.
  virtual void state_unreadable(const Error& error) { (void)error; }

  // Hooks for tests and status. They are called when entries are durable, an entry is applied, a copied state
  // is installed, and the Raft core changes.
  virtual void stored(const std::vector<raft::Entry>& entries) { (void)entries; }
  virtual void applied(const raft::Entry& entry, const State::Plan& plan) { (void)entry, (void)plan; }
  virtual void installed(const Applied& applied) { (void)applied; }
  virtual void moved() {}
};

class Member : private raft::LogReader {
 public:
  using Proposal = store::Proposal;
  using ReadDone = ReadBarriers::Done;

  Member(MemberOptions options, MemberHost& host);
  ~Member() override;  // Acts like a crash: writes nothing and answers no caller.

  // Recovers the durable state. Call it once, before other methods. The errors match open_local_store().
  Result<void> start();
  // Shuts down cleanly: answers all waiting callers, and makes the next startup fast.
  void close();

  // Sends writes to the leader. Each write is applied once, however often it has to be sent. `done` is called
  // once, now or later. kUnavailable (this member has stopped) and kResourceExhausted (disk or queue full):
  // nothing was written. kDeadlineExceeded: the outcome is unknown.
  void propose(std::vector<Proposal> batch);
  // Calls `done` when this member has applied all writes that were acknowledged before this call (Raft,
  // §6.4).
  void read_barrier(ReadDone done);
  void step(std::vector<raft::Message> messages);  // All messages share one write and one fsync.
  // Handles a kSnapshot message. `copy` has the rows of its state, from an image() of the sender's engine.
  void install(raft::Message message, std::unique_ptr<EngineCopy> copy);
  // Transfers leadership to `to`, or by default to the member with the longest log. A follower forwards the
  // request to the leader.
  void hand_over(raft::MemberId to = raft::kNoMember);
  // Proposes `target`, which must come from plan_change() on raft().configuration(). Retry later after
  // kNotAllowed or kBusy.
  raft::Outcome change_members(const raft::Configuration& target);
  // Whether a majority of the voters has stored that the changes of members up to `index` are committed. This
  // member must have applied `index`, and must still be a member. Returns false while the answer is pending:
  // call it again later.
  bool confirm_changes(raft::Index index);
  // Tells another member how much of the log is committed. That member may have lost its leader.
  void send_commit_index(raft::MemberId to);
  // Reminds member `to` that it has acknowledged the committed entry `confirmed`. That member stops if its
  // log ends earlier.
  void remind(raft::MemberId to, raft::Index confirmed);
  void report_unreachable(raft::MemberId id);
  void report_state(raft::MemberId id, bool arrived);  // whether the snapshot sent to `id` arrived
  void tick();
  void abstain(bool on);  // While on, this member neither votes nor leads.
  // Reports that another member has data with this history id. While this member is empty, it follows and
  // votes only for members with that id, and does not lead. kUntoldHistory: no member is known to have data.
  void await_history(HistoryMark history);
  // All members compare their states now; the result will be in applied().checks. It can be refused like a
  // write.
  void check_replicas(Store::TxnDone done);
  void upkeep();      // Call it periodically, between other calls.
  bool busy() const;  // whether upkeep() should be called again at once
  // Applies the entries of `log` up to `to`, committed or not, to a state that has no readers yet.
  static Result<void> replay(const raft::LogReader& log, raft::Index to, State* state, Applied* applied);
  static Result<void> replay(const std::vector<raft::Entry>& entries, State* state, Applied* applied);
  // Reports that the memory is corrupt, or that this member's files were moved or replaced. The member stops,
  // and verifies everything when it restarts.
  void report_corruption(const std::string& what);
  // The state on the disk is damaged. Until it is repaired or replaced, image() reads the memory.
  void report_unreadable_state() { needs_repair_ = true; }
  bool needs_repair() const { return needs_repair_; }
  // Replaces a damaged state on disk by the state in memory, which has no history. After an error, call it
  // again later.
  Result<void> repair_state();
  // The state after applied(), for the kSnapshot message that is being sent. Its rows are verified.
  Result<std::unique_ptr<EngineImage>> image() const;
  // Set while some member is short of space. Old revisions are then kept for a few seconds only.
  void set_short(bool is_short) { upkeep_.set_short(is_short); }
  // Set while the disk is nearly full or a snapshot is being copied. The member then keeps no log for other
  // members.
  void set_needs_room(bool needs_room) { needs_room_ = needs_room; }
  // Limits the size of old versions; 0 means no limit.
  void set_most_old_bytes(std::uint64_t bytes) { upkeep_.set_most_old_bytes(bytes); }
  void set_met_levels(MetLevels met) { met_levels_ = std::move(met); }
  // Begins a new segment of the log. Returns false if that is not possible now. The member must be serving.
  bool retire_log();
  // Takes the next step to delete the segments from before retire_log(). Returns true when they are gone.
  bool delete_retired_log();
  void flush_soon() { writer_.flush_at(0); }
  void flushed(Result<void> outcome);
  void process_ready();  // does everything that the Raft core has ready

  const State& state() const { return state_; }
  const std::shared_ptr<Hub>& hub() const { return hub_; }
  std::shared_ptr<const History> history() const { return history_; }

  Health health() const { return health_; }
  // This member has stopped, and a restart of the process may help.
  bool needs_restart() const { return needs_restart_; }
  bool engine_is_behind() const { return writer_.behind(); }
  Level level() const { return level_; }  // the group's level, which all members support
  HistoryMark history_mark() const { return own_history_.mark(); }
  std::int64_t log_bytes() const { return static_cast<std::int64_t>(log_->disk_bytes()); }
  const raft::Raft& raft() const { return *raft_; }
  raft::Raft& control() { return *raft_; }  // for tests; call process_ready() afterwards
  const RaftLog& log() const { return *log_; }
  const Applied& applied() const { return applied_; }
  // Passes the entries after applied() to `take`, in batches. Returns false if the log cannot be read now.
  bool read_unapplied(const std::function<void(const std::vector<raft::Entry>&)>& take) const;
  // Why this state must not be read any more, with advice for the operator; empty: no damage is known. A
  // damaged member refuses writes and barriers at once, and stops soon.
  const std::string& damage() const { return damage_; }

 private:
  struct Planned {  // the effect of an entry
    State::Plan plan;
    std::optional<Origin> origin;
    bool repeated = false;  // The command was applied before, so it has no effect.
    Command::Type type = Command::Type::kTxn;
  };

  static constexpr std::size_t kReplayRows = 4096;  // rows per write to the engine
  static constexpr std::size_t kMostPending = 65536;

  // raft::LogReader: the log, and the entry up to which the state can be sent to others.
  raft::Index first_index() const override { return log_->first_index(); }
  raft::Index last_index() const override { return log_->last_index(); }
  std::optional<raft::Term> term(raft::Index index) const override { return log_->term(index); }
  std::vector<raft::Entry> entries(raft::Index from, raft::Index to, std::size_t max_bytes) const override {
    return log_->entries(from, to, max_bytes);
  }
  std::vector<raft::Index> changes() const override { return log_->changes(); }
  std::optional<raft::Snapshot> snapshot() const override;

  // member.cc: startup, messages, ticks, and the Raft core's Ready
  void start_raft();
  bool sole_voter() const;
  bool is_leader() const { return raft_->role() == raft::Role::kLeader; }
  bool lead_alone();
  void transfer(raft::MemberId to);
  raft::Message message_to(raft::MemberId to, raft::MessageKind kind) const;
  void follow_new_leader();
  void step_aside();
  Result<void> try_process_ready();
  Result<void> store(const raft::Ready& ready);
  Result<void> log_outcome(const Result<void>& outcome);
  std::string stop(const Error& cause);  // returns the reason
  Error forgetful_group_error() const;
  void set_health(Health health, std::string reason);

  // writes.cc: writes and read barriers
  Result<void> accept(const std::vector<Proposal>& batch);
  void refuse_above_level(std::vector<Proposal>* batch) const;
  Result<void> number_and_submit(std::vector<Proposal>* batch);
  Result<void> log_or_forward(std::vector<NumberedCommand> commands);
  Result<void> log_commands(std::vector<NumberedCommand> commands);
  void forward(const std::vector<NumberedCommand>& commands);
  void take_forwarded(const raft::Message& message);
  void resend(std::uint64_t age);
  void ask_again(std::uint64_t age);
  void expire_waiting();
  void refuse_proposals(const Error& error);
  void refuse_reads(const Error& error);
  void refuse_all();

  // apply.cc: from committed entries to the state and the engine
  Result<void> apply(const raft::Ready& ready);
  Result<void> apply_entries(const std::vector<raft::Entry>& entries, Proposals::Answers* answers,
                             Hub::Wakes* wakes);
  Result<void> follow_own_rows(const State::Plan& plan);
  Result<Applied> read_incoming(const raft::Snapshot& snapshot, State* state, Revision* restored);
  Result<void> adopt(const raft::Snapshot& snapshot);
  static Result<Planned> plan_entry(const raft::Entry& entry, Level known, const State& state,
                                    Applied* applied);
  static void record_planned(const Planned& planned, EngineBatch* batch);
  void write_state();
  void engine_failed(const std::string& what, const Error& error);

  // own_history.cc
  Result<void> read_own_history();
  void note_own_history();
  raft::Index confirmed_by(raft::MemberId other);
  void send(raft::Message message);
  bool take(raft::Message* message) const;
  bool awaits_own_history() const { return options_.new_history != 0 && !own_history_.is_applied(); }
  bool begin_own_history();

  // damage.cc
  bool damaged() const { return !damage_.empty(); }
  void compare_states();
  void refuse_next_start(const std::string& reason);
  void begin_check();
  void report_checks();
  void scrub();
  void set_damage(std::string reason);
  void leave_when_marked();

  // maintenance.cc
  void recover_space();
  std::optional<raft::Payload> raise_of_revisions();
  void raise_revisions();
  void care_for_level();
  void propose_own(std::string command);
  Result<void> rebuild_engine();
  void compact();
  void sweep();
  void expire_caches();
  void checkpoint();
  void shorten_log();
  void delete_old_segments(raft::Index up_to);
  raft::Index last_unneeded() const;
  raft::Index needed_by_others() const;

  const MemberOptions options_;
  MemberHost& host_;
  const std::shared_ptr<Hub> hub_;
  const std::shared_ptr<History> history_;
  State state_;
  Applied applied_;
  StateWriter writer_;
  bool needs_repair_ = false;
  std::unique_ptr<RaftLog> log_;
  std::unique_ptr<raft::Raft> raft_;  // reads log_ through this object
  std::unique_ptr<EngineCopy> incoming_;
  std::uint64_t ticks_ = 0;

  Proposals proposals_;
  ReadBarriers reads_;
  LoggedCommands logged_;
  std::size_t refused_bytes_ = 0;                 // the log space that the last batch of commands needed
  std::pair<raft::Term, raft::MemberId> leader_;  // the leader that follow_new_leader() saw last
  bool abstains_ = false;
  std::uint64_t aside_tick_ = 0;       // step_aside() waits until this tick.
  raft::Index confirmed_changes_ = 0;  // confirm_changes() is true up to here
  bool confirms_changes_ = false;      // confirm_changes() waits for the entry that it has proposed

  OwnHistory own_history_;
  HistoryMark told_history_ = kUntoldHistory;     // the mark last reported to the host
  HistoryMark awaited_history_ = kUntoldHistory;  // see await_history()
  raft::Term began_history_term_ = 0;   // the term in which this member, as leader, logged the history id
  std::vector<NumberedCommand> early_;  // writes that wait until the history id is applied
  Level level_ = kFirstLevel;           // the level in the state
  MetLevels met_levels_;                // the levels that the other members reported
  Revision restored_ = 0;               // see History::restored()
  raft::Term raised_term_ = 0;  // the term in which this member, as leader, logged the command `raise`

  Confirmed logged_confirmed_;  // the confirmed indexes recorded in the log
  // The last log entry when logged_confirmed_ was read.
  std::pair<raft::Index, raft::Term> confirmed_read_to_;

  ReplicaCheck check_;
  std::string damage_;
  std::uint64_t damage_tick_ = 0;

  Upkeep upkeep_{options_.limits.retention_ms};
  bool needs_room_ = false;
  raft::Index retired_index_ = 0;              // the last entry before retire_log()
  std::optional<raft::Index> deleting_up_to_;  // set while old segments are being deleted in steps
  bool deletion_failed_ = false;               // the last step failed, and the operator has been told

  Health health_ = Health::kServing;
  std::string reason_;
  bool needs_restart_ = false;
};

}  // namespace coxswain::store
