// One simulated machine: the production member (libs/store/member/member.h) on a disk that loses unsynced
// data, tears writes, fills up and fails.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/store/env/fault_env.h"
#include "libs/store/member/member.h"
#include "libs/store/membership/member_care.h"
#include "libs/store/peer/greeting.h"
#include "tests/simulation/checker.h"
#include "tests/simulation/faulty_engine.h"

namespace coxswain::simulation {

using Rows = std::shared_ptr<const std::vector<store::EngineBatch>>;

struct Envelope {
  raft::Message message;
  Rows state;              // the rows of a kSnapshot message
  std::uint64_t life = 0;  // the sender's life()
};

// The contents of a machine's disk.
struct DiskCopy {
  store::FaultEnv::Files files;
  std::shared_ptr<store::MemoryDisk> state;
  std::uint64_t data_id = 0;
  std::string cluster;
};

// The flags with which the operator starts a member.
struct Flags {
  raft::Configuration initial;  // empty: the member joins an existing group
  std::string cluster;          // empty: the member begins alone, and each empty directory gets a random id
};

// A process's view of the other members, in runs with handshakes (handshakes.cc). It is set up as in a real
// process (libs/store/open.cc).
struct Company {
  std::shared_ptr<store::Roster> roster;
  std::shared_ptr<store::Starts> starts;
  store::PeerOptions peer;
  std::unique_ptr<store::MemberCare> care;
};

// The kinds of damage that a flipped bit can cause.
enum class Damage {
  kNone,
  kValueInMemory,  // a corrupted value in memory
  kOtherState,     // a key that no command wrote, but that the member's own hash includes
  kRow,            // a corrupted engine row on disk
  kLog,            // a corrupted log record that was durable before later records were written
};

// The ways in which log files can be lost while their member is down (lost_logs.cc).
enum class LogLoss { kAllFiles, kNewestFile, kEndOfFile, kOldCopy };

// The features that a member's release supports (libs/store/release.h).
struct Knowledge {
  store::Level level = 0;
  store::Level first_level = 0;  // see MemberOptions::first_level
  bool histories = false;        // members write their history id (membership/group_history.h)
};

class Outside {  // the interface from a machine to the simulated world
 public:
  virtual ~Outside() = default;
  virtual std::int64_t now_us() const = 0;
  virtual std::int64_t first_unix_ms() const = 0;  // the correct Unix time when now_us() is 0
  virtual bool verbose() const = 0;
  virtual void note(const std::string& what) = 0;
  virtual void send(Envelope envelope, std::int64_t later_us) = 0;
  virtual void state_not_sent(raft::MemberId from, raft::MemberId to) = 0;
  virtual std::int64_t disk_us(raft::MemberId id) = 0;  // how long a write takes
  // These schedule a call of wake(life) or flush(life) on member `id` after `later_us` microseconds.
  virtual void wake_at(raft::MemberId id, std::uint64_t life, std::int64_t later_us) = 0;
  virtual void flush_at(raft::MemberId id, std::uint64_t life, std::int64_t later_us) = 0;
  // May damage rows in transit.
  virtual void damage_rows(raft::MemberId from, std::vector<store::EngineBatch>* rows) = 0;
  virtual bool spoils_copy() = 0;  // whether the disk damages a state copy that has just arrived
  virtual Knowledge knowledge(raft::MemberId id) const = 0;
  virtual bool handshakes() const = 0;      // whether members exchange handshakes
  virtual bool drops_records() const = 0;   // drop the writes that record confirmed entries; live_copy.cc
  virtual bool tells_story() const = 0;     // whether the run has a scripted scenario (stories.cc)
  virtual bool room_is_scarce() const = 0;  // members run low on disk space, and delete their logs in steps
  // The member stops because its leader lacks writes that the member knows to be committed.
  virtual void found_forgetful_group(raft::MemberId id, const std::string& said) = 0;
  virtual void removed(raft::MemberId id) = 0;  // the member has learned of its removal, and exits
  virtual void fell(raft::MemberId id) = 0;     // the member has crashed or stopped; start() it again
  virtual void leads(raft::MemberId id) = 0;
  virtual void committed(raft::MemberId id, raft::Index index) = 0;
  // Called when the leader applies an entry that removes or demotes a voter. `after` is the new
  // configuration.
  virtual void voter_left(raft::MemberId leader, const raft::Entry& entry,
                          const raft::Configuration& after) = 0;
  virtual void finished(std::size_t operation, bool done, store::Revision revision, bool wrote,
                        std::string value) = 0;
};

class Member : private store::MemberHost {
 public:
  Member(raft::MemberId id, const Flags& flags, Outside& outside, Checker& checker, Random& random);
  ~Member() override;

