#include "libs/store/open.h"

#include <malloc.h>
#include <sys/random.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <set>
#include <thread>

#include "libs/common/log/throttle.h"
#include "libs/store/engine/manifest.h"
#include "libs/store/engine/rocksdb.h"
#include "libs/store/env/ballast.h"
#include "libs/store/env/small_file.h"
#include "libs/store/membership/identity.h"
#include "libs/store/membership/replace.h"
#include "libs/store/membership/starts.h"
#include "libs/store/peer/door.h"
#include "libs/store/peer/greeting.h"
#include "libs/store/peer/tls_transport.h"
#include "libs/store/replica/format.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store {
namespace {

// The bytes of log entries that stay in memory for slightly lagging members.
constexpr std::size_t kKeptBytes = 16u << 20;
constexpr int kElectionTicks = 20;
constexpr raft::Term kTermSpread = 1'000'000;  // one second (decision 0046)
constexpr std::int64_t kLogPauseMs = 10'000;   // the same refusal may come many times a second
// In election time-outs:
constexpr int kMovedTimeouts = 15;     // the wait for an answer at this member's earlier address
constexpr int kOwnTimeouts = 2;        // the wait of a member that cannot reach its own address
constexpr int kListeningTimeouts = 2;  // see listen_for_others()

// system_random() keeps numbers in memory, so it would repeat them after the machine is restored from a
// memory snapshot. The time helps if the kernel has not noticed the snapshot either.
std::uint64_t fresh_random() {
  std::uint64_t number = 0;
  COX_CHECK(getrandom(&number, sizeof number, 0) == sizeof number);
  return number ^ static_cast<std::uint64_t>(std::chrono::system_clock::now().time_since_epoch().count());
}

Clock* clock_of(Clock* clock) { return clock != nullptr ? clock : &system_clock(); }

MemberOptions alone(const StoreLimits& limits, Clock* clock) {
  MemberOptions options;
  options.raft.id = 1;
  options.raft.seed = 1;
  options.initial.voters = {1};
  options.limits = limits;
  options.clock = clock_of(clock);
  return options;
}

struct TwoLocks : FileLock {
  std::unique_ptr<FileLock> name, directory;
  bool in_place() const override { return directory->in_place(); }
};

// Locks the directory for this process, and also its path. If the directory is moved away while this process
// runs, nothing may be restored to the old path, because this process would write there.
Result<std::unique_ptr<FileLock>> lock_directory(Env& env, const std::string& dir) {
  auto locks = std::make_unique<TwoLocks>();
  COX_ASSIGN_OR_RETURN(locks->name, env.lock(lock_beside(dir)));
  COX_RETURN_IF_ERROR(env.make_dir(dir));
  const std::size_t last = dir.find_last_not_of('/');
  const std::size_t slash = last == std::string::npos ? std::string::npos : dir.rfind('/', last);
  COX_RETURN_IF_ERROR(env.sync_dir(slash == std::string::npos ? "." : dir.substr(0, slash + 1)));
  COX_ASSIGN_OR_RETURN(locks->directory, env.lock(dir + "/LOCK"));
  return std::unique_ptr<FileLock>(std::move(locks));
}

// The log and the engine write through this Env, so that they can use the reserve on a full disk.
std::shared_ptr<BallastEnv> hold_space(Env& env, const std::string& dir) {
  return std::make_shared<BallastEnv>(env, dir + "/reserve");
}

// Shrinks the log on a small disk. With the defaults it takes about 100 MiB.
void fit_log(Env& env, const LocalStoreOptions& options, MemberOptions* member) {
  constexpr std::uint64_t kShare = 32, kLeast = 1u << 20;
  member->log_segment_bytes = options.log_segment_bytes;
  member->checkpoint_log_bytes = options.checkpoint_log_bytes;
  const LocalStoreOptions defaults;
  const Result<DiskSpace> space = env.space(options.dir);
  if (!space.ok() || options.log_segment_bytes != defaults.log_segment_bytes ||
      options.checkpoint_log_bytes != defaults.checkpoint_log_bytes)
    return;
  const std::uint64_t fitting = std::max(kLeast, space->size / kShare >> 20 << 20);
  member->log_segment_bytes = std::min<std::uint64_t>(defaults.log_segment_bytes, fitting);
  member->checkpoint_log_bytes = std::min<std::uint64_t>(defaults.checkpoint_log_bytes, 2 * fitting);
}

// Converts the directory to the current format and opens its engine.
Result<void> open_directory(const std::shared_ptr<BallastEnv>& ballast, const LocalStoreOptions& options,
                            MemberOptions* member) {
  Env& env = *ballast;
  COX_ASSIGN_OR_RETURN(const std::int64_t format, check_format(env, options.dir));
  COX_ASSIGN_OR_RETURN(member->engine,
                       open_rocksdb_engine(options.dir + "/state",
                                           [ballast](std::uint64_t bytes) { return ballast->lend(bytes); }));
  COX_RETURN_IF_ERROR(env.sync_dir(options.dir));
  member->env = &env;
  member->log_dir = log_dir(options.dir);
  member->noted_revision = options.noted_revision;
  member->noted_index = options.noted_index;
  member->noted_term = options.noted_term;
  fit_log(env, options, member);
  return prepare_log(env, options.dir, format, member->log_segment_bytes, member->engine);
}

Result<std::unique_ptr<Store>> open_and_trim(ReplicaOptions replica) {
  auto store = open_replica(std::move(replica));
  ::malloc_trim(0);  // recovery reads whole log segments: 16 MiB that are not needed again
  return store;
}

// Records that the store has started with this log and this state.
void note_accepted(Env& env, const std::string& dir, Starts& starts) {
  starts.note_log();
  (void)tie_log_to_store(env, dir);  // if the disk is full, the next startup retries
  remove_uncut_state(dir + "/state");
}

// Returns an empty text if the file cannot be read.
std::string text_of_file(Env& env, const std::string& path) {
  constexpr std::size_t kLongest = 1u << 20;
  return read_small_file(env, path, kLongest).value_or(std::nullopt).value_or("");
}

// A directory without the file MEMBER must be new, or belong to a single api-server. A member that has lost
// the file could start a second cluster beside its group. So this checks that the remaining files name no
// other members.
Result<void> check_is_no_member(Env& env, const std::string& dir) {
  const Result<OwnLife> life = decode_life(text_of_file(env, dir + "/LIFE"));
  const Result<StartCounts> counts = decode_starts(text_of_file(env, dir + "/STARTS"));
  const bool took_part = life.ok() && (!life->address.empty() || !life->met.empty());
  if (!took_part && (!counts.ok() || counts->others.empty())) return {};
  return make_error(ErrorCode::kCorruption,
                    dir +
                        "/MEMBER is missing, but this is the directory of a member of a group, which may "
                        "have newer writes. Bring the file back, if you can. Otherwise, while a majority of "
                        "the other members runs, move the whole folder away and run `coxctl store member "
                        "replace`. Without a majority, run `coxctl store member force-alone` on another "
                        "member. If no other member has the data, run `coxctl store snapshot rescue` here");
}

// ---- a member ----

// Delays serving on a sole voter, which becomes the leader at once. It may have lost its disk, or its
// directory may be a copy from before other members joined. Those members would connect within moments and
// make it stop. Serving before then would return stale data, and acknowledge writes that are later lost. The
// delay begins when the transport accepts connections.
void listen_for_others(const Store& store, const TlsTransport& transport, std::int64_t patience_ms) {
  constexpr std::int64_t kStepMs = 10;
  for (std::int64_t open_ms = 0; open_ms < patience_ms && store.stats().serving;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(kStepMs));
    open_ms = transport.checks_for_copy() ? 0 : open_ms + kStepMs;
  }
}

