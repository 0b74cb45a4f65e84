#include "tests/simulation/member.h"

#include <algorithm>

#include "libs/common/base/check.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::simulation {
namespace {

constexpr raft::Term kTermSpread = 100'000;  // one election time-out

constexpr std::size_t kInbox = 4096;

std::uint64_t hash_of(const store::Entry& entry) {
  return hash_bytes(std::string(entry.key) + "=" + std::string(entry.value) + "@" +
                    std::to_string(entry.create_revision) + "," + std::to_string(entry.mod_revision) + "," +
                    std::to_string(entry.version));
}

// Hashes the parts of the state that belong to no key.
std::uint64_t hash_of(store::Revision revision, store::Revision compacted, const store::Sessions& sessions) {
  return hash_bytes(sessions.encode() + std::to_string(revision) + "/" + std::to_string(compacted));
}

std::uint64_t hash_of(const store::State& state, const store::Sessions& sessions) {
  const store::State::Snapshot now = state.snapshot();
  store::RangeResult all;
  store::read_range(now.index, {}, {}, &all);
  std::uint64_t hash = hash_of(now.revision, now.compacted, sessions);
  for (const store::EntryPtr& entry : all.entries) hash ^= hash_of(*entry);
  return hash;
}

// The configuration is hashed too, because members with a wrong list of voters could elect their own leader.
std::uint64_t hash_of(const raft::Configuration& members) {
  return hash_bytes(raft::encode_configuration(members));
}

bool loses_voter(const raft::Configuration& before, const raft::Configuration& after) {
  return std::ranges::any_of(before.members(),
                             [&](raft::MemberId id) { return before.is_voter(id) && !after.is_voter(id); });
}

// Builds with planted bugs inject bad disk blocks only for bugs in the repair code. Otherwise, repairs would
// alter the runs, and the seeds in mutants.txt might no longer find their bugs.
bool has_bad_blocks() {
#ifdef COXSWAIN_MUTANTS
  return planted(raft::Mutant::kRepairClaimsHistory) || planted(raft::Mutant::kRepairKeepsWatchers);
#else
  return true;
#endif
}

}  // namespace

Member::Member(raft::MemberId id, const Flags& flags, Outside& outside, Checker& checker, Random& random)
    : id_(id),
      outside_(outside),
      checker_(&checker),
      random_(random),
      flags_(flags),
      named_(flags.initial.voters),
      clock_(outside),
      env_(random.next(), random.below(2) == 0 ? 64 : 512),
      disk_(store::make_memory_disk()) {}

Member::~Member() = default;

void Member::set_flags(const Flags& flags) {
  flags_ = flags;
  named_ = flags.initial.voters;
}

store::MemberOptions Member::draw_options(Time time) {
  store::MemberOptions options;
  options.raft.id = id_;
  options.raft.seed = random_.next();
  options.raft.flow = {1 + random_.below(8), 4096};
  // Some members send one entry per message, so that a quorum may have one entry and not the next (figure 8
  // of the Raft paper).
  options.raft.max_message_bytes = random_.below(2) == 0 ? 1 : 300;
  options.raft.max_apply_bytes = 500;
  options.raft.max_uncommitted_bytes = 20'000;
#ifdef COXSWAIN_MUTANTS
  options.raft.heeds_commits = outside_.handshakes();  // Only runs with handshakes need this rule.
  // No planted bug concerns closing records. Their writes would alter the runs of the seeds in mutants.txt.
  options.close_log_segments = outside_.tells_story();
#else
  // Mixes time-based terms with the consecutive terms of earlier releases. Planted election bugs need equal
  // terms.
  options.raft.term_spread = options.raft.seed % 2 == 0 ? kTermSpread : 0;
#endif
  if (outside_.tells_story()) options.raft.term_spread = kTermSpread;
  options.initial = flags_.initial;
  options.level = outside_.knowledge(id_).level;
  options.first_level = outside_.knowledge(id_).first_level;
  if (outside_.knowledge(id_).histories)
    options.new_history = store::make_history_number(options.raft.seed ^ (id_ << 32 | life_));
  // Derive the incarnation from the clock, as a real process does. The clock may have been ahead for an
  // earlier process, and corrected since.
  if (random_.below(4) == 0 || time == Time::kRight) clock_.set_right();
  if (time == Time::kAhead) clock_.jump(3'600'000);
  options.incarnation = static_cast<std::uint64_t>(clock_.unix_ms() + 1) << 20 | (life_ + 1);
  options.limits.history_events = 4 + random_.below(30);
  options.limits.retention_ms = 200;
  options.clock = &clock_;
  options.engine = engine_;
  options.env = &env_;
  options.log_dir = kLogDir;
  options.log_segment_bytes = kLogSegmentBytes;
  if (outside_.room_is_scarce()) options.log_deletion_bytes = kLogSegmentBytes;
  options.log_cache_bytes = random_.below(2) == 0 ? 0 : 4096;
  options.checkpoint_log_bytes = 500 + random_.below(4000);
  options.keep_entries = random_.below(30);
  // With a higher limit, few members would need a snapshot.
  options.keep_bytes_for_copy = id_ % 2 == 0 ? 0 : 16'384;
  options.checks.compare_ms = 100 + static_cast<std::int64_t>(random_.below(300));
  options.checks.scrub_ms = 100 + static_cast<std::int64_t>(random_.below(200));
  options.checks.scrub_step_ms = 5;
  options.checks.scrub_entries = 1 + random_.below(4);
  return options;
}

