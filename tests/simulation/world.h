// One run: members, a network, clients and faults (accidents) under one virtual clock, all drawn from one
// seed.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <queue>
#include <set>
#include <string>
#include <vector>

#include "tests/simulation/checker.h"
#include "tests/simulation/member.h"
#include "tests/simulation/restores.h"

namespace coxswain::simulation {

struct Summary {
  std::int64_t virtual_ms = 0;
  std::size_t events = 0;
  std::size_t writes = 0;
  std::size_t reads = 0;
  std::size_t unknown = 0;
  std::size_t crashes = 0;
  std::size_t partitions = 0;
  std::size_t changes = 0;
  std::size_t snapshots = 0;
  std::size_t watched = 0;
  std::size_t damages = 0;
  std::size_t lost = 0;          // members that refuse to start because of damage
  std::size_t unrepairable = 0;  // runs in which the lost members leave no quorum
  std::size_t forgotten = 0;     // disks that were lost, or replaced by an old copy
  std::size_t restores = 0;
  std::size_t lost_logs = 0;
  std::size_t strays = 0;  // members that ran with a different history than the cluster's
  std::size_t forced = 0;  // uses of force-alone

  Summary& operator+=(const Summary& other);
};

// The operator scenario that follows the accidents of a run (stories.cc).
enum class Story {
  kNone,
  kOldSoleVoter,
  kLoneFounder,
  kCopyOfRunningMember,
  kLostMajority,
  kRestoreBesideOldData,
  kFallsBehind,  // A member or a watcher falls behind.
  kCount,
};

class World : private Outside {
 public:
  // `restoration` must outlive the world. If it is null, the members start with empty disks.
  World(std::uint64_t seed, bool verbose, const Restoration* restoration = nullptr,
        Story story = Story::kNone);
  ~World() override;
  Summary run();  // throws Violation
  const Checker& checker() const { return *checker_; }

 private:
  struct ScheduledEvent {
    std::int64_t at = 0;
    std::uint64_t order = 0;
    mutable std::function<void()> what;
    bool operator>(const ScheduledEvent& other) const {
      return at != other.at ? at > other.at : order > other.order;
    }
  };
  struct Client {
    std::size_t operation = 0;
    bool waiting = false;
    raft::MemberId target = 0;
    std::map<std::string, store::Revision> seen;
  };

  // The Outside interface
  std::int64_t now_us() const override { return now_; }
  std::int64_t first_unix_ms() const override;
  bool verbose() const override { return verbose_; }
  void note(const std::string& what) override;
  void send(Envelope envelope, std::int64_t later_us) override;
  std::int64_t disk_us(raft::MemberId id) override;
  void wake_at(raft::MemberId id, std::uint64_t life, std::int64_t later_us) override;
  void flush_at(raft::MemberId id, std::uint64_t life, std::int64_t later_us) override;
  void damage_rows(raft::MemberId from, std::vector<store::EngineBatch>* rows) override;
  bool spoils_copy() override { return !calm_ && damage_ && chance(0.1); }
  Knowledge knowledge(raft::MemberId id) const override;
  bool handshakes() const override { return handshakes_ && !without_group_; }
  bool drops_records() const override { return drops_records_; }
  bool tells_story() const override { return story_ != Story::kNone; }
  bool room_is_scarce() const override { return seed_ % 16 >= 14; }
  void found_forgetful_group(raft::MemberId id, const std::string& said) override;
  void removed(raft::MemberId id) override;
  void fell(raft::MemberId id) override;
  void state_not_sent(raft::MemberId from, raft::MemberId to) override;
  void leads(raft::MemberId id) override;
  void committed(raft::MemberId id, raft::Index index) override;
  void voter_left(raft::MemberId leader, const raft::Entry& entry, const raft::Configuration& after) override;
  void finished(std::size_t operation, bool done, store::Revision revision, bool wrote,
                std::string value) override;

  void at(std::int64_t delay_us, std::function<void()> what);
  void run_until(std::int64_t end_us);
  bool chance(double probability) { return random_->unit() < probability; }
  std::int64_t between(std::int64_t low, std::int64_t high);
  raft::MemberId any_member();
  Member* member(raft::MemberId id) { return members_.at(id).get(); }
  Member* leader();
  bool reachable(raft::MemberId from, raft::MemberId to) const { return cut_.count({from, to}) == 0; }

  void tick(raft::MemberId id);
  void check_clients() const;
  void transmit(Envelope envelope, std::int64_t later_us);
  void report_snapshot(raft::MemberId from, raft::MemberId to, bool sent);
  void report_unreachable(raft::MemberId by, raft::MemberId id);
  void watch_leaders(raft::MemberId id);

  // clients.cc
  void client_step(std::size_t client);
  void start_operation(std::size_t client);
  raft::MemberId next_of_group();
  void time_out(std::size_t client, std::size_t operation);