// Finds out which member this is, before anything else is written.
Result<Identity> settle_identity(Env& env, const GroupStoreOptions& options) {
  COX_ASSIGN_OR_RETURN(const std::optional<Identity> found, load_identity(env, options.local.dir));
  if (found.has_value()) {
    COX_RETURN_IF_ERROR(check_identity(*found, options));
    return *found;
  }
  COX_ASSIGN_OR_RETURN(Identity identity, plan_identity(options, system_random().next() | 1));
  // A single member gets a random cluster id. No other member has to derive the same id, and a later group at
  // this address, such as a restored one, gets a different id.
  if (!options.join && options.members.size() == 1 && options.cluster_id.empty()) {
    COX_ASSIGN_OR_RETURN(const std::string store_id, read_store_id(env, options.local.dir));
    identity.cluster = cluster_id_of_store(store_id, make_uuid(system_random()));
  }
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> names, env.list(options.local.dir));
  const bool alone_before = std::ranges::contains(names, "FORMAT");
  if (alone_before && (options.join || options.members.size() != 1 || options.member_id != 1)) {
    return make_error(ErrorCode::kInvalidArgument,
                      options.local.dir +
                          " has the store of an api-server that was alone. If the group has its data from "
                          "another api-server: move this folder and the file STORE away, and join with "
                          "coxctl store member add. "
                          "Otherwise start this one first, with --member-id 1 --initial-cluster 1=HOST:PORT, "
                          "and add the other members to it");
  }
  COX_RETURN_IF_ERROR(save_identity(env, options.local.dir, identity));
  return identity;
}

