// Reads the whole state from the disk, for snapshots and for other members, and reacts when that fails.
#include <utility>

#include "libs/store/mvcc/checked_image.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kDamagedDiskPauseMs = 10'000;

}  // namespace

Result<std::unique_ptr<EngineImage>> Replica::image() const {
  if (std::unique_ptr<EngineImage> kept = disk_damage_->image_from_memory()) return kept;
  COX_ASSIGN_OR_RETURN(std::unique_ptr<EngineImage> stored, engine_->image());
  return disk_damage_->watch(std::move(stored));
}

void Replica::send_state(raft::Message message) {
  if (clock_.now_ms() < send_state_at_ms_) return state_sent(message.to, false);
  // The engine's current rows match the snapshot message, because entries that were applied later are not
  // stored yet.
  Result<std::unique_ptr<EngineImage>> image = engine_->image();
  if (!image.ok()) return state_sent(message.to, false);
  const raft::Snapshot& about = *message.snapshot;
  auto checked = std::make_unique<CheckedImage>(*std::move(image), about.index, about.term);
  transport_->send_state(std::move(message), disk_damage_->watch(std::move(checked)));
}

// The member keeps serving and voting: its log and its memory are good, and may have the last copy of a
// write.
void Replica::look_at_disk_damage() {
  if (!disk_damage_->found() && !member_.engine_is_behind()) return disk_damage_->drop_kept();
  disk_damage_->keep(member_.applied(), state_.snapshot().index);
  if (clock_.now_ms() < send_state_at_ms_ || !disk_damage_->take_new_error()) return;
  noticed(disk_damage_->alarm());
  send_state_at_ms_ = clock_.now_ms() + kDamagedDiskPauseMs;  // a read error may be temporary
  const raft::Raft& raft = member_.raft();
  if (raft.role() == raft::Role::kLeader && raft.configuration().voters.size() > 1)
    member_.hand_over(raft::kNoMember);  // another voter can send its state
}

}  // namespace coxswain::store