void Member::start(Time time) {
  COX_CHECK(!up() && !lost_);
  engine_ = std::make_shared<FaultyEngine>(disk_);
  engine_->fail_reads(std::exchange(failing_reads_, 0));
  store::MemberOptions options = draw_options(time);
  // Small disks are rare, so that most seeds in mutants.txt still reproduce the same run.
  const bool small_disk = options.raft.seed % 64 == 0;
  member_ = std::make_unique<store::Member>(std::move(options), static_cast<store::MemberHost&>(*this));
  if (small_disk) member_->set_most_old_bytes(2000);
  ++life_;
  busy_ = paused_ = false;
  led_ = 0;
  reported_commit_ = 0;
  working_ = true;  // send() reads this flag.
  written_us_ = 0;
  hash_ = 0;
  Result<void> started = meet_company();
  if (started.ok()) started = member_->start();
  if (!started.ok()) check_release(started.error().message);
  if (env_.crashed() || (!started.ok() && started.error().code != ErrorCode::kCorruption)) return fall();
  working_ = false;
  if (!started.ok()) return refuse(started.error().message);
  check_fall_back();
  if (company_.has_value()) begin_company();
  planted_ = Damage::kNone;  // a starting member reads all stored data, so no damage is left undetected
  if (outside_.verbose()) note("starts at entry " + std::to_string(member_->applied().index));
}

void Member::refuse(const std::string& why) {
  checker_->on_distrust(id_, why);
  if (outside_.verbose()) outside_.note("member " + std::to_string(id_) + " refuses to start: " + why);
  lost_ = true;
  planted_ = Damage::kNone;
  arrived_.clear();
  company_.reset();
  member_.reset();
  engine_.reset();
}

// Called at the first step of the Raft core, when the state is loaded and the log is open.
void Member::check_disk() {
  take_state();
  if (clean_) {
    for (const auto& [index, term] : durable_) {
      if (index < member_->log().first_index() || member_->log().term(index) == term) continue;
      fail("durable log", "member " + std::to_string(id_) + " lost entry " + std::to_string(index));
    }
  }
  clean_ = true;
  recount();
}

void Member::recount() {
  const store::RaftLog& log = member_->log();
  held_ = std::max(held_, log.first_index() - 1);
  durable_.clear();
  for (raft::Index i = log.first_index(); i <= log.last_index(); ++i) durable_[i] = *log.term(i);
}

bool Member::holds(raft::Index index, raft::Term term) const {
  if (index <= held_) return true;  // The entry is in the state, which is checked elsewhere.
  const auto it = durable_.find(index);
  return it != durable_.end() && it->second == term;
}

bool Member::would_replace(const raft::Message& message) const {
  if (!up() || message.kind != raft::MessageKind::kAppend) return false;
  return std::any_of(message.entries.begin(), message.entries.end(), [this](const raft::Entry& entry) {
    const auto it = durable_.find(entry.index);
    return it != durable_.end() && it->second != entry.term;
  });
}

void Member::crash() {
  if (!up()) return;
  env_.crash_after(0);
  fall();
}