// Handles an api-server that had no group, and is now started with the list of all members. Its data becomes
// the data of the new group. So it begins as the only member, and refuses the others until they are added.
// Otherwise they would begin an empty cluster.
Result<void> begin_with_own_data(Env& env, GroupStoreOptions* options) {
  COX_ASSIGN_OR_RETURN(const std::optional<Identity> found, load_identity(env, options->local.dir));
  if (found.has_value()) return {};
  COX_RETURN_IF_ERROR(check_is_no_member(env, options->local.dir));
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> names, env.list(options->local.dir));
  const bool was_alone = std::ranges::contains(names, "FORMAT");
  if (!was_alone || options->join || options->member_id != 1 || options->members.size() < 2) return {};
  std::erase_if(options->members, [](const InitialMember& member) { return member.id != 1; });
  if (options->local.on_event != nullptr)
    options->local.on_event(
        "this api-server was alone, and has data: it is the only member of the new group. Add the others "
        "with coxctl store member add");
  return {};
}

std::vector<MemberRecord> first_records(const GroupStoreOptions& options) {
  std::vector<MemberRecord> records;
  for (const InitialMember& member : options.members) {
    MemberRecord record;
    record.id = member.id;
    record.peer_address = member.peer_address;
    records.push_back(std::move(record));
  }
  std::sort(records.begin(), records.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  return records;
}

MemberRecord self_record(const GroupStoreOptions& options, const Identity& identity) {
  MemberRecord self;
  self.id = options.member_id;
  self.name = options.name.empty() ? "member-" + std::to_string(options.member_id) : options.name;
  self.client_url = options.client_url;
  self.data_id = identity.data_id;
  for (const InitialMember& member : options.members)
    if (member.id == self.id) self.peer_address = member.peer_address;
  return self;
}

PeerAddress split_address(const std::string& address) {
  const std::size_t colon = address.rfind(':');
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);  // IPv6
  return {std::move(host), static_cast<std::uint16_t>(std::stoul(address.substr(colon + 1)))};
}

std::map<raft::MemberId, PeerAddress> addresses(const std::vector<MemberRecord>& records) {
  std::map<raft::MemberId, PeerAddress> out;
  for (const MemberRecord& record : records) {
    if (record.role != MemberRole::kRemoved && check_peer_address(record.peer_address).ok())
      out[record.id] = split_address(record.peer_address);
  }
  return out;
}

// A restored directory already has a state when its member first starts.
bool may_have_data(const LocalStoreOptions& options, const OwnLife& life) {
  Env& env = options.env != nullptr ? *options.env : posix_env();
  const auto state = env.list(options.dir + "/state");
  return life.has_log || (state.ok() ? !state->empty() : state.error().code != ErrorCode::kNotFound);
}