  bool up() const { return member_ != nullptr; }
  bool busy() const { return busy_ || paused_; }  // A busy member starts no work.
  const raft::Raft& raft() const { return member_->raft(); }
  const store::Member& store() const { return *member_; }
  std::uint64_t life() const { return life_; }
  const raft::Configuration& initial() const { return flags_.initial; }
  void set_flags(const Flags& flags);  // takes effect at the next start
  void set_checker(Checker& checker) { checker_ = &checker; }
  store::FaultEnv& disk() { return env_; }
  FaultyEngine& engine() { return *engine_; }
  // The configuration before the last step. That step counted its quorums by this configuration or by the
  // current one.
  const raft::Configuration& configuration_before() const { return configuration_before_; }
  bool holds(raft::Index index, raft::Term term) const;  // whether the entry is on disk
  raft::Term last_term_on_disk() const { return durable_.empty() ? 0 : durable_.rbegin()->second; }
  // The commit index in the log; also valid while the member is down.
  raft::Index known_commit() const { return known_commit_; }
  // Whether the message conflicts with stored entries.
  bool would_replace(const raft::Message& message) const;

  // Damages the member now. Returns false if there is nothing to damage. Earlier damage counts as found or
  // gone.
  bool plant(Damage damage);
  Damage planted() const { return planted_; }
  bool lost() const { return lost_; }  // the member permanently refuses to start

  // These replace the directory of a machine that is off (restores.cc). force_alone() returns the data that
  // it has kept.
  void restore(const Snapshot& snapshot, std::vector<store::MemberRecord> removed = {});
  Snapshot force_alone();
  // The machine must be off. `earlier` has the files of an earlier time. Returns false if this loss cannot
  // happen to this log.
  bool lose_log(LogLoss loss, const store::FaultEnv::Files& earlier);

  enum class Time { kByChance, kAhead, kRight };  // the clock setting of a new process
  void start(Time time = Time::kByChance);        // call it after the world has registered the member
  void crash();                                   // crashes immediately
  void crash_after(std::int64_t steps);           // crashes after this many disk operations
  void pause(bool on);
  void fail_reads(std::uint64_t next);  // log or engine reads fail; if the member is down, at its start
  void tick();
  void jump_clock(std::int64_t ms) { clock_.jump(ms); }
  void deliver(Envelope envelope);
  void wake(std::uint64_t life);
  void flush(std::uint64_t life);
  bool write(std::size_t operation, const store::Txn& txn, std::string value);  // false if refused
  bool read(std::size_t operation, const std::string& key);

  bool confirm_changes(raft::Index index);  // A replica calls this before it answers the operator.

  // handshakes.cc: the actions of the process's connections. Each may write to the disk, and so crash the
  // member.
  bool stands_still() const { return paused_; }
  std::uint64_t data_id() const { return data_id_; }
  const std::string& cluster() const { return cluster_; }
  bool knows_address(raft::MemberId id) const;
  Result<store::Hello> introduce(raft::MemberId to);
  Result<void> greet(const store::Hello& hello);
  Result<void> admit(raft::MemberId id, const store::DataLife& life, store::Contact contact);
  void answered(raft::MemberId id, const Result<void>& outcome);
  bool knows_directory(raft::MemberId id) const;  // whether the roster knows that member's data directory
  void propose(store::Txn txn);                   // No client waits for the result.
  // replace_disk() requires that the machine is off.
  DiskCopy copy_disk() const;
  void replace_disk(const DiskCopy& copy);
  void start_in_vain();  // the process ends before it has spoken with another member

  static constexpr const char* kDir = "/store";
  static constexpr const char* kLogDir = "/store/raft";

  // Runs `action` on the Raft core.
  template <typename Action>
  void control(Action action) {
    work([&] {
      action(member_->control());
      member_->process_ready();
    });
  }

