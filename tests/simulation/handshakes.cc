// Runs in which members exchange handshakes, as real processes do (libs/store/peer). They use the production
// code that admits members and decides which may vote. Machines lose their disks, are rolled back to an old
// copy, or are copied while they run. Processes may exit before their first handshake. docs/reliability.md
// lists the guarantees.
#include <algorithm>

#include "libs/store/membership/confirmed.h"
#include "libs/store/membership/copy_check.h"
#include "libs/store/replica/format.h"
#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;
constexpr std::int64_t kMovedMs = 1500;  // 15 election time-outs, as in a real process
// How long the only voter waits for other members before it serves. They connect at least twice in this time.
constexpr std::int64_t kListensUs = 600 * kMs;
constexpr const char* kDir = Member::kDir;

std::shared_ptr<store::MemoryDisk> copy_of(const std::shared_ptr<store::MemoryDisk>& disk) {
  auto copy = store::make_memory_disk();
  const auto from = store::open_memory_engine(disk), to = store::open_memory_engine(copy);
  const auto image = from->image();
  for (;;) {
    const store::EngineBatch rows = *(*image)->next(1 << 20);
    if (rows.empty()) break;
    (void)to->write(rows);
  }
  (void)to->flush();
  return copy;
}

// Returns the start counts in `files`, for the member's own directory and for other directories.
store::StartCounts starts_in(const store::FaultEnv::Files& files) {
  const auto found = files.find(std::string(kDir) + "/STARTS");
  return found == files.end() ? store::StartCounts() : store::decode_starts(found->second).value();
}

bool forgets(const Error& error) {
  return error.code == store::kOldCopy || error.code == store::kOtherDirectory;
}

}  // namespace

// ---- a machine ----

std::string address_of(raft::MemberId id) { return "machine-" + std::to_string(id) + ":1"; }

Result<void> Member::meet_company() {
  if (!outside_.handshakes()) return {};
  while (data_id_ == 0) data_id_ = random_.next();
  if (cluster_.empty()) cluster_ = flags_.cluster.empty() ? std::to_string(data_id_) : flags_.cluster;
  const std::shared_ptr<store::Env> env(std::shared_ptr<void>(), &env_);
  Company company;
  const std::uint64_t process = random_.next() | 1;
  COX_ASSIGN_OR_RETURN(company.starts, store::Starts::begin(env, kDir, process));
  std::vector<store::MemberRecord> records;
  store::MemberCareOptions care;
  for (const raft::MemberId id : named_)
    records.push_back({id, store::MemberRole::kVoter, "", address_of(id), "", 0});
  const std::set<raft::MemberId> founders(flags_.initial.voters.begin(), flags_.initial.voters.end());
  care.founders = founders;
  care.founders.erase(id_);
  company.roster = std::make_shared<store::Roster>(std::move(records));
  const store::OwnLife& before = company.starts->life_then();
  if (before.refused_by != 0)
    company.roster->answered(before.refused_by, make_error(store::kOldCopy, before.refusal));
  company.peer.id = id_;
  company.peer.cluster = cluster_;
  company.peer.life = {data_id_, {0, process}, outside_.knowledge(id_).level, company.starts->before()};
  company.peer.clock = &clock_;
  COX_RETURN_IF_ERROR(
      store::consult_membership(env_, kDir, founders, company.roster, company.starts, &company.peer));
  care.self = {id_,     store::MemberRole::kVoter, "member-" + std::to_string(id_), address_of(id_), "",
               data_id_};
  care.roster = company.roster;
  care.clock = &clock_;
  care.record_ms = 500;  // runs are short
#ifdef COXSWAIN_MUTANTS
  // Outside of scripted scenarios, recording the confirmed entries would alter the runs, and the rare seeds
  // in mutants.txt might no longer find their planted bugs.
  if (!outside_.tells_story()) care.record_ms = INT64_MAX / 2;
#endif
  care.on_members = [](const std::vector<store::MemberRecord>&) {};
  care.on_removed = [this](const std::string&) { outside_.removed(id_); };
  care.on_event = [this](const std::string& what) {
    if (outside_.verbose()) note("says: " + what);
  };
  care.write = [this](store::Txn txn, store::Store::TxnDone done) {
    if (outside_.drops_records() && txn.ops.front().key == store::kConfirmedKey) return;
    std::vector<store::Member::Proposal> batch;
    batch.push_back({store::encode_txn(txn), std::move(done)});
    member_->propose(std::move(batch));
  };
  care.before_change = [] {};
  company.care = std::make_unique<store::MemberCare>(std::move(care), *member_);
  company_ = std::move(company);
  return check_log();
}