Result<std::unique_ptr<TlsTransport>> open_transport(const GroupStoreOptions& options,
                                                     const Identity& identity, const MemberRecord& self,
                                                     const std::shared_ptr<Roster>& roster,
                                                     const std::shared_ptr<Starts>& starts,
                                                     std::uint64_t process) {
  PeerOptions peer;
  peer.id = self.id;
  peer.cluster = identity.cluster;
  peer.life = {identity.data_id, {0, process}, options.release.level, starts->before()};
  peer.has_data = may_have_data(options.local, starts->life_then());
  peer.own_patience_ms = kOwnTimeouts * options.election_timeout_ms;
  peer.moved_patience_ms = kMovedTimeouts * options.election_timeout_ms;
  peer.version = options.release.peer_version;
  // A machine may have a new address, which the state does not know yet.
  peer.elsewhere = addresses(first_records(options));
  const PeerAddress own = split_address(self.peer_address);
  if (const std::string& earlier = starts->life_then().address; check_peer_address(earlier).ok())
    peer.earlier_address = split_address(earlier);
  peer.address = own;
  peer.listen_address =
      options.listen_address.empty() ? own_listen_address(own.host) : options.listen_address;
  peer.port = own.port;
  peer.mail_silence_ms = options.election_timeout_ms;
  peer.clock = clock_of(options.local.clock);
  peer.tls = {options.ca_path, options.certificate_path, options.key_path};
  std::set<raft::MemberId> founders;
  for (const InitialMember& founder : identity.voters) founders.insert(founder.id);
  Env& env = options.local.env != nullptr ? *options.local.env : posix_env();
  COX_RETURN_IF_ERROR(consult_membership(env, options.local.dir, founders, roster, starts, &peer));
  const auto log = [tell = options.local.on_event,
                    throttle = std::make_shared<LogThrottle>(kLogPauseMs)](const std::string& why) {
    constexpr std::size_t kHead = 60;  // numbers later in the message may change
    if (tell && throttle->due(why.substr(0, kHead))) tell(why);
  };
  peer.on_stranger = log;
  peer.on_warning = log;
  // /readyz shows the last refusal to explain why there is no leader. The refusal of an unauthenticated
  // client, such as a port scanner, must not overwrite it.
  peer.on_refusal = [roster, log](const std::string& why) {
    roster->set_refusal(why);
    log(why);
  };
  COX_ASSIGN_OR_RETURN(auto transport, TlsTransport::open(std::move(peer)));
  transport->set_peers(addresses(roster->records()));
  return transport;
}

// Adds advice for a full disk. It checks the message, because a lack of file descriptors has the same error
// code.
Error with_room(Error error, const std::string& dir) {
  if (error.message.contains("No space left"))
    error.message +=
        ". Free some space on the disk of " + dir + ", but delete nothing in that folder. Then start again";
  return error;
}

// A disk reports a bad block as an I/O error. Checksums find the damage that it does not report.
bool means_damage(const Error& error) {
  return error.code == ErrorCode::kCorruption || error.message.contains(".sst: Input/output error");
}

// Adds the advice to rescue the data, for a store that has no other members to copy the data from.
Error with_rescue(Error error, const std::string& dir) {
  if (!means_damage(error)) return with_room(std::move(error), dir);
  error.message +=
      ". To continue with the data that can be read, run `coxctl store snapshot rescue FILE --data-dir " +
      dir.substr(0, dir.rfind('/')) + "`, then move " + dir +
      " away and restore that file. Or restore a backup";
  return error;
}

// Adds the advice to replace the member, which then copies all data from the others. Deleting only the
// damaged files would leave a member that has forgotten acknowledged writes.
Error with_way_out(Error error, const GroupStoreOptions& options) {
  if (means_damage(error)) {
    error.message +=
        ". Do not delete or move parts of it. While a majority of the other members runs: coxctl store "
        "member replace " +
        std::to_string(options.member_id) + " --data-dir " +
        options.local.dir.substr(0, options.local.dir.rfind('/')) +
        ". Without a majority, run `coxctl store member force-alone` on the member with the newest data. If "
        "that fails, `coxctl store snapshot rescue` saves what can be read";
  }
  return with_room(std::move(error), options.local.dir);
}

}  // namespace

