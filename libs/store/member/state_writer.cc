#include "libs/store/member/state_writer.h"

#include "libs/store/raft/mutants.h"

namespace coxswain::store {

void StateWriter::start(raft::Index index, bool copied) {
  rows_.clear();
  index_ = index;
  copied_ = copied;
  behind_ = false;
}

Result<bool> StateWriter::write(const Applied& applied) {
  EngineBatch batch = std::exchange(rows_, {});
  if (behind_ && !raft::planted(raft::Mutant::kStoredBehindHole)) return false;
  if (index_ == applied.index && batch.empty()) return false;
  History::record_applied(applied, &batch);
#ifdef COXSWAIN_MUTANTS
  if (raft::planted(raft::Mutant::kAppliedApartFromData)) {
    late_.push_back({Family::kMeta, "late", ""});
    batch.swap(late_);
    History::record_applied(applied, &batch);
  }
#endif
  if (copied_) History::record_copied(false, &batch);  // the log matches the state by now
  if (const Result<void> written = engine_->write(batch); !written.ok()) {
    behind_ = true;
    return written.error();
  }
  copied_ = false;
  index_ = applied.index;
  return true;
}

bool StateWriter::flush_due(std::uint64_t log_bytes) const {
  return !flushing() && index_ != 0 && !behind_ && log_bytes >= flush_at_bytes_;
}

}  // namespace coxswain::store
