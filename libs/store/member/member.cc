#include "libs/store/member/member.h"

#include <algorithm>

#include "libs/common/base/check.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

// The error for a refusal that is stored in the state.
Error refusal_error(std::string refusal) {
  if (refusal == kOldCopyRefusal) {
    refusal +=
        ". Keep the old folder named `store`: if this member has served clients since the copy was put back, "
        "only that folder has their writes";
  }
  return make_error(ErrorCode::kCorruption, std::move(refusal));
}

void prepare_next_term(const MemberOptions& options, raft::Raft& core) {
  if (options.raft.term_spread == 0) return;
  core.set_term_floor(raft::term_at(options.clock->unix_ms()),
                      options.fresh_random ? options.fresh_random() : 0);
}

// Returns the error for a store that is older than the file STORE records (note.h). `has` describes the
// store's last revision or log entry, and `noted` the recorded one.
Error older_than_noted(const std::string& has, const std::string& noted) {
  return make_error(
      ErrorCode::kInvalidArgument,
      "the store " + has + ", but this api-server had reached " + noted +
          ": the folder store is an old copy, and lacks acknowledged writes. Put the "
          "newest folder back, or restore a backup (coxctl store snapshot restore). If other members have "
          "the data, replace this one (coxctl store member replace). To go on with this copy nevertheless, "
          "delete the file STORE beside the folder, and restart all clients, because revisions are then "
          "used again");
}

}  // namespace

Member::Member(MemberOptions options, MemberHost& host)
    : options_(std::move(options)),
      host_(host),
      hub_(std::make_shared<Hub>(options_.limits.history_events, options_.limits.history_bytes)),
      history_(std::make_shared<History>(options_.engine)),
      writer_(options_.engine),
      proposals_(options_.raft.id,
                 raft::planted(raft::Mutant::kIncarnationReused) ? 1 : options_.incarnation),
      reads_(options_.raft.seed),
      check_(options_.checks) {
  COX_CHECK(options_.clock != nullptr && options_.engine != nullptr);
}

Member::~Member() = default;

Result<void> Member::start() {
  COX_ASSIGN_OR_RETURN(const std::string refusal, history_->refusal());
  if (!refusal.empty()) return refusal_error(refusal);
  COX_ASSIGN_OR_RETURN(applied_, history_->load(&state_));
  if (raft::planted(raft::Mutant::kSessionsForgotten)) applied_.sessions = {};
  level_ = group_level(state_.snapshot().index, options_.first_level);
  if (level_ > options_.level) return newer_level_error(level_, options_.level);
  history_->set_oldest(applied_.swept);
  hub_->start(history_, applied_.revision, applied_.compacted);
  if (applied_.configuration.voters.empty() || raft::planted(raft::Mutant::kConfigurationLostOnRestart))
    applied_.configuration = options_.initial;
  // A new log begins with an empty hard state. A log that an upgrade has converted has its own hard state.
  COX_ASSIGN_OR_RETURN(const bool copied, history_->copied());
  COX_ASSIGN_OR_RETURN(restored_, history_->restored());
  writer_.start(applied_.index, copied);
  writer_.set_durable(applied_.index);
  const RaftLog::Origin origin{applied_.index, applied_.term, {}, copied};
  auto opened =
      RaftLog::open({options_.env, options_.log_dir, options_.log_segment_bytes, options_.log_cache_bytes,
                     options_.spare_log_segments, options_.close_log_segments},
                    origin);
  if (!opened.ok()) return std::move(opened).error();
  const std::string noted_entry = "entry " + std::to_string(options_.noted_index);
  if ((*opened)->last_index() < options_.noted_index)
    return older_than_noted("ends at entry " + std::to_string((*opened)->last_index()), noted_entry);
  // An old copy of a former leader's log may reach the noted index with entries that were never committed. So
  // compare the term too.
  if (const auto term = (*opened)->term(options_.noted_index); term && *term < options_.noted_term)
    return older_than_noted("has " + noted_entry + " of term " + std::to_string(*term),
                            noted_entry + " of term " + std::to_string(options_.noted_term));
  log_ = std::move(opened).value();
  COX_RETURN_IF_ERROR(read_own_history());
  start_raft();
  COX_RETURN_IF_ERROR(try_process_ready());
  if (sole_voter()) (void)lead_alone();  // fails on a full disk; the member then serves only reads
  if (health_ == Health::kStopped) return make_error(ErrorCode::kIo, reason_);
  if (!raft::planted(raft::Mutant::kIncarnationReused))
    proposals_.raise_incarnation(applied_.sessions.incarnation(options_.raft.id));
  raise_revisions();
  care_for_level();  // A single member sets its level before another member can be added.
  write_state();
  compare_states();
  if (damaged()) return make_error(ErrorCode::kCorruption, damage_);
  // The only voter has now applied every write that it acknowledged. No other member can detect that its data
  // is an old copy, so compare with the noted revision.
  if (sole_voter() && applied_.index == log_->last_index() && restored_ == 0 &&
      applied_.revision < options_.noted_revision)
    return older_than_noted("ends at revision " + std::to_string(applied_.revision),
                            "revision " + std::to_string(options_.noted_revision));
  writer_.flush_at(options_.checkpoint_log_bytes);
  const std::int64_t now_ms = options_.clock->now_ms();
  upkeep_.start(applied_.revision, now_ms);
  check_.start(now_ms);
  return {};
}