Result<void> Member::check_log() {
  COX_RETURN_IF_ERROR(store::check_log_is_there(env_, kDir, company_->starts->life_then()));
  return company_->starts->count_log(kLogDir);
}

// Called when the member has started.
void Member::begin_company() {
  company_->care->start();
  const bool listens = outside_.tells_story() && raft().role() == raft::Role::kLeader;
  listens_until_us_ = listens ? outside_.now_us() + kListensUs : 0;
  company_->starts->note_log();
}

void Member::history_changed(store::HistoryMark history) {
  if (company_.has_value()) company_->roster->set_history(history);
}

void Member::tick_once() {
  if (company_.has_value()) company_->care->before_tick();
  member_->tick();
  if (company_.has_value() && member_->health() != store::Health::kStopped) company_->care->after_tick();
}

template <typename Action>
auto Member::at_the_door(Action action) {
  auto result = action();
  if (env_.crashed()) fall();
  return result;
}

Result<store::Hello> Member::introduce(raft::MemberId to) {
  return at_the_door([this, to]() -> Result<store::Hello> {
    const store::PeerOptions& peer = company_->peer;
    COX_ASSIGN_OR_RETURN(const store::Start start, store::introduce(peer, to));
    return store::make_hello(peer, to, store::Purpose::kMail, start, peer.version);
  });
}

Result<void> Member::greet(const store::Hello& hello) {
  COX_RETURN_IF_ERROR(store::check_cluster(company_->peer, hello));
  return at_the_door([&] { return store::admit_caller(company_->peer, hello); });
}

Result<void> Member::admit(raft::MemberId id, const store::DataLife& life, store::Contact contact) {
  return at_the_door([&] { return company_->peer.admit(id, life, contact); });
}

void Member::answered(raft::MemberId id, const Result<void>& outcome) {
  at_the_door([&] {
    company_->peer.on_answer(id, outcome);
    return true;
  });
}

bool Member::knows_directory(raft::MemberId id) const { return company_->roster->knows_directory(id); }

bool Member::knows_address(raft::MemberId id) const {
  return std::ranges::any_of(company_->roster->records(), [id](const store::MemberRecord& record) {
    return record.id == id && record.role != store::MemberRole::kRemoved;
  });
}

void Member::propose(store::Txn txn) {
  work([&] {
    std::vector<store::Member::Proposal> batch;
    batch.push_back({store::encode_txn(txn), [](const Result<store::TxnResult>&) {}});
    member_->propose(std::move(batch));
  });
}

DiskCopy Member::copy_disk() const { return {env_.durable_files(), copy_of(disk_), data_id_, cluster_}; }

void Member::replace_disk(const DiskCopy& copy) {
  env_.replace_files(copy.files);
  disk_ = copy.state == nullptr ? store::make_memory_disk() : copy_of(copy.state);
  data_id_ = copy.data_id;
  cluster_ = copy.cluster;
  lost_ = false;
  durable_.clear();
  copied_.reset();
  held_ = 0;
  clean_ = true;
}

void Member::start_in_vain() {
  const std::shared_ptr<store::Env> env(std::shared_ptr<void>(), &env_);
  (void)store::Starts::begin(env, kDir, random_.next() | 1);
}

// ---- connections ----

// Each member keeps trying to connect to every other member.
void World::call_others(raft::MemberId id) {
  if (!handshakes()) return;
  for (const auto& [other, m] : members_) {
    if (other == id || !member(id)->up() || member(id)->stands_still()) continue;
    Line& line = lines_[{id, other}];
    if (line.open || now_ < line.retry_at) continue;
    line.retry_at = now_ + between(20, 250) * kMs;
    line.open = call(id, other, &line);
    if (!line.open) at(0, [this, id, to = other] { report_unreachable(id, to); });
  }
}

