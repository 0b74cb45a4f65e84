#include "libs/store/replica/room_keeper.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/sleep.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kRetryMs = 1000;  // the delay before a failed merge is retried

}  // namespace

RoomKeeper::RoomKeeper(Options options) : options_(std::move(options)), limits_(options_.limits) {
  limits_.with_reserve = options_.ballast != nullptr;
}

RoomKeeper::~RoomKeeper() {
  if (!reclaimer_.joinable()) return;
  options_.engine->stop_reclaiming();
  reclaimer_.request_stop();
  reclaimer_.join();
}

bool RoomKeeper::measure(RoomFigures* figures) const {
  const Result<DiskSpace> space = options_.env->space(options_.dir);
  if (!space.ok()) return false;
  figures->disk_bytes = space->size;
  figures->free_bytes = space->free;
  figures->disk_files = space->files;
  figures->free_files = space->free_files;
  if (options_.ballast == nullptr) return true;
  figures->reserve_bytes = options_.ballast->held();
  figures->lent_bytes = options_.ballast->lent();
  figures->reserve_files = options_.ballast->held_files();
  return true;
}

const RoomFound& RoomKeeper::look(std::uint64_t data_bytes, std::uint64_t log_bytes) {
  // A state that is copied from another member may use all free space, including the reserve. When it has
  // arrived, the space of the old state is freed.
  if (options_.env != nullptr && options_.engine->has_copy())
    return found_ = {};  // a shortage during the copy is not reported to the other members
  RoomFigures figures;
  figures.data_bytes = data_bytes;
  if (options_.env != nullptr && measure(&figures)) {
    figures.store_bytes = log_bytes + static_cast<std::uint64_t>(options_.engine->disk_bytes());
    if (const std::uint64_t wanted = reserve_to_hold(figures, limits_, found_.room);
        limits_.with_reserve && wanted != figures.reserve_bytes) {
      options_.ballast->hold(wanted);
      limits_.with_reserve = options_.ballast->can_hold();
      (void)measure(&figures);
    }
  }
  if (const std::uint64_t wanted = reserve_files_to_hold(figures);
      limits_.with_reserve && wanted > figures.reserve_files) {
    options_.ballast->hold_files(wanted);
    (void)measure(&figures);
  }
  most_old_bytes_ = store::most_old_bytes(figures, limits_);
  found_ = find_room(figures, limits_, found_.room);
  return found_;
}

void RoomKeeper::reclaim(Revision swept) {
  if (options_.env == nullptr || swept <= reclaimed_ || reclaiming_) return;
  reclaimed_ = swept;
  start_merge();
}

void RoomKeeper::start_merge() {
  if (reclaimer_.joinable()) reclaimer_.join();
  reclaiming_ = true;
  reclaimer_ = std::jthread([this](std::stop_token stop) {
    // Retry a merge that failed on a full disk, because it may succeed once the log is shorter. The next
    // sweep would also trigger a merge, but may never happen while new data is refused.
    while (!options_.engine->reclaim().ok() && sleep_for_ms(kRetryMs, stop)) {
    }
    reclaiming_ = false;
  });
}

}  // namespace coxswain::store