Result<std::unique_ptr<Store>> open_memory_store(MemoryStoreOptions options) {
  ReplicaOptions replica;
  replica.member = alone(options.limits, options.clock);
  replica.self = {1, MemberRole::kVoter, "member-1", "", "", 0};
  replica.member.engine = open_memory_engine();
  return open_replica(std::move(replica));
}

// Without other members, the files LIFE and STARTS only record that there was a log. So they are recreated
// when they are damaged.
Result<std::unique_ptr<Starts>> begin_alone(const std::shared_ptr<BallastEnv>& env,
                                            const LocalStoreOptions& options) {
  Result<std::unique_ptr<Starts>> starts = Starts::begin(env, options.dir, 0);
  if (starts.ok() || starts.error().code != ErrorCode::kCorruption) return starts;
  OwnLife life;
  life.has_log = true;
  COX_RETURN_IF_ERROR(check_log_is_there(*env, options.dir, life));
  if (options.on_event)
    options.on_event(starts.error().message +
                     "; this api-server is the only member, so it recreates the files LIFE and STARTS");
  for (const char* name : {"/LIFE", "/STARTS"}) (void)env->remove(options.dir + name);
  return Starts::begin(env, options.dir, 0);
}

Result<std::unique_ptr<Store>> open_local_store(LocalStoreOptions options) {
  Env& env = options.env != nullptr ? *options.env : posix_env();
  ReplicaOptions replica;
  replica.member = alone(options.limits, options.clock);
  replica.self = {1, MemberRole::kVoter, "member-1", "", "", 0};
  replica.on_event = options.on_event;
  COX_ASSIGN_OR_RETURN(replica.lock, lock_directory(env, options.dir));
  COX_ASSIGN_OR_RETURN(const std::optional<Identity> identity, load_identity(env, options.dir));
  if (identity.has_value()) {
    return make_error(ErrorCode::kInvalidArgument,
                      options.dir + " is the data directory of member " + std::to_string(identity->member) +
                          " of a group; start it with --member-id " + std::to_string(identity->member) +
                          " and --initial-cluster");
  }
  COX_RETURN_IF_ERROR(check_is_no_member(env, options.dir));
  replica.ballast = hold_space(env, options.dir);
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<Starts> starts, begin_alone(replica.ballast, options));
  if (const Result<void> there = check_log_is_there(env, options.dir, starts->life_then()); !there.ok())
    return with_rescue(there.error(), options.dir);
  COX_RETURN_IF_ERROR(check_log_is_own(env, options.dir));
  if (Result<void> opened = open_directory(replica.ballast, options, &replica.member); !opened.ok())
    return with_rescue(std::move(opened).error(), options.dir);
  if (Result<void> counted = starts->count_log(replica.member.log_dir); !counted.ok()) {
    Error error = std::move(counted).error();
    if (error.code == ErrorCode::kCorruption)
      error.message += ". To go on with this log nevertheless, delete " + options.dir + "/LIFE and " +
                       replica.member.log_dir +
                       "/STARTS, or run `coxctl store snapshot rescue`. You should restore a backup only if "
                       "it is newer than this log";
    return error;
  }
  auto store = open_and_trim(std::move(replica));
  if (!store.ok()) return with_rescue(std::move(store).error(), options.dir);
  note_accepted(env, options.dir, *starts);
  return store;
}

Result<void> follow_replacement(GroupStoreOptions* options) {
  Env& env = options->local.env != nullptr ? *options->local.env : posix_env();
  COX_ASSIGN_OR_RETURN(const std::optional<Identity> found, load_identity(env, options->local.dir));
  if (!found.has_value() || !std::ranges::contains(found->instead_of, options->member_id)) return {};
  // Earlier releases reused ids after `force-alone`, so the flags may name an earlier member with this
  // member's id.
  std::erase_if(options->members, [&](const InitialMember& member) { return member.id == found->member; });
  for (InitialMember& member : options->members)
    if (member.id == options->member_id) member.id = found->member;
  options->member_id = found->member;
  return {};
}

