#include "libs/store/backup/survivor.h"

#include <algorithm>
#include <map>

#include "libs/store/member/member.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {

Result<Applied> load_unless_damaged(const History& history, State* state) {
  COX_ASSIGN_OR_RETURN(const std::string refusal, history.refusal());
  // Accept a state that was refused only as an old copy: it is not damaged, and may be the only data left.
  if (!refusal.empty() && refusal != kOldCopyRefusal) return make_error(ErrorCode::kCorruption, refusal);
  return history.load(state);
}

Result<Survivor> read_survivor(const std::shared_ptr<Engine>& engine, RaftLog::Options log, State* state) {
  const History history(engine);
  COX_ASSIGN_OR_RETURN(Applied applied, load_unless_damaged(history, state));
  COX_ASSIGN_OR_RETURN(const bool copied, history.copied());
  log.read_only = true;
  COX_ASSIGN_OR_RETURN(const auto opened, RaftLog::open(log, {applied.index, applied.term, {}, copied}));
  const raft::Index last =
      raft::planted(raft::Mutant::kForceAloneDropsTail) ? opened->hard_state().commit : opened->last_index();
  COX_RETURN_IF_ERROR(Member::replay(*opened, last, state, &applied));
  return Survivor{std::move(applied), opened->had_unreadable_end()};
}

// The highest id is kept so that no id is reused. The members that the survivor has replaced are kept
// because its flags may name them. `coxctl store member replace` needs them if this directory is lost.
std::vector<MemberRecord> removed_beside_survivor(std::uint64_t survivor, const std::string& address,
                                                  const std::vector<std::uint64_t>& instead_of,
                                                  const std::vector<MemberRecord>& records,
                                                  const raft::Configuration& group) {
  std::uint64_t highest = survivor;
  for (const MemberRecord& record : records) highest = std::max(highest, record.id);
  for (const raft::MemberId id : group.members()) highest = std::max(highest, id);
  const auto own = std::ranges::find(records, survivor, &MemberRecord::id);
  const std::string name = own == records.end() ? "" : own->name;
  std::map<std::uint64_t, MemberRecord> by_id;
  by_id[highest].id = highest;
  for (const std::uint64_t id : instead_of) by_id[id] = {id, MemberRole::kRemoved, name, address, "", 0};
  std::vector<MemberRecord> out;
  for (const auto& [id, record] : by_id)
    if (id != survivor) out.push_back(record);
  return out;
}

}  // namespace coxswain::store
