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
    // The other member would refuse this one for the same reason, but it may not know this one's address.
    if (admitted.error().code == kOtherHistory) roster_->answered(id, admitted);
    if (admitted.error().code != kRemovedMember) return admitted;
    // An old copy does not know of its removal. It remembers this refusal when it is started again.
    const Result<void> met = starts_->meet(life);
    return !met.ok() && met.error().code == kOldCopy ? met : admitted;
  }
  COX_RETURN_IF_ERROR(starts_->meet(life));
  // The first members vote before the state says which directory they have. Nothing is acknowledged before
  // the group has a history.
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
