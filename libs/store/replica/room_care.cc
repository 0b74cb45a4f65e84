// Handles a shortage of space: the replica refuses writes that add data, tells the other members, and frees
// space.
#include "libs/store/replica/replica.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kLookMs = 20;    // the interval of disk checks while there is enough space
constexpr std::int64_t kTellMs = 1000;  // the interval of reports to the other members
// RocksDB merges its files when there are two dozen, and a small disk cannot hold that many. So the files
// may be at most this many times as large as their data.
constexpr std::uint64_t kMostWaste = 4;
constexpr int kSilentRounds = 5;          // a member that is silent for so many election time-outs is down
constexpr std::int64_t kCalmMs = 10'000;  // the end of a shortage is logged only after this time

constexpr const char* kWayOut =
    ". Deletions still work. Make room (delete objects, or other files on that disk): writes resume by "
    "themselves";

}  // namespace

RoomKeeper::Options Replica::room_options(const ReplicaOptions& options) {
  RoomKeeper::Options out;
  const MemberOptions& member = options.member;
  out.env = member.env;
  out.dir = member.log_dir;
  out.ballast = options.ballast;
  out.engine = member.engine;
  out.limits.data_bytes =
      member.limits.max_data_bytes != 0 ? member.limits.max_data_bytes : usable_memory() / 3;
  out.limits.store_bytes = member.limits.max_disk_bytes;
  out.limits.work_bytes = member.checkpoint_log_bytes + member.log_segment_bytes;
  return out;
}

// Updates how much space the whole group has left, because this member accepts writes on behalf of all
// members.
void Replica::look_at_room() {
  const std::int64_t now_ms = clock_.now_ms();
  if (room_ == Room::kEnough && now_ms < look_at_ms_) return;
  look_at_ms_ = now_ms + kLookMs;
  if (lock_ != nullptr && !lock_->in_place())
    member_.report_corruption("the data directory was moved or deleted while this process used it");
  if (member_.health() != Health::kStopped && member_.damage().empty() && !member_.log().in_place()) {
    // With this flush, the restarted member refuses a log that lacks acknowledged writes.
    (void)engine_->flush();
    member_.report_corruption(
        "a file of the log was moved or deleted, or replaced, while this process used it");
  }
  const RoomFound& own = keeper_.look(state_.data_bytes(), static_cast<std::uint64_t>(member_.log_bytes()));
  std::vector<MemberRoom> voters;
  bool any_short = own.room != Room::kEnough;
  std::string reason = own.reason;
  for (const raft::MemberId id : member_.raft().configuration().voters) {
    MemberRoom room{own.room, own.by_store};
    if (id != member_.raft().id()) {
      Revision revision = 0, compacted = 0;
      const EntryPtr row = state_.find(room_key(id), &revision, &compacted);
      room = row == nullptr ? MemberRoom() : decode_room(row->value);
      if (room.room != Room::kEnough && reason.empty())
        reason = "member " + std::to_string(id) + " has no room for more data";
      if (row != nullptr) forget_room_of_lost(id);
    }
    any_short = any_short || room.room != Room::kEnough;
    voters.push_back(room);
  }
  room_ = room_of_group(std::move(voters));
  member_.set_short(any_short);
  member_.set_needs_room(own.disk_is_short || engine_->has_copy());
  member_.set_most_old_bytes(keeper_.most_old_bytes());
  const std::uint64_t needed = state_.data_bytes() + keeper_.most_old_bytes();
  const bool wasted = static_cast<std::uint64_t>(engine_->disk_bytes()) > kMostWaste * needed;
  if ((any_short || wasted) && member_.health() == Health::kServing && !member_.busy())
    keeper_.reclaim(member_.applied().swept);
  tell_room(reason);
}

// A member that is down cannot report that it has free space again, so its last report must expire. When it
// returns, it reports its current state.
void Replica::forget_room_of_lost(raft::MemberId id) {
  const raft::Raft& raft = member_.raft();
  const auto at = raft.progress().find(id);
  const std::int64_t now_ms = clock_.now_ms();
  if (raft.role() != raft::Role::kLeader || at == raft.progress().end() ||
      at->second.silent_rounds() < kSilentRounds || now_ms < forget_room_at_ms_)
    return;
  forget_room_at_ms_ = now_ms + kTellMs;
  submit({{}, {{Op::Type::kDelete, room_key(id), {}, kNoSplice}}}, [](const Result<TxnResult>&) {});
}

// Reports the beginning and the end of a shortage of space to the operator and to the other members.
void Replica::tell_room(const std::string& reason) {
  const std::int64_t now_ms = clock_.now_ms();
  const bool full = room_ != Room::kEnough;
  {
    const std::lock_guard lock(mutex_);
    room_reason_ = full ? reason + kWayOut : "";
  }
  const bool refuses = full || (member_.health() == Health::kReadOnly && member_.damage().empty());
  if (refuses) refused_at_ms_ = now_ms;
  if (refuses && !std::exchange(told_full_, true)) {
    const bool room_helps = full || !disk_damage_->found();
    noticed("new data is refused: " + (full ? reason : reason_) + (room_helps ? kWayOut : ""));
  } else if (!refuses && told_full_ && now_ms - refused_at_ms_ >= kCalmMs) {
    told_full_ = false;
    noticed("there is room again, and all writes are accepted");
  }
  if (roster_ == nullptr || now_ms < tell_room_at_ms_ || member_.raft().leader() == raft::kNoMember) return;
  const RoomFound& own = keeper_.found();
  Revision revision = 0, compacted = 0;
  const EntryPtr row = state_.find(room_key(self_.id), &revision, &compacted);
  const std::string wanted = own.room == Room::kEnough ? "" : encode_room({own.room, own.by_store});
  if ((row == nullptr ? std::string_view() : row->value) == wanted) return;
  tell_room_at_ms_ = now_ms + kTellMs;
  Op op{wanted.empty() ? Op::Type::kDelete : Op::Type::kPut, room_key(self_.id), wanted, kNoSplice};
  submit({{}, {std::move(op)}}, [](const Result<TxnResult>&) {});
}

// Refuses the proposals for which there is not enough disk space or memory. They have had no effect yet.
void Replica::refuse_for_room(Batch* proposals) {
  look_at_room();
  if (room_ == Room::kEnough) return;
  Batch kept;
  for (Member::Proposal& proposal : *proposals) {
    const Result<Command> command = decode_command(proposal.command);
    Weight weight;
    if (command.ok() && command->has_txn()) weight = weigh(command->txn, state_, vital_keys_);
    weight.deletes = proposal.deletes;
    if (may_write(room_, weight)) {
      kept.push_back(std::move(proposal));
      continue;
    }
    std::string reason;
    {
      const std::lock_guard lock(mutex_);
      reason = room_reason_;
    }
    proposal.done(make_error(ErrorCode::kResourceExhausted, "database space exceeded: " + reason));
  }
  *proposals = std::move(kept);
}

}  // namespace coxswain::store
