// A store that is served by a member (member.h): the mailbox, the threads and the reads. One thread commits
// everything that arrived during the last fsync as one group. Another thread flushes the engine.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "libs/store/change_flags.h"
#include "libs/store/health.h"
#include "libs/store/member/member.h"
#include "libs/store/membership/member_care.h"
#include "libs/store/membership/members.h"
#include "libs/store/membership/roster.h"
#include "libs/store/pipeline.h"
#include "libs/store/replica/disk_damage.h"
#include "libs/store/replica/room_keeper.h"
#include "libs/store/replica/transport.h"

namespace coxswain::store {

class DiskCheck;

struct ReplicaOptions {
  MemberOptions member;
  std::unique_ptr<Transport> transport;  // null: a group of one
  std::int64_t tick_ms = 100;            // an election time-out is MemberOptions::raft.election_ticks ticks
  std::unique_ptr<FileLock> lock;        // held as long as the replica lives
  std::shared_ptr<BallastEnv> ballast;   // `member.env`, if it reserves disk space
  std::string cluster_id;
  MemberRecord self;                  // this member's record; the role in it is ignored
  std::shared_ptr<Roster> roster;     // kept up to date; null: a group of one
  std::set<raft::MemberId> founders;  // the other initial members; empty: the group already existed
  std::function<bool()> may_introduce = [] { return true; };  // false while this member may be a copy
  std::int64_t founding_ms = 0;  // how long an empty member waits for `founders`; 0: no limit
  // Called on the replica's thread when the member list changes.
  std::function<void(const std::vector<MemberRecord>&)> on_members;
  std::function<void(const std::string&)>
      on_removed;  // this member was removed; called once, on the replica's thread
  // Called on the replica's thread with one line for the log.
  std::function<void(const std::string&)> on_event;
};

Result<std::unique_ptr<Store>> open_replica(ReplicaOptions options);

inline constexpr const char* kDiskHangs =
    "the store of this api-server has not answered for 5 s: its disk hangs, or it loads the data of another "
    "member";

class Replica : public Store,
                public StoreAdmin,
                public HealthReport,
                public Pipeline,
                public ChangeFlags,
                private MemberHost,
                private Transport::Receiver {
 public:
  explicit Replica(ReplicaOptions options);
  ~Replica() override;
  Result<void> start();  // Recovers the data and begins to serve. Call it once.

  Result<EntryPtr> get(std::string_view key, Revision revision) const override;
  Result<RangeResult> range(const RangeRequest& request) const override;
  std::int64_t count(std::string_view prefix) const override;
  void txn(Txn txn, TxnDone done) override;
  Result<std::unique_ptr<Watcher>> watch(std::string_view prefix, Revision after) override;
  Result<void> compact(Revision revision) override;
  void barrier(BarrierDone done) override;
  Revision revision() const override;
  Stats stats() const override;
  ChangeFlag change_flag(std::string_view key) override { return hub_->change_flag(key); }
  StoreHealth health() const override;
  std::uint64_t data_bytes_of(const std::vector<std::string>& prefixes) const override;
  bool can_pipeline(std::string_view key) const override;
  void txn_after(Dependencies dependencies, Txn txn, TxnDone done) override;

  GroupStatus status() const override;
  void add_member(std::string name, std::string peer_address, MemberDone done) override;
  void promote_member(std::uint64_t id, MemberDone done) override;
  void remove_member(std::uint64_t id, MemberDone done) override;
  void replace_member(std::uint64_t id, MemberDone done) override;
  void transfer_leader(std::uint64_t id, LeaderDone done) override;
  void check_states(CheckDone done) override;
  Result<std::unique_ptr<EngineImage>> image() const override;

  struct Group {
    raft::MemberId leader = raft::kNoMember;  // the leader known to this member
    raft::Role role = raft::Role::kFollower;
    raft::Term term = 0;
    raft::Index last = 0;
    raft::Index committed = 0;
    raft::Index applied = 0;
    raft::Term applied_term = 0;
    raft::Index log_first = 0;  // the oldest entry that it can send
    raft::Configuration members;
    std::map<raft::MemberId, raft::Index> match;  // each member's match index; set only on the leader
  };
  Group group() const;
  // Transfers leadership if this member is the leader. Call it before closing, so that no client waits for an
  // election.
  void hand_over(raft::MemberId to = raft::kNoMember);

 private:
  using Batch = std::vector<Member::Proposal>;
  struct Incoming {
    raft::Message message;
    std::unique_ptr<EngineCopy> copy;
  };
  struct Report {
    raft::MemberId id = raft::kNoMember;
    std::optional<bool> state_arrived;  // nullopt: the member is unreachable
  };
  struct Mail {
    Batch proposals;
    std::vector<raft::Message> messages;
    std::vector<Incoming> states;
    std::vector<BarrierDone> barriers;
    std::vector<Report> reports;
    std::optional<Result<void>> flushed;
    std::optional<raft::MemberId> hand_over;
    bool empty() const {
      return proposals.empty() && messages.empty() && states.empty() && barriers.empty() && reports.empty() &&
             !flushed.has_value() && !hand_over.has_value();
    }
  };

  // The MemberHost interface, called on the replica's thread and from start().
  void send(raft::Message message) override;
  bool sends_entries(raft::MemberId to) override {
    return transport_ != nullptr && transport_->sends_entries(to);
  }
  void flush_engine() override;
  void health_changed(Health health, const std::string& reason) override;
  void installed(const Applied& applied) override;
  void history_changed(HistoryMark history) override;
  void noticed(const std::string& what) override;
  void state_unreadable(const Error& error) override { disk_damage_->record(error); }

  // The Transport::Receiver interface, called on the transport's threads.
  void receive(raft::Message message) override;
  Result<std::unique_ptr<EngineCopy>> start_copy() override;
  void receive_state(raft::Message message, std::unique_ptr<EngineCopy> copy) override;
  void unreachable(raft::MemberId id) override;
  void state_sent(raft::MemberId id, bool arrived) override;

  // Any thread.
  void submit(Txn txn, TxnDone done,
              std::shared_ptr<const Dependencies> dependencies =
                  nullptr);  // also for the records that a member writes about itself
  void enqueue(Member::Proposal proposal);
  void announce(std::unique_lock<std::mutex>& lock, std::size_t queued);
  void leave();
  // Whether the replica's thread has been blocked on its disk for seconds. mutex_ must be held.
  bool hangs() const;
  // Refuses the requests that the blocked thread has not taken yet. Each new request calls it.
  void refuse_waiting();

  // admin.cc: any thread
  using MemberPlan = std::function<Result<MemberChange>(const MemberList&, const raft::Configuration&)>;
  void change_member(MemberPlan plan, int attempts, MemberDone done);
  void await_member(MemberRecord record, MemberDone done);
  std::string why_no_leader() const;
  std::string why_not_serving() const;  // empty if the member serves
  Result<void> check_readable() const;

  // admin.cc: the replica's thread
  void answer_members();
  void answer_leaders();
  void refuse_admin();

  // disk_care.cc: the replica's thread
  void send_state(raft::Message message);
  void care_for_disk();
  void check_disk();
  void repair_disk();
  void erase_old_versions();
  void check_disk_before_exit();

  // room_care.cc: the replica's thread
  static RoomKeeper::Options room_options(const ReplicaOptions& options);
  void look_at_room();
  void tell_room(const std::string& reason);
  void forget_room_of_lost(raft::MemberId id);
  void refuse_for_room(Batch* proposals);

  std::unique_ptr<MemberCare> care_of_members(ReplicaOptions options);
  void run();  // the replica's thread
  Mail take();
  Batch take_proposals();  // mutex_ held
  void work(Mail mail);
  void tick();
  void publish_standing();
  void try_to_read();
  void tell_leader();
  void publish_status();
  void publish_match(const std::map<raft::MemberId, raft::Progress>& progress);  // mutex_ held

  void run_flushes();  // the flush thread

  const std::unique_ptr<FileLock> lock_;
  const std::shared_ptr<Engine> engine_;
  const StoreLimits limits_;
  const std::vector<std::string> vital_keys_;  // the vital keys in `limits_`, plus the store's own keys
  const std::uint64_t max_data_bytes_;
  RoomKeeper keeper_;            // This and the following fields belong to the replica's thread.
  Room room_ = Room::kEnough;    // the group's free space, which decides which writes are accepted
  std::int64_t look_at_ms_ = 0;  // the earliest time of the next check
  std::int64_t tell_room_at_ms_ = 0;
  std::int64_t forget_room_at_ms_ = 0;
  std::int64_t refused_at_ms_ = 0;  // when new data was last refused
  bool told_full_ = false;
  const bool durable_;
  const std::unique_ptr<Transport> transport_;
  const std::int64_t tick_ms_;
  const std::string cluster_id_;
  const Level first_level_;  // MemberOptions::first_level
  const MemberRecord self_;
  const std::shared_ptr<Roster> roster_;
  const std::function<void(const std::string&)> on_event_;
  Clock& clock_;
  std::int64_t tick_at_ms_ = 0;                   // used only by the replica's thread
  raft::MemberId told_leader_ = raft::kNoMember;  // used only by the replica's thread
  bool reading_ = false;  // Whether a read of try_to_read() is in flight. Used only by the replica's thread.
  // The earliest time of the next read of try_to_read(). Used only by the replica's thread.
  std::int64_t read_at_ms_ = 0;
  std::atomic<bool> alone_{false};     // no other member can write: this one is the only voter, and it leads
  std::atomic<bool> damaged_{false};   // the state must not be read; `reason_` says why
  std::atomic<bool> withheld_{false};  // the state is not the cluster's; `why_withheld_` says why
  Member member_;                      // Used only by the replica's thread, except for its thread-safe parts.
  const std::unique_ptr<MemberCare> care_;  // Used only by the replica's thread. Null in a group of one.
  const State& state_;
  const std::shared_ptr<Hub> hub_;
  const std::shared_ptr<const History> history_;
  const std::shared_ptr<DiskDamage> disk_damage_ = std::make_shared<DiskDamage>();
  std::atomic<bool> restart_is_safe_{false};  // the state could be read after the member had stopped
  std::unique_ptr<DiskCheck> disk_check_;     // This and the following fields belong to the replica's thread.
  std::int64_t disk_check_at_ms_ = 0;
  bool checks_for_restart_ = false;
  std::int64_t repair_at_ms_ = 0;  // the earliest time of the next repair
  Revision erasing_ = 0;           // the request (erasure.h) for which the log was retired
  bool merges_to_erase_ = false;   // the merge for that request has begun
  std::int64_t erase_at_ms_ = 0;   // the earliest time of the next step

  mutable std::mutex mutex_;  // guards the rest
  std::condition_variable arrived_;
  Mail mail_;
  std::int64_t round_ms_ = 0;  // when the replica's thread last read its mailbox, by the system clock
  mutable std::int64_t found_late_ms_ = 0;  // when hangs() first found the latest late round
  std::size_t queued_bytes_ = 0;            // the size of the queued proposals
  std::size_t message_bytes_ = 0;           // the size of the queued messages
  bool stopping_ = false;
  Health health_ = Health::kServing;
  std::string reason_;
  Checks checks_;
  std::int64_t log_bytes_ = 0;
  std::string room_reason_;   // why new data is refused; empty if it is accepted
  std::string abstains_;      // why this member may not vote or lead; empty if it may
  std::string why_withheld_;  // MemberCare::why_not_to_read()
  std::string no_reads_;      // why linearizable reads fail here; empty if they work
  bool needs_restart_ = false;
  std::condition_variable flush_wanted_;
  bool flushing_ = false;  // a flush was requested and has not finished
  Group group_;
  struct MemberWait {
    MemberRecord record;
    MemberDone done;
    std::int64_t until_ms = 0;
    raft::Index settled = 0;  // the index by which the change had taken effect locally; 0: not yet
  };
  struct LeaderWait {
    std::uint64_t id = 0;      // 0: any other member
    std::uint64_t before = 0;  // the previous leader
    LeaderDone done;
    std::int64_t until_ms = 0;
    std::int64_t repeat_at_ms = 0;
  };
  std::vector<MemberWait> member_waits_;
  std::vector<LeaderWait> leader_waits_;

  std::thread thread_;
  std::thread flush_thread_;
};

}  // namespace coxswain::store