 private:
  static constexpr std::size_t kLogSegmentBytes = 2048;

  // MemberHost
  void send(raft::Message message) override;
  void flush_engine() override;
  void state_unreadable(const Error& error) override;
  void health_changed(store::Health health, const std::string& reason) override;
  void noticed(const std::string& what) override;
  void stored(const std::vector<raft::Entry>& entries) override;
  void applied(const raft::Entry& entry, const store::State::Plan& plan) override;
  void installed(const store::Applied& applied) override;
  void history_changed(store::HistoryMark history) override;
  void moved() override;

  class WorldClock : public Clock {
   public:
    explicit WorldClock(Outside& outside) : outside_(outside) {}
    std::int64_t now_ms() const override { return outside_.now_us() / 1000 + jumped_ms_; }
    std::int64_t unix_ms() const override { return outside_.first_unix_ms() + now_ms(); }
    void jump(std::int64_t ms) { jumped_ms_ += ms; }
    void set_right() { jumped_ms_ = 0; }  // Call it only while the process is down.

   private:
    Outside& outside_;
    std::int64_t jumped_ms_ = 0;
  };

  void work(const std::function<void()>& what);
  void tick_once();
  store::MemberOptions draw_options(Time time);
  bool takes_requests() const;
  Result<void> meet_company();
  Result<void> check_log();
  void begin_company();
  template <typename Action>
  auto at_the_door(Action action);
  void fall();
  void refuse(const std::string& why);
  void check_release(const std::string& said) const;  // releases.cc
  void catch_up();
  void handle(Envelope envelope);
  bool receive_state(const Envelope& envelope);
  void recount();
  void report_read_error();
  void check_disk();
  void take_state();
  void watch_leader();
  void note(const std::string& what) const;

  // damage.cc
  bool damage_value();
  bool add_key();
  bool damage_row(store::Engine& engine);
  bool damage_log();
  void check_fall_back();

  const raft::MemberId id_;
  Outside& outside_;
  Checker* checker_;
  Random& random_;
  Flags flags_;
  std::vector<raft::MemberId> named_;  // the voters in its flags; force-alone changes only the directory
  WorldClock clock_;
  store::FaultEnv env_;
  std::shared_ptr<store::MemoryDisk> disk_;
  std::uint64_t data_id_ = 0;
  std::string cluster_;
  std::int64_t listens_until_us_ = 0;
  std::shared_ptr<FaultyEngine> engine_;
  std::unique_ptr<store::Member> member_;
  std::optional<Company> company_;
  std::uint64_t life_ = 0;
  Damage planted_ = Damage::kNone;
  bool lost_ = false;
  std::uint64_t failing_reads_ = 0;  // the engine reads that will fail at the next start
  bool read_failed_ = false;         // whether an engine read failed during the current work
  bool clean_ = true;                // the member did not crash in the middle of a write
  bool busy_ = false;
  bool paused_ = false;
  bool working_ = false;
  std::int64_t written_us_ = 0;  // the time that the current work has spent on disk writes
  std::deque<Envelope> inbox_;
  std::deque<std::unique_ptr<store::EngineCopy>> arrived_;  // the state copies of the envelopes in inbox_
  bool copy_spoiled_ = false;  // one of these copies, or an earlier one, was damaged
  int missed_ticks_ = 0;

  std::uint64_t checked_life_ = 0;
  std::uint64_t hash_ = 0;                     // the hash of the state, independent of how it was reached
  std::uint64_t revisions_hash_ = 0;           // the part of hash_ for revisions and sessions
  std::map<raft::Index, raft::Term> durable_;  // the terms of the durable entries after held_
  raft::Index known_commit_ = 0;
  raft::Index held_ = 0;  // everything up to here is in the state
  std::optional<store::RaftLog::Origin>
      copied_;  // the latest copy of a state, until check_fall_back() has tried it
  raft::Term led_ = 0;
  raft::Index reported_commit_ = 0;
  raft::Configuration configuration_before_;
};

std::string address_of(raft::MemberId id);

// Flips a significant bit in one row of a state. Returns that row, or null if no row is suitable.
store::EngineWrite* choose_row(std::vector<store::EngineBatch>* batches, Random& random);

}  // namespace coxswain::simulation
