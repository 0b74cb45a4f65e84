#include "libs/store/membership/admission.h"

namespace coxswain::store {

Result<void> Admission::admit(raft::MemberId id, const DataLife& life, Contact contact) const {
  COX_RETURN_IF_ERROR(starts_->speaks_with(id));
  Result<void> judged = judge(id, life, contact);
  roster_->judged(id, judged.ok());
  return judged;
}

Result<void> Admission::judge(raft::MemberId id, const DataLife& life, Contact contact) const {
  const Result<void> admitted = roster_->admit(id, life);
  if (!admitted.ok()) {
    // Record the refusal as mutual: the other member would refuse for the same reason, but may not know this
    // member's address.
    if (admitted.error().code == kOtherHistory) roster_->answered(id, admitted);
    if (admitted.error().code != kRemovedMember) return admitted;
    // If the removed member also runs on an old copy of its directory, report that instead. The copy has no
    // record of the removal, but it stores a kOldCopy refusal across restarts.
    const Result<void> met = starts_->meet(life);
    return !met.ok() && met.error().code == kOldCopy ? met : admitted;
  }
  COX_RETURN_IF_ERROR(starts_->meet(life));
  // Initial members vote before the state records their data directories, so record those locally. A
  // directory may still change before the group has a history, because no write is acknowledged until then.
  const bool begun = history_number(roster_->history()) != kNoHistory;
  if (founders_.count(id) > 0)
    COX_RETURN_IF_ERROR(starts_->know(id, life.data_id, contact, begun, roster_->knows_directory(id)));
  roster_->met(id, life);
  return {};
}

void Admission::answered(raft::MemberId id, const Result<void>& outcome) const {
  // While this member refuses member `id`, an earlier refusal by `id` stays in force: `id` may have lost the
  // data that caused that refusal.
  if (!outcome.ok() || !roster_->refuses(id)) starts_->answered(id, outcome);
  roster_->answered(id, outcome);
}

}  // namespace coxswain::store