void Member::close() {
  hub_->close();
  refuse_proposals(make_error(ErrorCode::kDeadlineExceeded, "the store is closing"));
  refuse_reads(make_error(ErrorCode::kUnavailable, "the store is closing"));
  if (log_ == nullptr || options_.env == nullptr || health_ != Health::kServing || writer_.behind()) return;
  // A flushed state and a short log make the next startup fast.
  if (options_.engine->flush().ok()) (void)log_->truncate_prefix(writer_.index());
}

// Starts the Raft core from the durable state and log. This happens at startup, and after a write failed on a
// full disk.
void Member::start_raft() {
  raised_term_ = began_history_term_ = 0;  // The commands logged in these terms may be lost.
  raft::HardState state = log_->hard_state();
  state.commit = std::min(std::max<raft::Index>(state.commit, applied_.index), log_->last_index());
  if (sole_voter()) {
    // With a single voter, every durable entry is committed, up to the next change of members.
    const std::vector<raft::Index> changes = log_->changes();
    const auto next = std::upper_bound(changes.begin(), changes.end(), applied_.index);
    const raft::Index alone = next == changes.end() ? log_->last_index() : *next;
    state.commit = raft::planted(raft::Mutant::kCommitLoweredAlone) ? alone : std::max(state.commit, alone);
  }
  raft_ = std::make_unique<raft::Raft>(options_.raft, static_cast<const raft::LogReader&>(*this),
                                       raft::Start{state, applied_.index, applied_.configuration});
  prepare_next_term(options_, *raft_);
  raft_->abstain(abstains_);
  raft_->yield(awaited_history_ != kUntoldHistory);
}

void Member::abstain(bool on) {
  abstains_ = on;
  raft_->abstain(on);
}

bool Member::sole_voter() const {
  const raft::Configuration& now = applied_.configuration;
  return now.voters == std::vector{options_.raft.id} && !now.joint();
}

// A group with one voter has a leader at once, which applies the rest of its log. Returns false if the disk
// is too full to record the election.
bool Member::lead_alone() {
  if (is_leader()) return true;
  raft_->campaign();
  return try_process_ready().ok() && is_leader();
}

void Member::step(std::vector<raft::Message> messages) {
  if (health_ == Health::kStopped) return;
  for (raft::Message& message : messages) {
    if (!take(&message)) continue;
    // This message may commit this member's history id. That must take effect before the next message, whose
    // sender may have a different history id.
    const bool may_settle = is_settled(message.history) && !is_settled(own_history_.mark());
    if (message.kind == raft::MessageKind::kHeartbeatReply)
      message.overtakes_entries = host_.sends_entries(message.from);
    if (message.kind == raft::MessageKind::kForward)
      take_forwarded(message);
    else if (message.kind == raft::MessageKind::kTransfer)
      transfer(message.context);
    else
      raft_->step(std::move(message));
    if (may_settle) process_ready();
    if (health_ == Health::kStopped) break;
  }
  process_ready();
  follow_new_leader();
}

raft::Message Member::message_to(raft::MemberId to, raft::MessageKind kind) const {
  raft::Message message;
  message.kind = kind;
  message.from = options_.raft.id;
  message.to = to;
  message.term = raft_->term();
  return message;
}