  // viewers.cc
  struct Viewer {
    std::string prefix;
    store::Revision position = 0;  // the last revision that the viewer has seen; 0: it must list first
    raft::MemberId at = 0;
    std::uint64_t life = 0;
    std::unique_ptr<store::Watcher> watcher;
    std::shared_ptr<bool> woken;  // set by the watcher's wake-up callback; null if there is no callback
  };
  void view(std::size_t viewer);
  bool connect(Viewer* viewer);
  void read_history();

  // restores.cc
  void view_from_before(std::size_t viewer);

  // accidents.cc
  struct Accident {
    std::uint64_t weight = 0;
    std::function<void()> what;
  };
  void draw_mixture();
  void accident();
  void crash(raft::MemberId id);
  void crash_writing(raft::MemberId id);
  void crash_one();
  void crash_leader();
  void power_cut();
  void isolate_leader_with_one_follower();
  void cut_leader_with_late_mail();
  void end_reign(raft::MemberId id);
  void change_members_and_cut();
  void flush_one();
  void hand_over();
  void campaign_one();
  void isolate_leader();
  void partition();
  void cut_one_way();
  void change_members();
  void pause_one();
  void disturb_network();
  void slow_disk();
  void break_disk();
  void break_whole_disk();
  void fail_reads();
  void forget_commit_of_changes(const raft::Message& message);
  void fill_disk();
  void break_connections(raft::MemberId id);
  void heal();
  void settle();
  void add_member(raft::MemberId id, const raft::Configuration& initial = {});
  void jump_clock();
  void tick_in_bursts();
  void stop_ticks();

  // clocks.cc
  void set_clock_back();
  void restart(raft::MemberId id, Member::Time time);
  void write_through(raft::MemberId id);

  // releases.cc
  void draw_releases();
  void begin_badly();
  void upgrade(raft::MemberId id);
  void upgrade_one();

  // repair.cc
  void plant_damage();
  bool damage_is_about() const;
  void replace_lost();
  bool repairable() const;
  bool everything_works(std::size_t first_operation);
  [[noreturn]] void fail_progress(const std::string& what) const;
  std::string describe_members() const;

  // handshakes.cc
  struct Line {  // a connection between two members, open or closed
    bool open = false;
    std::int64_t retry_at = 0;
    std::uint64_t from_life = 0, to_life = 0;
    store::DataLife said;
  };
  void call_others(raft::MemberId id);
  bool call(raft::MemberId from, raft::MemberId to, Line* line);
  void check_refusal(raft::MemberId who, raft::MemberId by, const Error& error) const;
  bool lets_through(const Envelope& envelope);
  void close_connections(raft::MemberId id);
  bool is_known_to_all(raft::MemberId id, std::uint64_t since_start);
  bool may_forget(raft::MemberId id);
  void forget(raft::MemberId id, const DiskCopy& disk);
  void lose_disk();
  void put_old_copy_back();
  void start_copy_beside();
  void change_list();
  void remove_beside_slow_voter();
  void add_with_wrong_flags();
  void replace_forgetful();
  void lose_most_disks();

  // live_copy.cc
  void put_live_copy_back();
  void put_recorded_copy_back();
  void elect_once_more(raft::MemberId one, raft::MemberId other);
  void return_to_forgetful_group(raft::MemberId keeper, const std::vector<raft::MemberId>& others);

  // lost_logs.cc
  void lose_log();
  void lose_log_of(raft::MemberId id, LogLoss loss, const store::FaultEnv::Files& earlier);

  // operator.cc
  void wait_for(const std::string& what, const std::function<bool()>& is_true);
  bool list_is_settled();
  void shape_group(std::size_t voters, std::size_t learners, raft::MemberId kept = raft::kNoMember);
  bool change_shape(std::size_t voters, std::size_t learners, raft::MemberId kept);
  void await_writes();
  void replace(raft::MemberId id);
  void switch_on(raft::MemberId id);
  void reuse(raft::MemberId id, const Flags& flags);
  void make_stray(raft::MemberId id);
  void end_cluster();
  void begin_cluster(const Snapshot& snapshot, bool ends_all_watches);
  void force_alone(raft::MemberId survivor, store::Revision needed);
  store::Revision revision_on_disk(raft::MemberId id);
  raft::MemberId any_of(const std::vector<raft::MemberId>& ids) { return ids[random_->below(ids.size())]; }

  // stories.cc
  void begin_without_group();
  void move_term_ahead();
  void tell_story();
  void put_sole_voter_back();
  void miss_changes_of_members();
  void lose_disk_of_lone_founder();
  void lose_majority();
  void start_old_members(const std::vector<raft::MemberId>& old);
  void restore_beside_old_data();
  void lose_restored_disk(const std::vector<raft::MemberId>& first, raft::MemberId late);

  // slow_watchers.cc
  raft::MemberId quiet_follower();
  void fall_behind(raft::MemberId id, bool with_events);
  void read_all(store::Watcher& watcher, store::Revision* position);
  void watch_across_copy();
  void watch_during_copy();