// Mirrors call() and greet() in libs/store/peer/tls_transport.cc.
bool World::call(raft::MemberId from, raft::MemberId to, Line* line) {
  Member& caller = *member(from);
  Member& called = *member(to);
  if (!called.up() || called.stands_still() || !reachable(from, to) || !reachable(to, from)) return false;
  // Members of one cluster learn the addresses from incoming connections.
  if (caller.cluster() != called.cluster() && !caller.knows_address(to)) return false;
  const Result<store::Hello> said = caller.introduce(to);
  if (!said.ok() || !caller.up()) return false;
  const store::Hello hello = store::decode_hello(store::encode_hello(*said)).value();
  const Result<void> welcome = called.greet(hello);
  if (!called.up()) return false;
  const Result<store::Hello> back =
      welcome.ok() ? called.introduce(from) : Result<store::Hello>(welcome.error());
  if (!called.up()) return false;
  const Result<store::DataLife> own = back.ok() ? Result<store::DataLife>(back->life()) : back.error();
  const Result<store::DataLife> answer = store::decode_welcome(store::encode_welcome(own, hello.version));
  const Result<void> known =
      answer.ok() ? caller.admit(to, *answer, store::Contact::kMutual) : Result<void>(answer.error());
  if (caller.up()) caller.answered(to, answer.ok() ? Result<void>() : Result<void>(answer.error()));
  if (!answer.ok()) check_refusal(from, to, answer.error());
  if (answer.ok() && !known.ok()) check_refusal(to, from, known.error());
  if (!known.ok() || !caller.up()) return false;
  if ((from == forgetful_ && witnesses_.count(to) > 0) || (to == forgetful_ && witnesses_.count(from) > 0))
    fail("forgotten data", "members " + std::to_string(from) + " and " + std::to_string(to) +
                               " speak with each other, and member " + std::to_string(forgetful_) +
                               " has lost what it had acknowledged");
  line->said = hello.life();
  line->from_life = caller.life();
  line->to_life = called.life();
  return true;
}

void World::check_refusal(raft::MemberId who, raft::MemberId by, const Error& error) const {
  if (!forgets(error) || who == forgetful_ || all_may_forget_) return;
  if (strays_.contains(who) || strays_.contains(by)) return;
  fail("good data", "member " + std::to_string(who) + " has all its data, and member " + std::to_string(by) +
                        " refuses it: " + error.message);
}

bool World::lets_through(const Envelope& envelope) {
  if (!handshakes()) return true;
  const raft::Message& m = envelope.message;
  Line& line = lines_[{m.from, m.to}];
  Member& to = *member(m.to);
  if (!line.open || line.from_life != envelope.life || !to.up() || line.to_life != to.life()) return false;
  line.said.history = m.history;
  const Result<void> admitted = to.admit(m.from, line.said, store::Contact::kMutual);
  if (!admitted.ok()) check_refusal(m.from, m.to, admitted.error());
  line.open = admitted.ok();
  return line.open;
}

void World::close_connections(raft::MemberId id) {
  for (auto& [ends, line] : lines_)
    if (ends.first == id || ends.second == id) line.open = false;
}

// ---- accidents ----

// Whether all other members have this machine in their member list, and have exchanged handshakes with it
// since its start count exceeded `since_start`.
bool World::is_known_to_all(raft::MemberId id, std::uint64_t since_start) {
  const raft::Configuration& now = leader()->raft().configuration();
  const std::uint64_t data_id = member(id)->data_id();
  witnesses_.clear();
  for (const raft::MemberId other : now.members()) {
    if (other == id) continue;
    Member& m = *member(other);
    if (!m.up()) return false;
    const store::MemberList list = store::read_members(m.store().state().snapshot());
    const store::MemberRecord* record = list.find(id);
    if (record == nullptr || record->data_id != data_id) return false;
    if (!m.knows_directory(id)) return false;  // The roster is updated from the state only at the next tick.
    const auto met = starts_in(m.disk().durable_files()).others;
    if (const auto last = met.find(data_id); last == met.end() || last->second.number <= since_start)
      return false;
    witnesses_.insert(other);
  }
  return true;
}

// Only one member at a time loses data, so that the others are a majority.
bool World::may_forget(raft::MemberId id) {
  const Member* chief = leader();
  if (calm_ || chief == nullptr || forgetful_ != raft::kNoMember) return false;
  // A sole initial voter would lead alone, and serve while it is cut off. stories.cc tests this case without
  // a partition.
  if (member(id)->initial().voters.size() == 1) return false;
  const raft::Configuration& now = chief->raft().configuration();
  // A removal that is under way may make the group so small that it needs this member.
  for (const store::MemberRecord& record : store::read_members(chief->store().state().snapshot()).records)
    if (record.role == store::MemberRole::kRemoved && now.contains(record.id)) return false;
  if (now.contains(slowly_removed_)) return false;  // that removal may not be in the state yet
  return !now.joint() && now.voters.size() >= 3 && now.contains(id);
}