// The reminder is a heartbeat reply. Followers of earlier releases ignore that message.
void Member::remind(raft::MemberId to, raft::Index confirmed) {
  if (health_ == Health::kStopped) return;
  raft::Message message = message_to(to, raft::MessageKind::kHeartbeatReply);
  message.hint = confirmed;
  send(std::move(message));
}

void Member::hand_over(raft::MemberId to) {
  if (health_ == Health::kStopped) return;
  if (is_leader()) {
    transfer(to);
  } else if (raft_->leader() != raft::kNoMember) {
    raft::Message message = message_to(raft_->leader(), raft::MessageKind::kTransfer);
    message.context = to;
    send(std::move(message));
  }
  process_ready();
}

void Member::transfer(raft::MemberId to) {
  if (!is_leader()) return;
  if (to == raft::kNoMember) {
    std::pair<bool, raft::Index> best{false, 0};  // Prefer a responsive member, then the longest log.
    for (const auto& [id, progress] : raft_->progress()) {
      const std::pair found{progress.recently_active(), progress.match()};
      if (!raft_->configuration().is_voter(id) || found < best) continue;
      to = id;
      best = found;
    }
  }
  if (to != raft::kNoMember) (void)raft_->transfer_leadership(to);
}

raft::Outcome Member::change_members(const raft::Configuration& target) {
  if (health_ != Health::kServing || awaits_own_history()) return raft::Outcome::kBusy;
  const raft::Outcome outcome = raft_->propose_configuration(target);
  process_ready();
  return outcome;
}

void Member::report_unreachable(raft::MemberId id) {
  if (health_ == Health::kStopped) return;
  raft_->report_unreachable(id);
  process_ready();
}

void Member::report_state(raft::MemberId id, bool arrived) {
  if (health_ == Health::kStopped) return;
  raft_->report_snapshot(id, arrived);
  process_ready();
}

void Member::install(raft::Message message, std::unique_ptr<EngineCopy> copy) {
  if (!message.snapshot.has_value()) return;
  incoming_ = std::move(copy);
  std::vector<raft::Message> messages;
  messages.push_back(std::move(message));
  step(std::move(messages));
  incoming_.reset();
}

void Member::tick() {
  if (health_ == Health::kStopped) return;
  ++ticks_;
  leave_when_marked();
  if (health_ == Health::kStopped) return;
  prepare_next_term(options_, *raft_);
  raft_->tick();
  expire_waiting();
  ask_again(static_cast<std::uint64_t>(options_.raft.election_ticks));
  resend(static_cast<std::uint64_t>(options_.raft.election_ticks));
  step_aside();
  process_ready();
  follow_new_leader();
}

// The old leader may have lost requests of this member. So they are sent again as soon as there is a new
// leader.
void Member::follow_new_leader() {
  const std::pair leader{raft_->term(), raft_->leader()};
  const bool same = std::exchange(leader_, leader) == leader;
  if (same || health_ == Health::kStopped || raft_->leader() == raft::kNoMember) return;
  ask_again(0);
  resend(0);
  process_ready();
}

// While the leader cannot write its log, no member can write. Another leader may have free disk space.
void Member::step_aside() {
  if (health_ != Health::kReadOnly || !is_leader() || sole_voter()) return;
  if (ticks_ < aside_tick_) return;
  aside_tick_ = ticks_ + static_cast<std::uint64_t>(options_.raft.election_ticks);
  transfer(raft::kNoMember);
}

void Member::process_ready() {
  Result<void> done = try_process_ready();
  while (done.ok() && begin_own_history()) done = try_process_ready();
  if (done.ok()) return;
  if (health_ == Health::kStopped)
    refuse_proposals(make_error(ErrorCode::kDeadlineExceeded, done.error().message));
  else if (sole_voter())
    refuse_proposals(done.error());  // The proposals are in no log.
  // With several voters, another member's log may have the proposals, so they are resent instead of refused.
}

// Changes the health of this member after a failure of the log. Returns the error for callers.
Result<void> Member::log_outcome(const Result<void>& outcome) {
  if (outcome.ok()) return {};
  if (outcome.error().code != ErrorCode::kResourceExhausted)
    return make_error(ErrorCode::kDeadlineExceeded, stop(outcome.error()));
  Error refusal =
      make_error(ErrorCode::kResourceExhausted, "the log cannot grow: " + outcome.error().message);
  set_health(Health::kReadOnly, refusal.message);
  upkeep_.log_is_full(options_.clock->now_ms());
  return refusal;
}