  // shrink.cc
  void shrink();
  bool remove_one();
  raft::MemberId removed_from(const raft::Configuration& group, raft::Index since, raft::MemberId led);
  raft::Configuration await_answer(const raft::Configuration& before);
  void destroy(raft::MemberId id);
  // Runs until `what` is true; returns false on a time-out. The default step is shorter than a disk write.
  bool comes_true(const std::function<bool()>& what, std::int64_t step_us = 200);
  void wait_until_everything_works(const std::string& who);

  const std::uint64_t seed_;
  const bool verbose_;
  const Restoration* const restoration_;
  const Story story_;
  std::unique_ptr<Random> random_;
  // Newer kinds of faults use a separate random generator, so that old seeds still reproduce the same runs.
  const std::unique_ptr<Random> later_random_ = seeded_random(~seed_);
  std::int64_t now_ = 0;
  std::uint64_t order_ = 0;
  std::priority_queue<ScheduledEvent, std::vector<ScheduledEvent>, std::greater<>> agenda_;
  std::list<Checker> checkers_{1};         // one checker for each history in this world
  Checker* checker_ = &checkers_.front();  // the checker of the cluster that clients must see
  std::size_t first_of_cluster_ = 0;       // earlier operations went to a cluster that was given up
  Summary summary_;
  std::map<raft::MemberId, std::unique_ptr<Member>> members_;
  std::map<raft::MemberId, std::int64_t> tick_us_;  // clocks run at different speeds
  // The time of the last message, keyed by (to, from).
  std::map<std::pair<raft::MemberId, raft::MemberId>, std::int64_t> heard_;
  struct Reign {
    std::int64_t since = 0;
    raft::Configuration configuration;
  };
  // Each leader's current period without a pause or a configuration change.
  std::map<raft::MemberId, Reign> reigns_;
  std::set<std::pair<raft::MemberId, raft::MemberId>> cut_;  // the cut links, as (from, to)
  std::map<raft::MemberId, std::int64_t> disk_us_;
  double loss_ = 0;
  double duplication_ = 0;
  std::int64_t delay_us_ = 2000;
  double torn_tail_ = 0;       // chance of a crash while a member replaces an earlier leader's entries
  double short_reign_ = 0;     // chance that a new leader crashes at once
  bool torn_changes_ = false;  // members crash while they write two membership changes at once
  std::int64_t patience_us_ = 400'000;  // how long clients wait for an answer
  std::int64_t late_most_us_ = 3'000'000;
  double noticed_ = 0;  // chance that a member notices a broken connection
  double late_ = 0;     // chance that a message arrives very late
  std::vector<Operation> operations_;
  std::vector<Client> clients_;
  std::vector<Viewer> viewers_;
  std::vector<Viewer> old_viewers_;  // viewers from before the restore
  std::vector<Accident> accidents_;
  bool damage_ = false;  // bits flip in this run
  raft::MemberId next_id_ = 101;
  std::map<raft::MemberId, std::int64_t> no_ticks_until_;
  std::int64_t pause_us_ = 0;               // the longest pause between two accidents
  bool calm_ = false;                       // true in the final phase, which has no accidents
  raft::MemberId asked_ = raft::kNoMember;  // the member that clients asked last while calm_
  std::set<raft::MemberId> wrote_;          // members through which a write succeeded while calm_
  bool histories_ = false;                  // see Knowledge::histories
  bool mixed_ = false;                      // whether the run began with members of two releases
  std::set<raft::MemberId> older_;          // the members that still run the older release
  std::set<raft::MemberId> destroyed_;      // members that are not restarted
  bool clock_goes_back_ = false;
  raft::MemberId forwards_held_ = raft::kNoMember;  // the member whose forwarded writes are held back
  std::vector<Envelope> held_forwards_;             // the writes that are held back
  bool handshakes_ = false;
  std::map<std::pair<raft::MemberId, raft::MemberId>, Line> lines_;  // keyed by (from, to)
  raft::MemberId forgetful_ = raft::kNoMember;  // the member that has lost acknowledged writes
  std::set<raft::MemberId> witnesses_;          // the members that must notice that loss
  bool all_may_forget_ = false;
  std::optional<std::pair<raft::MemberId, DiskCopy>> copy_;  // a disk copy for a later rollback
  bool without_group_ = false;            // whether member 1 is still a standalone api-server
  std::optional<DiskCopy> before_group_;  // member 1's disk from just before it became a group member
  std::set<raft::MemberId> strays_;       // members whose history may differ from the cluster's
  std::set<raft::MemberId> hidden_;       // members that no client can reach
  raft::MemberId slowly_removed_ = raft::kNoMember;
  bool clients_rest_ = false;
  bool drops_records_ = false;
  raft::MemberId remembers_ = raft::kNoMember;  // the member with writes that the others have lost
  std::set<raft::MemberId> objectors_;          // members that stopped because a leader lacks their writes
};

}  // namespace coxswain::simulation