void World::forget(raft::MemberId id, const DiskCopy& disk) {
  forgetful_ = id;
  member(id)->crash();
  member(id)->replace_disk(disk);
  ++summary_.forgotten;
}

void World::lose_disk() {
  const raft::MemberId id = any_member();
  if (!may_forget(id) || !is_known_to_all(id, 0)) return;
  note("member " + std::to_string(id) + " loses its disk");
  forget(id, {});
}

// The disk is rolled back only after the other members have seen a higher start count of this member. Before
// that, they cannot detect the rollback.
void World::put_old_copy_back() {
  if (!copy_.has_value()) {
    const raft::MemberId id = any_member();
    if (member(id)->data_id() == 0 || id == forgetful_ || destroyed_.count(id) > 0) return;
    note("copy the disk of " + std::to_string(id));
    copy_.emplace(id, member(id)->copy_disk());
    return;
  }
  const auto& [id, disk] = *copy_;
  if (!may_forget(id) || disk.data_id != member(id)->data_id() ||
      !is_known_to_all(id, starts_in(disk.files).self))
    return;
  note("put an old copy of its disk back to " + std::to_string(id));
  forget(id, disk);
  // The member may start more often than the number of starts that a directory remembers.
  for (std::size_t starts = chance(0.5) ? store::kKeptStarts + 16 : 0; starts > 0; --starts)
    member(id)->start_in_vain();
  copy_.reset();
}

// The cloned machine has a different address. It reaches the original member at the address on its disk.
void World::start_copy_beside() {
  const raft::MemberId id = any_member();
  if (calm_ || !member(id)->up() || id == forgetful_) return;
  const auto env = std::make_shared<store::FaultEnv>(1);
  env->replace_files(member(id)->disk().durable_files());
  const std::uint64_t process = random_->next() | 1;
  const auto starts = store::Starts::begin(env, kDir, process);
  if (!starts.ok()) return;
  note("a copy of " + std::to_string(id) + " is started beside it");
  const store::DataLife original{member(id)->data_id(), {0, process + 2}};
  store::DataLife copy{original.data_id, {0, process}};
  store::CopyCheck check(copy, {{"copy:1", 2000}, {address_of(id), kMovedMs}});
  while (const store::CopyCheck::Target* target = check.next())
    check.heard(target->address == address_of(id) ? &original : &copy, now_ / kMs);
  if (!check.takes_part()) return;
  for (const auto& [to, m] : members_) {
    const Result<store::Start> start = (*starts)->introduce(to);
    if (to == id || !m->up() || !start.ok()) continue;
    copy = {original.data_id, *start, store::this_release().level, (*starts)->before(), store::kNoHistory};
    if (m->admit(id, copy, store::Contact::kCaller).ok())
      fail("forgotten data", "member " + std::to_string(to) + " lets in a copy of member " +
                                 std::to_string(id) + ", which runs");
  }
}

// ---- the operator ----

void World::removed(raft::MemberId id) {
  at(0, [this, id] { destroy(id); });
}

void World::change_list() {
  Member* chief = leader();
  if (chief == nullptr || chief->busy() || forgetful_ != raft::kNoMember) return;
  const store::MemberList list = store::read_members(chief->store().state().snapshot());
  const raft::Configuration now = chief->raft().configuration();
  const raft::MemberId id = any_member();
  Result<store::MemberChange> change = make_error(ErrorCode::kConflict, "");
  switch (random_->below(3)) {
    case 0: {
      const std::string fresh = std::to_string(next_id_++);
      if (now.members().size() < 7)
        change = store::plan_add(list, now, "new-" + fresh, "new-" + fresh + ":1");
      if (change.ok()) add_member(change->record.id);
      break;
    }
    case 1:
      change = store::plan_promote(list, now, id);
      break;
    default:
      change = store::plan_remove(list, now, id);
  }
  if (!change.ok() || change->txn.ops.empty()) return;
  ++summary_.changes;
  note("member " + std::to_string(change->record.id) + " is to have role " +
       std::to_string(static_cast<int>(change->record.role)));
  chief->propose(std::move(change->txn));
}