void Member::crash_after(std::int64_t steps) {
  if (up()) env_.crash_after(steps);
}

void Member::fall() {
  clean_ = clean_ && !std::exchange(working_, false);
  arrived_.clear();
  company_.reset();
  member_.reset();
  engine_.reset();
  inbox_.clear();
  missed_ticks_ = 0;
  if (outside_.verbose()) outside_.note("member " + std::to_string(id_) + " falls");
  env_.crash_after(0);
  env_.power_on();
  outside_.fell(id_);
}

void Member::fail_reads(std::uint64_t next) {
  const bool of_log = next % 2 == 1;
  env_.fail_read_after(of_log ? static_cast<std::int64_t>(next) : -1);
  if (up()) engine_->fail_reads(of_log ? 0 : next);
  failing_reads_ = up() || of_log ? 0 : next;
  if (up() && next != 0 && !of_log && life_ % 2 == 1 && has_bad_blocks()) engine_->spoil_block();
}

void Member::state_unreadable(const Error&) {
  if (has_bad_blocks()) read_failed_ = true;
}

void Member::report_read_error() {
  if (!std::exchange(read_failed_, false)) return;
  // Unlike a real fault, this damage changes both the memory and its hash. A repair would trust that memory,
  // so stop the member instead.
  if (planted_ == Damage::kOtherState)
    return member_->report_corruption("what is stored is not what was applied");
  member_->report_unreadable_state();
}

void Member::pause(bool on) {
  paused_ = on;
  if (!on && up()) catch_up();
}

// All work of a member goes through here. The work takes as long as its disk writes, and may crash the
// member.
void Member::work(const std::function<void()>& what) {
  if (!up()) return;
  const std::int64_t before = env_.steps();
  working_ = true;
  written_us_ = 0;
  what();
  report_read_error();
  if (member_->health() == store::Health::kServing && member_->engine_is_behind())
    fail("stored states", "member " + std::to_string(id_) + " serves, but no longer writes its state");
  if (!member_->damage().empty()) checker_->on_distrust(id_, member_->damage());
  if (member_->raft().group_forgot()) outside_.found_forgetful_group(id_, "it has others than its leader");
  if (env_.crashed() || member_->health() == store::Health::kStopped) {
    return fall();  // The member crashed during this work.
  }
  working_ = false;
  if (env_.steps() == before) return;
  busy_ = true;
  outside_.wake_at(id_, life_, std::max<std::int64_t>(written_us_, outside_.disk_us(id_)));
}

void Member::wake(std::uint64_t life) {
  if (!up() || life != life_) return;
  busy_ = false;
  catch_up();
}

void Member::catch_up() {
  while (up() && !busy()) {
    if (missed_ticks_ > 0) {
      --missed_ticks_;
      work([this] { tick_once(); });
    } else if (!inbox_.empty()) {
      Envelope envelope = std::move(inbox_.front());
      inbox_.pop_front();
      handle(std::move(envelope));
    } else {
      return;
    }
  }
}

void Member::tick() {
  if (!up() || paused_) return;
  if (busy_) {
    missed_ticks_ = std::min(missed_ticks_ + 1, 3);
    return;
  }
  work([this] {
    tick_once();
    if (outside_.room_is_scarce() && random_.below(10) == 0) member_->set_needs_room(random_.below(3) == 0);
    if (member_->health() != store::Health::kStopped) member_->upkeep();
    // Delay the repair at random, so that sending a state from memory is tested too.
    if (member_->needs_repair() && random_.below(20) == 0) (void)member_->repair_state();
  });
}

// Like the transport, writes the rows to the disk as they arrive, whatever the member is doing. Returns false
// if an earlier state copy has not been installed yet.
bool Member::receive_state(const Envelope& envelope) {
  auto copy = engine_->start_copy();
  if (!copy.ok()) return false;
  store::EngineCopy& rows = *arrived_.emplace_back(*std::move(copy));
  for (const store::EngineBatch& batch : *envelope.state) COX_CHECK(rows.write(batch).ok());
  if (outside_.spoils_copy() && damage_row(rows.rows())) copy_spoiled_ = true;
  return true;
}

void Member::deliver(Envelope envelope) {
  if (!up() || (envelope.state != nullptr && !receive_state(envelope))) return;
  if (busy()) {
    if (inbox_.size() < kInbox || envelope.state != nullptr) inbox_.push_back(std::move(envelope));
    return;
  }
  handle(std::move(envelope));
}