Error Member::forgetful_group_error() const {
  const std::string self = std::to_string(options_.raft.id), leader = std::to_string(raft_->leader());
  return make_error(
      ErrorCode::kCorruption,
      "member " + self + " has committed writes that member " + leader +
          ", the leader, does not have: some members have forgotten what they acknowledged (an old copy of a "
          "data directory was used, or data was deleted). Nothing was changed here. To continue with the "
          "data of member " +
          leader + ": coxctl store member replace " + self +
          ", which keeps this directory beside the new one. To continue with the data of member " + self +
          ": stop all api-servers, then run coxctl store member force-alone on the machine of this member");
}

// Sends, stores, applies and answers until the Raft core has nothing more to do. After an error, either the
// log has none of the new entries, or this member has stopped.
Result<void> Member::try_process_ready() {
  if (health_ == Health::kStopped) return make_error(ErrorCode::kUnavailable, reason_);
  host_.moved();
  if (raft_->has_lost_entries()) {
    // Store the refusal, because only the current leader may know of the lost entries. Otherwise, this member
    // would vote with its old log after a restart.
    const std::string reason(kOldCopyRefusal);
    refuse_next_start(reason);
    return make_error(ErrorCode::kDeadlineExceeded, stop(refusal_error(reason)));
  }
  if (raft_->group_forgot()) return make_error(ErrorCode::kDeadlineExceeded, stop(forgetful_group_error()));
  while (raft_->has_ready()) {
    raft::Ready ready = raft_->ready();
    const bool empty = !ready.must_sync && !ready.hard_state.has_value() && ready.committed.empty() &&
                       ready.reads.empty() && ready.messages.empty() && ready.after_persist.empty();
    // An empty Ready means that there are committed entries which the log cannot return.
    if (empty && !log_->starved().empty()) {  // No file can be opened now, but a retry may succeed.
      (void)log_outcome(make_error(ErrorCode::kResourceExhausted, log_->starved()));
      return make_error(ErrorCode::kDeadlineExceeded, reason_);  // the entries are in the log
    }
    if (empty) return log_outcome(make_error(ErrorCode::kIo, "the log cannot be read"));
    for (raft::Message& message : ready.messages) send(std::move(message));
    if (Result<void> stored = store(ready); !stored.ok()) {
      // The Raft core believes that the entries were written. So it is replaced by a new core, which reads
      // the log.
      if (health_ != Health::kStopped) start_raft();
      return stored;
    }
    for (raft::Message& message : ready.after_persist) send(std::move(message));
    COX_RETURN_IF_ERROR(apply(ready));
    raft_->advance(ready);
    log_->forget(applied_.index);
    host_.moved();
  }
  return {};
}

Result<void> Member::store(const raft::Ready& ready) {
  if (!ready.must_sync) return {};
  if (ready.snapshot.has_value()) COX_RETURN_IF_ERROR(adopt(*ready.snapshot));
  std::size_t bytes = 0;
  for (const raft::Entry& entry : ready.entries) bytes += raft::payload_bytes(entry);
  const raft::Index change = raft::planted(raft::Mutant::kCommitNotPersisted) ? 0 : ready.change;
  Result<void> stored = log_->reserve(RaftLog::bytes_for(ready.entries.size() + (change != 0), bytes));
  if (stored.ok()) stored = log_->append(ready.hard_state, ready.entries, change);
  if (stored.ok() && !raft::planted(raft::Mutant::kLogNotSynced)) stored = log_->sync();
  COX_RETURN_IF_ERROR(log_outcome(stored));
  if (options_.new_history != 0) {  // 0 means that there are no other members.
    own_history_.stored(ready.entries);
    note_own_history();
  }
  host_.stored(ready.entries);
  return {};
}

std::string Member::stop(const Error& cause) {
  const bool disk = cause.code != ErrorCode::kCorruption && cause.code != ErrorCode::kInvalidArgument;
  std::string reason =
      !disk ? "this member has stopped: " + cause.message
            : "the log failed and this member has stopped; check the disk, then restart it: " + cause.message;
  needs_restart_ = disk;  // A restart can help only after a disk error.
  set_health(Health::kStopped, reason);
  return reason;
}

void Member::set_health(Health health, std::string reason) {
  if (health_ == Health::kStopped) return;
  health_ = health;
  reason_ = std::move(reason);
  host_.health_changed(health_, reason_);
}

}  // namespace coxswain::store