// The slow member answers, but the others commit without it.
void World::remove_beside_slow_voter() {
  Member* chief = leader();
  if (chief == nullptr || chief->busy() || forgetful_ != raft::kNoMember) return;
  const raft::Configuration now = chief->raft().configuration();
  const raft::MemberId slow = any_member(), leaves = any_member();
  if (slow == leaves || !now.is_voter(slow) || !now.is_voter(leaves)) return;
  auto change = store::plan_remove(store::read_members(chief->store().state().snapshot()), now, leaves);
  if (!change.ok() || change->txn.ops.empty()) return;
  ++summary_.changes;
  note("remove " + std::to_string(leaves) + " while " + std::to_string(slow) + " is slow");
  slowly_removed_ = leaves;
  disk_us_[slow] = 80 * kMs;
  at(600 * kMs, [this, slow] { disk_us_.erase(slow); });
  chief->propose(std::move(change->txn));
}

// The operator forgets --initial-cluster-state existing, so the new member begins as one of the initial
// voters.
void World::add_with_wrong_flags() {
  Member* chief = leader();
  if (chief == nullptr || chief->busy() || forgetful_ != raft::kNoMember) return;
  const raft::Configuration now = chief->raft().configuration();
  const std::string name = "new-" + std::to_string(next_id_++);
  auto change =
      store::plan_add(store::read_members(chief->store().state().snapshot()), now, name, name + ":1");
  if (!change.ok() || now.members().size() >= 7) return;
  ++summary_.changes;
  note("add " + std::to_string(change->record.id) + " with the flags of a first member");
  raft::Configuration flags;
  flags.voters = now.voters;
  flags.voters.push_back(change->record.id);
  add_member(change->record.id, flags);
  chief->propose(std::move(change->txn));
}

// The operator may delete the directory of the removed member now. In runs without handshakes, changes are
// proposed to the Raft core directly, which does not promise this.
void World::voter_left(raft::MemberId leader, const raft::Entry& entry, const raft::Configuration& after) {
  if (strays_.contains(leader)) return;
  const auto holds = [&](raft::MemberId id) -> std::optional<bool> {
    return id == forgetful_ || member(id)->holds(entry.index, entry.term);
  };
  if (handshakes_ && raft::count_votes(after, holds) != raft::Vote::kWon)
    fail("enough copies", "a voter is removed by entry " + std::to_string(entry.index) +
                              ", which no majority of the remaining voters has");
}

void World::replace_forgetful() {
  Member* chief = leader();
  if (forgetful_ == raft::kNoMember || chief == nullptr || chief->busy()) return;
  const raft::Configuration now = chief->raft().configuration();
  if (!now.joint() && !now.contains(forgetful_)) {
    destroy(forgetful_);
    forgetful_ = raft::kNoMember;
    return;
  }
  const store::MemberList list = store::read_members(chief->store().state().snapshot());
  Result<store::Replacement> plan = store::plan_replace(list, now, forgetful_);
  if (!plan.ok()) return;  // the replacement is under way
  add_member(plan->change.record.id);
  if (!plan->change.txn.ops.empty()) chief->propose(std::move(plan->change.txn));
}

// The last phase: most members lose their disks at once. They must not begin an empty cluster beside a member
// that has the data and answers, or beside an initial member that has the data and is late.
void World::lose_most_disks() {
  const std::vector<raft::MemberId> voters = leader()->raft().configuration().voters;
  for (const raft::MemberId id : voters)
    if (voters.size() < 3 || !is_known_to_all(id, 0)) return;
  note("most members lose their disks");
  const std::size_t kept = 1 + random_->below((voters.size() - 1) / 2), first = random_->below(voters.size());
  for (const auto& [id, m] : members_) m->crash();
  for (std::size_t i = kept; i < voters.size(); ++i)
    member(voters[(first + i) % voters.size()])->replace_disk({});
  if (const raft::MemberId keeper = voters[first]; member(1)->initial().is_voter(keeper) && chance(0.5)) {
    note("member " + std::to_string(keeper) + " has the data, and cannot be reached");
    for (const auto& [id, m] : members_) cut_.insert({{id, keeper}, {keeper, id}});
  }
  forgetful_ = raft::kNoMember;
  all_may_forget_ = true;
  run_until(now_ + 2500 * kMs);
  if (const Member* chief = leader())
    fail("no empty cluster", "member " + std::to_string(chief->raft().id()) +
                                 " leads although most members have lost their data");
}

}  // namespace coxswain::simulation