void Member::handle(Envelope envelope) {
  work([&] {
    if (envelope.state == nullptr) {
      std::vector<raft::Message> messages;
      messages.push_back(std::move(envelope.message));
      // Messages that arrived meanwhile go into the same write, up to the next state copy.
      while (!inbox_.empty() && inbox_.front().state == nullptr) {
        messages.push_back(std::move(inbox_.front().message));
        inbox_.pop_front();
      }
      return member_->step(std::move(messages));
    }
    std::unique_ptr<store::EngineCopy> copy = std::move(arrived_.front());
    arrived_.pop_front();
    member_->install(std::move(envelope.message), std::move(copy));
  });
}

void Member::send(raft::Message message) {
  Envelope envelope{std::move(message), nullptr, life_};
  if (envelope.message.snapshot.has_value()) {
    auto rows = std::make_shared<std::vector<store::EngineBatch>>();
    const auto image = member_->image();
    if (!image.ok()) {
      state_unreadable(image.error());
      return outside_.state_not_sent(id_, envelope.message.to);
    }
    for (;;) {
      Result<store::EngineBatch> batch = (*image)->next(200);
      if (!batch.ok()) {
        read_failed_ = true;
        return outside_.state_not_sent(id_, envelope.message.to);
      }
      if (batch->empty()) break;
      rows->push_back(*std::move(batch));
    }
    outside_.damage_rows(id_, rows.get());
    envelope.state = std::move(rows);
  }
  outside_.send(std::move(envelope), written_us_);
}

void Member::flush_engine() { outside_.flush_at(id_, life_, outside_.disk_us(id_)); }

void Member::flush(std::uint64_t life) {
  if (!up() || life != life_) return;
  if (busy()) return outside_.flush_at(id_, life_, 1000);
  const Result<void> flushed = engine_->flush();
  work([&] { member_->flushed(flushed); });
}

void Member::health_changed(store::Health health, const std::string& reason) {
  check_release(reason);
  if (reason.contains("forgotten what they acknowledged")) outside_.found_forgetful_group(id_, reason);
  if (outside_.verbose()) note("health " + std::to_string(static_cast<int>(health)) + ": " + reason);
}

void Member::noticed(const std::string& what) {
  if (outside_.verbose()) note("notices: " + what);
  if (copy_spoiled_ && what.contains("keeps its own")) return;
  if (what.starts_with("old files of the log cannot be deleted")) return;  // the simulated disk has failed
  checker_->on_alarm(what);
}

void Member::stored(const std::vector<raft::Entry>& entries) {
  written_us_ += outside_.disk_us(id_);  // The write delays all later messages.
  for (const raft::Entry& entry : entries) {
    durable_.erase(durable_.lower_bound(entry.index), durable_.end());
    durable_[entry.index] = entry.term;
    const std::optional<raft::Term> before = member_->log().term(entry.index - 1);
    if (before.has_value()) checker_->on_stored(entry, *before);
  }
}

void Member::applied(const raft::Entry& entry, const store::State::Plan& plan) {
  const raft::Configuration& members = member_->applied().configuration;
  if (entry.kind == raft::EntryKind::kConfiguration) {
    if (outside_.verbose()) note("takes on " + describe(members));
    if (raft().role() == raft::Role::kLeader && loses_voter(raft().configuration(), members))
      outside_.voter_left(id_, entry, members);
  }
  const store::State::Snapshot now = member_->state().snapshot();
  hash_ ^= revisions_hash_;
  revisions_hash_ = hash_of(now.revision, now.compacted, member_->applied().sessions);
  hash_ ^= revisions_hash_;
  for (const store::EventPtr& event : plan.events) {
    if (event->previous != nullptr) hash_ ^= hash_of(*event->previous);
    if (event->type == store::Event::Type::kPut) hash_ ^= hash_of(*event->entry);
  }
  checker_->on_write(plan.events);
  for (const auto& [marked, check] : member_->applied().checks.marked())
    checker_->on_distrust(marked, "member " + std::to_string(id_) + " marks it");
  if (outside_.verbose())
    note("applies " + std::to_string(entry.index) + " of term " + std::to_string(entry.term));
  // The original of a damaged value is not known here, so the hash cannot be checked.
  if (planted_ != Damage::kValueInMemory)
    checker_->on_applied(member_->raft(), entry, hash_ ^ hash_of(members), now.revision);
}

