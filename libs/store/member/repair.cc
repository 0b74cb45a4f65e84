// Handles a state that cannot be read from the disk. The memory has all current entries, so the member sends
// them from there, and writes them to new files (docs/decisions/0049).
#include <utility>

#include "libs/store/member/member.h"
#include "libs/store/member/term_starts.h"
#include "libs/store/mvcc/checked_image.h"
#include "libs/store/mvcc/memory_image.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::size_t kRepairBatchBytes = 1u << 20;

Result<void> read_to_end(EngineImage& image) {
  for (;;) {
    COX_ASSIGN_OR_RETURN(const EngineBatch rows, image.next(kRepairBatchBytes));
    if (rows.empty()) return {};
  }
}

}  // namespace

Result<std::unique_ptr<EngineImage>> Member::image() const {
  std::unique_ptr<EngineImage> rows;
  if (needs_repair_) {
    EngineBatch metadata = readable_term_starts(*options_.engine);
    if (restored_ != 0) History::record_restored(restored_, &metadata);
    rows = image_of_memory(applied_, state_.snapshot().index, std::move(metadata));
  } else {
    COX_ASSIGN_OR_RETURN(rows, options_.engine->image());
  }
  return std::unique_ptr<EngineImage>(
      std::make_unique<CheckedImage>(std::move(rows), applied_.index, applied_.term));
}

// A running flush is harmless, because the new state durably contains every entry that the flush covers.
Result<void> Member::repair_state() {
  if (!needs_repair_) return {};
  // The log of a stopped member may not match its state.
  if (health_ == Health::kStopped || damaged())
    return make_error(ErrorCode::kUnavailable, "this member has stopped");
  COX_ASSIGN_OR_RETURN(std::unique_ptr<EngineCopy> copy, options_.engine->start_copy());
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<EngineImage> memory, image());
  for (;;) {
    const Result<EngineBatch> rows = memory->next(kRepairBatchBytes);
    if (!rows.ok()) {
      report_corruption("the data in the memory of this process is corrupt");
      return rows.error();
    }
    if (rows->empty()) break;
    COX_RETURN_IF_ERROR(copy->write(*rows));
  }
  COX_RETURN_IF_ERROR(copy->rows().flush());
  {
    COX_ASSIGN_OR_RETURN(std::unique_ptr<EngineImage> written, copy->rows().image());
    CheckedImage checked(std::move(written), applied_.index, applied_.term);
    COX_RETURN_IF_ERROR(read_to_end(checked));
  }
  if (!raft::planted(raft::Mutant::kRepairKeepsWatchers)) history_->set_oldest(applied_.revision);
  history_->set_whole(false);
  if (const Result<void> adopted = options_.engine->adopt(std::move(copy)); !adopted.ok()) {
    writer_.set_behind();
    set_health(Health::kReadOnly, "the repaired state cannot be stored: " + adopted.error().message);
    return adopted;
  }
  needs_repair_ = false;
  applied_.swept = applied_.revision;
  writer_.start(applied_.index, /*copied=*/false);
  history_->set_whole(true);
  hub_->trim();
  return {};
}

}  // namespace coxswain::store