Result<std::unique_ptr<Store>> open_group_store(GroupStoreOptions options) {
  Env& env = options.local.env != nullptr ? *options.local.env : posix_env();
  ReplicaOptions replica;
  COX_ASSIGN_OR_RETURN(replica.lock, lock_directory(env, options.local.dir));
  COX_RETURN_IF_ERROR(check_state_is_folder(options.local.dir));
  COX_RETURN_IF_ERROR(begin_with_own_data(env, &options));
  COX_ASSIGN_OR_RETURN(const Identity identity, settle_identity(env, options));
  MemberOptions& member = replica.member;
  member.raft.id = identity.member;
  member.raft.seed = system_random().next();
  member.raft.election_ticks = kElectionTicks;
  member.raft.election_spread_ticks = kElectionTicks / 3;
  member.raft.heartbeat_ticks = 2;
  member.raft.term_spread = kTermSpread;
  member.fresh_random = fresh_random;
  for (const InitialMember& voter : identity.voters) member.initial.voters.push_back(voter.id);
  member.level = options.release.level;
  member.first_level = kFirstLevel;  // other members may not support a higher level yet
  if (options.release.peer_version >= kHistoryPeerVersion)
    member.new_history = make_history_number(system_random().next());
  member.limits = options.local.limits;
  member.clock = clock_of(options.local.clock);
  member.keep_entries = options.local.keep_entries;
  member.keep_log_bytes = options.local.keep_log_bytes;
  member.log_cache_bytes = kKeptBytes;
  replica.tick_ms = std::max<std::int64_t>(1, options.election_timeout_ms / kElectionTicks);
  replica.cluster_id = identity.cluster;
  replica.self = self_record(options, identity);
  replica.roster = std::make_shared<Roster>(first_records(options));
  replica.ballast = hold_space(env, options.local.dir);
  const std::uint64_t process = system_random().next() | 1;
  auto begun = Starts::begin(replica.ballast, options.local.dir, process, replica.self.peer_address);
  if (!begun.ok()) return with_way_out(std::move(begun).error(), options);
  const std::shared_ptr<Starts> starts = *std::move(begun);
  const OwnLife& life = starts->life_then();
  if (const Result<void> there = check_log_is_there(env, options.local.dir, life); !there.ok())
    return with_way_out(there.error(), options);
  COX_RETURN_IF_ERROR(check_log_is_own(env, options.local.dir));
  if (life.refused_by != 0) replica.roster->answered(life.refused_by, make_error(kOldCopy, life.refusal));
  COX_ASSIGN_OR_RETURN(auto transport,
                       open_transport(options, identity, replica.self, replica.roster, starts, process));
  for (const InitialMember& founder : identity.voters)
    if (founder.id != identity.member) replica.founders.insert(founder.id);
  replica.founding_ms = options.founding_timeout_ms;
  replica.on_event = options.local.on_event;
  TlsTransport* const peers = transport.get();
  replica.on_members = [peers](const std::vector<MemberRecord>& records) {
    peers->set_peers(addresses(records));
  };
  replica.on_removed = options.on_removed;
  replica.may_introduce = [peers] { return peers->speaks(); };
  replica.transport = std::move(transport);
  if (Result<void> opened = open_directory(replica.ballast, options.local, &member); !opened.ok())
    return with_way_out(std::move(opened).error(), options);
  if (Result<void> counted = starts->count_log(member.log_dir); !counted.ok())
    return with_way_out(std::move(counted).error(), options);
  auto store = open_and_trim(std::move(replica));
  if (!store.ok()) return with_way_out(std::move(store).error(), options);
  note_accepted(env, options.local.dir, *starts);
  listen_for_others(**store, *peers, kListeningTimeouts * options.election_timeout_ms);
  return store;
}

StoreAdmin* admin_of(Store& store) { return dynamic_cast<StoreAdmin*>(&store); }

}  // namespace coxswain::store