void Member::installed(const store::Applied& applied) {
  if (outside_.verbose()) note("takes the state of entry " + std::to_string(applied.index));
  durable_.clear();
  held_ = std::max(held_, applied.index);
  copied_ = {applied.index, applied.term, {}, true};
  if (planted_ != Damage::kLog) planted_ = Damage::kNone;
  take_state();
}

// Hashes and checks a state that was loaded from the disk or copied from another member.
void Member::take_state() {
  const store::Applied& applied = member_->applied();
  hash_ = hash_of(member_->state(), applied.sessions);
  revisions_hash_ = hash_of(applied.revision, applied.compacted, applied.sessions);
  checker_->on_state(id_, applied.index, hash_ ^ hash_of(applied.configuration));
}

bool Member::takes_requests() const { return up() && !busy() && outside_.now_us() >= listens_until_us_; }

bool Member::write(std::size_t operation, const store::Txn& txn, std::string value) {
  if (!takes_requests()) return false;
  work([&] {
    std::vector<store::Member::Proposal> batch;
    batch.push_back({store::encode_txn(txn),
                     [this, operation, value, ops = txn.ops.size()](Result<store::TxnResult> result) {
                       if (!result.ok()) {
                         // If the outcome is unknown, the client gets no answer.
                         if (result.error().code != ErrorCode::kDeadlineExceeded)
                           outside_.finished(operation, false, 0, false, value);
                         return;
                       }
                       if (!member_->damage().empty())
                         fail("damage is not served",
                              "member " + std::to_string(id_) + " answers for a write");
                       if (result->succeeded && result->entries.size() != ops)
                         fail("exactly once", "member " + std::to_string(id_) +
                                                  " answers a write with the outcome of another one");
                       const bool wrote = result->succeeded && result->entries.front() != nullptr;
                       outside_.finished(operation, true, result->revision, wrote, value);
                     }});
    member_->propose(std::move(batch));
  });
  return true;
}

bool Member::read(std::size_t operation, const std::string& key) {
  if (!takes_requests() || member_->raft().leader() == raft::kNoMember) return false;
  work([&] {
    member_->read_barrier([this, operation, key](const Result<void>& ready) {
      if (!ready.ok()) return outside_.finished(operation, false, 0, false, "");
      if (!member_->damage().empty())
        fail("damage is not served", "member " + std::to_string(id_) + " answers a read of " + key);
      store::Revision revision = 0;
      store::Revision compacted = 0;
      const store::EntryPtr found = member_->state().find(key, &revision, &compacted);
      outside_.finished(operation, true, revision, false,
                        found == nullptr ? std::string() : std::string(found->value));
    });
  });
  return true;
}

bool Member::confirm_changes(raft::Index index) {
  bool confirmed = false;
  work([&] { confirmed = member_->confirm_changes(index); });
  return confirmed && up();
}

void Member::note(const std::string& what) const {
  outside_.note("member " + std::to_string(id_) + " (term " + std::to_string(member_->raft().term()) + ") " +
                what);
}

void Member::moved() {
  if (member_->raft().role() != raft::Role::kFollower)
    checker_->on_candidate(member_->raft(), member_->log().changes());
  if (checked_life_ != life_) {
    checked_life_ = life_;
    check_disk();
  }
  if (member_->raft().role() == raft::Role::kLeader) watch_leader();
  configuration_before_ = member_->raft().configuration();
  known_commit_ = member_->log().hard_state().commit;
}

void Member::watch_leader() {
  const raft::Raft& raft = member_->raft();
  if (member_->log().hard_state().term != raft.term())
    return;  // The term is not durable, so no other member knows it and a crash undoes it.
  if (led_ != raft.term()) {
    led_ = raft.term();
    if (outside_.verbose()) note("leads, last entry " + std::to_string(raft.last_index()));
    reported_commit_ = raft.committed();
    checker_->on_leader(raft);
    outside_.leads(id_);
  }
  if (raft.committed() > reported_commit_) {
    reported_commit_ = raft.committed();
    outside_.committed(id_, reported_commit_);
  }
}

}  // namespace coxswain::simulation
