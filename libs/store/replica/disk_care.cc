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
  auto checked = std::make_unique<CheckedImage>(*std::move(image), about.index, about.term, bad_image_);
  transport_->send_state(std::move(message), disk_damage_->watch(std::move(checked)));
}

void Replica::look_at_disk_damage() {
  if (!disk_damage_->found()) return;
  disk_damage_->keep(member_.applied(), state_.snapshot().index);
  if (!disk_damage_->take_new_error()) return;
  noticed(disk_damage_->alarm());
  send_state_at_ms_ = clock_.now_ms() + kDamagedDiskPauseMs;     // a read error may be temporary
  if (member_.raft().configuration().voters.size() < 2) return;  // a restart would destroy the last good copy
  if (bad_image_->load())
    member_.report_corruption("the data on the disk of this member differs from what it has applied");
  else if (member_.raft().role() == raft::Role::kLeader)
    member_.hand_over(raft::kNoMember);  // another voter can send its state
}

}  // namespace coxswain::store
